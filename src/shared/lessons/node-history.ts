// Who leads, who led before, and which node was added last, from pictures of a cluster in their order.

import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { latestClaimant } from '../../analysis/model/leader.ts';

export class NodeHistory {
  /** Who leads, or led last. Null before the first leader. */
  leader: NodeId | null = null;
  /** The leader before `leader`. If there was none, it is `leader` itself while no node leads. */
  former: NodeId | null = null;
  /** Without one that was added, the highest id. */
  newest: NodeId | null = null;
  #nodeIds: readonly NodeId[] = [];

  copy(): NodeHistory {
    const copy: NodeHistory = Object.assign(new NodeHistory(), this);
    copy.#nodeIds = this.#nodeIds;
    return copy;
  }

  observe(view: Pick<ClusterView, 'nodes'>): void {
    const leader = latestClaimant(view)?.process.nodeId;
    if (leader === undefined) this.former ??= this.leader;
    else if (leader !== this.leader) [this.former, this.leader] = [this.leader, leader];
    else if (leader === this.former) this.former = null;
    const nodeIds = view.nodes.map(({ process }) => process.nodeId);
    this.newest = nodeIds.findLast((id) => !this.#nodeIds.includes(id)) ?? this.newest;
    this.#nodeIds = nodeIds;
  }
}
