// One client connection of the Sentinel: its protocol version, name and subscriptions.
import type { Socket } from 'node:net';
import type { ByteString } from '../../../engine/protocol/bytes/byte-string.ts';
import { Glob } from '../../../engine/protocol/bytes/glob.ts';
import {
  NO_PASSWORD,
  nameRefusal,
  WRONG_PASSWORD,
} from '../../../engine/server/redis/commands/connection.ts';
import { SYNTAX_ERROR } from '../../../engine/server/redis/errors.ts';
import { RespParser } from '../../../engine/server/redis/parser.ts';
import * as resp from '../../../engine/server/redis/reply.ts';
import { REDIS_VERSION } from '../../../engine/server/redis/settings.ts';
import { CLIENT_ARITIES, clientReply, type SentinelClient } from './client-command.ts';
import type { ClusterMonitor } from './cluster-monitor.ts';
import {
  type Arity,
  arityError,
  fitsArity,
  SENTINEL_ARITIES,
  sentinelInfo,
  sentinelReply,
  wrongArity,
} from './sentinel-replies.ts';

const LIMITS = { elementsMax: 100, requestBytesMax: 64 * 1024 };
const SUBSCRIPTIONS_MAX = 100;
const UNREAD_BYTES_MAX = 1024 * 1024;
/** The arguments of each command, or of each of its subcommands. */
const COMMANDS = new Map<string, Arity | Map<string, Arity>>([
  ['auth', { min: 1 }],
  ['client', CLIENT_ARITIES],
  ['command', { min: 0 }],
  ['hello', { min: 0 }],
  ['info', { min: 0 }],
  ['ping', { min: 0 }],
  ['psubscribe', { min: 1 }],
  ['punsubscribe', { min: 0 }],
  ['role', 0],
  ['sentinel', SENTINEL_ARITIES],
  ['subscribe', { min: 1 }],
  ['unsubscribe', { min: 0 }],
]);
/** RESP2 cannot distinguish a reply from an event, so a subscriber may send only these commands and QUIT. */
const SUBSCRIBER_COMMANDS = new Set(['ping', 'psubscribe', 'punsubscribe', 'subscribe', 'unsubscribe']);

export class SentinelConnection implements SentinelClient {
  readonly id: number;
  readonly address: string;
  readonly localAddress: string;
  readonly connectedAt: number;
  lastCommandAt: number;
  lastCommand = 'NULL';
  name: ByteString = '';
  version: resp.RespVersion = 2;
  readonly #clients: ReadonlySet<SentinelClient>;
  readonly #socket: Socket;
  readonly #monitor: ClusterMonitor;
  readonly #parser = new RespParser(LIMITS);
  readonly #channels = new Set<ByteString>();
  readonly #patterns = new Map<ByteString, Glob>();
  #closesAfterReply = false;

  constructor(id: number, socket: Socket, monitor: ClusterMonitor, clients: ReadonlySet<SentinelClient>) {
    this.id = id;
    this.address = `${socket.remoteAddress}:${socket.remotePort}`;
    this.localAddress = `${socket.localAddress}:${socket.localPort}`;
    this.connectedAt = monitor.now();
    this.lastCommandAt = this.connectedAt;
    this.#clients = clients;
    this.#socket = socket.setNoDelay();
    this.#monitor = monitor;
    socket.on('error', () => socket.destroy());
    socket.on('data', (bytes) => {
      if (!socket.writable) return;
      this.#parser.feed(bytes);
      monitor.refresh();
      while (socket.writable && this.#parser.next()) {
        const argv = Array.from({ length: this.#parser.argc }, (_, at) => this.#parser.text(at));
        if (argv[0]?.toLowerCase() === 'quit') socket.end(resp.OK);
        else this.#send(this.#execute(argv));
        if (this.#closesAfterReply) socket.destroySoon();
      }
      if (socket.writable && this.#parser.error !== null)
        socket.end(resp.error(`ERR ${this.#parser.error}`), 'latin1');
    });
  }

  get isOpen(): boolean {
    return this.#socket.writable;
  }

  get channelCount(): number {
    return this.#channels.size;
  }

  get patternCount(): number {
    return this.#patterns.size;
  }

  closeAfterReply(): void {
    this.#closesAfterReply = true;
  }

  close(): void {
    this.#socket.destroy();
  }

  /** Sends an event if the client has subscribed to its channel. */
  publish(channel: string, message: string): void {
    const [name, text] = [resp.bulk(channel), resp.bulk(message)];
    if (this.#channels.has(channel)) this.#send(resp.push([resp.bulk('message'), name, text], this.version));
    for (const [pattern, glob] of this.#patterns) {
      if (!glob.matches(channel)) continue;
      this.#send(resp.push([resp.bulk('pmessage'), resp.bulk(pattern), name, text], this.version));
    }
  }

  #send(reply: ByteString): void {
    if (this.#socket.writableLength > UNREAD_BYTES_MAX) this.#socket.destroy();
    else if (this.#socket.writable) this.#socket.write(reply, 'latin1');
  }

  #execute([given = '', ...args]: readonly ByteString[]): ByteString {
    const name = given.toLowerCase();
    const arity = COMMANDS.get(name);
    this.lastCommandAt = this.#monitor.now();
    if (arity === undefined)
      return resp.error(
        `ERR unknown command '${given}': this is a Sentinel port; send data commands to the master`,
      );
    if (arity instanceof Map) {
      const error = arityError(name, arity, args);
      if (error !== null) return error;
    } else if (!fitsArity(arity, args.length)) {
      return wrongArity(name);
    }
    this.lastCommand = arity instanceof Map ? `${name}|${args[0]?.toLowerCase()}` : name;
    if (this.version === 2 && this.#subscriptions > 0 && !SUBSCRIBER_COMMANDS.has(name)) {
      return resp.error(
        `ERR Can't execute '${this.lastCommand}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
      );
    }
    return this.#dispatch(name, args);
  }

  #dispatch(name: string, args: readonly ByteString[]): ByteString {
    switch (name) {
      case 'sentinel':
        return sentinelReply(this.#monitor, args, this.version);
      case 'subscribe':
      case 'psubscribe':
      case 'unsubscribe':
      case 'punsubscribe':
        return this.#subscribe(name, args);
      case 'hello':
        return this.#hello(args);
      case 'ping':
        if (args.length > 1) return wrongArity(name);
        if (this.version === 2 && this.#subscriptions > 0) return resp.bulks(['pong', args[0] ?? '']);
        return args[0] === undefined ? resp.PONG : resp.bulk(args[0]);
      case 'role':
        return resp.array([resp.bulk('sentinel'), resp.bulks([this.#monitor.masterName])]);
      case 'info':
        // Unlike a Redis server, a Sentinel returns a bulk string also in RESP3.
        return resp.bulk(sentinelInfo(this.#monitor, args));
      case 'client':
        return clientReply(this, this.#clients, args, this.#monitor.now());
      case 'auth':
        if (args.length > 2) return SYNTAX_ERROR;
        return args.length === 1 ? NO_PASSWORD : (userError(args[0]) ?? resp.OK);
      default:
        // COMMAND lists no commands.
        return resp.EMPTY_ARRAY;
    }
  }

  get #subscriptions(): number {
    return this.#channels.size + this.#patterns.size;
  }

  /** Executes one of the four subscription commands. Returns one reply for each name. */
  #subscribe(command: string, names: readonly ByteString[]): ByteString {
    const isPattern = command.startsWith('p');
    const isRemoval = command.includes('unsub');
    if (this.#subscriptions + names.length > SUBSCRIPTIONS_MAX && !isRemoval) {
      return resp.error(`ERR subscription limit of ${SUBSCRIPTIONS_MAX} per connection reached`);
    }
    const known = [...(isPattern ? this.#patterns.keys() : this.#channels)];
    const wanted: readonly (ByteString | null)[] =
      names.length > 0 ? names : known.length > 0 ? known : [null];
    const replies = wanted.map((name) => {
      if (name !== null && isPattern) {
        if (isRemoval) this.#patterns.delete(name);
        else this.#patterns.set(name, new Glob(name));
      } else if (name !== null) {
        if (isRemoval) this.#channels.delete(name);
        else this.#channels.add(name);
      }
      return resp.push(
        [resp.bulk(command), resp.bulkOrNull(name, this.version), resp.integer(this.#subscriptions)],
        this.version,
      );
    });
    return replies.join('');
  }

  #hello([version, ...options]: readonly ByteString[]): ByteString {
    if (version !== undefined && version !== '2' && version !== '3') {
      return /^-?\d{1,18}$/.test(version)
        ? resp.error('NOPROTO unsupported protocol version')
        : resp.error('ERR Protocol version is not an integer or out of range');
    }
    let name = this.name;
    for (let at = 0; at < options.length; at++) {
      const option = options[at]?.toLowerCase();
      let error: ByteString | null;
      if (option === 'auth' && at + 2 < options.length) {
        error = userError(options[at + 1]);
        at += 2;
      } else if (option === 'setname' && at + 1 < options.length) {
        name = options[++at] ?? '';
        error = nameRefusal('Client names', name);
      } else {
        error = resp.error(`ERR Syntax error in HELLO option '${options[at]}'`);
      }
      if (error !== null) return error;
    }
    this.name = name;
    if (version !== undefined) this.version = version === '3' ? 3 : 2;
    return resp.map(
      [
        [resp.bulk('server'), resp.bulk('redis')],
        [resp.bulk('version'), resp.bulk(REDIS_VERSION)],
        [resp.bulk('proto'), resp.integer(this.version)],
        [resp.bulk('id'), resp.integer(this.id)],
        [resp.bulk('mode'), resp.bulk('sentinel')],
        [resp.bulk('modules'), resp.EMPTY_ARRAY],
      ],
      this.version,
    );
  }
}

/** The only user is `default`. It has no password, so Redis accepts any password that is sent with its name. */
function userError(user: ByteString | undefined): ByteString | null {
  return user === 'default' ? null : WRONG_PASSWORD;
}
