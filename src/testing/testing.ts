// What `import … from 'quorumlab/testing'` offers: clusters for the tests of other software.
// biome-ignore-all lint/performance/noBarrelFile: users of the package need one file to import from.
import { runEveryKillPoint } from './every-kill-point.ts';
import type {
  KillPointBody,
  KillPointOptions,
  KillPointSummary,
  RunnerOptions,
} from './every-kill-point-types.ts';
import { RunningTestCluster } from './running-test-cluster.ts';
import type { TestCluster, TestClusterOptions } from './test-cluster.ts';

export type {
  KillPointBody,
  KillPointError,
  KillPointOptions,
  KillPointSummary,
  MissedRun,
  OnlyRun,
  RejectedWrite,
  RunnerOptions,
  SweepPoint,
  SweepRun,
} from './every-kill-point-types.ts';
export type {
  ArmedClientFault,
  ArmedKill,
  ClientFaultOptions,
  DiskFaultName,
  KillOptions,
  KillPoint,
  RecordingOptions,
  Target,
  TestCluster,
  TestClusterOptions,
  TestClusterTls,
  TestRequest,
  TestRequests,
} from './test-cluster.ts';

/** Starts a local test cluster. Resolves when all nodes are running and a leader is elected. */
export function startCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  return RunningTestCluster.start(options);
}

/**
 * Runs the body twice without a fault to plan its writes, and then on a new cluster for each write and each point.
 * Rejects with a `KillPointError` if the body fails, and with an error if no fault has struck.
 */
export function everyKillPoint(
  body: KillPointBody,
  options: KillPointOptions & RunnerOptions = {},
): Promise<KillPointSummary> {
  return runEveryKillPoint(body, options);
}
