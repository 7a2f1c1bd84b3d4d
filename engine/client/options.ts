// What a client, and each of its calls, can be told.

import { isUuid } from '../protocol/json-lines/client-id.ts';
import type { ExpiryOptions, SetOptions } from '../protocol/json-lines/client-operation.ts';
import type { ClientKey, ClientValue, JsonForm } from '../protocol/json-lines/client-value.ts';
import type { Consistency } from '../protocol/json-lines/line.ts';
import { type FieldOwner, findNearMiss } from '../protocol/json-lines/near-miss.ts';
import { parseSessionName } from '../protocol/operations/session-name.ts';
import type { CallOptions } from './call.ts';
import { refusedLocally, type WriteSession, writeSession } from './client-error.ts';
import { ClientLanes } from './client-lanes.ts';
import { ClientSession, type WriteNumbering } from './client-session.ts';
import { splitAddress } from './dial.ts';

export interface ClientOptions {
  /** Client ports of one or more nodes, as `host:port`. The client asks them for the others. */
  addresses: readonly string[];
  /**
   * Only nodes of this cluster are used: `cluster_id` of a status. When absent, it is the cluster of the first address that answers,
   * and another one only after all its nodes have gone, as in a reset. A function is asked at each new connection.
   */
  clusterId?: string | (() => string) | undefined;
  /**
   * A UUID that identifies this client's writes in place of a session. Only one client may use an ID at a time. A client
   * that reuses an ID needs a `firstSequence` above every sequence number used before.
   */
  clientId?: string | undefined;
  /** The sequence number of the first write under `clientId`. Default: 1. */
  firstSequence?: number | undefined;
  /**
   * How long a call may take, all attempts together, in milliseconds. 5,000 when absent; each call may set its own. A function
   * is asked at each call.
   */
  deadlineMs?: number | (() => number) | undefined;
  /** How many calls may be pending at a time. Further ones reject with `BUSY`. 65,536 when absent. */
  pendingMax?: number | undefined;
  /** Total size of the pending requests, in characters. 64 Mi when absent. A single larger request is allowed. */
  pendingBytesMax?: number | undefined;
  /** How many writes may be sent without a reply yet. Further ones wait in the client. 256 when absent. */
  writesInFlightMax?: number | undefined;
  /**
   * Uses only the first address, and asks that node to pass requests on to the leader. For clients that can reach no other
   * node. Writes then have no session.
   */
  stay?: boolean | undefined;
  /** While the leader cannot be reached from here, another node passes requests on to it. */
  forward?: boolean | undefined;
  /** False: writes have no session, so a write whose reply is lost fails with an unknown outcome. True when absent. */
  sessions?: boolean | undefined;
  /** When the leader has not answered for so long, the client asks the others whether there is a new one. Default: 250 ms. */
  suspectAfterMs?: number | undefined;
  /** 1,000 ms when absent. */
  connectTimeoutMs?: number | undefined;
  /** The password of the cluster's client ports, if they have one. */
  password?: string | undefined;
  /**
   * Where the node with this address is reached from here, as through a tunnel; null: nowhere at present. The address itself when
   * absent.
   */
  route?: ((address: string) => string | null) | undefined;
  /** `text`: returns JSON values as JsonText, exactly as they were stored. `parsed` when absent. */
  json?: JsonForm | undefined;
  /** Random numbers from 0 to below 1, for the time between retries. `Math.random` when absent. */
  random?: (() => number) | undefined;
}

const CLIENT_MEMBERS = [
  ...['addresses', 'clusterId', 'deadlineMs', 'pendingMax', 'pendingBytesMax', 'writesInFlightMax', 'stay'],
  ...['forward', 'sessions', 'suspectAfterMs', 'connectTimeoutMs', 'password', 'route', 'json', 'random'],
  'clientId',
  'firstSequence',
] as const satisfies readonly (keyof ClientOptions)[];

/** Throws a TypeError: a misspelt `password` or `deadlineMs` would show much later, and as something else. */
export function checkClientOptions(options: ClientOptions): void {
  const stray = findNearMiss(options, CLIENT_MEMBERS, 'client');
  if (stray !== undefined)
    throw new TypeError(`there is no option ${stray}, only ${CLIENT_MEMBERS.join(', ')}`);
  if (!Array.isArray(options.addresses) || options.addresses.length === 0)
    throw new TypeError('a client needs the address of at least one node, in a list');
  for (const address of options.addresses) splitAddress(address);
}

/** Chooses how the client identifies its writes. Throws a TypeError for an invalid `clientId` or `firstSequence`. */
export function writeNumberingOf(options: ClientOptions): WriteNumbering {
  const clientId = options.clientId ?? null;
  const firstSequence = options.firstSequence ?? 1;
  const writesMax = options.writesInFlightMax ?? 256;
  if (clientId === null) return new ClientSession({ writesMax });
  if (!isUuid(clientId))
    throw new TypeError(`clientId "${clientId}" is no UUID: create one with crypto.randomUUID()`);
  if (!Number.isSafeInteger(firstSequence) || firstSequence < 0)
    throw new TypeError(`firstSequence must be a non-negative integer, not ${firstSequence}`);
  return new ClientLanes({ clientId, firstSequence, writesMax });
}

export interface ReadOptions extends CallOptions {
  /** `linearizable` (default) sees every acknowledged write. `stale` is answered by any node at once, and may miss some. */
  consistency?: Consistency | undefined;
}

export interface WriteOptions extends CallOptions {
  /**
   * The write's identity. To repeat a write whose outcome is unknown, take it from the error. A caller can also number its
   * writes in a session that it has opened. When absent, the client uses its own session.
   */
  session?: WriteSession | { client: string; seq: number } | undefined;
}

export interface ScanOptions extends ReadOptions {
  prefix?: string | undefined;
  /** Only keys that fit this pattern: `*`, `?`, `[a-z]`, and `\\` before one of these that stands for itself. */
  match?: string | undefined;
  /** The first key, if it exists. */
  start?: string | undefined;
  /** Only keys before this one. */
  end?: string | undefined;
  /** Most items in a page. */
  limit?: number | undefined;
  /** The cursor of the page before. */
  cursor?: string | undefined;
}

/** Of reads and writes alike, so that one object serves for both. */
export const CALL_MEMBERS = ['deadlineMs', 'session', 'consistency'];

const SET_MEMBERS = ['ttlMs', 'expiresAt', 'keepTtl', 'onlyIf', 'returnPrevious', ...CALL_MEMBERS];

export const SCAN_MEMBERS = [
  ...['prefix', 'match', 'start', 'end', 'limit', 'cursor', 'consistency', 'deadlineMs'],
] as const satisfies readonly (keyof ScanOptions)[];

/**
 * Throws a ClientError for what is no object, or has a near miss of a `known` option: in JavaScript, `scan('user:')` and
 * `scan({ pattern })` would read all keys.
 */
export function asOptions<Options>(
  given: Options,
  example: string,
  known?: readonly string[],
  owner: FieldOwner = 'read',
): Options {
  if (typeof given !== 'object' || given === null || Array.isArray(given) || given instanceof Date)
    throw refusedLocally('INVALID_ARGUMENT', `options are an object, such as ${example}`);
  const stray = known && findNearMiss(given, known, owner);
  if (stray === undefined) return given;
  throw refusedLocally('INVALID_ARGUMENT', `there is no option ${stray}, only ${known?.join(', ')}`);
}

/** Throws a ClientError for a near miss of an option of `set`. */
export function checkSetOptions(options: SetOptions): void {
  const name = findNearMiss(options, SET_MEMBERS, 'write');
  if (name === undefined) return;
  throw refusedLocally('INVALID_ARGUMENT', `set has no option ${name}, only ${SET_MEMBERS.join(', ')}`);
}

/** Converts an item of `bulkSet` to its form in a request. Throws a ClientError for a malformed item. */
export function bulkItemFields(
  item: readonly [ClientKey, ClientValue, (ExpiryOptions | undefined)?],
): { key: ClientKey; value: ClientValue } & SetOptions {
  // A string of two letters would pass for a pair.
  if (!Array.isArray(item)) throw refusedLocally('INVALID_ARGUMENT', 'each item is a pair: [key, value]');
  const [key, value, expiry] = item;
  const isOptions = typeof (expiry ?? {}) === 'object' && !(expiry instanceof Date);
  if (!isOptions || findNearMiss(expiry ?? {}, ['ttlMs', 'expiresAt', 'keepTtl'], 'write', ['revision']))
    throw refusedLocally('INVALID_ARGUMENT', 'the third of an item is its end, such as { ttlMs: 1000 }');
  const { ttlMs, expiresAt, keepTtl }: SetOptions = expiry ?? {};
  return { key, value, ttlMs, expiresAt, keepTtl };
}

/** Null when the caller names none. Throws a ClientError for a near miss of an option. */
export function sessionOfWrite(request: { command: string }, options: WriteOptions): WriteSession | null {
  const { session = null } = asOptions(options, '{ deadlineMs: 1000 }');
  const stray = findNearMiss(options, CALL_MEMBERS, 'write');
  if (stray !== undefined) {
    const message = `${request.command} has no option ${stray}: set has ttlMs, expiresAt, keepTtl and onlyIf, and txn has conditions`;
    throw refusedLocally('INVALID_ARGUMENT', message);
  }
  if (namesSession(request))
    throw refusedLocally(
      'INVALID_ARGUMENT',
      'a session is an option of the call, and not a member of its request',
    );
  if (session === null) return null;
  const { seq } = session;
  const id = 'id' in session ? session.id : session.client;
  if ((!isUuid(id) && parseSessionName(id) === null) || !Number.isSafeInteger(seq) || seq < 0)
    throw refusedLocally(
      'INVALID_ARGUMENT',
      'a session is { id, seq } with an ID from openSession, or { client, seq } with a UUID; seq is a whole number',
    );
  return writeSession(id, seq);
}

/** The client would send its own session in place of that, and a repetition would apply twice. */
export function namesSession(request: object): boolean {
  if ('session' in request || 'seq' in request) return true;
  const text = 'json' in request ? String(request.json) : '';
  if (!/"(session|seq)"/.test(text)) return false;
  try {
    return namesSession({ ...(JSON.parse(text) as object), json: '' });
  } catch {
    return false;
  }
}
