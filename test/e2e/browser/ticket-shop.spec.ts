// The example as its README describes it: in a project of its own, with the packed tarball.
import { execFile } from 'node:child_process';
import { cp, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { test as base, expect } from '@playwright/test';

const ROOT = resolve(import.meta.dirname, '../../..');
const run = promisify(execFile);

const test = base.extend({
  project: async ({ launchOptions }, use) => {
    const project = await mkdtemp(join(tmpdir(), 'quorumlab-example-'));
    await cp(join(ROOT, 'examples/ticket-shop'), project, { recursive: true });
    // The example's dependencies come from the checkout, so that the test needs no network.
    await writeFile(join(project, 'package.json'), '{"type":"module"}');
    await run('npm', ['pack', '--pack-destination', project], { cwd: ROOT });
    const tarball = (await readdir(project)).find((name) => name.endsWith('.tgz'));
    await run('npm', ['install', '--offline', '--no-audit', '--no-fund', `./${tarball}`], { cwd: project });
    await mkdir(join(project, 'node_modules/@playwright'));
    for (const name of ['@playwright/test', 'ioredis'])
      await symlink(join(ROOT, 'node_modules', name), join(project, 'node_modules', name));
    const config = {
      use: { launchOptions },
      workers: 1,
      timeout: 120_000,
      reporter: [['json'], ['html', { open: 'never' }]],
    };
    await writeFile(join(project, 'playwright.config.mjs'), `export default ${JSON.stringify(config)};`);
    await use(project);
    await rm(project, { recursive: true });
  },
});

async function results(project: string, ...args: string[]) {
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(PW_|PWTEST_|TEST_)/.test(name)),
  );
  const command = [join(project, 'node_modules/@playwright/test/cli.js'), 'test', ...args];
  const { stdout } = await run(process.execPath, command, { cwd: project, env }).catch((error) => error);
  return JSON.parse(stdout).suites[0].specs.map((spec) => spec.tests[0].results[0]);
}

test('the third test finds the double purchase and leaves a replay, until the retry is corrected', async ({
  project,
  page,
}) => {
  const before = await results(project);
  expect(before.map(({ status }) => status)).toEqual(['passed', 'passed', 'failed']);
  expect(before[2].error.message).toContain('Sold: ');
  expect(before[0].attachments).toEqual([]);

  await page.goto(pathToFileURL(join(project, 'playwright-report/index.html')).href);
  await page.getByRole('link', { name: 'a purchase whose reply is lost' }).click();
  const link = await page
    .getByRole('link', { name: 'cluster-replay.html' })
    .first()
    .evaluate((element) => element.href);
  await page.goto(link);
  await expect(page.locator('[data-testid^="node-"][data-state="crashed"]')).toHaveCount(1);
  await page.getByRole('button', { name: 'Play', exact: true }).click();
  await expect(page.locator('[data-testid^="node-"][data-role="leader"]')).toHaveCount(1);
  await expect(page.getByTestId('past')).toContainText('was killed after it committed entry');

  const [, wrong, right] = /^-(.*)\n\+(.*)$/m.exec(await readFile(join(project, 'README.md'), 'utf8'));
  const shop = join(project, 'shop.mjs');
  await writeFile(shop, (await readFile(shop, 'utf8')).replace(wrong, right));
  expect((await results(project, '--grep', 'reply is lost'))[0].status).toBe('passed');
});
