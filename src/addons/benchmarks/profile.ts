// Measures where a node's time goes: puts several loads on three nodes that record CPU profiles, and computes the time that
// each part of the work takes per operation, on the leader and on a follower.
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { createChildProcessLauncher } from '../../cluster/local/child-process-launcher.ts';
import { startLocalCluster } from '../../cluster/local/start-local-cluster.ts';
import { describeShape, type LoadShape } from './load.ts';
import { readStages, STAGES, type Stage } from './profile-stages.ts';
import { RESP, runSocketLoad } from './socket-load.ts';
import { withTemporaryDirectory } from './temporary-directory.ts';

export interface ProfileRow {
  shape: string;
  /** Lower than usual, because recording a profile takes time. */
  perSecond: number;
  /** Microseconds per operation. */
  leader: Record<Stage, number>;
  follower: Record<Stage, number>;
}

const SHAPES: readonly LoadShape[] = [
  { operation: 'set', connections: 1, pipeline: 1, valueBytes: 256 },
  { operation: 'set', connections: 64, pipeline: 1, valueBytes: 256 },
  { operation: 'set', connections: 64, pipeline: 32, valueBytes: 256 },
  { operation: 'get', connections: 64, pipeline: 1, valueBytes: 256 },
];
const WARM_UP_MS = 2000;
const SAMPLE_INTERVAL_US = 250;

/** `entry`: the built `engine-node.js`, with its source map in the same folder. */
export async function measureProfile(options: {
  entry: string;
  durationMs: number;
  onStep: (what: string) => void;
}): Promise<ProfileRow[]> {
  const { entry, durationMs, onStep } = options;
  return withTemporaryDirectory('profile', async (folder) => {
    const recorded = ['--cpu-prof', `--cpu-prof-dir=${folder}`, `--cpu-prof-interval=${SAMPLE_INTERVAL_US}`];
    const launcher = createChildProcessLauncher({ entryPath: entry, arguments: recorded });
    const cluster = await startLocalCluster({ nodes: 3, launcher });
    const windows: { from: number; to: number; load: LoadShape; perSecond: number }[] = [];
    const { pid: leaderPid, clientAddress: address } = (await cluster.untilLeader()).process;
    try {
      for (const load of SHAPES) {
        onStep(`profile: ${describeShape(load)} …`);
        await runSocketLoad({ ...load, address, durationMs: WARM_UP_MS, codec: RESP });
        const from = microseconds();
        const { perSecond } = await runSocketLoad({ ...load, address, durationMs, codec: RESP });
        windows.push({ from, to: microseconds(), load, perSecond });
      }
      // Gracefully, so that they write their profiles.
      await cluster.stopAll();
    } finally {
      await cluster.close();
    }
    const files = (await readdir(folder)).filter((name) => name.endsWith('.cpuprofile'));
    const ofLeader = files.find((name) => name.split('.').includes(String(leaderPid)));
    const ofFollower = files.find((name) => name !== ofLeader);
    if (ofLeader === undefined || ofFollower === undefined)
      throw new Error('a node did not write its CPU profile');
    const rows: ProfileRow[] = [];
    for (const window of windows) {
      const operations = (window.perSecond * (window.to - window.from)) / 1e6;
      const perOperation = async (name: string): Promise<Record<Stage, number>> => {
        const stages = await readStages(join(folder, name), window);
        for (const stage of STAGES) stages[stage] /= operations;
        return stages;
      };
      rows.push({
        shape: describeShape(window.load),
        perSecond: window.perSecond,
        leader: await perOperation(ofLeader),
        follower: await perOperation(ofFollower),
      });
    }
    return rows;
  });
}

/** The clock that profiles use. */
function microseconds(): number {
  return Number(process.hrtime.bigint() / 1000n);
}
