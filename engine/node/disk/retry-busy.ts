// Retries file operations that Windows rejects while a virus scanner, indexer or backup program has the file open.
// On other systems the same error codes are permanent, so nothing is retried.
import fs from 'node:fs';

const BUSY_CODES: ReadonlySet<unknown> = new Set(['EPERM', 'EACCES', 'EBUSY']);
/** About 1.3 s in total. Synchronous callers block their event loop, so they use only these delays. */
const SHORT_DELAYS_MS = [1, 5, 10, 20, 40, 80, 160, 320, 640];
/** About 10 s in total. */
const LONG_DELAYS_MS = [...SHORT_DELAYS_MS, ...Array<number>(9).fill(1000)];

/** Uses the global timer, which the test cluster's bundle protects from fake timers. */
function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

export function isBusy(error: unknown): boolean {
  return process.platform === 'win32' && BUSY_CODES.has((error as NodeJS.ErrnoException).code);
}

/** Rejects with the last error if the file stays busy. */
export async function retryWhileBusy<Result>(
  operation: () => Promise<Result>,
  wait: (ms: number) => Promise<unknown> = sleep,
): Promise<Result> {
  for (const delayMs of LONG_DELAYS_MS) {
    try {
      return await operation();
    } catch (error) {
      if (!isBusy(error)) throw error;
    }
    await wait(delayMs);
  }
  return operation();
}

/** Throws the last error if the file stays busy. */
export function retryWhileBusySync<Result>(operation: () => Result, isTransient = isBusy): Result {
  for (const delayMs of SHORT_DELAYS_MS) {
    try {
      return operation();
    } catch (error) {
      if (!isTransient(error)) throw error;
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs);
  }
  return operation();
}

export function renameWithRetry(from: string, to: string): void {
  retryWhileBusySync(() => fs.renameSync(from, to));
}
