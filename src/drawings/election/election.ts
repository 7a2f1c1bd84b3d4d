// An election as far as it is known. It holds typed values only. All times are Unix times in milliseconds.

import type { NodeId, Reason } from '../../../engine/raft/types.ts';
import type { ExitCause } from '../../analysis/model/exit-cause.ts';
import type { Obstacle } from '../../analysis/model/quorum.ts';
import type { Campaign, LeaderEnd, Win } from '../../analysis/timeline/election-facts.ts';
import type { Episode } from '../../analysis/timeline/episodes.ts';
import type { TapeMessage } from '../../analysis/timeline/messages.ts';
import type { OutlineSpan } from '../../analysis/timeline/outline.ts';

export type ElectionState =
  /** `waiting`: no running node has started a campaign. */
  | { kind: 'waiting' | 'campaigning' }
  /** No node can win. `votes` counts those of the best candidate, including its own. */
  | { kind: 'blocked'; obstacle: Obstacle; votes: number }
  | ({ kind: 'won' } & Win);

export interface Election {
  episode: Episode;
  state: ElectionState;
  /** The term that was won or is being contested. */
  term: number;
  /** The number of votes that a winner needs. */
  majority: number;
  /** The nodes whose roles are known only from polling, as in an attached cluster. */
  polledIds: readonly NodeId[];
  /** The cause, if it was not the loss of a leader. */
  occasion: 'launch' | 'timing' | null;
  /** Whether a fault or a change of timing has occurred since the election was won. */
  isEarlier: boolean;
  /** The time from which the steps count. */
  originAt: number;
  /** The end of the failover, or null until the election is won. */
  endedAt: number | null;
  steps: readonly ElectionStep[];
  rounds: readonly ElectionRound[];
  /** The latest campaigns, in order of time. */
  campaigns: readonly Campaign[];
  /** Whether there were campaigns before those in `campaigns`. */
  isTruncated: boolean;
  /** The winner's successful pre-vote and vote, or else the current ones of at most two candidates, the best first. */
  path: readonly Campaign[];
  /** The period in which the drawn messages were sent. Their reports arrive later. `to` is null while it lasts. */
  range: { from: number; to: number | null };
}

export type ElectionStep = { nodeId: NodeId; at: number } & (
  | { kind: LeaderEnd['how']; exitCause?: ExitCause | undefined }
  | { kind: 'unresponsive' | 'fault' | 'connectionClosed' | 'timedOut' | 'clusterStarted' | 'firstCommit' }
  | { kind: 'elected'; votes: number }
);

export type RoundFailure = 'splitVote' | 'noWinner' | 'preVoteFailed';

/** A term of an election in which votes were requested, but no leader was recorded. */
export interface FailedTerm {
  term: number;
  /** One for each candidate. */
  campaigns: readonly Campaign[];
  /** A candidate for which a majority voted. It may have won, and crashed before it reported the win. */
  majorityFor: NodeId | null;
}

/** `until` is null while the round lasts. */
export type ElectionRound = { at: number; until: number | null } & (
  | { kind: 'PreVote' | 'RequestVote'; term: number }
  | { kind: 'AppendEntries'; index: number }
  | { kind: 'failed'; failure: RoundFailure; term: number }
  /** Several failed rounds. `isLowerBound`: the event log no longer holds all of them. */
  | { kind: 'folded'; attempts: number; isLowerBound: boolean; isSplit: boolean }
);

/** `sentAt` and `receivedAt` are in causal order, so they can be later than the times in `recorded`, whose clocks are only aligned. */
export interface ElectionMessage extends TapeMessage {
  recorded: TapeMessage;
  /** `unknown`: the election is over, and the receiver has not reported the message. */
  delivery: 'delivered' | 'inFlight' | 'lost' | 'unknown';
  /** Null for a request. `reason` is the voter's, if it reported one. */
  reply: { request: ElectionMessage; isAccepted: boolean; reason: Reason['code'] | undefined } | null;
}

export interface LaneSpan extends Omit<OutlineSpan, 'role'> {
  role: OutlineSpan['role'] | 'unknown';
}

/** The content of an election's drawing. The steps and rounds include the first commit. */
export interface ElectionContent extends Pick<Election, 'steps' | 'rounds'> {
  /** Sorted by ID. A span lasts until the next one, and the first begins at or before the election's origin. */
  lanes: readonly { nodeId: NodeId; spans: readonly LaneSpan[] }[];
  messages: readonly ElectionMessage[];
  /** For a won election, `some` means that the drawn votes are no majority, and `all` that no message is known. */
  missing: 'none' | 'some' | 'all';
}
