// The client's side of the JSON line protocol: writes request lines and parses reply lines. Connections and retries are
// in engine/client.

import { compact, elementSources, memberSource } from '../bytes/json-source.ts';
import type { JsonText } from '../bytes/json-text.ts';
import {
  lineMembers,
  type TransactionOperation,
  type TransactionRequest,
  transactionMembers,
} from './client-operation.ts';
import { type TransactionResult, transactionResults } from './client-result.ts';
import { type ClientKey, type JsonForm, type ReplyValue, replyKey, replyValue } from './client-value.ts';
import type { Consistency, ErrorCode, RequestId } from './line.ts';
import type { MemberCommand } from './members.ts';

export type ClientCommand =
  | (TransactionOperation & { consistency?: Consistency | undefined })
  | ({ command: 'txn' } & TransactionRequest)
  /** A transaction as a JSON object with the fields described in docs/reference/json-protocol.md. */
  | { command: 'txn'; json: JsonText }
  | {
      command: 'scan';
      prefix?: string | undefined;
      match?: string | undefined;
      start?: string | undefined;
      end?: string | undefined;
      limit?: number | undefined;
      cursor?: string | undefined;
      value_bytes_max?: number | undefined;
      known_digest?: string | undefined;
      lines?: true | undefined;
      consistency?: Consistency | undefined;
    }
  /** Each item is valid JSON without a line feed. */
  | { command: 'bulk_load'; itemsJson: readonly string[]; base_revision?: number | undefined }
  | { command: 'backup'; cursor?: string | undefined; lines?: true | undefined }
  | MemberCommand
  | { command: 'open_session' }
  | { command: 'status' }
  | { command: 'ping' };

export interface RequestOptions {
  id?: string | number | undefined;
  /** The session ID. Together with an increasing sequence number, it makes retries of a write idempotent. */
  session?: string | undefined;
  /** A UUID that identifies the client, in place of a session. */
  client?: string | undefined;
  seq?: number | undefined;
  /** Makes a follower forward the request to the leader instead of returning a redirect. */
  forward?: boolean | undefined;
  /** Makes the node report the write's log position to its parent process, under this ID. */
  quorumlab_trace?: number | undefined;
}

function membersOf(request: ClientCommand): Record<string, unknown> {
  if (request.command === 'bulk_load') return { ...request, itemsJson: undefined };
  if (request.command !== 'txn') return lineMembers(request);
  return 'json' in request ? { command: 'txn' } : transactionMembers(request);
}

/** Encodes the request as one line, including `\n`. Throws if it cannot be represented as JSON. */
export function encodeRequest(request: ClientCommand, options: RequestOptions = {}): string {
  // JSON.stringify leaves out what is undefined.
  const line = JSON.stringify({ ...options, ...membersOf(request) });
  if (request.command === 'bulk_load') return `{"items":[${request.itemsJson.join(',')}],${line.slice(1)}\n`;
  if (request.command !== 'txn' || !('json' in request)) return `${line}\n`;
  // It goes into the line as it is: with a line end in it, it would be two requests.
  JSON.parse(request.json.text);
  if (!request.json.text.trimStart().startsWith('{'))
    throw new TypeError('a transaction must be a JSON object');
  // `command` and the options come last, because JSON.parse takes the last one of two members with the same name.
  const members = compact(request.json.text).slice(1, -1);
  return `{${members}${members === '' ? '' : ','}${line.slice(1)}\n`;
}

export interface ReplyItem {
  /** The key. It is a Uint8Array only if it is not valid UTF-8. */
  key: ClientKey;
  value: ReplyValue;
  /** The length of the whole value in bytes. Present only if `valueBytesMax` truncated `value`. */
  valueBytes?: number;
  revision: number;
  /** The expiry as a Unix time in milliseconds, or null if the key has no TTL. */
  expiresAt: number | null;
}

/** A successful reply. Absent fields are null, and `fields` holds the full parsed reply. */
export interface OkReply {
  status: 'ok';
  id: RequestId;
  success: boolean | null;
  /** The value. If the key does not exist, both `value` and `revision` are null. */
  value: ReplyValue;
  count: number | null;
  index: number | null;
  term: number | null;
  revision: number | null;
  items: readonly ReplyItem[] | null;
  /** The lines that followed the reply, if the request asked for them. */
  lines?: Uint8Array;
  cursor: string | null;
  /** The result of each operation of a transaction. */
  results: readonly TransactionResult[] | null;
  fields: Readonly<Record<string, unknown>>;
}

export interface RedirectReply {
  status: 'redirect';
  id: RequestId;
  leaderId: number | null;
  /** The leader's client address, as `host:port`. */
  leader: string | null;
}

export interface ErrorReply {
  status: 'error';
  id: RequestId;
  code: ErrorCode;
  message: string;
  outcome: Outcome;
  /** Set if the node has rejected the connection, and closes it. */
  isClosing?: true;
}

/**
 * The outcome of a failed write. `definite`: it was not applied. `unknown`: it may have been applied, or may be applied
 * later. `applied`: it was applied, but its reply is unavailable.
 */
export type Outcome = 'definite' | 'unknown' | 'applied';

export type Reply = OkReply | RedirectReply | ErrorReply;

const ERROR_CODES: ReadonlySet<string> = new Set<ErrorCode>([
  'INVALID_JSON',
  'UNKNOWN_COMMAND',
  'INVALID_ARGUMENT',
  'TOO_LARGE',
  'NO_SPACE',
  'UNAVAILABLE',
  'REFUSED',
  'TIMEOUT',
  'COMPACTED',
  'UNAUTHENTICATED',
  'SESSION_UNKNOWN',
]);

type Fields = Record<string, unknown>;

function numberOf(fields: Fields, name: string): number | null {
  const value = fields[name];
  return typeof value === 'number' ? value : null;
}

function stringOf(fields: Fields, name: string): string | null {
  const value = fields[name];
  return typeof value === 'string' ? value : null;
}

function itemsOf(value: unknown, line: string, form: JsonForm): ReplyItem[] | null {
  if (!Array.isArray(value)) return null;
  const items: ReplyItem[] = [];
  let sources: readonly string[] | null = null;
  const sourceAt = (at: number) => {
    sources ??= elementSources(line, 'items');
    return memberSource(sources[at] ?? '{}', 'value');
  };
  for (const [at, element] of (value as unknown[]).entries()) {
    if (typeof element !== 'object' || element === null) return null;
    const fields = element as Fields;
    const key = replyKey(fields);
    const revision = numberOf(fields, 'revision');
    if (key === null || revision === null) return null;
    const expiresAt = numberOf(fields, 'expires_at');
    const item = { key, value: replyValue(fields, () => sourceAt(at), form), revision, expiresAt };
    const valueBytes = numberOf(fields, 'value_bytes');
    items.push(valueBytes === null ? item : { ...item, valueBytes });
  }
  return items;
}

function errorOf(id: RequestId, fields: Fields): ErrorReply {
  const code = stringOf(fields, 'code') ?? '';
  const known = ERROR_CODES.has(code);
  return {
    status: 'error',
    id,
    // A newer node may have codes that this client does not know. All that is certain is that the request failed.
    code: known ? (code as ErrorCode) : 'UNAVAILABLE',
    message: stringOf(fields, 'message') ?? 'no reason given',
    outcome: known && code !== 'TIMEOUT' ? outcomeOf(fields.outcome) : 'unknown',
    ...(fields.closing === true && { isClosing: true }),
  };
}

function outcomeOf(outcome: unknown): Outcome {
  return outcome === 'unknown' || outcome === 'applied' ? outcome : 'definite';
}

/** Redis's error, which a node at `connectionsMax` sends if the client has not yet revealed its protocol. */
export const REDIS_CONNECTION_LIMIT = '-ERR max number of clients reached';

/** Parses a reply. Returns null if the line is not a valid reply. */
export function parseReply(line: string, form: JsonForm = 'parsed'): Reply | null {
  let fields: Fields;
  try {
    fields = JSON.parse(line) as Fields;
  } catch {
    if (!line.startsWith(REDIS_CONNECTION_LIMIT)) return null;
    return errorOf(null, {
      code: 'UNAVAILABLE',
      message: 'connection limit reached (setting connectionsMax)',
      closing: true,
    });
  }
  if (typeof fields !== 'object' || fields === null) return null;
  const id = stringOf(fields, 'id') ?? numberOf(fields, 'id');
  if (fields.status === 'error') return errorOf(id, fields);
  if (fields.status === 'redirect') {
    return {
      status: 'redirect',
      id,
      leaderId: numberOf(fields, 'leader_id'),
      leader: stringOf(fields, 'leader'),
    };
  }
  if (fields.status !== 'ok') return null;
  return {
    status: 'ok',
    id,
    success: typeof fields.success === 'boolean' ? fields.success : null,
    value: replyValue(fields, () => memberSource(line, 'value'), form),
    count: numberOf(fields, 'count'),
    index: numberOf(fields, 'index'),
    term: numberOf(fields, 'term'),
    revision: numberOf(fields, 'revision'),
    items: itemsOf(fields.items, line, form),
    cursor: stringOf(fields, 'cursor'),
    results: transactionResults(fields.results, line, form),
    fields,
  };
}
