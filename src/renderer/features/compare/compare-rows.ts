// Groups the measured leader kills by their setup, and chooses the ticks of the logarithmic axis.
import { describeTiming, presetOf } from '../../../../engine/protocol/control/election-timing.ts';
import type { IncidentSetup } from '../../../analysis/model/fault-result.ts';
import { median } from '../../../analysis/model/median.ts';
import type { ResultSummary } from '../../../analysis/model/result-history.ts';

export interface Kill extends Pick<ResultSummary, 'id' | 'terms'> {
  outageMs: number;
  hasLoss: boolean;
}

export interface CompareRow {
  label: string;
  kills: readonly Kill[];
  medianMs: number;
}

/** Omits incidents with any other fault, exits that were only observed, and outages that were not measured with writes. */
export function compareRows(results: readonly ResultSummary[]): CompareRow[] {
  const groups = new Map<string, Kill[]>();
  const sizesDiffer = new Set(results.map(({ setup }) => setup.nodes)).size > 1;
  for (const { id, faults, verdict, setup, terms } of results) {
    const { availability, loss, hasLostEntries = false } = verdict;
    const isLeaderKill = faults.length === 1 && faults[0]?.kind === 'kill' && faults[0].wasLeader;
    if (!isLeaderKill || availability.kind !== 'gap' || availability.isBound) continue;
    const label = `${timingName(setup)}${sizesDiffer ? `, ${setup.nodes} nodes` : ''}`;
    const hasLoss = hasLostEntries || (loss.kind === 'checked' && loss.lost > 0);
    groups.set(label, [...(groups.get(label) ?? []), { id, terms, outageMs: availability.totalMs, hasLoss }]);
  }
  return [...groups].map(([label, kills]) => ({
    label,
    kills,
    medianMs: median(kills.map(({ outageMs }) => outageMs)),
  }));
}

function timingName({ timing, pace }: IncidentSetup): string {
  const name = timing === null ? 'etcd nodes' : (presetOf(timing)?.label ?? describeTiming(timing));
  return pace === 1 ? name : `${name}, ${pace}× slower`;
}

/** Spans whole powers of ten, and at least 10 ms to 1 s, so that a new dot rarely moves the others. */
export function logAxis(valuesMs: readonly number[]): { ticks: number[]; left: (ms: number) => string } {
  const exponent = (ms: number): number => Math.log10(Math.max(1, ms));
  const low = Math.floor(exponent(Math.min(10, ...valuesMs)));
  const high = Math.ceil(exponent(Math.max(1000, ...valuesMs)));
  const powers = Array.from({ length: high - low + 1 }, (_, at) => 10 ** (low + at));
  return {
    ticks: powers.length > 3 ? powers : powers.flatMap((ms) => [ms, 3 * ms]).slice(0, -1),
    left: (ms) => `${(100 * (exponent(ms) - low)) / (high - low)}%`,
  };
}
