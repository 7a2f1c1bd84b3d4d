// Decides, from the rejections of its peers, whether this node was removed from the cluster while it was away. [M7]
//
// A peer sends a notice only if its committed configuration lists this node as a former member. IDs are never reused [M9], so
// a peer that is behind cannot send a wrong notice. A node of an earlier cluster with the same name can. A notice is therefore
// final only if both nodes have the same cluster UID. Without a UID to compare, the node counts as removed only while every
// other member rejects it, in which case it could not win an election anyway.
import type { NodeId } from '../../raft/types.ts';

export interface RemovalNoticesOptions {
  /** Returns the other members in this node's configuration. */
  otherMembers(): readonly NodeId[];
  onChanged(isRemoved: boolean): void;
}

export class RemovalNotices {
  readonly #options: RemovalNoticesOptions;
  readonly #senders = new Set<NodeId>();
  #isFinal = false;
  #isRemoved = false;

  constructor(options: RemovalNoticesOptions) {
    this.#options = options;
  }

  received(peer: NodeId, hasSameUid: boolean): void {
    this.#senders.add(peer);
    this.#isFinal ||= hasSameUid;
    this.#update();
  }

  /** Records that the peer accepted a connection from this node. */
  withdrawn(peer: NodeId): void {
    if (this.#senders.delete(peer)) this.#update();
  }

  #update(): void {
    const others = this.#options.otherMembers();
    const isRemoved = this.#isFinal || (others.length > 0 && others.every((id) => this.#senders.has(id)));
    if (isRemoved === this.#isRemoved) return;
    this.#isRemoved = isRemoved;
    this.#options.onChanged(isRemoved);
  }
}
