// Finds an Electron runtime, or gets one. As a program it prints the path of the executable:
//   node scripts/electron-runtime.mjs [--retry-download]
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { downloadOfficialRuntime, replaceOfficialRuntime } from './lib/electron-download.mjs';
import {
  announceFallback,
  FALLBACK_ARGS,
  FALLBACK_DIR,
  holdsFallback,
  installFallback,
  isFallbackRecent,
  RETRY_COMMAND,
  renewFallback,
} from './lib/electron-fallback.mjs';
import { inProject } from './lib/paths.mjs';
import { run } from './lib/processes.mjs';
import { asRoot, PlainError, runMain, say } from './lib/terminal.mjs';

/**
 * @typedef {object} ElectronRuntime
 * @property {string} executable
 * @property {string} distPath the folder for ELECTRON_OVERRIDE_DIST_PATH
 * @property {'override' | 'package' | 'cache'} source
 * @property {boolean} isFallback
 * @property {string[]} args the options that the runtime needs before the app's path
 */

const PLATFORM_EXECUTABLES = new Map([
  ['darwin', 'Electron.app/Contents/MacOS/Electron'],
  ['win32', 'electron.exe'],
]);
const executableName = PLATFORM_EXECUTABLES.get(process.platform) ?? 'electron';

/** @param {string} distPath @param {ElectronRuntime['source']} source @returns {ElectronRuntime} */
function runtimeIn(distPath, source) {
  const isFallback = holdsFallback(distPath);
  const executable = join(distPath, executableName);
  return { executable, distPath, source, isFallback, args: isFallback ? FALLBACK_ARGS : [] };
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
 * Returns an installed runtime: that of ELECTRON_OVERRIDE_DIST_PATH, of node_modules/electron, or the cached fallback.
 * Without one, tries the official download and then conda-forge. With the fallback, it tries the download once a day.
 * @param {{ retryDownload?: boolean }} [options] `retryDownload` fetches a runtime again, and replaces the installed one
 * @returns {Promise<ElectronRuntime>}
 * @throws {PlainError} naming every way that was tried
 */
export async function resolveElectronRuntime({ retryDownload = false } = {}) {
  const found = overriddenRuntime() ?? packagedRuntime();
  if (retryDownload && found?.source === 'override')
    say('ELECTRON_OVERRIDE_DIST_PATH is set, so nothing is replaced.');
  if (retryDownload && found?.source === 'package') await replaceOfficialRuntime();
  const runtime = found ?? (await fetchRuntime(retryDownload));
  if (runtime.isFallback) announceFallback();
  return runtime;
}

/** @param {boolean} retryDownload @returns {Promise<ElectronRuntime>} */
async function fetchRuntime(retryDownload) {
  const allowsFallback = isFallbackAllowed();
  if (allowsFallback && !retryDownload && isFallbackRecent()) return runtimeIn(FALLBACK_DIR, 'cache');
  const failure = await downloadOfficialRuntime().then(
    () => "Electron's installer left no runtime",
    (/** @type {Error} */ error) => error.message,
  );
  const downloaded = packagedRuntime();
  if (downloaded) return downloaded;
  say(`  ${failure}`);
  try {
    if (!allowsFallback) throw new PlainError('QUORUMLAB_ELECTRON_FALLBACK=off forbids the fallback runtime');
    if (retryDownload || !holdsFallback(FALLBACK_DIR)) await installFallback(retryDownload);
    await renewFallback();
    return runtimeIn(FALLBACK_DIR, 'cache');
  } catch (error) {
    const isKept = allowsFallback && holdsFallback(FALLBACK_DIR);
    const outcome = isKept ? `${FALLBACK_DIR} was not replaced` : 'No Electron runtime';
    throw new PlainError(`${outcome}: ${failure}; ${error instanceof Error ? error.message : error}`);
  }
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
