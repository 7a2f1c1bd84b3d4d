// Saved images, compared with the browser's own screenshots of a paused recording.
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect, type Locator, type Page, test } from '@playwright/test';
import { PanelPage } from '../panel-page.ts';

const CLI = resolve(import.meta.dirname, '../../../out/main/cli.js');

/**
 * Runs in the page. Returns the image's size, and its difference from the screenshot: 0 for equal pictures and 1 for a
 * blank one. Both are reduced first, because text is smoothed differently at each resolution.
 */
async function compare(files: string[]): Promise<{ width: number; height: number; difference: number }> {
  const blobs = files.map((file) => new Blob([Uint8Array.from(atob(file), (byte) => byte.charCodeAt(0))]));
  const [image, screenshot] = await Promise.all(blobs.map((blob) => createImageBitmap(blob)));
  const [width, height] = [screenshot.width >> 3, screenshot.height >> 3];
  const [actual, expected] = [image, screenshot].map((bitmap) => {
    const context = new OffscreenCanvas(width, height).getContext('2d');
    context.imageSmoothingQuality = 'high';
    context.drawImage(bitmap, 0, 0, width, height);
    return context.getImageData(0, 0, width, height).data.filter((_, index) => index % 4 < 3);
  });
  const background = [0, 1, 2].map(
    (channel) => expected.filter((_, index) => index % 3 === channel).sort()[(width * height) >> 1],
  );
  const distance = (other: (index: number) => number) =>
    expected.reduce((sum, value, index) => sum + Math.abs(value - other(index)), 0);
  const difference = distance((index) => actual[index]) / distance((index) => background[index % 3]);
  return { width: image.width, height: image.height, difference };
}

async function expectImageOf(part: Locator, name: string): Promise<void> {
  const page: Page = part.page();
  const download = page.waitForEvent('download');
  await new PanelPage(page).chooseFrom('More actions', 'Save image…', name);
  const file = await download;
  expect(file.suggestedFilename()).toMatch(/^quorumlab-[a-z-]+[\d-]+\.png$/);
  await page.mouse.move(0, 0);
  const files = [await readFile(await file.path()), await part.screenshot()];
  const image = await page.evaluate(
    compare,
    files.map((bytes) => bytes.toString('base64')),
  );
  const box = await part.boundingBox();
  expect.soft(Math.abs(image.width - 2 * box.width), `width of ${name}`).toBeLessThanOrEqual(2);
  expect.soft(Math.abs(image.height - 2 * box.height), `height of ${name}`).toBeLessThanOrEqual(2);
  expect.soft(image.difference, `pixels of ${name}`).toBeLessThan(0.35);
}

/** On the screen, only the upper chart labels the markers. */
async function expectLabeledMarkers(chart: Locator, name: string): Promise<void> {
  const labels = await chart.evaluateHandle((figure) => {
    const seen = new Set<string>();
    new MutationObserver(() => {
      for (const label of figure.querySelectorAll('[data-testid=chart-marker]')) seen.add(label.textContent);
    }).observe(figure, { childList: true, subtree: true });
    return seen;
  });
  const download = chart.page().waitForEvent('download');
  await new PanelPage(chart.page()).chooseFrom('More actions', 'Save image…', name);
  await (await download).saveAs(test.info().outputPath('chart.png'));
  expect(await labels.evaluate((seen) => [...seen].join())).toContain('elected');
  await expect(chart.getByTestId('chart-marker')).toHaveCount(0);
}

for (const { colorScheme, isPresented, viewport } of [
  { colorScheme: 'light', isPresented: false, viewport: { width: 1440, height: 900 } },
  { colorScheme: 'dark', isPresented: true, viewport: { width: 1280, height: 720 } },
] as const) {
  test(`an image shows its part at twice the resolution (${colorScheme}, Present: ${isPresented})`, async ({
    page,
  }, testInfo) => {
    const output = testInfo.outputPath('page.html');
    await promisify(execFile)(process.execPath, [CLI, 'recording', 'html', 'failover', '-o', output]);
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
    await page.setViewportSize(viewport);
    await page.goto(pathToFileURL(output).href);
    await expect(page.getByTestId('election-sequence')).toBeVisible();
    if (isPresented) await page.getByRole('button', { name: 'Present' }).click();
    for (const name of ['Nodes', 'Drawing', 'Throughput'])
      await expectImageOf(page.getByRole('figure', { name }), name);
    await expectImageOf(page.locator('#root'), 'Whole window');
    await expectLabeledMarkers(page.getByRole('figure', { name: 'Replication lag' }), 'Replication lag');
  });
}
