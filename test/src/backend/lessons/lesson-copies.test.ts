// Lessons that were copied from one template have the same commands, but each keeps its own work.
import { expect, onTestFinished, test } from 'vitest';
import { createSwitchableHost } from '../../../../src/backend/switchable-backend.ts';
import { decodeWork } from '../../../../src/shared/link-format.ts';
import { openSandbox } from '../steps/sandbox.ts';

const lesson = (title, options, last = '{say: Go., do: timeout n1}') =>
  `{title: ${title}, sandbox: paper, solutions: false, steps: [{ask: Which, options: [${options}]}, ${last}]}`;

async function student() {
  const { host: own } = await openSandbox(3);
  const host = createSwitchableHost({ own, attach: () => Promise.reject(new Error('unused')) });
  onTestFinished(() => host.close());
  const stored = new Map();
  const kept = () => [...stored.values()].reverse();
  /** Opens the lesson, answers it if there is a choice, stores the work and returns the recorded choice. */
  const take = async (text, { choice, work } = {}) => {
    await host.call('lesson:start', { text, work, kept: kept(), replace: true });
    if ((await host.call('cluster:view', undefined)).lesson.waitsFor === 'next')
      await host.call('lesson:next', {});
    if (choice) await host.call('lesson:next', { choice });
    const saved = await host.call('lesson:work', { kept: kept() });
    if (saved === null) return null;
    stored.delete(saved.key);
    stored.set(saved.key, saved.work);
    return decodeWork(saved.work).answers[1].choice;
  };
  return { host, take, stored };
}

test.each([
  ['Red, Blue', null],
  ['Yes, No', 2],
])('a second homework with the options %s leaves the first unchanged', async (options, inherited) => {
  const { take, stored } = await student();
  const first = lesson('Week 1', 'Yes, No');
  const second = lesson('Week 2', options);
  await take(first, { choice: 2 });
  const [[key, work]] = stored;
  expect(await take(second)).toBe(inherited);
  await take(second, { choice: 1 });
  expect(stored.get(key)).toBe(work);
  expect(await take(first, { work })).toBe(2);
  expect(await take(second)).toBe(1);
  expect(await take(first)).toBe(2);
  // In a browser that has only the second homework, nothing is added to the link of the first.
  stored.delete(key);
  expect(await take(first, { work })).toBeNull();
});

test.each([
  ['reworded', lesson('Week 1', 'Always, Never')],
  ['retitled', lesson('Elections', 'Yes, Never')],
])('stored work opens after its lesson was %s', async (_change, text) => {
  const { take } = await student();
  await take(lesson('Week 1', 'Yes, No'), { choice: 2 });
  expect(await take(text)).toBe(2);
});

test('a quiz continues the work of another title only from its link', async () => {
  const { take, stored } = await student();
  await take(lesson('Quiz 1', 'Yes, No', '{say: Done.}'), { choice: 2 });
  const retitled = lesson('Quiz 2', 'Yes, No', '{say: Done.}');
  expect(await take(retitled)).toBeNull();
  expect(await take(retitled, { work: [...stored.values()][0] })).toBe(2);
});

test('an open lesson ignores the work that another tab stores for its copy', async () => {
  const { host, take } = await student();
  await take(lesson('Week 2', 'Yes, No'));
  const otherTab = await student();
  await otherTab.take(lesson('Week 1', 'Yes, No'), { choice: 1 });
  expect(await host.call('lesson:work', { kept: [...otherTab.stored.values()] })).toBeNull();
});

test('a lesson reports inherited work only if it started from another title', async () => {
  const { host, take } = await student();
  const isInherited = async () => (await host.call('cluster:view', undefined)).lesson.isInherited;
  await take(lesson('Week 1', 'Yes, No'), { choice: 2 });
  await take(lesson('Week 2', 'Yes, No'));
  expect(await isInherited()).toBe(true);
  await host.call('lesson:restart', undefined);
  expect(await isInherited()).toBe(true);
  for (const text of [lesson('Week 1', 'Yes, No'), lesson('Week 3', 'Red, Blue')]) {
    await take(text);
    expect(await isInherited()).toBeUndefined();
  }
});
