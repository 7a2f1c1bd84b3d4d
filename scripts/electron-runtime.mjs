// Finds an Electron runtime, or gets one. As a program it prints the path of the executable:
//   node scripts/electron-runtime.mjs [--retry-download]
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { downloadFailedLately, downloadOfficialRuntime } from './lib/electron-download.mjs';
import {
  announceFallback,
  cachedNpmRuntime,
  isNpmRuntime,
  makeNpmRuntime,
} from './lib/electron-from-npm.mjs';
import { inProject } from './lib/paths.mjs';
import { run } from './lib/processes.mjs';
import { PlainError, runMain, say } from './lib/terminal.mjs';

/**
 * @typedef {object} ElectronRuntime
 * @property {string} executable
 * @property {string} distPath the folder for ELECTRON_OVERRIDE_DIST_PATH
 * @property {'override' | 'package' | 'download' | 'npm'} source
 */

const PLATFORM_EXECUTABLES = new Map([
  ['darwin', 'Electron.app/Contents/MacOS/Electron'],
  ['win32', 'electron.exe'],
]);
const executableName = PLATFORM_EXECUTABLES.get(process.platform) ?? 'electron';

/** @param {string} distPath @param {ElectronRuntime['source']} source @returns {ElectronRuntime} */
function runtimeIn(distPath, source) {
  return { executable: join(distPath, executableName), distPath, source };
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

export function isFallbackAllowed() {
  const value = process.env.QUORUMLAB_ELECTRON_FALLBACK || 'on';
  if (value === 'on' || value === 'off') return value === 'on';
  throw new PlainError(`QUORUMLAB_ELECTRON_FALLBACK is "${value}". Set it to "on" or "off".`);
}

/**
 * In this order: ELECTRON_OVERRIDE_DIST_PATH, node_modules/electron, the official download, the npm registry.
 * A download that failed within the last day is not tried again while the cache holds another runtime.
 * @param {{ retryDownload?: boolean }} [options]
 * @returns {Promise<ElectronRuntime>}
 * @throws {PlainError} naming every way that was tried
 */
export async function resolveElectronRuntime({ retryDownload = false } = {}) {
  const runtime = await findOrFetchRuntime(retryDownload);
  if (isNpmRuntime(runtime.distPath)) announceFallback();
  return runtime;
}

/** @param {boolean} retryDownload @returns {Promise<ElectronRuntime>} */
async function findOrFetchRuntime(retryDownload) {
  const found = overriddenRuntime() ?? packagedRuntime();
  if (found) return found;
  const mayFallBack = isFallbackAllowed();
  const cached = mayFallBack ? cachedNpmRuntime() : undefined;
  if (cached && !retryDownload && (await downloadFailedLately())) return runtimeIn(cached, 'npm');

  const reasons = [];
  try {
    await downloadOfficialRuntime();
    const downloaded = packagedRuntime();
    if (downloaded) return { ...downloaded, source: 'download' };
  } catch (error) {
    reasons.push(reasonOf(error));
    say(`  ${reasons.at(-1)}`);
  }
  try {
    if (mayFallBack) return runtimeIn(cached ?? (await makeNpmRuntime()), 'npm');
    reasons.push('QUORUMLAB_ELECTRON_FALLBACK=off forbids the fallback runtime');
  } catch (error) {
    reasons.push(reasonOf(error));
  }
  throw new PlainError(`No Electron runtime: ${reasons.join('; ')}.`);
}

/** @param {unknown} error */
function reasonOf(error) {
  return error instanceof Error ? error.message : String(error);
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
 * What root must type before the runtime can start with its sandbox, or undefined. Ubuntu 23.10 and later deny user namespaces to
 * programs without a profile; Chromium then wants a helper that belongs to root, and ends at once without it.
 * @param {ElectronRuntime} runtime
 * @returns {Promise<string | undefined>}
 */
export async function missingSandbox({ executable, distPath }) {
  if (process.platform !== 'linux' || process.getuid?.() === 0) return undefined;
  const env = { ...process.env };
  delete env.ELECTRON_RUN_AS_NODE;
  const { output } = await run(executable, ['--version'], { env, timeLimitMs: 5_000 });
  if (!/FATAL.*sandbox/i.test(output)) return undefined;
  const helper = join(distPath, 'chrome-sandbox');
  return `chown root "${helper}" && chmod 4755 "${helper}"`;
}

if (process.argv[1] && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url)) {
  runMain(async () => {
    const runtime = await resolveElectronRuntime({
      retryDownload: process.argv.includes('--retry-download'),
    });
    process.stdout.write(`${runtime.executable}\n`);
  });
}
