// Every step of a presented lesson can be read on a small projector. `npm run explore -- present` checks all lessons.
import { readdirSync } from 'node:fs';
import { expect, type Page } from '@playwright/test';
import { VOLUME } from '../../support/randomised.ts';
import { cutText } from '../cut-text.ts';
import { test } from '../fixtures.ts';
import { obscuredText } from '../obscured-text.ts';
import { PanelPage } from '../panel-page.ts';

/** Five nodes with a violation, a challenge with its comparison, and the drawings of real nodes. */
const SAMPLE = ['figure-8', 'challenge-one-vote', 'write-ahead-log'];
const ALL = readdirSync('lessons').flatMap((file) => /^(.+)\.lesson\.yaml$/.exec(file)?.[1] ?? []);

test.use({ viewport: { width: 1280, height: 720 } });

async function present(page: Page, url: string, name: string): Promise<void> {
  const panel = new PanelPage(page);
  await page.goto(url);
  await panel.ready();
  await panel.setLoad(false);
  await panel.button('Present').click();
  await panel.chooseFrom('More actions', 'Lessons');
  const course = page.getByTestId('lessons');
  const choice = course.locator(`[data-lesson="${name}"]`).first();
  await course.locator('[data-lesson]').first().waitFor();
  while (!(await choice.isVisible())) await course.getByRole('button', { expanded: false }).first().click();
  await choice.click();
  await page.mouse.move(0, 0);
}

async function waitForStop(page: Page): Promise<void> {
  const lesson = page.getByTestId('lesson');
  await expect(lesson).toHaveAttribute('data-prompt', /^(?!running)/, { timeout: 120_000 });
  await expect(lesson).not.toContainText(/Skip animation|Checking the result/, { timeout: 120_000 });
}

async function illegibleParts(page: Page): Promise<string[]> {
  // The stage and the charts are drawn in the frame after their size is measured.
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  return [...(await cutText(page)), ...(await obscuredText(page))];
}

for (const name of VOLUME > 1 ? ALL : SAMPLE) {
  test(`no step of ${name} is cut off or covered`, async ({ page, panelUrl }) => {
    const lesson = page.getByTestId('lesson');
    const position = () => lesson.evaluate(({ dataset }) => `step ${dataset.stop}, ${dataset.prompt}`);
    await present(page, panelUrl, name);
    for (;;) {
      await waitForStop(page);
      const step = await position();
      await expect.poll(() => illegibleParts(page), { message: step }).toEqual([]);
      if (step.endsWith('end')) return;
      // A challenge asks for a second press, which must not follow the first immediately.
      await expect(async () => {
        if ((await position()) === step) await page.keyboard.press('PageDown');
        await expect.poll(position, { timeout: 1500 }).not.toBe(step);
      }).toPass({ timeout: 60_000 });
    }
  });
}

test('the check detects clipped text, an ellipsis and a card that is cut off', async ({ page }) => {
  const frame = 'width: 60px; height: 20px; overflow: hidden; white-space: nowrap';
  await page.setContent(`<div id="root">
    <p style="${frame}">Fits</p>
    <div style="${frame}"><p style="margin: 0">A clipped sentence</p></div>
    <p style="${frame}; text-overflow: ellipsis">A shortened sentence</p>
    <div style="${frame}"><div class="node-card" style="height: 40px">n1</div></div>
  </div>`);
  expect(await cutText(page)).toEqual([
    'The row "n1" is cut off',
    '"A clipped sentence" is cut off',
    '"A shortened sentence" is cut off',
  ]);
});

test('a clicker gives the room of the controls to the stage, until the pointer moves', async ({
  page,
  panelUrl,
}) => {
  await present(page, panelUrl, 'figure-8');
  await waitForStop(page);
  const topOfStage = async () => (await page.getByTestId('node-1').boundingBox()).y;
  const { height: barHeight } = await page.getByRole('banner').boundingBox();
  await page.keyboard.press('PageDown');
  await expect(page.getByRole('banner')).toHaveCSS('opacity', '0');
  await expect.poll(topOfStage).toBeLessThan(barHeight);
  await page.mouse.move(100, 100);
  await expect(page.getByRole('banner')).toHaveCSS('opacity', '1');
  await expect.poll(topOfStage).toBeGreaterThan(barHeight);
});

test('a clicker closes a menu or a popover that was left open, and continues', async ({ page, panelUrl }) => {
  const lesson = page.getByTestId('lesson');
  await present(page, panelUrl, 'figure-8');
  for (const [button, role, key] of [
    ['More actions', 'menu', 'ArrowDown'],
    [/^Rules/, 'dialog', 'PageDown'],
  ] as const) {
    await waitForStop(page);
    const stop = await lesson.getAttribute('data-stop');
    await page.mouse.move(100, 100, { steps: 2 });
    await page.getByRole('button', { name: button }).click();
    await expect(page.getByRole(role)).toBeVisible();
    await page.keyboard.press(key);
    await expect(page.getByRole(role)).toBeHidden();
    await expect(lesson).not.toHaveAttribute('data-stop', stop);
  }
});
