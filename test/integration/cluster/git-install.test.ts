// The `prepare` script, as npm runs it for a git URL and in a checkout. The build is replaced by one that writes only the
// command, so no registry is needed. `npm run explore -- install` installs the real package.
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { findProgram } from '../../../scripts/lib/processes.mjs';
import { exploreTest } from './explore-only.ts';

const BUILD = `import { mkdirSync, writeFileSync } from 'node:fs';
export async function prepare() {
  mkdirSync('out/main', { recursive: true });
  writeFileSync('out/main/cli.js', '#!/usr/bin/env node\\nconsole.log("built")');
}`;

const hasGit = (await findProgram(['git'])) !== undefined;
let root: string;
let checkout: string;

function run(cwd: string, command: string, ...args: string[]) {
  const inherited = Object.entries(process.env).filter(([name]) => !/^(npm_|GIT_)/.test(name));
  const own = {
    npm_config_offline: 'true',
    npm_config_allow_git: 'all',
    npm_config_audit: 'false',
    npm_config_cache: join(root, 'cache'),
  };
  return promisify(execFile)(command, args, { cwd, env: { ...Object.fromEntries(inherited), ...own } });
}

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'quorumlab-git-'));
  checkout = join(root, 'checkout');
  await cp('scripts', join(checkout, 'scripts'), { recursive: true });
  await writeFile(join(checkout, 'scripts/lib/prepare.mjs'), BUILD);
  const { devDependencies, overrides, ...manifest } = JSON.parse(await readFile('package.json', 'utf8'));
  await writeFile(join(checkout, 'package.json'), JSON.stringify(manifest));
  if (!hasGit) return;
  await run(checkout, 'git', 'init');
  await run(checkout, 'git', 'add', '.');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
  await run(checkout, 'git', ...author, 'commit', '-m', 'test');
});

afterAll(() => rm(root, { recursive: true, force: true }));

exploreTest('npm install from a git URL builds and installs the command', async ({ skip }) => {
  skip(!hasGit, 'Git is not installed.');
  const project = join(root, 'project');
  await mkdir(project);
  await writeFile(join(project, 'package.json'), '{}');
  await run(project, 'npm', 'install', `git+file://${checkout}`);
  expect((await run(project, join(project, 'node_modules/.bin/quorumlab'))).stdout).toBe('built\n');
});

exploreTest('npm install -g from a git URL fails and prints a command that works', async ({ skip }) => {
  skip(!hasGit, 'Git is not installed.');
  const prefix = ['--prefix', join(root, 'prefix')];
  const { stderr } = await run(root, 'npm', 'install', '-g', `git+file://${checkout}`, ...prefix).catch(
    (error) => error,
  );
  const url = /npm install -g --install-links '(.+)'/.exec(stderr)?.[1];
  expect(url).toContain(checkout);
  await run(root, 'npm', 'install', '-g', '--install-links', String(url), ...prefix);
  expect((await run(root, join(root, 'prefix/bin/quorumlab'))).stdout).toBe('built\n');
});

test('npm install in a checkout does not build', async () => {
  await run(checkout, 'npm', 'install');
  expect(existsSync(join(checkout, 'out'))).toBe(false);
});
