// A write that the user typed in the console, from the request to its outcome. Times are milliseconds since 1970.
// This is a stored format: recordings contain it. Add only optional fields, and check them in `isTypedWrite`.

import type { EntryLife } from '../../../engine/protocol/control/entry-view.ts';
import type { KillPoint } from '../../../engine/protocol/control/kill-point.ts';
import type { NodeId } from '../../../engine/raft/types.ts';

export const TYPED_WRITES_MAX = 5;

/** An attempt that a leader appended to its log. */
export interface AcceptedAttempt {
  type: 'accepted';
  /** The leader. Null if the entry is known only from the reply, and the leader of its term is unknown. */
  nodeId: NodeId | null;
  at: number;
  index: number;
  term: number;
  /** The voters when the entry was appended. */
  voters: readonly NodeId[];
  /** The times that each node last reported for this entry. They remain after the node has lost the entry or stopped. */
  lives: readonly { nodeId: NodeId; life: EntryLife }[];
  /** `replaced`: a different entry is committed at this index. Absent until a node reports either result. */
  fate?: 'committed' | 'replaced';
  /** It was committed, but a later leader lacks it, which takes a fault that Raft does not tolerate. */
  isLost?: true | undefined;
  /** The nodes that have lost the entry, or hold another write with its index and term. */
  missingOn?: readonly NodeId[];
  /** The follower that forwarded the request, and its term when it first reported the entry as committed. */
  forwarder?: { nodeId: NodeId; commitTerm?: number };
  /** Set if the leader was killed at an armed point of this attempt. */
  killPoint?: KillPoint;
}

/** An attempt that a node rejected without appending an entry. Repeated rejections keep only the first. */
export interface RejectedAttempt {
  type: 'rejected';
  nodeId: NodeId;
  at: number;
  /** The error code, such as `NOT_LEADER`. */
  code: string;
}

export interface SentAttempt {
  nodeId: NodeId;
  sentAt: number;
}

export type WriteAttempt = AcceptedAttempt | RejectedAttempt;

/** What the client received. After `unknown`, the `fate` of the attempts shows the later result. */
export type WriteOutcome =
  /** `isUnchanged`: the entry was committed, but its comparison or its operation failed. `code`: the operation's error. */
  | { type: 'acknowledged'; at: number; nodeId: NodeId | null; isUnchanged?: true; code?: string }
  /**
   * `failed`: the write was not applied. `unknown`: it may have been applied, or may be applied later.
   * `unanswered`: the last attempt, if it received no reply.
   */
  | { type: 'failed' | 'unknown'; at: number; code: string; unanswered?: SentAttempt };

export interface TypedWrite {
  /** Increases with each typed write. */
  id: number;
  /** The command's name, such as `set` or `txn`. */
  command: string;
  /** The first key, shortened and printable. Empty if there is none. */
  key: string;
  keyCount: number;
  /** The shortened value. It is never recorded. */
  value?: string;
  /** A named client has sent it, so it is also in that client's lane. */
  isNamed?: true;
  sentAt: number;
  /** The client first had to open a session, which is an entry of its own. `endedAt` is null until it is open. */
  sessionWait?: { endedAt: number | null };
  /** Oldest first. */
  attempts: readonly WriteAttempt[];
  /** Nodes do not report this write's attempts, so an empty list does not mean that no node accepted it. */
  isUntraced?: true;
  /** Null while the client waits. */
  outcome: WriteOutcome | null;
}

/** Returns whether the node's entry with the attempt's index and term can be this write. Lost terms are used again. */
export function mayHold({ missingOn = [], lives }: AcceptedAttempt, nodeId: NodeId): boolean {
  return (
    missingOn.length === 0 || (!missingOn.includes(nodeId) && lives.some((each) => each.nodeId === nodeId))
  );
}

export function withWrite(writes: readonly TypedWrite[], write: TypedWrite): readonly TypedWrite[] {
  const position = writes.findIndex(({ id }) => id === write.id);
  return position < 0 ? [...writes, write].slice(-TYPED_WRITES_MAX) : writes.with(position, write);
}

export function withoutValue({ value: _value, ...write }: TypedWrite): TypedWrite {
  return write;
}
