// From a bare checkout to a built one: Node.js version, dependencies, build. Each step does nothing when nothing changed.
import { existsSync, readFileSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { sha256OfTree } from './hashing.mjs';
import { writeDeclarationEntries } from './library-build.mjs';
import { withLock } from './lock.mjs';
import { inProject, projectRoot } from './paths.mjs';
import { run, runNpm } from './processes.mjs';
import { PlainError, say, step } from './terminal.mjs';

const BUILD_INPUTS = [
  'engine',
  'src',
  'electron.vite.config.ts',
  'LICENSE',
  'scripts/lib/library-build.mjs',
  'scripts/lib/licenses.mjs',
  'scripts/lib/program-bundle.mjs',
  'package.json',
  'package-lock.json',
  'tsconfig.base.json',
];
const BUILD_OUTPUTS = [
  'out/main/index.js',
  'out/main/app.cjs',
  'out/main/engine-node.js',
  'out/main/engine-node.cjs',
  'out/main/cli.js',
  'out/main/cli-client.cjs',
  'out/main/search.js',
  'out/main/client.cjs',
  'out/client/client.d.mts',
];
const INSTALLED_LOCK = inProject('node_modules', '.package-lock.json');
const BUILD_STAMP = inProject('out', 'build-stamp.txt');

/** Rejects a Node.js outside `engines` in package.json. npm would silently omit the native bundler for it. */
function checkNode() {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
  if (major > 22 || (major === 22 && minor >= 12) || (major === 20 && minor >= 19)) return;
  throw new PlainError(
    `Quorumlab's build tools need Node.js 22.12 or later, or Node.js 20 from 20.19; this is ${process.version}. Install a current version from nodejs.org.`,
  );
}

/** @returns {Record<string, { version: string, optional?: boolean, peer?: boolean, os?: string[], cpu?: string[], libc?: string[] }>} */
function lockedPackages() {
  return JSON.parse(readFileSync(inProject('package-lock.json'), 'utf8')).packages;
}

/** True when node_modules holds exactly the versions of package-lock.json. */
function dependenciesAreCurrent() {
  if (!existsSync(INSTALLED_LOCK)) return false;
  const installed = JSON.parse(readFileSync(INSTALLED_LOCK, 'utf8')).packages;
  return Object.entries(lockedPackages()).every(([path, entry]) => {
    if (path === '') return true;
    const found = installed[path];
    return found ? found.version === entry.version : Boolean(entry.optional || entry.peer);
  });
}

export async function ensureDependencies() {
  checkNode();
  if (dependenciesAreCurrent()) return;
  const onWait = () => say('  waiting for another process that installs the dependencies');
  await withLock(inProject('.npm-ci.lock'), { onWait }, async () => {
    if (dependenciesAreCurrent()) return;
    await step('installing dependencies (npm ci, about half a minute)', async () => {
      // An enclosing `npm install --global` or `--omit=dev` passes its settings down in the environment.
      const here = ['--global=false', '--location=project', '--include=dev', '--include=optional'];
      const { code, output } = await runNpm(['ci', ...here, '--no-audit', '--no-fund', '--loglevel=error'], {
        cwd: projectRoot,
      });
      if (code !== 0) throw new PlainError(`${output.trim()}\n\nnpm ci failed (exit code ${code}).`);
      // npm can exit with 0 after a network failure. It writes this file when it has finished.
      if (!existsSync(INSTALLED_LOCK))
        throw new PlainError(
          `${output.trim()}\n\nnpm ci exited with 0, but did not finish the installation. Check your network connection, then try again.`,
        );
    });
  });
}

/** Includes the programs' hash, because `npm run dev` and a failed build overwrite them. @param {string} inputs */
function buildStamp(inputs) {
  return `${inputs}\n${sha256OfTree([inProject('out', 'main'), inProject('out', 'preload')])}`;
}

/** @param {string} inputs hash of everything that goes into the build */
function buildIsCurrent(inputs) {
  return (
    BUILD_OUTPUTS.every((path) => existsSync(inProject(path))) &&
    existsSync(BUILD_STAMP) &&
    readFileSync(BUILD_STAMP, 'utf8') === buildStamp(inputs)
  );
}

/** For `exports` in package.json. As with the rest: types are checked elsewhere. */
async function buildDeclarations() {
  // Nothing of an earlier build is to be packed.
  await rm(inProject('out', 'client'), { recursive: true, force: true });
  const tsc = inProject('node_modules', 'typescript', 'bin', 'tsc');
  const { output } = await run(process.execPath, [tsc, '-p', 'src/tsconfig.library.json'], {
    cwd: projectRoot,
  });
  if (!existsSync(inProject('out', 'client', 'engine', 'client', 'public.d.ts')))
    throw new PlainError(output.trim());
  await writeDeclarationEntries();
}

/** @param {{ force?: boolean }} [options] */
export async function ensureBuild({ force = false } = {}) {
  const inputs = sha256OfTree(BUILD_INPUTS.map((path) => inProject(path)));
  if (!force && buildIsCurrent(inputs)) return;
  const onWait = () => say('  waiting for another process that builds');
  await withLock(inProject('node_modules', '.quorumlab-build.lock'), { onWait }, async () => {
    if (!force && buildIsCurrent(inputs)) return;
    await step('building', async () => {
      const tool = inProject('node_modules', 'electron-vite', 'bin', 'electron-vite.js');
      const { code, output } = await run(process.execPath, [tool, 'build'], { cwd: projectRoot });
      if (code !== 0) throw new PlainError(`${output.trim()}\n\nThe build failed (exit code ${code}).`);
      await buildDeclarations();
      await writeFile(BUILD_STAMP, buildStamp(inputs));
    });
  });
}

/** Everything that must stand before any part of Quorumlab can start. */
export async function prepare() {
  await ensureDependencies();
  await ensureBuild();
}
