// The text that `quorumlab lab` prints for a Go lab.
import { RULE_TEXTS, type Rule } from '../../../engine/analysis/checks/recording/rules.ts';
import type { RunTotals } from '../../../engine/lab/go/go-lab.ts';
import type { Example, FailureGroup, FindingGroup, LabReport } from '../../../engine/lab/go/summary.ts';
import { printable } from '../../../engine/protocol/bytes/printable.ts';
import { counted } from '../../shared/console/counted.ts';
import { pc } from '../common/colours.ts';
import { findingHeading, findingSentences, joinSections, openCommand, section } from './report-text.ts';

const RESULTS = { passed: 'passed', failed: 'failed', unfinished: 'did not finish' } as const;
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
    notices.map(printable),
    report.tests.total > 0 ? [pc.bold(describeTotals(report))] : [],
    ...report.findings.map((group) => section(describeFinding(group), pc.red)),
    ...report.failures.map((group) => section(describeFailure(group), pc.red)),
    ...report.hints.map((group) => section(describeFinding(group, true), pc.yellow)),
    ...report.problems.map((problem) => section(problem.split('\n'), pc.yellow)),
    describeScope(report, out),
  ]);
}

function describeTotals({ tests, runs, calls, problems }: LabReport): string {
  const results = (['passed', 'failed', 'unfinished'] as const)
    .filter((result) => tests[result] > 0)
    .map((result) => `${tests[result].toLocaleString('en-US')} ${RESULTS[result]}`);
  const totals = `${counted(tests.total, 'test')}${runs > 1 ? ` in ${runs} runs` : ''}: ${results.join(', ')}.`;
  if (tests.checked === 0) return `${totals} None could be checked.`;
  const gap = problems.length > 0 ? ', but the check is incomplete' : '';
  const unchecked = tests.total - tests.checked;
  const verdict =
    tests.violating > 0
      ? `${tests.violating} of them violated a rule of Raft.`
      : `No violation was found in ${counted(calls, 'call')}${gap}.`;
  return `${totals} ${verdict}${unchecked > 0 ? ` ${counted(unchecked, 'test')} could not be checked.` : ''}`;
}

function describeFinding({ tests, examples, ...rule }: FindingGroup, isHint = false): string[] {
  const [first, ...rest] = examples;
  const heading = findingHeading(rule, isHint);
  if (first === undefined) return [heading];
  const { test, result, others, testerMessage } = first;
  const lines = [
    ...findingSentences(`${test}, which ${RESULTS[result]}`, first),
    ...others.map((rule) => `Later in this test: ${RULE_TEXTS[rule].title}.`),
    ...(testerMessage === undefined ? [] : [`The test ended with: ${testerMessage}`]),
    ...openCommands([first]),
    ...(tests > 1 ? [`Also in ${counted(tests - 1, 'other test')}.`] : []),
    ...openCommands(rest),
  ];
  return [heading, ...lines.map((line) => `  ${line}`)];
}

function describeFailure({ test, tests, examples }: FailureGroup): string[] {
  const result = examples.some((example) => example.result === 'failed') ? 'failed' : 'unfinished';
  const scope = examples.some(({ isChecked }) => isChecked) ? ', and no violation was found in it' : '';
  const lines = examples.flatMap((example) => [
    ...(example.message === undefined ? [] : [example.message]),
    ...openCommands([example]),
  ]);
  const heading = `${test} ${RESULTS[result]}${tests > 1 ? ` ${counted(tests, 'time')}` : ''}${scope}`;
  return [heading, ...[...new Set(lines)].map((line) => `  ${line}`)];
}

function openCommands(examples: readonly Example[]): string[] {
  return examples.flatMap(({ recording }) => (recording === null ? [] : [openCommand(recording)]));
}

function describeScope({ tests, notSeen, isInterrupted, recordings }: LabReport, out: string): string[] {
  const unseen = notSeen.filter((rule) => !NEVER_SEEN.includes(rule));
  return [
    ...(isInterrupted ? ['The tests were interrupted, so this report is incomplete.'] : []),
    ...(tests.checked > 0 ? ['Not checked: what was applied to the state machine.'] : []),
    ...(unseen.length > 0 ? [`Not checked for lack of data: ${unseen.join(', ')}.`] : []),
    ...(recordings > 0 ? [printable(`Kept ${counted(recordings, 'recording')} in ${out}.`)] : []),
  ];
}
