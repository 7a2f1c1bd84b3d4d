// The arguments and results of `everyKillPoint`. Only types, which are part of the published package.
import type { SweepPoint as ControlSweepPoint, SweepTarget } from '../../engine/protocol/control/sweep.ts';
import type { KillOptions, TestCluster, TestClusterOptions } from './test-cluster.ts';

/** Runs the program under test on a new cluster, and throws if its result is wrong. */
export type KillPointBody = (cluster: TestCluster) => unknown;

/** A kill point, a lost request or reply, or a request that is executed after a later write of its key. */
export type SweepPoint = ControlSweepPoint;

/** Identifies a run with a fault. The error of a failed run prints this value. */
export type OnlyRun = SweepTarget;

/** `key` and `prefix` select the writes that name such a key. */
export interface KillPointOptions extends Omit<KillOptions, 'nth'> {
  /** The faults to try at each write. Default: the two kill points. */
  points?: readonly SweepPoint[] | undefined;
  /** Runs before the body on each cluster. Its writes are not struck. */
  setup?: KillPointBody | undefined;
  /** If false, the sweep continues after a failed run, and its error reports all of them. Default: true. */
  bail?: boolean | undefined;
  /** The scripts and unsupported commands on keys, such as `eval`, that do not fail the sweep. */
  allowUnsupported?: readonly string[] | undefined;
  /** Skips the runs with a fault after this many. Without it, a body that needs more than 100 is an error. */
  runsMax?: number | undefined;
  /** Makes only this run. The error of a failed run contains its value. */
  only?: OnlyRun | undefined;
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
  /** Returns whether the body's time limit is suspended, as in a debugger. */
  isPaused(): boolean;
  /** If the test is skipped, the sweep ends and rethrows the body's error unchanged. */
  isSkipped(): boolean;
}

/** What a run struck. */
export interface SweepRun extends OnlyRun {
  /** The struck command, with long keys and values abridged. */
  text: string;
  /** Of a late request: the write after which it was executed. */
  overtakenBy?: string;
}

/** A run whose fault did not strike, or that was not made. */
export interface MissedRun extends OnlyRun {
  /** The write in a run without a fault, with long keys and values abridged. */
  text: string;
  reason: string;
}

/** A write that was not struck, because the nodes rejected it without a fault. */
export interface RejectedWrite {
  shape: string;
  client: string;
  nth: number;
  text: string;
}

export interface KillPointSummary {
  /** The number of runs in which the fault struck its write and the body passed. */
  passed: number;
  /** The number of missed runs. */
  skipped: number;
  /** The runs that passed. */
  runs: SweepRun[];
  missed: MissedRun[];
  /** Absent if there are none. */
  rejected?: RejectedWrite[];
}

/** A file that explains a failure, or the reason why it is missing. */
export type Attachment = { name: string; contentType: string } & ({ path: string } | { body: string });

/** The error of a failed run. Its `cause` is the body's error, if the body failed. */
export interface KillPointError extends Error {
  attachments: Attachment[];
  /** With `bail: false`, the error of each failed run. */
  failures?: KillPointError[];
}
