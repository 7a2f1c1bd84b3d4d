// A teacher kills the leader and shows it again.
import { appendFile, copyFile, readFile, utimes, writeFile } from 'node:fs/promises';
import { pathToFileURL } from 'node:url';
import { expect } from '@playwright/test';
import { test } from '../fixtures.ts';
import { PanelPage } from '../panel-page.ts';

test('kill the leader, drag back to when it led, see its death slowly, and return', async ({
  page,
  panelUrl,
}) => {
  await page.goto(panelUrl);
  const panel = new PanelPage(page);
  await panel.ready();
  const victim = panel.node(await panel.killLeader());
  await expect(page.getByTestId('experiment')).toContainText('Acknowledged writes lost');
  await panel.setLoad(false);

  const strips = page.getByTestId('timeline');
  const { x, y, width } = (await strips.boundingBox()) ?? { x: 0, y: 0, width: 0 };
  await page.mouse.move(x + width - 30, y + 12);
  await page.mouse.down();
  for (
    let left = width - 30;
    left > 50 && (await victim.getAttribute('data-role')) !== 'leader';
    left -= 10
  ) {
    await page.mouse.move(x + left, y + 12);
  }
  await page.mouse.up();
  await expect(victim).toHaveAttribute('data-role', 'leader');
  await expect(page.getByTestId('health')).toContainText(' ago:');

  await page.keyboard.press('Escape');
  await expect(strips).toHaveAttribute('aria-valuetext', 'Live');
  await expect(victim).toHaveAttribute('data-state', 'crashed');

  const rolesShown = await panel.recordRoles();
  await panel.button('Replay slowly').click();
  await expect(page.getByRole('button', { name: /^Speed: 0\.\d+ ×/ })).toBeVisible();
  // The replay returns to the previous leader, which then loses its role.
  await expect.poll(async () => (await rolesShown()).join()).toMatch(/leader.*,(crashed|\w*candidate)/i);
  // A step to the next marker ends the replay, which would last for 20 seconds.
  await strips.press('.');

  await page.getByRole('tab', { name: 'Messages' }).click();
  const [drawing] = await Promise.all([page.waitForEvent('download'), panel.button('Save as SVG').click()]);
  expect(await readFile(await drawing.path(), 'utf8')).toMatch(/^<svg/);

  // Its author is dead, and the others still know when they got it.
  await page.getByTestId('timeline').press('Escape');
  await page.getByRole('tab', { name: 'Overview' }).click();
  await panel.button('Logs').click();
  const logs = page.getByRole('slider', { name: 'Entry' });
  for (const key of ['Home', ...Array<string>(4).fill('ArrowRight'), 'Enter']) await logs.press(key);
  await expect(page.getByTestId('entry')).toContainText('Entry 5 on');
  await expect(page.getByTestId('entry')).toContainText('Show its replication');
  // The card asks nothing, so typed text is the console's.
  await page.keyboard.type('get colour');
  await expect(page.getByTestId('console-input')).toHaveValue('get colour');
  await panel.button('Close the inspector').click();
  await expect(page.getByTestId('entry')).toBeHidden();

  // The past has no files, so the Disk tab lists the entries.
  await panel.button('Pause playback').click();
  await page.getByRole('tab', { name: 'Disk' }).click();
  await page.getByRole('slider', { name: 'Position in the log' }).press('Home');
  await expect(page.getByRole('row', { name: /^1 .*no-op entry/ })).toBeVisible();
});

test('Space pauses and resumes a replay in Present, and restarts it after its end', async ({
  page,
  panelUrl,
}) => {
  await page.goto(panelUrl);
  const panel = new PanelPage(page);
  await panel.ready();
  await panel.killLeader();
  await panel.button('Present').click();
  const replay = panel.button('Replay slowly');
  const state = page.locator('.timeline-state p');
  await replay.click();
  for (const expected of ['Paused', 'Playing', 'Paused']) {
    await page.keyboard.press('Space');
    await expect(state).toHaveText(expected);
  }
  await expect(replay).toBeFocused();

  await panel.chooseFrom(page.getByRole('button', { name: /^Speed/ }), '0.5 ×');
  await replay.press('Space');
  // Only the end of the replay can pause it now, and a new replay restores the slow speed.
  await expect(state).toHaveText('Paused');
  await page.keyboard.press('Space');
  await expect(state).toHaveText('Playing');
  await expect(panel.button('Speed: 0.5 ×')).toHaveCount(0);
});

test('a saved recording, a growing file and a saved page open in place of the live cluster', async ({
  page,
  panelUrl,
}, testInfo) => {
  await page.setViewportSize({ width: 1100, height: 700 });
  await page.goto(panelUrl);
  const panel = new PanelPage(page);
  const { nodeId } = await panel.ready();
  await panel.setLoad(false);
  const open = async (path: string) => {
    const [chooser] = await Promise.all([
      page.waitForEvent('filechooser'),
      panel.recordings('Open a recording'),
    ]);
    await chooser.setFiles(path);
    await expect(page.getByTestId('past')).toBeVisible();
  };
  const save = async (as: string) => {
    const [file] = await Promise.all([page.waitForEvent('download'), panel.recordings(as, 'Last minute')]);
    return file.path();
  };
  const saved = await save('Save as a recording');
  await page.getByTestId('timeline').press('End');
  await page.getByTestId('timeline').press('ArrowLeft');
  const moment = page.getByTestId('moment');
  const savedMoment = await moment.innerText();
  const savedPage = await save('Save as a standalone web page');
  await page.getByTestId('past').getByRole('button', { name: 'Back to live' }).click();
  await panel.button(`Kill n${nodeId}`).click();
  await expect(panel.node(nodeId)).toHaveAttribute('data-state', 'crashed');
  await open(saved);
  await page.getByTestId('timeline').press('End');
  await expect(panel.node(nodeId)).toHaveAttribute('data-state', 'running');
  await page.getByTestId('past').getByRole('button', { name: 'Back to live' }).click();
  await expect(panel.node(nodeId)).toHaveAttribute('data-state', 'crashed');

  // A file that is still being written is shown as it was when it was opened.
  const path = testInfo.outputPath('growing.tape.jsonl');
  const beats = Array.from({ length: 10_000 }, (_, t) => ({ t, n: '1', term: 1, commit: t }));
  const lines = [{ tape: 1, nodes: ['1'] }, ...beats, { t: 10_000, n: '1', term: 2, role: 'candidate' }];
  await writeFile(path, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  await utimes(path, 1, 1);
  await open(path);
  await appendFile(path, '{"t":10001,"n":"1","role":"leader"}\n');
  await page.getByTestId('timeline').press('End');
  await expect(panel.node(1)).toHaveAttribute('data-role', 'candidate');

  // Without a server, and so without a policy that would let scripts run only from there.
  const copy = testInfo.outputPath('saved.html');
  await copyFile(savedPage, copy);
  await page.goto(pathToFileURL(copy).href);
  await expect(moment).toContainText(/[\d:]{8}\.\d{3}/.exec(savedMoment)[0]);
  await page.getByTestId('timeline').press('End');
  await expect(panel.node(nodeId)).toHaveAttribute('data-state', 'running');
});
