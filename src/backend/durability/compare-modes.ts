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

const COMPARISON_MS_MAX = 30_000;

/**
 * Resolves to the results of all modes. Rejects if `canceled` aborts, a node fails or the time runs out. In each case,
 * the nodes have exited and their files are deleted.
 */
export async function compareModes(
  launcher: NodeLauncher,
  canceled: AbortSignal,
  onProgress: (progress: ComparisonProgress) => void,
): Promise<ModeResult[]> {
  const timeout = AbortSignal.timeout(COMPARISON_MS_MAX);
  const signal = AbortSignal.any([canceled, timeout]);
  const results: ModeResult[] = [];
  const onStage = (stage: ComparisonStage): void => onProgress({ results: [...results], stage });
  // `each` is the first mode, and the restart after its power cut lifts the limit.
  let syncsEachEntry = true;
  onStage('starting');
  const cluster = await startLocalCluster({
    nodes: COMPARED_LOAD.nodes,
    launcher,
    // The grace period prevents elections on a busy machine.
    settings: () => ({ leaderPatienceMs: COMPARISON_MS_MAX, syncsEachEntry }),
  });
  syncsEachEntry = false;
  const kill = (): void => cluster.killAll();
  signal.addEventListener('abort', kill);
  try {
    const connect = () => createClient({ addresses: cluster.addresses, deadlineMs: COMPARISON_MS_MAX });
    for (const mode of DURABILITY_MODE_IDS) {
      signal.throwIfAborted();
      onStage('starting');
      results.push(await measureMode(mode, { cluster, connect, signal, onStage }));
    }
    return results;
  } catch (error) {
    if (!timeout.aborted) throw error;
    throw new Error(
      `it took more than ${COMPARISON_MS_MAX / 1000} s. Stop other loads on this machine, and try again`,
    );
  } finally {
    signal.removeEventListener('abort', kill);
    await cluster.close();
  }
}
