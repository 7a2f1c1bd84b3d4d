import { expect, test } from 'vitest';
import { layoutOf, type Selection } from '../../../../src/renderer/model/layout.ts';
import { type Mode, modeOf } from '../../../../src/shared/mode.ts';

const NOTHING: Selection = {
  inspected: null,
  hasLesson: false,
  hasReport: false,
  hasSteps: false,
  hasWhatIf: false,
  isSandbox: false,
};

test.each<[Mode['time'], Partial<Selection>, string | null, string | null]>([
  ['running', {}, 'charts', 'events'],
  ['running', { inspected: 'why' }, 'charts', 'inspector'],
  ['running', { hasLesson: true }, 'charts', null],
  ['running', { hasLesson: true, isAboutClients: true }, null, null],
  ['running', { hasLesson: true, inspected: 'details' }, null, 'details'],
  ['running', { presented: 'all' }, 'charts', null],
  ['running', { presented: 'all', inspected: 'why' }, 'charts', 'inspector'],
  ['running', { presented: 'board' }, null, null],
  ['past', { presented: 'all', hasReport: true }, 'findings', 'events'],
  ['stepping', { isSandbox: true, hasSteps: true, hasReport: true }, 'steps', 'sandbox'],
  ['running', { hasSteps: true, hasReport: true }, 'steps', 'findings'],
  ['past', { isSandbox: true, hasSteps: true, hasWhatIf: true }, 'steps', 'sandbox'],
  ['past', { hasSteps: true, hasReport: true }, 'findings', 'events'],
])('%s with %j shows %s above %s', (time, selection, upper, lower) => {
  expect(layoutOf({ ...modeOf(null, null), time }, { ...NOTHING, ...selection })).toEqual({ upper, lower });
});
