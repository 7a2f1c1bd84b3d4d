// Detects lost writes of any client: each new leader must have the highest entry that an earlier leader reported as
// committed. Unlike the safety checker, it starts again after a loss, and allows for terms that a lying fsync let repeat.

import { reports } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeEvent, NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterItem } from '../model/cluster-view.ts';

export class CommitMark {
  /** The highest entry that a leader has reported as committed. */
  entry: { index: number; term?: number | undefined } | null = null;
  #reportedAt = 0;
  /** The nodes that have started since that report. */
  readonly #restarted = new Set<NodeId>();
  /** A leader of an earlier term is stale. */
  term = 0;

  /** Returns a description of the loss that the item reveals, or null. */
  take(item: ClusterItem): string | null {
    if (item.type === 'event') return this.#takeEvent(item.event);
    return item.type === 'status' && reports(item.status, 'log') ? this.#takeStatus(item.status) : null;
  }

  #takeEvent({ nodeId, at, event }: NodeEvent): string | null {
    if (this.entry === null || at <= this.#reportedAt) return null;
    if (event.type === 'started') this.#restarted.add(nodeId);
    if (event.type !== 'leaderElected' || event.firstIndex === undefined) return null;
    // Delayed votes can elect a leader of an old term, which need not have the later entries.
    if (event.term < this.term && !this.#restarted.has(nodeId)) return null;
    this.term = event.term;
    return event.firstIndex <= this.entry.index ? this.#lose(nodeId) : null;
  }

  #takeStatus(status: NodeStatus): string | null {
    const { role, currentTerm, commitIndex } = status.raft;
    if (role !== 'leader' || currentTerm < this.term) return null;
    this.term = currentTerm;
    if (this.entry !== null && lacks(status, this.entry)) return this.#lose(status.nodeId);
    if (commitIndex > (this.entry?.index ?? 0)) {
      this.entry = { index: commitIndex, term: termAt(status, commitIndex) };
      this.#reportedAt = status.at;
      this.#restarted.clear();
    }
    return null;
  }

  #lose(leader: NodeId): string {
    const index = this.entry?.index;
    this.entry = null;
    return `entry ${index} was committed, but n${leader} became the leader without it`;
  }
}

/** Whether the node's log ends before the entry or has another one in its place. */
export function lacks(status: NodeStatus, { index, term }: NonNullable<CommitMark['entry']>): boolean {
  const found = termAt(status, index);
  return status.raft.lastIndex < index || Boolean(term && found && term !== found);
}

export function termAt({ raft }: NodeStatus, index: number): number | undefined {
  return raft.logTerms.findLast(([first]) => first <= index)?.[1];
}
