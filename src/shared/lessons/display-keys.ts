// Checks the keys of a lesson that only change what the window shows: `labels`, and a step's `period`.
import type { Lesson } from './lesson.ts';

const FORMAT_MIN = 4;
const LABEL_CHARS_MAX = 16;

/** Returns the first misuse with the position of its step, which is -1 for `labels`, or null. */
export function displayKeyError({
  format,
  sandbox,
  labels,
  steps,
}: Lesson): { position: number; message: string } | null {
  const first = steps.findIndex(({ period }) => period !== undefined);
  if (format < FORMAT_MIN && (labels !== undefined || first >= 0))
    return { position: first, message: `"${first < 0 ? 'labels' : 'period'}" needs "format: ${FORMAT_MIN}"` };
  const invalid = Object.entries(labels ?? {}).find(
    ([, text]) => text === '' || [...text].length > LABEL_CHARS_MAX,
  );
  if (invalid !== undefined)
    return {
      position: -1,
      message: `the label of ${invalid[0]} must have 1 to ${LABEL_CHARS_MAX} characters`,
    };
  if (sandbox && first >= 0)
    return { position: first, message: '"period" works only on real nodes. Remove it' };
  const position = steps.findIndex(
    (step) => step.period !== undefined && (step.period !== 'new' || step.do.length === 0),
  );
  return position < 0 ? null : { position, message: '"period" must be "new", in a step that has "do"' };
}
