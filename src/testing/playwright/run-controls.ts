// Applies Playwright's controls to the runs of `everyKillPoint`. Each run's body has the test's timeout for itself, and the
// time of the runs does not count against the test.
import type { TestInfo } from '@playwright/test';
import type { RunnerControls } from '../every-kill-point-types.ts';

/** The time that a run may take, in addition to its body, to start and stop its cluster and save its replay. */
const RUN_OVERHEAD_MS_MAX = 120_000;
/** The factor of `test.slow()`. */
const SLOW_FACTOR = 3;
/** With any other value of PWDEBUG, Playwright ignores its timeouts, although `testInfo.timeout` does not show it. */
const PWDEBUG_WITH_TIMEOUTS = ['', '0', 'false', 'console'];

export class RunControls implements RunnerControls {
  readonly #testInfo: TestInfo;
  readonly #runTimeoutMs: number | undefined;
  /** The latest timeout that the test has set, and whether it includes the factor of `test.slow()`. */
  #requested: { timeoutMs: number; isSlow: boolean };
  /** The duration of the finished runs. */
  #spentMs = 0;

  constructor(testInfo: TestInfo, runTimeoutMs: number | undefined) {
    this.#testInfo = testInfo;
    this.#runTimeoutMs = runTimeoutMs;
    this.#requested = { timeoutMs: testInfo.timeout, isSlow: this.#isSlow() };
  }

  limitMs(): number {
    if (!PWDEBUG_WITH_TIMEOUTS.includes(process.env.PWDEBUG ?? '')) return 0;
    return this.#runTimeoutMs ?? this.#testTimeoutMs();
  }

  /** Playwright stops its clock at `page.pause()` and in its debugger, but only a private field shows that. */
  isPaused(): boolean {
    const { _timeoutManager: manager }: { _timeoutManager?: { _ignoreTimeouts?: boolean } } = Object(
      this.#testInfo,
    );
    return this.#runTimeoutMs === undefined && manager?._ignoreTimeouts === true;
  }

  isSkipped(): boolean {
    return this.#testInfo.expectedStatus === 'skipped';
  }

  /** Extends Playwright's timeout while `run` is pending. */
  async during(run: () => Promise<void>): Promise<void> {
    const testInfo = this.#testInfo;
    const { setTimeout } = testInfo;
    const startedAt = performance.now();
    const allow = (runMs: number): void => {
      const timeoutMs = this.#testTimeoutMs();
      const totalMs = Math.ceil(timeoutMs + this.#spentMs + runMs);
      setTimeout.call(testInfo, timeoutMs > 0 && Number.isFinite(totalMs) ? totalMs : 0);
    };
    const allowRun = (): void => allow((this.limitMs() || Infinity) + RUN_OVERHEAD_MS_MAX);
    // Playwright counts a timeout from the start of the test, so the earlier runs would use up one that the body sets.
    testInfo.setTimeout = (timeoutMs) => {
      this.#requested = { timeoutMs, isSlow: this.#isSlow() };
      allowRun();
    };
    allowRun();
    try {
      await run();
    } finally {
      testInfo.setTimeout = setTimeout;
      this.#spentMs += performance.now() - startedAt;
      allow(0);
    }
  }

  #testTimeoutMs(): number {
    const { timeoutMs, isSlow } = this.#requested;
    return Math.ceil(timeoutMs * (!isSlow && this.#isSlow() ? SLOW_FACTOR : 1));
  }

  #isSlow(): boolean {
    return this.#testInfo.annotations.some(({ type }) => type === 'slow');
  }
}
