// Tells which items of a batch can wait for a later frame.
import type { ClusterItem, ClusterView } from '../analysis/model/cluster-view.ts';

/** Batches that only advance counters are drawn at most once in this time, because each update costs a layout and a paint. */
export const ROUTINE_MS = 250;

/** Whether the item only advances counters. Changes of role arrive as events, and a running election timer is not routine. */
export function isRoutine(item: ClusterItem, view: ClusterView | null): boolean {
  switch (item.type) {
    case 'status': {
      const { role, electionElapsedMs, electionTimeoutMs } = item.status.raft;
      return role === 'leader' || electionElapsedMs * 2 < electionTimeoutMs;
    }
    case 'workload':
      return (
        item.workload.running &&
        view?.workload.running === true &&
        item.workload.route?.nodeId === view.workload.route?.nodeId
      );
    case 'judgement':
      return item.judgement.broken === null;
    default:
      return item.type === 'sample' || item.type === 'operations';
  }
}
