// Tests that are too slow for `npm test -- slow`. `npm run explore -- cluster` runs the files that define them.
import { type TestFunction, test } from 'vitest';
import { VOLUME } from '../../support/randomised.ts';

export const IS_EXPLORING = VOLUME > 1;

/** Defines a test only under `npm run explore`, so that `npm test -- slow` reports no skip for it. */
export function exploreTest(title: string, run: TestFunction): void {
  if (IS_EXPLORING) test(title, run);
}

/** Returns further cases for `test.each` under `npm run explore`, and otherwise none. */
export function exploreCases<Case>(...cases: Case[]): Case[] {
  return IS_EXPLORING ? cases : [];
}
