import type { NodeId } from '../../../engine/raft/types.ts';

/** Null if the supervisor can replace the log of every member. */
export function refusalToRepair([outsider]: readonly NodeId[]): string | null {
  if (outsider === undefined) return null;
  return `n${outsider} is not managed by this app, so its log cannot be replaced. Stop all nodes and use "quorumlab wal repair" or "quorumlab recover".`;
}

/** Null when the cluster can enter step mode. */
export function refusalToStep([outsider]: readonly NodeId[]): string | null {
  if (outsider === undefined) return null;
  return `n${outsider} is not managed by this app, so its messages cannot be held. Remove it from the cluster first.`;
}
