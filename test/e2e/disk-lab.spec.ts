// The controls for snapshots, custom faults, wipes and power cuts. fault-verdicts.spec.ts covers the Disk fault menu.
import { expect, type Locator } from '@playwright/test';
import { test } from './fixtures.ts';
import { PanelPage } from './panel-page.ts';

async function inspect(panel: PanelPage, nodeId: number): Promise<Locator> {
  await panel.button(`Inspect n${nodeId}`).click();
  return panel.page.getByTestId('inspector');
}

test('disk controls', async ({ window }) => {
  const panel = new PanelPage(window);
  await test.step('a snapshot taken now stands in the inspector, and axe finds nothing serious', async () => {
    const { nodeId } = await panel.ready();
    await panel.run('set some key');
    const inspector = await inspect(panel, nodeId);
    await expect(inspector.getByTestId('snapshots')).toContainText('No snapshots yet');
    await panel.choose(nodeId, /^Snapshot now/);
    await expect(inspector.getByTestId('snapshots').getByRole('row')).toHaveCount(2);
    expect(await panel.barriers()).toEqual([]);
    await expect((await panel.events('snapshot')).getByText(/Took a snapshot up to index/)).toBeVisible();
  });

  await test.step('a fault with its own parameters is a chip that removes it', async () => {
    const { nodeId } = await panel.ready();
    const [follower] = panel.followersOf(nodeId);
    const inspector = await inspect(panel, follower);
    await panel.choose(follower, 'Disk fault', 'More faults', 'Custom fault…');
    const dialog = window.getByRole('dialog');
    await dialog.getByLabel('Operation', { exact: true }).selectOption('sync');
    await dialog.getByLabel('Effect').selectOption('delay');
    await dialog.getByLabel('Delay by').fill('35');
    await dialog.getByLabel('Probability').fill('50');
    await expect(dialog).toContainText('Fsync takes 35 ms longer, 50% of calls.');
    expect(await panel.barriers()).toEqual([]);
    await dialog.getByRole('button', { name: 'Apply fault' }).click();
    const remove = inspector.getByRole('button', {
      name: 'Remove fault: fsync takes 35 ms longer, 50% of calls',
    });
    await remove.click();
    await expect(remove).toHaveCount(0);
  });

  await test.step('a wipe needs a confirmation, and the card reports it', async () => {
    const [wiped] = panel.followersOf((await panel.ready()).nodeId);
    await panel.choose(wiped, 'Disk fault', 'More faults', 'Wipe data directory…');
    await expect(window.getByRole('alertdialog')).toContainText(/votes again once it has caught up/);
    expect(await panel.barriers()).toEqual([]);
    await panel.button(`Wipe n${wiped}`).click();
    await expect(panel.node(wiped)).toHaveAttribute('data-state', 'stopped');
    await expect(panel.node(wiped)).toContainText('Wiped');
  });

  await test.step('the command palette cuts the power of all running nodes', async () => {
    const { nodeId } = await panel.leader();
    await window.keyboard.press('ControlOrMeta+k');
    await window.getByRole('option', { name: /Cut the power of all nodes/ }).click();
    await expect(window.locator('[data-testid^="node-"][data-state="crashed"]')).toHaveCount(2);
    await expect(panel.node(nodeId)).toContainText(/power cut/i);
  });
});
