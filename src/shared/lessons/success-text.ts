// The verdict of a lesson in which nothing failed.
import { counted } from '../../analysis/model/counted.ts';

/** `warnings` is null if their number is unknown, as in a recording. */
export function successText(checks: number, warnings: number | null): string {
  if (checks > 0 && warnings === 0) return 'All checks passed.';
  const result = checks === 0 ? 'No expectation was checked.' : `${counted(checks, 'check')} passed.`;
  return warnings
    ? `${result} The lesson may not run as intended: see the ${counted(warnings, 'warning')} above.`
    : result;
}
