// Asks the members of a cluster that somebody else has started. There is one implementation for our own nodes, and one for etcd.
import type { ClusterEngine } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { MemberAddress, NodeId } from '../../../engine/raft/types.ts';

export interface Leader {
  nodeId: NodeId;
  /** Where it was reached. */
  address: string;
}

/** Through a tunnel, the address that a member tells of another one may lead to a cluster on this machine. */
export class OtherCluster extends Error {
  override readonly name = 'OtherCluster';

  constructor(address: string) {
    super(`${address}: this address belongs to a member of a different cluster`);
  }
}

/** A cluster that this app has started. */
export interface LocalMembers {
  clusterId: string;
  /** Returns all its members, including those that were started elsewhere. */
  addresses(): readonly MemberAddress[];
}

export type OpenMemberSource = (cluster: LocalMembers) => MemberSource;

export interface MemberSource {
  readonly engine: ClusterEngine;
  /**
   * Asks one member how it sees itself and the others. Rejects with a sentence that names the address; with an OtherCluster when
   * the member is of another cluster than the first that has answered, unless that one was reset.
   */
  read(address: string): Promise<NodeStatus>;
  /** What the cluster itself calls a member; null when it has only its number. */
  nameOf(nodeId: NodeId): string | null;
  /** Asks the leader to hand over to the member `to`. Rejects, saying why, when it refuses. */
  moveLeadership(leader: Leader, to: NodeId): Promise<void>;
  close(): void;
}
