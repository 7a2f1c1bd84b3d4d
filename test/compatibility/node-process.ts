// Runs one node of any built release. It uses only the control messages and protocols that every release has.
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import type { NodeStatus } from '../../engine/protocol/control/node-status.ts';
import { waitUntil } from '../support/wait-until.ts';

export type Json = Record<string, unknown>;

export class NodeProcess {
  readonly id: number;
  readonly port: number;
  /** The latest status since the last start. */
  status: NodeStatus | null = null;
  /** Every alarm raised since the last start, including those that were cleared again. */
  readonly alarms = new Set<string>();
  readonly #entry: string;
  readonly #config: Json;
  #child: ChildProcess | null = null;
  #messages: Json[] = [];
  #stderr = '';
  #requestId = 0;

  constructor(entry: string, id: number, port: number, config: Json) {
    this.#entry = entry;
    this.id = id;
    this.port = port;
    this.#config = config;
  }

  get running(): boolean {
    return this.#child !== null;
  }

  async start(): Promise<void> {
    this.status = null;
    this.alarms.clear();
    this.#messages = [];
    this.#stderr = '';
    const child = fork(this.#entry, ['--config', JSON.stringify(this.#config)], {
      execArgv: [],
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    });
    this.#child = child;
    child.stderr?.on('data', (chunk) => {
      this.#stderr += chunk;
    });
    child.on('close', () => {
      this.#child = null;
    });
    child.on('message', (message: Json) => {
      if (message.type !== 'status') return void this.#messages.push(message);
      this.status = message.status as NodeStatus;
      for (const alarm of this.status.alarms) this.alarms.add(alarm);
    });
    await this.waitFor('reports its status', () => this.status !== null);
  }

  /** Waits for a condition. Fails immediately, with the node's log, if the process exits. */
  waitFor(what: string, done: () => boolean): Promise<void> {
    return waitUntil(`n${this.id} ${what}`, () => {
      if (!this.running) throw new Error(`n${this.id} exited before it ${what}:\n${this.#stderr}`);
      return done();
    });
  }

  async stop(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    if (this.#child === null) return;
    const closed = once(this.#child, 'close');
    this.#child.kill(signal);
    await closed;
  }

  snapshot(): Promise<void> {
    return this.#control('takes a snapshot', { type: 'act', action: { kind: 'snapshot' } });
  }

  /** Makes log writes fail with ENOSPC. Preallocated files remain writable, as on a full disk. */
  fillDisk(): Promise<void> {
    const fault = {
      id: 'disk-full',
      operations: ['write'],
      pathContains: 'segment-',
      effect: { kind: 'error', code: 'ENOSPC' },
    };
    return this.#control('injects a disk fault', { type: 'setFaults', faults: { disk: [fault], links: [] } });
  }

  async #control(what: string, request: Json): Promise<void> {
    const requestId = ++this.#requestId;
    const reply = () => this.#messages.find((message) => message.requestId === requestId);
    this.#child?.send({ ...request, requestId });
    await this.waitFor(what, () => reply() !== undefined);
    if (reply()?.type !== 'done')
      throw new Error(`n${this.id} rejected ${JSON.stringify(request)}: ${reply()?.message}`);
  }

  async request(request: Json): Promise<Json> {
    return JSON.parse(await this.#firstLine(`${JSON.stringify(request)}\n`));
  }

  /** Sends a Redis command and returns the first line of the reply. */
  redis(...words: string[]): Promise<string> {
    const bulks = words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
    return this.#firstLine(`*${words.length}\r\n${bulks.join('')}`);
  }

  async #firstLine(request: string): Promise<string> {
    const socket = connect(this.port, '127.0.0.1');
    try {
      socket.write(request);
      for await (const line of createInterface({ input: socket })) return line;
      throw new Error(`n${this.id} closed the connection without a reply:\n${this.#stderr}`);
    } finally {
      socket.destroy();
    }
  }
}
