// Runs a cluster of Maelstrom nodes under load and faults for a set time.
import type { MaelstromCluster } from './cluster.ts';
import { injectFaults, type NemesisOptions } from './nemesis.ts';

export interface TimedRunOptions extends NemesisOptions {
  /** Operations per second. */
  rate: number;
}

/**
 * Starts the cluster, closes it and returns the number of injected faults. The run ends early if `signal` is aborted, a
 * node stops by itself or the recording ends. A node's failure to start is in the cluster's notices.
 */
export async function runTimed(cluster: MaelstromCluster, options: TimedRunOptions): Promise<number> {
  const ending = new AbortController();
  const end = () => ending.abort();
  const ended = new Promise((resolve) => ending.signal.addEventListener('abort', resolve));
  options.signal.addEventListener('abort', end);
  cluster.onNotice(({ kind }) => {
    if (kind === 'stopped' || kind === 'recordingEnded') end();
  });
  let timer: NodeJS.Timeout | undefined;
  try {
    await Promise.race([cluster.start(), ended]);
    if (ending.signal.aborted) return 0;
    timer = setTimeout(end, options.durationMs);
    cluster.setLoad(options.rate);
    const [faults] = await Promise.all([injectFaults(cluster, { ...options, signal: ending.signal }), ended]);
    return faults;
  } finally {
    clearTimeout(timer);
    options.signal.removeEventListener('abort', end);
    await cluster.close();
  }
}
