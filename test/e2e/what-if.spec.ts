// Opening and closing the What if panel in the desktop app.
import { expect } from '@playwright/test';
import { test } from './fixtures.ts';
import { PanelPage } from './panel-page.ts';

const RULE = 'lastLogIndex >= myLastIndex';

test('closing What if returns to the cluster with the draft kept, until the user makes a move', async ({
  window,
}) => {
  const panel = new PanelPage(window);
  const editor = window.getByLabel('A node may vote for a candidate if:');
  const killLeader = window.getByRole('banner').getByRole('button', { name: 'Kill leader' });
  await panel.button('What if?').click();
  await editor.fill(RULE);
  await panel.button('Close What if').click();
  await expect(killLeader).toBeVisible();

  await panel.button('What if?').click();
  await expect(editor).toHaveValue(RULE);
  await panel.button('Apply to sandbox').click();
  await expect(editor).toBeHidden();
  await panel.button('Undo').click();
  await panel.button('What if?').click();
  await panel.button('Close What if').click();
  await panel.button('Redo').click();
  await expect(window.getByTestId('move-count')).toHaveText(/^Move 1/);
});

test('a switch of clusters leaves no notice of its command', async ({ window }) => {
  const panel = new PanelPage(window);
  // The page's clock is paused until the switch, so the switch precedes the notice's timer on any machine.
  await window.clock.install();
  await window.clock.pauseAt(Date.now() + 600_000);
  await window.evaluate(() => quorumlab.on('cluster:switched', () => (globalThis.hasSwitched = true)));
  await panel.button('What if?').click();
  await expect.poll(() => window.evaluate(() => globalThis.hasSwitched)).toBe(true);
  await window.clock.runFor(1000);
  await window.clock.resume();
  await expect(panel.button('Close sandbox')).toBeVisible();
  await expect(window.getByText(/^Running “/)).toHaveCount(0);
});
