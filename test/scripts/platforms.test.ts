// The scripts and the checkout on imitations of Windows and macOS.
import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { DESKTOP_PACKAGES, installCommand } from '../../scripts/lib/debian-packages.mjs';
import { proxyEnvironment } from '../../scripts/lib/electron-download.mjs';
import { signAdHoc } from '../../scripts/lib/mac-signature.mjs';
import { PORTABLE_TESTS } from '../../scripts/lib/portable-tests.mjs';
import { findProgram, npmCommand } from '../../scripts/lib/processes.mjs';
import { imitatePlatform } from '../support/imitate-platform.ts';
import { temporaryDirectory } from '../support/temporary-directory.ts';

afterEach(() => void vi.unstubAllEnvs());

function write(path: string, content = '') {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content, { mode: 0o755 });
  return path;
}

test('on Windows, npm runs without its batch file, and programs are found without `which`', async () => {
  const directory = temporaryDirectory();
  const npm = write(join(directory, 'node_modules/npm/bin/npm-cli.js'));
  const go = write(join(directory, 'go.exe'));
  vi.stubEnv('PATH', directory).stubEnv('npm_execpath', join(directory, 'yarn.js'));
  imitatePlatform('win32');
  expect(await npmCommand()).toEqual([process.execPath, npm]);
  expect(await findProgram(['missing', 'go'])).toBe(go);
  expect(await findProgram(['missing'])).toBeUndefined();
});

test('the macOS app is signed ad hoc and verified, and a failure stops the packaging', async () => {
  const directory = temporaryDirectory();
  const [app, log] = [join(directory, 'quorumlab.app'), join(directory, 'log')];
  mkdirSync(app);
  write(join(directory, 'xattr'), '#!/bin/sh\n');
  write(join(directory, 'codesign'), `#!/bin/sh\necho "$@" >> "${log}"\n`);
  vi.stubEnv('PATH', directory);
  await signAdHoc(directory);
  expect(readFileSync(log, 'utf8')).toBe(`--force --deep --sign - ${app}\n--verify --deep --strict ${app}\n`);
  write(join(directory, 'codesign'), '#!/bin/sh\necho unsealed contents; exit 1\n');
  await expect(signAdHoc(directory)).rejects.toThrow('codesign failed: unsealed contents');
});

test.runIf(await findProgram(['git']))('a checkout with core.autocrlf=true keeps LF', () => {
  const cwd = temporaryDirectory();
  // In a Git hook, GIT_DIR and similar variables name the real repository.
  const env = { PATH: process.env.PATH };
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'core.autocrlf=true', ...args], { cwd, env, stdio: 'ignore' });
  copyFileSync('.gitattributes', join(cwd, '.gitattributes'));
  const file = write(join(cwd, 'source.ts'), 'a\nb\n');
  git('init');
  git('add', '.');
  rmSync(file);
  git('checkout-index', 'source.ts');
  expect(readFileSync(file, 'utf8')).toBe('a\nb\n');
});

test('the portable tests exist', () => {
  expect(PORTABLE_TESTS.filter((path) => !existsSync(path))).toEqual([]);
});

test("Electron's download uses the proxy of the environment or of npm, and none otherwise", () => {
  const proxy = 'http://127.0.0.1:1';
  const used = { ELECTRON_GET_USE_PROXY: 'true', https_proxy: proxy };
  expect(proxyEnvironment({ env: { HTTPS_PROXY: proxy } })).toEqual(used);
  expect(proxyEnvironment({ env: { npm_config_proxy: proxy } })).toEqual({ ...used, http_proxy: proxy });
  expect(proxyEnvironment({ env: {} })).toEqual({});
});

test('a script whose work never completes fails', () => {
  const script = "(await import('./scripts/lib/terminal.mjs')).runMain(() => new Promise(() => {}))";
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script]);
  expect([status, String(stderr)]).toEqual([1, expect.stringContaining('before its work was finished')]);
});

test.each([
  [1000, /^sudo apt-get update && sudo apt-get satisfy /],
  [0, /^apt-get update && apt-get satisfy /],
])('user %i can paste the printed apt-get command', (uid, command) => {
  vi.spyOn(process, 'getuid').mockReturnValue(uid);
  expect(installCommand(['xvfb'])).toMatch(command);
});

test('the printed apt-get command has the package names of both Debian 12 and Ubuntu 24.04', () => {
  expect(installCommand(DESKTOP_PACKAGES)).toMatch(
    /apt-get satisfy .*'.*, libasound2t64 \| libasound2, .*'$/,
  );
});
