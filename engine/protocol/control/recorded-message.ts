// A message between two nodes, as one of them recorded it for the space-time diagram. Plain data.
import type { MessageType, NodeId } from '../../raft/types.ts';

/**
 * The recorded fields of each message type, named as in engine/raft/types.ts. `entries` is a count. `wall` is the
 * sender's clock in integer milliseconds, which distinguishes consecutive heartbeats.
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
  /** The Unix time in fractional milliseconds, by the clock of the recording node. */
  at: number;
  direction: 'sent' | 'received';
  /** The node at the other end. */
  peer: NodeId;
  type: MessageType;
  term: number;
  body: Readonly<Partial<Record<RecordedField, number | boolean>>>;
  /** Whether this node dropped the message because of an injected fault, a full queue or a missing connection. */
  lost: boolean;
  /** Set for a third-party message that is or may be lost. Such a recording reports a loss at any later time. */
  isLossUntimed?: true;
  /** For a received message that has an ID, the `at` of the sender's record. */
  sentAt?: number | undefined;
}

/**
 * Returns a key that is equal for the sender's and the receiver's record of a message. `nodeId` is the recording node.
 * Messages with the same key on one link arrive in the order sent.
 */
export function messageKey(nodeId: NodeId, message: RecordedMessage): string {
  const { direction, peer, type, term, body } = message;
  const [from, to] = direction === 'sent' ? [nodeId, peer] : [peer, nodeId];
  return [from, to, type, term, ...Object.values(body)].join(' ');
}
