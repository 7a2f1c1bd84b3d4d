// How the window draws and copies the characters of keys and values. Only a real layout engine shows it.
import { expect, type Locator } from '@playwright/test';
import { test } from './fixtures.ts';
import { PanelPage } from './panel-page.ts';

const OPERATORS = 'a!=b a->b YQ==';

/** Returns whether the element's pixels change when all ligatures are turned off. */
async function hasLigatures(element: Locator): Promise<boolean> {
  await element.page().evaluate(() => document.fonts.ready);
  const drawn = await element.screenshot();
  const style = '* { font-variant-ligatures: none !important }';
  return !drawn.equals(await element.screenshot({ style }));
}

test('operators are drawn as separate characters, and common ligatures stay on', async ({ window }) => {
  const panel = new PanelPage(window);
  const row = window.getByTestId('console-output').getByText(`"${OPERATORS}"`, { exact: true });
  await panel.ready();
  await panel.run(`set operators "${OPERATORS}"`);
  await panel.run('get operators');
  expect(await hasLigatures(row)).toBe(false);
  // Arabic is drawn with a system font, and only some of those need common ligatures for lam-alef.
  await expect(row).toHaveCSS('font-variant-ligatures', 'no-contextual');

  await test.step('in an error beside the prompt, which has the proportional font', async () => {
    await panel.run('a->b');
    await panel.tab('Overview').click();
    const reply = window.getByTestId('console-reply').locator('.reply-text');
    await expect(reply).toContainText('a->b');
    expect(await hasLigatures(reply)).toBe(false);
  });
});

test('copied rows have no empty lines between them, and are paragraphs', async ({ desktop }) => {
  const { app, window } = desktop;
  const panel = new PanelPage(window);
  await panel.ready();
  await panel.run('bulk-set row:a=1 row:b=2 row:c=3');
  await panel.run('scan row:');
  const rows = window.getByTestId('console-output').getByRole('paragraph').filter({ hasText: /^row:/ });
  await expect(rows).toHaveCount(3);
  await rows.evaluateAll(([first, , last]) =>
    getSelection().setBaseAndExtent(first, 0, last, last.childNodes.length),
  );
  await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0].webContents.copy());
  await expect
    .poll(() => app.evaluate(({ clipboard }) => clipboard.readText()))
    .toMatch(/^row:a +"1"\nrow:b +"2"\nrow:c +"3"$/);
});
