// A request between two third-party nodes together with its reply. Plain data; times are Unix times in milliseconds.
import type { NodeId, Role } from '../../../engine/raft/types.ts';

/** A field of a message, under the program's own name if the recording has it. */
export type CallField = readonly [name: string, value: string];

/** The Raft state of a node. A number is 0 if the recording has not set it. */
export interface StateSummary {
  role: Role;
  term: number;
  vote: NodeId;
  last: number;
  commit: number;
}

export interface Call {
  /** Unique within a recording. */
  key: string;
  type: string;
  from: NodeId;
  to: NodeId;
  term: number;
  sentAt: number;
  request: readonly CallField[];
  /** The first and the last log index that the request refers to. */
  indexes?: readonly [first: number, last: number] | undefined;
  commands?: readonly (readonly [index: number, term: number, text: string])[] | undefined;
  receivedAt?: number;
  answeredAt?: number;
  repliedAt?: number;
  lostAt?: number;
  reply?: readonly CallField[];
  /** The value of `voteGranted` or `success` in the reply. */
  isAccepted?: boolean | undefined;
  /** The receiver's state when the request arrived, and after the receiver handled it. */
  before?: StateSummary | undefined;
  after?: StateSummary | undefined;
}

/** The fields of a call that one line of a recording sets. */
export type CallUpdate = Pick<Call, 'key'> & Partial<Call>;

/** Applies the update in place. Returns undefined if the request is not among `calls`. */
export function updateCall(calls: Map<string, Call>, update: CallUpdate): Call | undefined {
  if (update.sentAt !== undefined) calls.set(update.key, { ...update } as Call);
  const call = calls.get(update.key);
  return call && Object.assign(call, update);
}
