// Adapts `everyKillPoint` to a Playwright test: its steps, its timeout and its attachments.
import { type TestInfo, test } from '@playwright/test';
import type { KillPointBody, KillPointError } from '../every-kill-point-types.ts';
import type { TestClusterOptions } from '../test-cluster.ts';
import { everyKillPoint } from '../testing.ts';
import { attach } from './attachments.ts';
import { withSteps } from './cluster-steps.ts';
import type { QuorumlabFixtures } from './fixture-types.ts';

/** The time that a run may take, in addition to its body, to start and stop its cluster and save its replay. */
const RUN_OVERHEAD_MS_MAX = 120_000;

export function killPointFixture(
  clusterOptions: TestClusterOptions,
  testInfo: TestInfo,
): QuorumlabFixtures['everyKillPoint'] {
  return async (body, options = {}) => {
    const { only, runTimeoutMs = Math.ceil(testInfo.timeout) } = options;
    if (only !== undefined && testInfo.config.forbidOnly)
      throw new Error('The option "only" of everyKillPoint is not allowed with forbidOnly. Remove it.');
    const summary = await everyKillPoint(typeof body === 'function' ? inTest(body, testInfo) : body, {
      clusterOptions,
      outputDir: testInfo.outputPath(),
      step: (title, run) => runAsStep(title, run, runTimeoutMs, testInfo),
      ...options,
      runTimeoutMs,
    });
    const { passed, skipped } = summary;
    if (skipped > 0) {
      const description = `runsMax skipped ${skipped} of ${passed + skipped} runs`;
      testInfo.annotations.push({ type: 'everyKillPoint', description });
    }
    return summary;
  };
}

/** Makes the body's faults steps, and a soft assertion a failure of its run. */
function inTest(body: KillPointBody, testInfo: TestInfo): KillPointBody {
  return async (cluster) => {
    const errorCount = testInfo.errors.length;
    await body(withSteps(cluster));
    if (testInfo.errors.length > errorCount) throw new Error('A soft assertion failed.');
  };
}

/** The run has a time limit of its own, so its duration is added to the test's. */
async function runAsStep(
  title: string,
  run: () => Promise<void>,
  runTimeoutMs: number,
  testInfo: TestInfo,
): Promise<void> {
  const { timeout } = testInfo;
  const startedAt = performance.now();
  if (timeout > 0) testInfo.setTimeout(runTimeoutMs && timeout + runTimeoutMs + RUN_OVERHEAD_MS_MAX);
  try {
    await test.step(title, () =>
      run().catch((error: Partial<KillPointError>) => {
        attach(testInfo, error.attachments ?? []);
        throw error;
      }),
    );
  } finally {
    if (timeout > 0) testInfo.setTimeout(timeout + Math.ceil(performance.now() - startedAt));
  }
}
