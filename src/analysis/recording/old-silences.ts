// Sets `silentSince` in recordings from before it existed. It is part of upgrade.ts.
import { reports } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';

/** A node whose status is this much older than another node's has stopped reporting. A live cluster observes that sooner. */
const SILENT_MS = 5000;

/** Returns the running processes that `status` shows to have become silent, or to have reported again. */
export function changedSilences(
  status: NodeStatus,
  statuses: ReadonlyMap<NodeId, NodeStatus>,
  processes: Iterable<ProcessView>,
): ProcessView[] {
  if (!reports(status, 'time')) return [];
  return [...processes].flatMap(({ silentSince, ...process }) => {
    const last = statuses.get(process.nodeId);
    if (process.state !== 'running' || last === undefined) return [];
    if (silentSince !== undefined) return last.at - silentSince > SILENT_MS ? process : [];
    const since = Math.max(last.at, process.at);
    return status.at - since > SILENT_MS && isMissedBy(status, last)
      ? { ...process, silentSince: since }
      : [];
  });
}

/** Whether the reporting node has lost contact with the node whose last status is `last`. */
function isMissedBy({ raft, alarms }: NodeStatus, last: NodeStatus): boolean {
  if (raft.role === 'leader')
    return raft.progress.some(({ id, recentActive }) => id === last.nodeId && !recentActive);
  return last.raft.role === 'leader' && alarms.includes('noQuorum');
}
