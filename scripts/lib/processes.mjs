// Starting other programs: with a time limit that ends the whole group, or in the foreground with signals passed on.
import { spawn } from 'node:child_process';
import { accessSync, closeSync, constants as fileConstants, statSync } from 'node:fs';
import { constants } from 'node:os';
import { basename, delimiter, dirname, join, resolve as resolvePath } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const OUTPUT_CHARS_MAX = 200_000;
/** One Ctrl-C can arrive twice within this time: from the terminal and from npm. */
const REPEATED_SIGNAL_MS = 500;
/** A zombie stays in its group, and some containers never reap it. */
const GROUP_END_LIMIT_MS = 2_000;

/**
 * @typedef {object} RunResult
 * @property {number} code exit code; 128 + n after signal n
 * @property {string} output stdout and stderr together, the last OUTPUT_CHARS_MAX characters
 * @property {boolean} timedOut
 */

/** @param {number | null} code @param {NodeJS.Signals | null} signal */
function exitCodeOf(code, signal) {
  return code ?? 128 + (signal ? constants.signals[signal] : 0);
}

/**
 * Runs a program to its end. It gets a process group of its own, which is killed when time is up or this process ends.
 * @param {string} command
 * @param {string[]} args
 * @param {{ cwd?: string, env?: NodeJS.ProcessEnv, timeLimitMs?: number, show?: boolean, signal?: AbortSignal }} [options]
 *   `timeLimitMs` may be Infinity. `signal` ends the program early.
 * @returns {Promise<RunResult>}
 */
export function run(command, args, options = {}) {
  const { cwd, env, timeLimitMs = 600_000, show = false } = options;
  return new Promise((resolve) => {
    const child = spawn(command, args, {
      cwd,
      env: env ?? process.env,
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: process.platform !== 'win32',
    });
    let output = '';
    let timedOut = false;
    const endGroup = () => {
      if (child.pid === undefined) return;
      try {
        process.kill(process.platform === 'win32' ? child.pid : -child.pid, 'SIGKILL');
      } catch {
        // The group is gone already.
      }
    };
    const stopOnSignal = (/** @type {NodeJS.Signals} */ signal) => {
      endGroup();
      process.exit(exitCodeOf(null, signal));
    };
    const timeIsUp = () => {
      timedOut = true;
      endGroup();
    };
    options.signal?.addEventListener('abort', endGroup);
    const timer = Number.isFinite(timeLimitMs) ? setTimeout(timeIsUp, timeLimitMs) : undefined;
    const finish = (/** @type {number} */ code) => {
      clearTimeout(timer);
      process.off('exit', endGroup).off('SIGINT', stopOnSignal).off('SIGTERM', stopOnSignal);
      resolve({ code, output, timedOut });
    };
    process.on('exit', endGroup).on('SIGINT', stopOnSignal).on('SIGTERM', stopOnSignal);
    const collect = (/** @type {Buffer} */ chunk) => {
      output = (output + chunk.toString()).slice(-OUTPUT_CHARS_MAX);
      if (show) process.stdout.write(chunk);
    };
    child.stdout.on('data', collect);
    child.stderr.on('data', collect);
    child.on('error', (error) => {
      output += `\n${error.message}`;
      finish(127);
    });
    child.on('close', (code, signal) => finish(exitCodeOf(code, signal)));
  });
}

/**
 * Returns the command of the npm that started this script, or else of the installed one. On Windows, npm is a batch file,
 * which Node.js does not start without a shell, so the command names the script behind that file.
 * @returns {Promise<string[]>}
 */
export async function npmCommand() {
  const script = process.env.npm_execpath;
  // Yarn and pnpm set this variable to their own scripts.
  if (script !== undefined && basename(script) === 'npm-cli.js') return [process.execPath, script];
  if (process.platform !== 'win32') return ['npm'];
  const scripts = [...searchPath(), dirname(process.execPath)].map((directory) =>
    join(directory, 'node_modules', 'npm', 'bin', 'npm-cli.js'),
  );
  const found = scripts.find((file) => isFile(file, fileConstants.R_OK));
  return found === undefined ? ['npm'] : [process.execPath, found];
}

/**
 * @param {string[]} args
 * @param {{ cwd?: string, env?: NodeJS.ProcessEnv, timeLimitMs?: number }} options
 */
export async function runNpm(args, options) {
  const [program = '', ...first] = await npmCommand();
  // An enclosing npm exports `allow-scripts` from .npmrc, but an installation in a project rejects it in the environment.
  // The nested npm still reads the setting from the file.
  const variables = Object.entries(options.env ?? process.env);
  const env = Object.fromEntries(variables.filter(([name]) => !/^npm_config_allow[_-]scripts$/i.test(name)));
  return run(program, [...first, ...args], { ...options, env });
}

/**
 * Runs a program in the foreground, as if the person had started it: its terminal, its signals, its exit code.
 * @param {string} command
 * @param {string[]} args
 * @param {{ cwd?: string, env?: NodeJS.ProcessEnv, ownSession?: boolean, onSpawn?: (pid?: number) => void }} options
 *   With `ownSession`, the terminal's signals reach only the program, and only once. Electron needs this to shut down: a second
 *   SIGHUP kills it, and the first kills its helper processes.
 * @returns {Promise<number>}
 */
export function runInForeground(command, args, { ownSession = false, onSpawn, ...options }) {
  return new Promise((resolve, reject) => {
    const detached = ownSession && process.platform !== 'win32';
    const child = spawn(command, args, { ...options, detached, stdio: 'inherit' });
    onSpawn?.(child.pid);
    let forwardedAt = 0;
    // Ctrl-C in a terminal reaches the child by itself; a signal sent to this process alone does not.
    const passOn = (/** @type {NodeJS.Signals} */ signal) => {
      // On Windows, the console sends its events to the child too, and `kill` would terminate it without a shutdown.
      if (process.platform === 'win32') return;
      if (signal === 'SIGINT' && !detached && process.stdin.isTTY) return;
      const isRepeated =
        signal === 'SIGHUP' ? forwardedAt > 0 : Date.now() - forwardedAt < REPEATED_SIGNAL_MS;
      if (detached && isRepeated) return;
      forwardedAt = Date.now();
      child.kill(signal);
    };
    for (const signal of /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP'])) process.on(signal, passOn);
    if (detached) process.on('SIGQUIT', passOn);
    process.once('SIGHUP', () => process.off('exit', closeStdio).once('exit', closeStdio));
    child.on('error', reject);
    child.on('close', (code, signal) => resolve(exitCodeOf(code, signal)));
  });
}

/**
 * Kills the processes that a program with its own session has left, and waits for their end. Windows has no such groups.
 * @param {number} pid
 */
export async function killGroup(pid) {
  if (process.platform === 'win32') return;
  for (const deadlineMs = Date.now() + GROUP_END_LIMIT_MS; Date.now() < deadlineMs; await sleep(20)) {
    try {
      process.kill(-pid, 'SIGKILL');
    } catch {
      return;
    }
  }
}

/** Node.js aborts at its exit if it cannot restore the settings of a terminal that was closed. */
function closeStdio() {
  for (const descriptor of [0, 1, 2]) closeSync(descriptor);
}

function searchPath() {
  return (process.env.PATH ?? '').split(delimiter).filter(Boolean);
}

/** @param {string} path @param {number} access */
function isFile(path, access) {
  try {
    accessSync(path, access);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/**
 * Returns the first of these programs that is installed.
 * @param {string[]} names absolute paths, or names to search for on the PATH, without `.exe`
 * @returns {Promise<string | undefined>}
 */
export async function findProgram(names) {
  const extension = process.platform === 'win32' ? '.exe' : '';
  return names
    .flatMap((name) => searchPath().map((directory) => resolvePath(directory, name + extension)))
    .find((path) => isFile(path, fileConstants.X_OK));
}
