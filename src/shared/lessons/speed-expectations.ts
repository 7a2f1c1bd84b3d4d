// Expectations about throughput and latency.
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { Condition } from './state-expectations.ts';

interface Timed {
  view: ClusterView;
  /** When the step's commands began and ended. */
  since: { from: number; at: number };
  pace: number;
}

/** About two seconds of the charts. */
const RATE_SAMPLES = 4;

/** Returns the recent writes per second, or null if too few samples began after `from`. */
export function writeRate({ samples }: ClusterView, from = 0): number | null {
  const recent = samples.slice(-RATE_SAMPLES).filter(({ at, intervalMs }) => at - intervalMs >= from);
  if (recent.length < RATE_SAMPLES) return null;
  return recent.reduce((sum, { writesPerSecond }) => sum + writesPerSecond, 0) / RATE_SAMPLES;
}

export const SPEED_EXPECTATIONS: readonly Condition<Timed>[] = [
  {
    example: 'over 200 writes per second',
    pattern: /^(over|under) (\d+) writes? per second$/,
    label: ([text]) => `Throughput is ${text}`,
    holds: ({ view, since, pace }, [, side, bound]) => {
      const rate = writeRate(view, since.at);
      if (rate === null) return null;
      return side === 'over' ? rate > Number(bound) / pace : rate < Number(bound);
    },
    instead: ({ view, since }) => {
      const rate = writeRate(view, since.at);
      return rate === null
        ? 'measuring the throughput takes about 3 s'
        : `the throughput is ${Math.round(rate)} writes per second`;
    },
  },
  {
    example: 'takes at least 200ms',
    pattern: /^takes at least (\d+) ?ms$/,
    label: ([, ms]) => `The commands take at least ${ms} ms`,
    holds: ({ since }, [, ms]) => since.at - since.from >= Number(ms),
    instead: ({ since }) => `the commands took ${Math.round(since.at - since.from)} ms`,
  },
];
