// Computes the cells of a sandbox's large logs.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../../analysis/model/leader.ts';
import { type RiskKind, riskAt } from '../../../drawings/logs/durability.ts';
import { type Logs, termAt } from '../../../drawings/logs/node-logs.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { stateText } from '../../model/text/state-text.ts';
import { riskText } from './entry-text.ts';

/** Bounds the cost of drawing. The ruler then starts at a later index. */
const ENTRIES_SHOWN_MAX = 200;

export interface LargeCell {
  index: number;
  /** 0 if the node does not report it. */
  term: number;
  /** Empty if the command is unknown. */
  command: string;
  /** The entry is at or below this node's own commit index. */
  isCommitted: boolean;
  risk: RiskKind | undefined;
  /** The text for screen readers and the tooltip. */
  description: string;
}

export interface LargeRow {
  nodeId: NodeId;
  isLeader: boolean;
  isDown: boolean;
  /** The last index that is only in the snapshot, or 0. */
  compactedIndex: number;
  /** The values in the snapshot, or null if they are unknown. */
  snapshotValues: string | null;
  cells: readonly LargeCell[];
  /** What the leader with the highest term knows about this node. */
  progress: { matchIndex: number; nextIndex: number } | undefined;
}

export interface LargeRows {
  firstIndex: number;
  /** The last index that has an entry or a marker. */
  lastIndex: number;
  leaderId: NodeId | undefined;
  rows: readonly LargeRow[];
}

export function largeRowsOf(view: ClusterView, logs: Logs): LargeRows {
  const leader = leaderOf(view)?.status;
  const lastEntry = Math.max(0, ...logs.nodes.map(({ lastIndex }) => lastIndex));
  const firstIndex = Math.max(1, lastEntry - ENTRIES_SHOWN_MAX + 1);
  const rows = view.nodes.map(({ process: { nodeId }, status, lastWords }): LargeRow => {
    const log = logs.nodes.find((each) => each.nodeId === nodeId);
    const commitIndex = (status ?? lastWords)?.raft.commitIndex ?? 0;
    const { entries = [], snapshotState } = view.step?.logs?.find((each) => each.nodeId === nodeId) ?? {};
    const cells: LargeCell[] = [];
    for (let index = Math.max(firstIndex, log?.firstIndex ?? 1); log && index <= log.lastIndex; index++) {
      const entry = entries.find((each) => each.index === index);
      const term = entry?.term ?? termAt(log, index) ?? 0;
      const command = entry?.command ?? '';
      const isCommitted = index <= commitIndex;
      const risk = riskAt(log, index);
      const facts = [
        term === 0 ? 'term unknown' : `term ${term}`,
        command,
        isCommitted ? 'committed' : 'not known to be committed',
        risk === undefined ? '' : riskText(risk, log),
      ];
      const description = `${nodeName(nodeId)}, entry ${index}: ${facts.filter(Boolean).join(', ')}`;
      cells.push({ index, term, command, isCommitted, risk, description });
    }
    const isLeader = status?.raft.role === 'leader';
    return {
      nodeId,
      isLeader,
      isDown: log?.isDead ?? status === null,
      compactedIndex: (log?.firstIndex ?? 1) - 1,
      snapshotValues: stateText(snapshotState),
      cells,
      progress: nodeId === leader?.nodeId ? undefined : leader?.raft.progress.find(({ id }) => id === nodeId),
    };
  });
  const lastIndex = Math.max(lastEntry, ...rows.map(({ progress }) => progress?.nextIndex ?? 0));
  return { firstIndex, lastIndex, leaderId: leader?.nodeId, rows };
}
