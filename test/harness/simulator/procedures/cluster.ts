// The cluster on which the operator's procedures run. Its nodes start and stop only on request, and time passes only while
// the caller waits.
import type { Random } from '../../../../engine/platform/random.ts';
import { ValueKind } from '../../../../engine/protocol/operations/command.ts';
import { encodeProposal } from '../../../../engine/protocol/operations/command-codec.ts';
import type { NodeId, RaftEvent } from '../../../../engine/raft/types.ts';
import { EventQueue } from '../../../../src/sandbox/memory/event-queue.ts';
import { SimulatedStream } from '../../../../src/sandbox/memory/stream.ts';
import { TIME_PER_MS } from '../../../../src/sandbox/memory/world.ts';
import { Connections } from '../connections.ts';
import { Network } from '../network.ts';
import { type NodeWorld, SimulatedNode } from '../node.ts';
import { CLOCK_BEGIN, type SimulationPlan, TIME_PER_TICK } from '../plan.ts';
import { describe, traceLine } from '../trace.ts';
import { HistoryTree, KEY } from './history-tree.ts';

export interface ClusterOptions {
  plan: SimulationPlan;
  random: Random;
  settle: () => Promise<void>;
  trace: ((line: string) => void) | undefined;
  /** May throw a Violation. */
  onElected: (leader: SimulatedNode) => void;
}

export class Cluster {
  readonly nodes: readonly SimulatedNode[];
  readonly histories = new HistoryTree();
  readonly counts = new Map<string, number>();
  /** The longest election timeout of a connected follower. */
  readonly timeoutTicks: number;
  steps = 0;
  time = 0;
  /** The value of the last write that was proposed. */
  lastValue = 0;
  readonly #options: ClusterOptions;
  readonly #queue = new EventQueue();
  readonly #connections: Connections;
  #mustSettle = false;
  #failure: { error: unknown } | null = null;

  constructor(options: ClusterOptions) {
    const { plan, random } = options;
    this.#options = options;
    this.timeoutTicks = plan.raft.electionTimeoutTicks[1] + plan.raft.leaderPatienceTicks;
    const clock = { now: () => this.time, schedule: this.#schedule, count: () => {} };
    const network = new Network(
      {
        ...clock,
        linkTime: plan.linkTime,
        deliver: (message) => this.#connections.nodeOf(message.to).receive(message),
      },
      random.fork('network'),
    );
    const world: NodeWorld = {
      ...clock,
      promiseResolves: () => {
        this.#mustSettle = true;
      },
      send: (message) => network.send(message),
      dial: (_address, node) => this.#refuseConnection(node),
      checkers: this.histories,
      runCheck: (check) => this.#runCheck(check),
      happened: (id, event) => this.#eventHappened(id, event),
      told: () => {},
      snapshotBegun: () => {},
      diverged: (node) => this.note('diverged', node.id),
      died: (node, how) => this.#connections.nodeStopped(node, how),
    };
    this.nodes = Array.from({ length: plan.nodes + plan.spares }, (_, at) => {
      const machine = { id: at + 1, plan, timePerMs: TIME_PER_MS, clockAheadMs: CLOCK_BEGIN };
      return new SimulatedNode(world, machine, random.fork(`node ${at + 1}`));
    });
    this.#connections = new Connections({ ...clock, nodes: this.nodes, network }, random.fork('connections'));
  }

  get upNodes(): SimulatedNode[] {
    return this.nodes.filter(({ isUp }) => isUp);
  }

  /** The leader of the highest term that has committed an entry of that term. */
  get leader(): SimulatedNode | null {
    const leaders = this.upNodes.filter(
      ({ raft, log }) => raft.role === 'leader' && log.termAt(raft.commitIndex) === raft.currentTerm,
    );
    return leaders.sort((a, b) => b.raft.currentTerm - a.raft.currentTerm)[0] ?? null;
  }

  /** Kills or powers off all other nodes, and starts these. Resolves when they are up. */
  async runOnly(running: readonly SimulatedNode[]): Promise<void> {
    this.#trace(0, 'running', running.map(({ id }) => `n${id}`).join(' '));
    for (const node of this.nodes) {
      if (!running.includes(node)) node.die(this.#options.random.pick(['kill', 'crash'] as const));
    }
    for (const node of running.filter(({ isRunning }) => !isRunning)) {
      node.start();
      while (!node.isUp) {
        // The start continues in promise callbacks, and may be the only source of events.
        this.#mustSettle = true;
        await this.#step();
      }
      this.#connections.nodeStarted(node);
    }
  }

  /** Proposes a new value on every node that leads, or believes so. */
  write(): void {
    for (const node of this.upNodes.filter(({ raft }) => raft.role === 'leader')) {
      const command = {
        type: 'set',
        key: KEY,
        value: String(++this.lastValue),
        kind: ValueKind.bytes,
      } as const;
      node.callCore((raft) => void raft.propose([encodeProposal({ command, session: null })]));
    }
  }

  async wait(ticks: number): Promise<void> {
    let isOver = false;
    this.#schedule(Math.ceil(ticks * TIME_PER_TICK), 'operator', () => {
      isOver = true;
    });
    while (!isOver) await this.#step();
  }

  /** Counts and traces a step of a procedure. */
  note(what: string, node: NodeId = 0): void {
    this.counts.set(`operator: ${what}`, (this.counts.get(`operator: ${what}`) ?? 0) + 1);
    this.#trace(node, `* ${what}`, '');
  }

  readonly #schedule = (delay: number, kind: string, run: () => void): void =>
    this.#queue.push(this.time + delay, kind, run);

  async #step(): Promise<void> {
    const event = this.#queue.pop();
    if (event === null) throw new Error('no event is scheduled');
    this.steps += 1;
    this.time = event.time;
    event.run();
    if (this.#mustSettle) {
      this.#mustSettle = false;
      await this.#options.settle();
    }
    if (this.#failure !== null) throw this.#failure.error;
  }

  /** Does not throw, because an error inside asynchronous code could be lost. */
  #runCheck(check: () => void): void {
    try {
      check();
    } catch (error) {
      this.#failure ??= { error };
    }
  }

  /** A joining node asks for the members on a client port. The simulated network needs no addresses. */
  #refuseConnection(node: SimulatedNode): SimulatedStream {
    const link = { now: () => this.time, random: this.#options.random, time: () => 1 };
    const [near] = SimulatedStream.pair(link, [node, node]);
    this.#schedule(1, 'connect', () => near.destroy());
    return near;
  }

  #eventHappened(id: NodeId, event: RaftEvent): void {
    if (this.#options.trace !== undefined) this.#trace(id, event.type, describe(event));
    if (event.type === 'leaderElected') this.#options.onElected(this.#connections.nodeOf(id));
  }

  #trace(node: NodeId, what: string, detail: string): void {
    this.#options.trace?.(traceLine({ step: this.steps, time: this.time, node, what, detail }, this.nodes));
  }
}
