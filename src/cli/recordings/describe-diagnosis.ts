// Prints the explanation of a failed test or of a run without progress.

import type { TestOutcome } from '../../analysis/model/recording-line.ts';
import type { Diagnosis } from '../../checkers/diagnosis/diagnosis.ts';
import { describeLinks, describeUndecided, describeWait } from '../../checkers/diagnosis/diagnosis-text.ts';
import { describeHistories } from '../../checkers/diagnosis/history-text.ts';

/** A run without an `outcome` is one of Maelstrom nodes. The result may contain control characters from the recording. */
export function describeDiagnosis(diagnosis: Diagnosis, outcome?: TestOutcome): string[] {
  const undecided = describeUndecided(diagnosis);
  return [
    `${headingOf(outcome)} (${describeWait(diagnosis)})`,
    ...describeLinks(diagnosis).map(({ mark, text }) => `  ${mark.padEnd(5)}${text}`),
    ...(undecided === null ? [] : [`  ${undecided}`]),
    ...describeHistories(diagnosis.histories ?? []).map((line) => `  ${line}`),
  ];
}

function headingOf(outcome: TestOutcome | undefined): string {
  if (outcome === undefined) return 'The clients made no progress';
  const title = outcome.result === 'failed' ? 'The test failed' : 'The test did not finish';
  const [message] = (outcome.message ?? '').trim().split('\n');
  return message ? `${title}: ${message}` : title;
}
