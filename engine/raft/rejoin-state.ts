import type { CommittedMembers, NodeId } from './types.ts';

/** How far a member that lost its folder has caught up: see rejoin.ts. [E14] */
export class Rejoin {
  /** Highest term that each other member has told since this node started. */
  readonly termsHeard = new Map<NodeId, number>();
  /** The committed members that each of them has on disk, as it told. */
  readonly membersTold = new Map<NodeId, CommittedMembers>();
  /** It has everything back, and these vote, not those that it was started with. */
  votersInstead: readonly NodeId[] | null = null;
  /** Every other member was heard, so `currentTerm` is at least as high as any in which this node may have voted. */
  isTermKnown = false;
  /** Term whose leader has noticed that this node lost its log, and no longer counts its old acknowledgements; 0: none. */
  awareTerm = 0;
  /** Request id of the question for `goalIndex`; 0 before it is asked. */
  requestId = 0;
  /** Everything committed that this node may have acknowledged before the loss lies at or below this; 0 while unknown. */
  goalIndex = 0;
}
