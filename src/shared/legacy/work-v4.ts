// Identifies the stored attempts whose release evaluated their goal differently.
import type { StoredAttempt } from '../lessons/work-format.ts';
import { hadEarlierStart } from './work-v3.ts';

/** Up to 0.14.0, these conditions compared the highest terms, and ignored a leader that was down. */
const COMPARED_TERMS = /^\s*(new\s+leader|no\s+election)\b/i;

export function hadOtherEvaluation(attempt: StoredAttempt, expect: readonly string[]): boolean {
  if (typeof attempt.goalChecksum !== 'string') return expect.some(hadEarlierStart);
  return attempt.evaluation === undefined && expect.some((text) => COMPARED_TERMS.test(text));
}
