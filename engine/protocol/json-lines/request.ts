// Parses one line of the JSON line protocol into a request, or into the error reply to send.
// Unknown fields are ignored, except near misses of real ones. A known field with a wrong value gets an error that names it.

import type { ByteString } from '../bytes/byte-string.ts';
import { Glob } from '../bytes/glob.ts';
import { refusalToParse } from '../bytes/json-source.ts';
import { U48_MAX } from '../bytes/little-endian.ts';
import {
  type ClientSequence,
  type Command,
  isRead,
  type KeyRange,
  type Proposal,
  type ReadOperation,
  type SessionWrite,
} from '../operations/command.ts';
import { parseSessionName } from '../operations/session-name.ts';
import { refusalOfWrite } from '../operations/write-limits.ts';
import {
  type Body,
  boundedKey,
  flagOf,
  invalid,
  keyOf,
  ParseContext,
  Refusal,
  stringBytes,
  tooLarge,
  wordOf,
} from './body.ts';
import { clientIdOf, isUuid } from './client-id.ts';
import { CLIENT_NAME_RULE, isClientName } from './client-name.ts';
import {
  type Consistency,
  DEFAULT_JSON_LIMITS,
  type ErrorCode,
  type JsonLimits,
  type PageForm,
  type PingRequest,
  type RefusedRequest,
  type Request,
  type RequestId,
  SCAN_ITEMS_DEFAULT,
  type ScanPreview,
  type WatchRequest,
  type WriteRequest,
} from './line.ts';
import { type MemberRequest, memberRequestOf } from './members.ts';
import { bulkLoadOf, operationOf, transactionOf } from './operation.ts';
import { errorReply } from './reply.ts';
import { decodeCursor } from './scan-cursor.ts';
import { rejectUnknownCommand } from './unknown-command.ts';
import { refuseStrayMembers } from './unknown-fields.ts';

function sessionOf(body: Body): SessionWrite | null {
  const { session, seq, pending_from: pendingFrom = 0 } = body;
  if (session === undefined && seq === undefined) return null;
  if (session === undefined)
    invalid('"seq" requires a "session"; create one with {"command":"open_session"}');
  const id = typeof session === 'string' ? parseSessionName(session) : null;
  if (id === null) invalid('"session" must be a session ID returned by {"command":"open_session"}');
  if (!isSequence(seq)) invalid('"session" requires a "seq", an integer from 0 to 2^48 - 1');
  if (!isSequence(pendingFrom) || pendingFrom > seq) {
    invalid('"pending_from" must be an integer from 0 to "seq"');
  }
  return { session: id, sequence: seq, pendingFrom };
}

function clientSequenceOf({ client, seq, session }: Body): ClientSequence {
  if (session !== undefined) invalid('specify only one of "session" and "client"');
  if (!isUuid(client)) invalid('"client" must be a UUID');
  if (typeof seq !== 'number' || !Number.isSafeInteger(seq) || seq < 0) {
    invalid('"client" requires a "seq", an integer from 0 to 2^53 - 1');
  }
  return { client: clientIdOf(client), sequence: seq };
}

function proposalOf(command: Command, body: Body): Proposal {
  if (command.type === 'openSession') return { command, session: null };
  if (body.client === undefined || body.client === null) return { command, session: sessionOf(body) };
  return { command, session: null, client: clientSequenceOf(body) };
}

function isSequence(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= U48_MAX;
}

const CONSISTENCIES = ['linearizable', 'stale'] as const;
/** Every event of the watch repeats the name. */
const WATCH_ID_CHARACTERS_MAX = 64;
/** Commands whose entry may take more bytes than their line, and must therefore be checked. */
const MANY_PARTS: ReadonlySet<Command['type']> = new Set([
  'bulkSet',
  'bulkSetWith',
  'bulkLoad',
  'txn',
  'cas',
]);

function writeRequest(id: RequestId, body: Body, command: Command, context: ParseContext): WriteRequest {
  const proposal = proposalOf(command, body);
  const refusal = MANY_PARTS.has(command.type) ? refusalOfWrite(proposal, context.limits) : null;
  if (refusal !== null) throw new Refusal('TOO_LARGE', refusal);
  const request: WriteRequest = { type: 'write', id, forward: flagOf(body, 'forward'), proposal };
  if (typeof body.quorumlab_trace === 'number') request.traceId = body.quorumlab_trace;
  return request;
}

function consistencyOf(body: Body): Consistency {
  return wordOf(body, 'consistency', CONSISTENCIES);
}

function formOf(body: Body): PageForm {
  return flagOf(body, 'lines') ? 'lines' : 'items';
}

function previewOf(body: Body): ScanPreview | undefined {
  const { value_bytes_max: valueBytesMax = null, known_digest: knownDigest = null } = body;
  if (knownDigest !== null && typeof knownDigest !== 'string') invalid('"known_digest" must be a string');
  if (valueBytesMax === null) {
    return knownDigest === null ? undefined : invalid('"known_digest" requires "value_bytes_max"');
  }
  if (typeof valueBytesMax !== 'number' || !Number.isSafeInteger(valueBytesMax) || valueBytesMax < 0) {
    invalid('"value_bytes_max" must be a non-negative integer');
  }
  return { valueBytesMax, knownDigest };
}

function rangeOf(body: Body, limits: JsonLimits): KeyRange {
  const bound = (name: 'prefix' | 'start' | 'end') =>
    // Null means the same as no such member, so that a client can always send all of them.
    body[name] === undefined || body[name] === null
      ? null
      : boundedKey(stringBytes(body[name], body.key_encoding, name), limits);
  const limit = body.limit ?? Math.min(SCAN_ITEMS_DEFAULT, limits.scanItemsMax);
  if (typeof limit !== 'number' || !Number.isSafeInteger(limit) || limit < 1) {
    invalid('"limit" must be a positive integer');
  }
  if (limit > limits.scanItemsMax) {
    tooLarge('a scan', `${limit} items`, limits.scanItemsMax, 'scanItemsMax');
  }
  const cursor = body.cursor ?? null;
  let after: ByteString | null = null;
  if (cursor !== null) {
    if (typeof cursor !== 'string') invalid('"cursor" must be a string');
    after =
      decodeCursor(cursor) ?? invalid('"cursor" is invalid; use the cursor from the previous scan reply');
  }
  return { prefix: bound('prefix') ?? '', start: bound('start') ?? '', end: bound('end'), after, limit };
}

function patternOf({ match, key_encoding: encoding }: Body, limits: JsonLimits): Glob | null {
  if (match === undefined || match === null) return null;
  return new Glob(boundedKey(stringBytes(match, encoding, 'match'), limits));
}

function watchIdOf(body: Body): string | number | null {
  const { watch } = body;
  if (watch === undefined) return null;
  if (typeof watch === 'string' && watch.length <= WATCH_ID_CHARACTERS_MAX) return watch;
  if (typeof watch === 'number' && Number.isSafeInteger(watch)) return watch;
  return invalid(`"watch" must be an integer or a string of at most ${WATCH_ID_CHARACTERS_MAX} characters`);
}

function watchOf(id: RequestId, body: Body, { limits }: ParseContext): WatchRequest {
  const { prefix = '', key, from_revision: from = null } = body;
  if (key !== undefined && body.prefix !== undefined) invalid('specify only one of "key" and "prefix"');
  if (from !== null && (typeof from !== 'number' || !Number.isSafeInteger(from) || from < 0)) {
    invalid('"from_revision" must be a non-negative integer');
  }
  const name = key === undefined ? 'prefix' : 'key';
  const bytes = boundedKey(stringBytes(key ?? prefix, body.key_encoding, name), limits);
  return {
    type: 'watch',
    id,
    watch: watchIdOf(body),
    bytes,
    isPrefix: name === 'prefix',
    // The first revision is 1. To etcd, 0 would mean from now on.
    fromRevision: from === 0 ? 1 : from,
  };
}

function pingOf(
  id: RequestId,
  { quorumlab_app: isFromApp, client_name: clientName = null }: Body,
): PingRequest {
  if (clientName !== null && !isClientName(clientName)) invalid(`"client_name" must be ${CLIENT_NAME_RULE}`);
  return {
    type: 'ping',
    id,
    ...(isFromApp === true && { isFromApp }),
    ...(clientName !== null && { clientName }),
  };
}

function requestOf(id: RequestId, name: unknown, body: Body, context: ParseContext): ParsedRequest {
  if (name === 'get') {
    const key = keyOf(body, context);
    return { type: 'get', id, forward: flagOf(body, 'forward'), key, consistency: consistencyOf(body) };
  }
  const operation = operationOf(name, body, context);
  if (isRead(operation?.type)) {
    const read = operation as ReadOperation;
    return {
      type: 'read',
      id,
      forward: flagOf(body, 'forward'),
      operation: read,
      consistency: consistencyOf(body),
    };
  }
  if (operation !== null) return writeRequest(id, body, operation, context);
  if (name === 'scan' || name === 'watch' || name === 'backup') refuseStrayMembers(name, body);
  switch (name) {
    case 'txn':
      return writeRequest(id, body, transactionOf(body, context), context);
    case 'bulk_load':
      return writeRequest(id, body, bulkLoadOf(body, context), context);
    case 'open_session':
      return writeRequest(id, body, { type: 'openSession' }, context);
    case 'watch':
      return watchOf(id, body, context);
    case 'unwatch':
      return { type: 'unwatch', id, watch: watchIdOf(body) ?? invalid('"watch" is missing') };
    case 'auth':
      if (typeof body.password !== 'string') invalid('"password" must be a string');
      return { type: 'auth', id, password: body.password };
    case 'scan': {
      const range = rangeOf(body, context.limits);
      const match = patternOf(body, context.limits);
      // So that no key is looked at which cannot match.
      if (match?.prefix.startsWith(range.prefix)) range.prefix = match.prefix;
      const forward = flagOf(body, 'forward');
      return {
        type: 'scan',
        id,
        forward,
        form: formOf(body),
        range,
        match,
        preview: previewOf(body),
        consistency: consistencyOf(body),
      };
    }
    case 'backup': {
      const { cursor = null } = body;
      if (cursor !== null && typeof cursor !== 'string') invalid('"cursor" must be a string');
      const forward = flagOf(body, 'forward');
      return { type: 'backup', id, forward, form: formOf(body), cursor, consistency: 'linearizable' };
    }
    case 'status':
      return { type: 'status', id };
    case 'ping':
      return pingOf(id, body);
    case undefined:
      return invalid('"command" is missing');
    default:
      if (typeof name !== 'string') invalid('"command" must be a string');
      return memberRequestOf(id, name, body, invalid) ?? rejectUnknownCommand(name);
  }
}

function refused(id: RequestId, code: ErrorCode, message: string): RefusedRequest {
  return { type: 'refused', id, code, reply: errorReply(id, code, message) };
}

/** `line` has no line end. Does not throw for bad input: the result is then a RefusedRequest, which holds its reply. */
export function parseRequest(line: string, limits: JsonLimits = DEFAULT_JSON_LIMITS): ParsedRequest {
  const refusal = refusalToParse(line);
  if (refusal !== null) return refused(null, 'TOO_LARGE', refusal);
  let body: Body;
  try {
    body = JSON.parse(line) as Body;
  } catch (error) {
    // The parser's message may quote the line, which may be many MiB long.
    const cause = error instanceof SyntaxError ? error.message.slice(0, 200) : 'the line is not valid JSON';
    return refused(null, 'INVALID_JSON', `${cause}; a request is one JSON object on one line`);
  }
  if (typeof body !== 'object' || body === null || Array.isArray(body)) {
    return refused(null, 'INVALID_JSON', 'a request must be a JSON object on a single line');
  }
  const id = body.id ?? null;
  if (typeof id === 'number' ? !isExact(id) : typeof id !== 'string' && id !== null) {
    return refused(
      null,
      'INVALID_ARGUMENT',
      '"id" must be a string or a number; send an integer beyond 2^53 as a string',
    );
  }
  try {
    return requestOf(id as RequestId, body.command, body, new ParseContext(line, limits));
  } catch (error) {
    if (error instanceof Refusal) return refused(id as RequestId, error.code, error.message);
    throw error;
  }
}

/** False when JSON.parse may have rounded the number: the reply would repeat another one than was sent. */
function isExact(id: number): boolean {
  return Number.isSafeInteger(id) || (Number.isFinite(id) && !Number.isInteger(id));
}

export type ParsedRequest = Request | MemberRequest | RefusedRequest;
