// Measures what the panel costs: the same load in turn with nodes that report their status as they do for the panel,
// and with nodes that do not.

import { median } from '../../analysis/model/median.ts';
import { createChildProcessLauncher } from '../../cluster/local/child-process-launcher.ts';
import { startLocalCluster } from '../../cluster/local/start-local-cluster.ts';
import { cpuSeconds } from './ask-redis.ts';
import type { RoundOptions } from './comparison.ts';
import { JSON_LINES, runSocketLoad } from './socket-load.ts';

interface Figures {
  perSecond: number;
  /** Processor time of all three nodes for one write. */
  microseconds: number;
}

/** Medians over the rounds. */
export interface WatchedResult {
  unwatched: Figures;
  watched: Figures;
  /** Processor time for one write, watched to unwatched, within a round: the machine changes less in so short a time. */
  ratio: number;
}

const STATUS_INTERVAL_MS = 100;
const SHAPE = { operation: 'set', connections: 64, pipeline: 1, valueBytes: 256 } as const;

export async function measureWatched(
  options: Omit<RoundOptions, 'stores' | 'warmUpMs'>,
): Promise<WatchedResult> {
  const { entry, rounds, durationMs, onStep } = options;
  const launcher = createChildProcessLauncher({ entryPath: entry });
  const cluster = await startLocalCluster({ nodes: 3, launcher });
  try {
    const address = (await cluster.untilLeader()).process.clientAddress;
    const addresses = cluster.nodes.map(({ view }) => view.clientAddress);
    const measure = async (intervalMs: number): Promise<Figures> => {
      await Promise.all(cluster.nodes.map((node) => node.setStatusInterval(intervalMs)));
      const [before, startedAt] = [await cpuSeconds(addresses), performance.now()];
      const { perSecond } = await runSocketLoad({ ...SHAPE, address, durationMs, codec: JSON_LINES });
      const writes = (perSecond * (performance.now() - startedAt)) / 1000;
      return { perSecond, microseconds: (((await cpuSeconds(addresses)) - before) * 1e6) / writes };
    };
    // Until the code is compiled.
    await measure(STATUS_INTERVAL_MS);
    const pairs: { unwatched: Figures; watched: Figures }[] = [];
    for (let round = 1; round <= rounds; round++) {
      onStep(`writes, 64 clients, with and without monitoring, round ${round} of ${rounds} …`);
      pairs.push(
        round % 2 === 0
          ? { unwatched: await measure(0), watched: await measure(STATUS_INTERVAL_MS) }
          : { watched: await measure(STATUS_INTERVAL_MS), unwatched: await measure(0) },
      );
    }
    const medians = (state: 'watched' | 'unwatched'): Figures => ({
      perSecond: median(pairs.map((pair) => pair[state].perSecond)),
      microseconds: median(pairs.map((pair) => pair[state].microseconds)),
    });
    const ratio = median(
      pairs.map(({ watched, unwatched }) => watched.microseconds / unwatched.microseconds),
    );
    return { unwatched: medians('unwatched'), watched: medians('watched'), ratio };
  } finally {
    await cluster.close();
  }
}
