// The node to which a command applies.

import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView, NodeView } from '../../analysis/model/cluster-view.ts';
import { latestClaimant } from '../../analysis/model/leader.ts';
import { isResponsive } from '../../analysis/model/process-state.ts';

/** One node, or the leader or a follower at the moment in which the command is carried out. */
export type NodeTarget = { kind: 'node'; nodeId: NodeId } | { kind: 'leader' | 'follower' };

/** Returns the node that the target means now. Among followers, a responsive node is preferred, and then a managed one. */
export function findTarget(view: Pick<ClusterView, 'nodes'>, target: NodeTarget): NodeView | undefined {
  if (target.kind === 'node') return view.nodes.find(({ process }) => process.nodeId === target.nodeId);
  const leader = latestClaimant(view) ?? undefined;
  if (target.kind === 'leader') return leader;
  const followers = view.nodes.filter((node) => node !== leader && node.process.state === 'running');
  const responsive = followers.filter(isResponsive);
  return responsive.find(({ process }) => !process.isElsewhere) ?? responsive[0] ?? followers[0];
}
