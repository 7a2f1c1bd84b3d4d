// The inputs, the paper's version and the common mistakes of each rule that a sandbox can rewrite.
import type { EditableRule } from '../../../engine/protocol/control/stepping.ts';

interface RuleDefinition {
  /** The start of a sentence that the expression completes. */
  prompt: string;
  /** The names of `RuleInputs.values`. A name that starts with "is" or "has" is true or false, and any other a number. */
  parameters: readonly string[];
  readsLog: boolean;
  returnsNumber?: true;
  /** Explains the inputs whose names do not. */
  note?: string;
  paper: string;
  mistakes: readonly { label: string; expression: string }[];
}

const MESSAGE_INPUTS = ['term', 'currentTerm', 'isReply', 'isVote'];
const MESSAGE_NOTE = 'term is that of the message. isVote is true for a RequestVote and its reply.';
const REQUEST_NOTE = 'lastNewIndex is prevLogIndex plus the number of entries in the request.';

export const RULE_DEFINITIONS: Readonly<Record<EditableRule, RuleDefinition>> = {
  'one-vote': {
    prompt: 'A node may give its vote in this term if:',
    parameters: ['votedFor', 'candidateId'],
    readsLog: false,
    note: 'votedFor is 0, or null, before the first vote.',
    paper: 'votedFor == 0 || votedFor == candidateId',
    mistakes: [
      { label: 'Switch to a higher ID', expression: 'candidateId >= votedFor' },
      { label: 'Omit the first vote', expression: 'votedFor == candidateId' },
    ],
  },
  'consistency-check': {
    prompt: 'A follower accepts an AppendEntries if:',
    parameters: ['prevLogIndex', 'prevLogTerm'],
    readsLog: true,
    paper: 'termAt(prevLogIndex) == prevLogTerm',
    mistakes: [
      { label: 'Check only the index', expression: 'prevLogIndex <= myLastIndex' },
      { label: 'Accept an older term', expression: 'termAt(prevLogIndex) <= prevLogTerm' },
      {
        label: 'Match only at the end of the log',
        expression: 'prevLogIndex == myLastIndex && prevLogTerm == myLastTerm',
      },
    ],
  },
  'election-restriction': {
    prompt: 'A node may vote for a candidate if:',
    parameters: ['lastLogIndex', 'lastLogTerm'],
    readsLog: true,
    paper:
      'if (lastLogTerm != myLastTerm)\n  return lastLogTerm > myLastTerm;\nreturn lastLogIndex >= myLastIndex;',
    mistakes: [
      { label: 'The longest log wins', expression: 'lastLogIndex >= myLastIndex' },
      { label: 'Compare only the last term', expression: 'lastLogTerm >= myLastTerm' },
      {
        label: 'Later term or longer log',
        expression: 'lastLogTerm > myLastTerm || lastLogIndex >= myLastIndex',
      },
      {
        label: 'Compare the index first',
        expression:
          'if (lastLogIndex != myLastIndex)\n  return lastLogIndex > myLastIndex;\nreturn lastLogTerm >= myLastTerm;',
      },
      {
        label: 'Reject an equal log',
        expression:
          'if (lastLogTerm != myLastTerm)\n  return lastLogTerm > myLastTerm;\nreturn lastLogIndex > myLastIndex;',
      },
      {
        label: 'Require both term and index',
        expression: 'lastLogTerm >= myLastTerm && lastLogIndex >= myLastIndex',
      },
    ],
  },
  'current-term-commit': {
    prompt: 'A leader commits entry N, which a majority stores, if:',
    parameters: ['N', 'currentTerm', 'commitIndex'],
    readsLog: true,
    note: 'N is the highest index that a majority stores. The rule runs only if N > commitIndex.',
    paper: 'termAt(N) == currentTerm',
    mistakes: [
      { label: 'A majority is enough', expression: 'true' },
      { label: 'Check the last entry instead of N', expression: 'myLastTerm == currentTerm' },
      { label: 'Compare with the last term of the log', expression: 'termAt(N) == myLastTerm' },
      { label: 'Require a later term', expression: 'termAt(N) > currentTerm' },
    ],
  },
  quorum: {
    prompt: 'A number of nodes suffices for an election or a commit if:',
    parameters: ['count', 'clusterSize', 'isElection'],
    readsLog: false,
    note: 'count includes the candidate or leader. Division rounds toward zero.',
    paper: 'count > clusterSize / 2',
    mistakes: [
      { label: 'Half is enough', expression: 'count * 2 >= clusterSize' },
      { label: 'Half, rounded down, is enough', expression: 'count >= clusterSize / 2' },
      {
        label: 'One follower is enough to commit',
        expression: 'isElection ? count > clusterSize / 2 : count >= 2',
      },
      { label: 'Do not count the node itself', expression: 'count - 1 > clusterSize / 2' },
    ],
  },
  'stale-term': {
    prompt: 'A node processes a message if:',
    parameters: MESSAGE_INPUTS,
    readsLog: false,
    note: MESSAGE_NOTE,
    paper: 'term >= currentTerm',
    mistakes: [
      { label: 'Count a reply of an earlier term', expression: 'term >= currentTerm || isReply' },
      { label: 'Count an old AppendEntries reply', expression: 'term >= currentTerm || isReply && !isVote' },
      { label: 'Obey a leader of an earlier term', expression: 'term >= currentTerm || !isReply && !isVote' },
    ],
  },
  'vote-reset': {
    prompt: 'A node that processes a message first clears votedFor if:',
    parameters: MESSAGE_INPUTS,
    readsLog: false,
    note: MESSAGE_NOTE,
    paper: 'term > currentTerm',
    mistakes: [
      { label: 'Clear at every AppendEntries', expression: 'term > currentTerm || !isReply && !isVote' },
      { label: 'Clear in the same term too', expression: 'term >= currentTerm' },
      { label: 'Keep the vote in a later term', expression: 'false' },
    ],
  },
  persistence: {
    prompt: 'A part of the state of a node survives a restart if:',
    parameters: ['isCurrentTerm', 'isVotedFor', 'isLog'],
    readsLog: false,
    note: 'The rule runs once for each part.',
    paper: 'isCurrentTerm || isVotedFor || isLog',
    mistakes: [
      { label: 'The vote is not saved', expression: 'isCurrentTerm || isLog' },
      { label: 'The term is not saved', expression: 'isVotedFor || isLog' },
      { label: 'The log is not saved', expression: 'isCurrentTerm || isVotedFor' },
    ],
  },
  truncation: {
    prompt: 'A follower deletes its entries after the last one that an AppendEntries confirms if:',
    parameters: ['hasConflict', 'prevLogIndex', 'lastNewIndex'],
    readsLog: true,
    note: `hasConflict is true if one of them has another term than in the request. ${REQUEST_NOTE}`,
    paper: 'hasConflict',
    mistakes: [
      { label: 'Always delete', expression: 'true' },
      { label: 'Delete unless it is a heartbeat', expression: 'lastNewIndex > prevLogIndex' },
      { label: 'Never delete', expression: 'false' },
    ],
  },
  'follower-commit': {
    prompt: 'A follower that accepts an AppendEntries raises its commitIndex to:',
    parameters: ['leaderCommit', 'prevLogIndex', 'lastNewIndex'],
    readsLog: true,
    returnsNumber: true,
    note: REQUEST_NOTE,
    paper: 'min(leaderCommit, lastNewIndex)',
    mistakes: [
      { label: 'Stop at the end of its own log', expression: 'min(leaderCommit, myLastIndex)' },
      { label: 'Copy leaderCommit', expression: 'leaderCommit' },
      { label: 'Commit what was received', expression: 'lastNewIndex' },
    ],
  },
};

/** Returns the inputs as a rule writes them. */
export function inputsOf(rule: EditableRule): string[] {
  const { parameters, readsLog } = RULE_DEFINITIONS[rule];
  return [...parameters, ...(readsLog ? ['myLastIndex', 'myLastTerm', 'termAt(i)'] : [])];
}
