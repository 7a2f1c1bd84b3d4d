// The text that `quorumlab lab` prints for Maelstrom nodes.

import { counted } from '../../../analysis/model/counted.ts';
import type { Rule } from '../../../checkers/recording/rules.ts';
import { pc } from '../../../cli/common/colours.ts';
import { describeDiagnosis } from '../../../cli/recordings/describe-diagnosis.ts';
import type { MaelstromReport } from './maelstrom-verdict.ts';
import {
  describeUnseen,
  findingHeading,
  findingSentences,
  joinSections,
  openCommand,
  section,
} from './report-text.ts';

/** Maelstrom nodes show neither their saves nor their state machines. */
const NEVER_SEEN: readonly Rule[] = ['statesDiffer', 'voteNotSaved', 'entriesNotSaved'];

export function describeMaelstromReport(report: MaelstromReport): string[] {
  const { readAs, notices, findings, hints, problems, diagnosis } = report;
  const cause = findings.find(({ rule }) => rule === diagnosis?.cause?.rule);
  const others = findings.filter((finding) => finding !== cause);
  const describe = (finding: (typeof findings | typeof hints)[number], isHint: boolean, label = '') => [
    label + findingHeading(finding, isHint),
    ...findingSentences(finding.node ?? 'The clients', finding).map((line) => `  ${line}`),
  ];
  return joinSections([
    ...problems.map((problem) => section(problem.split('\n'), pc.yellow)),
    section(readAs === null ? [] : [readAs]),
    ...notices.map((notice) => section(notice.split('\n'))),
    section(describeTotals(report), pc.bold),
    section(diagnosis === null ? [] : describeDiagnosis(diagnosis), pc.red),
    section(cause === undefined ? [] : describe(cause, false, 'Cause: '), pc.red),
    ...others.map((finding) =>
      section(describe(finding, false, diagnosis?.broken ? 'Also found: ' : ''), pc.red),
    ),
    ...hints.map((hint) => section(describe(hint, true), pc.yellow)),
    section(describeScope(report)),
  ]);
}

function describeTotals({ verdict, findings, nodes, calls, operations }: MaelstromReport): string[] {
  const { ok, fail, info } = operations;
  const later = findings.length > 1 ? ' Later violations are often consequences of the first.' : '';
  const heading = {
    ok: 'No violation was found.',
    violation: `The nodes violated ${counted(findings.length, 'rule')}.${later}`,
    failed: 'The run failed because a node stopped.',
    undecided: 'The result is undecided.',
  }[verdict];
  if (calls + ok + fail + info === 0) return [heading];
  const [succeeded, failed, unknown] = [ok, fail, info].map((count) => count.toLocaleString('en-US'));
  return [
    heading,
    `${counted(nodes, 'node')}, ${counted(calls, 'Raft call')}, ${counted(ok + fail + info, 'client operation')}: ${succeeded} succeeded, ${failed} failed, ${unknown} with an unknown outcome.`,
  ];
}

function describeScope({
  isInterrupted,
  calls,
  notSeen,
  recording,
  logs,
  diagnosis,
}: MaelstromReport): string[] {
  const unseen = calls === 0 ? [] : notSeen.filter((rule) => !NEVER_SEEN.includes(rule));
  return [
    ...(isInterrupted ? ['The run was interrupted, so this report is incomplete.'] : []),
    ...(calls > 0 ? ['Not checked: what was saved to disk.'] : []),
    ...describeUnseen(unseen),
    `The recording and the logs of the nodes are in ${logs}.`,
    ...(calls > 0 || diagnosis !== null ? [`  ${openCommand(recording)}`] : []),
  ];
}
