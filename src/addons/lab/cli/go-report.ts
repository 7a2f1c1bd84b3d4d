// The text that `quorumlab lab` prints for a Go lab.

import { printable } from '../../../../engine/protocol/bytes/printable.ts';
import { counted } from '../../../analysis/model/counted.ts';
import { RULE_TEXTS, type Rule } from '../../../checkers/recording/rules.ts';
import { pc } from '../../../cli/common/colours.ts';
import type { RunTotals } from '../go/go-lab.ts';
import type { FindingGroup, LabReport } from '../go/summary.ts';
import { describeFailedTest, RESULTS } from './failure-text.ts';
import {
  describeUnseen,
  findingHeading,
  findingSentences,
  joinSections,
  openCommands,
  section,
} from './report-text.ts';

/** A Go lab never has the data for these rules. */
const NEVER_SEEN: readonly Rule[] = ['statesDiffer', 'linearizable'];

// biome-ignore lint/suspicious/noControlCharactersInRegex: it matches the escape sequences for colors.
const COLORS = /\u001b\[[\d;]*m|\r$/g;

/** Returns a program's output without its colors, and with every other control character but the tab escaped. */
export function safeOutput(lines: readonly string[]): string {
  return lines.map((line) => `${line.replace(COLORS, '').split('\t').map(printable).join('\t')}\n`).join('');
}

export function describeRun({ run, tests, passed, violating }: RunTotals, runs: number): string {
  const violations = violating > 0 ? `, ${violating} violated a rule` : '';
  return `Run ${run} of ${runs}: ${passed} of ${counted(tests, 'test')} passed${violations}`;
}

export function describeReport(report: LabReport, out: string): string[] {
  const notices = [...(report.readAs === null ? [] : [report.readAs]), ...report.notices];
  return joinSections([
    ...report.problems.map((problem) => section(problem.split('\n'), pc.yellow)),
    notices.map(printable),
    report.tests.total > 0 ? [pc.bold(describeTotals(report))] : [],
    ...report.explanations.map((group) => section(describeFailedTest(group), pc.red)),
    ...report.findings.map((group) => section(describeFinding(group), pc.red)),
    ...report.hints.map((group) => section(describeFinding(group, true), pc.yellow)),
    describeScope(report, out),
  ]);
}

function describeTotals({ tests, runs, calls, problems }: LabReport): string {
  const results = (['passed', 'failed', 'unfinished'] as const)
    .filter((result) => tests[result] > 0)
    .map((result) => `${tests[result].toLocaleString('en-US')} ${RESULTS[result]}`);
  const totals = `${counted(tests.total, 'test')}${runs > 1 ? ` in ${runs} runs` : ''}: ${results.join(', ')}.`;
  if (tests.checked === 0) return `${totals} None could be checked.`;
  const unchecked = tests.total - tests.checked;
  let verdict = `No violation was found in ${counted(calls, 'call')}.`;
  if (tests.violating > 0) verdict = `${tests.violating} of them violated a rule of Raft.`;
  else if (problems.length > 0)
    verdict = 'The check is incomplete. The part that was checked has no violation.';
  return `${totals} ${verdict}${unchecked > 0 ? ` ${counted(unchecked, 'test')} could not be checked.` : ''}`;
}

/** Describes the tests that passed. The findings of any other test are part of its explanation. */
function describeFinding({ passed, examples, ...rule }: FindingGroup, isHint = false): string[] {
  const [first, ...rest] = examples.filter(({ result }) => result === 'passed');
  if (first === undefined) return [];
  const lines = [
    ...findingSentences(`${first.test}, which passed`, first),
    ...first.others.map((rule) => `Later in this test: ${RULE_TEXTS[rule].title}.`),
    ...openCommands([first]),
    ...(passed > 1 ? [`Also in ${counted(passed - 1, 'other test')}.`] : []),
    ...openCommands(rest),
  ];
  return [findingHeading(rule, isHint), ...lines.map((line) => `  ${line}`)];
}

function describeScope(report: LabReport, out: string): string[] {
  const { tests, notSeen, hasApplies, isInterrupted, recordings } = report;
  const unseen = notSeen.filter((rule) => !NEVER_SEEN.includes(rule));
  return [
    ...(isInterrupted ? ['The tests were interrupted, so this report is incomplete.'] : []),
    ...(tests.checked > 0 && !hasApplies ? ['Not checked: what was applied to the state machine.'] : []),
    ...describeUnseen(unseen),
    ...(recordings > 0 ? [printable(`Kept ${counted(recordings, 'recording')} in ${out}.`)] : []),
  ];
}
