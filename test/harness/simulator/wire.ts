// The connections of a simulated client. Translates its requests into JSON lines or Redis commands, and the replies into their
// meaning, which is the same for both protocols.

import type { ByteString } from '../../../engine/protocol/bytes/byte-string.ts';
import { JsonLineSplitter } from '../../../engine/protocol/bytes/json-line-splitter.ts';
import type { Command, Expiry, Operation, Proposal } from '../../../engine/protocol/operations/command.ts';
import { sessionName } from '../../../engine/protocol/operations/session-name.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { bulks } from '../../../engine/server/redis/reply.ts';
import { RespReplyReader } from '../../../engine/server/redis/reply-reader.ts';
import type { SimulatedStream } from '../../../src/sandbox/memory/stream.ts';

export type ClientRequest =
  | { type: 'write'; proposal: Proposal }
  /** Linearizable, asked of any node. */
  | { type: 'read'; key: ByteString }
  /** The bytes of the request. Empty when they were sent together with the request before. */
  | { type: 'text'; text: string };

/** What a write gave, as far as clients of the simulation look at it. */
export type Written =
  | { type: 'done' }
  | { type: 'sessionOpened'; session: string }
  | { type: 'incr'; value: string }
  | { type: 'cas'; swapped: boolean; current: ByteString | null }
  /** Applied and refused, or answered before. `isUnknown`: an earlier attempt may have been applied. */
  | { type: 'failed'; code: string; message: string; isUnknown: boolean };

export type ClientReply =
  | { type: 'written'; written: Written }
  | { type: 'value'; value: ByteString | null }
  /** To a request that was text. */
  | { type: 'text'; text: string }
  /** Nothing happened here; `leaderId` 0: nobody is known to lead. */
  | { type: 'redirect'; leaderId: NodeId }
  /** Nothing happened, and may not soon. */
  | { type: 'refused' }
  /** It may have happened, or may yet. */
  | { type: 'unknown' };

export type OnReply = (reply: ClientReply) => void;

type EncodedRequest = Exclude<ClientRequest, { type: 'text' }>;

/** One of the protocols. */
interface Codec {
  encode(request: EncodedRequest): string;
  /** Takes what has arrived; calls back for each whole reply. */
  feed(bytes: Uint8Array, onReply: (reply: string) => void): void;
  decode(reply: string, request: EncodedRequest): ClientReply;
}

interface Asked {
  request: ClientRequest;
  onReply: OnReply;
}

interface Connection {
  stream: SimulatedStream;
  codec: Codec;
  /** Replies come in the order of the requests. */
  asked: Asked[];
}

export type Protocol = 'json' | 'redis';

export interface WireOptions {
  dial: (node: NodeId) => SimulatedStream;
  protocol: Protocol;
  /** Followers pass on what they are sent; Redis clients know nothing else. */
  forwards: boolean;
}

export class Wire {
  readonly #options: WireOptions;
  readonly #connections = new Map<NodeId, Connection>();

  constructor(options: WireOptions) {
    this.#options = options;
  }

  ask(node: NodeId, request: ClientRequest, onReply: OnReply): void {
    const connection = this.#connections.get(node) ?? this.#connect(node);
    connection.asked.push({ request, onReply });
    const text = request.type === 'text' ? request.text : connection.codec.encode(request);
    if (text !== '') connection.stream.write(text, 'utf8');
  }

  /** The connection breaks: what was asked and not answered may have happened. */
  break(node: NodeId): void {
    this.#connections.get(node)?.stream.destroy();
  }

  #connect(node: NodeId): Connection {
    const { dial, protocol, forwards } = this.#options;
    const codec = protocol === 'json' ? new JsonCodec(forwards) : new RedisCodec();
    const connection: Connection = { stream: dial(node), codec, asked: [] };
    this.#connections.set(node, connection);
    connection.stream.on('data', (bytes) =>
      codec.feed(bytes, (reply) => {
        const asked = connection.asked.shift();
        if (asked === undefined) throw new Error(`n${node} answers what nobody asked: ${reply}`);
        const { request, onReply } = asked;
        onReply(request.type === 'text' ? { type: 'text', text: reply } : codec.decode(reply, request));
      }),
    );
    // Requests that were sent after the node ended the connection are not answered.
    connection.stream.on('end', () => connection.stream.destroy());
    connection.stream.on('close', () => {
      if (this.#connections.get(node) === connection) this.#connections.delete(node);
      for (const { onReply } of connection.asked.splice(0)) onReply({ type: 'unknown' });
    });
    return connection;
  }
}

const LINE_BYTES_MAX = 1024 * 1024;

class JsonCodec implements Codec {
  readonly #forwards: boolean;
  readonly #splitter = new JsonLineSplitter(LINE_BYTES_MAX);

  constructor(forwards: boolean) {
    this.#forwards = forwards;
  }

  encode(request: EncodedRequest): string {
    const forward = this.#forwards ? { forward: true } : {};
    if (request.type === 'read') return line({ command: 'get', key: request.key, ...forward });
    const { command, session } = request.proposal;
    if (session === null) return line({ ...memberOf(command), ...forward });
    const { sequence: seq, pendingFrom: pending_from } = session;
    return line({
      ...memberOf(command),
      session: sessionName(session.session),
      seq,
      pending_from,
      ...forward,
    });
  }

  feed(bytes: Uint8Array, onReply: (reply: string) => void): void {
    for (const each of this.#splitter.push(bytes)) {
      if (typeof each !== 'string') throw new Error('a reply that is no line');
      onReply(each);
    }
  }

  decode(reply: string, request: EncodedRequest): ClientReply {
    const fields = JSON.parse(reply) as Record<string, unknown>;
    if (fields.status === 'redirect') return { type: 'redirect', leaderId: Number(fields.leader_id ?? 0) };
    if (fields.status === 'error')
      return refusal(String(fields.code), String(fields.message), fields.outcome);
    const value = typeof fields.value === 'string' ? fields.value : null;
    if (request.type === 'read') return { type: 'value', value };
    return { type: 'written', written: writtenOf(request.proposal.command, fields, value) };
  }
}

function refusal(code: string, message: string, outcome: unknown): ClientReply {
  if (code === 'TIMEOUT') return { type: 'unknown' };
  if (code !== 'SESSION_UNKNOWN' && code !== 'INVALID_ARGUMENT' && code !== 'TOO_LARGE') {
    return { type: 'refused' };
  }
  return { type: 'written', written: { type: 'failed', code, message, isUnknown: outcome === 'unknown' } };
}

function writtenOf(command: Command, fields: Record<string, unknown>, value: string | null): Written {
  if (command.type === 'openSession') return { type: 'sessionOpened', session: String(fields.session) };
  if (command.type === 'incr') return { type: 'incr', value: String(fields.value) };
  if (command.type === 'cas') return { type: 'cas', swapped: fields.success === true, current: value };
  return { type: 'done' };
}

function line(members: object): string {
  return `${JSON.stringify(members)}\n`;
}

function endOf(expiry: Expiry): object {
  if (expiry.type === 'after') return { ttl_ms: expiry.ms };
  return expiry.type === 'keep' ? { keep_ttl: true } : {};
}

/** The commands that the simulation draws. */
function memberOf(command: Command): object {
  switch (command.type) {
    case 'openSession':
      return { command: 'open_session' };
    case 'txn':
      // biome-ignore lint/suspicious/noThenProperty: the protocol's name for it.
      return { command: 'txn', then: command.success.map(memberOf) };
    case 'set':
      return { command: 'set', key: command.key, value: command.value };
    case 'setWith':
      return { command: 'set', key: command.key, value: command.value, ...endOf(command.expiry) };
    case 'bulkSet':
      return { command: 'bulk_set', items: command.items.map(({ key, value }) => ({ key, value })) };
    case 'cas':
      return {
        ...{ command: 'cas', key: command.key, value: command.value },
        expected: command.expected?.value ?? null,
      };
    case 'incr':
      return { command: 'incr', key: command.key, by: Number(command.by) };
    case 'expire':
      return { command: 'expire', key: command.key, ...endOf(command.expiry) };
    case 'delete':
    case 'persist':
      return { command: command.type, key: command.key };
    default:
      throw new Error(`no client of the simulation says ${command.type}`);
  }
}

class RedisCodec implements Codec {
  readonly #reader = new RespReplyReader(LINE_BYTES_MAX);

  encode(request: EncodedRequest): string {
    if (request.type === 'read') return bulks(['GET', request.key]);
    return bulks(wordsOf(request.proposal.command as Operation));
  }

  feed(bytes: Uint8Array, onReply: (reply: string) => void): void {
    this.#reader.feed(bytes);
    for (let reply = this.#reader.next(); reply !== null; reply = this.#reader.next()) onReply(reply);
  }

  decode(reply: string, request: EncodedRequest): ClientReply {
    if (reply.startsWith('-'))
      return reply.startsWith('-TIMEOUT') ? { type: 'unknown' } : { type: 'refused' };
    const value = reply.startsWith('$-1') ? null : reply.slice(reply.indexOf('\n') + 1, -2);
    if (request.type === 'read') return { type: 'value', value };
    const isCount = request.proposal.command.type === 'incr';
    return {
      type: 'written',
      written: isCount ? { type: 'incr', value: reply.slice(1, -2) } : { type: 'done' },
    };
  }
}

function wordsOf(command: Operation): string[] {
  switch (command.type) {
    case 'set':
      return ['SET', command.key, command.value];
    case 'delete':
      return ['DEL', command.key];
    case 'bulkSet':
      return ['MSET', ...command.items.flatMap(({ key, value }) => [key, value])];
    case 'incr':
      return ['INCRBY', command.key, command.by];
    default:
      throw new Error(`no Redis client of the simulation says ${command.type}`);
  }
}
