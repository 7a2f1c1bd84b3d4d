// A teacher edits and republishes homework between two visits of a student.

import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, type Page, type TestInfo, test } from '@playwright/test';
import { decodeSandbox, encodeSandbox } from '../../../src/shared/link-format.ts';
import { fixturePath } from '../../compatibility/fixture-files.ts';

const CLI = resolve(import.meta.dirname, '../../../out/main/cli.js');
const RELEASE = '4bcf2b5b';
const cli = (...args: string[]) => spawnSync(process.execPath, [CLI, ...args], { encoding: 'utf8' });
const ask = (text: string, options: string[], answer: unknown) => ({
  ask: text,
  options,
  answer,
  because: 'Figure 2.',
});
const quiz = (title: string, ...steps: object[]) => JSON.stringify({ title, sandbox: 'paper', steps });

function course(page: Page, info: TestInfo) {
  const out = info.outputPath('course.html');
  const fileOf = (name: string) => info.outputPath(`${name}.lesson.yaml`);
  const column = page.getByTestId('lesson');
  const button = (name: string) => column.getByRole('button', { name, exact: true });
  const visit = async (fragment: string) => {
    await page.goto('about:blank');
    await page.goto(`${pathToFileURL(out)}#${fragment}`);
  };
  return {
    column,
    button,
    visit,
    publish(lessons: Record<string, string>, flags = ['--no-solutions']) {
      for (const [name, text] of Object.entries(lessons)) writeFileSync(fileOf(name), text);
      const files = Object.keys(lessons).flatMap((name) => ['--lesson', fileOf(name)]);
      expect(cli('playground', '--out', out, ...files, ...flags).status).toBe(0);
    },
    /** Clicks one of `clicks` at each question, and returns the link to hand in. */
    async handIn(...clicks: string[]) {
      for (;;) {
        await expect(column).not.toHaveAttribute('data-prompt', 'running');
        const { prompt, stop = '' } = await column.evaluate(({ dataset }) => ({ ...dataset }));
        if (prompt === 'end') break;
        await button((prompt === 'question' && clicks.shift()) || 'Continue').click();
        await expect(column).not.toHaveAttribute('data-stop', stop);
      }
      await button('Copy the link to hand in').click();
      const link = await page.getByLabel('Link with your work').inputValue();
      await page.keyboard.press('Escape');
      return link.slice(link.indexOf('#') + 1);
    },
    grade: (name: string, link: string) =>
      cli('lesson', fileOf(name), '--link', `#${link}`).stdout.match(
        /(Correct|Wrong): .*|Not answered|Needs review/g,
      ),
  };
}

test('answers survive each edit of a published lesson', async ({ page }, info) => {
  const { column, visit, publish, handIn, grade } = course(page, info);
  let title = 'Week 3: Raft basiks';
  let votes = ask('How many of five nodes elect a leader?', ['Two votes', 'Three votes', 'Five votes'], 1);
  let leaders = ask('Can one term have two leaders?', ['Yes', 'No'], 1);
  let check = { expect: 'no leader' };
  const week = () => quiz(title, votes, { ...leaders, ...check });
  publish({ 'week-3': week() });
  await visit('lesson=week-3');
  const first = await handIn('Three votes', 'Yes');
  const edits = {
    'a corrected answer key': () => {
      [votes, leaders] = [
        { ...votes, answer: 2 },
        { ...leaders, answer: 2 },
      ];
    },
    'a corrected title and other option': () => {
      [title, votes] = ['Week 3: Raft basics', { ...votes, options: votes.options.with(2, 'All votes') }];
    },
    'a corrected expectation': () => {
      check = { expect: 'n1 follows' };
    },
    'reordered options': () => {
      leaders = { ...leaders, options: ['No', 'Yes'], answer: 1 };
    },
  };
  const grades = ['Correct: Three votes', 'Wrong: Yes'];
  for (const [name, edit] of Object.entries(edits))
    await test.step(name, async () => {
      edit();
      publish({ 'week-3': week() });
      await visit('lesson=week-3');
      await expect(column).toContainText('Recorded: Three votes');
      expect([grade('week-3', await handIn('Continue', 'Continue')), grade('week-3', first)]).toEqual([
        grades,
        grades,
      ]);
    });

  await test.step('a new lesson of the same shape', async () => {
    publish({ 'week-3': week(), 'week-4': week() });
    await visit('lesson=week-4');
    await expect(column).toContainText('Your last answer counts.');
    await expect(column).not.toContainText('Recorded');
    await handIn('All votes', 'No');
  });

  await test.step('an inserted question, and a replaced one', async () => {
    const replaced = ask('Does a restart keep the log?', ['No', 'Yes'], 2);
    publish({ 'week-3': quiz('Week 4', replaced, ask('Is n1 up?', ['It is', 'It is not'], 1), votes) });
    expect(grade('week-3', first)).toEqual(['Needs review', 'Needs review', grades[0]]);
    await visit('lesson=week-3');
    await expect(column).toContainText('The lesson has changed since you answered');
    expect(grade('week-3', await handIn('Yes', 'It is', 'Continue'))).toEqual([
      'Correct: Yes',
      'Correct: It is',
      grades[0],
    ]);
  });
});

test("a classmate's link opens beside the student's work, and a reload keeps changes to a link", async ({
  page,
}, info) => {
  const { column, button, visit, publish, handIn, grade } = course(page, info);
  publish({ quiz: quiz('Quiz', ask('Which state persists?', ['Term', 'Role', 'Vote'], [1, 3])) });
  const select = async (...names: string[]) => {
    for (const name of names) await button(name).click();
  };
  const marks = () => page.evaluate("localStorage.getItem('quorumlab:lessons-completed')");
  await visit('lesson=quiz');
  await select('Role');
  const classmates = await handIn('Continue');
  await page.evaluate('localStorage.clear()');
  await visit('lesson=quiz');
  await select('Term', 'Vote');
  await handIn('Continue');

  await page.evaluate("localStorage.removeItem('quorumlab:lessons-completed')");
  await visit(classmates);
  await expect(column).toContainText('Opened from a link');
  await select('Return to the question', 'Term', 'Summary');
  await expect(page.getByTestId('lesson-summary')).toContainText('Recorded: Term');
  await expect.poll(() => page.evaluate("localStorage['quorumlab:lesson-work']")).toContain(' link ');
  await page.reload();
  await expect(column).toContainText('Opened from a link');
  expect(grade('quiz', await handIn())).toEqual(['Wrong: Term']);
  await visit(classmates);
  await expect(column).toContainText('with your changes');
  await expect(page.getByTestId('lesson-summary')).toContainText('Recorded: Term');
  expect(await marks()).toBeNull();
  await visit('lesson=quiz');
  expect(grade('quiz', await handIn('Continue'))).toEqual(['Correct: Term; Vote']);
  expect(await marks()).toContain('course.html#quiz');

  await visit(
    `sandbox=${encodeSandbox({ kind: 'paper', nodes: 3, moves: [{ line: 'timeout n2', ok: true }] })}`,
  );
  await expect(page.getByTestId('sandbox')).toBeVisible();
  await page.getByTestId('console-input').fill('kill n1');
  await page.keyboard.press('Enter');
  const keptMoves = async () => {
    const fragment = await page.evaluate<string | undefined>('history.state?.fragment');
    return fragment && decodeSandbox(fragment.replace('sandbox=', '')).moves;
  };
  await expect.poll(keptMoves).toHaveLength(2);
  await page.reload();
  await expect(page.getByTestId('node-1')).toHaveAttribute('data-state', 'crashed');
  await expect(page.getByTestId('node-2')).toHaveAttribute('data-role', 'candidate');
});

test('a solution that an edit has broken is reported, and the goal is asked again', async ({
  page,
}, info) => {
  const { column, visit, publish, handIn } = course(page, info);
  const goal = (node: string) => ({
    goal: 'Start an election.',
    solution: `timeout ${node}`,
    expect: `${node} campaigns`,
  });
  publish({ week: quiz('Week', goal('n1')) });
  await visit('lesson=week');
  await expect(column).toContainText('Your goal');
  await page.getByTestId('console-input').fill('timeout n1');
  await page.keyboard.press('Enter');
  await expect(column).toContainText('Challenge solved');
  await handIn();
  publish({ week: quiz('Week', goal('n2')) });
  await visit('lesson=week');
  await expect(column).toContainText('your earlier moves do not reach this goal');
  await column.getByRole('button', { name: 'Skip for now' }).click();
  await expect(page.getByTestId('lesson-summary')).toContainText('Needs review');
  await expect(page.getByTestId('lesson-summary')).toContainText(
    /Your moves for: Start an election\.\s*timeout n1/,
  );
});

test('a reload opens a lesson that was not yet published at the first visit', async ({ page }, info) => {
  const { column, visit, publish } = course(page, info);
  const week = quiz('Week', ask('Is n1 up?', ['Yes', 'No'], 1));
  publish({ 'week-1': week });
  await visit('lesson=week-2');
  await expect(page.getByRole('dialog')).toContainText('The link cannot be opened');
  await expect(page.getByTestId('sandbox')).toBeAttached();
  publish({ 'week-1': week, 'week-2': week });
  await page.reload();
  await expect(column).toContainText('Is n1 up?');
});

test('homework with only a goal marks its conditions, and ends on the link to hand in', async ({
  page,
}, info) => {
  const { column, button, visit, publish } = course(page, info);
  const goal = {
    goal: 'Replace a node.',
    solution: ['kill n3', 'timeout n2', 'settle'],
    expect: ['n3 is dead', 'n2 leads'],
  };
  publish({ week: JSON.stringify({ title: 'Week', sandbox: 'paper', conditions: true, steps: [goal] }) });
  await visit('lesson=week');
  const conditions = column.getByRole('list', { name: 'Conditions' }).getByRole('listitem');
  await expect(conditions).toHaveText([/^n3 is down \(now: n3 is running/, /^n2 is the leader/]);
  await page.getByTestId('console-input').fill('kill n3');
  await page.getByTestId('console-input').press('Enter');
  await expect(conditions.first().getByRole('img')).toHaveAccessibleName('Holds');
  await expect(conditions.last().getByRole('img')).toHaveAccessibleName('Does not hold yet');
  await button('Skip for now').click();
  await expect(button('Copy the link to hand in')).toHaveAttribute('data-forward');
  await expect(column.getByRole('button', { name: /^(Next lesson|All lessons)$/ })).toHaveCount(0);
});

test('work that 0.10.12 stored is adopted, or offered if its lesson has changed', async ({ page }, info) => {
  const { column, button, visit, publish } = course(page, info);
  const read = (name: string) => readFileSync(fixturePath(RELEASE, name), 'utf8').trim();
  const storage = JSON.parse(read('stored-work.local-storage.json'));
  const exam = ['exam', read('work-custom-exam--handout.work').replace(/.*work=/, '')];
  const records = JSON.stringify([exam, ...JSON.parse(storage['quorumlab:lesson-work'])]);
  publish({ exam: read('sandbox-custom-exam.yaml').replace('title: Exam', 'title: Final exam') });
  await visit('');
  await page.evaluate((text) => localStorage.setItem('quorumlab:lesson-work', text), records);

  await visit('lesson=first-election');
  const { stop } = JSON.parse(read('stored-work.expected.json')).work['first-election'];
  await expect(column).toHaveAttribute('data-stop', String(stop));
  await expect(page.getByTestId('earlier-work')).toBeHidden();

  await visit('lesson=exam');
  await expect(page.getByTestId('earlier-work')).toContainText('"currentTerm; votedFor"');
  await expect(column).not.toContainText('Recorded');
  await button('Use this work').click();
  await expect(column).toContainText('Recorded: currentTerm; votedFor');
  await expect(page.getByTestId('earlier-work')).toBeHidden();
});
