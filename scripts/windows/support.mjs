// Starts the built command line for the Windows checks, and waits for conditions.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { inProject } from '../lib/paths.mjs';

export const CLI = inProject('out', 'main', 'cli.js');
const WAIT_MS_MAX = 60_000;
const PROCESS_MS_MAX = 300_000;

/** @type {Set<import('node:child_process').ChildProcess>} */
const running = new Set();

/** @param {string} what @param {() => boolean | Promise<boolean>} holds */
export async function waitFor(what, holds) {
  const deadline = performance.now() + WAIT_MS_MAX;
  while (!(await holds())) {
    if (performance.now() > deadline)
      throw new Error(`timed out after ${WAIT_MS_MAX} ms waiting for ${what}`);
    await sleep(50);
  }
}

/** Returns a port P such that P to P+2 and P+100 to P+102 are free. */
export async function freeBasePort() {
  /** @param {number} port @returns {Promise<boolean>} */
  const isFree = (port) =>
    new Promise((resolve) => {
      const server = createServer().on('error', () => resolve(false));
      server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
    });
  for (;;) {
    const base = randomInt(20_000, 30_000);
    const free = await Promise.all([0, 1, 2, 100, 101, 102].map((offset) => isFree(base + offset)));
    if (free.every(Boolean)) return base;
  }
}

/** Starts Node.js with `args`. @param {(string | number)[]} args @param {NodeJS.ProcessEnv} [env] */
export function startNodeJs(args, env) {
  const child = spawn(process.execPath, args.map(String), {
    env: { ...process.env, ...env },
    timeout: PROCESS_MS_MAX,
  });
  running.add(child);
  const output = { stdout: '', all: '' };
  child.stdout.setEncoding('utf8').on('data', (text) => {
    output.stdout += text;
    output.all += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text) => {
    output.all += text;
  });
  /** @type {Promise<number | null>} */
  const exited = new Promise((resolve) => child.on('close', resolve).on('error', () => resolve(null)));
  void exited.then(() => running.delete(child));
  return { child, output, exited };
}

/**
 * Runs a command, asserts its exit code and returns its standard output.
 * @param {(string | number)[]} args
 * @param {{ code?: number, input?: string }} [options]
 */
export async function quorumlab(args, { code = 0, input = '' } = {}) {
  const { child, output, exited } = startNodeJs([CLI, ...args]);
  child.stdin.on('error', () => {}).end(input);
  const actual = await exited;
  assert.equal(
    actual,
    code,
    `quorumlab ${args.join(' ')} exited with code ${actual}, not ${code}:\n${output.all}`,
  );
  return output.stdout;
}

/**
 * Starts a command that keeps running, and parses the first line that it prints.
 * @param {(string | number)[]} args
 * @param {NodeJS.ProcessEnv} [env]
 */
export async function startService(args, env) {
  const started = startNodeJs([CLI, ...args], env);
  const { child, output } = started;
  await waitFor(`quorumlab ${args[0]} to start`, () => {
    assert.equal(child.exitCode, null, `quorumlab ${args.join(' ')} exited:\n${output.all}`);
    return output.stdout.includes('\n');
  });
  return { ...started, info: JSON.parse(output.stdout.split('\n')[0] ?? '') };
}

/** Kills the processes that a check has left running. */
export async function killStarted() {
  for (const child of running) child.kill('SIGKILL');
  await waitFor('the started processes to exit', () => running.size === 0);
}
