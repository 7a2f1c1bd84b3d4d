// A whole cluster with its clients and its faults on one thread. One seed decides everything: the same plan gives
// the same run, event by event. First a phase in which anything goes wrong, then one in which all must heal.
// Some plans then run the operator's procedures on a second cluster; see procedures/operator.ts.

import { Random } from '../../../engine/platform/random.ts';
import { readByteString } from '../../../engine/protocol/bytes/byte-string.ts';
import type { Message, NodeId, RaftEvent } from '../../../engine/raft/types.ts';
import { EventQueue } from '../../../src/sandbox/memory/event-queue.ts';
import { type Holder, SimulatedStream } from '../../../src/sandbox/memory/stream.ts';
import { TIME_PER_MS } from '../../../src/sandbox/memory/world.ts';
import { type ClusterView, Violation } from './checkers/checker.ts';
import { CheckerSet } from './checkers/checker-set.ts';
import { CounterChecker } from './checkers/counters.ts';
import { checkLinearizable, checkStatesEqual } from './checkers/final-state.ts';
import { Connections } from './connections.ts';
import { Convergence } from './convergence.ts';
import { type FoundViolation, violationOf } from './found-violation.ts';
import { HistoryRecorder } from './history.ts';
import { MembersOperator } from './members-operator.ts';
import { Nemesis } from './nemesis.ts';
import { Network } from './network.ts';
import { type Death, type NodeWorld, SimulatedNode } from './node.ts';
import { clientAddressOf } from './node-settings.ts';
import { CLOCK_BEGIN, CLOCK_SPREAD, type FaultKind, type SimulationPlan, TIME_PER_TICK } from './plan.ts';
import { PreVoteRetries } from './pre-vote-retries.ts';
import { runProcedures } from './procedures/operator.ts';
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

export async function simulate(
  plan: SimulationPlan,
  settle: Settle,
  options: SimulationOptions = {},
): Promise<SimulationResult> {
  const result = await new Simulation(plan, settle, options).run();
  if (result.violation !== null || plan.procedures.length === 0) return result;
  const { violation, steps, counts } = await runProcedures(plan, settle, options.trace);
  return {
    ...result,
    violation,
    steps: result.steps + steps,
    counts: new Map([...result.counts, ...counts]),
  };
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
  readonly #connections: Connections;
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
        deliver: (message) => this.#connections.nodeOf(message.to).receive(message),
        count: this.#count,
        told: options.tape && ((...message) => this.#tape?.message(...message)),
      },
      random.fork('network'),
    );
    this.nodes = this.#createNodes(random);
    this.#tape = tapeOf(options.tape, { seed: plan.seed, now: this.#now, nodes: this.nodes });
    const world = { now: this.#now, schedule: this.#schedule, nodes: this.nodes, network: this.#network };
    this.#connections = new Connections({ ...world, count: this.#count }, this.#random);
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
        disconnect: (a, b) => this.#connections.disconnect(a, b),
        reconnect: (a, b) => this.#connections.reconnect(a, b),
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
      // Simulated disks keep what they have synced, and only the procedures restore old files.
      diverged: ({ id }) => {
        throw new Violation('histories', 'L12', `n${id} differs from its leader`);
      },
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
      violation = violationOf(error, this.#steps, this.#time);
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

  #start(node: SimulatedNode): void {
    this.#nemesis.beforeStart(node);
    node.start();
    this.#trace(node.id, 'starts', describeLoss(node));
    this.#connections.nodeStarted(node);
  }

  #nodeDied(node: SimulatedNode, how: Death): void {
    this.#trace(node.id, 'dies', how);
    if (how === 'ioError') this.#count('died of an I/O error');
    this.#connections.nodeStopped(node, how);
    const { life } = node;
    const downTicks = this.#isHealing ? 5 : this.#random.pick([2, 20, 60, 200]);
    this.#schedule(1 + this.#random.below(downTicks * TIME_PER_TICK), 'restart', () => {
      if (node.life === life && !node.isRunning) this.#start(node);
    });
  }

  #retire(node: SimulatedNode): void {
    this.#connections.nodeStopped(node, null);
    this.#network.forget(node.id);
    node.retire();
    this.#trace(node.id, 'retires', '');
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
      for (const other of this.nodes) if (node.id < other.id) this.#connections.reconnect(node.id, other.id);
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
      const leader = this.#connections.nodeOf(node);
      if (leader.raft.currentTerm === event.term) this.#checkers.elected(leader, event.votes);
      this.#nemesis.leaderElected(leader);
    }
    this.#nemesis.fullDisks.eventHappened(event);
    if (event.type === 'logTruncated') this.#nemesis.logTruncated(this.#connections.nodeOf(node));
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
