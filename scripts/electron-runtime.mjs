// Finds an Electron runtime, or gets one. As a program it prints the path of the executable:
//   node scripts/electron-runtime.mjs [--retry-download]
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { downloadOfficialRuntime, replaceOfficialRuntime } from './lib/electron-download.mjs';
import {
  announceFallback,
  cacheDirectoryOf,
  holdsFallback,
  installFallback,
  isCached,
  RETRY_COMMAND,
} from './lib/electron-fallback.mjs';
import { CONDA_FALLBACK } from './lib/electron-from-conda.mjs';
import { NPM_FALLBACK } from './lib/electron-from-npm.mjs';
import { cacheRoot, inProject } from './lib/paths.mjs';
import { findProgram, run } from './lib/processes.mjs';
import { asRoot, PlainError, runMain, say } from './lib/terminal.mjs';

/**
 * @typedef {object} ElectronRuntime
 * @property {string} executable
 * @property {string} distPath the folder for ELECTRON_OVERRIDE_DIST_PATH
 * @property {'override' | 'package' | 'download' | 'conda' | 'npm'} source
 * @property {boolean} isFallback
 * @property {string[]} args the options that the runtime needs before the app's path
 */

/**
 * @typedef {object} ResolveOptions
 * @property {boolean} [retryDownload] tries every source again, and replaces the installed runtime
 * @property {(question: string) => Promise<boolean>} [confirm] asks before a download that needs consent
 * @property {string} [downloadAdvice] printed once if the official download is slow
 */

/** In order of preference. They exist only for Linux on x86-64. */
const FALLBACKS =
  process.platform === 'linux' && process.arch === 'x64' ? [CONDA_FALLBACK, NPM_FALLBACK] : [];
const HOUR_MS = 3_600_000;
const PLATFORM_EXECUTABLES = new Map([
  ['darwin', 'Electron.app/Contents/MacOS/Electron'],
  ['win32', 'electron.exe'],
]);
const executableName = PLATFORM_EXECUTABLES.get(process.platform) ?? 'electron';

/** @param {string} distPath @param {ElectronRuntime['source']} source @returns {ElectronRuntime} */
function runtimeIn(distPath, source) {
  const fallback = fallbackIn(distPath);
  const executable = join(distPath, executableName);
  return { executable, distPath, source, isFallback: fallback !== undefined, args: fallback?.args ?? [] };
}

/** @param {string} distPath */
function fallbackIn(distPath) {
  return FALLBACKS.find((fallback) => holdsFallback(distPath, fallback));
}

/** @returns {ElectronRuntime | undefined} */
function overriddenRuntime() {
  const distPath = process.env.ELECTRON_OVERRIDE_DIST_PATH;
  if (!distPath) return undefined;
  const runtime = runtimeIn(distPath, 'override');
  if (existsSync(runtime.executable)) return runtime;
  throw new PlainError(`ELECTRON_OVERRIDE_DIST_PATH is set, but ${runtime.executable} does not exist.`);
}

/** The runtime that the electron package fetched for itself. @returns {ElectronRuntime | undefined} */
function packagedRuntime() {
  const folder = inProject('node_modules', 'electron');
  const pathFile = join(folder, 'path.txt');
  if (!existsSync(pathFile)) return undefined;
  const executable = join(folder, 'dist', readFileSync(pathFile, 'utf8'));
  return existsSync(executable) ? { ...runtimeIn(join(folder, 'dist'), 'package'), executable } : undefined;
}

/** Returns this process's environment without the variable that turns Electron into Node.js. */
export function electronEnvironment() {
  const { ELECTRON_RUN_AS_NODE: _, ...env } = process.env;
  return env;
}

/** @param {ElectronRuntime} runtime */
export function damageRemedy({ distPath, source }) {
  const remedy =
    source === 'override'
      ? 'replace that directory, or unset ELECTRON_OVERRIDE_DIST_PATH'
      : `replace it with: ${RETRY_COMMAND}`;
  return `If the runtime in ${distPath} is damaged, ${remedy}`;
}

export function isFallbackAllowed() {
  const value = process.env.QUORUMLAB_ELECTRON_FALLBACK || 'on';
  if (value === 'on' || value === 'off') return value === 'on';
  throw new PlainError(`QUORUMLAB_ELECTRON_FALLBACK is "${value}". Set it to "on" or "off".`);
}

/**
 * In this order: ELECTRON_OVERRIDE_DIST_PATH, node_modules/electron, the official download, conda-forge, npm.
 * A source that failed is skipped for an hour, or for a day if the cache holds another runtime.
 * @param {ResolveOptions} [options]
 * @returns {Promise<ElectronRuntime>}
 * @throws {PlainError} naming every way that was tried
 */
export async function resolveElectronRuntime(options = {}) {
  const runtime = await findOrFetchRuntime(options);
  const fallback = fallbackIn(runtime.distPath);
  if (fallback) announceFallback(fallback);
  return runtime;
}

/** @param {ResolveOptions} options @returns {Promise<ElectronRuntime>} */
async function findOrFetchRuntime({ retryDownload = false, confirm, downloadAdvice }) {
  const found = overriddenRuntime() ?? packagedRuntime();
  if (retryDownload && found?.source === 'override')
    say('ELECTRON_OVERRIDE_DIST_PATH is set, so nothing is replaced.');
  if (retryDownload && found?.source === 'package') await replaceOfficialRuntime();
  if (found) return found;
  const fallbacks = isFallbackAllowed() ? FALLBACKS : [];
  const retryAfterMs = (fallbacks.some(isCached) ? 24 : 1) * HOUR_MS;
  /** @type {string[]} */
  const reasons = [];
  /**
   * Returns true if the installation succeeded.
   * @param {ElectronRuntime['source']} source
   * @param {() => Promise<void>} install
   * @param {string} [question]
   */
  async function attempt(source, install, question) {
    const failureStamp = join(cacheRoot, `electron-${source}-failed.txt`);
    const failure = await stat(failureStamp).catch(() => undefined);
    if (!retryDownload && failure && Date.now() - failure.mtimeMs < retryAfterMs)
      return void reasons.push(`at an earlier start, ${readFileSync(failureStamp, 'utf8').trim()}`);
    if (question && confirm && !(await confirm(question)))
      throw new PlainError(`${reasons.join('; ')}; you declined the third party's copy.`);
    try {
      await install();
      return true;
    } catch (error) {
      reasons.push(error instanceof Error ? error.message : String(error));
      say(`  ${reasons.at(-1)}`);
      // With an unwritable cache, the next start merely tries again.
      await writeFile(failureStamp, `${reasons.at(-1)}\n`).catch(() => {});
      return false;
    }
  }

  await attempt('download', () => downloadOfficialRuntime({ advice: downloadAdvice }));
  const downloaded = packagedRuntime();
  if (downloaded) return { ...downloaded, source: 'download' };
  for (const fallback of fallbacks) {
    const canFetch = fallback.program === undefined || (await findProgram([fallback.program]));
    const directory = cacheDirectoryOf(fallback);
    const install = () => installFallback(fallback, { replace: retryDownload });
    const question =
      fallback.needsConsent && !existsSync(directory)
        ? `Download and run ${fallback.description} (${fallback.archive.megabytes} MB)? It receives no security fixes. Otherwise the window opens in a browser.`
        : undefined;
    const isWanted = retryDownload || !isCached(fallback);
    const wasInstalled = isWanted && canFetch && (await attempt(fallback.source, install, question));
    if (!isCached(fallback)) continue;
    if (retryDownload && !wasInstalled)
      throw new PlainError(
        `${directory} was not replaced: ${canFetch ? reasons.at(-1) : `${fallback.program} is not installed`}`,
      );
    return runtimeIn(directory, fallback.source);
  }
  if (!isFallbackAllowed()) reasons.push('QUORUMLAB_ELECTRON_FALLBACK=off forbids the fallback runtimes');
  else if (fallbacks.length === 0) reasons.push('the fallback runtimes exist only for Linux on x86-64');
  throw new PlainError(`No Electron runtime: ${reasons.join('; ')}. To try again, run: ${RETRY_COMMAND}`);
}

/**
 * The shared libraries that the runtime needs and this system lacks. Empty on every platform but Linux.
 * @param {ElectronRuntime} runtime
 * @returns {Promise<string[]>}
 */
export async function missingLibraries(runtime) {
  if (process.platform !== 'linux') return [];
  const { code, output } = await run('ldd', [runtime.executable], { timeLimitMs: 10_000 });
  if (code !== 0) return [];
  return output
    .split('\n')
    .flatMap((line) => (line.includes('not found') ? [line.trim().split(' ')[0] ?? ''] : []));
}

/**
 * Returns why the runtime cannot start with its sandbox, and the remedy, or undefined if it can. Ubuntu 23.10 and later deny
 * user namespaces to programs without a profile. Chromium then needs a setuid helper, and aborts without it.
 * @param {ElectronRuntime} runtime
 * @returns {Promise<string | undefined>}
 */
export async function missingSandbox({ executable, distPath }) {
  if (process.platform !== 'linux' || process.getuid?.() === 0) return undefined;
  const options = { env: electronEnvironment(), timeLimitMs: 5_000 };
  // The start itself reports every other failure.
  const { output } = await run(executable, ['--version'], options).catch(() => ({ output: '' }));
  const fatal = /FATAL.*/.exec(output)?.[0];
  if (fatal === undefined || !/sandbox|zygote/i.test(fatal)) return undefined;
  if (/\s/.test(distPath))
    return `Chromium's sandbox helper cannot start from a path with a space. Copy "${distPath}" to a path without one, and set ELECTRON_OVERRIDE_DIST_PATH to the copy.`;
  if (!/sandbox/i.test(fatal)) return `Chromium's sandbox failed to start (${fatal})`;
  const helper = `'${join(distPath, 'chrome-sandbox').replaceAll("'", "'\\''")}'`;
  return `this system blocks Chromium's sandbox. Run this once:\n  ${asRoot(`chown root ${helper}`, `chmod 4755 ${helper}`)}`;
}

if (process.argv[1] && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url)) {
  runMain(async () => {
    if (!existsSync(inProject('node_modules', 'electron')))
      await (await import('./lib/prepare.mjs')).ensureDependencies();
    const runtime = await resolveElectronRuntime({
      retryDownload: process.argv.includes('--retry-download'),
    });
    process.stdout.write(`${runtime.executable}\n`);
  });
}
