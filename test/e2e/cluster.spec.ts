// How the desktop app displays a failover and the faults of nodes and links. The backend's tests cover the scenarios.
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, type Locator, type Page } from '@playwright/test';
import type { Desktop } from '../../src/testing/playwright/desktop.ts';
import { test } from './fixtures.ts';
import { PanelPage } from './panel-page.ts';

/** Saves what there is through the window's menu, and returns it. */
async function savedRecording({ app, window }: Desktop, path: string): Promise<string> {
  await writeFile(path, 'earlier');
  // In place of a person who declines to replace the file, chooses it again, and then agrees.
  await app.evaluate(({ dialog }, filePath) => {
    globalThis.asked = [];
    dialog.showSaveDialog = async (_window, { defaultPath }) => {
      globalThis.asked.push(defaultPath);
      return { canceled: false, filePath };
    };
    dialog.showMessageBox = async (_window, { message }) => ({
      response: globalThis.asked.push(message) === 2 ? 0 : 1,
    });
  }, path);
  await new PanelPage(window).recordings('Save as a recording', 'Entire history');
  await expect.poll(() => readFile(path, 'utf8')).not.toBe('earlier');
  const round = [
    expect.stringMatching(/quorumlab-\d{4}(-\d\d){5}\.tape\.jsonl$/),
    'Replace failover.tape.jsonl?',
  ];
  if (process.platform === 'linux')
    expect(await app.evaluate(() => globalThis.asked)).toEqual([...round, ...round]);
  if (process.platform !== 'win32') expect((await stat(path)).mode & 0o777).toBe(0o600);
  return await readFile(path, 'utf8');
}

async function lagOf(window: Page) {
  return Number(/[\d,]+$/.exec(await window.getByTestId('lag').innerText())?.[0].replaceAll(',', ''));
}

async function leftOf(element: Locator): Promise<number> {
  return (await element.boundingBox())?.x ?? 0;
}

test('a failover appears in the charts, the explanations and a saved recording', async ({
  desktop,
  window,
  dataDir,
}) => {
  const panel = new PanelPage(window);
  await panel.ready();
  await window.emulateMedia({ reducedMotion: 'no-preference' });
  await panel.setLoad(true);
  await expect(window.getByTestId('operations')).toHaveText(/^[1-9]/);
  const layout = await panel.layout();
  const tallyShown = window.waitForFunction(() =>
    [...document.querySelectorAll('[data-testid="vote-tally"]')].some((tally) =>
      tally.textContent.includes('2 of 3'),
    ),
  );
  const killed = await panel.killLeader();
  const victim = panel.node(killed);

  await test.step('shows the votes, the gap in writes and the lag', async () => {
    await tallyShown;
    await expect(window.getByTestId('health')).toContainText(`n${killed} is down`);
    await expect(window.getByTestId('write-gap').first()).toBeAttached();
    await expect(window.getByTestId('chart-throughput')).toContainText(`n${killed} killed`);
    await expect(panel.button('Kill leader')).toBeFocused();
    await expect.poll(() => lagOf(window)).toBeGreaterThan(50);
    await expect(window.getByTestId('operations')).toHaveText(/^[1-9]/);
    await window.emulateMedia({ reducedMotion: 'reduce' });
    await panel.setLoad(false);
    expect(await panel.barriers()).toEqual([]);
  });

  await test.step('the lag drains after Restart', async () => {
    await panel.button(`Restart n${killed}`).click();
    await expect.poll(() => lagOf(window)).toBeLessThan(20);
    await expect(victim).toHaveAttribute('data-state', 'running');
    await expect(window.getByTestId('health')).toHaveText(/Healthy/);
  });

  await test.step('Why?, the log, the messages and the metrics show it, and no card or chart moves', async () => {
    const election = window
      .getByTestId('events')
      .getByRole('listitem', { name: `n${killed} was killed by SIGKILL` });
    // The episode as a whole, and the death in it.
    await election.getByRole('button', { name: 'Why?' }).first().click();
    const why = window.getByTestId('why');
    await expect(why.getByRole('heading', { level: 2 })).toHaveText(
      new RegExp(`^Why (is|was) n[${panel.followersOf(killed).join('')}] (the leader|elected)`),
    );
    await expect(why).toContainText(/No write was acknowledged for [\d.]+ m?s\./);
    expect(await panel.layout()).toEqual(layout);
    await expect(await panel.story()).toContainText(`n${killed} was down for`);
    expect(await panel.layout()).toEqual(layout);
    await expect(window.getByTestId('log')).toContainText(/committed: [\d,]+/);
    await panel.tab('Messages').click();
    await expect(window.getByTestId('messages')).toHaveAttribute('data-count', /^[1-9]/);
    await panel.button(`Inspect n${killed}`).click();
    await expect(
      window.getByRole('figure', { name: 'fsync time' }).locator('path.recharts-curve').first(),
    ).toBeAttached();
    expect(await panel.layout()).toEqual(layout);
  });

  await test.step('a saved recording opens when it is dropped on the window', async () => {
    const text = await savedRecording(desktop, join(dataDir, 'failover.tape.jsonl'));
    const dataTransfer = await window.evaluateHandle((content) => {
      const transfer = new DataTransfer();
      transfer.items.add(new File([content], 'failover.tape.jsonl'));
      return transfer;
    }, text);
    await window.dispatchEvent('body', 'drop', { dataTransfer });
    await expect(window.getByTestId('moment')).toContainText('failover');
    await window.getByTestId('timeline').press('End');
    await expect(await panel.events('SIGKILL')).toContainText(`n${killed} was killed by SIGKILL`);
  });
});

test('faults of nodes and links', async ({ window }) => {
  const panel = new PanelPage(window);
  const result = window.getByTestId('experiment');
  await test.step('a partition has two sides with a wall between them', async () => {
    await panel.ready();
    await panel.chooseFrom('Partition', /^Isolate the leader/);
    const sides = window.getByTestId('partition-side');
    await expect(sides.and(window.locator('[data-quorum="true"]'))).toContainText('2 of 3');
    await expect(sides.and(window.locator('[data-quorum="false"]'))).toContainText('1 of 3');
    const isLeftOfWall = async (id: number) =>
      (await leftOf(panel.node(id))) < (await leftOf(window.getByTestId('partition-wall')));
    await expect(result).toContainText(/is partitioned\. n\d leads the majority/);
    const isolated = Number(/n(\d)/.exec(await result.locator('.experiment-headline').innerText())?.[1]);
    for (const other of panel.followersOf(isolated))
      await expect
        .poll(async () => (await isLeftOfWall(other)) !== (await isLeftOfWall(isolated)))
        .toBe(true);
    expect(await panel.barriers()).toEqual([]);
    await panel.button('Next step: Heal').click();
    await expect(sides).toHaveCount(0);
    await expect(window.getByTestId('health')).toHaveText(/Healthy/);
  });

  await test.step('the result strip resumes a paused node', async () => {
    const [follower] = panel.followersOf((await panel.ready()).nodeId);
    await panel.choose(follower, /^Pause/);
    await expect(panel.node(follower)).toHaveAttribute('data-state', 'paused');
    await expect(result).toContainText(`n${follower} was paused`);
    await panel.button(`Next step: Resume n${follower}`).click();
  });

  await test.step('the menu of the leader transfers leadership', async () => {
    await panel.ready();
    await panel.choose('leader', 'Transfer leadership', 'To the most up-to-date');
    await expect(await panel.events('transfer')).toContainText(/transferred leadership to n\d/i);
  });

  await test.step('Heal all appears in the event log', async () => {
    await panel.button('Heal all').click();
    // The search also finds the event if it was grouped with the outage that has just ended.
    await expect(await panel.events('Heal all')).toContainText('Heal all');
  });

  await test.step('neither a held Enter nor ↑ and Enter presses a button that keeps the focus', async () => {
    const [follower] = panel.followersOf((await panel.ready()).nodeId);
    expect(await panel.run('set a 1')).toMatch(/OK/);
    await panel.button(`Kill n${follower}`).focus();
    await window.keyboard.down('Enter');
    await expect(panel.node(follower)).toHaveAttribute('data-state', 'crashed');
    await window.keyboard.down('Enter');
    await window.keyboard.up('Enter');
    await window.keyboard.press('ArrowUp');
    await expect(window.getByTestId('console-input')).toHaveValue('set a 1');
    await window.keyboard.press('Enter');
    await expect(window.getByTestId('console-output').locator('[data-ok="true"]')).toHaveCount(2);
    await expect(panel.node(follower)).toHaveAttribute('data-state', 'crashed');
  });
});

test('the console has no reload key, and a narrow reply omits its time instead of cutting it', async ({
  desktop,
  window,
}) => {
  await new PanelPage(window).ready();
  const roles = await desktop.app.evaluate(({ Menu }) =>
    Menu.getApplicationMenu().items.flatMap(({ submenu }) => submenu.items.map(({ role }) => role)),
  );
  expect(roles).toContain('zoomin');
  expect(roles).not.toContain('reload');

  await window.getByTestId('console-input').fill('set color blue');
  await window.keyboard.press('Enter');
  const reply = window.getByTestId('console-reply');
  await expect(reply.getByText(/^in /)).toBeInViewport({ ratio: 1 });
  await reply.evaluate((element) => element.style.setProperty('width', '48px'));
  await expect(reply.getByText('OK')).toBeInViewport({ ratio: 1 });
  await expect(reply.getByText(/^in /)).not.toBeInViewport();
});
