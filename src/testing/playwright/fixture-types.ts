// The fixtures and options of `quorumlab/playwright`. Only types, which are part of the published package.
import type { KillPointBody, KillPointOptions, KillPointSummary } from '../every-kill-point-types.ts';
import type { TestCluster, TestClusterOptions } from '../test-cluster.ts';
import type { ClusterWindow } from './cluster-window.ts';

/** Selects the executable of the desktop app. Without either path, it is that of the `electron` package. */
export interface DesktopOptions {
  /** An Electron executable, which runs the app of this package. */
  electron?: string | undefined;
  /** The executable of a packaged app. */
  app?: string | undefined;
  /** Further arguments, such as Chromium's switches. */
  args?: readonly string[] | undefined;
}

export interface QuorumlabOptions {
  /** The options of `startCluster` for the fixtures `cluster` and `everyKillPoint`. */
  clusterOptions: TestClusterOptions;
  /** Makes the fixture `quorumlab` the desktop app, which has a cluster of its own and excludes `cluster`. */
  quorumlabDesktop: boolean | DesktopOptions;
}

export interface QuorumlabFixtures {
  /** A new, healthy cluster without keys. */
  cluster: TestCluster;
  /** The window on `cluster`, in a page of its own. It shows a healthy cluster when the test starts. */
  quorumlab: ClusterWindow;
  /**
   * Runs the body once without a fault to count its writes, and then on a new cluster for each write and each kill point.
   * Each run is a step, and extends the test's timeout by its duration.
   */
  everyKillPoint(body: KillPointBody, options?: KillPointOptions): Promise<KillPointSummary>;
}
