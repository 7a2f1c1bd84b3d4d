// The playground as a teacher writes it and a student uses it: from a file, and from a subpath of a static host.
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { expect, type Page, test } from '@playwright/test';
import { PanelPage } from '../panel-page.ts';

const CLI = resolve(import.meta.dirname, '../../../out/main/cli.js');
const MARKUP = '</script><!--<script>$&<b>';

test('one file runs a failover and Figure 8, and its links restore a sandbox', async ({
  page,
  browser,
}, testInfo) => {
  const [file, lessonFile] = [testInfo.outputPath('raft.html'), testInfo.outputPath('week-3.lesson.yaml')];
  await writeFile(lessonFile, `title: "${MARKUP}"\nsandbox: true\nsteps: [{ do: timeout n1 }]`);
  await promisify(execFile)(process.execPath, [CLI, 'playground', '--out', file, '--lesson', lessonFile]);
  const html = await readFile(file);
  expect(gzipSync(html).length).toBeLessThanOrEqual(2_000_000);

  const requests: string[] = [];
  const errors: Error[] = [];
  const observe = (observed: Page) => {
    observed.on('request', (request) => /^(blob|data):/.test(request.url()) || requests.push(request.url()));
    observed.on('pageerror', (error) => errors.push(error));
    observed.on('console', (message) => {
      if (message.type() === 'error' && message.text().includes('NaN'))
        errors.push(new Error(message.text()));
    });
  };
  observe(page);
  const fileUrl = pathToFileURL(file).href;
  await page.goto(fileUrl);
  const panel = new PanelPage(page);
  const first = await panel.leader();
  await panel.killLeader();
  await expect.poll(async () => (await panel.leader()).term).toBeGreaterThan(first.term);

  await panel.button('Lessons').click();
  await expect(page.locator('[data-lesson="week-3"]')).toContainText(MARKUP);
  await page.locator('[data-lesson="figure-8"]').click();
  const lesson = page.getByTestId('lesson');
  await expect(lesson).toContainText('Figure 8');
  // The page clicks by itself, because a round trip for each of about 50 clicks costs more than the lesson.
  await page.waitForFunction(
    (column) => {
      if (column.textContent.includes('Lesson complete')) return true;
      const buttons = [...column.querySelectorAll<HTMLElement>('button:enabled')];
      const forward = buttons.find(({ textContent }) => /Continue|Skip animation/.test(textContent));
      (forward ?? buttons.find((button) => button.closest('fieldset, [role=group]')))?.click();
      return false;
    },
    await lesson.elementHandle(),
    { polling: 30, timeout: 120_000 },
  );
  await expect(panel.node(5)).toHaveAttribute('data-role', 'leader');
  await expect(panel.node(5)).toHaveAttribute('data-term', '5');

  await test.step('a contrast theme sets the background and keeps the colors of roles', async () => {
    await page.emulateMedia({ forcedColors: 'active', colorScheme: 'dark' });
    await expect(page.locator('body')).toHaveCSS('background-color', 'rgb(0, 0, 0)');
    await expect(panel.node(5)).toHaveCSS('forced-color-adjust', 'none');
    await page.emulateMedia({ forcedColors: null, colorScheme: null });
  });

  const server = createServer(({ url }, response) => {
    if (url === '/course/raft/') response.setHeader('Content-Type', 'text/html').end(html);
    else response.writeHead(404).end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const hosted = `http://127.0.0.1:${(server.address() as AddressInfo).port}/course/raft/`;
  const teacher = await browser.newContext({ reducedMotion: 'reduce', viewport: page.viewportSize() });
  try {
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await page.goto(hosted);
    await panel.leader();
    const prompt = page.getByPlaceholder('set greeting hello');
    await prompt.fill('sandbox 3');
    await prompt.press('Enter');
    await panel.button('Time out n2').click();
    await expect(panel.node(2)).toHaveAttribute('data-role', 'candidate');
    await panel.button('Time out n2').click();
    await expect(panel.node(2)).toHaveAttribute('data-term', '2');
    await panel.button('Copy link').click();
    await expect(page.getByText('Link copied')).toBeVisible();
    const link = await page.evaluate(() => navigator.clipboard.readText());

    const opened = await teacher.newPage();
    observe(opened);
    await opened.goto(link);
    await expect.poll(() => new PanelPage(opened).cards()).toEqual(await panel.cards());
    expect(requests.map((url) => url.split('#')[0])).toEqual([fileUrl, hosted, hosted]);
    expect(errors).toEqual([]);
  } finally {
    await teacher.close();
    server.close();
    server.closeAllConnections();
  }
});
