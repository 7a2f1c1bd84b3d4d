// The conditions under which the supervisor refuses to wipe a node, to repair the logs or to enter step mode.
import type { ClusterFolder } from '../../../engine/cluster/local/cluster-host.ts';
import type { ManagedNode } from '../../../engine/cluster/local/managed-node.ts';
import type { ClusterEngine } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { DamageTracker } from './damage-tracker.ts';

interface WipeContext {
  nodes: readonly ManagedNode[];
  beingWiped: ReadonlySet<ManagedNode>;
  voters: DamageTracker;
  folder: ClusterFolder;
}

/** Throws unless a majority keeps its data when `node` is wiped. */
export function othersMustRemember(
  node: ManagedNode,
  { nodes, beingWiped, voters, folder }: WipeContext,
): void {
  // One that was never taken in has nothing to remember, and will never catch up.
  const members = nodes.filter((other) => other !== node && !voters.isOutside(other.nodeId));
  const forgetful = members.filter((other) => beingWiped.has(other) || !folder.hasMemory(other.nodeId));
  if (forgetful.length === 0) {
    const nodeIds = nodes.map(({ nodeId }) => nodeId);
    if (voters.canDoWithout(node.nodeId, nodeIds)) return;
    throw new Error(
      `Cannot wipe ${node.name}: no majority with intact data would remain, and the cluster would be permanently unavailable. Add a voter first, restart damaged nodes and let them catch up, or reset the cluster.`,
    );
  }
  throw new Error(
    `Cannot wipe ${node.name} while ${forgetful.map(({ name }) => name).join(' and ')} ${forgetful.length === 1 ? 'is' : 'are'} recovering lost data: no majority would ` +
      'have the acknowledged writes. Wait for the recovery to complete, or reset the cluster.',
  );
}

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
