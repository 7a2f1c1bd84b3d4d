// The window over a cluster that it did not start, and back. Its own nodes serve as those of somebody else.
import { expect } from '@playwright/test';
import { test } from './fixtures.ts';
import { PanelPage } from './panel-page.ts';

test('attach by an address, see that nothing can be broken there, and go back', async ({ window }) => {
  const panel = new PanelPage(window);
  await panel.ready();
  expect(await panel.run('set colour blue')).toMatch(/OK/);
  const address = (await panel.processes())[0]?.clientAddress ?? '';
  await panel.chooseFrom('More actions', 'Attach to a cluster…');
  await window.getByLabel('Address').fill(address);
  await window.getByRole('button', { name: 'Attach', exact: true }).click();
  await expect(window.getByTestId('attached')).toContainText(address);
  await expect(panel.node(3)).toHaveAttribute('data-role', /follower|leader/);
  await expect(window.getByRole('button', { name: /^(Kill|Restart|Delete)/ })).toHaveCount(0);
  await panel.button('More actions').click();
  await expect(window.getByRole('menuitem', { name: 'Theme' })).toBeVisible();
  await expect(window.getByRole('menuitem', { name: /^Delete/ })).toHaveCount(0);
  await window.keyboard.press('Escape');
  expect(await panel.run('get colour')).toContain('blue');
  await window.getByRole('tab', { name: 'Members' }).click();
  expect(await panel.barriers()).toEqual([]);
  await window.getByRole('button', { name: 'Detach' }).click();
  await expect(window.getByRole('button', { name: 'Kill leader', exact: true })).toBeVisible();
});
