// Lessons in the desktop app: the course and a challenge, late expectations, and a lesson that needs a temporary cluster.
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, type Page } from '@playwright/test';
import type { Bridge } from '../../src/shared/contract.ts';
import { test } from './fixtures.ts';
import { isAlive } from './live-processes.ts';
import { PanelPage } from './panel-page.ts';

const call: (page: Page) => Bridge['call'] = (page) => (channel, argument) =>
  page.evaluate(`quorumlab.call(${JSON.stringify(channel)}, ${JSON.stringify(argument)})`);

async function chooseFile(panel: PanelPage, text: string): Promise<void> {
  await panel.button('Lessons').click();
  const chooser = panel.page.waitForEvent('filechooser');
  await panel.button('Open a file…').click();
  await (await chooser).setFiles({
    name: 'test.lesson.yaml',
    mimeType: 'text/yaml',
    buffer: Buffer.from(text),
  });
}

/** Opens a lesson file and accepts its list of commands. */
async function openLesson(panel: PanelPage, text: string): Promise<void> {
  await chooseFile(panel, text);
  await panel.button('Continue').click();
}

async function isLoadRunning(page: Page): Promise<boolean> {
  return (await call(page)('cluster:view', undefined)).workload.running;
}

test('a draft is run on a temporary cluster, and its notes are shown before it is saved privately', async ({
  desktop: { app, window },
  dataDir,
}) => {
  const panel = new PanelPage(window);
  await panel.run('get ready');
  await call(window)('keys:write', { key: 'balance', value: { bytes: '100', isJson: false }, revision: 0 });
  for (const line of ['cas balance 100 90', 'kill leader', 'get balance', 'status']) await panel.run(line);
  await panel.button('Lessons').click();
  await panel.button('Save console commands').click();
  const dialog = window.getByTestId('lesson-draft');
  await expect(dialog).toContainText('Running the draft');
  await expect(dialog.getByRole('button', { name: 'Save' })).toBeEnabled({ timeout: 150_000 });
  await expect(dialog.getByRole('listitem')).toHaveText(['balance', 'status', 'changes in the Keys tab']);
  const path = join(dataDir, 'draft.lesson.yaml');
  await app.evaluate(({ dialog: system }, filePath) => {
    system.showSaveDialog = async () => ({ canceled: false, filePath });
  }, path);
  await dialog.getByRole('button', { name: 'Save' }).click();
  await expect.poll(() => existsSync(path)).toBe(true);
  if (process.platform !== 'win32') expect(statSync(path).mode & 0o777).toBe(0o600);
});

test('a reader answers, goes back, leaves the script and solves a challenge', async ({ window }) => {
  const panel = new PanelPage(window);
  const lesson = window.getByTestId('lesson');
  const step = window.getByTestId('lesson-step');
  const click = (name: string) => lesson.getByRole('button', { name }).click();
  const expectRole = (nodeId: number, role: string) =>
    expect(panel.node(nodeId)).toHaveAttribute('data-role', role);
  // A result appears only when its motion has ended, so the test uses the highest speed.
  await window.evaluate(() => localStorage.setItem('quorumlab:motion-speed', '4'));
  await window.reload();
  await openLesson(
    panel,
    `title: Back and forth
sandbox: true
steps:
  - ask: Who wins?
    options: [The first node, The second node]
    answer: 1
    because: Only n1 timed out.
    do: [timeout n1, settle]
    happened: n1 <b>leads</b>.
  - say: The sandbox starts again.
    do: sandbox reset
    happened: No node leads.`,
  );
  await click('The second node');
  await expect(step).toContainText(/Not quite.*Only n1 timed out.*n1 <b>leads<\/b>/);
  await expectRole(1, 'leader');
  await expect(lesson.getByText('timeout n1')).toBeHidden();
  await expect(panel.button('Continue')).toBeFocused();
  expect(await panel.barriers()).toEqual([]);
  await window.keyboard.press('Enter');
  await expect(step).toContainText(/Next\s*The sandbox starts again/);
  await click('Continue');
  await expect(step).toContainText(/No node leads.*Lesson complete\s*0 of 1 correct/);
  await expectRole(1, 'follower');

  await click('Back');
  await expect(step).toContainText('The sandbox starts again');
  await expectRole(1, 'leader');
  await panel.button('Time out n2').click();
  await expect(step).toContainText('You have left the script');
  await expectRole(2, 'candidate');
  await click('Return to the lesson');
  await expectRole(2, 'follower');
  await expect(step).toContainText('The sandbox starts again');
  await click('Restart');
  await expect(lesson.getByRole('progressbar')).toHaveAttribute('aria-valuetext', 'Step 1 of 4');
  await expect(panel.node(1)).toHaveAttribute('data-term', '0');

  const challenge = window.locator('[data-lesson="challenge-one-vote"]');
  await panel.button('Lessons').click();
  await challenge.click();
  await click('Hint');
  await expect(step.locator('.lesson-hints').getByRole('listitem')).toHaveCount(1);
  for (const name of ['Time out n1', 'Time out n2']) await panel.button(name).click();
  for (const link of ['n1 → n3', 'n2 → n3', 'n3 → n1', 'n3 → n2']) {
    const deliver = lesson.getByRole('button', { name: new RegExp(`^Deliver .* ${link}`) });
    await deliver.click();
    await expect(deliver).toHaveCount(0);
  }
  await expect(step).toContainText('You reached the goal in 6 moves');
  await expectRole(2, 'leader');
  await click('Continue');
  await expect(step).toContainText('The rule made the difference at move 4 of 6');
  await expect(panel.node(3)).toContainText(/Voted for\s*n1/);
  expect(await panel.barriers()).toEqual([]);
  await click('Continue');
  await expect(lesson).toHaveAttribute('data-prompt', 'note');
  await click('Continue');
  await click('Next lesson');
  await expect(lesson).toContainText('Log replication and commit');
  await panel.button('Lessons').click();
  await expect(challenge).toHaveAccessibleName(/, completed$/);
  expect(await panel.barriers()).toEqual([]);
  await window.keyboard.press('Escape');
  await click('Close');
  await expect(lesson).toHaveCount(0);
});

test('a lesson on real nodes offers Retry and Skip, and another one gets a temporary cluster', async ({
  window,
}) => {
  const panel = new PanelPage(window);
  await panel.ready();
  await panel.setLoad(true);
  await expect.poll(() => isLoadRunning(window)).toBe(true);
  await openLesson(
    panel,
    `title: Late
steps:
  - expect: n3 is paused within 1s
  - show: members
    expect: n1 is dead within 100ms`,
  );
  const lesson = window.getByTestId('lesson');
  const stall = window.getByTestId('lesson-stall');
  await expect(stall).toContainText('Expected: n3 is paused');
  expect(await isLoadRunning(window)).toBe(false);
  expect(await panel.barriers()).toEqual([]);

  await panel.button('Retry').click();
  await expect(stall).toBeHidden();
  await expect(stall).toContainText('The lesson keeps waiting');

  await call(window)('console:execute', { line: 'pause n3' });
  await expect(stall).toContainText('Expected: n1 is down');
  await call(window)('console:execute', { line: 'resume n3' });
  await expect(window.getByRole('region', { name: 'Membership' })).toContainText(/Voters\s*n1 n2 n3/);

  await panel.button('Skip').click();
  await expect(lesson).toContainText('Lesson complete');
  await lesson.getByText('Commands and checks').click();
  await expect(lesson.getByText('n1 is down (skipped)')).toBeVisible();
  await lesson.getByRole('button', { name: 'Close' }).click();
  await expect.poll(() => isLoadRunning(window)).toBe(true);

  const pids = async () => (await panel.processes()).map(({ pid }) => pid ?? 0);
  const ownPids = await pids();
  await openLesson(
    panel,
    `title: Alone
nodes: 1
steps:
  - say: One node is a majority.
    do: set x 1`,
  );
  await expect(lesson).toContainText('One node is a majority.');
  await expect(lesson).toContainText('Temporary cluster');
  await expect(panel.node(1)).toHaveAttribute('data-role', 'leader');
  await expect(panel.node(2)).toHaveCount(0);
  const { dataDir } = await call(window)('app:info', undefined);
  const temporaryPids = await pids();
  expect(existsSync(dataDir)).toBe(true);
  expect(await isLoadRunning(window)).toBe(false);

  await panel.button('Present').click();
  await panel.button('Continue').click();
  await expect(lesson).toContainText('Lesson complete');
  await lesson.getByRole('button', { name: 'Close' }).click();
  await expect(lesson).toHaveCount(0);

  await panel.ready();
  await expect(window.locator('html')).toHaveAttribute('data-presenting', 'true');
  expect(await pids()).toEqual(ownPids);
  await expect.poll(() => isLoadRunning(window)).toBe(true);
  await expect.poll(() => existsSync(dataDir)).toBe(false);
  await expect.poll(() => temporaryPids.filter(isAlive)).toEqual([]);
});

test("a lesson file changes the user's key only after Run on my cluster instead", async ({ window }) => {
  const panel = new PanelPage(window);
  const lesson = window.getByTestId('lesson');
  const text = 'title: Paint\nsteps:\n  - say: A client writes.\n    do: set color blue';
  const finish = async () => {
    await panel.button('Continue').click();
    await expect(lesson).toContainText('A client writes.');
    await panel.button('Continue').click();
    await expect(lesson).toContainText('Lesson complete');
  };
  const colorAfterClose = async () => {
    await lesson.getByRole('button', { name: 'Close' }).click();
    await expect(lesson).toHaveCount(0);
    await panel.ready();
    return panel.run('get color');
  };
  await panel.ready();
  await panel.run('set color mine');
  await chooseFile(panel, text);
  await expect(lesson).toContainText('replace or delete your values of: color.');
  await finish();

  await test.step('the error of an invalid file is above the dialog, and the lesson stays open', async () => {
    await chooseFile(panel, 'title: [');
    await expect(window.locator('.toast')).toContainText('Could not start the lesson');
    const layerOf = (selector: string) =>
      window.locator(selector).evaluate((element) => Number(getComputedStyle(element).zIndex));
    expect(await layerOf('[data-sonner-toaster]')).toBeGreaterThan(await layerOf('.dialog'));
    await window.keyboard.press('Escape');
  });
  expect(await colorAfterClose()).toContain('"mine"');

  await chooseFile(panel, text);
  await panel.button('Run on my cluster instead').click();
  await expect(lesson).toContainText(/Your cluster.*Continue only if/s);
  await finish();
  expect(await colorAfterClose()).toContain('"blue"');
});
