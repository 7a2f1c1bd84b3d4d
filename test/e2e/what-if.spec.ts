// Closing the What if panel in the desktop app.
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
