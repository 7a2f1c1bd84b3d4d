// `npm run package:try`: builds the Debian package, installs it in a bare Debian, and uses it there as a person would: kills a
// leader, opens a recording, and removes it again. As root on Debian; the bare one lives in a folder and is fetched by apt.

import { spawn } from 'node:child_process';
import { cp, mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { chromium } from '@playwright/test';
import getPort from 'get-port';
import { installDebianPackages } from './lib/debian-packages.mjs';
import { inProject } from './lib/paths.mjs';
import { run } from './lib/processes.mjs';
import { PlainError, runMain, say, step } from './lib/terminal.mjs';

/** What a desktop has and a bare Debian has not. */
const DESKTOP = ['xvfb', 'xauth', 'fonts-liberation', 'desktop-file-utils', 'ca-certificates'];
const USER = 'ada';
const START_LIMIT_MS = 120_000;
const RECORDING = 'failover.tape.jsonl.gz';

/** Mounts that only this command sees, so that removing the folder never removes anything else. */
const ENTER = `mount -t proc proc "$0/proc" && mount --rbind /dev "$0/dev" && exec chroot "$0" "$@"`;

/** @param {string} root @param {string[]} command */
function entering(root, command) {
  return ['--mount', 'sh', '-c', ENTER, root, ...command];
}

/** @param {string} root @param {string[]} command @returns {Promise<string>} what it printed */
async function inside(root, command) {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive', LC_ALL: 'C.UTF-8' };
  const { code, output } = await run('unshare', entering(root, command), { env });
  if (code !== 0) throw new PlainError(`${command.join(' ')}\n${output.trim().slice(-1500)}`);
  return output;
}

/** The newest package in dist/. */
async function buildPackage() {
  const { code, output } = await run(process.execPath, [inProject('scripts', 'package.mjs')]);
  if (code !== 0) throw new PlainError(output.trim().slice(-1500));
  const dist = inProject('dist');
  const found = (await readdir(dist)).filter((name) => name.endsWith('.deb')).map((name) => join(dist, name));
  const times = await Promise.all(found.map(async (path) => ({ path, at: (await stat(path)).mtimeMs })));
  const newest = times.sort((a, b) => b.at - a.at)[0];
  if (newest === undefined) throw new PlainError('npm run package made no .deb');
  return newest.path;
}

/** @param {string} root */
async function makeBareDebian(root) {
  const release = /VERSION_CODENAME=(\w+)/.exec(await readFile('/etc/os-release', 'utf8'))?.[1] ?? 'stable';
  const manner = ['--variant=apt', '--mode=root', `--include=${DESKTOP.join(',')}`];
  const { code, output } = await run('mmdebstrap', [...manner, release, root]);
  if (code !== 0) throw new PlainError(output.trim().slice(-1500));
  await cp('/etc/resolv.conf', join(root, 'etc/resolv.conf'), { dereference: true });
  await inside(root, ['useradd', '--create-home', '--shell', '/bin/bash', USER]);
}

/** As the desktop starts it, with a display that nobody sees. @param {string} program @param {string} args */
function asUser(program, args) {
  return ['su', '-', USER, '-c', `QUORUMLAB_PORTS=any xvfb-run -a ${program} ${args}`];
}

/** @param {number} port @param {() => string} said @returns {Promise<import('@playwright/test').Page>} */
async function findWindow(port, said) {
  for (const until = Date.now() + START_LIMIT_MS; Date.now() < until; ) {
    const browser = await chromium.connectOverCDP(`http://127.0.0.1:${port}`).catch(() => null);
    const page = browser?.contexts()[0]?.pages()[0];
    if (page !== undefined) return page;
    await new Promise((resolve) => void setTimeout(resolve, 500));
  }
  throw new PlainError(`The app shows no window:\n${said().slice(-1500)}`);
}

/** Runs a What if search, whose worker thread loads its own file from the package. @param {import('@playwright/test').Page} page */
async function findCounterexample(page) {
  const click = (/** @type {string} */ name) => page.getByRole('button', { name, exact: true }).click();
  await click('What if?');
  await page.getByLabel('A node may vote for a candidate if:').fill('true');
  await click('Try to break it');
  await page.locator('[data-testid="verdict"][data-verdict="unsafe"]').waitFor();
}

/** @param {string} root @param {string} program */
async function tryOut(root, program) {
  const port = await getPort({ host: '127.0.0.1' });
  const app = spawn('unshare', entering(root, asUser(program, `--remote-debugging-port=${port}`)), {
    ...{ stdio: ['ignore', 'pipe', 'pipe'], detached: true },
  });
  let said = '';
  for (const stream of [app.stdout, app.stderr]) stream.on('data', (chunk) => (said += chunk));
  const ended = new Promise((resolve) => app.once('exit', resolve));
  try {
    const page = await step('starting it', () => findWindow(port, () => said));
    page.setDefaultTimeout(START_LIMIT_MS);
    const leader = page.locator('[data-testid^="node-"][data-role="leader"][data-state="running"]');
    const first = await leader.getAttribute('data-testid');
    await step(`killing its leader, ${first}`, async () => {
      await page.getByRole('button', { name: `Kill n${first?.slice('node-'.length)}`, exact: true }).click();
      await page.locator(`[data-testid="${first}"][data-state="crashed"]`).waitFor();
      await leader.waitFor();
    });
    await step('searching for a counterexample', () => findCounterexample(page));
    await step('opening a recording in a second start', async () => {
      await inside(root, asUser(program, `--remote-debugging-port=0 ${RECORDING}`));
      await page.getByTestId('past').waitFor();
    });
    await page.close();
    await ended;
  } finally {
    try {
      process.kill(-(app.pid ?? 0), 'SIGKILL');
    } catch {
      // It has ended, as it should.
    }
  }
}

runMain(async () => {
  if (process.getuid?.() !== 0) throw new PlainError('This test must run as root on Debian.');
  await installDebianPackages('the package and a bare Debian', ['fakeroot', 'mmdebstrap']);
  const file = await step('building the package', buildPackage);
  const root = await mkdtemp(join(tmpdir(), 'quorumlab-debian-'));
  try {
    await step('making a bare Debian', () => makeBareDebian(root));
    await cp(file, join(root, basename(file)));
    await cp(inProject('src/renderer/public/recordings', RECORDING), join(root, 'home', USER, RECORDING));
    const name = (await run('dpkg-deb', ['--field', file, 'Package'])).output.trim();
    await step(`installing ${basename(file)}`, async () => {
      await inside(root, ['apt-get', 'update', '-q']);
      await inside(root, ['apt-get', 'install', '-qy', '--no-install-recommends', `/${basename(file)}`]);
      // A double click on a recording finds it.
      await inside(root, ['grep', 'x-quorumlab-tape:.*tape.jsonl', '/usr/share/mime/globs2']);
      await inside(root, ['grep', `x-quorumlab-tape=${name}`, '/usr/share/applications/mimeinfo.cache']);
    });
    await tryOut(root, name);
    await step('removing it', async () => {
      await inside(root, ['apt-get', 'purge', '-qy', name]);
      const left = await inside(root, ['find', '/usr', '/etc', '/opt', '-name', `*${name}*`]);
      if (left !== '') throw new PlainError(`Removing the package left these files:\n${left}`);
    });
  } finally {
    await rm(root, { recursive: true, force: true });
  }
  say('The package was installed, used and removed successfully.');
  return 0;
});
