// Converts a request of the JSON protocol into a console command. The nodes' own parser validates it.
import {
  type ByteString,
  bytesFromByteString,
  textFromByteString,
} from '../../../engine/protocol/bytes/byte-string.ts';
import { JsonText } from '../../../engine/protocol/bytes/json-text.ts';
import { stringBytes } from '../../../engine/protocol/json-lines/body.ts';
import type {
  ExpireCommand,
  KeyOperation,
  OperandOptions,
  SetOptions,
  TransactionCondition,
  TransactionOperation,
} from '../../../engine/protocol/json-lines/client-operation.ts';
import type { ClientKey, ClientValue } from '../../../engine/protocol/json-lines/client-value.ts';
import type { ScanRequest, WriteRequest } from '../../../engine/protocol/json-lines/line.ts';
import { parseRequest } from '../../../engine/protocol/json-lines/request.ts';
import {
  type ExpireCondition,
  type Expiry,
  type Guard,
  isKeyOperation,
  isOperation,
  type KeyValue,
  type Operand,
  type Operation,
  type StoredValue,
  ValueKind,
} from '../../../engine/protocol/operations/command.ts';
import { refuse } from './arguments.ts';
import type { ConsoleCommand } from './command.ts';

const EXPIRE_CONDITIONS: Partial<Record<ExpireCondition, ExpireCommand['onlyIf']>> = {
  ifNone: 'none',
  ifSome: 'some',
  ifLater: 'later',
  ifEarlier: 'earlier',
};

/** Rejects a field that the console cannot honor, because ignoring it would change the request's meaning. */
export function parseJsonRequest(json: string): ConsoleCommand {
  const request = parseRequest(json);
  if ('consistency' in request && request.consistency === 'stale')
    refuse(
      'In the console, a JSON request is linearizable. Remove "consistency", or use "get <key> --stale".',
    );
  switch (request.type) {
    case 'refused':
      return refuse(
        `Invalid JSON request: ${JSON.parse(request.reply).message}. Example: {"command":"get","key":"color"}`,
      );
    case 'get':
      return single({ type: 'get', key: request.key });
    case 'read':
      return single(request.operation);
    case 'write':
      return writeOf(request);
    case 'scan':
      return scanOf(request, json);
    case 'watch': {
      const { isPrefix, fromRevision } = request;
      const text = textOf(request.bytes);
      return {
        type: 'watch',
        prefix: isPrefix ? text || null : null,
        key: isPrefix ? null : text,
        fromRevision,
      };
    }
    case 'status':
    case 'ping':
    case 'memberList':
      return { type: request.type };
    case 'unwatch':
      return refuse('The console numbers its own watches. Use "unwatch [number]".');
    case 'memberChange':
      return refuse('To change the members, use "member add", "member promote" or "member remove".');
    case 'backup':
      return refuse('To make a backup, use the Keys tab or "quorumlab backup".');
    case 'auth':
      return refuse('The console needs no "auth". Enter the password when you attach to a cluster.');
  }
}

/** Parses the valid JSON argument of bulk-set: an array of items, or an object that maps keys to values. */
export function parseJsonBatch(json: string): ConsoleCommand {
  const items = json.startsWith('{') ? objectAsPairs(json) : json;
  return parseJsonRequest(`{"command":"bulk_set","items":${items}}`);
}

/** Rewrites `{"a":1,"b":2}` as `[["a",1],["b",2]]`. It edits the text, because parsing would round large numbers. */
function objectAsPairs(json: string): string {
  const fields: Record<string, unknown> = JSON.parse(json);
  if (Object.keys(fields).length === 0) return '[]';
  if (('key' in fields && 'value' in fields) || Array.isArray(fields.items))
    refuse(
      'An object with "key" and "value", or with "items", is ambiguous. Use an array, as in: bulk-set [["a", 1], ["b", 2]]',
    );
  let depth = 0;
  let isInString = false;
  const pairs = json.slice(1, -1).replace(/\\.|["{}[\]:,]/g, (token) => {
    if (token === '"') isInString = !isInString;
    else if (isInString) return token;
    else if (token === '{' || token === '[') depth++;
    else if (token === '}' || token === ']') depth--;
    else if (depth === 0) return token === ':' ? ',' : '],[';
    return token;
  });
  return `[[${pairs}]]`;
}

function single(operation: Operation): ConsoleCommand {
  return { type: 'operations', operations: [operationOf(operation)] };
}

function writeOf({ proposal: { command, session, client } }: WriteRequest): ConsoleCommand {
  if (session !== null || client !== undefined)
    refuse('The console uses its own session. Remove "session", "client" and "seq".');
  if (isOperation(command)) return single(command);
  if (command.type !== 'txn')
    refuse('The console uses its own session. To open another, run "quorumlab session".');
  return {
    type: 'txn',
    request: {
      compare: command.compare.map(conditionOf),
      success: command.success.map(operationOf),
      failure: command.failure.map(operationOf),
      onFailure: command.onFailure,
    },
  };
}

function scanOf({ range, match }: ScanRequest, json: string): ConsoleCommand {
  if (range.after !== null) refuse('The console has no scan cursors. Replace "cursor" with "start".');
  // The parsed request holds only the compiled pattern.
  const body: Record<string, unknown> = JSON.parse(json);
  return {
    type: 'scan',
    prefix: textOf(range.prefix),
    limit: range.limit,
    ...(match !== null && { match: textOf(stringBytes(body.match, body.key_encoding, 'match')) }),
    ...(range.start !== '' && { start: textOf(range.start) }),
    ...(range.end !== null && { end: textOf(range.end) }),
  };
}

function operationOf(operation: Operation): TransactionOperation {
  switch (operation.type) {
    case 'set':
      return { command: 'set', ...itemOf(operation) };
    case 'setWith':
      return {
        command: 'set',
        ...itemOf(operation),
        ...expiryOf(operation.expiry),
        onlyIf: operation.when === 'always' ? undefined : operation.when,
        returnPrevious: operation.returnsPrevious,
      };
    case 'bulkSet':
      return { command: 'bulk_set', items: operation.items.map(itemOf) };
    case 'bulkSetWith':
      return {
        command: 'bulk_set',
        items: operation.items.map((item) => ({ ...itemOf(item), ...expiryOf(item.expiry) })),
        onlyIf: operation.ifAllAbsent ? 'absent' : undefined,
      };
    case 'cas':
      return {
        command: 'cas',
        ...itemOf(operation),
        expected: clientValue(operation.expected),
        ...operandOptions(operation.expected),
        ...(operation.expected?.newJson !== undefined && { keepJson: true }),
      };
    case 'incr':
      return { command: 'incr', key: decode(operation.key), by: BigInt(operation.by) };
    case 'expire':
      return {
        command: 'expire',
        key: decode(operation.key),
        ...expiryOf(operation.expiry),
        onlyIf: EXPIRE_CONDITIONS[operation.when],
      };
    default: {
      const { type, ...fields } = operation;
      if (!isKeyOperation(type)) refuse(`The console does not support the operation "${type}".`);
      const decoded = Object.entries(fields).flatMap(([name, value]) =>
        name === 'expiry'
          ? Object.entries(expiryOf(value as Expiry))
          : [[name, typeof value === 'string' ? decode(value) : value]],
      );
      return { command: type, ...Object.fromEntries(decoded) } as KeyOperation;
    }
  }
}

function conditionOf(guard: Guard): TransactionCondition {
  const key = decode(guard.key);
  if (guard.type === 'exists') return { key, exists: guard.exists };
  if (guard.type === 'missingSince') refuse(`The console does not support the condition "${guard.type}".`);
  if (guard.type === 'revision') return { key, op: guard.relation, revision: guard.revision };
  const { type, relation: op, value } = guard;
  const condition = { key, op, value: clientValue(value), ...operandOptions(value) };
  return type === 'value' && (op === '<' || op === '>') ? { ...condition, bytesFallback: true } : condition;
}

function operandOptions(operand: Operand | null): OperandOptions {
  const isByText = (operand?.kind === ValueKind.json || Boolean(operand?.json)) && !operand?.byValue;
  return { ...(operand?.json !== undefined && { orJson: true }), ...(isByText && { byText: true }) };
}

function expiryOf(expiry: Expiry): Pick<SetOptions, 'ttlMs' | 'expiresAt' | 'keepTtl'> {
  if (expiry.type === 'after') return { ttlMs: expiry.ms };
  if (expiry.type === 'at') return { expiresAt: expiry.ms };
  return expiry.type === 'keep' ? { keepTtl: true } : {};
}

function itemOf(item: KeyValue): { key: ClientKey; value: ClientValue } {
  return { key: decode(item.key), value: clientValue(item) };
}

function clientValue(stored: StoredValue | null): ClientValue {
  if (stored === null) return null;
  return stored.kind === ValueKind.json ? new JsonText(textOf(stored.value)) : decode(stored.value);
}

function decode(bytes: ByteString): string | Uint8Array {
  return textFromByteString(bytes) ?? bytesFromByteString(bytes);
}

function textOf(bytes: ByteString): string {
  return (
    textFromByteString(bytes) ??
    refuse('The console scans and watches only by UTF-8 text. Use a shorter prefix.')
  );
}
