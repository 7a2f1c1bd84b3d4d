// The Disk tab on the files of real nodes.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { test } from './fixtures.ts';
import { PanelPage } from './panel-page.ts';

test('a corruption can be followed from the button to the bit and its repair', async ({ window }) => {
  const panel = new PanelPage(window);
  const [nodeId] = panel.followersOf((await panel.ready()).nodeId);
  const row = window.getByTestId(`disk-row-${nodeId}`);
  const selected = row.getByRole('option', { selected: true });
  const bytes = window.getByTestId('record-bytes');
  const recovery = window.getByTestId('recovery-steps');
  const submit = async (line: string): Promise<void> => {
    await window.getByTestId('console-input').fill(line);
    await window.keyboard.press('Enter');
  };
  for (const key of 'abcdef') {
    await submit(`set ${key} <b>1</b>`);
    await expect(window.getByTestId('console-reply')).toHaveAttribute('data-ok', 'true');
  }
  const dataDir = (await panel.processes()).find((process) => process.nodeId === nodeId)?.dataDir ?? '';
  const segment = join(dataDir, 'segment-000000000001.log');
  await expect.poll(async () => (await readFile(segment)).includes('f\b<b>1</b>')).toBe(true);
  const intact = await readFile(segment);

  await panel.choose(nodeId, 'Disk fault', /^Corrupt record/);
  // The fault opens the Disk tab, because the user has not chosen a tab.
  await expect(selected).toContainText('corrupt');
  await panel.tab('Overview').click();
  await panel.story();
  await panel.button('Show on disk').click();
  await expect(selected).toContainText('corrupt');
  await expect(bytes).toContainText('The checksum does not match');
  const title = await bytes.getByRole('heading').innerText();
  const flip = await window.getByTestId('flipped-bit').innerText();
  const [bit = 0, offset = 0] = flip.replaceAll(',', '').match(/\d+/g)?.map(Number) ?? [];
  expect((await readFile(segment)).readUInt8(offset) ^ intact.readUInt8(offset)).toBe(1 << bit);
  expect(await panel.barriers()).toEqual([]);

  await submit(`kill n${nodeId}`);
  await expect(recovery).toContainText('Discard the log from the first corrupt');
  await panel.button(`Next step: Restart n${nodeId}`).click();
  await expect(recovery).toContainText(/Discarded the log.*Fetched entr.*The log is repaired/);
  await panel.button('Find its replacement').click();
  await expect(bytes).toContainText('The checksum matches');
  await expect(bytes.getByRole('heading')).toHaveText(title);

  await panel.button('Follow the end').click();
  // After an unplanned election, the newest entry is the new leader's, so the write is repeated.
  let key = '';
  let attempts = 0;
  await expect(async () => {
    key = `<i>${++attempts}</i>`;
    await submit(`set ${key} last`);
    await expect(row.getByRole('option', { name: key })).toBeVisible({ timeout: 10_000 });
  }).toPass({ timeout: 30_000 });
  await expect(bytes).toHaveCount(0);
  await row.getByRole('option', { name: key }).click();
  await expect(selected).toContainText(key);
  await row.getByRole('listbox').press('ArrowLeft');
  await expect(bytes).toContainText('Head of batch');
  await panel.button('Older').click();
  await expect(row).not.toContainText(key);
});

test('Group commit follows its controls, and Records counts the writes of a batch', async ({ window }) => {
  const panel = new PanelPage(window);
  await panel.ready();
  const choose = async (group: string, name: string): Promise<void> => {
    const choice = window.getByRole('group', { name: group }).getByRole('button', { name, exact: true });
    await choice.click();
    await expect(choice).toHaveAttribute('aria-pressed', 'true');
  };
  const perSync = async (): Promise<number> =>
    Number(/([\d.]+)\s+writes per fsync/.exec(await window.getByTestId('commit-equation').innerText())?.[1]);
  await panel.tab('Disk').click();
  await choose('Subject', 'Group commit');
  await choose('Added fsync time', '50 ms');
  await choose('Clients', '64');
  await expect.poll(perSync).toBeGreaterThan(8);
  await expect(window.getByTestId('sync-chart')).toBeVisible();
  expect(await panel.barriers()).toEqual([]);

  await choose('Subject', 'Records');
  await expect(window.getByRole('option', { name: /^\d+ writes, 1 fsync$/ }).first()).toBeVisible();
  await expect(window.getByTestId('record-bytes')).toHaveCount(0);

  await choose('Subject', 'Group commit');
  await choose('Clients', '1');
  await expect.poll(perSync).toBeLessThan(2);

  await panel.button('Compare modes').click();
  await expect(window.getByTestId('mode-comparison')).toContainText('Writing…');
  await choose('Subject', 'Records');
  await choose('Subject', 'Group commit');
  await expect(window.getByTestId('group-commit')).toContainText('The comparison was canceled.');

  // Present mounts the tab again, which must neither close the table nor cancel its comparison.
  await panel.button('Run again').click();
  await panel.button('Present').click();
  await expect(window.getByRole('button', { name: /^Exit/ })).toBeVisible();
  await expect(window.getByTestId('mode-comparison')).toContainText(/\d+ ms/);
  await panel.button('Cancel').click();
  await expect(window.getByTestId('group-commit')).toContainText('The comparison was canceled.');
  await panel.button('Back').click();
  await expect(window.getByTestId('commit-equation')).toBeVisible();
});
