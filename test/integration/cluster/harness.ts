// Real node processes from the built bundle, on loopback, each in a temporary folder: started, killed by pid,
// paused, restarted, given faults, and watched through the same messages that the panel gets.
import { join, resolve } from 'node:path';
import { type Client, createClient } from '../../../engine/client/client.ts';
import type { ClientOptions } from '../../../engine/client/options.ts';
import { ExitCode, type NodeAction } from '../../../engine/protocol/control/control.ts';
import type { EntriesRead } from '../../../engine/protocol/control/entry-view.ts';
import { NO_FAULTS, type NodeFaults } from '../../../engine/protocol/control/faults.ts';
import type { NodeEvent, NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { ensureBuild } from '../../../scripts/lib/prepare.mjs';
import { createChildProcessLauncher } from '../../../src/cluster/local/child-process-launcher.ts';
import type { LocalCluster } from '../../../src/cluster/local/local-cluster.ts';
import type { ManagedNode } from '../../../src/cluster/local/managed-node.ts';
import { startLocalCluster } from '../../../src/cluster/local/start-local-cluster.ts';
import { freeBlock, freeFirstPort } from '../../support/free-ports.ts';

/** Generous: two busy cores may be slow, and nothing waits longer than it must. */
export const DEADLINE_MS = 60_000;
const NODES_MAX = 9;
/** A node fills two segments with zeros when it starts, which takes longer than most tests at the default size. */
const SEGMENT_BYTES = 256 * 1024;
/** For a test whose faults or large writes must not coincide with a change of segment. */
export const LARGE_SEGMENTS = { logSegmentBytes: 16 * 1024 * 1024 };
/** The nodes of a test exit before optimized code has repaid its compilation. */
export const SHORT_LIVED_FLAGS = ['--no-opt'];

/** QUORUMLAB_OUT names another folder with a fresh build, for work on the engine alone. */
const outFolder = resolve(process.env.QUORUMLAB_OUT ?? 'out/main');
let built: Promise<void> | null = null;

/** The path of a built program: `engine-node.js` or `cli.js`. Builds when the sources have changed. */
export async function program(name: 'engine-node.js' | 'cli.js'): Promise<string> {
  built ??= process.env.QUORUMLAB_OUT === undefined ? ensureBuild() : Promise.resolve();
  await built;
  return join(outFolder, name);
}

/** Waits for a truthy answer; throws with `what` when the deadline passes. */
export async function eventually<T>(
  what: string,
  ask: () => T | Promise<T>,
  deadlineMs = DEADLINE_MS,
): Promise<NonNullable<T>> {
  const end = performance.now() + deadlineMs;
  for (let waitMs = 5; ; waitMs = Math.min(waitMs + 1, 40)) {
    const answer = await ask();
    if (answer) return answer as NonNullable<T>;
    if (performance.now() > end) throw new Error(`not within ${deadlineMs} ms: ${what}`);
    await new Promise((wake) => setTimeout(wake, waitMs));
  }
}

export interface Exit {
  code: number | null;
  signal: string | null;
}

/** What a node has said. */
interface Said {
  events: NodeEvent[];
  lines: string[];
}

export class TestNode {
  readonly id: number;
  /** Since its last start. */
  readonly events: NodeEvent[];
  readonly lines: string[];
  readonly #cluster: LocalCluster;
  readonly #node: ManagedNode;

  constructor(cluster: LocalCluster, node: ManagedNode, said: readonly Said[]) {
    const { events, lines } = said[node.nodeId] as Said;
    this.id = node.nodeId;
    this.events = events;
    this.lines = lines;
    this.#cluster = cluster;
    this.#node = node;
  }

  get clientAddress(): string {
    return this.#node.view.clientAddress;
  }

  get peerAddress(): string {
    return this.#node.view.peerAddress;
  }

  get port(): number {
    return Number(this.clientAddress.split(':')[1]);
  }

  get dataDir(): string {
    return this.#node.view.dataDir;
  }

  get pid(): number {
    return this.#node.view.pid;
  }

  get running(): boolean {
    return this.#node.alive;
  }

  get paused(): boolean {
    return this.#node.view.state === 'paused';
  }

  /** What it said last; null before its first status since it was started. */
  get status(): NodeStatus | null {
    return this.#node.status;
  }

  /** Null while it runs. */
  get exit(): Exit | null {
    const { exit } = this.#node.view;
    return this.running || exit === null ? null : { code: exit.code, signal: exit.signal };
  }

  /** Resolves when the node has also told what it found in its folder. */
  async start(): Promise<void> {
    this.events.length = 0;
    await this.#cluster.start(this.#node);
    const hasTold = () => this.events.some(({ event }) => event.type === 'started') || !this.running;
    await eventually(`n${this.id} tells of its start`, hasTold);
  }

  /** SIGKILL. Resolves when the process is gone. */
  async kill(): Promise<void> {
    if (!this.running) return;
    this.#node.kill();
    await this.exited();
  }

  exited(): Promise<Exit> {
    return eventually(`n${this.id} ends`, () => this.exit);
  }

  /** Resolves when the node has done it; throws when it refuses. */
  act(action: NodeAction): Promise<void> {
    return this.#node.act(action);
  }

  /** What was not synced is dropped and torn as the seed says, and the process dies. Resolves when it has. */
  async powerCut(seed: number): Promise<void> {
    if (!this.running) return;
    await this.#node.cutPower(seed);
    const { code } = await this.exited();
    if (code !== ExitCode.powerCut) throw new Error(`n${this.id} ended with ${code} instead of a power cut`);
  }

  readEntries(from: number, count: number): Promise<EntriesRead> {
    return this.#node.readEntries(from, count);
  }

  pause(): void {
    this.#node.pause();
  }

  resume(): void {
    this.#node.resume();
  }

  /** In place of all that were in force. A node that they end does not answer. */
  async setFaults(faults: Partial<NodeFaults>): Promise<void> {
    await this.#node.setFaults({ ...NO_FAULTS, ...faults }).catch((error: unknown) => {
      if (this.running) throw error;
    });
  }

  async stop(): Promise<void> {
    if (this.running) await this.#node.stop();
  }
}

export interface ClusterOptions {
  nodes?: number;
  /** Settings that all nodes get besides addresses and folders. */
  config?: object;
  /** A temporary folder when absent. */
  folder?: string | undefined;
}

export class TestCluster {
  readonly nodes: TestNode[];
  readonly #cluster: LocalCluster;
  /** By node id. */
  readonly #said: readonly Said[];
  readonly #clients: Client[] = [];

  private constructor(cluster: LocalCluster, said: readonly Said[]) {
    this.#cluster = cluster;
    this.#said = said;
    this.nodes = cluster.nodes.map((node) => new TestNode(cluster, node, said));
  }

  static async start({ nodes = 3, config, folder }: ClusterOptions = {}): Promise<TestCluster> {
    const said = Array.from({ length: NODES_MAX + 1 }, (): Said => ({ events: [], lines: [] }));
    const cluster = await startLocalCluster({
      ...{ nodes, path: folder, firstPort: await freeFirstPort() },
      launcher: createChildProcessLauncher({
        entryPath: await program('engine-node.js'),
        arguments: SHORT_LIVED_FLAGS,
      }),
      settings: () => ({ statusIntervalMs: 100, logSegmentBytes: SEGMENT_BYTES, ...config }),
      listener: {
        onEvents: (events) => {
          for (const event of events) said[event.nodeId]?.events.push(event);
        },
        onLine: (line, nodeId) => void said[nodeId]?.lines.push(line),
      },
    });
    return new TestCluster(cluster, said);
  }

  /** Starts a node that is not a member yet. */
  async join(): Promise<TestNode> {
    const nodeId = this.nodes.length + 1;
    const base = await freeBlock([0, 100]);
    const managed = this.#cluster.join({ nodeId, client: base, peer: base + 100 });
    const node = new TestNode(this.#cluster, managed, this.#said);
    this.nodes.push(node);
    await node.start();
    return node;
  }

  /** The underlying cluster, for a Sentinel to monitor. */
  get local(): LocalCluster {
    return this.#cluster;
  }

  get folder(): string {
    return this.#cluster.folder.path;
  }

  get addresses(): string[] {
    return this.#cluster.addresses;
  }

  client(options: Partial<ClientOptions> = {}): Client {
    const client = createClient({ addresses: this.addresses, deadlineMs: DEADLINE_MS, ...options });
    this.#clients.push(client);
    return client;
  }

  /** The running node that leads in the highest term, as the nodes themselves say. Waits for one that `fits`. */
  leader(fits: (node: TestNode, term: number) => boolean = () => true): Promise<TestNode> {
    return eventually('a leader', () => {
      let leader: TestNode | null = null;
      let highest = 0;
      for (const node of this.nodes) {
        if (!node.running || node.paused || node.status === null) continue;
        const { role, currentTerm } = node.status.raft;
        if (currentTerm >= highest) {
          if (role === 'leader') leader = node;
          else if (currentTerm > highest) leader = null;
          highest = currentTerm;
        }
      }
      return leader !== null && fits(leader, highest) ? leader : null;
    });
  }

  async followers(): Promise<TestNode[]> {
    const leader = await this.leader();
    return this.nodes.filter((node) => node !== leader && node.running);
  }

  /** All running nodes have applied everything that the leader has committed by now. */
  async converged(): Promise<void> {
    // What a node said before may be from before the last acknowledgement.
    const calledAt = Date.now();
    for (const node of this.nodes) {
      if (!node.running || node.paused) continue;
      await eventually(`n${node.id} speaks`, () => (node.status?.at ?? 0) > calledAt || !node.running);
    }
    const leader = await this.leader();
    const target = leader.status?.raft.commitIndex ?? 0;
    for (const node of this.nodes) {
      if (!node.running) continue;
      await eventually(
        `n${node.id} has applied ${target}`,
        () => (node.status?.raft.lastApplied ?? 0) >= target,
      );
    }
  }

  async stop(): Promise<void> {
    for (const client of this.#clients.splice(0)) client.close();
    await this.#cluster.close();
  }
}

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
