// What the clients' lanes show. Times are Unix times in milliseconds, or positions if only their order is known.
import type { ClientOperation } from '../../analysis/model/cluster-view.ts';

export interface LaneOperation extends Omit<ClientOperation, 'untold'> {
  /** The ID of the request. It orders the operations that have the same time. */
  id?: number | undefined;
  /** Says how the operation differs from an ordinary one, such as `reply lost`. */
  note?: string | undefined;
  /** The node and the duration. */
  detail?: string | undefined;
  /** The full text, for a tooltip. */
  description?: string | undefined;
  /** When the operation took effect. Absent unless a node has reported it. */
  effectAt?: number | undefined;
  /** The log index that the operation wrote or read. It orders the marks that have the same time. */
  index?: number | undefined;
  /** When a fault released the request that it had held. */
  releasedAt?: number | undefined;
  /** A node still holds the request, so it can take effect later. */
  isHeld?: boolean | undefined;
  isWrite?: boolean | undefined;
  /** The write was applied and changed no key. */
  isUnchanged?: boolean | undefined;
  /** The read used a node's own copy, so it is not part of the order. */
  isStale?: boolean | undefined;
  /** The latest write that had taken effect before this read began, and that the read did not see. */
  missed?: LaneOperation | 'unlisted' | undefined;
}

/** A fault, an election or the expiry of a key, which crosses all lanes. */
export interface LaneMarker {
  at: number;
  kind: 'fault' | 'recovery' | 'election' | 'expiry';
  text: string;
  /** A commit that has the same time caused this marker, and precedes it. */
  followsCommit?: boolean;
}

/** The faults that wait for a client's request. */
export interface ArmedLane {
  client: string;
  /** Such as `will lose a reply`. */
  text: string;
  /** When the latest one was armed. */
  at: number;
}

/** A history, or an excerpt that has every operation near the period to be drawn. */
export interface LaneHistory {
  operations: readonly LaneOperation[];
  markers: readonly LaneMarker[];
  armed?: readonly ArmedLane[];
  /** The numbers of operations before and after an excerpt. */
  omitted?: { earlier: number; later: number };
}
