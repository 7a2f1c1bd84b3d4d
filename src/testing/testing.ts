// What `import … from 'quorumlab/testing'` offers: clusters for the tests of other software.
// biome-ignore-all lint/performance/noBarrelFile: users of the package need one file to import from.
import { RunningTestCluster } from './running-test-cluster.ts';
import type { TestCluster, TestClusterOptions } from './test-cluster.ts';

export type {
  ArmedKill,
  DiskFaultName,
  KillPoint,
  Target,
  TestCluster,
  TestClusterOptions,
  TestClusterTls,
} from './test-cluster.ts';

/** Starts a local test cluster. Resolves when all nodes are running and a leader is elected. */
export function startCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  return RunningTestCluster.start(options);
}
