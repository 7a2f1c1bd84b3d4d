// The arguments and results of `everyKillPoint`. Only types, which are part of the published package.
import type { KillOptions, KillPoint, TestCluster, TestClusterOptions } from './test-cluster.ts';

/** Runs the program under test on a new cluster, and throws if its result is wrong. */
export type KillPointBody = (cluster: TestCluster) => unknown;

/** `key` and `prefix` select the writes, as they do for `killAt`. */
export interface KillPointOptions extends Omit<KillOptions, 'nth'> {
  /** Skips the runs with a kill after this many. Without it, a body that needs more than 100 is an error. */
  runsMax?: number | undefined;
  /** Makes only this run. The error of a failed run contains its value. */
  only?: { point: KillPoint; nth: number } | undefined;
  /** The time limit of the body in each run, or 0 for none. Default: the timeout of a Playwright test, or else 30 s. */
  runTimeoutMs?: number | undefined;
}

/** The options that the Playwright fixture sets by itself. */
export interface RunnerOptions {
  clusterOptions?: TestClusterOptions | undefined;
  /** The directory for the files of a failed run. Default: `test-results`. */
  outputDir?: string | undefined;
  /** Wraps each run, for example in a subtest. It must call `run`. */
  step?: ((title: string, run: () => Promise<void>) => unknown) | undefined;
  controls?: RunnerControls | undefined;
}

/** The state of the runner's test, which the body can change while it runs. */
export interface RunnerControls {
  /** Returns the body's time limit, or 0 for none. It replaces `runTimeoutMs`. */
  limitMs(): number;
  /** If the test is skipped, the sweep ends and rethrows the body's error unchanged. */
  isSkipped(): boolean;
}

export interface KillPointSummary {
  /** The number of runs in which the kill fired and the body passed. */
  passed: number;
  /** The number of runs that `runsMax` left out. */
  skipped: number;
}

/** A file that explains a failure, or the reason why it is missing. */
export type Attachment = { name: string; contentType: string } & ({ path: string } | { body: string });

/** The error of a failed run. Its `cause` is the body's error, if the body failed. */
export interface KillPointError extends Error {
  attachments: Attachment[];
}
