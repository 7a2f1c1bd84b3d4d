// Nodes that come and go, as a person does it in the real Electron app.
import { expect, type Page } from '@playwright/test';
import { test } from './fixtures.ts';
import { PanelPage } from './panel-page.ts';

const CHANGE_MS = 60_000;

async function addNode(window: Page, nodeId: number, majority: string): Promise<void> {
  await window.getByRole('button', { name: 'Add node' }).click();
  const card = new PanelPage(window).node(nodeId);
  await expect(card).toBeVisible();
  await expect(card).toHaveAttribute('data-membership', 'voter', { timeout: CHANGE_MS });
  await expect(card).toHaveAttribute('data-role', /follower|leader/, { timeout: CHANGE_MS });
  await expect(window.getByTestId('quorum')).toContainText(majority, { timeout: CHANGE_MS });
  await expect(window.getByRole('button', { name: 'Add node' })).toBeEnabled({ timeout: CHANGE_MS });
}

test('members come and go', async ({ window }) => {
  const panel = new PanelPage(window);
  await test.step('who is needed for a majority cannot be removed', async () => {
    const [dead, needed] = panel.followersOf((await panel.ready()).nodeId);
    await expect(window.getByTestId('quorum')).toContainText('2 of 3 votes');
    await panel.button(`Kill n${dead}`).click();
    await expect(panel.node(dead)).toHaveAttribute('data-state', 'crashed');
    await panel.choose(needed, 'Remove from cluster…');
    await expect(window.getByRole('alertdialog')).toContainText(/Not now\..*a majority is 2/);
    await expect(panel.button(`Remove n${needed}`)).toBeDisabled();
    await panel.button(`Keep n${needed}`).click();
    expect(await panel.run('heal')).toMatch(/all nodes up/);
  });

  await test.step('add a fourth node and see it become a voter; axe finds nothing serious', async () => {
    expect(await panel.run('set before yes')).toMatch(/OK/);
    await addNode(window, 4, '3 of 4 votes');
    await expect.poll(async () => Number(await panel.node(4).getAttribute('data-commit'))).toBeGreaterThan(0);
    await window.getByRole('tab', { name: 'Events' }).click();
    const filter = window.getByLabel('Filter events');
    await filter.fill('caught up');
    await expect(window.getByText(/n4 has caught up and votes now/)).toBeVisible();
    await filter.fill('settled');
    await expect(window.getByText(/The members are settled: n1, n2, n3 and n4 vote/).first()).toBeVisible();
    expect(await panel.barriers()).toEqual([]);
  });

  await test.step('the leader can be removed, and hands over first', async () => {
    const { nodeId: old } = await panel.leader();
    await panel.choose(old, 'Remove from cluster…');
    await expect(window.getByRole('alertdialog')).toContainText(/hands leadership over first/);
    await panel.button(`Remove n${old}`).click();
    await expect(panel.node(old)).toHaveCount(0, { timeout: CHANGE_MS });
    expect((await panel.leader()).nodeId).not.toBe(old);
    await expect(window.getByTestId('quorum')).toContainText('2 of 3 votes');
  });
});
