import type { CommittedMembers, NodeId } from '../types.ts';

/** The recovery progress of a member that lost its data directory; see rejoin.ts. [E14] */
export class Rejoin {
  /** The leaders and candidates that have contacted this node. Its log may have lost the entries that added them. */
  readonly contacts = new Set<NodeId>();
  /** The highest term that each other member has reported since this node started. */
  readonly termsHeard = new Map<NodeId, number>();
  /** The committed, durable membership that each other member has reported. */
  readonly membersTold = new Map<NodeId, CommittedMembers>();
  /** The voters that replace the startup configuration once recovery is complete. */
  votersInstead: readonly NodeId[] | null = null;
  /**
   * Whether all other members have responded, so that `currentTerm` is at least any term in which this node may have
   * voted.
   */
  isTermKnown = false;
  /** Term whose leader has noticed that this node lost its log, and no longer counts its old acknowledgements; 0: none. */
  awareTerm = 0;
  /** The ID of the request for `goalIndex`; 0 before it is sent. */
  requestId = 0;
  /** An upper bound on the committed entries that this node may have acknowledged before the loss; 0 while unknown. */
  goalIndex = 0;
}
