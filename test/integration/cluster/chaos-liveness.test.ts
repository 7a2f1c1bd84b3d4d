// The liveness check of a chaos test, with real nodes. The tests advance the harness's clock instead of waiting.
import { execFileSync } from 'node:child_process';
import { dirname } from 'node:path';
import { expect, test, vi } from 'vitest';
import { trySignal } from '../../../src/cluster/local/process-guard.ts';
import { type ChaosOptions, runChaos } from '../../harness/chaos/run-chaos.ts';
import { temporaryDirectory } from '../../support/temporary-directory.ts';
import { program } from './harness.ts';

/** Returns a function that moves `performance.now()` forward for the rest of the test. */
function adjustableClock(): (ms: number) => void {
  const realNow = performance.now.bind(performance);
  let offsetMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => realNow() + offsetMs);
  return (ms) => {
    offsetMs += ms;
  };
}

/** Runs without injected faults until `signal` or a violation ends the run. */
async function runWithoutFaults(options: Pick<ChaosOptions, 'signal' | 'onProgress'>) {
  return runChaos({
    seed: 1,
    durationMs: 600_000,
    nodes: 3,
    clients: 2,
    kinds: [],
    hasLargeValues: false,
    programs: dirname(await program('engine-node.js')),
    folder: temporaryDirectory(),
    ...options,
  });
}

test('a suspension of the harness for 25 s is not an outage', async () => {
  const advance = adjustableClock();
  const resumed = new AbortController();
  let wasSuspended = false;
  const report = await runWithoutFaults({
    signal: resumed.signal,
    onProgress: () => {
      if (wasSuspended) return resumed.abort();
      wasSuspended = true;
      advance(25_000);
    },
  });
  expect(report).toMatchObject({ verdict: 'ok', reasons: [], lost: 0 });
  expect(report.faultsMs).toBeGreaterThan(25_000);
});

test('an outage of 20 s is a violation', async () => {
  const advance = adjustableClock();
  let nodePids: number[] = [];
  const writeCounts: number[] = [];
  const report = await runWithoutFaults({
    onProgress: ({ phase, violations, acknowledgedWrites }) => {
      if (nodePids.length === 0) {
        const children = execFileSync('pgrep', ['-P', String(process.pid), '-f', 'engine-node']);
        nodePids = children.toString().trim().split('\n').map(Number);
      }
      // The harness did not stop the nodes, so it expects them to acknowledge writes.
      const isOutage = phase === 'faults' && violations === 0;
      for (const pid of nodePids) trySignal(pid, isOutage ? 'SIGSTOP' : 'SIGCONT');
      if (!isOutage) return;
      // One second is the longest tick that counts in full, and makes the next tick report progress again.
      advance(1000);
      writeCounts.push(acknowledgedWrites);
    },
  });
  expect(report).toMatchObject({
    verdict: 'violation',
    reasons: ['no write was acknowledged for 20000 ms although a majority was healthy'],
  });
  const secondsWithoutWrite = writeCounts.filter((count) => count === writeCounts.at(-1)).length;
  expect(secondsWithoutWrite).toBeLessThanOrEqual(20);
  expect(report.longestWellMs).toBeGreaterThan(20_000);
});
