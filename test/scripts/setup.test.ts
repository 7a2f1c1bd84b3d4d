// The setup scripts in a temporary checkout. npm and Electron's installer are stubs, so nothing is downloaded.
import { utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { downloadOfficialRuntime } from '../../scripts/lib/electron-download.mjs';
import { EXECUTABLE_SHA256 } from '../../scripts/lib/electron-fallback.mjs';
import { checkout, RESOLVER, runScript } from '../support/script-checkout.ts';

const FALLBACK_NOTICE = /March 2026, from conda-forge's package/;
const testOnLinuxX64 = test.runIf(process.platform === 'linux' && process.arch === 'x64');

test.each([
  ['20.18.3', false],
  ['20.19.0', true],
  ['21.7.3', false],
  ['22.11.0', false],
  ['22.12.0', true],
  ['24.0.0', true],
])('Node.js %s may install the dependencies: %s', (version, isUsable) => {
  const cwd = checkout({
    'preload.cjs': `Object.defineProperty(process.versions, 'node', { value: '${version}' });`,
  });
  expect(runScript(cwd, 'scripts/install.mjs').stderr).toMatch(
    isUsable ? 'npm ran' : /^Quorumlab's .* 22\.12/,
  );
});

test("npm's output is shown if it exits with 0 without finishing", () => {
  const cwd = checkout({
    'npm-cli.js': `require('node:fs').rmSync('node_modules', { recursive: true });
      console.error('npm error Exit handler never called!');`,
  });
  const { status, stderr } = runScript(cwd, 'scripts/install.mjs');
  expect(status).toBe(1);
  expect(stderr).toMatch(/Exit handler never called!\s+npm ci exited with 0, but did not finish/);
});

test('the nested npm includes optional packages and inherits every setting except allow-scripts', () => {
  const settings = { npm_config_allow_scripts: 'tool', npm_config_offline: 'true' };
  const { stderr } = runScript(checkout(), 'scripts/install.mjs', settings);
  expect(stderr).toContain('--include=optional');
  expect(stderr).toContain('npm_config_offline');
  expect(stderr).not.toContain('npm_config_allow_scripts');
});

testOnLinuxX64(
  'without the download and micromamba, both reasons are named and nothing else is fetched',
  () => {
    const { status, stderr } = runScript(checkout(), RESOLVER);
    expect(status).toBe(1);
    expect(stderr).toMatch(/No Electron runtime: .*fetch failed.*; the fallback runtime needs micromamba/);
    expect(stderr).not.toContain('npm ran');
  },
);

testOnLinuxX64(
  'the fallback and its age are named before it is fetched, and a wrong archive is rejected',
  () => {
    const cwd = checkout({
      'bin/micromamba': `#!/bin/sh\necho '"url": "unused"'\necho wrong > "\${CONDA_PKGS_DIRS%/*}/pgadmin4-desktop-9.11-h123220d_1.conda"`,
    });
    const [before, after] = runScript(cwd, RESOLVER, { PATH: join(cwd, 'bin') }).stderr.split(
      /MB, once(.*)/s,
    );
    expect(before).toMatch(FALLBACK_NOTICE);
    expect(after).toMatch(/\.conda is not the expected file \(sha256 [0-9a-f]{64}/);
  },
);

const CACHED = {
  'quorumlab/electron-41.1.0/electron': '',
  'quorumlab/electron-41.1.0/quorumlab-runtime.txt': EXECUTABLE_SHA256,
};

testOnLinuxX64(
  'a cached fallback starts no download, and has one notice for a script and its children',
  () => {
    const cwd = checkout({
      ...CACHED,
      'parent.mjs': `await (await import('./${RESOLVER}')).resolveElectronRuntime();
      (await import('node:child_process')).spawnSync(process.execPath, ['${RESOLVER}'], { stdio: 'inherit' });`,
    });
    const { stdout, stderr } = runScript(cwd, 'parent.mjs');
    expect(stdout).toContain('electron-41.1.0');
    expect(stderr.match(/Using a fallback runtime|official download/g)).toEqual(['Using a fallback runtime']);
  },
);

testOnLinuxX64.each([
  ['throw new Error("offline")', 'electron-41.1.0'],
  [
    "fs.mkdirSync(__dirname + '/dist'); fs.writeFileSync(__dirname + '/dist/electron', ''); fs.writeFileSync(__dirname + '/path.txt', 'electron')",
    'dist/electron',
  ],
])('after a day with the fallback, the official download is tried once: %s', (installer, runtime) => {
  const cwd = checkout({
    ...CACHED,
    'node_modules/electron/package.json': '{}',
    'node_modules/electron/install.js': `fs = require('node:fs'); ${installer}`,
  });
  const twoDaysAgo = new Date(Date.now() - 48 * 3_600_000);
  utimesSync(join(cwd, 'quorumlab/electron-41.1.0/quorumlab-runtime.txt'), twoDaysAgo, twoDaysAgo);
  const runs = [runScript(cwd, RESOLVER), runScript(cwd, RESOLVER)];
  expect(runs.map(({ stderr }) => stderr.includes('official download'))).toEqual([true, false]);
  for (const { stdout } of runs) expect(stdout).toContain(runtime);
});

test('a download that receives nothing is aborted', async () => {
  const cwd = checkout({ 'silent/package.json': '{}', 'silent/install.js': 'setInterval(() => {}, 1000)' });
  await expect(downloadOfficialRuntime(join(cwd, 'silent'), 50)).rejects.toThrow('received nothing');
});

test('npm run dev installs the dependencies before it looks for Electron', () => {
  const { stderr } = runScript(checkout(), 'scripts/dev.mjs', { DISPLAY: 'unused' });
  expect(stderr).toMatch(/^› installing dependencies/);
});

test('a build whose programs were overwritten is not current', () => {
  const programs = [
    'index.js',
    'app.cjs',
    'engine-node.js',
    'engine-node.cjs',
    'cli.js',
    'cli-client.cjs',
    'search.js',
    'client.cjs',
  ];
  const cwd = checkout({
    ...Object.fromEntries(programs.map((name) => [`out/main/${name}`, ''])),
    'node_modules/electron-vite/bin/electron-vite.js': '',
    'node_modules/typescript/bin/tsc': `fs = require('node:fs');
      fs.mkdirSync('out/client/engine/client', { recursive: true });
      for (const name of ['client.d.mts', 'engine/client/public.d.ts']) fs.writeFileSync('out/client/' + name, '');`,
    'scripts/lib/library-build.mjs': 'export function writeDeclarationEntries() {}',
    'build.mjs': "await (await import('./scripts/lib/prepare.mjs')).ensureBuild();",
  });
  const builds = () => runScript(cwd, 'build.mjs').stderr.includes('✓ building');
  expect([builds(), builds()]).toEqual([true, false]);
  writeFileSync(join(cwd, 'out/main/engine-node.cjs'), 'an edit that was undone');
  expect(builds()).toBe(true);
});

testOnLinuxX64('a cached fallback is named, and is not used if it is forbidden', () => {
  const cwd = checkout(CACHED);
  expect(runScript(cwd, RESOLVER)).toMatchObject({
    stdout: `${join(cwd, 'quorumlab/electron-41.1.0/electron')}\n`,
    stderr: expect.stringMatching(FALLBACK_NOTICE),
  });
  expect(runScript(cwd, RESOLVER, { QUORUMLAB_ELECTRON_FALLBACK: 'off' })).toMatchObject({
    status: 1,
    stdout: '',
  });
});

test.each([
  ['off', 'forbids the fallback runtime'],
  ['never', 'Set it to "on" or "off"'],
])('npm start uses the browser with QUORUMLAB_ELECTRON_FALLBACK=%s', (value, reason) => {
  const cwd = checkout({
    'scripts/lib/prepare.mjs': 'export async function prepare() {}',
    'out/main/cli.js': 'console.log(process.argv[2]);',
  });
  const { stdout, stderr } = runScript(cwd, 'scripts/start.mjs', {
    DISPLAY: 'unused',
    QUORUMLAB_ELECTRON_FALLBACK: value,
  });
  expect(stdout).toBe('panel\n');
  expect(stderr).toContain(reason);
  expect(stderr).not.toContain('npm ran');
});
