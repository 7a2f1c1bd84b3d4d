// Translates operations on keys into requests of etcd, and its answers back. A condition becomes a transaction, which may stand
// inside another one. Values are bytes there: JSON is stored as its text, and comes back as text.
import type { ByteString } from '../../../../engine/protocol/bytes/byte-string.ts';
import { REPLACED_LISTED_MAX, skippedItems } from '../../../../engine/protocol/operations/bulk-load.ts';
import {
  type Expiry,
  type Guard,
  type KeyValue,
  type Operation,
  type OperationResult,
  type OtherCommandName,
  type Relation,
  type StoredValue,
  ValueKind,
} from '../../../../engine/protocol/operations/command.ts';
import type { AnswerHeader } from './answers.ts';

export interface EtcdKeyValue {
  key: string;
  value?: string;
  mod_revision: string;
  /** Absent: the key has no end. */
  lease?: string;
}

/** One of these; keys, values and `range_end` are base64. */
export type EtcdRequest =
  | { request_range: object }
  | { request_put: object }
  | { request_delete_range: object }
  | {
      request_txn: {
        compare: readonly object[];
        success: readonly EtcdRequest[];
        failure: readonly EtcdRequest[];
      };
    };

export interface TransactionAnswer {
  header?: AnswerHeader;
  succeeded?: boolean;
  responses?: readonly EtcdAnswer[];
}

export interface EtcdAnswer {
  response_range?: { kvs?: readonly EtcdKeyValue[] };
  response_put?: { prev_kv?: EtcdKeyValue };
  response_delete_range?: { deleted?: string; prev_kvs?: readonly EtcdKeyValue[] };
  response_txn?: TransactionAnswer;
}

/** What cannot be said to etcd, in a sentence for the client. */
export class NotInEtcd extends Error {
  override readonly name = 'NotInEtcd';
}

export interface Translation {
  request: EtcdRequest;
  /** `revision`: of the store once the request was carried out. */
  result(answer: EtcdAnswer, revision: number): OperationResult;
}

/** Instead of a lease for an end that is past: the key is removed at once, as on our own nodes. */
export const ENDED = 'ended';

/** Gives the id of a lease that ends then, or ENDED; null for a key without an end. */
export type LeaseFor = (expiry: Expiry) => string | null;

const RELATIONS: Readonly<Record<Relation, string>> = {
  '=': 'EQUAL',
  '!=': 'NOT_EQUAL',
  '<': 'LESS',
  '>': 'GREATER',
};

const exists = (key: ByteString) => ({
  key: btoa(key),
  target: 'CREATE',
  result: 'GREATER',
  create_revision: '0',
});
const isAbsent = (key: ByteString) => ({
  key: btoa(key),
  target: 'CREATE',
  result: 'EQUAL',
  create_revision: '0',
});
const hasLease = (key: ByteString, result: string) => ({
  key: btoa(key),
  target: 'LEASE',
  result,
  lease: '0',
});

export function compareOf(guard: Guard): object {
  const key = btoa(guard.key);
  if (guard.type === 'exists') return guard.exists ? exists(guard.key) : isAbsent(guard.key);
  if (guard.type === 'missingSince') throw new NotInEtcd('etcd cannot compare the history of a missing key');
  const result = RELATIONS[guard.relation];
  if (guard.type !== 'revision' && guard.value !== null) mustCompareAlike(guard.relation, guard.value);
  if (guard.type === 'revision') return { key, target: 'MOD', result, mod_revision: String(guard.revision) };
  if (guard.value !== null) return { key, target: 'VALUE', result, value: btoa(guard.value.value) };
  return guard.relation === '!=' ? exists(guard.key) : isAbsent(guard.key);
}

/** Refuses comparisons that could come out differently than on our own nodes. */
function mustCompareAlike(relation: Relation, { value, kind }: StoredValue): void {
  if (relation === '!=') {
    throw new NotInEtcd(
      'etcd evaluates "!=" as false for a missing key; use this comparison as the only condition, or compare revisions',
    );
  }
  if (relation !== '=' && kind === ValueKind.json && !Number.isNaN(Number(value))) {
    throw new NotInEtcd('etcd compares numbers as text, so 9 is greater than 10; compare revisions instead');
  }
}

export function storedOf({ value = '' }: EtcdKeyValue): StoredValue {
  return { value: atob(value), kind: ValueKind.bytes };
}

function rangeOf(key: ByteString): EtcdRequest {
  // etcd has no empty key. A request that only counts returns no key, and is as linearizable as a read.
  if (key === '') return { request_range: { key: btoa('\0'), count_only: true } };
  return { request_range: { key: btoa(key) } };
}

/** For a write that is refused: its result says by a revision whether the key is there. */
function revisionAsked(key: ByteString): EtcdRequest {
  return { request_range: { key: btoa(key), keys_only: true } };
}

function putOf(
  { key, value }: KeyValue,
  more: { lease?: string; prev_kv?: boolean; [field: string]: unknown } = {},
): EtcdRequest {
  if (more.lease === ENDED) return { request_delete_range: { key: btoa(key), prev_kv: more.prev_kv } };
  return { request_put: { key: btoa(key), value: btoa(value), ...more } };
}

function txnOf(
  compare: readonly object[],
  success: EtcdRequest,
  failure: readonly EtcdRequest[] = [],
): EtcdRequest {
  return { request_txn: { compare, success: [success], failure } };
}

function foundIn(answer: EtcdAnswer | undefined): EtcdKeyValue | null {
  const { response_range: read, response_put: put, response_delete_range: deleted } = answer ?? {};
  return read?.kvs?.[0] ?? put?.prev_kv ?? deleted?.prev_kvs?.[0] ?? null;
}

function revisionOf(found: EtcdKeyValue | null): number {
  return Number(found?.mod_revision ?? 0);
}

/** Throws a NotInEtcd for what etcd does not support. */
export function translate(operation: Operation, leaseFor: LeaseFor): Translation {
  switch (operation.type) {
    case 'get':
    case 'strlen':
      return translateRead(operation);
    case 'set':
      return { request: putOf(operation), result: (_, revision) => ({ type: 'set', revision }) };
    case 'setWith':
      return translateSet(operation, leaseFor);
    case 'delete':
      return {
        request: { request_delete_range: { key: btoa(operation.key) } },
        result: ({ response_delete_range: answer }, revision) => {
          const existed = answer?.deleted !== undefined;
          return { type: 'delete', existed, revision: existed ? revision : 0 };
        },
      };
    case 'bulkSet':
      return translateBulk({ items: operation.items.map((item) => ({ ...item, expiry: NEVER })) }, leaseFor);
    case 'bulkSetWith':
      return translateBulk(operation, leaseFor);
    case 'bulkLoad':
      return translateLoad(operation, leaseFor);
    case 'cas':
      return translateSwap(operation);
    case 'expire':
    case 'persist':
      return translateEnd(operation, leaseFor);
    case 'incr':
      throw new NotInEtcd(
        'etcd does not support incr in a transaction; read the key, then compare its revision when you write',
      );
    case 'ttl':
      throw new NotInEtcd('etcd does not support ttl in a transaction; send it as a separate request');
    default:
      operation.type satisfies OtherCommandName | 'append' | 'getrange';
      throw new NotInEtcd(`etcd does not support ${operation.type}`);
  }
}

const NEVER: Expiry = { type: 'none' };

function translateRead({ type, key }: Extract<Operation, { type: 'get' | 'strlen' }>): Translation {
  return {
    request: rangeOf(key),
    result: (answer) => {
      const found = foundIn(answer);
      const value = found === null ? null : storedOf(found);
      const revision = revisionOf(found);
      return type === 'get'
        ? { type: 'value', value, revision }
        : { type: 'length', length: value?.value.length ?? 0, revision };
    },
  };
}

function translateSet(operation: Extract<Operation, { type: 'setWith' }>, leaseFor: LeaseFor): Translation {
  const { key, when, expiry, returnsPrevious } = operation;
  const keeps = expiry.type === 'keep';
  const end = keeps ? {} : { lease: leaseFor(expiry) ?? '0' };
  const put = putOf(operation, { ...end, prev_kv: returnsPrevious });
  const resultOf = (answer: EtcdAnswer | undefined, written: boolean, revision: number): OperationResult => {
    const before = foundIn(answer);
    const previous = before === null || !returnsPrevious ? null : storedOf(before);
    return { type: 'setWith', written, previous, revision: written ? revision : revisionOf(before) };
  };
  if (when === 'always' && !keeps) {
    return { request: put, result: (answer, revision) => resultOf(answer, true, revision) };
  }
  // etcd refuses to keep the lease of a key that does not exist.
  const putAgain = putOf(operation, { ...(keeps ? { ignore_lease: true } : end), prev_kv: returnsPrevious });
  const read = [returnsPrevious ? rangeOf(key) : revisionAsked(key)];
  const request =
    when === 'absent'
      ? txnOf([isAbsent(key)], put, read)
      : when === 'present'
        ? txnOf([exists(key)], putAgain, read)
        : txnOf([exists(key)], putAgain, [put]);
  return {
    request,
    result: ({ response_txn: answer }, revision) =>
      resultOf(answer?.responses?.[0], when === 'always' || answer?.succeeded === true, revision),
  };
}

function translateBulk(
  {
    items,
    ifAllAbsent = false,
  }: Pick<Extract<Operation, { type: 'bulkSetWith' }>, 'items'> & { ifAllAbsent?: boolean },
  leaseFor: LeaseFor,
): Translation {
  if (items.some(({ expiry }) => expiry.type === 'keep')) {
    throw new NotInEtcd('etcd does not support keep_ttl in bulk_set; write each key separately');
  }
  // etcd refuses a transaction that writes a key twice. Here the later one counts.
  const last = [...new Map(items.map((item) => [item.key, item])).values()];
  const success = last.map((item) => putOf(item, { lease: leaseFor(item.expiry) ?? '0' }));
  const compare = ifAllAbsent ? last.map(({ key }) => isAbsent(key)) : [];
  return {
    request: { request_txn: { compare, success, failure: [] } },
    result: ({ response_txn: answer }, revision) =>
      answer?.succeeded === true
        ? { type: 'bulkSet', count: items.length, revision }
        : { type: 'bulkSet', count: 0, revision: 0 },
  };
}

function translateLoad(
  { items, baseRevision }: Extract<Operation, { type: 'bulkLoad' }>,
  leaseFor: LeaseFor,
): Translation {
  const skipped = skippedItems(items, ({ expiry }) => leaseFor(expiry) === ENDED);
  const live = items.flatMap((item, at) => (skipped[at] ? [] : { item, at }));
  // etcd rejects a transaction that writes a key twice.
  const last = [...new Map(live.map((each) => [each.item.key, each])).values()];
  const success = last.map(({ item }) =>
    putOf(item, { lease: leaseFor(item.expiry) ?? '0', prev_kv: baseRevision > 0 }),
  );
  return {
    request: { request_txn: { compare: [], success, failure: [] } },
    result: ({ response_txn: answer }, revision) => {
      const replaced = last.filter((_, position) => {
        const before = foundIn(answer?.responses?.[position]);
        return before !== null && revisionOf(before) <= baseRevision;
      });
      return {
        type: 'bulkLoad',
        count: live.length,
        replaced: replaced.length,
        replacedAt: replaced.slice(0, REPLACED_LISTED_MAX).map(({ at }) => at),
        revision: live.length === 0 ? 0 : revision,
      };
    },
  };
}

function translateSwap(operation: Extract<Operation, { type: 'cas' }>): Translation {
  const { key, expected, value } = operation;
  const guard = { type: 'value', key, relation: '=', value: expected } as const;
  return {
    // As here, the key keeps its end only when nothing is written.
    request: txnOf([compareOf(guard)], putOf(operation), [rangeOf(key)]),
    result: ({ response_txn: answer }, revision) => {
      if (answer?.succeeded === true) {
        return { type: 'cas', swapped: true, current: { value, kind: ValueKind.bytes }, revision };
      }
      const found = foundIn(answer?.responses?.[0]);
      const current = found === null ? null : storedOf(found);
      return { type: 'cas', swapped: false, current, revision: revisionOf(found) };
    },
  };
}

function translateEnd(
  operation: Extract<Operation, { type: 'expire' | 'persist' }>,
  leaseFor: LeaseFor,
): Translation {
  const { key } = operation;
  const compare = [exists(key)];
  const when = operation.type === 'persist' ? 'ifSome' : operation.when;
  if (when === 'ifSome') compare.push(hasLease(key, 'NOT_EQUAL') as never);
  else if (when === 'ifNone') compare.push(hasLease(key, 'EQUAL') as never);
  else if (when !== 'always')
    throw new NotInEtcd('etcd cannot compare expiry times, so "later" and "earlier" are not supported');
  const lease = operation.type === 'persist' ? '0' : (leaseFor(operation.expiry) ?? '0');
  const put = putOf({ key, value: '', kind: ValueKind.bytes }, { ignore_value: true, lease });
  return {
    request: txnOf(compare, put, [revisionAsked(key)]),
    result: ({ response_txn: answer }, revision) => {
      const changed = answer?.succeeded === true;
      return {
        type: 'changed',
        changed,
        revision: changed ? revision : revisionOf(foundIn(answer?.responses?.[0])),
      };
    },
  };
}
