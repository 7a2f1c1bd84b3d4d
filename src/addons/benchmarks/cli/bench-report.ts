// Prints the figures of `quorumlab bench` as tables.

import { CliExitCode } from '../../../cli/common/exit-code.ts';
import { type Cell, plainTable } from '../../../cli/common/plain-table.ts';
import { printLine, remark } from '../../../cli/common/terminal.ts';
import {
  COMPARISON_COLUMNS,
  COMPARISON_METHOD,
  DURABILITY_MODES,
  type ModeResult,
  resultCells,
} from '../../../shared/durability-comparison.ts';
import type { Comparison, ComparisonRow } from '../comparison.ts';
import type { LabResult } from '../lab.ts';
import type { LogPageResult } from '../log-pages.ts';
import type { LostKeys } from '../lost-keys.ts';
import type { OperationTimes } from '../operations.ts';
import type { ProfileRow } from '../profile.ts';
import { STAGES } from '../profile-stages.ts';
import type { RecoveryResult } from '../recovery.ts';
import type { StoreName } from '../stores.ts';
import type { TlsResult, TlsSample } from '../tls.ts';
import type { VolumeResult } from '../volume.ts';
import type { WatchedResult } from '../watched.ts';

const MIB = 1024 * 1024;

export function printBench(figures: BenchFigures): void {
  if (figures.quick !== undefined) printQuick(figures.quick);
  if (figures.comparison !== undefined) printComparison(figures.comparison);
  if (figures.volume !== undefined) printVolume(figures.volume);
  for (const times of figures.operations ?? []) printOperations(times);
  if (figures.lab !== undefined) printLab(figures.lab);
  if (figures.tls !== undefined) printTls(figures.tls);
  if (figures.disk !== undefined) printLogPages(figures.disk);
  if (figures.durability !== undefined) printDurability(figures.durability);
  const facts = [...failoverFacts(figures), ...recoveryFacts(figures), ...watchedFacts(figures)];
  if (facts.length > 0) printLine(plainTable(['', ''], facts));
  for (const row of figures.profile ?? []) printProfile(row);
  const { cores, model, node } = figures.machine;
  remark(`${cores} cores, ${model}, Node.js ${node}`);
}

export interface QuickFigures {
  writes: Comparison;
  keys: LostKeys;
  killedLeader: FailoverFigures;
  hungLeader: FailoverFigures;
}

export function benchExitCode({ quick }: { quick?: { keys: LostKeys } }): number {
  return quick !== undefined && quick.keys.lost > 0 ? CliExitCode.negative : CliExitCode.ok;
}

function printQuick({ writes, keys, killedLeader, hungLeader }: QuickFigures): void {
  const rows: Cell[][] = [
    ...writes.rows.map(({ shape, figures }) => [
      shape,
      `${figures['ours-json']?.perSecond.toFixed(0)} writes/s`,
    ]),
    [`acknowledged keys lost, ${keys.kills} SIGKILLs of all nodes`, `${keys.lost} of ${keys.acknowledged}`],
    ['median failover, killed leader', `${killedLeader.medianMs.toFixed(0)} ms`],
    ['median failover, hung leader', `${hungLeader.medianMs.toFixed(0)} ms`],
  ];
  printLine(plainTable(['3 nodes, JSON protocol', 'result'], rows));
}

function printOperations({ keys, oursMs, etcdMs }: OperationTimes): void {
  const rows = Object.entries(oursMs).map(([name, ms]): Cell[] => {
    const other = etcdMs[name];
    return [
      name,
      ms.toFixed(0),
      ...(other === undefined ? ['', ''] : [other.toFixed(0), (other / ms).toFixed(2)]),
    ];
  });
  printLine(`${plainTable([`${keys} keys, ms`, 'ours', 'etcd', 'etcd ÷ ours'], rows)}\n`);
}

function printLogPages(results: readonly LogPageResult[]): void {
  const rows = results.map(({ megabytes, firstMs, refreshMs }): Cell[] => [
    `${megabytes} MB`,
    firstMs.toFixed(1),
    refreshMs.toFixed(1),
  ]);
  printLine(plainTable(['log', 'first page, ms', 'refresh, ms'], rows));
}

function printDurability(results: readonly ModeResult[]): void {
  const rows = results.map((result) => [DURABILITY_MODES[result.mode], ...resultCells(result)]);
  printLine(plainTable(COMPARISON_COLUMNS, rows));
  remark(COMPARISON_METHOD);
}

function printProfile({ shape, perSecond, leader, follower }: ProfileRow): void {
  const sum = (stages: ProfileRow['leader']) => STAGES.reduce((total, stage) => total + stages[stage], 0);
  const row = (name: string, one: number, other: number): Cell[] => [name, one.toFixed(2), other.toFixed(2)];
  printLine(
    plainTable(
      [`${shape}: ${perSecond.toFixed(0)}/s; µs/op`, 'leader', 'follower'],
      [
        ...STAGES.map((stage) => row(stage, leader[stage], follower[stage])),
        row('total', sum(leader), sum(follower)),
      ],
    ),
  );
  printLine('');
}

function printComparison({ stores, skipped, warmUpMs, rows }: Comparison): void {
  const names = stores.map((store) => store.name);
  const ratios = pairsOf(names);
  const head = ['ops/s', ...names, ...ratios.map(({ other }) => `÷ ${other}`)];
  printLine(
    plainTable(
      head,
      rows.map((row): Cell[] => [
        row.shape,
        ...names.map((name) => row.figures[name]?.perSecond.toFixed(0) ?? ''),
        ...ratios.map((pair) => ratioOf(row, pair, 'perSecond')),
      ]),
    ),
  );
  const latency = (row: ComparisonRow, name: StoreName): Cell => {
    const found = row.figures[name];
    return found === undefined ? '' : `${found.p50Ms.toFixed(2)} / ${found.p99Ms.toFixed(2)}`;
  };
  printLine('');
  printLine(
    plainTable(
      ['ms, p50 / p99', ...names, ...ratios.map(({ other }) => `p99 ÷ ${other}`)],
      rows.map((row): Cell[] => [
        row.shape,
        ...names.map((name) => latency(row, name)),
        ...ratios.map((pair) => ratioOf(row, pair, 'p99Ms')),
      ]),
    ),
  );
  printLine('');
  for (const { name, description } of stores) remark(`${name}: ${description}`);
  remark(`warm-up: ${warmUpMs / 1000} s per store`);
  for (const name of skipped) remark(`${name}: skipped, not installed`);
}

function printVolume({ stores, skipped, busyLoops, rounds, warmUpMs, rows }: VolumeResult): void {
  const names = stores.map((store) => store.name);
  const ratios = pairsOf(names);
  printLine(
    plainTable(
      ['terms · rejected · MB/s · p99 ms', ...names, ...ratios.map(({ other }) => `÷ ${other}: MB/s · p99`)],
      rows.map(({ valueBytes, clients, figures }): Cell[] => [
        `${valueBytes / 1024} KiB, ${clients} clients`,
        ...names.map((name): Cell => {
          const found = figures[name];
          if (found === undefined) return '';
          const { terms, refused, bytesPerSecond, p99Ms } = found;
          return `${terms ?? '-'} · ${refused} · ${(bytesPerSecond / 1e6).toFixed(1)} · ${p99Ms.toFixed(0)}`;
        }),
        ...ratios.map((pair): Cell => {
          const [ours, other] = [figures[pair.ours], figures[pair.other]];
          if (ours === undefined || other === undefined) return '';
          return `${(ours.bytesPerSecond / other.bytesPerSecond).toFixed(2)} · ${(ours.p99Ms / other.p99Ms).toFixed(2)}`;
        }),
      ]),
    ),
  );
  printLine('');
  for (const { name, description } of stores) remark(`${name}: ${description}`);
  remark(`rounds: ${rounds}; warm-up: ${warmUpMs / 1000} s per store and value size`);
  remark(`competing busy loops: ${busyLoops}`);
  for (const name of skipped) remark(`${name}: skipped, not installed`);
}

function printTls({ stores, skipped, warmUpMs, rows }: TlsResult): void {
  const cells = ({ perSecond, p99Ms, storeMicroseconds, clientMicroseconds }: TlsSample): Cell[] => [
    perSecond.toFixed(0),
    p99Ms.toFixed(1),
    storeMicroseconds.toFixed(0),
    clientMicroseconds.toFixed(0),
  ];
  printLine(
    plainTable(
      [
        '64 clients',
        'writes/s',
        'p99, ms',
        'store CPU, µs/write',
        'client CPU, µs/write',
        'TLS ÷ plain (range)',
      ],
      rows.flatMap(({ store, plain, tls, ratio, ratios }): Cell[][] => {
        const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
        return [
          [store, ...cells(plain), ''],
          [`${store}, TLS`, ...cells(tls), `${ratio.toFixed(2)} (${range})`],
        ];
      }),
    ),
  );
  printLine('');
  for (const { name, description } of stores) remark(`${name}: ${description}`);
  remark(`warm-up: ${warmUpMs / 1000} s per row`);
  for (const name of skipped) remark(`${name}: skipped, not installed`);
}

function printLab({ go, recording, checking }: LabResult): void {
  printLine(
    plainTable(
      [
        'test',
        'plain, ms',
        'recorded, ms',
        'ratio',
        'plain CPU, ms',
        'recorded CPU, ms',
        'CPU ratio',
        'added CPU per call, µs',
      ],
      recording.map(
        ({
          calls,
          pauseMs,
          hasTester,
          plainMs,
          recordedMs,
          ratio,
          plainCpuMs,
          recordedCpuMs,
          cpuRatio,
        }): Cell[] => [
          `${calls} calls, ${pauseMs === 0 ? 'no pauses' : `2 every ${pauseMs} ms`}${hasTester ? ', with a tester' : ''}`,
          plainMs.toFixed(0),
          recordedMs.toFixed(0),
          ratio.toFixed(2),
          plainCpuMs.toFixed(1),
          recordedCpuMs.toFixed(1),
          cpuRatio.toFixed(2),
          (((recordedCpuMs - plainCpuMs) * 1000) / calls).toFixed(0),
        ],
      ),
    ),
  );
  printLine('');
  printLine(
    plainTable(
      ['calls', 'recording, MiB', 'end of test to report, ms', 'recording check, ms'],
      checking.map(({ calls, recordingBytes, reportMs, checkMs }): Cell[] => [
        String(calls),
        (recordingBytes / MIB).toFixed(1),
        reportMs.toFixed(0),
        checkMs.toFixed(0),
      ]),
    ),
  );
  printLine('');
  remark(go);
}

/** Returns the pairs of stores whose ratios are printed: Quorumlab and each other store. */
function pairsOf(names: readonly StoreName[]): { ours: StoreName; other: StoreName }[] {
  const others = names.filter((name) => !name.startsWith('ours'));
  const ours = names.find((name) => name === 'ours') ?? names.find((name) => name === 'ours-json');
  return ours === undefined ? [] : others.map((other) => ({ ours, other }));
}

function ratioOf(
  { figures }: ComparisonRow,
  pair: { ours: StoreName; other: StoreName },
  field: 'perSecond' | 'p99Ms',
): string {
  const [ours, other] = [figures[pair.ours], figures[pair.other]];
  return ours === undefined || other === undefined ? '' : (ours[field] / other[field]).toFixed(2);
}

function failoverFacts({ failover, failoverOfEtcd }: BenchFigures): Cell[][] {
  const all = { failover, 'etcd failover': failoverOfEtcd };
  return Object.entries(all).flatMap(([name, figures]) => {
    if (figures === undefined) return [];
    const { kills, medianMs, p99Ms, worstMs } = figures;
    const gaps = `median ${medianMs.toFixed(0)} ms, p99 ${p99Ms.toFixed(0)} ms, worst ${worstMs.toFixed(0)} ms`;
    return [[`${name}, ${kills} kills`, gaps]];
  });
}

function recoveryFacts({ recovery }: BenchFigures): Cell[][] {
  if (recovery === undefined) return [];
  const seconds = (milliseconds: number): string => `${(milliseconds / 1000).toFixed(2)} s`;
  const rate = (bytes: number, milliseconds: number): string =>
    `${(bytes / MIB / (milliseconds / 1000)).toFixed(0)} MiB/s`;
  const { logBytes, snapshotBytes, replayMs, loadSnapshotMs, redisBytesPerKey } = recovery;
  const perKey = `${recovery.bytesPerKey.toFixed(0)} bytes per key`;
  const redis =
    redisBytesPerKey === null
      ? ''
      : `, ${(recovery.bytesPerKey / redisBytesPerKey).toFixed(2)} × Redis (${redisBytesPerKey.toFixed(0)})`;
  return [
    [
      `cluster restart from the log, ${recovery.keys} keys`,
      `${seconds(recovery.servingFromLogMs)} to the first linearizable read`,
    ],
    ['  log replay', `${seconds(replayMs)}, ${rate(logBytes, replayMs)}`],
    [
      'cluster restart from a snapshot',
      `${seconds(recovery.servingFromSnapshotMs)} to the first linearizable read`,
    ],
    ['  snapshot load', `${seconds(loadSnapshotMs)}, ${rate(snapshotBytes, loadSnapshotMs)}`],
    [
      'maximum write latency',
      `${recovery.snapshotWorstMs.toFixed(1)} ms while all nodes take a snapshot (${seconds(recovery.snapshotTakenMs)}), ${recovery.calmWorstMs.toFixed(1)} ms otherwise`,
    ],
    ['memory', `${perKey}${redis}`],
  ];
}

function watchedFacts({ watched }: BenchFigures): Cell[][] {
  if (watched === undefined) return [];
  const words = ({ perSecond, microseconds }: WatchedResult['watched']) =>
    `${perSecond.toFixed(0)} writes/s, ${microseconds.toFixed(0)} µs of CPU time per write`;
  return [
    ['without a panel', words(watched.unwatched)],
    ['with a panel', `${words(watched.watched)}, overhead ${((watched.ratio - 1) * 100).toFixed(1)} %`],
  ];
}

/** Topics that were not measured are missing. */
export interface BenchFigures {
  quick?: QuickFigures;
  machine: { cores: number; model: string; node: string };
  at: string;
  comparison?: Comparison;
  failover?: FailoverFigures;
  failoverOfEtcd?: FailoverFigures;
  recovery?: RecoveryResult & { redisBytesPerKey: number | null };
  watched?: WatchedResult;
  profile?: readonly ProfileRow[];
  volume?: VolumeResult;
  operations?: readonly OperationTimes[];
  lab?: LabResult;
  disk?: LogPageResult[];
  durability?: ModeResult[];
  tls?: TlsResult;
}

export interface FailoverFigures {
  kills: number;
  medianMs: number;
  p99Ms: number;
  worstMs: number;
  gapsMs: number[];
}
