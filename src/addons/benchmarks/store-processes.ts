// Starts, awaits and stops the processes of the stores that a benchmark measures.

import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sleep } from '../../../engine/client/timer.ts';
import { endWithThisProcess, removeAfterExit } from '../../cluster/local/process-guard.ts';

const READY_MS = 20_000;
const POLL_MS = 50;
const STOP_GRACE_MS = 3_000;

/** Creates a store's data directory. `stopAll` removes it, or else the end of this process. */
export async function createStoreDirectory(name: string): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), `quorumlab-${name}-`));
  removeAfterExit(directory);
  return directory;
}

export function launch(program: string, flags: readonly string[], options: SpawnOptions = {}): ChildProcess {
  return endWithThisProcess(spawn(program, flags, { stdio: 'ignore', ...options }));
}

function stop(child: ChildProcess): Promise<void> {
  return new Promise((resolve) => {
    if (child.exitCode !== null || child.signalCode !== null) return resolve();
    const timer = setTimeout(() => child.kill('SIGKILL'), STOP_GRACE_MS);
    child.once('exit', () => {
      clearTimeout(timer);
      resolve();
    });
    child.kill('SIGTERM');
  });
}

/** Stops the processes and then removes their directory. */
export async function stopAll(children: readonly ChildProcess[], folder: string): Promise<void> {
  await Promise.all(children.map(stop));
  await rm(folder, { recursive: true, force: true, maxRetries: 3 });
}

/** Polls `isReady` until it returns true. Rejects after `timeoutMs`. */
export async function ready(
  what: string,
  isReady: () => Promise<boolean>,
  timeoutMs = READY_MS,
): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  while (!(await isReady())) {
    if (performance.now() > deadline) throw new Error(`${what} was not ready within ${timeoutMs} ms`);
    await sleep(POLL_MS);
  }
}
