// A minimal parent and client for nodes on a memory host.
import type { MemoryHost } from '../../../../src/sandbox/memory/memory-host.ts';

export const addressOf = (id: number): string => `127.0.0.1:${7000 + id}`;
export const dataDirOf = (id: number): string => `/memory/n${id}`;

export class MemoryCluster {
  readonly host: MemoryHost;
  readonly ids = [1, 2, 3];
  /** Every message of every node, in order. */
  readonly trace = [];
  readonly nodes = new Map();
  readonly held = [];
  readonly #settings: object;
  #requestId = 0;

  constructor(host: MemoryHost, settings: object = {}) {
    this.host = host;
    this.#settings = settings;
  }

  async start(...ids: number[]): Promise<this> {
    for (const id of ids.length > 0 ? ids : this.ids) this.#launch(id);
    await this.host.idle();
    return this;
  }

  #launch(nodeId: number): void {
    const node = { process: null, status: null, exit: null, events: [], replies: new Map() };
    const settings = {
      clusterId: 'memory',
      nodeId,
      dataDir: dataDirOf(nodeId),
      wasMember: this.nodes.has(nodeId),
      client: { port: 7000 + nodeId },
      peer: { port: 7100 + nodeId },
      peers: this.ids.map((id) => ({ id, client: addressOf(id), peer: `127.0.0.1:${7100 + id}` })),
      ...this.#settings,
    };
    const onMessage = (message) => {
      this.trace.push(message);
      if (message.type === 'status') node.status = message.status;
      else if (message.type === 'events') node.events.push(...message.events.map(({ event }) => event));
      else if (message.type === 'held') this.held.push(...message.messages);
      else node.replies.set(message.requestId, message);
    };
    const onExit = (exit) => {
      node.exit = exit;
    };
    node.process = this.host.launcher.launch({
      settings,
      listener: { onSpawned() {}, onLine() {}, onMessage, onExit },
    });
    this.nodes.set(nodeId, node);
  }

  node(id: number) {
    return this.nodes.get(id);
  }

  /** The running node that leads the highest term. */
  get leader(): number | undefined {
    const term = (id: number) => this.node(id).status.raft.currentTerm;
    return this.ids
      .filter((id) => this.node(id).exit === null && this.node(id).status?.raft.role === 'leader')
      .sort((a, b) => term(b) - term(a))[0];
  }

  /** Resolves to the reply, or to undefined if none came. */
  async ask(id: number, request: object) {
    const requestId = ++this.#requestId;
    this.node(id).process.send({ ...request, requestId });
    await this.host.idle();
    return this.node(id).replies.get(requestId);
  }

  step(id: number, request: object) {
    return this.ask(id, { type: 'step', request });
  }

  /** Delivers held messages until there are none. Those that `isLost` selects are dropped. */
  async settle(isLost = (_message): boolean => false): Promise<void> {
    for (let message = this.held.shift(); message !== undefined; message = this.held.shift()) {
      if (!isLost(message)) await this.step(message.to, { kind: 'deliver', frame: message.frame });
    }
  }

  /** Sends a Redis command. `text` of the result grows as the reply arrives. */
  async command(id: number, line: string) {
    const reply = { text: '', error: null, isClosed: false };
    const stream = this.host.dial(addressOf(id));
    stream.on('data', (bytes) => {
      reply.text += new TextDecoder().decode(bytes);
    });
    stream.on('error', (error) => {
      reply.error = error;
    });
    stream.on('close', () => {
      reply.isClosed = true;
    });
    stream.write(`${line}\r\n`, 'utf8');
    await this.host.idle();
    return reply;
  }

  /** Like `command`, but lets 200 ms pass and returns the text. */
  async run(id: number, line: string): Promise<string> {
    const reply = await this.command(id, line);
    await this.host.advance(200);
    return reply.text;
  }
}
