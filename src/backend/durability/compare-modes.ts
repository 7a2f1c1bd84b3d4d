// Runs the durability comparison on a temporary cluster of node processes. No other cluster receives its faults.
import { createClient } from '../../../engine/client/client.ts';
import type { NodeLauncher } from '../../cluster/local/node-launcher.ts';
import { startLocalCluster } from '../../cluster/local/start-local-cluster.ts';
import {
  COMPARED_LOAD,
  type ComparisonProgress,
  type ComparisonStage,
  DURABILITY_MODE_IDS,
  type ModeResult,
} from '../../shared/durability-comparison.ts';
import { measureMode } from './measure-mode.ts';
import { StallDetector } from './stall-detector.ts';

const STALL_MS_MAX = 30_000;
/** A wait can last as long as the cluster makes progress, such as that of the last of many writes on a slow disk. */
const WAIT_MS_MAX = 3_600_000;

/**
 * Resolves to the results of all modes, and reports each as it finishes. Rejects if `canceled` aborts, a node fails, or
 * nothing advances for `stallMsMax`. In each case, the nodes have exited and their files are deleted.
 */
export async function compareModes(
  launcher: NodeLauncher,
  canceled: AbortSignal,
  onProgress: (progress: ComparisonProgress) => void,
  stallMsMax = STALL_MS_MAX,
): Promise<ModeResult[]> {
  const stall = new StallDetector(stallMsMax);
  const signal = AbortSignal.any([canceled, stall.signal]);
  const results: ModeResult[] = [];
  const onStage = (stage: ComparisonStage): void => {
    stall.noteProgress();
    onProgress({ results: [...results], stage });
  };
  // `each` is the first mode, and the restart after its power cut lifts the limit.
  let syncsEachEntry = true;
  onStage('starting');
  const cluster = await startLocalCluster({
    nodes: COMPARED_LOAD.nodes,
    launcher,
    // The grace period prevents elections on a busy machine.
    settings: () => ({ leaderPatienceMs: STALL_MS_MAX, syncsEachEntry }),
    listener: { onStatus: (status) => stall.observe(status) },
  });
  syncsEachEntry = false;
  const kill = (): void => cluster.killAll();
  signal.addEventListener('abort', kill);
  // The cluster's first start has its own time limits.
  stall.start();
  try {
    const connect = () => createClient({ addresses: cluster.addresses, deadlineMs: WAIT_MS_MAX });
    for (const mode of DURABILITY_MODE_IDS) {
      signal.throwIfAborted();
      await cluster.untilWhole(WAIT_MS_MAX);
      results.push(await measureMode(mode, { cluster, connect, signal, onStage }));
      onStage('starting');
    }
    return results;
  } catch (error) {
    if (!stall.signal.aborted) throw error;
    throw new Error(
      `the nodes made no progress for ${stallMsMax / 1000} s. Stop other loads on this machine, and try again`,
    );
  } finally {
    stall.stop();
    signal.removeEventListener('abort', kill);
    await cluster.close();
  }
}
