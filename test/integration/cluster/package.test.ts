// The package as somebody else's project gets it: packed, installed, run, imported, and with which types.

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import ts from 'typescript';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { SCENARIO } from '../../../scripts/lib/consumer-scenario.mjs';
import { ensureBuild } from '../../../scripts/lib/prepare.mjs';
import { freeBlock } from '../../support/free-ports.ts';
import { exploreTest } from './explore-only.ts';
import { eventually } from './harness.ts';

const run = promisify(execFile);
let project: string;

function installedLicenses(part: string): Promise<string> {
  return readFile(join(project, 'node_modules', 'quorumlab', 'out', part, 'LICENSES.txt'), 'utf8');
}

beforeAll(async () => {
  await ensureBuild();
  project = await mkdtemp(join(tmpdir(), 'quorumlab-consumer-'));
  await writeFile(join(project, 'package.json'), '{"type":"module"}');
  await run('npm', ['pack', '--pack-destination', project]);
  const packed = (await readdir(project)).find((name) => name.endsWith('.tgz')) ?? 'nothing';
  // Offline: what it needs from elsewhere is missing, and fails the installation.
  await run('npm', ['install', '--offline', '--no-audit', '--no-fund', `./${packed}`], { cwd: project });
});

afterAll(async () => {
  await rm(project, { recursive: true, force: true });
});

test('it contains the pages that the help texts name', async () => {
  const root = join(project, 'node_modules', 'quorumlab');
  const help = await readFile(join(root, 'docs/reference/cli.md'), 'utf8');
  const pages = help.match(/\bdocs\/[\w/-]+\.md/g) ?? [];
  expect(pages).toContain('docs/operations/membership.md');
  for (const page of pages) expect(await readFile(join(root, page), 'utf8')).toMatch(/^# /m);
});

test('everything is bundled: it brings no other package, and runs', async () => {
  expect((await readdir(join(project, 'node_modules'))).filter((name) => !name.startsWith('.'))).toEqual([
    'quorumlab',
  ]);
  const bin = join(project, 'node_modules', '.bin', 'quorumlab');
  const base = String(await freeBlock([0, 100]));
  const args = ['cluster', '--ephemeral', '--nodes', '1', '--base-port', base, '--json'];
  const cluster = spawn(bin, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(cluster, 'exit');
  const [line] = (await once(cluster.stdout.setEncoding('utf8'), 'data')) as [string];
  const { nodes } = JSON.parse(line) as { nodes: { client: string }[] };
  const endpoint = ['--endpoints', String(nodes[0]?.client)];
  expect((await run(bin, ['set', 'k', 'v', ...endpoint])).stdout).toBe('OK\n');
  expect((await run(bin, ['get', 'k', ...endpoint])).stdout).toBe('v\n');
  cluster.kill('SIGTERM');
  await ended;
});

test('a recording that comes along is judged by its name', async () => {
  const bin = join(project, 'node_modules', '.bin', 'quorumlab');
  expect((await run(bin, ['recording', 'check', 'failover'], { cwd: project })).stdout).toMatch(/^ok\n/);
});

test.each([
  ['main', ['commander', 'sorted-btree', 'ws']],
  // Only the worker imports sorted-btree, and only style sheets import Tailwind and the fonts.
  [
    'renderer',
    [
      'react',
      'sorted-btree',
      'tailwindcss',
      '@fontsource-variable/inter',
      '@fontsource-variable/jetbrains-mono',
    ],
  ],
])('out/%s carries our license and those of its bundled packages', async (part, packages) => {
  const licenses = await installedLicenses(part);
  for (const directory of ['.', ...packages.map((name) => join('node_modules', name))]) {
    const license = await readFile(join(directory, 'LICENSE'), 'utf8');
    expect(licenses, directory).toContain(license.replaceAll('\r', '').trim());
  }
  expect(licenses).not.toContain('== vitest');
});

test('the installed command writes the playground, with its licenses', async () => {
  await run(join(project, 'node_modules', '.bin', 'quorumlab'), ['playground'], { cwd: project });
  const page = await readFile(join(project, 'playground.html'), 'utf8');
  expect(page).toContain(await installedLicenses('renderer'));
  expect(page).toContain('{"name":"figure-8","text":');
});

test('alone it opens the panel on a running cluster', async () => {
  const env = { ...process.env, QUORUMLAB_DATA_DIR: join(project, 'data'), QUORUMLAB_PORTS: 'any' };
  const bin = join(project, 'node_modules', '.bin', 'quorumlab');
  const panel = spawn(bin, [], { env, stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(panel, 'exit');
  const [line] = (await once(panel.stdout.setEncoding('utf8'), 'data')) as [string];
  const address = /^Quorumlab panel: (http\S+)/.exec(line)?.[1] ?? 'nowhere';
  expect(await (await fetch(address)).text()).toContain('<div id="root">');
  panel.kill('SIGTERM');
  expect(await ended).toEqual([0, null]);
});

exploreTest('the end of npx is the end of its panel', async () => {
  const env = { ...process.env, QUORUMLAB_PORTS: 'any' };
  const args = ['quorumlab', 'panel', '--ephemeral', '--no-open', '--json'];
  const npx = spawn('npx', args, { cwd: project, env, stdio: ['ignore', 'pipe', 'inherit'] });
  const [line] = (await once(npx.stdout.setEncoding('utf8'), 'data')) as [string];
  // The panel writes there too.
  let isClosed = false;
  npx.on('close', () => {
    isClosed = true;
  });
  npx.kill('SIGTERM');
  try {
    await eventually('the panel ends', () => isClosed);
  } finally {
    if (!isClosed) process.kill((JSON.parse(line) as { pid: number }).pid);
  }
});

exploreTest('a hang-up that ends npx leaves its panel, which has no terminal, as under nohup', async () => {
  const env = { ...process.env, QUORUMLAB_PORTS: 'any' };
  const args = ['quorumlab', 'panel', '--ephemeral', '--no-open', '--json'];
  const npx = spawn('npx', args, { cwd: project, env, stdio: ['ignore', 'pipe', 'ignore'], detached: true });
  const [line] = (await once(npx.stdout.setEncoding('utf8'), 'data')) as [string];
  const { pid } = JSON.parse(line) as { pid: number };
  const closed = once(npx, 'close');
  process.kill(-(npx.pid as number), 'SIGHUP');
  // That nothing happens shows only with time: the end of npm is looked for twice a second.
  const hasEnded = await Promise.race([closed, once(AbortSignal.timeout(2000), 'abort').then(() => false)]);
  expect(hasEnded).toBe(false);
  process.kill(pid);
  await closed;
});

test('`import` gives the client, and nothing of the engine', async () => {
  const code = "import('quorumlab').then((names) => console.log(Object.keys(names).sort().join()))";
  const { stdout } = await run(process.execPath, ['-e', code], { cwd: project });
  expect(stdout.trim()).toBe('ClientError,JsonDecimal,JsonText,createClient');
  const inside = "import('quorumlab/engine/node/node.ts').catch((error) => console.log(error.code))";
  expect((await run(process.execPath, ['-e', inside], { cwd: project })).stdout.trim()).toBe(
    'ERR_PACKAGE_PATH_NOT_EXPORTED',
  );
});

test('`import` of quorumlab/testing gives clusters to test against, whose client is that of the package', async () => {
  const code = `import { startCluster } from 'quorumlab/testing';
    import { ClientError, JsonText } from 'quorumlab';
    const cluster = await startCluster({ nodes: 1 });
    const client = cluster.client();
    await client.set('k', new JsonText('"v"'));
    console.log((await client.get('k')).value, await client.incr('k').catch((error) => error instanceof ClientError));
    await cluster.stop();`;
  await writeFile(join(project, 'testing.mjs'), code);
  expect((await run(process.execPath, ['testing.mjs'], { cwd: project })).stdout).toBe('v true\n');
});

test.each([
  ['before', `mock.timers.enable(); const testing = require('quorumlab/testing');`],
  ['after', `const testing = require('quorumlab/testing'); mock.timers.enable();`],
])('the CommonJS build works with ES module classes and fake timers enabled %s loading', async (_, load) => {
  await writeFile(join(project, 'scenario.cjs'), SCENARIO);
  await writeFile(
    join(project, 'fake-timers.cjs'),
    `const { mock } = require('node:test');
    globalThis.performance = { now: () => 0, timeOrigin: 0 };
    ${load}
    import('quorumlab')
      .then((client) => require('./scenario.cjs')(client, testing, 1))
      .then(() => console.log('done'));`,
  );
  const args = ['--no-experimental-require-module', 'fake-timers.cjs'];
  expect((await run(process.execPath, args, { cwd: project })).stdout).toBe('done\n');
});

test.each([
  ['quorumlab', 'public.d.ts'],
  ['quorumlab/testing', 'testing.d.ts'],
  ['quorumlab/playwright', 'playwright.d.ts'],
])('node10 resolution finds the types of %s', (name, file) => {
  const options = { moduleResolution: ts.ModuleResolutionKind.Node10 };
  const { resolvedModule } = ts.resolveModuleName(name, join(project, 'index.ts'), options, ts.sys);
  expect(basename(resolvedModule?.resolvedFileName ?? '')).toBe(file);
});

exploreTest('its types accept what works and refuse what does not', async () => {
  const options = {
    ...{ module: 'node16', target: 'es2023', strict: true, noEmit: true, types: [] },
    // Those of the package are checked, and TypeScript's own are not.
    skipDefaultLibCheck: true,
  };
  await writeFile(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions: options }));
  await writeFile(
    join(project, 'index.ts'),
    `import { type Client, ClientError, createClient, type WatchEvent } from 'quorumlab';
import { startCluster, type TestCluster } from 'quorumlab/testing';
const client: Client = createClient({ addresses: ['127.0.0.1:7001'] });
const { value } = await client.get('k');
// @ts-expect-error: it may be anything
const text: string = value;
interface User {
  name: string;
  age?: number;
  tags: readonly string[];
}
const user: User = { name: 'ada', tags: [] };
await client.set('user', user);
await client.bulkSet([['user', user], ['copy', value]]);
// @ts-expect-error: nobody has awaited it
await client.set('user', Promise.resolve(user));
// @ts-expect-error: no such operation
await client.txn({ success: [{ command: 'fly' }] });
for await (const event of client.watch({ prefix: 'k' })) {
  const known: WatchEvent = event;
  // @ts-expect-error: no such member
  known.nothing;
}
const cluster: TestCluster = await startCluster({ nodes: 1 });
const killed: number = await cluster.kill('leader');
// @ts-expect-error: a node is a number
await cluster.pause('n1');
export { ClientError, killed, text };
`,
  );
  await writeFile(
    join(project, 'required.cts'),
    `import { ClientError } from 'quorumlab';
import { startCluster } from 'quorumlab/testing';
export const both = [ClientError, startCluster];
`,
  );
  const tsc = resolve('node_modules/typescript/bin/tsc');
  const { stdout } = await run(process.execPath, [tsc, '-p', project]).catch(
    (error: { stdout: string }) => error,
  );
  expect(stdout).toBe('');
});
