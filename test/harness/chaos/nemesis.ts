// Makes the faults of the schedule happen: chooses the nodes for each, leaves out those that the budget does not allow, ends
// them in time, and heals everything at the end. (Jepsen calls such a process a nemesis.)
import { setTimeout as sleep } from 'node:timers/promises';
import { isNamedDiskFault, type NamedDiskFault } from '../../../engine/protocol/control/faults.ts';
import { FaultBudget } from './budget.ts';
import type { ChaosCluster } from './chaos-cluster.ts';
import type { ChaosNode } from './chaos-node.ts';
import { describeFault } from './fault-kinds.ts';
import { diskPart, linkParts } from './fault-parts.ts';
import type { PlannedFault } from './schedule.ts';
import { TemporaryMember } from './temporary-member.ts';

/** A fault that has happened, for the report. */
export interface FaultMark {
  number: number;
  kind: PlannedFault['kind'];
  /** `n2`, or `n1 n2 n3`. */
  target: string;
  fromMs: number;
  /** Null while it is in force. */
  untilMs: number | null;
  detail: string;
}

export interface NemesisOptions {
  cluster: ChaosCluster;
  schedule: readonly PlannedFault[];
  now: () => number;
  /** A fault could not be made or ended, for example because a node does not start. */
  onTrouble: (message: string) => void;
  /** To be called when a fault begins, and again when it is over. */
  onFault: (mark: FaultMark) => void;
}

/** A flapping link changes after 40 to 400 ms. */
const FLAP_MS = [40, 400] as const;
/** Long enough for clients to have writes under way on the slow disks. */
const SLOW_BEFORE_CUT_MS = 250;
/** A process that has just failed on the bad disk needs a moment to end. */
const CROSSING_MS = 100;
const SNAPSHOT_HEAD_START_MS_MAX = 10;
/** Long enough for the node to report its term while its disk is full. */
const FULL_BEFORE_ELECTION_MS = 200;

export class Nemesis {
  readonly budget: FaultBudget;
  readonly marks: FaultMark[] = [];
  /** How many faults of each kind were left out, because of the budget or because no node was suitable. */
  readonly withheld = new Map<string, number>();
  readonly #options: NemesisOptions;
  readonly #healing = new AbortController();
  /** For each node, the numbers of the faults for which it is down. It is started when the last of them is over. */
  readonly #downFor = new Map<number, Set<number>>();
  /** The same for nodes that are paused. */
  readonly #pausedFor = new Map<number, Set<number>>();
  /** For each node that has lost data, the index up to which it must have everything again. */
  readonly #missing = new Map<number, number>();
  #running = new Set<Promise<void>>();

  constructor(options: NemesisOptions) {
    this.#options = options;
    this.budget = new FaultBudget(() => options.cluster.ids);
  }

  /** Resolves when the last fault has begun, or when `heal` was called. */
  async run(): Promise<void> {
    const { schedule, now } = this.#options;
    const beganAtMs = now();
    for (const fault of schedule) {
      await this.#wait(beganAtMs + fault.atMs - now());
      if (this.#healing.signal.aborted) return;
      const task = this.#carryOut(fault).catch((error: unknown) => {
        this.#options.onTrouble(
          `${fault.kind} (${fault.number}): ${error instanceof Error ? error.message : error}`,
        );
      });
      this.#running.add(task);
      void task.then(() => this.#running.delete(task));
    }
  }

  /** Ends all faults. Resolves when all nodes are up. */
  async heal(): Promise<void> {
    this.#healing.abort();
    await Promise.all(this.#running);
    for (const node of this.#options.cluster.nodes) {
      node.resume();
      if (!node.isRunning) await this.#start(node);
    }
  }

  /** To be called often: notes which nodes have their data back, and starts nodes that a past fault has ended. */
  watch(): void {
    for (const [id, index] of this.#missing) {
      const { status, isActive } = this.#options.cluster.node(id);
      const raft = status?.raft;
      if (!isActive || raft === undefined || raft.refetching !== null || raft.lastApplied < index) continue;
      if (status?.alarms.includes('refetching')) continue;
      this.#missing.delete(id);
      this.budget.recovered(id);
    }
    for (const node of this.#options.cluster.nodes) {
      if (node.isRunning || this.#healing.signal.aborted || faultsOf(this.#downFor, node.id).size > 0)
        continue;
      this.#start(node).catch((error: unknown) => this.#options.onTrouble(String(error)));
    }
  }

  // --- one fault

  async #carryOut(fault: PlannedFault): Promise<void> {
    const { onFault, now } = this.#options;
    const victims = this.#choose(fault);
    const { cost } = describeFault(fault.kind);
    const nodes = victims.map(({ id }) => id);
    const refusal = victims.length === 0 ? 'nobody fits' : this.budget.refuses({ cost, nodes });
    if (refusal !== null) {
      this.withheld.set(fault.kind, (this.withheld.get(fault.kind) ?? 0) + 1);
      return;
    }
    const target = nodes.map((id) => `n${id}`).join(' ');
    const mark: FaultMark = {
      number: fault.number,
      kind: fault.kind,
      target,
      fromMs: now(),
      untilMs: null,
      detail: '',
    };
    this.marks.push(mark);
    onFault(mark);
    this.budget.begin(fault.number, { cost, nodes });
    try {
      await this.#happen(fault, victims, mark);
    } finally {
      this.budget.end(fault.number);
      mark.untilMs = now();
      onFault(mark);
    }
  }

  /** Chooses the nodes that the fault affects. None when no node is suitable now. */
  #choose(fault: PlannedFault): readonly ChaosNode[] {
    const { cluster } = this.#options;
    if (['killAll', 'powerCutAll', 'shatter'].includes(fault.kind)) return cluster.nodes;
    const { leader } = cluster;
    const fitting = cluster.nodes.filter((node) => node.isActive);
    if (fault.kind === 'transfer') return leader === null ? [] : [leader];
    if (fault.kind === 'member') {
      const added = this.budget.damaged.size > 0 ? null : cluster.add();
      return added === null ? [] : [added];
    }
    const followers = fitting.filter((node) => node !== leader);
    if (fault.kind === 'wipe') return pickOf(followers, fault.pick);
    if (fault.leader && leader !== null) return [leader];
    return pickOf(fitting, fault.pick);
  }

  async #happen(fault: PlannedFault, victims: readonly ChaosNode[], mark: FaultMark): Promise<void> {
    const { cluster } = this.#options;
    const [victim] = victims;
    if (victim === undefined) return;
    if (isNamedDiskFault(fault.kind)) return await this.#breakDisk(fault, fault.kind, victim);
    switch (fault.kind) {
      case 'kill':
      case 'killAll':
        return await this.#takeDown(fault, victims, (node) => node.kill());
      case 'stop':
        return await this.#takeDown(fault, victims, (node) => node.stop());
      case 'powerCut':
      case 'powerCutAll':
        await this.#slowDown(fault, victims);
        return await this.#takeDown(fault, victims, (node) => node.powerCut(fault.seed + node.id));
      case 'pause':
        return await this.#pause(fault, victim);
      case 'corrupt':
      case 'wipe':
        return await this.#damage(fault, victim, mark);
      case 'snapshot':
        victim.act({ kind: 'snapshot' });
        return;
      case 'transfer':
        victim.act({ kind: 'stepDown' });
        return;
      case 'fullDiskSnapshot':
        return await this.#fillDuringSnapshot(fault, victim);
      case 'fullDiskElection':
        return await this.#fillDuringElection(fault, victim);
      case 'member':
        return await this.#addTemporaryMember(fault, victim);
      case 'flap':
        return await this.#flap(fault, victim);
      default:
        cluster.setParts(fault.number, linkParts(fault, victim.id, cluster.ids));
        await this.#wait(fault.durationMs);
        cluster.setParts(fault.number, []);
    }
  }

  /** A power cut between two syncs would lose nothing. With slow disks it mostly comes in the middle of one. */
  async #slowDown(fault: PlannedFault, victims: readonly ChaosNode[]): Promise<void> {
    const { cluster } = this.#options;
    cluster.setParts(
      fault.number,
      victims.map(({ id }) => diskPart(fault, 'sync-delay', id)),
    );
    await this.#wait(SLOW_BEFORE_CUT_MS);
    cluster.forgetParts(fault.number);
  }

  async #takeDown(
    fault: PlannedFault,
    victims: readonly ChaosNode[],
    how: (node: ChaosNode) => Promise<void>,
  ): Promise<void> {
    for (const { id } of victims) faultsOf(this.#downFor, id).add(fault.number);
    await Promise.all(victims.map(how));
    await this.#wait(fault.durationMs);
    await Promise.all(victims.map((node) => this.#release(fault, node)));
  }

  /** The fault no longer keeps the node down. Starts it, unless another one does. */
  async #release(fault: PlannedFault, node: ChaosNode): Promise<void> {
    const reasons = faultsOf(this.#downFor, node.id);
    reasons.delete(fault.number);
    if (reasons.size === 0) await this.#start(node);
  }

  /** Does nothing while a fault keeps the node down. */
  async #start(node: ChaosNode): Promise<void> {
    if (!node.isRetired && faultsOf(this.#downFor, node.id).size === 0) await node.start();
  }

  async #pause(fault: PlannedFault, node: ChaosNode): Promise<void> {
    const reasons = faultsOf(this.#pausedFor, node.id);
    reasons.add(fault.number);
    node.pause();
    await this.#wait(fault.durationMs);
    reasons.delete(fault.number);
    if (reasons.size === 0) node.resume();
  }

  async #damage(fault: PlannedFault, node: ChaosNode, mark: FaultMark): Promise<void> {
    const reasons = faultsOf(this.#downFor, node.id);
    reasons.add(fault.number);
    this.#missing.set(node.id, Number.POSITIVE_INFINITY);
    await node.kill();
    if (fault.kind === 'wipe') node.wipe();
    else mark.detail = await node.corrupt(fault.seed);
    await this.#wait(fault.durationMs);
    await this.#release(fault, node);
    // Every write that was acknowledged with this node's help is committed by now.
    this.#missing.set(node.id, this.#options.cluster.commitIndex);
  }

  async #addTemporaryMember(fault: PlannedFault, node: ChaosNode): Promise<void> {
    const member = new TemporaryMember(this.#options.cluster, node);
    try {
      await member.join();
      await this.#wait(fault.durationMs);
      await member.leave();
    } finally {
      member.close();
      this.#missing.delete(node.id);
      this.budget.recovered(node.id);
    }
  }

  async #flap(fault: PlannedFault, node: ChaosNode): Promise<void> {
    const { cluster, now } = this.#options;
    const untilMs = now() + fault.durationMs;
    const cut = linkParts(fault, node.id, cluster.ids);
    const stepMs = FLAP_MS[0] + fault.intensity * (FLAP_MS[1] - FLAP_MS[0]);
    for (let isCut = true; now() < untilMs && !this.#healing.signal.aborted; isCut = !isCut) {
      cluster.setParts(fault.number, isCut ? cut : []);
      await this.#wait(stepMs);
    }
    cluster.setParts(fault.number, []);
  }

  /** Half of these faults fill the disk before the snapshot begins, and the others a few milliseconds after. */
  async #fillDuringSnapshot(fault: PlannedFault, node: ChaosNode): Promise<void> {
    const isFullFirst = fault.intensity < 0.5;
    if (!isFullFirst) {
      node.act({ kind: 'snapshot' });
      await this.#wait((fault.intensity - 0.5) * 2 * SNAPSHOT_HEAD_START_MS_MAX);
    }
    const full = this.#breakDisk(fault, 'disk-full', node);
    if (isFullFirst) node.act({ kind: 'snapshot' });
    await full;
  }

  async #fillDuringElection(fault: PlannedFault, node: ChaosNode): Promise<void> {
    const transfer = async (): Promise<void> => {
      await this.#wait(FULL_BEFORE_ELECTION_MS);
      this.#options.cluster.leader?.act({ kind: 'stepDown' });
    };
    await Promise.all([this.#breakDisk(fault, 'disk-full', node), transfer()]);
  }

  /** A node that ends by it is started again when the fault is over. */
  async #breakDisk(fault: PlannedFault, name: NamedDiskFault, node: ChaosNode): Promise<void> {
    const { cluster } = this.#options;
    const reasons = faultsOf(this.#downFor, node.id);
    reasons.add(fault.number);
    cluster.setParts(fault.number, [diskPart(fault, name, node.id)]);
    await this.#wait(fault.durationMs);
    cluster.setParts(fault.number, []);
    await sleep(CROSSING_MS);
    await this.#release(fault, node);
  }

  /** Ends early when `heal` is called. */
  async #wait(ms: number): Promise<void> {
    if (ms <= 0) return;
    await sleep(ms, undefined, { signal: this.#healing.signal }).catch(() => {});
  }
}

function faultsOf(map: Map<number, Set<number>>, id: number): Set<number> {
  let reasons = map.get(id);
  if (reasons === undefined) {
    reasons = new Set();
    map.set(id, reasons);
  }
  return reasons;
}

function pickOf(nodes: readonly ChaosNode[], pick: number): readonly ChaosNode[] {
  const picked = nodes[Math.floor(pick * nodes.length)];
  return picked === undefined ? [] : [picked];
}
