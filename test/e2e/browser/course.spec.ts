// A student follows the course in the playground, with reloads and a second tab.
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from '@playwright/test';

const CLI = resolve(import.meta.dirname, '../../../out/main/cli.js');

test('a lesson leads to its challenge, and a reload restores the moves of its own tab', async ({
  page,
  context,
}, info) => {
  const file = info.outputPath('playground.html');
  await promisify(execFile)(process.execPath, [CLI, 'playground', '--out', file]);
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const tabWork = () => page.evaluate('history.state?.fragment');
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto(`${pathToFileURL(file)}#lesson=two-candidates&step=13`);
  await expect(page.getByTestId('lesson')).toHaveAttribute('data-stop', '13');
  await expect(page.getByRole('tab', { name: 'Console' })).toBeVisible();
  await expect(page.getByTestId('log')).toBeHidden();
  await button('Show everything').click();
  await expect(page.getByTestId('log')).toBeVisible();

  const beforeEnd = await tabWork();
  await button('Continue').click();
  await expect(button('Start the challenge')).toBeVisible();
  await expect.poll(tabWork).not.toBe(beforeEnd);
  await page.reload();
  await expect(button('Start the challenge')).toBeInViewport({ ratio: 0.99 });
  await button('Start the challenge').click();
  await expect(button('Show me')).toBeVisible();
  const other = await context.newPage();
  await other.goto(`${pathToFileURL(file)}#lesson=challenge-one-vote`);
  const hint = other.getByRole('button', { name: /^Hint/ });
  await expect(hint).toBeVisible();

  const before = await tabWork();
  await page.getByTestId('console-input').fill('timeout n3');
  await page.keyboard.press('Enter');
  await expect.poll(tabWork).not.toBe(before);
  await hint.click();
  await expect.poll(() => other.evaluate('history.state?.fragment')).toBeDefined();
  await page.reload();
  await expect(page.getByTestId('node-3')).toHaveAttribute('data-role', 'candidate');
});

test('a homework ends with its link in view, also after a return to one question', async ({
  page,
}, testInfo) => {
  const [file, lesson] = [testInfo.outputPath('raft.html'), testInfo.outputPath('quiz.lesson.yaml')];
  const question = '  - {ask: Which?, options: [First, Second], answer: 1, because: It is first.}\n';
  await writeFile(lesson, `title: Quiz\nsandbox: paper\nsteps:\n${question.repeat(8)}`);
  const flags = ['--out', file, '--no-solutions', '--lesson', lesson];
  await promisify(execFile)(process.execPath, [CLI, 'playground', ...flags]);
  await page.goto(`${pathToFileURL(file)}#lesson=quiz`);
  const column = page.getByTestId('lesson');
  const button = (name: string) => column.getByRole('button', { name, exact: true });
  const clickAt = async (stop: number, name: string) => {
    await expect(column).toHaveAttribute('data-stop', String(stop));
    await button(name).click();
  };
  for (let stop = 1; stop < 17; stop += 1) await clickAt(stop, stop % 2 === 1 ? 'Second' : 'Continue');
  await expect(button('Copy the link to hand in')).toBeInViewport({ ratio: 0.99 });

  await button('Return to the question').first().click();
  await clickAt(1, 'First');
  await clickAt(2, 'Continue');
  await clickAt(3, 'Continue');
  await clickAt(4, 'Summary');
  await expect(page.getByTestId('lesson-summary').getByRole('listitem')).toHaveText([
    /Recorded: First/,
    ...Array<RegExp>(7).fill(/Recorded: Second/),
  ]);
  await expect(button('Copy the link to hand in')).toBeInViewport({ ratio: 0.99 });
});
