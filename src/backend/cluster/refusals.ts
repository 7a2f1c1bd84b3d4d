// The conditions under which the supervisor refuses to repair the logs or to enter step mode.
import type { ClusterEngine } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeId } from '../../../engine/raft/types.ts';

/** Null if the supervisor can replace the log of every member. */
export function refusalToRepair(engine: ClusterEngine, [outsider]: readonly NodeId[]): string | null {
  if (engine !== 'quorumlab') return 'Repair needs Quorumlab nodes. Run "reset --keep" to start over.';
  if (outsider === undefined) return null;
  return `n${outsider} is not managed by this app, so its log cannot be replaced. Stop all nodes and use "quorumlab wal repair" or "quorumlab recover".`;
}

/** Null when the cluster can enter step mode. */
export function refusalToStep(engine: ClusterEngine, [outsider]: readonly NodeId[]): string | null {
  if (engine !== 'quorumlab')
    return 'Step mode needs Quorumlab nodes. Run "sandbox" to step through a temporary cluster.';
  if (outsider === undefined) return null;
  return `n${outsider} is not managed by this app, so its messages cannot be held. Remove it from the cluster first.`;
}
