import { afterEach, expect, test, vi } from 'vitest';
import { lessonActions } from '../../../../src/renderer/actions/lesson-actions.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test('each draft is named after the local time of its save', async () => {
  const link = { download: '', click: () => {} };
  vi.stubGlobal('document', { createElement: () => link });
  const { saveLesson } = lessonActions({ bridge: { call: async () => 'title: T' }, notify: vi.fn() });
  vi.setSystemTime(new Date(2027, 0, 2, 4, 43, 59));
  await saveLesson();
  expect(link.download).toBe('draft-2027-01-02-04-43-59.lesson.yaml');
  vi.setSystemTime(new Date(2027, 0, 2, 16, 0, 0));
  await saveLesson();
  expect(link.download).toBe('draft-2027-01-02-16-00-00.lesson.yaml');
});
