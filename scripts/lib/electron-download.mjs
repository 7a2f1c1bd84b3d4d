// Runs Electron's own installer, which downloads and verifies the official runtime.
import { statSync } from 'node:fs';
import { copyFile, mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { filesBelow } from './hashing.mjs';
import { inProject } from './paths.mjs';
import { run } from './processes.mjs';
import { PlainError, step } from './terminal.mjs';

const DOWNLOAD_LIMIT_MINUTES = 30;
const SILENCE_LIMIT_MS = 30_000;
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

/**
 * Lets the electron package fetch its own runtime.
 * @throws {PlainError} with the reason when it did not arrive
 */
export async function downloadOfficialRuntime(
  electronPackage = inProject('node_modules', 'electron'),
  silenceLimitMs = SILENCE_LIMIT_MS,
) {
  await step("trying Electron's official download", async () => {
    const { code, output, timedOut, wasSilent } = await runInstaller(electronPackage, silenceLimitMs);
    if (wasSilent)
      throw new PlainError(
        `Electron's official download received nothing for ${silenceLimitMs / 1000} seconds`,
      );
    if (timedOut)
      throw new PlainError(`Electron's official download took over ${DOWNLOAD_LIMIT_MINUTES} minutes`);
    if (code === 0) return;
    if (/(Cannot find|Failed to load) native binding/.test(output)) throw new PlainError(UNZIP_FAILURE);
    const cause = /^\w*Error\b.*/m.exec(output)?.[0] ?? `exit code ${code}`;
    throw new PlainError(`Electron's official download failed (${cause})`);
  });
}

/**
 * Runs the installer while its files change. It downloads into a temporary directory, and then extracts into dist/.
 * @param {string} electronPackage
 * @param {number} silenceLimitMs
 */
async function runInstaller(electronPackage, silenceLimitMs) {
  const temporary = await mkdtemp(join(tmpdir(), 'quorumlab-electron-'));
  const directories = { TMPDIR: temporary, TEMP: temporary, TMP: temporary };
  const env = { ...process.env, ...proxyEnvironment(), ...directories, ELECTRON_GET_NO_PROGRESS: '1' };
  const silence = new AbortController();
  const measure = () => bytesBelow(temporary) + bytesBelow(join(electronPackage, 'dist'));
  let bytes = measure();
  const timer = setInterval(() => {
    const before = bytes;
    bytes = measure();
    if (bytes === before) silence.abort();
  }, silenceLimitMs);
  const options = { env, timeLimitMs: DOWNLOAD_LIMIT_MINUTES * 60_000, signal: silence.signal };
  const result = await run(process.execPath, [join(electronPackage, 'install.js')], options);
  clearInterval(timer);
  await rm(temporary, { recursive: true, force: true, maxRetries: 5 });
  return { ...result, wasSilent: silence.signal.aborted };
}

/** Returns NaN, which equals no earlier size, if a file was moved during the count. @param {string} directory */
function bytesBelow(directory) {
  try {
    return filesBelow(directory).reduce((sum, file) => sum + statSync(file).size, 0);
  } catch {
    return Number.NaN;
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
    await downloadOfficialRuntime(staging);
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
