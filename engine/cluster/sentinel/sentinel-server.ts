// Answers like a Redis Sentinel, so that Redis clients can ask it for the leader and subscribe to changes. It has no part in
// elections.
import { createServer, type Server, type Socket } from 'node:net';
import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import { Glob } from '../../protocol/bytes/glob.ts';
import { RespParser } from '../../replica/api/redis/parser.ts';
import * as resp from '../../replica/api/redis/reply.ts';

export interface SentinelNode {
  id: number;
  host: string;
  port: number;
  isUp: boolean;
}

export interface SentinelOptions {
  host: string;
  port: number;
  /** The name under which clients ask for the cluster. */
  masterName: string;
  /** Returns all nodes as they are now, and the leader's id; 0 for none. */
  look: () => { nodes: readonly SentinelNode[]; leaderId: number };
}

export class SentinelServer {
  readonly #options: SentinelOptions;
  readonly #server: Server;
  readonly #clients = new Set<SentinelClient>();
  /** The last known leader. It stays until another node leads. */
  #master: SentinelNode | null = null;

  private constructor(options: SentinelOptions) {
    this.#options = options;
    this.#server = createServer((socket) => {
      const client = new SentinelClient(socket, this);
      this.#clients.add(client);
      socket.on('close', () => this.#clients.delete(client));
    });
  }

  /** Rejects when the port is taken. */
  static async listen(options: SentinelOptions): Promise<SentinelServer> {
    const sentinel = new SentinelServer(options);
    const { host, port } = options;
    await new Promise<void>((resolve, reject) => {
      sentinel.#server.once('error', reject).listen({ host, port }, resolve);
    });
    sentinel.look();
    return sentinel;
  }

  get port(): number {
    const address = this.#server.address();
    return typeof address === 'object' && address !== null ? address.port : 0;
  }

  /** To be called when the leader may have changed. Tells the clients that have subscribed. */
  look(): void {
    const { nodes, leaderId } = this.#options.look();
    const leader = nodes.find(({ id }) => id === leaderId);
    const before = this.#master;
    if (leader === undefined || leader.id === before?.id) return;
    this.#master = leader;
    if (before === null) return;
    const { masterName } = this.#options;
    const [from, to] = [`${before.host} ${before.port}`, `${leader.host} ${leader.port}`];
    this.#tell('+switch-master', `${masterName} ${from} ${to}`);
    // Some clients subscribe only to `+slave`. The old leader is a follower now.
    this.#tell('+slave', `slave ${before.host}:${before.port} ${from} @ ${masterName} ${to}`);
  }

  #tell(channel: string, message: string): void {
    for (const client of this.#clients) client.tell(channel, message);
  }

  close(): void {
    this.#server.close();
    for (const client of this.#clients) client.end();
  }

  /** Returns the reply to `SENTINEL …`. */
  answer(argv: readonly ByteString[], version: resp.RespVersion): ByteString {
    const [, subcommand = '', name] = argv;
    const what = subcommand.toLowerCase();
    if (what === 'masters') return resp.array([this.#masterFacts(version)]);
    if (what === 'myid') return resp.bulk(MY_ID);
    if (!NAMED.has(what)) return resp.error(`ERR Unknown sentinel subcommand '${subcommand}'`);
    const isKnown = name === this.#options.masterName;
    if (what === 'get-master-addr-by-name') {
      if (!isKnown || this.#master === null) return resp.nullArray(version);
      return resp.bulks([this.#master.host, String(this.#master.port)]);
    }
    if (!isKnown) return resp.error('ERR No such master with that name');
    if (what === 'master') return this.#masterFacts(version);
    if (what === 'sentinels') return resp.EMPTY_ARRAY;
    if (what === 'ckquorum')
      return resp.simple('OK 1 usable Sentinels. Quorum and failover authorization can be reached');
    const { nodes } = this.#options.look();
    return resp.array(
      nodes.filter(({ id }) => id !== this.#master?.id).map((node) => factsOf(node, 'slave', version)),
    );
  }

  #masterFacts(version: resp.RespVersion): ByteString {
    const { nodes, leaderId } = this.#options.look();
    const master = this.#master ?? { id: 0, host: this.#options.host, port: 0, isUp: false };
    const replicas = nodes.length - 1;
    return factsOf({ ...master, isUp: leaderId === master.id }, 'master', version, [
      ['name', this.#options.masterName],
      ['num-slaves', String(replicas)],
      ['num-other-sentinels', '0'],
      ['quorum', '1'],
    ]);
  }
}

const MY_ID = '0'.repeat(40);
const NAMED = new Set([
  ...['get-master-addr-by-name', 'master', 'replicas', 'slaves', 'sentinels', 'ckquorum'],
]);

function factsOf(
  { id, host, port, isUp }: SentinelNode,
  role: 'master' | 'slave',
  version: resp.RespVersion,
  more: readonly (readonly [string, string])[] = [],
): ByteString {
  const facts = [
    ['name', `${host}:${port}`],
    ['ip', host],
    ['port', String(port)],
    ['runid', String(id).padStart(40, '0')],
    ['flags', isUp ? role : `${role},s_down`],
    ['role-reported', role],
    ...more,
  ];
  // The `name` in `more` replaces the first one.
  const pairs = [...new Map(facts as [string, string][])];
  return resp.map(
    pairs.map(([name, value]) => [resp.bulk(name), resp.bulk(value)] as const),
    version,
  );
}

/** No client of a Sentinel needs more. */
const LIMITS = { elementsMax: 100, requestBytesMax: 64 * 1024 };
const SUBSCRIPTIONS_MAX = 100;
const UNREAD_BYTES_MAX = 1024 * 1024;

/** One connection. */
class SentinelClient {
  readonly #socket: Socket;
  readonly #server: SentinelServer;
  readonly #parser = new RespParser(LIMITS);
  readonly #channels = new Set<ByteString>();
  readonly #patterns = new Map<ByteString, Glob>();
  #version: resp.RespVersion = 2;

  constructor(socket: Socket, server: SentinelServer) {
    this.#socket = socket.setNoDelay();
    this.#server = server;
    socket.on('error', () => socket.destroy());
    socket.on('data', (bytes) => {
      this.#parser.feed(bytes);
      while (this.#parser.next()) {
        const argv = Array.from({ length: this.#parser.argc }, (_, at) => this.#parser.text(at));
        this.#say(this.#answer(argv));
      }
      if (this.#parser.error !== null) socket.end(resp.error(`ERR ${this.#parser.error}`), 'latin1');
    });
  }

  end(): void {
    this.#socket.destroy();
  }

  #say(reply: ByteString): void {
    if (this.#socket.writableLength > UNREAD_BYTES_MAX) this.#socket.destroy();
    else this.#socket.write(reply, 'latin1');
  }

  tell(channel: string, message: string): void {
    const [name, text] = [resp.bulk(channel), resp.bulk(message)];
    if (this.#channels.has(channel)) this.#say(resp.push([resp.bulk('message'), name, text], this.#version));
    for (const [pattern, glob] of this.#patterns) {
      if (!glob.matches(channel)) continue;
      this.#say(resp.push([resp.bulk('pmessage'), resp.bulk(pattern), name, text], this.#version));
    }
  }

  #answer(argv: readonly ByteString[]): ByteString {
    const name = argv[0]?.toLowerCase() ?? '';
    switch (name) {
      case 'sentinel':
        return this.#server.answer(argv, this.#version);
      case 'subscribe':
      case 'psubscribe':
      case 'unsubscribe':
      case 'punsubscribe':
        return this.#subscribe(name, argv.slice(1));
      case 'hello':
        return this.#hello(argv[1]);
      case 'ping':
        return this.#version === 2 && this.#subscriptions > 0
          ? resp.bulks(['pong', argv[1] ?? ''])
          : resp.PONG;
      case 'role':
        return resp.array([resp.bulk('sentinel'), resp.EMPTY_ARRAY]);
      case 'info':
        return resp.verbatim('txt', '# Server\r\nredis_mode:sentinel\r\n', this.#version);
      case 'auth':
      case 'client':
      case 'select':
      case 'quit':
        return resp.OK;
      case 'command':
        return resp.EMPTY_ARRAY;
      default:
        return resp.error(
          `ERR unknown command '${argv[0]}': this is a Sentinel port; send data commands to the master`,
        );
    }
  }

  get #subscriptions(): number {
    return this.#channels.size + this.#patterns.size;
  }

  /** One reply for each name. */
  #subscribe(how: string, names: readonly ByteString[]): ByteString {
    if (this.#subscriptions + names.length > SUBSCRIPTIONS_MAX && !how.includes('unsub')) {
      return resp.error(`ERR subscription limit of ${SUBSCRIPTIONS_MAX} per connection reached`);
    }
    const ofPatterns = how.startsWith('p');
    const isEnd = how.includes('unsub');
    const known = [...(ofPatterns ? this.#patterns.keys() : this.#channels)];
    const wanted: readonly (ByteString | null)[] =
      names.length > 0 ? names : known.length > 0 ? known : [null];
    const replies = wanted.map((name) => {
      if (name !== null && ofPatterns) {
        if (isEnd) this.#patterns.delete(name);
        else this.#patterns.set(name, new Glob(name));
      } else if (name !== null) {
        if (isEnd) this.#channels.delete(name);
        else this.#channels.add(name);
      }
      const said = [resp.bulk(how), resp.bulkOrNull(name, this.#version), resp.integer(this.#subscriptions)];
      return resp.push(said, this.#version);
    });
    return replies.join('');
  }

  #hello(version: ByteString | undefined): ByteString {
    if (version !== undefined && version !== '2' && version !== '3') {
      return resp.error('NOPROTO unsupported protocol version');
    }
    if (version !== undefined) this.#version = version === '3' ? 3 : 2;
    const facts = { server: 'redis', version: '7.0.15', mode: 'sentinel', role: 'sentinel' };
    return resp.map(
      Object.entries(facts).map(([name, value]) => [resp.bulk(name), resp.bulk(value)] as const),
      this.#version,
    );
  }
}
