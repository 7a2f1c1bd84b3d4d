// Work and marks belong to a page, although the pages of one origin share their storage.
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import {
  eraseProgress,
  isCompleted,
  keepWork,
  keptWork,
  markCompleted,
} from '../../../../src/renderer/store/lesson-progress.ts';
import { storageOver } from '../../../compatibility/stored-work.ts';

let items: Record<string, string>;
const visit = (pathname) => vi.stubGlobal('location', { pathname });

beforeEach(() => {
  items = {};
  vi.stubGlobal('localStorage', storageOver(items));
  vi.stubGlobal('document', { querySelector: () => ({ textContent: '{"lessons":[],"start":""}' }) });
});
afterEach(() => vi.unstubAllGlobals());

test('a mark and an erasure affect only their page', () => {
  for (const page of ['/a/', '/b/']) {
    visit(page);
    expect(isCompleted({ name: 'week' })).toBe(false);
    markCompleted('week');
    keepWork({ key: `${page}#week`, work: `work on ${page}` });
  }
  expect(isCompleted({ name: 'other', title: 'week' })).toBe(false);
  eraseProgress();
  expect([isCompleted({ name: 'week' }), keptWork()]).toEqual([false, ['work on /a/']]);
  visit('/a/');
  expect(isCompleted({ name: 'week' })).toBe(true);
});

test('old marks and records without a page stay for the other pages', () => {
  items['quorumlab:lessons-taken'] = '["One more node", "quiz"]';
  items['quorumlab:lesson-work'] = '[["5b51e04a 29", "1.old"], ["/c/#quiz", "2.quiz"]]';
  const state = () => [
    isCompleted({ name: 'one-more-node', title: 'Adding a node' }),
    isCompleted({ name: 'quiz' }),
    keptWork(),
  ];
  visit('/d/');
  expect(state()).toEqual([true, false, ['1.old', '2.quiz']]);
  eraseProgress();
  expect(state()).toEqual([false, false, ['2.quiz']]);
  visit('/c/');
  expect(state()).toEqual([true, true, ['1.old', '2.quiz']]);
});

test.each(['', ' v3'])(
  'a record replaces that of an earlier release (key suffix "%s"), but under a key that its open tabs do not write',
  (suffix) => {
    visit('/e/');
    items['quorumlab:lesson-work'] = `[["/e/#quiz${suffix}", "old"]]`;
    keepWork({ key: '/e/#quiz', work: '4.quiz' });
    expect(JSON.parse(items['quorumlab:lesson-work'])).toEqual([['/e/#quiz v4', '4.quiz']]);
  },
);
