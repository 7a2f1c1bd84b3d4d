// The first screen before any action. It runs in the playground, because a busy machine can make real nodes fail over.
import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@playwright/test';
import { PanelPage } from '../panel-page.ts';

const CLI = resolve(import.meta.dirname, '../../../out/main/cli.js');
const CONTROLS_MAX = 37;
const CONTROLS = 'button, input, select, textarea, summary, a[href], [role="button"], [role="slider"]';

test('a newcomer finds an introduction, few controls and explained terms', async ({ page }, info) => {
  const file = info.outputPath('raft.html');
  execFileSync(process.execPath, [CLI, 'playground', '--out', file], { stdio: 'pipe' });
  await page.goto(pathToFileURL(file).href);
  const panel = new PanelPage(page);
  const strip = page.getByTestId('experiment');
  await expect(strip).toContainText('Three simulated processes each keep a copy of one database.');
  for (const [width, height] of [
    [1280, 720],
    [1440, 900],
  ]) {
    await page.setViewportSize({ width, height });
    await expect(page.getByTestId('election-sequence')).toContainText(/n\d elected/);
    for (const name of ['Next step: Kill leader', 'Why Raft?'])
      await expect(panel.button(name)).toBeInViewport({ ratio: 1 });
    const controls = await page
      .locator(CONTROLS)
      .evaluateAll((all) =>
        all
          .filter((each) => each.checkVisibility({ opacityProperty: true }))
          .map((each) => each.ariaLabel ?? each.textContent),
      );
    expect(controls.length, controls.join(', ')).toBeLessThanOrEqual(CONTROLS_MAX);
  }
  const tooltip = page.getByRole('tooltip');
  await strip.getByText('Raft', { exact: true }).focus();
  await expect(tooltip).toContainText('Raft is an algorithm');
  await page.keyboard.press('Tab');
  await expect(tooltip).toContainText('The leader is the elected node');
  await page.getByTestId('election-sequence').getByRole('img', { name: 'follower' }).first().hover();
  await expect(tooltip).toContainText('A follower stores');

  await panel.button('Why Raft?').click();
  await expect(page.getByTestId('lesson')).toContainText('Why Raft?');
});
