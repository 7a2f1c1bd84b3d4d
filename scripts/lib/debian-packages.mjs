// System packages of Debian and its kin: installs what a test suite needs when it may, else says what to type.
import { existsSync } from 'node:fs';
import { run } from './processes.mjs';
import { asRoot, PlainError, step } from './terminal.mjs';

const INSTALL_LIMIT_MS = 300_000;
/** A mirror may be slow or out of reach for a moment. */
const ATTEMPTS = 3;
/** One that gave nothing at all is not waited for again. */
let isOutOfReach = false;

/**
 * The shared libraries of Electron's runtime, a display without a screen, and a font to draw with. The lists have the syntax
 * of Debian's dependencies. Ubuntu 24.04 and Debian 13 have renamed the libraries whose time_t became 64 bits wide.
 */
export const DESKTOP_PACKAGES = [
  'xvfb',
  'xauth',
  'libnss3',
  'libatk-bridge2.0-0t64 | libatk-bridge2.0-0',
  'libgtk-3-0t64 | libgtk-3-0',
  'libgbm1',
  'libasound2t64 | libasound2',
  'libdrm2',
  'libxss1',
  'libxtst6',
  'libnotify4',
  'libsecret-1-0',
  'libxshmfence1',
  'libcups2t64 | libcups2',
  'dbus',
  'fonts-liberation',
];
/** The real clients, and the real server to compare with. */
export const REDIS_PACKAGES = ['redis-server', 'redis-tools', 'python3-redis'];
/** The Go toolchain without a C compiler, which the tests do not need. */
export const GO_PACKAGES = ['golang-go'];
export const BROWSER_PACKAGES = ['chromium | chromium-browser', 'fonts-liberation'];

/** @param {string[]} packages */
export function installCommand(packages) {
  return asRoot('apt-get update', `apt-get satisfy -y --no-install-recommends '${packages.join(', ')}'`);
}

/** apt-get allows one at a time. @type {Promise<unknown>} */
let lastInstallation = Promise.resolve();

/**
 * @param {string} what for whom, in words
 * @param {string[]} packages
 * @throws {PlainError} when this is not root on Debian, or the installation failed; the message says what to type
 */
export async function installDebianPackages(what, packages) {
  if (!existsSync('/usr/bin/apt-get'))
    throw new PlainError(
      `${what} needs this system's equivalents of these Debian packages: ${packages.join(', ')}`,
    );
  if (process.getuid?.() !== 0)
    throw new PlainError(`${what} needs system packages. Run:\n  ${installCommand(packages)}`);
  const installation = lastInstallation.then(() =>
    step(`installing system packages for ${what} (apt-get)`, () => install(what, packages)),
  );
  lastInstallation = installation.catch(() => {});
  await installation;
}

/** @param {string} what @param {string[]} packages */
async function install(what, packages) {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  const options = { env, timeLimitMs: INSTALL_LIMIT_MS };
  const aptGet = (/** @type {string[]} */ ...args) =>
    run('apt-get', ['-q', '-o', 'DPkg::Lock::Timeout=120', ...args], options);
  let output = '';
  for (let attempt = 1; attempt <= ATTEMPTS && !isOutOfReach; attempt++) {
    // An installation that was ended in its middle leaves packages without their configuration, and apt-get then refuses.
    await run('dpkg', ['--configure', '-a'], options);
    const update = await aptGet('update');
    const result = await aptGet('satisfy', '-y', '--no-install-recommends', packages.join(', '));
    if (result.code === 0) return;
    isOutOfReach = update.timedOut;
    output = `${update.code === 0 ? '' : update.output}${result.output}`;
  }
  throw new PlainError(
    `${output.trim().slice(-800)}\n${what} needs system packages that did not install. Run:\n  ${installCommand(packages)}`,
  );
}
