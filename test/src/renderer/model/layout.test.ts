import { expect, test } from 'vitest';
import { layoutOf, type Selection } from '../../../../src/renderer/model/layout.ts';
import { type Mode, modeOf } from '../../../../src/shared/mode.ts';

const NOTHING: Selection = {
  inspected: null,
  isPresenting: false,
  hasLesson: false,
  hasReport: false,
  hasSteps: false,
  hasElection: false,
  hasDisk: false,
  hasWhatIf: false,
  isSandbox: false,
};

test.each<[Mode['time'], Partial<Selection>, string | null, string | null]>([
  ['running', {}, 'charts', 'events'],
  ['running', { isPresenting: true }, 'charts', null],
  ['running', { hasElection: true }, 'charts', 'election'],
  ['running', { inspected: 'why' }, null, 'inspector'],
  ['running', { hasLesson: true }, 'charts', null],
  ['running', { hasLesson: true, inspected: 'details' }, null, 'details'],
  ['running', { hasDisk: true, hasElection: true }, 'charts', 'disk'],
  ['running', { hasDisk: true, hasLesson: true }, 'charts', null],
  ['stepping', { isSandbox: true, hasSteps: true, hasReport: true }, 'steps', 'sandbox'],
  ['running', { hasSteps: true, hasReport: true }, 'steps', 'findings'],
  ['past', { isSandbox: true, hasSteps: true, hasWhatIf: true }, 'steps', 'sandbox'],
  ['past', { hasSteps: true, hasReport: true }, 'findings', 'events'],
])('%s with %j shows %s above %s', (time, selection, upper, lower) => {
  expect(layoutOf({ ...modeOf(null, null), time }, { ...NOTHING, ...selection })).toEqual({ upper, lower });
});
