// What the clients' lanes show. Times are Unix times in milliseconds, or positions if only their order is known.
import type { ClientOperation } from '../../analysis/model/cluster-view.ts';

export interface LaneOperation extends Omit<ClientOperation, 'untold'> {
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
  isWrite?: boolean | undefined;
  /** The read used a node's own copy, so it is not part of the order. */
  isStale?: boolean | undefined;
  /** The latest write that had taken effect before this read began, and that the read did not see. */
  missed?: LaneOperation | undefined;
  /** The operation stays in the drawing when newer ones lack room. */
  isPinned?: boolean | undefined;
}

/** A fault or an election, which crosses all lanes. */
export interface LaneMarker {
  at: number;
  kind: 'fault' | 'recovery' | 'election';
  text: string;
  /** A commit that has the same time caused this marker, and precedes it. */
  followsCommit?: boolean;
}

export interface LaneHistory {
  /** The names of the lanes, most important first. */
  clients: readonly string[];
  operations: readonly LaneOperation[];
  markers: readonly LaneMarker[];
}

/** Returns the history of operations that have no marks, such as those of a checked file. */
export function plainHistory(
  operations: readonly LaneOperation[],
  markers: readonly LaneMarker[] = [],
): LaneHistory {
  const witnesses = operations.filter(({ isWitness }) => isWitness);
  const clients = new Set([...witnesses, ...operations].map(({ client }) => client));
  return { clients: [...clients], operations, markers };
}
