// Electron's official download, given up as soon as it stands still: many networks do not reach its host.
import { statSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { filesBelow } from './hashing.mjs';
import { cacheRoot, inProject } from './paths.mjs';
import { run } from './processes.mjs';
import { PlainError, say, step } from './terminal.mjs';

const FIRST_BYTE_LIMIT_MS = 10_000;
/** Once data has arrived, a pause can be a slow network or a virus scanner. */
const PAUSE_LIMIT_MS = 60_000;
const PROGRESS_INTERVAL_MS = 30_000;
const RETRY_DELAYS_MS = [1_000, 3_000, 9_000];
const TEMPORARY_HTTP_ERROR = /Response code (408|429|5\d\d)\b/;
const INSTALLER_FILES = ['install.js', 'package.json', 'checksums.json'];
const UNZIP_FAILURE =
  'Electron was downloaded, but its unzip library failed to load. On Windows, that library needs VCRUNTIME140.dll, so install the Microsoft Visual C++ Redistributable first';

/** Returns the variables that make Electron's downloader use the proxy of the environment, or else that of npm. */
export function proxyEnvironment({ env } = process) {
  const http = env.http_proxy || env.HTTP_PROXY || env.npm_config_proxy;
  const https = env.https_proxy || env.HTTPS_PROXY || env.npm_config_https_proxy || http;
  if (!https) return {};
  return { ELECTRON_GET_USE_PROXY: 'true', https_proxy: https, ...(http && { http_proxy: http }) };
}

/** Returns undefined if a file was moved while it was being counted. @param {string[]} directories */
function bytesIn(directories) {
  try {
    return directories.flatMap(filesBelow).reduce((bytes, file) => bytes + statSync(file).size, 0);
  } catch {
    return undefined;
  }
}

/**
 * Returns a function that reports whether the directories have stopped changing.
 * @param {string[]} directories
 */
export function watchForStall(directories) {
  let bytes = bytesIn(directories);
  let deadlineMs = Date.now() + FIRST_BYTE_LIMIT_MS;
  return () => {
    const current = bytesIn(directories);
    if (current !== bytes) deadlineMs = Date.now() + PAUSE_LIMIT_MS;
    bytes = current;
    return Date.now() > deadlineMs;
  };
}

/**
 * Prints the size of the download at intervals, with `advice` after the first line. Returns the timer.
 * @param {string} temporary
 * @param {string | undefined} advice
 */
function reportProgress(temporary, advice) {
  let isFirst = true;
  return setInterval(() => {
    const bytes = bytesIn([temporary]);
    // The installer moves the complete archive out of this directory before it extracts it.
    if (!bytes) return;
    say(`  ${(bytes / 1e6).toFixed(1)} MB received`);
    if (isFirst && advice !== undefined) say(`  ${advice}`);
    isFirst = false;
  }, PROGRESS_INTERVAL_MS);
}

/**
 * Runs Electron's installer once. The download grows in `temporary`, and is then extracted into dist/.
 * @param {string} electronPackage
 * @param {string} temporary
 * @returns {Promise<string | undefined>} the error message if it failed
 */
async function runInstaller(electronPackage, temporary) {
  const isStuck = watchForStall([temporary, join(electronPackage, 'dist')]);
  // Node.js reads TEMP and TMP on Windows, and TMPDIR elsewhere.
  const env = {
    ...process.env,
    ...proxyEnvironment(),
    TMPDIR: temporary,
    TEMP: temporary,
    TMP: temporary,
    ELECTRON_GET_NO_PROGRESS: '1',
  };
  const script = join(electronPackage, 'install.js');
  const result = await run(process.execPath, [script], {
    env,
    timeLimitMs: Number.POSITIVE_INFINITY,
    isStuck,
  });
  if (result.timedOut) return "Electron's official download stalled";
  if (result.code === 0) return undefined;
  if (/(Cannot find|Failed to load) native binding/.test(result.output)) return UNZIP_FAILURE;
  const cause = /^\w*Error\b.*/m.exec(result.output)?.[0] ?? `exit code ${result.code}`;
  return `Electron's official download failed (${cause})`;
}

/**
 * Lets the electron package fetch its own runtime into node_modules/electron, and retries after a temporary HTTP error.
 * @param {{ electronPackage?: string, cache?: string, retryDelaysMs?: number[], advice?: string | undefined }} [options]
 *   `advice` is printed once if the download is slow
 * @throws {PlainError} with the reason when it did not arrive
 */
export async function downloadOfficialRuntime({
  electronPackage = inProject('node_modules', 'electron'),
  cache = cacheRoot,
  retryDelaysMs = RETRY_DELAYS_MS,
  advice,
} = {}) {
  await mkdir(cache, { recursive: true });
  const temporary = await mkdtemp(join(cache, 'electron-download-'));
  const progress = reportProgress(temporary, advice);
  try {
    await step("trying Electron's official download", async () => {
      for (let attempt = 0; ; attempt++) {
        const failure = await runInstaller(electronPackage, temporary);
        if (failure === undefined) return;
        const delayMs = retryDelaysMs[attempt];
        if (delayMs === undefined || !TEMPORARY_HTTP_ERROR.test(failure)) throw new PlainError(failure);
        say(`  ${failure}; retrying in ${delayMs / 1000} s`);
        await sleep(delayMs);
      }
    });
  } finally {
    clearInterval(progress);
    await rm(temporary, { recursive: true, force: true, maxRetries: 5 });
  }
}

/**
 * Replaces the electron package's runtime. A copy of the installer first downloads, verifies and extracts the new one.
 * @throws {PlainError} with the reason when it did not arrive
 */
export async function replaceOfficialRuntime(electronPackage = inProject('node_modules', 'electron')) {
  // Inside the package, the copy finds the installer's dependencies.
  const staging = await mkdtemp(join(electronPackage, 'replacement-'));
  try {
    for (const name of INSTALLER_FILES) await copyFile(join(electronPackage, name), join(staging, name));
    await downloadOfficialRuntime({ electronPackage: staging });
    await rename(join(electronPackage, 'dist'), join(staging, 'replaced'));
    await rename(join(staging, 'dist'), join(electronPackage, 'dist')).catch(async (error) => {
      await rename(join(staging, 'replaced'), join(electronPackage, 'dist'));
      throw error;
    });
    await rename(join(staging, 'path.txt'), join(electronPackage, 'path.txt'));
  } finally {
    await rm(staging, { recursive: true, force: true, maxRetries: 5 });
  }
}
