// Describes what limits a load: a label with the actual rate, and an explanation.
import type { WorkloadStatus } from '../../../analysis/model/cluster-view.ts';
import { count, shortCount } from '../../model/text/format.ts';

const LIMITS = {
  errors: ['requests fail', 'Requests fail or time out.'],
  stalled: ['not acknowledged', 'The cluster is not acknowledging requests.'],
  pacing: ['sent late', 'The clients are mostly idle, but the app sends their requests late.'],
} as const;

export function shortfallText({
  shortfall,
  clients,
}: WorkloadStatus): { label: string; detail: string } | null {
  if (shortfall === undefined) return null;
  const [cause, detail] =
    shortfall.limit === 'latency'
      ? [
          `latency ${count(Math.ceil(shortfall.latencyMs))} ms`,
          `Latency and the number of clients (${clients}) limit the rate, because each client waits for its reply.`,
        ]
      : LIMITS[shortfall.limit];
  return { label: `Actual ${shortCount(shortfall.ratePerSecond)}/s: ${cause}`, detail };
}
