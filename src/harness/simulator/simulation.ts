// A whole cluster with its clients and its faults on one thread. One seed decides everything: the same plan gives
// the same run, event by event. First a phase in which anything goes wrong, then one in which all must heal.

import { Random } from '../../../engine/platform/random.ts';
import { readByteString } from '../../../engine/protocol/bytes/byte-string.ts';
import type { Message, NodeId, RaftEvent } from '../../../engine/raft/types.ts';
import { EventQueue } from '../../sandbox/memory/event-queue.ts';
import { type Holder, SimulatedStream } from '../../sandbox/memory/stream.ts';
import { TIME_PER_MS } from '../../sandbox/memory/world.ts';
import { type ClusterView, Violation } from './checkers/checker.ts';
import { CheckerSet } from './checkers/checker-set.ts';
import { CounterChecker } from './checkers/counters.ts';
import { checkLinearizable, checkStatesEqual } from './checkers/final-state.ts';
import { Convergence } from './convergence.ts';
import { HistoryRecorder } from './history.ts';
import { MembersOperator } from './members-operator.ts';
import { Nemesis } from './nemesis.ts';
import { Network } from './network.ts';
import { type Death, type NodeWorld, SimulatedNode } from './node.ts';
import { clientAddressOf } from './node-settings.ts';
import { CLOCK_BEGIN, CLOCK_SPREAD, type FaultKind, type SimulationPlan, TIME_PER_TICK } from './plan.ts';
import { PreVoteRetries } from './pre-vote-retries.ts';
import { rulesOfMessage, rulesOfObservation } from './rule-coverage.ts';
import { type SimulationTape, tapeOf } from './tape.ts';
import { describe, describeLoss, traceHeader, traceLine } from './trace.ts';
import { Workload } from './workload.ts';

export interface SimulationOptions {
  /** Told of every line of the trace. */
  trace?: ((line: string) => void) | undefined;
  /** Told of every line of the run's tape, see docs/reference/recording-format.md. Those of clients come last. */
  tape?: ((line: object) => void) | undefined;
  /** Messages too. */
  tracesMessages?: boolean | undefined;
  /** Names of checkers to leave out. */
  withoutCheckers?: readonly string[] | undefined;
}

/** Resolves when all code that waited for resolved promises has run, as `process.nextTick` and `setImmediate` do. */
export type Settle = () => Promise<void>;

export interface FoundViolation {
  checker: string;
  rule: string;
  message: string;
  step: number;
  tick: number;
}

export interface SimulationResult {
  plan: SimulationPlan;
  /** Null when no rule was broken. */
  violation: FoundViolation | null;
  steps: number;
  ticks: number;
  /** From the end of the faults until all nodes agreed. */
  healingTicks: number;
  elections: number;
  committed: number;
  operations: number;
  /** The check for linearizability was given up. */
  isUndecided: boolean;
  faults: ReadonlyMap<string, number>;
  rules: ReadonlyMap<string, number>;
  /** Everything else worth counting. */
  counts: ReadonlyMap<string, number>;
}

/** Simulated time of a millisecond of one node, in hundredths: the quickest clock is a sixth faster than the slowest. */
const LEASE_TIMES = [930, 1090] as const;

export function simulate(
  plan: SimulationPlan,
  settle: Settle,
  options: SimulationOptions = {},
): Promise<SimulationResult> {
  return new Simulation(plan, settle, options).run();
}

class Simulation implements ClusterView {
  readonly nodes: readonly SimulatedNode[];
  readonly voters: readonly NodeId[];
  readonly #plan: SimulationPlan;
  readonly #settle: Settle;
  readonly #options: SimulationOptions;
  readonly #random: Random;
  readonly #queue = new EventQueue();
  readonly #network: Network;
  readonly #nemesis: Nemesis;
  readonly #checkers: CheckerSet;
  readonly #history = new HistoryRecorder(() => this.#time);
  readonly #tape: SimulationTape | null;
  readonly #counters = new CounterChecker();
  readonly #preVoteRetries = new PreVoteRetries((what) => this.#count(what));
  readonly #workload: Workload;
  readonly #operator: MembersOperator;
  readonly #convergence: Convergence;
  readonly #faults = new Map<string, number>();
  readonly #rules = new Map<string, number>();
  readonly #counts = new Map<string, number>();
  readonly #now = (): number => this.#time;
  readonly #schedule = (delay: number, kind: string, run: () => void): void =>
    this.#queue.push(this.#time + delay, kind, run);
  /** The first error of a check or of asynchronous code. Thrown at the end of the step. */
  #failure: { error: unknown } | null = null;
  #mustSettle = false;
  #time = 0;
  #steps = 0;
  #isHealing = false;
  #elections = 0;

  constructor(plan: SimulationPlan, settle: Settle, options: SimulationOptions) {
    this.#plan = plan;
    this.#settle = settle;
    this.#options = options;
    const random = new Random(plan.seed).fork('run');
    this.#random = random.fork('world');
    this.voters = Array.from({ length: plan.nodes }, (_, at) => at + 1);
    this.#checkers = new CheckerSet(this, options.withoutCheckers);
    this.#network = new Network(
      {
        now: this.#now,
        schedule: this.#schedule,
        linkTime: plan.linkTime,
        deliver: (message) => this.#nodeOf(message.to).receive(message),
        count: this.#count,
        told: options.tape && ((...message) => this.#tape?.message(...message)),
      },
      random.fork('network'),
    );
    this.nodes = this.#createNodes(random);
    this.#tape = tapeOf(options.tape, { seed: plan.seed, now: this.#now, nodes: this.nodes });
    const world = { now: this.#now, schedule: this.#schedule, nodes: this.nodes, network: this.#network };
    this.#operator = new MembersOperator(
      {
        ...world,
        configurations: this.#checkers.configurations,
        start: (node) => this.#start(node),
        retire: (node) => this.#retire(node),
        happened: (node, detail) => this.#faultHappened('members', node, detail),
        begun: (leader, newcomer) => this.#nemesis.changeBegun(leader, newcomer),
        count: this.#count,
      },
      random.fork('members'),
    );
    this.#nemesis = new Nemesis(
      {
        ...world,
        disconnect: (a, b) => this.#disconnect(a, b),
        reconnect: (a, b) => this.#reconnect(a, b),
        happened: (kind, node, detail) => this.#faultHappened(kind, node, detail),
        changeMembers: () => this.#operator.change(),
        mayDamage: (node) => this.#operator.mayDamage(node),
        mayWipe: (node) => this.#operator.mayWipe(node),
      },
      plan,
      random.fork('faults'),
    );
    this.#workload = new Workload(
      {
        ...world,
        members: () => this.#operator.members,
        history: this.#history,
        counters: this.#counters,
        changes: this.#checkers.changes.list,
        dial: (node) => this.#dial(clientAddressOf(node), this.#clientSide),
        count: this.#count,
      },
      plan,
      random.fork('workload'),
    );
    this.#convergence = new Convergence({
      nodes: this.nodes,
      plan,
      workload: this.#workload,
      now: this.#now,
    });
  }

  #createNodes(random: Random): SimulatedNode[] {
    const { nodes, spares, hasLeases } = this.#plan;
    const world: NodeWorld = {
      now: this.#now,
      schedule: this.#schedule,
      promiseResolves: () => {
        this.#mustSettle = true;
      },
      send: (message) => this.#send(message),
      dial: (address, node) => this.#dial(address, node),
      checkers: this.#checkers,
      runCheck: this.#runCheck,
      count: this.#count,
      happened: (node, event) => this.#eventHappened(node, event),
      told: (events) => this.#tape?.events(events),
      snapshotBegun: (node) => this.#nemesis.fullDisks.snapshotBegun(node),
      died: (node, how) => this.#nodeDied(node, how),
    };
    return Array.from({ length: nodes + spares }, (_, at) => {
      const id = at + 1;
      const own = random.fork(`node ${id}`);
      // Leases allow for clocks that differ a little.
      const timePerMs = hasLeases ? own.fork('clock').within(LEASE_TIMES) / 100 : TIME_PER_MS;
      const clockAheadMs = CLOCK_BEGIN + own.fork('wall clock').below(CLOCK_SPREAD);
      return new SimulatedNode(world, { id, plan: this.#plan, timePerMs, clockAheadMs }, own);
    });
  }

  async run(): Promise<SimulationResult> {
    this.#options.trace?.(traceHeader(this.nodes));
    let isUndecided = false;
    let violation: FoundViolation | null = null;
    try {
      for (const node of this.nodes) if (node.isDeployed) this.#start(node);
      this.#workload.start();
      this.#nemesis.start();
      while (this.#steps < this.#plan.steps) await this.#step();
      this.#heal();
      while (!this.#convergence.isReached()) await this.#step();
      isUndecided = !this.#checkEnd();
    } catch (error) {
      violation = this.#violationOf(error);
      this.#trace(0, 'VIOLATION', `${violation.checker} [${violation.rule}]: ${violation.message}`);
      this.#tape?.violation(`${violation.checker} [${violation.rule}]: ${violation.message}`);
    }
    this.#tape?.clients(this.#history.entries());
    return {
      plan: this.#plan,
      violation,
      steps: this.#steps,
      ticks: Math.round(this.#time / TIME_PER_TICK),
      healingTicks: this.#isHealing ? Math.round(this.#convergence.elapsedTicks) : 0,
      elections: this.#elections,
      committed: this.#checkers.commitment.lastIndex,
      operations: this.#history.operationCount,
      isUndecided,
      faults: this.#faults,
      rules: this.#rules,
      counts: this.#counts,
    };
  }

  #violationOf(error: unknown): FoundViolation {
    const at = { step: this.#steps, tick: Math.round(this.#time / TIME_PER_TICK) };
    if (error instanceof Violation) {
      const { checker, rule, message } = error;
      return { checker, rule, message, ...at };
    }
    // An assertion of the core, or a fault of the simulator itself: the first line of the stack says where.
    const where = error instanceof Error ? (error.stack?.split('\n')[1]?.trim() ?? '') : '';
    const message = error instanceof Error ? `${error.message} (${where})` : String(error);
    return { checker: 'assertion', rule: '', message, ...at };
  }

  async #step(): Promise<void> {
    const event = this.#queue.pop();
    if (event === null) throw new Error('nothing will ever happen again');
    this.#steps += 1;
    this.#time = event.time;
    event.run();
    if (this.#mustSettle) {
      this.#mustSettle = false;
      await this.#settle();
    }
    this.#tape?.update();
    if (this.#failure !== null) throw this.#failure.error;
  }

  /** Does not throw, because an error inside asynchronous code could be lost. */
  readonly #runCheck = (check: () => void): void => {
    if (this.#failure !== null) return;
    try {
      check();
    } catch (error) {
      this.#failure = { error };
    }
  };

  // --- connections of clients

  readonly #clientSide: Holder = {
    later: (delay, kind, run) => this.#schedule(delay, kind, run),
  };

  /** To a node's client port, by a client or another node. */
  #dial(address: string, from: Holder): SimulatedStream {
    const node = this.nodes.find(({ id }) => clientAddressOf(id) === address);
    if (node === undefined) throw new RangeError(`nobody is at ${address}`);
    const { delayed, delayMax } = this.#network.trouble;
    const random = this.#random;
    const time = (): number =>
      random.within(this.#plan.linkTime) + (random.chance(delayed) ? random.below(delayMax + 1) : 0);
    const [near, far] = SimulatedStream.pair({ now: this.#now, random, time }, [from, node]);
    far.onWritten = (bytes) => this.#acknowledged(bytes);
    if (node.isUp) this.#schedule(0, 'connect', () => node.accept(far));
    else this.#schedule(time(), 'connect', () => near.destroy());
    return near;
  }

  /** The reply to a write names its entry, which must be committed before the reply leaves the node. */
  #acknowledged(bytes: Uint8Array): void {
    const text = readByteString(bytes);
    for (const [, index, term] of text.matchAll(/"index":(\d+),"term":(\d+)/g)) {
      this.#runCheck(() => this.#checkers.writeAcknowledged({ index: Number(index), term: Number(term) }));
    }
  }

  // --- nodes and links

  #nodeOf(id: NodeId): SimulatedNode {
    const node = this.nodes[id - 1];
    if (node === undefined) throw new RangeError(`no node ${id}`);
    return node;
  }

  #start(node: SimulatedNode): void {
    this.#nemesis.beforeStart(node);
    node.start();
    this.#trace(node.id, 'starts', describeLoss(node));
    for (const other of this.nodes) if (other !== node && other.isUp) this.#reconnect(node.id, other.id);
  }

  #nodeDied(node: SimulatedNode, how: Death): void {
    this.#trace(node.id, 'dies', how);
    if (how === 'ioError') this.#count('died of an I/O error');
    for (const other of this.nodes) {
      if (other === node) continue;
      this.#network.breakConnection(node.id, other.id);
      // A process that dies takes its connections down; a machine without power says nothing.
      if (other.isUp && this.#random.chance(how === 'crash' ? 0.2 : 0.8)) this.#tellLost(other, node.id);
    }
    const { life } = node;
    const downTicks = this.#isHealing ? 5 : this.#random.pick([2, 20, 60, 200]);
    this.#schedule(1 + this.#random.below(downTicks * TIME_PER_TICK), 'restart', () => {
      if (node.life === life && !node.isRunning) this.#start(node);
    });
  }

  #retire(node: SimulatedNode): void {
    for (const other of this.nodes) {
      if (other === node) continue;
      this.#network.breakConnection(node.id, other.id);
      if (other.isUp) this.#tellLost(other, node.id);
    }
    this.#network.forget(node.id);
    node.retire();
    this.#trace(node.id, 'retires', '');
  }

  #disconnect(a: NodeId, b: NodeId): void {
    this.#network.breakConnection(a, b);
    this.#tellLost(this.#nodeOf(a), b);
    this.#tellLost(this.#nodeOf(b), a);
  }

  #tellLost(node: SimulatedNode, peer: NodeId): void {
    const { life } = node;
    this.#schedule(1 + this.#random.below(3 * TIME_PER_TICK), 'notice', () => {
      if (node.life !== life) return;
      this.#count('peer lost');
      node.lost(peer);
    });
  }

  /** The two sides notice at different times that they are connected. */
  #reconnect(a: NodeId, b: NodeId): void {
    for (const [node, peer] of [
      [this.#nodeOf(a), b],
      [this.#nodeOf(b), a],
    ] as const) {
      const { life } = node;
      this.#schedule(1 + this.#random.below(5 * TIME_PER_TICK), 'notice', () => {
        if (node.life !== life || !this.#network.passes(a, b) || !this.#network.passes(b, a)) return;
        this.#count('peer connected');
        node.connected(peer);
      });
    }
  }

  #send(message: Message): void {
    this.#count(message.type);
    rulesOfMessage(message, this.#hitRule);
    if (this.#options.tracesMessages) this.#trace(message.from, message.type, describe(message));
    this.#network.send(message);
  }

  // --- healing

  #heal(): void {
    this.#isHealing = true;
    this.#convergence.begin();
    this.#trace(0, 'HEALING', 'no faults from here on');
    this.#nemesis.stop();
    for (const node of this.nodes) {
      node.cancelDeath();
      if (!node.isRunning && node.isDeployed)
        this.#schedule(1 + this.#random.below(5 * TIME_PER_TICK), 'restart', () => {
          if (!node.isRunning && node.isDeployed) this.#start(node);
        });
      for (const other of this.nodes) if (node.id < other.id) this.#reconnect(node.id, other.id);
    }
    this.#workload.finish({ isQuiet: this.#plan.isQuietHealing });
  }

  /** False: whether the history is linearizable could not be decided. */
  #checkEnd(): boolean {
    const { leader } = this.#convergence;
    if (leader === null) throw new Error('the cluster is one, and nobody leads');
    const members = this.#convergence.membersOf(leader.raft.configuration);
    this.#tape?.states(members);
    checkStatesEqual(members);
    const { keyspace } = leader;
    this.#workload.check(keyspace);
    this.#counters.finish((key) => Number(keyspace.get(key)?.value ?? 0));
    for (let at = 0; at < this.#plan.clients.keys; at++) {
      const key = `k${at}`;
      const value = keyspace.get(key)?.value ?? null;
      const read = this.#history.invoke({ process: `final/${key}`, f: 'read', key, value });
      this.#history.finish(read, 'ok');
    }
    return checkLinearizable(this.#history.entries());
  }

  // --- counters, trace and tape

  readonly #count = (what: string): void => {
    this.#counts.set(what, (this.#counts.get(what) ?? 0) + 1);
    rulesOfObservation(what, this.#hitRule);
  };

  readonly #hitRule = (rule: string): void => {
    this.#rules.set(rule, (this.#rules.get(rule) ?? 0) + 1);
  };

  #eventHappened(node: NodeId, event: RaftEvent): void {
    this.#hitRule(event.rule);
    this.#preVoteRetries.observe(node, event);
    if (event.type === 'leaderElected') {
      this.#elections += 1;
      const leader = this.#nodeOf(node);
      if (leader.raft.currentTerm === event.term) this.#checkers.elected(leader, event.votes);
      this.#nemesis.leaderElected(leader);
    }
    this.#nemesis.fullDisks.eventHappened(event);
    if (event.type === 'logTruncated') this.#nemesis.logTruncated(this.#nodeOf(node));
    if (this.#options.trace !== undefined) this.#trace(node, event.type, describe(event));
  }

  #faultHappened(kind: FaultKind, node: NodeId, detail: string): void {
    this.#faults.set(kind, (this.#faults.get(kind) ?? 0) + 1);
    this.#trace(node, `* ${kind}`, detail);
    this.#tape?.fault(kind, detail, node);
  }

  #trace(node: NodeId, what: string, detail: string): void {
    const { trace } = this.#options;
    if (trace === undefined) return;
    trace(traceLine({ step: this.#steps, time: this.#time, node, what, detail }, this.nodes));
  }
}
