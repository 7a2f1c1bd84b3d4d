// The fixtures and options of `quorumlab/playwright`. Only types, which are part of the published package.
import type { TestCluster, TestClusterOptions } from '../test-cluster.ts';
import type { QuorumlabWindow } from './quorumlab-window.ts';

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
  /** The options of `startCluster` for the fixture `cluster`. */
  clusterOptions: TestClusterOptions;
  /** Makes the fixture `quorumlab` the desktop app, which has a cluster of its own. */
  quorumlabDesktop: boolean | DesktopOptions;
}

export interface QuorumlabFixtures {
  /** A new, healthy cluster without keys. */
  cluster: TestCluster;
  /** The window on `cluster`, in a page of its own. It shows a healthy cluster when the test starts. */
  quorumlab: QuorumlabWindow;
}
