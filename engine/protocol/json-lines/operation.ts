// Parses requests on keys into operations of the state machine, whether alone on a line or inside a transaction.
import { type ByteString, textFromByteString } from '../bytes/byte-string.ts';
import { compact } from '../bytes/json-source.ts';
import { U48_MAX } from '../bytes/little-endian.ts';
import {
  argumentsOf,
  type Command,
  type ExpireCondition,
  type ExpiringItem,
  type Expiry,
  type Guard,
  isKeyOperation,
  isRead,
  KEY_OPERATION_NAMES,
  type KeyOperationName,
  type KeyValue,
  type Operand,
  type Operation,
  type Presence,
  type Relation,
  SAFE_INTEGER,
  type StoredValue,
  ValueKind,
} from '../operations/command.ts';
import { bytesOfBase64 } from '../operations/json-value.ts';
import { refusalOfItems } from '../operations/write-limits.ts';
import {
  type Body,
  boundedKey,
  expiryOf,
  flagOf,
  invalid,
  jsonFormOf,
  keyOf,
  type ParseContext,
  Refusal,
  storedOf,
  stringBytes,
  wordOf,
} from './body.ts';
import type { OwnCommandName } from './client-operation.ts';
import { refuseStrayMembers } from './unknown-fields.ts';

const SIGNED_DECIMAL = /^(?:0|-?[1-9][0-9]{0,18})$/;
const INT64_MAX = 2n ** 63n - 1n;
const INT64_MIN = -(2n ** 63n);

function setOf(body: Body, context: ParseContext): Operation {
  const key = keyOf(body, context);
  const { value, kind } = storedOf(body.value, { name: 'value', encoding: body.encoding, context });
  const expiry = expiryOf(body);
  const when = wordOf<Presence>(body, 'only_if', ['always', 'absent', 'present']);
  const returnsPrevious = flagOf(body, 'return_previous');
  if (expiry === null && when === 'always' && !returnsPrevious) return { type: 'set', key, value, kind };
  return { type: 'setWith', key, value, kind, when, expiry: expiry ?? { type: 'none' }, returnsPrevious };
}

function casOf(body: Body, context: ParseContext): Operation {
  const key = keyOf(body, context);
  if (body.expected === undefined)
    invalid('"expected" is missing; use null to require that the key does not exist');
  // `encoding` also covers `expected`, so it may accompany a value that is not a string.
  const isShared = body.encoding === 'base64' && body.expected_encoding === undefined;
  const isEncoded = isShared && typeof body.expected === 'string';
  if (isEncoded && bytesOfBase64(String(body.expected)) === null)
    invalid('"expected" is not valid base64; to compare it as text, add "expected_encoding":"text"');
  const expected = operandOf(body, 'expected', isEncoded ? 'base64' : body.expected_encoding, context);
  const encoding = isShared && typeof body.value !== 'string' ? undefined : body.encoding;
  const { value, kind } = storedOf(body.value, { name: 'value', encoding, context });
  if (!flagOf(body, 'keep_json')) return { type: 'cas', key, expected, value, kind };
  if (expected?.json === undefined || flagOf(body, 'by_text'))
    invalid('"keep_json" requires "or_json", and cannot be used with "by_text"');
  const newJson = expected.json === '' ? null : spelledJson({ value, kind }, context);
  return { type: 'cas', key, expected: newJson === null ? expected : { ...expected, newJson }, value, kind };
}

/** Returns the JSON that a text spells, with its numbers as written. Returns null for any other value, and for a JSON string. */
function spelledJson({ value, kind }: StoredValue, context: ParseContext): ByteString | null {
  const text = kind === ValueKind.bytes ? textFromByteString(value) : null;
  return text === null || jsonFormOf(text, context) === '' ? null : compact(value);
}

/** Parses the field that a `cas` or a condition compares with. Null stands for a missing key. */
function operandOf(body: Body, name: string, encoding: unknown, context: ParseContext): Operand | null {
  const given = body[name];
  const stored = given === null ? null : storedOf(given, { name, encoding, context });
  const rule = flagOf(body, 'by_text') ? {} : ({ byValue: true } as const);
  if (!flagOf(body, 'or_json')) return stored?.kind === ValueKind.json ? { ...stored, ...rule } : stored;
  const text = stored?.kind === ValueKind.bytes ? textFromByteString(stored.value) : null;
  if (stored === null || text === null) invalid(`"or_json" requires "${name}" to be text`);
  const json = jsonFormOf(text, context);
  return { ...stored, json, ...(json !== '' && rule) };
}

/** `{"key":k,"value":v}` with its encodings and its end, or `[k,v]`. */
export function itemOf(item: unknown, what: string, context: ParseContext): ExpiringItem {
  if (Array.isArray(item)) {
    if (item.length !== 2) invalid(`${what} must be a [key, value] pair`);
    const key = boundedKey(stringBytes(item[0], undefined, 'key'), context.limits);
    const source = () => context.second();
    const { value, kind } = storedOf(item[1], { name: 'value', encoding: undefined, context, source });
    return { key, value, kind, expiry: { type: 'none' } };
  }
  if (typeof item !== 'object' || item === null) invalid(`${what} must be {"key":k,"value":v} or [k,v]`);
  const body = item as Body;
  refuseStrayMembers('item', body);
  const key = keyOf(body, context);
  const { value, kind } = storedOf(body.value, { name: 'value', encoding: body.encoding, context });
  return { key, value, kind, expiry: expiryOf(body) ?? { type: 'none' } };
}

function plainItem({ key, value, kind }: ExpiringItem): KeyValue {
  return { key, value, kind };
}

/** Before they are read, which would take long. */
function refuseTooMany(items: number, { limits }: ParseContext): void {
  const refusal = refusalOfItems(items, limits);
  if (refusal !== null) throw new Refusal('TOO_LARGE', refusal);
}

function itemsOf({ items }: Body, context: ParseContext): ExpiringItem[] {
  if (!Array.isArray(items)) invalid('"items" must be an array of objects or pairs');
  if (items.length === 0) invalid('"items" is empty');
  refuseTooMany(items.length, context);
  return items.map((item: unknown, at) => itemOf(item, `item ${at}`, context.element('items', at)));
}

/** Throws a Refusal if a field of `body` is invalid. */
export function bulkLoadOf(body: Body, context: ParseContext): Operation {
  refuseStrayMembers('bulk_load', body);
  const baseRevision = body.base_revision ?? 0;
  if (typeof baseRevision !== 'number' || !Number.isSafeInteger(baseRevision) || baseRevision < 0)
    invalid('"base_revision" must be a non-negative integer');
  const items = itemsOf(body, context.keepSources());
  if (items.some(({ expiry }) => expiry.type === 'keep'))
    invalid('bulk_load does not support "keep_ttl"; use bulk_set');
  return { type: 'bulkLoad', baseRevision: Math.min(baseRevision, U48_MAX), items };
}

function bulkSetOf(body: Body, context: ParseContext): Operation {
  const read = itemsOf(body, context);
  const ifAllAbsent = wordOf(body, 'only_if', ['always', 'absent']) === 'absent';
  if (!ifAllAbsent && read.every((item) => item.expiry.type === 'none')) {
    return { type: 'bulkSet', items: read.map(plainItem) };
  }
  return { type: 'bulkSetWith', items: read, ifAllAbsent };
}

function incrementOf(body: Body): string {
  const { by } = body;
  if (by === undefined) return '1';
  if (typeof by === 'number') {
    if (Number.isSafeInteger(by)) return String(by);
    invalid('"by" must be an integer; send an integer beyond 2^53 as a string');
  }
  if (typeof by !== 'string' || !SIGNED_DECIMAL.test(by)) invalid('"by" must be an integer');
  const value = BigInt(by);
  if (value > INT64_MAX || value < INT64_MIN) invalid('"by" is outside the signed 64-bit range');
  return by;
}

function requiredExpiryOf(body: Body): Expiry {
  const expiry = expiryOf(body);
  return expiry === null || expiry.type === 'keep' ? invalid('"ttl_ms" or "expires_at" is missing') : expiry;
}

function expireOf(body: Body, context: ParseContext): Operation {
  const expiry = requiredExpiryOf(body);
  const conditions = {
    always: 'always',
    none: 'ifNone',
    some: 'ifSome',
    later: 'ifLater',
    earlier: 'ifEarlier',
  };
  const words = ['always', 'none', 'some', 'later', 'earlier'] as const;
  const when = conditions[wordOf(body, 'only_if', words)] as ExpireCondition;
  return { type: 'expire', key: keyOf(body, context), expiry, when };
}

function keyOperationOf(name: KeyOperationName, body: Body, context: ParseContext): Operation {
  const given = argumentsOf(name).map(({ name: member, type }): [string, unknown] => {
    const value = body[member];
    if (type === 'duration') return [member, requiredExpiryOf(body)];
    if (type === 'text')
      return [member, storedOf(value, { name: member, encoding: body.encoding, context }).value];
    return [member, Number.isSafeInteger(value) ? value : invalid(`"${member}" must be ${SAFE_INTEGER}`)];
  });
  return { type: name, key: keyOf(body, context), ...Object.fromEntries(given) } as Operation;
}

const PARSERS: Readonly<Record<OwnCommandName, (body: Body, context: ParseContext) => Operation>> = {
  set: setOf,
  bulk_set: bulkSetOf,
  cas: casOf,
  incr: (body, context) => ({ type: 'incr', key: keyOf(body, context), by: incrementOf(body) }),
  expire: expireOf,
};
export const OPERATION_NAMES: readonly string[] = [...KEY_OPERATION_NAMES, ...Object.keys(PARSERS)];

/** Null when `name` is no operation on keys. Throws a Refusal when a member of `body` is wrong. */
export function operationOf(name: unknown, body: Body, context: ParseContext): Operation | null {
  if (typeof name !== 'string' || !OPERATION_NAMES.includes(name)) return null;
  const operation = isKeyOperation(name)
    ? keyOperationOf(name, body, context)
    : PARSERS[name as OwnCommandName](body, context);
  if (!isRead(operation.type)) refuseStrayMembers(name, body);
  return operation;
}

function transactionOperationOf(item: unknown, what: string, context: ParseContext): Operation {
  if (typeof item !== 'object' || item === null || Array.isArray(item)) invalid(`${what} must be an object`);
  const body = item as Body;
  if ((body.session ?? body.seq ?? null) !== null)
    invalid(`${what}: "session" and "seq" belong on the txn, not on its operations`);
  return (
    operationOf(body.command, body, context) ??
    invalid(`${what}: "command" must be a key operation, such as set`)
  );
}

function guardOf(item: unknown, what: string, context: ParseContext): Guard {
  if (typeof item !== 'object' || item === null || Array.isArray(item)) invalid(`${what} must be an object`);
  const body = item as Body;
  refuseStrayMembers('condition', body);
  const key = keyOf(body, context);
  const given = ['value', 'revision', 'exists'].filter((name) => body[name] !== undefined);
  if (given.length !== 1) invalid(`${what} must have exactly one of "value", "revision" and "exists"`);
  if (body.exists !== undefined && (body.op ?? '=') !== '=')
    invalid(`${what}: "op" cannot be used with "exists"`);
  if (body.exists !== undefined) return { type: 'exists', key, exists: flagOf(body, 'exists') };
  const relation = wordOf<Relation>(body, 'op', ['=', '!=', '<', '>']);
  const { revision } = body;
  if (revision !== undefined) {
    if (
      typeof revision !== 'number' ||
      !Number.isSafeInteger(revision) ||
      revision < 0 ||
      revision >= 2 ** 48
    ) {
      invalid(`${what}: "revision" must be a non-negative integer; use 0 for a key that does not exist`);
    }
    return { type: 'revision', key, relation, revision };
  }
  const value = operandOf(body, 'value', body.encoding, context);
  const isOrder = (relation === '<' || relation === '>') && !flagOf(body, 'bytes_fallback');
  return isOrder ? { type: 'order', key, relation, value } : { type: 'value', key, relation, value };
}

/** Throws a Refusal when a member of `body` is wrong. */
export function transactionOf(body: Body, context: ParseContext): Command {
  refuseStrayMembers('txn', body);
  const listOf = (name: 'compare' | 'then' | 'else'): readonly unknown[] => {
    const list = body[name] ?? [];
    return Array.isArray(list) ? list : invalid(`"${name}" must be an array`);
  };
  const [compare, success, failure] = [listOf('compare'), listOf('then'), listOf('else')];
  refuseTooMany(compare.length + success.length + failure.length, context);
  if (success.length + failure.length === 0)
    invalid('a txn requires at least one operation in "then" or "else"');
  const operations = (list: readonly unknown[], name: 'then' | 'else') =>
    list.map((item, at) => transactionOperationOf(item, `"${name}" ${at}`, context.element(name, at)));
  return {
    type: 'txn',
    compare: compare.map((item, at) => guardOf(item, `"compare" ${at}`, context.element('compare', at))),
    success: operations(success, 'then'),
    failure: operations(failure, 'else'),
    onFailure: wordOf(body, 'on_failure', ['abort', 'continue']),
  };
}
