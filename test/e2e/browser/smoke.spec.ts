// The same panel from the browser host, in Chromium: the short way through it.
import { expect } from '@playwright/test';
import { test } from '../fixtures.ts';
import { PanelPage } from '../panel-page.ts';

test('only the token opens the panel, and a key survives the death of the leader', async ({
  page,
  panelUrl,
}) => {
  await page.goto(new URL('/', panelUrl).href);
  await expect(page.getByText(/Open the full address that the terminal printed/)).toBeVisible();
  await expect(page.getByTestId('node-1')).toHaveCount(0);

  await page.goto('about:blank');
  await page.goto(panelUrl);
  const panel = new PanelPage(page);
  await panel.ready();
  await panel.setLoad(false);
  // The token leaves the address, and a reload still has it.
  expect(page.url()).not.toContain('token');
  await page.reload();
  await panel.ready();
  expect(await panel.run('set survivor yes')).toMatch(/OK/);
  const killed = await panel.killLeader();
  const after = await panel.leader();
  await page.getByRole('tab', { name: 'Keys' }).click();
  await page.getByLabel('Filter keys').fill('*viv?r');
  await page.getByRole('option', { name: 'survivor' }).click();
  await expect(page.getByTestId(`key-on-n${after.nodeId}`)).toHaveText('yes');
  // Trouble, a gap and the load are the most that the top bar has to say.
  await page.setViewportSize({ width: 1100, height: 700 });
  await panel.run('load 100');
  await expect(panel.button('Load, running')).toBeVisible();
  await expect(panel.button('More actions')).toBeInViewport({ ratio: 1 });
  await panel.run('load stop');
  // The cards keep their buttons with the console open.
  await panel.button(`Restart n${killed}`).click();
  await panel.ready();
});

test('a part that fails to load causes one notice, which asks for a restart', async ({ page, panelUrl }) => {
  await page.route('**/deferred-parts-*.js', (route) => route.abort());
  await page.goto(panelUrl);
  await expect(page.locator('[data-sonner-toast]')).toHaveText([/Could not load the panels.*Restart it\./]);
});

test('a part that throws while it loads causes one notice with its error', async ({ page, panelUrl }) => {
  const module = { contentType: 'text/javascript', body: 'throw new TypeError("The module is broken.");' };
  await page.route('**/deferred-parts-*.js', (route) => route.fulfill(module));
  await page.goto(panelUrl);
  await expect(page.locator('[data-sonner-toast]')).toHaveText([
    /Could not load the panels.*The module is broken\.$/,
  ]);
});

test('a submenu that opens leftward works with clicks and with the keyboard', async ({ page, panelUrl }) => {
  await page.goto(panelUrl);
  const panel = new PanelPage(page);
  await panel.ready();
  await panel.chooseFrom('More actions', 'Theme', 'Dark');
  await expect(page.locator('html')).toHaveAttribute('data-theme', 'dark');
  await panel.button('More actions').press('Enter');
  for (const name of ['Theme', 'Light']) await page.getByRole('menuitem', { name }).press('Enter');
  await expect(page.locator('html')).toHaveAttribute('data-theme', 'light');
});
