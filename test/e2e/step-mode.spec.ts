// Step mode in the desktop app, driven by clicks.
import { expect } from '@playwright/test';
import { test } from './fixtures.ts';
import { PanelPage } from './panel-page.ts';

test('an election in a sandbox advances one message at a time', async ({ window }) => {
  const panel = new PanelPage(window);
  await panel.ready();
  await panel.button('More actions').click();
  for (const name of ['Open a sandbox', '3 nodes'])
    await window.getByRole('menuitem', { name }).press('Enter');
  const health = window.getByTestId('health');
  const messages = window.getByTestId('held-message');
  await expect(health).toHaveText('Stepping: 0 messages in flight');
  await expect(window.getByTestId('sandbox').getByRole('switch')).toHaveCount(10);

  await panel.button('Time out n1').click();
  await expect(panel.node(1)).toHaveAttribute('data-role', 'candidate');
  await expect(health).toHaveText('Stepping: 2 messages in flight');
  await expect(messages).toHaveText([/RequestVote n1 → n2.*term 1.*lastLogIndex 0/, /RequestVote n1 → n3/]);

  await window.getByRole('button', { name: /^Drop .* n1 → n3/ }).click();
  await expect(messages).toHaveCount(1);
  await messages.getByRole('button', { name: /^Deliver/ }).click();
  await expect(panel.node(2)).toContainText(/Voted for\s*n1/);
  await expect(window.getByTestId('step-outcome')).toContainText(/n2 voted for n1.*§5\.2/);
  await expect(messages).toHaveText([/Vote reply n2 → n1.*voteGranted true/]);
  await expect(panel.node(1)).toHaveAttribute('data-role', 'candidate');
  expect(await panel.barriers()).toEqual([]);

  await window.getByTestId('held-label').click();
  await expect(panel.node(1)).toHaveAttribute('data-role', 'leader');
  await expect(panel.node(3)).toHaveAttribute('data-term', '0');
  await panel.button('Settle').click();
  await expect(panel.node(3)).toHaveAttribute('data-term', '1');
  await expect(health).toHaveText('Stepping: 0 messages in flight');

  await panel.button('Close sandbox').click();
  await expect(health).toHaveText(/Healthy/);
});
