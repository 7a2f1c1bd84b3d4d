// Which stored work a lesson opens with: its own, that of a link, or a record of an earlier release.
import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { createMemoryBackend } from '../../../../src/backend/memory-backend.ts';
import { createSwitchableHost } from '../../../../src/backend/switchable-backend.ts';
import { decodeWork, encodeWork } from '../../../../src/shared/lessons/work-format.ts';
import { parseFragment } from '../../../../src/shared/link-format.ts';
import { fixturePath } from '../../../compatibility/fixture-files.ts';

const QUESTION = '{ask: Which, options: [A, B, C]}';
const lesson = (title, steps = QUESTION) =>
  `{title: ${title}, sandbox: paper, solutions: false, steps: [${steps}]}`;
const EXAM = readFileSync(fixturePath('4bcf2b5b', 'sandbox-custom-exam.yaml'), 'utf8');
/** Its first answer is [1, 3]. */
const oldWork = (variant) =>
  parseFragment(readFileSync(fixturePath('4bcf2b5b', `work-custom-exam--${variant}.work`), 'utf8').trim())
    .work;

/** `lessons` are the texts of the page by name, and `stored` stands for the browser's storage. */
async function student(lessons, stored = new Map()) {
  const source = { names: async () => Object.keys(lessons), read: async (name) => lessons[name] };
  const options = { lessons: source, system: 'test', host: 'browser', version: '0', runtime: 'test' };
  const own = await createMemoryBackend({ ...options, sandbox: true });
  await own.started;
  const host = createSwitchableHost({ own, attach: () => Promise.reject(new Error('unused')) });
  onTestFinished(() => host.close());
  const kept = () => [...stored.values()].reverse();
  let tabWork: string;
  /** Makes a call, stores the work as the window does, and returns the lesson's view. */
  const call = async (channel, argument?) => {
    await host.call(channel, argument);
    const { key, work } = await host.call('lesson:work', { kept: kept() });
    if (key !== null) stored.set(key, work);
    tabWork = work;
    return (await host.call('cluster:view', undefined)).lesson;
  };
  const open = (name, more = {}) =>
    call('lesson:start', { name, step: 1, kept: kept(), replace: true, ...more });
  const answer = async (choice) => {
    await call('lesson:restart');
    await call('lesson:next', { choice });
    return parseFragment(await host.call('link:create', undefined)).work;
  };
  const reload = (name) => open(name, { work: tabWork, kept: [tabWork, ...kept()], isReload: true });
  return { call, open, answer, reload, stored };
}

const recorded = async (view) => (await view).answering.recorded;

test('work belongs to the name of its lesson, whatever the titles are', async () => {
  const lessons = { first: lesson('Week'), second: lesson('Week') };
  const { open, answer } = await student(lessons);
  await open('first');
  await answer(2);
  expect(await open('second')).toMatchObject({ answering: { recorded: null }, offers: undefined });
  await answer(3);
  lessons.first = lesson('Elections');
  expect([await recorded(open('first')), await recorded(open('second'))]).toEqual([2, 3]);
});

test.each([
  ['an earlier text', `{say: Five nodes.}, {say: Look.}, ${QUESTION}`],
  ['another option', `{say: Three nodes.}, {say: Look.}, ${QUESTION.replace('C', 'D')}`],
])('after an edit of %s, a handout asks for the recorded answer again', async (_, steps) => {
  const lessons = { week: lesson('Week', `{say: Three nodes.}, {say: Look.}, ${QUESTION}`) };
  const { open, call } = await student(lessons);
  const answering = async () => (await open('week', { step: 3 })).answering;
  await answering();
  await call('lesson:next', { choice: 1 });
  lessons.week = lesson('Week', steps);
  expect(await answering()).toMatchObject({ recorded: 1, isChanged: true });
  await call('lesson:next', { choice: 1 });
  expect(await answering()).toMatchObject({ recorded: 1, isChanged: false });
});

test('a page at another address only offers the work', async () => {
  const { open, answer, call } = await student({ week: lesson('Week') });
  await open('week', { page: '/a/' });
  await answer(2);
  const offered = { answering: { recorded: null }, offers: [{ origin: 'page', text: '"B"' }] };
  expect(await open('week', { page: '/b/' })).toMatchObject(offered);
  expect(await recorded(call('lesson:adopt', { offer: 0 }))).toBe(2);
  expect(await open('week', { page: '/c/' })).toHaveProperty('offers.length', 2);
  await call('lesson:adopt', { offer: null });
  expect(await open('week', { page: '/c/' })).toMatchObject({
    answering: { recorded: null },
    offers: undefined,
  });
});

test("work that starts at a teacher's link without work does not continue it", async () => {
  const { open, answer } = await student({ week: lesson('Week') });
  await open('week', {
    work: encodeWork({ version: 'v', lesson: 'week', id: 1, current: [], revisions: [] }),
  });
  expect(decodeWork(await answer(1)).continues).toBeUndefined();
});

test("a changed link stays beside the reader's work, and does not merge into its author's", async () => {
  const lessons = { week: lesson('Week') };
  const [author, reader] = [await student(lessons), await student(lessons)];
  await Promise.all([author.open('week'), reader.open('week')]);
  const [work] = [await author.answer(1), await reader.answer(2)];
  expect(await reader.open('week', { work })).toMatchObject({ isFromLink: true, answering: { recorded: 1 } });
  const changed = await reader.answer(3);
  expect(decodeWork(changed).continues).toEqual([decodeWork(work).id]);
  expect(await reader.reload('week')).toMatchObject({
    isFromLink: true,
    lines: [{ chosen: 3 }],
  });
  expect(await reader.open('week')).toMatchObject({ isFromLink: undefined, answering: { recorded: 2 } });
  for (const link of [work, changed])
    expect(await reader.open('week', { work: link })).toMatchObject({
      isLinkChanged: true,
      answering: { recorded: 3 },
    });
  expect(await author.open('week', { work: changed })).toMatchObject({ isFromLink: true });
  expect(await author.open('week', { work })).toMatchObject({
    isFromLink: undefined,
    answering: { recorded: 1 },
  });
});

test("work that continues a link can become the reader's own, and the link then opens it", async () => {
  const lessons = { week: lesson('Week') };
  const [laptop, desktop] = [await student(lessons), await student(lessons)];
  await laptop.open('week');
  const work = await laptop.answer(1);
  await desktop.open('week', { work });
  await desktop.answer(2);
  expect(await desktop.open('week')).toMatchObject({ offers: [{ origin: 'link', text: '"B"' }] });
  await desktop.call('lesson:adopt', { offer: 0 });
  await desktop.answer(3);
  expect(await desktop.open('week', { work })).toMatchObject({
    isFromLink: undefined,
    answering: { recorded: 3 },
  });
});

test.each([
  ['n1 has term 1', true],
  ['n1 has term 2', undefined],
])('the moves of a goal are replayed against the corrected check "%s"', async (check, wasSolved) => {
  const lessons = { week: lesson('Week', '{goal: Start an election., expect: n1 campaigns}, {say: Done.}') };
  const { open, call } = await student(lessons);
  await open('week');
  await call('console:execute', { line: 'timeout n1' });
  await call('lesson:next', {});
  lessons.week = lessons.week.replace('n1 campaigns', check);
  const { prompt } = (await open('week', { step: undefined })).stop;
  expect([prompt.kind, prompt.solvedBy, prompt.wasSolved]).toEqual(['challenge', null, wasSolved]);
  expect(prompt.isChanged).toBe(wasSolved ? undefined : true);
});

test('a record of 0.10.12 is adopted once, by the only lesson that matches it', async () => {
  const lessons = { exam: EXAM, copy: EXAM.replace('title: Exam', 'title: Copy') };
  const { open } = await student(lessons, new Map([['old', oldWork('complete')]]));
  expect(await open('copy')).toMatchObject({ answering: { recorded: null }, offers: undefined });
  expect(await open('exam')).toMatchObject({ answering: { recorded: [1, 3] }, offers: undefined });
  [lessons.exam, lessons.copy] = [lessons.copy, lessons.exam];
  expect([await recorded(open('copy')), await recorded(open('exam'))]).toEqual([null, [1, 3]]);
});

test('an offered record of 0.10.12 follows its questions past an inserted one', async () => {
  const inserted = 'steps:\n  - {ask: New, options: [A, B, C], answer: 1, because: A.}\n';
  const lessons = { exam: EXAM.replace('steps:\n', inserted) };
  const { open, call } = await student(lessons, new Map([['old', oldWork('complete')]]));
  await open('exam');
  expect(await recorded(call('lesson:adopt', { offer: 0 }))).toBeNull();
  await call('lesson:next', { choice: 1 });
  expect(await recorded(call('lesson:next', {}))).toEqual([1, 3]);
});

test.each([
  ['two lessons match', { exam: EXAM, copy: EXAM }, ['complete']],
  ['the title has changed', { exam: EXAM.replace('title: Exam', 'title: Final') }, ['complete']],
  ['a check has changed', { exam: EXAM.replace('n2 leads, ', '') }, ['complete']],
  ['two records match', { exam: EXAM }, ['complete', 'handout']],
])('the student chooses a record of 0.10.12 if %s', async (_case, lessons, variants) => {
  const { open, call } = await student(lessons, new Map(variants.map((each) => [each, oldWork(each)])));
  const offers = variants.map(() => ({
    origin: 'release',
    text: expect.stringContaining('"currentTerm; votedFor"'),
  }));
  expect(await open('exam')).toMatchObject({ answering: { recorded: null }, offers });
  await call('lesson:adopt', { offer: 0 });
  expect(await open('exam')).toMatchObject({ answering: { recorded: [1, 3] }, offers: undefined });
  if ('copy' in lessons)
    expect(await open('copy')).toMatchObject({ answering: { recorded: null }, offers: undefined });
});
