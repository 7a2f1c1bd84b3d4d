// The result of a chaos run as plain data, and as lines for a terminal.
import type { StorageCoverage } from './chaos-coverage.ts';
import { describeFault } from './fault-kinds.ts';
import type { FaultMark } from './nemesis.ts';
import type { OperationKind, OperationOutcome, Pause, Second } from './tally.ts';

/** A node that became leader. */
export interface ElectedLeader {
  node: number;
  term: number;
  atMs: number;
}

export interface ChaosReport {
  seed: number;
  /** Length of the phase with faults. */
  faultsMs: number;
  totalMs: number;
  /** When it began, ISO 8601. */
  startedAt: string;
  nodes: number;
  clients: number;
  verdict: 'ok' | 'violation' | 'undecided';
  /** What is wrong, or could not be decided. */
  reasons: readonly string[];
  operations: readonly { kind: OperationKind; counts: Record<OperationOutcome, number> }[];
  acknowledgedWrites: number;
  /** Keys and counters whose final value lacks an acknowledged write. */
  lost: number;
  repeats: number;
  keys: number;
  generations: number;
  marks: readonly FaultMark[];
  withheld: readonly { kind: string; count: number }[];
  /** In the order of their elections. */
  reigns: readonly ElectedLeader[];
  /** How often the nodes reported each type of event. */
  events: readonly { type: string; count: number }[];
  seconds: readonly Second[];
  pauses: readonly Pause[];
  longestPause: Pause | null;
  /** Longest time without an acknowledged write while the faults left a majority that works. */
  longestWellMs: number;
  /** Time from the end of the faults until all nodes agreed. Null when they did not. */
  convergedMs: number | null;
  /** The clients stopped before the faults ended, so that nothing was written afterwards. */
  isQuietHealing: boolean;
  /** Leaders served reads by lease. */
  hasLeaseReads: boolean;
  /** An additional client wrote large values. */
  hasLargeValues: boolean;
  /** How often each storage condition was observed. */
  coverage: Readonly<StorageCoverage>;
  finalIndex: number;
}

export function totalOf(report: ChaosReport, outcome: OperationOutcome): number {
  return report.operations.reduce((sum, { counts }) => sum + counts[outcome], 0);
}

export function faultCounts(report: ChaosReport): { kind: FaultMark['kind']; count: number }[] {
  const counts = new Map<FaultMark['kind'], number>();
  for (const { kind } of report.marks) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return [...counts].map(([kind, count]) => ({ kind, count })).sort((a, b) => b.count - a.count);
}

/** One sentence. */
export function headlineOf(report: ChaosReport): string {
  const { verdict, reasons, lost } = report;
  if (verdict === 'ok') {
    return 'every history is linearizable, every acknowledged write is in the final state, and all states and logs agree';
  }
  const more = reasons.length > 1 ? ` (and ${reasons.length - 1} more)` : '';
  return `${lost > 0 ? `${lost} acknowledged writes lost; ` : ''}${reasons[0] ?? ''}${more}`;
}

/** Names and values, the most important ones first. */
export function figuresOf(report: ChaosReport): [name: string, value: string][] {
  const ok = totalOf(report, 'ok');
  const failed = totalOf(report, 'failed');
  const unknown = totalOf(report, 'unknown');
  const { longestPause: longest, convergedMs, faultsMs, totalMs } = report;
  const longestMs = longest === null ? 0 : longest.untilMs - longest.fromMs;
  const away = report.marks.filter(({ kind }) => describeFault(kind).cost !== 'nuisance').length;
  return [
    ['operations', grouped(ok + failed + unknown)],
    ['acknowledged', `${grouped(ok)}, including ${grouped(report.acknowledgedWrites)} writes`],
    ['lost', grouped(report.lost)],
    ['unknown', `${grouped(unknown)} (${grouped(report.repeats)} writes retried in their session)`],
    ['failed', grouped(failed)],
    ['faults', `${grouped(report.marks.length)}, of which ${grouped(away)} disabled a node or link`],
    ['leaders elected', grouped(report.reigns.length)],
    [
      'longest gap',
      `${seconds(longestMs)} without an acknowledged write; ${seconds(report.longestWellMs)} with a healthy majority`,
    ],
    [
      'converged',
      convergedMs === null
        ? 'no'
        : `${seconds(convergedMs)} after the faults${report.isQuietHealing ? ', without new writes' : ''}`,
    ],
    [
      'keys',
      `${grouped(report.keys)} in ${grouped(report.generations)} generations, equal on ${report.nodes} nodes at index ${grouped(report.finalIndex)}`,
    ],
    [
      'time',
      `${seconds(faultsMs)} of faults, ${seconds(totalMs)} in total; reads confirmed by ${report.hasLeaseReads ? 'lease' : 'quorum rounds'}`,
    ],
  ];
}

/** The report as plain text, for a terminal. */
export function reportLines(report: ChaosReport): string[] {
  const lines = [`${report.verdict}: ${headlineOf(report)}`, ''];
  for (const [name, value] of figuresOf(report)) lines.push(`  ${name.padEnd(20)}${value}`);
  lines.push('', '  operation            ok   failed  unknown');
  for (const { kind, counts } of report.operations) {
    const cells = [
      grouped(counts.ok).padStart(10),
      grouped(counts.failed).padStart(8),
      grouped(counts.unknown).padStart(8),
    ];
    lines.push(`  ${kind.padEnd(12)}${cells.join(' ')}`);
  }
  const faults = faultCounts(report).map(({ kind, count }) => `${kind} ${count}`);
  lines.push('', `  faults    ${wrapped(faults)}`);
  const events = report.events.map(({ type, count }) => `${type} ${grouped(count)}`);
  lines.push(`  events    ${wrapped(events)}`);
  const coverage = Object.entries(report.coverage).map(([name, count]) => `${name} ${grouped(count)}`);
  lines.push(`  storage   ${wrapped(coverage)}`);
  const withheld = report.withheld.map(({ kind, count }) => `${kind} ${count}`);
  if (withheld.length > 0) lines.push(`  skipped   ${wrapped(withheld)}`);
  if (report.reasons.length > 0) lines.push('', ...report.reasons.map((reason) => `  ! ${reason}`));
  return lines;
}

function wrapped(items: readonly string[]): string {
  const lines: string[] = [];
  let line = '';
  for (const item of items) {
    if (line !== '' && line.length + item.length > 90) {
      lines.push(line);
      line = '';
    }
    line += line === '' ? item : ` · ${item}`;
  }
  lines.push(line);
  return lines.join(`\n${' '.repeat(12)}`);
}

export function grouped(value: number): string {
  return String(Math.round(value)).replace(/\B(?=(\d{3})+$)/g, ',');
}

export function seconds(ms: number): string {
  return ms < 10_000 ? `${(ms / 1000).toFixed(2)} s` : `${(ms / 1000).toFixed(1)} s`;
}
