// Describes a test of a Go lab that did not pass, on one screen.

import { counted } from '../../../analysis/model/counted.ts';
import {
  describeLinks,
  describeUndecided,
  describeWait,
} from '../../../checkers/diagnosis/diagnosis-text.ts';
import { describeHistories } from '../../../checkers/diagnosis/history-text.ts';
import { type Finding, type Hint, RULE_TEXTS } from '../../../checkers/recording/rules.ts';
import type { ExplainedExample, ExplanationGroup, PassingRuns } from '../go/summary.ts';
import { findingHeading, openCommands } from './report-text.ts';
import { describeStacks } from './stacks-text.ts';

const ALSO_FOUND_MAX = 3;

export const RESULTS = { passed: 'passed', failed: 'failed', unfinished: 'did not finish' } as const;

export function describeFailedTest({ test, tests, examples, passing }: ExplanationGroup): string[] {
  const [first, ...rest] = examples;
  if (first === undefined) return [];
  const { result, message, diagnosis, stacks, output } = first;
  const wait = diagnosis?.wait.isRecorded ? ` (${describeWait(diagnosis)})` : '';
  const lines = [
    ...describeChain(first, passing),
    ...describeStacks(first),
    ...describeHistories(diagnosis?.histories ?? first.histories ?? []),
    ...describeOthers(first, passing),
    ...(stacks === null || output === null ? [] : [`The full stacks are in ${output}.`]),
    ...openCommands([first]),
    ...(tests > 1
      ? [`This test ${RESULTS[result]} in the same way ${counted(tests - 1, 'more time')}.`]
      : []),
    ...openCommands(rest),
  ];
  return [
    `${test} ${RESULTS[result]}${message === undefined ? '' : `: ${message}`}${wait}`,
    ...lines.map((line) => `  ${line}`),
  ];
}

function describeChain({ diagnosis, stacks, isChecked }: ExplainedExample, passing?: PassingRuns): string[] {
  if (diagnosis === null)
    return isChecked || stacks !== null
      ? []
      : ['This test was not checked, so its failure is not explained.'];
  const undecided = describeUndecided(diagnosis);
  // The goroutines of a hang need the space.
  const rows = describeLinks(diagnosis).filter(({ status }) => stacks === null || status === 'broken');
  return [
    ...rows.map(({ mark, text }) => `${mark.padEnd(4)} ${text}`),
    ...(undecided === null || stacks !== null ? [] : [undecided]),
    ...(diagnosis.cause === null
      ? []
      : [
          ...describeFinding('Cause: ', diagnosis.cause, passing),
          ...(diagnosis.cause.details ?? []).map((line) => `  ${line}`),
        ]),
  ];
}

function describeOthers({ alsoFound, hints }: ExplainedExample, passing?: PassingRuns): string[] {
  const found = [
    ...alsoFound.map((finding) => describeFinding('Also found: ', finding, passing)),
    ...hints.map((hint) => describeFinding('Hint, not a violation: ', hint, passing)),
  ];
  const omitted = found.length - ALSO_FOUND_MAX;
  return [
    ...found.slice(0, ALSO_FOUND_MAX).flat(),
    ...(omitted > 0 ? [`The recording has ${counted(omitted, 'more finding')}.`] : []),
  ];
}

function describeFinding(
  label: string,
  { rule, at, message }: Finding | Hint,
  passing?: PassingRuns,
): string[] {
  const when = at === undefined ? '' : `, at ${(at / 1000).toFixed(3)} s`;
  return [
    `${label}${findingHeading(RULE_TEXTS[rule], false)}${when}${describePassing(rule, passing)}`,
    `  ${message}.`,
  ];
}

function describePassing(rule: (Finding | Hint)['rule'], passing?: PassingRuns): string {
  if (passing === undefined) return '';
  const count = passing.findings[rule] ?? 0;
  return `; ${count > 0 ? 'also ' : ''}in ${count} of ${counted(passing.runs, 'passing run')}`;
}
