// Gives a typed cause to the events of recordings that contain only the text of a reason. It is part of upgrade.ts.
import { isReasonCode, type ReasonTexts, reasonText } from '../../../engine/protocol/control/reason-text.ts';
import type { Reason } from '../../../engine/raft/types.ts';
import type { Fields } from './row-object.ts';

const EVENTS_WITH_CAUSE: readonly unknown[] = [
  'roleChanged',
  'electionStarted',
  'voteCast',
  'configurationChanged',
];

/** The texts that nodes wrote until 0.10.12, where they differ from the current ones. */
const OLD_TEXTS: Partial<ReasonTexts> = {
  electionTimeout: () => 'heard from no leader for an election timeout',
  preVoteRoundTimeout: () => 'no majority has said in time that it would vote',
  voteRoundTimeout: () => 'the last election brought no majority in time',
  campaignRequested: () => 'asked to campaign',
  leaderConnectionClosed: ({ leaderId }) => `the connection to leader n${leaderId} broke`,
  leadershipTransferred: () => 'the leader handed leadership over',
  preVoteWon: () => 'a majority would vote for it',
  laterTerm: ({ term, from }) => `heard of term ${term} from n${from}`,
  leaderDiscovered: ({ leaderId, term }) => `n${leaderId} leads term ${term}`,
  quorumLost: () => 'heard from no majority for an election timeout',
  noSuccessor: () => 'asked to step down, and no successor is up',
  rejectedByMajority: () => 'a majority refused its vote',
  removalCommitted: () => 'the configuration without it is committed',
  yielded: ({ to }) => `n${to} asks for votes too and goes first`,
  diverged: ({ leaderId }) => `n${leaderId} leads with another history`,
  preVoteGranted: () => 'its log is up-to-date and no leader is heard here',
  voteGranted: () => 'first to ask in this term, with an up-to-date log',
  staleTerm: ({ term }) => `term ${term} is not new here`,
  logBehind: ({ candidateLogEnd: own, logEnd: other }) =>
    `the candidate's log ends at index ${own?.index} of term ${own?.term}, behind index ${other?.index} of term ${other?.term} here`,
  leaderActive: ({ leaderId }) => `n${leaderId} leads and was heard from just now`,
  termHasLeader: ({ leaderId }) => `n${leaderId} already leads this term`,
  candidateRemoved: ({ candidate }) => `n${candidate} is no member any more`,
  entriesLost: ({ fromIndex, toIndex }) =>
    `entries ${fromIndex} to ${toIndex} were lost here and are not back yet`,
  stillLeader: () => 'it still leads',
  leaseActive: () => 'it is promised to a leader',
  voterNotMember: () => 'this node has not been taken in yet',
  dataLost: () => 'this node lost its whole memory and has not caught up yet',
  nodeRemoved: () => 'this node is no member any more',
};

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

/** Returns whether `cause` is a well-formed reason with this text. */
function hasText(cause: unknown, text: string): boolean {
  if (!isReasonCode((cause as Fields | null | undefined)?.code)) return false;
  try {
    const reason = cause as Reason;
    const oldText = OLD_TEXTS[reason.code] as ((reason: Reason) => string) | undefined;
    return reasonText(reason) === text || oldText?.(reason) === text;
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
