// The facts behind the status of a link. Times are values of `t`, and nodes are named as the recording spells them.
import type { Rule } from '../recording/rules.ts';
import type { CallType } from './run.ts';

export type Evidence = ClusterEvidence | ElectionEvidence | LeadershipEvidence | CommandEvidence;

export type ClusterEvidence =
  | { kind: 'connected'; group: readonly string[]; size: number; isMajority: boolean }
  | { kind: 'handlersReturned'; slowest?: { node: string; type: CallType; since: number; ms: number } }
  | {
      kind: 'handlersStuck';
      nodes: readonly { node: string; count: number; type: CallType; since: number; pending?: PendingCall }[];
    }
  | { kind: 'processStalled'; ms: number; count: number; from: number; to: number }
  | { kind: 'recordingSilent'; from: number; to: number }
  | { kind: 'notUnderstood'; count: number }
  | { kind: 'notRecorded'; what: 'answers' | 'entries' | 'commitIndex' | 'applies' };

/** Why Figure 2 required a rejection. `none`: it did not. `unknown`: the voter's log is not known. */
export type RejectionReason = 'term' | 'voted' | 'log' | 'none' | 'unknown';

export interface Rejection {
  voter: string;
  candidate: string;
  term: number;
  at: number;
  /** The vote that the voter had saved for that term, if it names a node that did not campaign in it. */
  savedVote?: string;
}

/** A rejected RequestVote whose last log term is not that of the entry which the candidate had acknowledged. */
export interface WrongLastTerm {
  candidate: string;
  at: number;
  index: number;
  sentTerm: number;
  entryTerm: number;
}

/** The median time between heartbeats, and the shortest time without a request after which a follower campaigned. */
export interface Intervals {
  heartbeatMs: number;
  timeoutMs: number;
}

/** A call of the node that had not returned. */
export interface PendingCall {
  to: string;
  type: CallType;
  since: number;
}

export type ElectionEvidence =
  | { kind: 'campaigned'; nodes: readonly string[] }
  | { kind: 'noCampaign'; from: number; to: number; hasPreVotes: boolean }
  | { kind: 'voterNeverCampaigned'; node: string; rejections: number; from: number; to: number }
  | { kind: 'elected'; leader: string; term: number }
  | { kind: 'ledInMinority'; leader: string; term: number; at: number; connected: number; size: number }
  | { kind: 'twoLeaders'; leaders: readonly string[]; term: number }
  | {
      kind: 'votesUnused';
      candidate: string;
      term: number;
      voters: readonly string[];
      at: number;
      count: number;
      pending?: PendingCall;
    }
  | {
      kind: 'noWinner';
      terms: number;
      rejections: Readonly<Record<RejectionReason, number>>;
      /** The first rejection that Figure 2 did not require. */
      example?: Rejection;
      wrongLastTerm?: WrongLastTerm;
      /** Granted votes that never reached the candidate, or only when it was about to leave that term. */
      lateVotes: number;
      /** Candidacies that sent no request to some connected node, and the call that one of them had pending. */
      incomplete: number;
      pending?: PendingCall;
    };

export type LeadershipEvidence =
  | { kind: 'led'; leader: string; term: number; from: number; to: number; isThroughout: boolean }
  | { kind: 'leaderSilent'; leader: string; term: number; since: number; to: number; pending?: PendingCall }
  | { kind: 'outdatedLeader'; leader: string; term: number; laterTerm: number; since: number; to: number }
  | {
      kind: 'deposed';
      leader: string;
      term: number;
      /** The node that showed a later term, and when. */
      node: string;
      at: number;
      /** The number of tenures that ended during the wait. */
      count: number;
      intervals?: Intervals;
      how:
        | {
            by: 'heardLeader';
            ms: number;
            wasRejected: boolean;
          }
        | { by: 'gap'; ms: number; pending?: PendingCall }
        | { by: 'lostRequests' | 'leader' | 'otherTerm' };
    };

export type CommandEvidence =
  | { kind: 'appended'; leader: string; index: number; command?: string }
  | { kind: 'startRefused'; leader: string; at: number }
  | {
      kind: 'startedElsewhere';
      node: string;
      index: number;
      term: number;
      leader: string;
      leaderTerm: number;
    }
  | { kind: 'startIndexDiffers'; leader: string; returned: number; applied?: number }
  | { kind: 'indexReused'; leader: string; term: number; index: number; commands: readonly string[] }
  | { kind: 'neverSent'; leader: string; index: number; at: number; requests: number }
  | { kind: 'noNewEntry'; leader: string; command?: string }
  | { kind: 'acknowledged'; followers: readonly string[]; at: number }
  | {
      kind: 'rejected';
      follower: string;
      count: number;
      from: number;
      to: number;
      firstIndex: number;
      lastIndex: number;
      steps: number;
      /** The number of further terms in which the leader lost its term before a follower stopped rejecting. */
      repeats?: number;
    }
  | { kind: 'notSentTo'; leader: string; follower: string; index: number; requests: number }
  | { kind: 'notAcknowledged'; followers: readonly string[]; index: number }
  | { kind: 'committed'; leader: string; index: number; at: number }
  | { kind: 'commitStayed'; leader: string; index: number; since: number; requests: number; commit: number }
  | { kind: 'committedInMinority'; node: string; index: number; at: number; connected: number; size: number }
  | { kind: 'commitNotSeen'; leader: string; index: number; isOfEarlierTerm: boolean }
  | { kind: 'learned'; followers: readonly string[] }
  | {
      kind: 'notLearned';
      follower: string;
      index: number;
      requests: number;
      announcing: number;
      accepted: number;
    }
  | { kind: 'applied'; nodes: readonly string[]; index: number; at: number }
  | { kind: 'neverApplied'; nodes: readonly string[]; index: number; last?: { index: number; at: number } }
  | { kind: 'snapshotRejected'; node: string; index: number; at: number }
  | { kind: 'appliedOther'; node: string; index: number; command: string; expected: string }
  /** `message` is that of the rule about applies. */
  | { kind: 'applyViolation'; rule: Rule; message: string; index: number; at: number };
