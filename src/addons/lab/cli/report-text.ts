// The parts that the reports for Go labs and for Maelstrom nodes share.

import { printable } from '../../../../engine/protocol/bytes/printable.ts';
import { shellWord } from '../../../../engine/protocol/bytes/shell-word.ts';
import { counted } from '../../../analysis/model/counted.ts';
import type { Finding, Rule } from '../../../checkers/recording/rules.ts';

export const EXIT_CODES = { ok: 0, violation: 1, failed: 1, undecided: 2 } as const;

/** What each rule checks, as an item of a list. Related rules share an item. */
const SUBJECTS: Readonly<Record<Rule, string>> = {
  oneLeaderATerm: 'one leader per term',
  oneVoteATerm: 'one vote per term',
  termGoesBack: 'decreasing terms',
  commitGoesBack: 'decreasing commit indexes',
  logsMatch: 'log matching',
  committedEntryLost: 'loss of committed entries',
  statesDiffer: 'state machine contents',
  linearizable: 'linearizability',
  violationTold: 'reported violations',
  voteForOlderLog: 'the election restriction',
  leaderWithoutMajority: 'election majorities',
  commitOfEarlierTerm: 'commits of earlier terms',
  commitWithoutMajority: 'commit majorities',
  acknowledgedEntryLost: 'loss of acknowledged entries',
  voteNotSaved: 'saved votes',
  entriesNotSaved: 'saved entries',
  oldTermAccepted: 'requests of earlier terms',
  noProgress: 'repeated rejections',
  acceptedWithoutPreviousEntry: 'the log consistency check',
  leaderLogChanged: "changes to a leader's log",
  applyOutOfOrder: 'the order of applies',
  applyRepeated: 'repeated applies',
  appliesDiffer: 'applied commands',
  snapshotGoesBack: 'snapshots',
  snapshotDiffers: 'snapshots',
  snapshotNotDelivered: 'snapshots',
  snapshotErased: 'snapshots',
};

export function describeUnseen(rules: readonly Rule[]): string[] {
  const subjects = [...new Set(rules.map((rule) => SUBJECTS[rule]))];
  return subjects.length === 0 ? [] : [`Not checked for lack of data: ${subjects.join(', ')}.`];
}

/** Escapes control characters, and colors the first line. */
export function section(lines: readonly string[], color = (text: string) => text): string[] {
  return lines.map((line, index) => (index === 0 ? color(printable(line)) : printable(line)));
}

/** Separates the sections that have lines with an empty line. */
export function joinSections(sections: readonly (readonly string[])[]): string[] {
  return sections
    .filter((lines) => lines.length > 0)
    .flatMap((lines, index) => (index > 0 ? ['', ...lines] : lines));
}

export function findingHeading(rule: { title: string; section: string | null }, isHint: boolean): string {
  return `${isHint ? 'Hint, not a violation: ' : ''}${rule.title}${rule.section === null ? '' : ` (${rule.section})`}`;
}

/** `subject` names where the violation occurred, such as a test or a node. */
export function findingSentences(
  subject: string,
  { at, count = 1, message, details = [] }: Omit<Finding, 'rule'>,
): string[] {
  const when = at === undefined ? '' : `, at ${(at / 1000).toFixed(3)} s`;
  return [
    `${subject}${when}${count > 1 ? `; ${counted(count, 'time')} in all` : ''}`,
    `${message}.`,
    ...details,
  ];
}

/** Returns the command that opens a recording, quoted for the platform's shell. */
export function openCommand(path: string): string {
  const argument = path.startsWith('-') ? `./${path}` : path;
  return `quorumlab recording open ${shellWord(argument, process.platform === 'win32')}`;
}

export function openCommands(examples: readonly { recording: string | null }[]): string[] {
  return examples.flatMap(({ recording }) => (recording === null ? [] : [openCommand(recording)]));
}
