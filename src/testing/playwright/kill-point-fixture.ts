// Adapts `everyKillPoint` to a Playwright test: its steps, its timeout and its attachments.
import { type TestInfo, test } from '@playwright/test';
import type { KillPointBody, KillPointError } from '../every-kill-point-types.ts';
import { missedText } from '../sweep-text.ts';
import type { TestClusterOptions } from '../test-cluster.ts';
import { everyKillPoint } from '../testing.ts';
import { attach } from './attachments.ts';
import { withSteps } from './cluster-steps.ts';
import type { QuorumlabFixtures } from './fixture-types.ts';
import { RunControls } from './run-controls.ts';

export function killPointFixture(
  clusterOptions: TestClusterOptions,
  testInfo: TestInfo,
): QuorumlabFixtures['everyKillPoint'] {
  return async (body, options = {}) => {
    const { only, runTimeoutMs } = options;
    if (only !== undefined && testInfo.config.forbidOnly)
      throw new Error('The option "only" of everyKillPoint is not allowed with forbidOnly. Remove it.');
    const controls = new RunControls(testInfo, runTimeoutMs);
    const summary = await everyKillPoint(typeof body === 'function' ? inTest(body, testInfo) : body, {
      clusterOptions,
      outputDir: testInfo.outputPath(),
      step: (title, run) => controls.during(() => runAsStep(title, run, testInfo)),
      controls,
      ...options,
    });
    if (summary.missed.length > 0)
      testInfo.annotations.push({ type: 'everyKillPoint', description: missedText(summary.missed) });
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

function runAsStep(title: string, run: () => Promise<void>, testInfo: TestInfo): Promise<void> {
  return test.step(title, () =>
    run().catch((error: Partial<KillPointError>) => {
      attach(testInfo, error.attachments ?? []);
      throw error;
    }),
  );
}
