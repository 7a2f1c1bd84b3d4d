// Runs the setup scripts in a temporary checkout. npm and Electron's installer are fakes, so nothing is downloaded.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { temporaryDirectory } from './temporary-directory.ts';

const lockWith = (version: string) => JSON.stringify({ packages: { 'node_modules/tool': { version } } });
export const RESOLVER = 'scripts/electron-runtime.mjs';

export function checkout(files: Record<string, string> = {}) {
  const cwd = temporaryDirectory();
  cpSync('scripts', join(cwd, 'scripts'), { recursive: true });
  const defaults = {
    'package-lock.json': lockWith('2.0.0'),
    'node_modules/.package-lock.json': lockWith('1.0.0'),
    'node_modules/electron/install.js': "console.error('TypeError: fetch failed'); process.exitCode = 1;",
    'npm-cli.js': "console.log('npm ran with', process.argv, process.env); process.exitCode = 1;",
    'preload.cjs': '',
  };
  for (const [name, content] of Object.entries({ ...defaults, ...files })) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), content, { mode: 0o755 });
  }
  return cwd;
}

export function runScript(
  cwd: string,
  script: string,
  variables: NodeJS.ProcessEnv = {},
  args: string[] = [],
  input = '',
) {
  const env = { XDG_CACHE_HOME: cwd, npm_execpath: join(cwd, 'npm-cli.js'), ...variables };
  return spawnSync(process.execPath, ['-r', './preload.cjs', script, ...args], {
    cwd,
    env,
    input,
    encoding: 'utf8',
  });
}
