// Four projects: `unit` in Node.js (every folder of test/ without one of its own), `renderer` in jsdom (components: .tsx),
// `cluster` with real processes, sockets and files; and `real-etcd`, which only `npm run explore -- etcd` runs.
import { availableParallelism } from 'node:os';
import react from '@vitejs/plugin-react';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

// They are meant for the user's own cluster, and every program that a test starts would inherit them.
for (const name of ['PASSWORD', 'PEER_SECRET', 'ALTERNATE_PASSWORD', 'ALTERNATE_PEER_SECRET', 'ENDPOINTS'])
  delete process.env[`QUORUMLAB_${name}`];

/** Of a test that hangs. Whatever merely waits for a busy machine must come through. */
const TIMEOUT_MS = 180_000;

/**
 * Files share a worker and the modules loaded there: to load them anew for each took more time than most tests do.
 * So a test puts back what it changes outside of itself.
 */
const SHARED = {
  ...{ isolate: false, restoreMocks: true, expect: { poll: { timeout: 60_000 } } },
  execArgv: [
    // Fewer garbage collections: a tenth less work.
    ...['--max-semi-space-size=64', '--initial-old-space-size=512', '--no-parallel-scavenge'],
    // Node.js 20 optimises much that a test is done with by then. Later versions have no such option.
    ...(process.version.startsWith('v20.') ? ['--interrupt-budget=1000000'] : []),
    // From Node.js 25 on, a built-in localStorage would hide that of jsdom.
    ...('localStorage' in globalThis ? ['--no-experimental-webstorage'] : []),
  ],
};

/** These files are short and run for long: begun last, they would leave the other workers idle. */
const LONG =
  /\/simulator\/|\.slow\.test|\/(sentinel|package|lab-go|cluster-command|serve-tls-migration|testing|chaos|release-data|release-files|release-links|serve-compatibility|disk-faults\.quick|cluster-identity|recover|backend-processes|membership)\.test/;

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const bySize = await super.sort(files);
    const isLong = ({ moduleId }: TestSpecification) => LONG.test(moduleId);
    return [...bySize.filter(isLong), ...bySize.filter((file) => !isLong(file))];
  }
}

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    // Many tests wait for processes, disks and clocks: with one worker a processor a third of the time goes unused.
    // Each may need a band of ports, of which test/support/free-ports.ts has a few more.
    maxWorkers: Math.min(16, 2 * availableParallelism()),
    projects: [
      {
        test: {
          name: 'unit',
          environment: 'node',
          ...SHARED,
          setupFiles: ['test/support/unit-setup.ts'],
          include: ['test/**/*.test.ts'],
          exclude: ['test/integration/**', 'test/e2e/**'],
          testTimeout: TIMEOUT_MS,
          hookTimeout: TIMEOUT_MS,
        },
      },
      {
        plugins: [react()],
        test: {
          name: 'renderer',
          environment: 'jsdom',
          ...SHARED,
          // These tests never wait, and each worker spends seconds loading jsdom and the window.
          maxWorkers: Math.min(4, availableParallelism()),
          sequence: { groupOrder: 1 },
          setupFiles: ['test/src/renderer/document-setup.ts'],
          include: ['test/**/*.test.tsx'],
          testTimeout: TIMEOUT_MS,
          hookTimeout: TIMEOUT_MS,
        },
      },
      {
        test: {
          name: 'cluster',
          environment: 'node',
          ...SHARED,
          include: ['test/integration/cluster/**/*.test.ts', 'test/integration/redis-clients/**/*.test.ts'],
          testTimeout: TIMEOUT_MS,
          hookTimeout: TIMEOUT_MS,
        },
      },
      {
        test: {
          name: 'real-etcd',
          environment: 'node',
          ...SHARED,
          include: ['test/integration/etcd/**/*.test.ts'],
          testTimeout: TIMEOUT_MS,
          hookTimeout: TIMEOUT_MS,
        },
      },
    ],
  },
});
