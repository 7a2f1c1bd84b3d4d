// Turns the typed reasons of Raft events into text.
import type { CoreEvent, LogEnd, NodeId, RaftEvent, Reason } from '../../raft/types.ts';

type Code = Reason['code'];
export type ReasonTexts = { [C in Code]: (reason: Reason & { code: C }) => string };

const TEXTS: ReasonTexts = {
  electionTimeout: () => 'its election timer expired',
  preVoteRoundTimeout: () => 'the previous PreVote round did not reach a majority',
  voteRoundTimeout: () => 'the previous election timed out',
  campaignRequested: () => 'an election was requested',
  clusterStarted: () => 'all nodes had just started and a majority was connected',
  leaderConnectionClosed: ({ leaderId }) => `the connection to leader n${leaderId} closed`,
  leadershipTransferred: ({ from }) =>
    `${from === undefined ? 'the leader' : `n${from}`} transferred leadership`,
  preVoteWon: () => 'a majority granted its pre-vote',
  electionWon: ({ votes }) => `won with the votes of ${votes.join(', ')}`,
  laterTerm: ({ term, from }) => `it received term ${term} from n${from}`,
  leaderDiscovered: ({ leaderId, term }) => `n${leaderId} is the leader of term ${term}`,
  quorumLost: () => 'it lost contact with the majority',
  noSuccessor: () => 'it was asked to step down and no successor is running',
  rejectedByMajority: () => 'a majority rejected it',
  removalCommitted: () => 'its removal is committed',
  yielded: ({ to }) => `n${to} is also campaigning and has priority`,
  diverged: ({ leaderId }) => `its log has diverged from that of leader n${leaderId}`,
  preVoteGranted: () => 'the candidate’s log is up to date and no leader is active',
  voteGranted: () => 'first request in this term, and the log is up to date',
  oneVoteOff: ({ votedFor }) => `it already voted for n${votedFor} in this term, but one-vote is off`,
  electionRestrictionOff: () => "the candidate's log is behind, but election-restriction is off",
  editAllowed: () => 'an edited rule allows this vote, although the paper’s rule forbids it',
  editRejected: () => 'an edited rule does not allow this vote',
  staleTerm: ({ term }) =>
    `the voter had already reached ${term === undefined ? 'that term' : `term ${term}`}`,
  logBehind: ({ candidateLogEnd, logEnd }) =>
    candidateLogEnd === undefined || logEnd === undefined
      ? 'the candidate’s log is behind the voter’s'
      : `the candidate's log ends at ${position(candidateLogEnd)}, behind the voter’s ${position(logEnd)}`,
  leaderActive: ({ leaderId }) =>
    leaderId === undefined
      ? 'the voter had heard from the leader within the election timeout'
      : `the voter had just heard from leader n${leaderId}`,
  alreadyVoted: ({ votedFor }) => `already voted for n${votedFor} in this term`,
  termHasLeader: ({ leaderId }) => `n${leaderId} is already the leader of this term`,
  candidateRemoved: ({ candidate }) => `n${candidate} is no longer a member`,
  entriesLost: ({ fromIndex, toIndex }) =>
    `the voter lost entries ${fromIndex} to ${toIndex} and has not recovered them yet`,
  stillLeader: () => 'it is still the leader',
  leaseActive: () => 'the leader’s lease has not expired',
  voterNotMember: () => 'the voter is not a member yet',
  dataLost: () => 'the voter lost all its data and has not caught up yet',
  termClosed: () => 'this term already has a leader or has ended',
  newConfiguration: ({ voters, votersOutgoing, learners }) => {
    const verb = learners.length === 1 ? 'learns' : 'learn';
    const learning = learners.length === 0 ? '' : `; ${names(learners)} ${verb}`;
    if (votersOutgoing.length === 0) return `voters are ${names(voters)}${learning}`;
    return `majorities of ${names(votersOutgoing)} and of ${names(voters)} are needed${learning}`;
  },
  configurationReverted: () => 'the one after it was replaced',
  nodeRemoved: () => 'this node is no longer a member',
};

/** Returns the display text of a reason, as a clause without a full stop. */
export function reasonText(reason: Reason): string {
  return (TEXTS[reason.code] as (reason: Reason) => string)(reason);
}

/** Returns the display text of an event's reason. Text without a cause, such as a third party's, is unchanged. */
export function eventReasonText({ reason, cause }: { reason: string; cause?: Reason | undefined }): string {
  return cause === undefined ? reason : reasonText(cause);
}

/** Adds the `reason` field to an event of the core that has a cause. */
export function withReasonText(event: CoreEvent): RaftEvent {
  return 'cause' in event ? { ...event, reason: reasonText(event.cause) } : event;
}

/** Returns whether this release knows the code. */
export function isReasonCode(code: unknown): code is Code {
  return typeof code === 'string' && Object.hasOwn(TEXTS, code);
}

function position({ index, term }: LogEnd): string {
  return `index ${index} of term ${term}`;
}

function names(ids: readonly NodeId[]): string {
  return ids.map((id) => `n${id}`).join(', ') || 'nobody';
}
