// The keys of an etcd cluster, asked as our own nodes are asked: commands in, results out. An end of a key is a lease there,
// in whole seconds.
import { type ByteString, readByteString } from '../../../../engine/protocol/bytes/byte-string.ts';
import { compact } from '../../../../engine/protocol/bytes/json-source.ts';
import type {
  Command,
  CommandResult,
  Expiry,
  Guard,
  KeyRange,
  Operation,
  OperationResult,
  ReadOperation,
  Transaction,
} from '../../../../engine/protocol/operations/command.ts';
import type { AnswerHeader } from './answers.ts';
import { type EtcdGateway, isTooLarge } from './gateway.ts';
import { Leases } from './leases.ts';
import {
  compareOf,
  type EtcdAnswer,
  type EtcdKeyValue,
  type EtcdRequest,
  type LeaseFor,
  NotInEtcd,
  storedOf,
  type TransactionAnswer,
  translate,
} from './operations.ts';
import { ValueCache } from './value-cache.ts';

/** The result of a write, and where it stands: at a revision of its own only when it changed something. */
export interface Written {
  result: CommandResult;
  hasChanged: boolean;
}

export interface ReadItem {
  key: ByteString;
  value: ByteString;
  kind: 0;
  revision: number;
  /** Milliseconds since 1970, to the second. */
  expiresAt?: number;
}

export interface ReadPage {
  items: readonly ReadItem[];
  /** The last key that was looked at, if there are more. */
  next: ByteString | null;
  /** Of the store when it was read. */
  revision: number;
  /** All keys of the range. */
  count: number;
}

interface ScanHow {
  isStale?: boolean;
  revision?: number | null;
  fits?: ((key: ByteString) => boolean) | null;
  /** Downloads only the values that changed since an earlier scan with this option. */
  cachesValues?: boolean;
}

interface RangeAnswer {
  header: AnswerHeader;
  kvs?: readonly EtcdKeyValue[];
  more?: boolean;
  count?: string;
}

/** Of the values on a page, about: over a slow link too, they come before clients give up. */
const PAGE_BYTES = 1024 * 1024;
const PAGE_KEYS_FIRST = 50;
const INT64_MAX = 2n ** 63n - 1n;
const WHOLE_NUMBER = /^(?:0|-?[1-9][0-9]{0,18})$/;
/** With a pattern, a page looks at so many keys at most, as on our own nodes. */
const MATCHED_KEYS_MAX = 4_096;
/** etcd takes no more requests in a transaction, unless it is set to. */
const OPERATIONS_MAX = 128;
/** Each attempt fails only because somebody else has written the key meanwhile. */
const ADD_ATTEMPTS_MAX = 100;

const PATHS = {
  request_range: '/v3/kv/range',
  request_put: '/v3/kv/put',
  request_delete_range: '/v3/kv/deleterange',
  request_txn: '/v3/kv/txn',
} as const;

export class EtcdStore {
  readonly #gateway: EtcdGateway;
  readonly #deadlineMs: number;
  readonly #leases: Leases;
  readonly #values = new ValueCache();
  /** How many keys a page may have. By the last one, because etcd does not tell the sizes of values beforehand. */
  #pageKeysMax = PAGE_KEYS_FIRST;

  constructor(gateway: EtcdGateway, deadlineMs: number) {
    this.#gateway = gateway;
    this.#deadlineMs = deadlineMs;
    this.#leases = new Leases(async (seconds) => {
      const { ID } = await this.#call<{ ID: string }>('/v3/lease/grant', { TTL: String(seconds) });
      return ID;
    });
  }

  /** Rejects with a NotInEtcd or an EtcdError. */
  async write(command: Command): Promise<Written> {
    if (command.type === 'incr') return this.#add(command);
    if (command.type === 'openSession' || command.type === 'advanceTime') {
      throw new NotInEtcd(`etcd does not support ${command.type}`);
    }
    if (command.type !== 'txn') {
      const { result, header } = await this.#carryOut(
        await this.#withStoredForm(command),
        await this.#leases.leasesFor(expiriesOf(command)),
      );
      return { result: { ...result, ...placeOf(header) }, hasChanged: isChange(result, header) };
    }
    const { compare, success, failure, isInverse } = answerable({
      ...command,
      compare: await Promise.all(command.compare.map((guard) => this.#withStoredForm(guard))),
      success: await Promise.all(command.success.map((operation) => this.#withStoredForm(operation))),
      failure: await Promise.all(command.failure.map((operation) => this.#withStoredForm(operation))),
    });
    const leaseFor = await this.#leases.leasesFor([...success, ...failure].flatMap(expiriesOf));
    const [then, otherwise] = [success, failure].map((list) => list.map((each) => translate(each, leaseFor)));
    const answer = await this.#call<TransactionAnswer & { header: AnswerHeader }>('/v3/kv/txn', {
      compare: compare.map(compareOf),
      success: then?.map(({ request }) => request),
      failure: otherwise?.map(({ request }) => request),
    });
    const revision = Number(answer.header.revision ?? 0);
    const done = (answer.succeeded === true ? then : otherwise) ?? [];
    const results = done.map(({ result }, at) => result(answer.responses?.[at] ?? {}, revision));
    const hasChanged = results.some((result) => isChange(result, answer.header));
    const succeeded = (answer.succeeded === true) !== isInverse;
    const whole = { type: 'txn', succeeded, results, revision: hasChanged ? revision : 0 } as const;
    return { result: { ...whole, ...placeOf(answer.header) }, hasChanged };
  }

  /**
   * etcd compares a key with a single value, and holds JSON as text without white space. If an operand matches both forms,
   * such as `{"a": 1}` and `{"a":1}`, this selects the form that the key holds. The comparison itself remains atomic.
   */
  async #withStoredForm<Part extends Guard | Operation>(part: Part): Promise<Part> {
    const given: Guard | Operation = part;
    if (given.type !== 'cas' && given.type !== 'value') return part;
    const operand = given.type === 'cas' ? given.expected : given.value;
    const stored = operand?.json && /^[[{]/.test(operand.json) ? compact(operand.value) : null;
    if (stored === null || stored === operand?.value) return part;
    const { result } = await this.read({ type: 'get', key: given.key }, false);
    if (result.type !== 'value' || result.value?.value !== stored) return part;
    return { ...part, [given.type === 'cas' ? 'expected' : 'value']: result.value };
  }

  /** `isStale`: the member answers from what it has. `revision`: of the store. */
  async read(
    operation: ReadOperation,
    isStale: boolean,
  ): Promise<{ result: OperationResult; revision: number }> {
    if (operation.type === 'ttl') {
      const { items, revision } = await this.#page({ key: btoa(operation.key), serializable: isStale });
      const [found] = items;
      const end = { exists: found !== undefined, expiresAt: found?.expiresAt ?? null, time: Date.now() };
      return { result: { type: 'expiry', ...end, revision: found?.revision ?? 0 }, revision };
    }
    const { result, header } = await this.#carryOut(operation, () => null, { serializable: isStale });
    return { result, revision: Number(header.revision ?? 0) };
  }

  /**
   * `revision`: as the keys were then; null for now. `fits`: which keys are wanted; null for all. A page may have fewer than
   * `limit`, and not be the last.
   */
  async scan(
    range: KeyRange,
    { isStale = false, revision = null, fits = null, cachesValues = false }: ScanHow,
  ): Promise<ReadPage> {
    const first = range.after === null ? '' : `${range.after}\0`;
    const start = [range.start, range.prefix, first].reduce((last, key) => (key > last ? key : last));
    const ends = [range.end, prefixEnd(range.prefix)].filter((end) => end !== null);
    const end = ends.reduce<ByteString | null>(
      (least, key) => (least === null || key < least ? key : least),
      null,
    );
    if (end !== null && start >= end) return { items: [], next: null, revision: revision ?? 0, count: 0 };
    const request = {
      // To etcd a zero byte is the first key, and as an end it means that there is none.
      ...{ key: btoa(start === '' ? '\0' : start), range_end: btoa(end ?? '\0') },
      ...{ serializable: isStale, revision: String(revision ?? 0) },
    };
    for (;;) {
      const limit = Math.min(range.limit, this.#pageKeysMax);
      try {
        const page =
          fits === null && !cachesValues
            ? await this.#page({ ...request, limit: String(limit) })
            : await this.#matching(request, { limit, fits, cachesValues });
        // The size of a single requested key does not predict the size of a page.
        if (range.limit > 1) this.#pageKeysMax = pageKeysMaxAfter(page.items);
        return page;
      } catch (error) {
        // Also when it did not come in time: the client may ask again.
        this.#pageKeysMax = Math.ceil(limit / 8);
        if (!isTooLarge(error) || limit === 1) throw error;
      }
    }
  }

  /** The first keys that fit. Only their values and ends are read. The next page begins behind the last key that was looked at. */
  async #matching(
    request: object,
    { limit, fits, cachesValues }: ScanHow & { limit: number },
  ): Promise<ReadPage> {
    const names = { ...request, keys_only: true, limit: String(fits ? MATCHED_KEYS_MAX : limit) };
    const { kvs = [], more, count, header } = await this.#call<RangeAnswer>('/v3/kv/range', names);
    const found = kvs.filter(({ key }) => fits?.(atob(key)) ?? true);
    const wanted = found.slice(0, limit);
    const revision = Number(header.revision ?? 0);
    const download = (keys: readonly EtcdKeyValue[]) =>
      this.#valuesOf(keys, { ...request, revision: String(revision) });
    const values = await (cachesValues ? this.#values.resolve(wanted, download) : download(wanted));
    const items = await this.#itemsOf(values);
    const last = found.length > limit ? wanted.at(-1) : more === true ? kvs.at(-1) : undefined;
    const next = last === undefined ? null : atob(last.key);
    return { items, next, revision, count: Number(count ?? 0) };
  }

  async #valuesOf(keys: readonly EtcdKeyValue[], how: object): Promise<readonly EtcdKeyValue[]> {
    const found: EtcdKeyValue[] = [];
    for (let at = 0; at < keys.length; at += OPERATIONS_MAX) {
      const some = keys.slice(at, at + OPERATIONS_MAX);
      const success = some.map(({ key }) => ({ request_range: { ...how, key, range_end: '' } }));
      const { responses = [] } = await this.#call<TransactionAnswer>('/v3/kv/txn', { success });
      found.push(...responses.flatMap(({ response_range: answer }) => answer?.kvs ?? []));
    }
    return found;
  }

  async #page(request: object): Promise<ReadPage> {
    const { kvs = [], more, count, header } = await this.#call<RangeAnswer>('/v3/kv/range', request);
    const items = await this.#itemsOf(kvs);
    const next = more === true ? (items.at(-1)?.key ?? null) : null;
    return { items, next, revision: Number(header.revision ?? 0), count: Number(count ?? 0) };
  }

  async #itemsOf(kvs: readonly EtcdKeyValue[]): Promise<readonly ReadItem[]> {
    const ends = await this.#endsOf(kvs);
    return kvs.map((found): ReadItem => {
      const expiresAt = ends.get(found.lease ?? '');
      const end = expiresAt === undefined ? {} : { expiresAt };
      return {
        key: atob(found.key),
        value: storedOf(found).value,
        kind: 0,
        revision: Number(found.mod_revision),
        ...end,
      };
    });
  }

  async #carryOut(
    operation: Operation,
    leaseFor: LeaseFor,
    more: object = {},
  ): Promise<{ result: OperationResult; header: AnswerHeader }> {
    const { request, result } = translate(operation, leaseFor);
    const [[kind, body] = []] = Object.entries(request) as [keyof typeof PATHS, object][];
    if (kind === undefined) throw new NotInEtcd(`etcd does not support ${operation.type}`);
    const answer = await this.#call<{ header: AnswerHeader }>(PATHS[kind], { ...body, ...more });
    const wrapped = { [kind.replace('request', 'response')]: answer } as EtcdAnswer;
    return { result: result(wrapped, Number(answer.header.revision ?? 0)), header: answer.header };
  }

  /** etcd cannot add, so the key is read, and written if nobody else has written it meanwhile. */
  async #add({ key, by }: Extract<Command, { type: 'incr' }>): Promise<Written> {
    for (let attempt = 0; attempt < ADD_ATTEMPTS_MAX; attempt++) {
      const { kvs = [] } = await this.#call<RangeAnswer>('/v3/kv/range', { key: btoa(key) });
      const [found] = kvs;
      const before = found === undefined ? '0' : storedOf(found).value;
      const sum = WHOLE_NUMBER.test(before) ? BigInt(before) + BigInt(by) : null;
      if (sum === null || sum > INT64_MAX || sum < -INT64_MAX - 1n) {
        throw new NotInEtcd('the value is not a 64-bit integer');
      }
      const revision = found?.mod_revision ?? '0';
      const put: EtcdRequest = {
        request_put: { key: btoa(key), value: btoa(String(sum)), ignore_lease: found !== undefined },
      };
      const { succeeded, header } = await this.#call<TransactionAnswer & { header: AnswerHeader }>(
        '/v3/kv/txn',
        {
          compare: [{ key: btoa(key), target: 'MOD', result: 'EQUAL', mod_revision: revision }],
          success: [put],
        },
      );
      if (succeeded !== true) continue;
      const result = { type: 'incr', value: String(sum), revision: Number(header.revision ?? 0) } as const;
      return { result: { ...result, ...placeOf(header) }, hasChanged: true };
    }
    throw new NotInEtcd(`incr conflicted with concurrent writes ${ADD_ATTEMPTS_MAX} times; try again`);
  }

  /** When the leases of these keys end, by their ids. */
  async #endsOf(found: readonly EtcdKeyValue[]): Promise<ReadonlyMap<string, number>> {
    const leases = new Set(found.flatMap(({ lease }) => lease ?? []));
    const ends = new Map<string, number>();
    await Promise.all(
      [...leases].map(async (ID) => {
        const { TTL = '0' } = await this.#call<{ TTL?: string }>('/v3/lease/timetolive', { ID });
        ends.set(ID, Date.now() + Math.max(0, Number(TTL)) * 1000);
      }),
    );
    return ends;
  }

  #call<Answer>(path: `/v3/${string}`, body: object): Promise<Answer> {
    return this.#gateway.call<Answer>(path, body, this.#deadlineMs);
  }
}

/** Turns `value != x` into `value = x` with both branches exchanged: to etcd, an absent key is not unequal to anything. */
function answerable({ compare, success, failure }: Transaction): Omit<Transaction, 'type' | 'onFailure'> & {
  isInverse: boolean;
} {
  const [only] = compare;
  const isInverse = compare.length === 1 && only?.type === 'value' && only.relation === '!=';
  if (!isInverse) return { compare, success, failure, isInverse };
  return { compare: [{ ...only, relation: '=' }], success: failure, failure: success, isInverse };
}

function placeOf({ revision = '0', raft_term: term = '0' }: AnswerHeader): { index: number; term: number } {
  return { index: Number(revision), term: Number(term) };
}

/** Only what changes a key has the store's revision for its own. */
function isChange(result: OperationResult, { revision }: AnswerHeader): boolean {
  const isRead = result.type === 'value' || result.type === 'length';
  const isRefusal =
    (result.type === 'cas' && !result.swapped) ||
    (result.type === 'setWith' && !result.written) ||
    (result.type === 'changed' && !result.changed);
  return !isRead && !isRefusal && 'revision' in result && String(result.revision) === revision;
}

function expiriesOf(operation: Operation): readonly Expiry[] {
  if (operation.type === 'bulkSetWith' || operation.type === 'bulkLoad')
    return operation.items.map(({ expiry }) => expiry);
  return 'expiry' in operation ? [operation.expiry] : [];
}

/** Grows step by step, because the next values may be larger. */
function pageKeysMaxAfter(items: readonly ReadItem[]): number {
  const bytes = items.reduce((sum, { value }) => sum + value.length, 0);
  const fitting = bytes === 0 ? Number.MAX_SAFE_INTEGER : Math.ceil((PAGE_BYTES * items.length) / bytes);
  return Math.min(fitting, Math.max(PAGE_KEYS_FIRST, items.length * 4));
}

/** The first key behind all that begin with the prefix; null when there is none. */
export function prefixEnd(prefix: ByteString): ByteString | null {
  const bytes = Uint8Array.from(prefix, (character) => character.charCodeAt(0));
  const last = bytes.findLastIndex((byte) => byte < 0xff);
  if (last < 0) return null;
  bytes[last] = (bytes[last] ?? 0) + 1;
  return readByteString(bytes, 0, last + 1);
}
