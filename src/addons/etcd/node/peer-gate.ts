// The port at which the other members reach this one. What they send goes on to etcd's own port, unless the link has a fault.
//
// Members talk through connections in both directions, and say who they are in the head of their requests. A connection is seen
// by the member that is called, so each gate tells the others which faults it has. A cut link is not read, and its
// connection is closed when the link is healed, so that etcd opens another one.
import { connect, createServer, type Server, type Socket } from 'node:net';
import { parseJson } from '../../../../engine/protocol/bytes/parse-json.ts';
import type { LinkFault } from '../../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';

/** What a direction of a link does to bytes. */
interface Effect {
  isCut: boolean;
  delayMs: number;
  jitterMs: number;
}

/** A fault as seen from one of the two ends. */
interface ToldFault {
  from: NodeId;
  links: readonly LinkFault[];
}

export interface PeerGateOptions {
  nodeId: NodeId;
  /** Of all other members: where their gates are. */
  peers: ReadonlyMap<NodeId, { host: string; port: number }>;
  /** Where etcd itself listens. */
  etcdPort: number;
  /** For the id that a member gives in its requests; 0 for an unknown one. */
  nodeIdOf: (memberId: string) => NodeId;
}

const SENDER = /^x-server-from: *([0-9a-f]+)/im;
const EXCHANGE_MS_MAX = 5_000;
const HOST = '127.0.0.1';

export class PeerGate {
  readonly #options: PeerGateOptions;
  readonly #server: Server;
  readonly #pipes = new Set<Pipe>();
  /** By the node that has them; its own too. */
  readonly #faults = new Map<NodeId, readonly LinkFault[]>();
  /** The connections to other gates, on which both ends report their faults. */
  readonly #gates = new Set<Socket>();

  constructor(options: PeerGateOptions) {
    this.#options = options;
    this.#server = createServer((socket) => this.#accept(socket));
  }

  /** Rejects with the operating system's error when the port is taken. */
  async listen(port: number): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject).listen(port, HOST, resolve);
    });
  }

  /** Exchanges faults with every running gate. Call it before etcd starts, so that no message crosses a cut link. */
  async connect(links: readonly LinkFault[]): Promise<void> {
    this.setFaults(links);
    const exchanges = [...this.#options.peers.values()].map((address) => {
      const socket = connect(address).on('error', () => {});
      this.#exchange(socket, Buffer.alloc(0));
      return new Promise<unknown>((resolve) => {
        socket.once('data', resolve).once('close', resolve);
        setTimeout(resolve, EXCHANGE_MS_MAX).unref();
      });
    });
    await Promise.all(exchanges);
  }

  /** Replaces the faults of this node. */
  setFaults(links: readonly LinkFault[]): void {
    this.#apply(this.#options.nodeId, links);
    for (const socket of this.#gates) this.#report(socket);
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#gates) socket.destroy();
    for (const pipe of [...this.#pipes]) pipe.close();
  }

  #report(socket: Socket): void {
    const { nodeId } = this.#options;
    const told: ToldFault = { from: nodeId, links: this.#faults.get(nodeId) ?? [] };
    socket.write(`${JSON.stringify(told)}\n`);
  }

  #accept(socket: Socket): void {
    socket.on('error', () => {});
    socket.once('data', (first: Buffer) => {
      if (first[0] === 0x7b) this.#exchange(socket, first);
      else this.#forward(socket, first);
    });
  }

  /** Reports this node's faults to another gate, and applies that gate's faults until the connection closes. */
  #exchange(socket: Socket, first: Buffer): void {
    let [rest, from] = ['', 0];
    const take = (chunk: Buffer) => {
      const lines = (rest + chunk.toString('utf8')).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) {
        const told = toldIn(line);
        if (told === null) {
          socket.destroy();
          return;
        }
        from = told.from;
        this.#apply(from, told.links);
      }
    };
    socket.on('data', take);
    socket.on('close', () => {
      this.#gates.delete(socket);
      this.#apply(from, []);
    });
    take(first);
    this.#gates.add(socket);
    this.#report(socket);
  }

  #forward(caller: Socket, first: Buffer): void {
    const etcd = connect({ host: HOST, port: this.#options.etcdPort });
    const effectOf = (peer: NodeId, isInbound: boolean) => this.#effectOf(peer, isInbound);
    const pipe = new Pipe({ caller, etcd, effectOf, nodeIdOf: this.#options.nodeIdOf });
    this.#pipes.add(pipe);
    caller.on('close', () => this.#pipes.delete(pipe));
    pipe.begin(first);
  }

  #apply(nodeId: NodeId, links: readonly LinkFault[]): void {
    if (links.length === 0) this.#faults.delete(nodeId);
    else this.#faults.set(nodeId, links);
    for (const pipe of [...this.#pipes]) pipe.update();
  }

  /** What happens to bytes between this member and `peer`, on their way in or out. `peer` 0: whoever it is. */
  #effectOf(peer: NodeId, isInbound: boolean): Effect {
    const { nodeId, peers } = this.#options;
    if (peer === 0) {
      // The calls by which members measure their round trips do not say who calls. They get what every link has.
      const effects = [...peers.keys()].map((each) => this.#effectOf(each, isInbound));
      return {
        isCut: effects.length > 0 && effects.every(({ isCut }) => isCut),
        delayMs: Math.min(...effects.map(({ delayMs }) => delayMs)),
        jitterMs: Math.min(...effects.map(({ jitterMs }) => jitterMs)),
      };
    }
    const own = (this.#faults.get(nodeId) ?? []).filter((fault) => fault.peer === peer);
    const theirs = (this.#faults.get(peer) ?? []).filter((fault) => fault.peer === nodeId);
    const inForce = [
      ...own.filter(({ direction }) => direction === 'both' || (direction === 'inbound') === isInbound),
      ...theirs.filter(({ direction }) => direction === 'both' || (direction === 'outbound') === isInbound),
    ].map(({ effect }) => effect);
    const delays = inForce.filter((effect) => effect.kind === 'delay');
    return {
      isCut: inForce.some(({ kind }) => kind === 'cut'),
      delayMs: delays.reduce((sum, { delayMs }) => sum + delayMs, 0),
      jitterMs: delays.reduce((sum, { jitterMs }) => sum + jitterMs, 0),
    };
  }
}

/** Null for what no other gate has written. */
function toldIn(line: string): ToldFault | null {
  const told = parseJson<Partial<ToldFault> | null>(line);
  return typeof told?.from === 'number' && Array.isArray(told.links) ? (told as ToldFault) : null;
}

interface PipeOptions {
  caller: Socket;
  etcd: Socket;
  effectOf(peer: NodeId, isInbound: boolean): Effect;
  nodeIdOf(memberId: string): NodeId;
}

/** A connection that another member has opened to etcd. */
class Pipe {
  readonly #options: PipeOptions;
  readonly #ways: readonly Way[];
  /** 0 until a request has said who calls. */
  #peer: NodeId = 0;
  #wasCut = false;

  constructor(options: PipeOptions) {
    const { caller, etcd } = options;
    this.#options = options;
    this.#ways = [new Way(caller, etcd), new Way(etcd, caller)];
    etcd.on('error', () => {});
    caller.on('close', () => etcd.destroy());
    etcd.on('close', () => caller.destroy());
    caller.on('data', (chunk: Buffer) => this.#take(chunk));
    etcd.on('data', (chunk: Buffer) => this.#ways[1]?.send(chunk));
  }

  begin(first: Buffer): void {
    this.update();
    this.#take(first);
  }

  close(): void {
    this.#options.caller.destroy();
  }

  /** The faults have changed, or the caller is known now. */
  update(): void {
    const [inbound, outbound] = [true, false].map((isInbound) =>
      this.#options.effectOf(this.#peer, isInbound),
    );
    if (inbound === undefined || outbound === undefined) return;
    const isCut = inbound.isCut || outbound.isCut;
    if (this.#wasCut && !isCut) this.close();
    this.#wasCut = isCut;
    this.#ways[0]?.change(inbound);
    this.#ways[1]?.change(outbound);
  }

  #take(chunk: Buffer): void {
    if (this.#peer === 0) {
      const sender = SENDER.exec(chunk.toString('latin1'))?.[1];
      if (sender !== undefined) {
        this.#peer = this.#options.nodeIdOf(sender);
        this.update();
      }
    }
    this.#ways[0]?.send(chunk);
  }
}

/** One direction of a connection. */
class Way {
  readonly #from: Socket;
  readonly #to: Socket;
  #effect: Effect = { isCut: false, delayMs: 0, jitterMs: 0 };
  /** Chunks on their way, oldest first. Each timer sends the oldest, so that none overtakes another. */
  readonly #delayed: Buffer[] = [];
  #lastAt = 0;

  constructor(from: Socket, to: Socket) {
    this.#from = from;
    this.#to = to;
  }

  change(effect: Effect): void {
    this.#effect = effect;
    if (effect.isCut) this.#from.pause();
    else this.#from.resume();
  }

  send(chunk: Buffer): void {
    const { isCut, delayMs, jitterMs } = this.#effect;
    // Read before the cut. It may be dropped, because healing closes the connection.
    if (isCut) return;
    const now = performance.now();
    const at = Math.max(this.#lastAt, now + delayMs + Math.random() * jitterMs);
    if (at <= now && this.#delayed.length === 0) {
      this.#write(chunk);
      return;
    }
    this.#lastAt = at;
    this.#delayed.push(chunk);
    setTimeout(() => this.#write(this.#delayed.shift()), at - now);
  }

  #write(chunk: Buffer | undefined): void {
    if (chunk === undefined || this.#to.destroyed || this.#effect.isCut) return;
    if (!this.#to.write(chunk)) {
      this.#from.pause();
      this.#to.once('drain', () => this.#effect.isCut || this.#from.resume());
    }
  }
}
