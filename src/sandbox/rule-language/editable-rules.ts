// The inputs, the paper's version and the common mistakes of each rule that a sandbox can rewrite.
import type { EditableRule } from '../../../engine/protocol/control/stepping.ts';

interface RuleDefinition {
  /** The start of a sentence that the expression completes. */
  prompt: string;
  /** The names of the two numbers that the core passes, in order. */
  parameters: readonly [string, string];
  readsLog: boolean;
  paper: string;
  mistakes: readonly { label: string; expression: string }[];
}

export const RULE_DEFINITIONS: Readonly<Record<EditableRule, RuleDefinition>> = {
  'one-vote': {
    prompt: 'A node may give its vote in this term if:',
    parameters: ['votedFor', 'candidateId'],
    readsLog: false,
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
    parameters: ['N', 'currentTerm'],
    readsLog: true,
    paper: 'termAt(N) == currentTerm',
    mistakes: [
      { label: 'A majority is enough', expression: 'true' },
      { label: 'Check the last entry instead of N', expression: 'myLastTerm == currentTerm' },
      { label: 'Compare with the last term of the log', expression: 'termAt(N) == myLastTerm' },
      { label: 'Require a later term', expression: 'termAt(N) > currentTerm' },
    ],
  },
};

/** Returns the inputs as a rule writes them. */
export function inputsOf(rule: EditableRule): string[] {
  const { parameters, readsLog } = RULE_DEFINITIONS[rule];
  return [...parameters, ...(readsLog ? ['myLastIndex', 'myLastTerm', 'termAt(i)'] : [])];
}
