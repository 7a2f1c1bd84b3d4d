// Incremental checks of Raft's safety properties for the search. The sandbox's own checkers confirm each finding.

import type { Entry, NodeId } from '../../../engine/raft/types.ts';
import type { Harm, SearchViolation } from './types.ts';

export interface CheckedNode {
  readonly id: NodeId;
  term: number;
  log: readonly Entry[];
  commitIndex: number;
}

export class SafetyCheck {
  /** The first violation. */
  violation: SearchViolation | null = null;
  /** The first harm. */
  harm: Harm | null = null;
  /** The first node that applied an entry at each index. */
  readonly applied: { entry: Entry; nodeId: NodeId }[] = [];
  readonly #leaderByTerm: NodeId[] = [];
  readonly #committed: { entry: Entry; inTerm: number }[] = [];

  checkLeader({ id, term, log }: CheckedNode): void {
    this.#leaderByTerm[term] ??= id;
    if (this.#leaderByTerm[term] !== id) this.violation ??= 'oneLeaderATerm';
    if (this.#committed.some(({ entry, inTerm }, at) => inTerm < term && log[at] !== entry))
      this.violation ??= 'committedEntryLost';
  }

  /** Nodes share entry objects, so equal entries are identical. */
  checkLog({ log }: CheckedNode, before: readonly Entry[], nodes: readonly CheckedNode[]): void {
    if (this.#committed.some(({ entry }, at) => before[at] === entry && (log[at] ?? entry) !== entry))
      this.harm ??= 'overwritten';
    for (const { log: other } of nodes) {
      for (let at = Math.min(log.length, other.length) - 1; at > 0; at--) {
        if (log[at] === other[at] && log[at - 1] !== other[at - 1]) this.violation ??= 'logsMatch';
      }
    }
  }

  checkApplied(nodeId: NodeId, entry: Entry): void {
    this.applied[entry.index] ??= { entry, nodeId };
    const first = this.applied[entry.index];
    if (first?.entry !== entry && first?.nodeId !== nodeId) this.harm ??= 'appliedDifferently';
  }

  checkCommitted({ term, log, commitIndex }: CheckedNode): void {
    for (let at = 0; at < commitIndex; at++) {
      const entry = log[at];
      if (entry !== undefined) this.#committed[at] ??= { entry, inTerm: term };
      if (entry === undefined || this.#committed[at]?.entry !== entry)
        this.violation ??= 'committedEntryLost';
    }
  }

  /** A read is stale if a write that started after `returned` was acknowledged completed before the read started. */
  checkRead(returned: Write | null, completed: Write | null): void {
    if (completed !== null && (returned?.acknowledgedAt ?? 0) < completed.startedAt)
      this.violation ??= 'linearizable';
  }
}

/** The entry of `set x VALUE`. Times are positions in the trace; `acknowledgedAt` is infinite until the reply. */
export interface Write extends Entry {
  value: number;
  startedAt: number;
  acknowledgedAt: number;
}

export function isWrite(entry: Entry): entry is Write {
  return 'value' in entry;
}
