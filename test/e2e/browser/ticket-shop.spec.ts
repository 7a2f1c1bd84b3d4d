// The example as its README describes it, and the fixtures' reports: in a project of its own, with the packed tarball.
import { execFile } from 'node:child_process';
import { cp, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify, stripVTControlCharacters } from 'node:util';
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
  env.PLAYWRIGHT_BROWSERS_PATH = join(project, 'browsers');
  const command = [join(project, 'node_modules/@playwright/test/cli.js'), 'test', ...args];
  const { stdout } = await run(process.execPath, command, { cwd: project, env }).catch((error) => error);
  const [{ specs, suites = [] }] = JSON.parse(stdout).suites;
  return [...specs, ...suites.flatMap((suite) => suite.specs)].map((spec) => spec.tests[0].results[0]);
}

test('the third test finds the double purchase and leaves a replay, until the retry is corrected', async ({
  project,
  page,
}) => {
  const before = await results(project);
  expect(before.map(({ status }) => status)).toEqual(['passed', 'passed', 'failed']);
  expect(before[2].error.message).toContain(
    'after-commit of write 1 of [set seat:1 (absent, returnsPrevious)] by "ticket-shop": set seat:1',
  );
  expect(stripVTControlCharacters(before[2].error.cause.message)).toContain('You have seat 2. Sold: 2.');
  expect(before[2].steps.map(({ title, error }) => [title, error === undefined])).toEqual([
    ['Run without a fault', true],
    ['Run without a fault again', true],
    [
      'Kill the leader at write 1 of [set seat:1 (absent, returnsPrevious)] by "ticket-shop", before-replication',
      true,
    ],
    [
      'Kill the leader at write 1 of [set seat:1 (absent, returnsPrevious)] by "ticket-shop", after-commit',
      false,
    ],
  ]);
  expect(before[1].steps).toMatchObject([
    { title: 'cluster.kill()', steps: [{ title: expect.stringMatching(/^Affected n\d$/) }] },
  ]);
  expect(before[0].attachments).toEqual([]);
  const requests = before[2].attachments.find(({ name }) => name === 'cluster-requests.txt');
  const cause = /seat:1.*committed, no reply: n\d was killed.*seat:1.*not written.*same write as.*seat:2/s;
  expect(await readFile(requests.path, 'utf8')).toMatch(cause);
  expect(before[2].error.message).toMatch(cause);

  await page.goto(pathToFileURL(join(project, 'playwright-report/index.html')).href);
  await page.getByRole('link', { name: 'a purchase sells one ticket' }).click();
  const link = await page
    .getByRole('link', { name: 'cluster-replay.html' })
    .first()
    .evaluate((element) => element.href);
  await page.goto(link);
  await expect(page.locator('[data-testid^="node-"][data-state="crashed"]')).toHaveCount(1);
  await expect(page.getByTestId('requests')).toContainText('committed, no reply');
  await page.getByRole('button', { name: 'Play', exact: true }).click();
  await expect(page.locator('[data-testid^="node-"][data-role="leader"]')).toHaveCount(1);
  await expect(page.getByTestId('past')).toContainText('was killed after it committed entry');

  const [, wrong, right] = /^-(.*)\n\+(.*)$/m.exec(await readFile(join(project, 'README.md'), 'utf8'));
  const shop = join(project, 'shop.mjs');
  await writeFile(shop, (await readFile(shop, 'utf8')).replace(wrong, right));
  expect((await results(project, '--grep', 'sells one ticket'))[0].status).toBe('passed');
});

const REPORTS_SPEC = `import { expect, test } from 'quorumlab/playwright';
test.use({ video: 'retain-on-failure', testIdAttribute: 'data-qa', clusterOptions: { nodes: 1 } });
test('passes', async ({ quorumlab }) => expect(await quorumlab.run('ping')).toBe('PONG'));
test('fails', async ({ quorumlab }) => expect(await quorumlab.run('ping')).toBe('PING'));
test('outlasts its timeout', async ({ everyKillPoint }) => {
  test.setTimeout(1000);
  const body = async (cluster) => {
    await new Promise((resolve) => setTimeout(resolve, 1500));
    expect.soft(await cluster.run('ping')).toBe('PING');
  };
  await everyKillPoint(body, { runTimeoutMs: 60_000 });
});
test.describe(() => {
  test.use({ quorumlabDesktop: true });
  test('has two clusters', async ({ cluster, quorumlab }) => {});
});
test('skips in the body', ({ everyKillPoint }) => everyKillPoint(() => test.skip()));
test('sets its timeout in the body', ({ everyKillPoint }) => {
  return everyKillPoint(async () => {
    test.setTimeout(100);
    await new Promise(() => {});
  });
});
test('pauses in the body', ({ page, everyKillPoint }) => {
  const body = async (cluster) => {
    test.setTimeout(2000);
    await page.pause();
    await new Promise((resolve) => setTimeout(resolve, 2500));
    await cluster.client().incr('a');
  };
  return everyKillPoint(body, { only: { point: 'lose-reply', shape: 'incr a', nth: 1 } });
});`;

test("the fixtures follow the project's options, and report their failures", async ({ project }) => {
  // A script stands in for Playwright's video encoder, which is a separate download.
  const { browsers } = JSON.parse(
    await readFile(join(ROOT, 'node_modules/playwright-core/browsers.json'), 'utf8'),
  );
  const encoder = join(project, `browsers/ffmpeg-${browsers.find(({ name }) => name === 'ffmpeg').revision}`);
  await mkdir(encoder, { recursive: true });
  await writeFile(join(encoder, 'ffmpeg-linux'), '#!/bin/sh\nfor last; do :; done\ncat > "$last"\n', {
    mode: 0o755,
  });
  await writeFile(join(project, 'reports.spec.mjs'), REPORTS_SPEC);

  const [passed, failed, slow, skipped, limited, paused, twoClusters] = await results(project, 'reports');
  expect(passed).toMatchObject({ status: 'passed', attachments: [] });
  expect(failed.attachments.map(({ name }) => name)).toEqual(
    expect.arrayContaining(['video', 'cluster-replay.html']),
  );
  expect(slow.status).toBe('failed');
  expect(slow.errors.at(-1).message).toContain('The body failed in the run without a fault');
  expect(twoClusters.error.message).toContain('With the option quorumlabDesktop');
  expect(skipped).toMatchObject({ status: 'skipped', attachments: [] });
  expect(JSON.stringify(limited.errors)).toContain('The body did not finish within 100 ms');
  expect(paused.status).toBe('passed');
});
