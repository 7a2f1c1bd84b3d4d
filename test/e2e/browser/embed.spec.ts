// The playground in a sandboxed iframe without storage, and on a phone.
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { expect, type Locator, test } from '@playwright/test';

const CLI = resolve(import.meta.dirname, '../../../out/main/cli.js');
/** Playwright answers every request to this origin. */
const ORIGIN = 'http://course.test';
const SLIDE = `<iframe sandbox="allow-scripts" width="800" height="500" style="border: 0"
  src="playground.html#embed&lesson=figure-8"></iframe>`;

test.use({ hasTouch: true });

test('a lesson works by touch in a sandboxed iframe and on a phone', async ({ page }, testInfo) => {
  const file = testInfo.outputPath('playground.html');
  await promisify(execFile)(process.execPath, [CLI, 'playground', '--out', file]);
  const playground = await readFile(file, 'utf8');
  await page.route('**/*', (route) =>
    route.fulfill({
      contentType: 'text/html',
      body: route.request().url().includes('playground.html') ? playground : SLIDE,
    }),
  );
  const errors: Error[] = [];
  page.on('pageerror', (error) => errors.push(error));

  await page.goto(`${ORIGIN}/slide.html`);
  const frame = page.frameLocator('iframe').locator('html');
  await takeThreeStops(frame);
  await expect(frame.getByRole('slider', { name: 'Speed' })).toBeInViewport();
  await expect(frame.getByRole('list', { name: 'Legend of the logs' })).toBeInViewport();
  await expect(frame.getByTestId('health')).toBeInViewport();

  await page.setViewportSize({ width: 390, height: 664 });
  await page.goto(`${ORIGIN}/playground.html#lesson=figure-8`);
  await takeThreeStops(page.locator('html'));

  await page.goto(`${ORIGIN}/playground.html#lesson=challenge-election-restriction`);
  const goal = page.getByTestId('pinned-prompt');
  await expect(goal).toContainText('Commit a write');
  await expect(goal).toBeInViewport({ ratio: 0.99 });
  await goal.tap();
  await expect(page.getByRole('button', { name: 'Show me' })).toBeInViewport({ ratio: 0.99 });
  await expect(goal).toBeHidden();
  expect(errors).toEqual([]);
});

async function takeThreeStops(root: Locator): Promise<void> {
  const forward = root.getByRole('button', { name: 'Continue' });
  const texts = ['All nodes store an entry of term 1', 'n1 leads term 2', 'This is panel (a)'];
  for (const text of texts) {
    if (text !== texts[0]) await forward.tap();
    await expect(async () => {
      // A touch outside the lesson's buttons skips the motion, which would play for several seconds.
      await root.dispatchEvent('pointerdown');
      expect(await root.getByTestId('lesson-step').textContent()).toContain(text);
    }).toPass({ intervals: [100], timeout: 60_000 });
    await expect(root.getByTestId('simulation-notice')).toBeVisible();
    await expect(root.getByRole('region', { name: 'Topology' })).toBeInViewport({ ratio: 0.99 });
    await expect(forward).toBeInViewport({ ratio: 0.99 });
    expect((await forward.boundingBox())?.height).toBeGreaterThanOrEqual(44);
    const overflow = await root
      .locator('body, .workspace')
      .evaluateAll((all) => all.map(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth));
    expect(overflow).toEqual([0, 0]);
  }
}
