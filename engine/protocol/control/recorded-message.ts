// A message between two nodes, as one of them recorded it for the space-time diagram. Plain data.
import type { MessageType, NodeId } from '../../raft/types.ts';

/**
 * The recorded fields of each type, with the names of engine/raft/types.ts. `entries` is their number. `wall` is the
 * sender's clock in whole milliseconds: otherwise one heartbeat looks like the next.
 */
export const RECORDED_FIELDS = {
  PreVote: ['lastLogIndex', 'lastLogTerm'],
  PreVoteResponse: ['voteGranted'],
  RequestVote: ['lastLogIndex', 'lastLogTerm', 'leadershipTransfer'],
  RequestVoteResponse: ['voteGranted', 'wall'],
  AppendEntries: ['prevLogIndex', 'prevLogTerm', 'entries', 'leaderCommit'],
  AppendEntriesResponse: ['success', 'matchIndex', 'prevLogIndex', 'conflictIndex'],
  Heartbeat: ['readRound', 'leaderCommit', 'wall'],
  HeartbeatResponse: ['readRound', 'wall'],
  InstallSnapshot: ['lastIncludedIndex', 'offset', 'totalBytes', 'done'],
  InstallSnapshotResponse: ['lastIncludedIndex', 'offset', 'installed'],
  TimeoutNow: [],
  ReadIndex: ['requestId'],
  ReadIndexResponse: ['requestId', 'readIndex'],
  Propose: ['requestId', 'entries'],
  ProposeResponse: ['requestId', 'firstIndex'],
} as const satisfies Record<MessageType, readonly string[]>;

export type RecordedField = (typeof RECORDED_FIELDS)[MessageType][number];

export interface RecordedMessage {
  /** Milliseconds since the epoch with a fraction, by the clock of the node that recorded it. */
  at: number;
  direction: 'sent' | 'received';
  /** The node at the other end. */
  peer: NodeId;
  type: MessageType;
  term: number;
  body: Readonly<Partial<Record<RecordedField, number | boolean>>>;
  /** This node dropped it: because of an injected fault, a full queue or a missing connection. */
  lost: boolean;
  /** Of one that was received, where an id tells which it was: the `at` of its sender's record. */
  sentAt?: number | undefined;
}

/**
 * The same for the record of the sender and that of the receiver; `nodeId` is the one that recorded it. Messages of a
 * link that have the same key arrive in the order in which they were sent.
 */
export function messageKey(nodeId: NodeId, message: RecordedMessage): string {
  const { direction, peer, type, term, body } = message;
  const [from, to] = direction === 'sent' ? [nodeId, peer] : [peer, nodeId];
  return [from, to, type, term, ...Object.values(body)].join(' ');
}
