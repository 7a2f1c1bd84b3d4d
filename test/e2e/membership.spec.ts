// How the desktop app displays the members of an attached cluster, and changes to those of its own.
import { expect, type Page } from '@playwright/test';
import { test } from './fixtures.ts';
import { PanelPage } from './panel-page.ts';

const CHANGE_MS = 60_000;

async function addNode(window: Page, nodeId: number, majority: string): Promise<void> {
  const panel = new PanelPage(window);
  await panel.chooseFrom('More actions', 'Add node');
  const card = panel.node(nodeId);
  await expect(card).toBeVisible();
  await expect(card).toHaveAttribute('data-membership', 'voter', { timeout: CHANGE_MS });
  await expect(card).toHaveAttribute('data-role', /follower|leader/, { timeout: CHANGE_MS });
  await expect(window.getByTestId('quorum')).toContainText(majority, { timeout: CHANGE_MS });
  await panel.button('More actions').click();
  await expect(window.getByRole('menuitem', { name: 'Add node' })).toBeEnabled({ timeout: CHANGE_MS });
  await window.keyboard.press('Escape');
}

test('members', async ({ window }) => {
  const panel = new PanelPage(window);
  await test.step('an attached cluster has no controls that break it', async () => {
    await panel.ready();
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
    await panel.button('Inspect n3').click();
    await expect(window.getByRole('region', { name: 'Membership' })).toContainText(/Voters\s*n1 n2 n3/);
    expect(await panel.barriers()).toEqual([]);
    await panel.button('Detach').click();
    await expect(panel.button('Kill leader')).toBeVisible();
  });

  await test.step('who is needed for a majority cannot be removed', async () => {
    const [dead, needed] = panel.followersOf((await panel.ready()).nodeId);
    await expect(window.getByTestId('quorum')).toContainText('2 of 3 votes');
    await panel.button(`Kill n${dead}`).click();
    await expect(panel.node(dead)).toHaveAttribute('data-state', 'crashed');
    await panel.button(`More for n${needed}`).click();
    const remove = window.getByRole('menuitem', { name: 'Remove from cluster…' });
    await expect(remove).toBeDisabled();
    await expect(remove).toHaveAttribute('title', /need 2 of \d for a quorum/);
    await window.keyboard.press('Escape');
    expect(await panel.run('heal')).toMatch(/all nodes up/);
  });

  await test.step('add a fourth node and see it become a voter; axe finds nothing serious', async () => {
    expect(await panel.run('set before yes')).toMatch(/OK/);
    await addNode(window, 4, '3 of 4 votes');
    await expect.poll(async () => Number(await panel.node(4).getAttribute('data-commit'))).toBeGreaterThan(0);
    const events = await panel.events('caught up');
    await expect(events.getByText(/n4 has caught up and is now a voter/)).toBeVisible();
    await panel.events('configuration committed');
    await expect(events.getByText(/Configuration committed: voters n1, n2, n3 and n4/).first()).toBeVisible();
    expect(await panel.barriers()).toEqual([]);
  });

  await test.step('the leader can be removed, and hands over first', async () => {
    await panel.choose('leader', 'Remove from cluster…');
    const remove = window.getByRole('button', { name: /^Remove n\d$/ });
    const old = Number((await remove.innerText()).at(-1));
    await expect(async () => {
      const isAnnounced = /transfers leadership first/.test(
        await window.getByRole('alertdialog').innerText(),
      );
      expect(isAnnounced).toBe((await panel.leader()).nodeId === old);
    }).toPass({ timeout: CHANGE_MS });
    await remove.click();
    await expect(panel.node(old)).toHaveCount(0, { timeout: CHANGE_MS });
    expect((await panel.leader()).nodeId).not.toBe(old);
    await expect(window.getByTestId('quorum')).toContainText('2 of 3 votes');
  });
});
