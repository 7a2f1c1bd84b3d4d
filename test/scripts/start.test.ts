// `npm start` and `--retry-download` with fake executables in place of Electron and the browser host.
import { chmodSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { Command } from 'commander';
import { describe, expect, test } from 'vitest';
import { splitBrowserArguments } from '../../scripts/lib/browser-arguments.mjs';
import { EXECUTABLE_SHA256 } from '../../scripts/lib/electron-fallback.mjs';
import { addPanel } from '../../src/cli/panel/panel-command.ts';
import { checkout, RESOLVER, runScript } from '../support/script-checkout.ts';

const START = 'scripts/start.mjs';
const ELECTRON = 'node_modules/electron/dist/electron';
const SIGNAL = 'rm "$QUORUMLAB_START_PENDING_FILE"';
const ENV = { DISPLAY: 'unused', PATH: '/usr/bin:/bin' };
const BUILT = {
  'scripts/lib/prepare.mjs': 'export function prepare() {} export function ensureDependencies() {}',
  'out/main/cli.js': "console.log(process.argv.slice(2).join(' '));",
};

function withElectron(script: string, files: Record<string, string> = {}): string {
  const cwd = checkout({
    ...BUILT,
    'node_modules/electron/path.txt': 'electron',
    'node_modules/electron/package.json': '{}',
    'node_modules/electron/checksums.json': '{}',
    [ELECTRON]: `#!/bin/sh\n[ "$1" = --version ] && exit\n${script}`,
    ...files,
  });
  for (const path of ['src', 'node_modules/tsx']) symlinkSync(resolve(path), join(cwd, path), 'junction');
  return cwd;
}

test('the fallback keeps every option of the panel command', () => {
  const program = new Command();
  addPanel(program);
  const args = program.commands[0].options.flatMap(({ long = '', required }) =>
    required ? [long, 'x'] : [long],
  );
  expect(splitBrowserArguments([...args, 'a.tape.jsonl'])).toEqual({
    usable: args,
    ignored: ['a.tape.jsonl'],
  });
});

describe.runIf(process.platform === 'linux')('with a fake Electron', () => {
  test.each([
    ['kill -TRAP $$', 133],
    ['exit 0', 0],
  ])('"%s" before the window leads to the browser and a remedy', (script, code) => {
    const args = ['--data-dir', 'a b', '--disable-gpu', '--engine=etcd', 'a.tape.jsonl'];
    const { stdout, stderr } = runScript(withElectron(script), START, ENV, args);
    expect(stdout).toBe('panel --data-dir a b --engine=etcd\n');
    expect(stderr).toMatch(new RegExp(`exited with code ${code} before .*--retry-download`));
    expect(stderr).toContain('only the desktop app can use: --disable-gpu a.tape.jsonl\n');
  });

  test('a misspelled flag does not open the default cluster in the browser', () => {
    expect(runScript(withElectron('exit 0'), START, ENV, ['--ephemerall'])).toMatchObject({
      status: 2,
      stdout: '',
      stderr: expect.stringContaining('unknown option "--ephemerall". Did you mean --ephemeral?'),
    });
  });

  test("Electron's installer provides the runtime at the first start", () => {
    const cwd = checkout({
      ...BUILT,
      [ELECTRON]: '',
      'node_modules/electron/install.js':
        "require('node:fs').writeFileSync(__dirname + '/path.txt', 'electron');",
    });
    expect(runScript(cwd, RESOLVER, ENV)).toMatchObject({ status: 0, stdout: `${join(cwd, ELECTRON)}\n` });
  });

  test('an overriding runtime that cannot be spawned leads to the browser, and is never replaced', () => {
    const cwd = withElectron('');
    chmodSync(join(cwd, ELECTRON), 0o644);
    const env = { ...ENV, ELECTRON_OVERRIDE_DIST_PATH: join(cwd, ELECTRON, '..') };
    expect(runScript(cwd, START, env)).toMatchObject({
      stdout: 'panel\n',
      stderr: expect.stringMatching(/EACCES.*unset ELECTRON_OVERRIDE_DIST_PATH/),
    });
    expect(runScript(cwd, RESOLVER, env, ['--retry-download']).stderr).toBe(
      'ELECTRON_OVERRIDE_DIST_PATH is set, so nothing is replaced.\n',
    );
  });

  test.each([
    ["the app's signal", `${SIGNAL}; exit 2`, 2],
    ['Ctrl-C', "trap 'exit 7' INT; kill -INT $PPID; while :; do sleep 0.05; done", 7],
    ['a SIGTERM to Electron', 'kill -TERM $$', 143],
  ])('the browser is not used after %s', (_name, script, status) => {
    expect(runScript(withElectron(script), START, ENV)).toMatchObject({ status, stdout: '' });
  });

  test('the browser host starts after the processes that Electron left have ended', () => {
    const cwd = withElectron('sleep 30 >/dev/null 2>&1 & printf $! > pid; exit 1', {
      'out/main/cli.js': `const fs = require('node:fs');
        const file = '/proc/' + fs.readFileSync('pid') + '/stat';
        console.log(fs.existsSync(file) && !fs.readFileSync(file, 'utf8').includes(') Z') ? 'running' : 'ended');`,
    });
    expect(runScript(cwd, START, ENV).stdout).toBe('ended\n');
  });

  test.each([
    { ending: '', status: 0, content: 'new' },
    { ending: "throw new Error('checksum mismatch');", status: 1, content: 'damaged' },
  ])('--retry-download leaves the $content runtime', ({ ending, status, content }) => {
    const cwd = withElectron('', {
      [ELECTRON]: 'damaged',
      'node_modules/electron/install.js': `const fs = require('node:fs');
        fs.mkdirSync(__dirname + '/dist');
        fs.writeFileSync(__dirname + '/dist/electron', 'new');
        fs.writeFileSync(__dirname + '/path.txt', 'electron');
        ${ending}`,
    });
    const before = readdirSync(join(cwd, 'node_modules/electron'));
    expect(runScript(cwd, RESOLVER, ENV, ['--retry-download']).status).toBe(status);
    expect(readFileSync(join(cwd, ELECTRON), 'utf8')).toBe(content);
    expect(readdirSync(join(cwd, 'node_modules/electron'))).toEqual(before);
  });

  test('npm run dev does not pass on ELECTRON_RUN_AS_NODE', () => {
    const cwd = withElectron('', {
      'node_modules/electron-vite/bin/electron-vite.js': 'console.log(process.env.ELECTRON_RUN_AS_NODE);',
    });
    expect(runScript(cwd, 'scripts/dev.mjs', { ...ENV, ELECTRON_RUN_AS_NODE: '1' }).stdout).toBe(
      'undefined\n',
    );
  });
});

test('an unzip library that fails to load is not reported as a failed download', () => {
  const cwd = checkout({
    'node_modules/electron/install.js': "throw new Error('Cannot find native binding.');",
  });
  expect(runScript(cwd, RESOLVER).stderr).toMatch(/Electron was downloaded, but .*VCRUNTIME140\.dll/);
});

describe.runIf(process.platform === 'linux' && process.arch === 'x64')('the fallback runtime', () => {
  test('--retry-download keeps a cached runtime if its replacement has another hash', () => {
    const cwd = checkout({
      'quorumlab/electron-41.1.0/electron': 'damaged',
      'quorumlab/electron-41.1.0/quorumlab-runtime.txt': EXECUTABLE_SHA256,
      'bin/micromamba': `#!/bin/sh\necho '"url": "unused"'`,
    });
    expect(runScript(cwd, RESOLVER, { PATH: join(cwd, 'bin') }, ['--retry-download'])).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/41\.1\.0 was not replaced: .* is not the expected file/),
    });
    expect(readFileSync(join(cwd, 'quorumlab/electron-41.1.0/electron'), 'utf8')).toBe('damaged');
  });
});
