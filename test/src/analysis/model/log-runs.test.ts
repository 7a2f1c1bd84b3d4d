// A log told by its changes is the log that there is.
import { expect, it } from 'vitest';
import { Random } from '../../../../engine/platform/random.ts';
import {
  changedLog,
  type LogRun,
  logChanges,
  termsBetween,
} from '../../../../src/analysis/model/log-runs.ts';
import { SEED } from '../../../support/randomised.ts';

it('whatever happens to the log', () => {
  const source = new Random(SEED);
  const random = (below: number) => source.below(below);
  let terms: number[] = [];
  let first = 1;
  let told: readonly LogRun[] = [];
  let before: readonly LogRun[] = [];
  for (let step = 0; step < 3000; step++) {
    const last = first + terms.length - 1;
    const term = (terms.at(-1) ?? 0) + random(2);
    if (random(4) === 0) terms = terms.slice(0, random(terms.length + 1));
    if (random(6) === 0) {
      const cut = random(terms.length + 1);
      [first, terms] = [first + cut, terms.slice(cut)];
    }
    // A snapshot takes the place of everything.
    if (random(40) === 0) [first, terms] = [last + 3, []];
    for (let count = random(4); count > 0; count--) terms.push(Math.max(term, terms.at(-1) ?? 0));
    const now = termsBetween(
      terms.map((each, at) => [first + at, each]),
      ...([first, first + terms.length - 1] as const),
    );
    told = termsBetween(changedLog(told, logChanges(before, now)), first, first + terms.length - 1);
    expect(told, `seed ${SEED}, step ${step}`).toEqual(now);
    before = now;
  }
});
