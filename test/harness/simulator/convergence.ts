// Checks that all nodes agree again after the last fault, and that this does not take too long.
import { members } from '../../../engine/raft/quorum.ts';
import type { Configuration } from '../../../engine/raft/types.ts';
import { Violation } from './checkers/checker.ts';
import type { SimulatedNode } from './node.ts';
import { type SimulationPlan, TIME_PER_TICK } from './plan.ts';
import type { Workload } from './workload.ts';

/** The time that the nodes have to agree after the last fault, in longest election timeouts. */
const HEALING_TIMEOUTS_MAX = 30;

export interface ConvergenceOptions {
  nodes: readonly SimulatedNode[];
  plan: SimulationPlan;
  workload: Workload;
  now: () => number;
}

export class Convergence {
  readonly #options: ConvergenceOptions;
  #healedAt = 0;
  #backlogTicks = 0;

  constructor(options: ConvergenceOptions) {
    this.#options = options;
  }

  /** To be called when the last fault has ended. */
  begin(): void {
    this.#healedAt = this.#options.now();
    this.#backlogTicks = this.#timeForBacklog();
  }

  get elapsedTicks(): number {
    return (this.#options.now() - this.#healedAt) / TIME_PER_TICK;
  }

  /** Throws a Violation when it takes too long. */
  isReached(): boolean {
    const { plan, workload } = this.#options;
    const differs = this.#whatIsMissing();
    if (differs === null) workload.nodesAgree();
    const missing = differs ?? workload.whatIsMissing();
    if (missing === null) return true;
    // Requests that had waited while a disk hung become entries only now.
    this.#backlogTicks = Math.max(this.#backlogTicks, this.#timeForBacklog());
    const timeoutTicks = plan.raft.electionTimeoutTicks[1] + plan.raft.leaderPatienceTicks;
    const { elapsedTicks } = this;
    if (elapsedTicks <= HEALING_TIMEOUTS_MAX * timeoutTicks + this.#backlogTicks) return false;
    const after = `${elapsedTicks.toFixed(0)} ticks after the last fault`;
    throw new Violation('convergence', 'E2', `${after} ${missing}`);
  }

  /** Who leads in the highest term; null when nobody does. */
  get leader(): SimulatedNode | null {
    const leaders = this.#options.nodes.filter((node) => node.isUp && node.raft.role === 'leader');
    return leaders.sort((a, b) => b.raft.currentTerm - a.raft.currentTerm)[0] ?? null;
  }

  membersOf(configuration: Configuration): SimulatedNode[] {
    const ids = new Set(members(configuration));
    return this.#options.nodes.filter(({ id }) => ids.has(id));
  }

  /** The ticks that the slowest node needs to catch up. With small windows, entries are sent one by one. */
  #timeForBacklog(): number {
    const { nodes, plan } = this.#options;
    const last = nodes.map((node) => node.durableLog.lastIndex);
    const entries = Math.max(...last) - Math.min(...last);
    const { linkTime, syncTime, turnTimeMax, raft, limits } = plan;
    const roundTime = 2 * linkTime[1] + syncTime[1] + 3 * turnTimeMax;
    const isNarrow =
      raft.messageBytesMax < 1000 || raft.inflightBytesMax < 1000 || raft.inflightMessagesMax === 1;
    const sending = (entries * roundTime) / (isNarrow ? 1 : 10);
    const unapplied = Math.max(...last) - Math.min(...nodes.map((node) => node.raft.lastApplied));
    // Each entry may need a turn of its own.
    const applying = limits.turns.turnMsMax === 0 ? unapplied * turnTimeMax : 0;
    return (sending + applying) / TIME_PER_TICK;
  }

  /** Why the nodes do not agree yet, or null. */
  #whatIsMissing(): string | null {
    const { leader } = this;
    if (leader === null) return 'nobody leads';
    const { currentTerm, commitIndex, configuration } = leader.raft;
    if (configuration.votersOutgoing.length > 0) return 'members are being changed';
    for (const { id, isUp, raft, log } of this.membersOf(configuration)) {
      if (!isUp) return `n${id} is down`;
      if (raft.isRefetching) return `n${id} misses entries`;
      if (raft.leaderId !== leader.id || raft.currentTerm !== currentTerm)
        return `n${id} does not follow n${leader.id}`;
      if (
        raft.commitIndex !== commitIndex ||
        raft.lastApplied !== commitIndex ||
        log.lastIndex !== commitIndex
      ) {
        return `n${id} is at ${raft.lastApplied}/${raft.commitIndex}/${log.lastIndex}, n${leader.id} has committed ${commitIndex}`;
      }
    }
    return null;
  }
}
