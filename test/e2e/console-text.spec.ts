// How the window draws, selects and copies the characters of keys and values. Only a real layout engine shows it.
import { expect, type Locator } from '@playwright/test';
import type { Desktop } from '../../src/testing/playwright/desktop.ts';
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

/** Copies the selection into an emptied clipboard, so that the text of an earlier run cannot be returned. */
async function copySelection({ app }: Desktop): Promise<string> {
  const read = () => app.evaluate(({ clipboard }) => clipboard.readText());
  await app.evaluate(({ clipboard }) => clipboard.clear());
  await expect.poll(read).toBe('');
  await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0].webContents.copy());
  await expect.poll(read).not.toBe('');
  return await read();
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
  const { window } = desktop;
  const panel = new PanelPage(window);
  await panel.ready();
  await panel.run('bulk-set row:a=1 row:b=2 row:c=3');
  await panel.run('scan row:');
  const rows = window.getByTestId('console-output').getByRole('paragraph').filter({ hasText: /^row:/ });
  await expect(rows).toHaveCount(3);
  await rows.evaluateAll(([first, , last]) =>
    getSelection().setBaseAndExtent(first, 0, last, last.childNodes.length),
  );
  expect(await copySelection(desktop)).toMatch(/^row:a +"1"\nrow:b +"2"\nrow:c +"3"$/);
});

test('Select All selects only the focused text region or field', async ({ window }) => {
  const panel = new PanelPage(window);
  // The apps of parallel tests share a clipboard, so this test reads the selection.
  const selection = () => window.evaluate(() => getSelection().toString().trim());
  await panel.ready();
  await panel.run('set note "buy more tea"');
  await panel.tab('Keys').click();
  const filter = window.getByLabel('Filter keys by prefix or pattern');
  await filter.fill('note');
  await window.getByRole('option', { name: /^note/ }).click();
  const value = window.getByTestId('key').locator('pre').getByText('buy more tea');
  await value.click();
  await window.keyboard.press('ControlOrMeta+a');
  await expect.poll(selection).toBe('buy more tea');

  await test.step('the mouse still selects a word', async () => {
    await value.dblclick({ position: { x: 5, y: 5 } });
    await expect.poll(selection).toBe('buy');
  });

  await test.step('in the prompt, typed text replaces the selected line', async () => {
    const prompt = window.getByTestId('console-input');
    await prompt.fill('get note');
    await prompt.press('ControlOrMeta+a');
    await prompt.press('x');
    await expect(prompt).toHaveValue('x');
  });
});
