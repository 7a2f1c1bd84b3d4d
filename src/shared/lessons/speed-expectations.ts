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
export const RATE_SAMPLES = 4;

/** Returns the recent writes per second, or null if too few samples began after `from`. */
export function writeRate({ samples }: ClusterView, from = 0): number | null {
  const recent = samples.slice(-RATE_SAMPLES).filter(({ at, intervalMs }) => at - intervalMs >= from);
  if (recent.length < RATE_SAMPLES) return null;
  return recent.reduce((sum, { writesPerSecond }) => sum + writesPerSecond, 0) / RATE_SAMPLES;
}

/** Returns the writes per second before and after the step's commands, or null if either has too few samples. */
function rateChange({ view, since }: Timed): { before: number; after: number } | null {
  const before = writeRate({ ...view, samples: view.samples.filter(({ at }) => at <= since.from) });
  const after = writeRate(view, since.at);
  return before === null || after === null ? null : { before, after };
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
    example: 'over 3 times the throughput',
    pattern: /^over (\d+) times the throughput$/,
    label: ([, factor]) => `Throughput is over ${factor} times as high as before`,
    holds: (seen, [, factor]) => {
      const rates = rateChange(seen);
      return rates === null ? null : rates.after > rates.before * Number(factor);
    },
    instead: (seen) => {
      const rates = rateChange(seen);
      return rates === null
        ? 'measuring the throughput takes about 3 s before and after the commands'
        : `the throughput went from ${Math.round(rates.before)} to ${Math.round(rates.after)} writes per second`;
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
