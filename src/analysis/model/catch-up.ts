// Predicts whether a node that is down would catch up from the leader's log or need its snapshot, if it started now.
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { WIPED } from '../../../engine/protocol/control/process-view.ts';
import type { RecoveryReport, RecoveryStep } from '../../../engine/protocol/control/recovery-report.ts';
import { needsSnapshot } from '../../../engine/raft/needs-snapshot.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView, NodeView } from './cluster-view.ts';
import { leaderOf } from './leader.ts';
import { isDown } from './process-state.ts';

export interface CatchUpForecast {
  nodeId: NodeId;
  leaderId: NodeId;
  /** `unknown`: the reports do not show whether the node has the entry at `compactedIndex`. */
  source: 'log' | 'snapshot' | 'unknown';
  /** The last index that the leader has discarded from its log, or 0. */
  compactedIndex: number;
}

/** What is known about the log of a node that is down. */
interface Evidence {
  node: NodeView;
  /** The last index that the node acknowledged to the current leader. */
  matchIndex: number;
  /** The last index that a start will find, or null if the files were not read. */
  storedIndex: number | null;
}

/**
 * Returns null unless the node is down and a leader would replicate to it. `files` is the prediction of its next start,
 * which also shows lost entries, and those that it stored after its last report.
 */
export function forecastCatchUp(
  view: Pick<ClusterView, 'nodes'>,
  nodeId: NodeId,
  files: RecoveryReport | null = null,
): CatchUpForecast | null {
  const node = view.nodes.find(({ process }) => process.nodeId === nodeId);
  const leader = leaderOf(view)?.status;
  const progress = leader?.raft.progress.find(({ id }) => id === nodeId);
  if (!node || !isDown(node) || !leader?.compaction || !progress) return null;
  const { state, damage, exit } = node.process;
  if (files?.outcome === 'failed' || damage?.cause === 'diverged') return null;
  if (state === 'unreachable' && progress.recentActive) return null;

  const { matchIndex } = progress;
  const storedIndex = exit?.reason === WIPED ? 0 : files && lastIndexAfter(files.steps);
  const evidence = { node, matchIndex, storedIndex };
  const compactedIndex = leader.raft.lastIncludedIndex;
  const common = { nodeId, leaderId: leader.nodeId, compactedIndex };
  // A new connection discards what was in flight.
  const nextIndex = progress.state === 'replicate' ? matchIndex + 1 : progress.nextIndex;
  if (needsSnapshot(leader.raft, nextIndex)) {
    // The node installs the snapshot unless it has its last entry. Raft paper, Figure 13, rule 6.
    const [newest] = leader.disk.snapshots;
    return { ...common, source: newest && hasEntry(evidence, newest) ? 'log' : 'snapshot' };
  }
  // Rejections lower `nextIndex` until the logs match, so the entry before the leader's log decides.
  const matches = hasEntry(evidence, { index: compactedIndex, term: leader.compaction.lastIncludedTerm });
  return { ...common, source: matches === null ? 'unknown' : matches ? 'log' : 'snapshot' };
}

/** Returns the forecasts of the nodes that will need a snapshot, as far as the reports show. */
export function snapshotNeeds(view: Pick<ClusterView, 'nodes'>): CatchUpForecast[] {
  return view.nodes
    .flatMap(({ process }) => forecastCatchUp(view, process.nodeId) ?? [])
    .filter(({ source }) => source === 'snapshot');
}

function lastIndexAfter(steps: readonly RecoveryStep[]): number {
  const snapshot = steps.find((step) => step.kind === 'loadSnapshot');
  return steps.find((step) => step.kind === 'readLog')?.entries?.to ?? snapshot?.index ?? 0;
}

/** Returns whether the node will start with this committed entry, or null if that is unknown. */
function hasEntry(evidence: Evidence, { index, term }: { index: number; term: number }): boolean | null {
  const { node, matchIndex, storedIndex } = evidence;
  if (index === 0) return true;
  if (storedIndex !== null && index > storedIndex) return false;
  const isSame = index <= matchIndex || (node.lastWords && isSameEntry(node.lastWords, index, term));
  if (isSame !== true || storedIndex !== null) return isSame;
  const syncedIndex = Math.max(matchIndex, node.lastWords?.disk.syncedIndex ?? 0);
  return index <= syncedIndex && node.process.damage === undefined ? true : null;
}

/** Returns whether the node's entry at `index`, if it has one, is the committed entry of `term`. Null if unknown. */
function isSameEntry({ raft }: NodeStatus, index: number, term: number): boolean | null {
  if (index <= raft.commitIndex) return true;
  if (index <= raft.lastIndex) {
    const run = raft.logTerms.findLast(([firstIndex]) => firstIndex <= index);
    return run === undefined ? null : run[1] === term;
  }
  // A node reports a new term immediately, so any later entry came from the leader of this term.
  return term < raft.currentTerm ? null : term === raft.currentTerm;
}
