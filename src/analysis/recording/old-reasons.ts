// Gives a typed cause to the events of recordings that contain only the text of a reason. It is part of upgrade.ts.
import { isReasonCode, reasonText, recordedReason } from '../../../engine/protocol/control/reason-text.ts';
import type { Reason } from '../../../engine/raft/types.ts';
import type { Fields } from './row-object.ts';

const EVENTS_WITH_CAUSE: readonly unknown[] = [
  'roleChanged',
  'electionStarted',
  'voteCast',
  'configurationChanged',
];

const WITHOUT_PARAMETERS = [
  'electionTimeout',
  'preVoteRoundTimeout',
  'voteRoundTimeout',
  'campaignRequested',
  'leadershipTransferred',
  'preVoteWon',
  'quorumLost',
  'noSuccessor',
  'rejectedByMajority',
  'removalCommitted',
  'preVoteGranted',
  'voteGranted',
  'electionRestrictionOff',
  'staleTerm',
  'logBehind',
  'leaderActive',
  'stillLeader',
  'leaseActive',
  'voterNotMember',
  'dataLost',
  'termClosed',
  'configurationReverted',
  'nodeRemoved',
] as const;

/** Returns every reason that could have produced a text with these numbers in it. */
function candidatesFor(numbers: readonly number[], event: Fields): Reason[] {
  const [first = 0, second = 0, third = 0, fourth = 0] = numbers;
  if (event.type === 'configurationChanged' && numbers.length > 0) {
    const { voters, votersOutgoing, learners } = (event.configuration ?? {}) as Fields;
    return [{ code: 'newConfiguration', voters, votersOutgoing, learners } as Reason];
  }
  if (numbers.length === 0) return WITHOUT_PARAMETERS.map((code) => ({ code }) as Reason);
  return [
    { code: 'leaderConnectionClosed', leaderId: first },
    { code: 'leadershipTransferred', from: first },
    { code: 'electionWon', votes: numbers },
    { code: 'laterTerm', term: first, from: second },
    { code: 'leaderDiscovered', leaderId: first, term: second },
    { code: 'yielded', to: first },
    { code: 'diverged', leaderId: first },
    { code: 'oneVoteOff', votedFor: first },
    { code: 'staleTerm', term: first },
    {
      code: 'logBehind',
      candidateLogEnd: { index: first, term: second },
      logEnd: { index: third, term: fourth },
    },
    { code: 'leaderActive', leaderId: first },
    { code: 'alreadyVoted', votedFor: first },
    { code: 'termHasLeader', leaderId: first },
    { code: 'candidateRemoved', candidate: first },
    { code: 'entriesLost', fromIndex: first, toIndex: second },
  ];
}

/** Returns whether `cause` is a well-formed reason with this text. The events of etcd contain the display text. */
function hasText(cause: unknown, text: string): boolean {
  if (!isReasonCode((cause as Fields | null | undefined)?.code)) return false;
  try {
    return recordedReason(cause as Reason) === text || reasonText(cause as Reason) === text;
  } catch {
    // A parameter in the file has the wrong type.
    return false;
  }
}

/** Sets the `cause` of an event from its text, in place. An unknown or malformed cause is removed, and the text remains. */
export function addCause(value: unknown): void {
  if (typeof value !== 'object' || value === null) return;
  const event = value as Fields;
  const { type, reason } = event;
  if (!EVENTS_WITH_CAUSE.includes(type)) return;
  const text = typeof reason === 'string' ? reason : '';
  if (hasText(event.cause, text)) return;
  const numbers = (text.match(/\d+/g) ?? []).map(Number);
  const cause = candidatesFor(numbers, event).find((candidate) => hasText(candidate, text));
  if (cause === undefined) delete event.cause;
  else event.cause = cause;
}
