// bench: measures a cluster of three nodes on this machine, and in the same run other stores that are installed. Compare the
// ratios between them: the figures themselves depend on the machine and on what else it does.

import { writeFile } from 'node:fs/promises';
import { cpus } from 'node:os';
import { Argument, type Command, InvalidArgumentError } from 'commander';
import type { ClusterEngine } from '../../../../engine/protocol/control/engine-profile.ts';
import { median } from '../../../analysis/model/median.ts';
import { compareModes } from '../../../backend/durability/compare-modes.ts';
import { integer } from '../../../cli/common/client-options.ts';
import { CliExitCode, UnavailableError } from '../../../cli/common/exit-code.ts';
import { findNodeEntry } from '../../../cli/common/node-entry.ts';
import { printJson, remark } from '../../../cli/common/terminal.ts';
import { engineNamed } from '../../../cluster/engines.ts';
import { createChildProcessLauncher } from '../../../cluster/local/child-process-launcher.ts';
import {
  DURABILITY_MODE_IDS,
  DURABILITY_MODES,
  type ModeResult,
  resultCells,
} from '../../../shared/durability-comparison.ts';
import { UsageError } from '../../../shared/usage-error.ts';
import { compare, SHAPES } from '../comparison.ts';
import { type FailoverOptions, measureFailovers } from '../failover.ts';
import { measureLab } from '../lab.ts';
import { measureLogPages } from '../log-pages.ts';
import { measureLostKeys } from '../lost-keys.ts';
import { measureOperations } from '../operations.ts';
import { measureProfile } from '../profile.ts';
import { measureRecovery, recoveryItem } from '../recovery.ts';
import { redisBytesPerKey } from '../redis-memory.ts';
import { STORE_NAMES, type StoreName } from '../stores.ts';
import { measureTls } from '../tls.ts';
import { measureVolume, VALUES_KIB } from '../volume.ts';
import { measureWatched } from '../watched.ts';
import {
  type BenchFigures,
  benchExitCode,
  type FailoverFigures,
  printBench,
  type QuickFigures,
} from './bench-report.ts';

interface BenchFlags {
  seconds: number;
  rounds: number;
  warmUp: number;
  kills: number;
  etcdKills?: number;
  keys: number;
  busy: number;
  values: readonly number[];
  stores: StoreName[];
  before?: string;
  json?: boolean;
  out?: string;
}

const OPERATIONS = { writes: 'set', reads: 'get', mixed: 'mixed' } as const;
const TOPICS = [
  'all',
  'quick',
  'writes',
  'reads',
  'mixed',
  'failover',
  'recovery',
  'watched',
  'volume',
  'operations',
  'profile',
  'lab',
  'tls',
  'disk',
  'durability',
] as const;
type Topic = (typeof TOPICS)[number];
const VALUE_BYTES = 100;
const QUICK_KILLS = 5;
const CALM_MS = 4_000;

export function addBench(program: Command): void {
  program
    .command('bench')
    .addArgument(new Argument('[what]').choices(TOPICS).default('all'))
    .description('benchmark a local three-node cluster')
    .option('--seconds <n>', 'duration of each workload', positiveInteger, 3)
    .option(
      '--rounds <n>',
      'rounds per measurement; the stores alternate, and the median is reported',
      positiveInteger,
      3,
    )
    .option('--warm-up <n>', 'warm-up time for each store, in seconds', wholeNumber, 16)
    .option('--kills <n>', 'failover: number of times to kill the leader', positiveInteger, 100)
    .option('--etcd-kills <n>', 'failover: number of kills for etcd (default: --kills)', positiveInteger)
    .option(
      '--keys <n>',
      'recovery, operations: number of keys, with 100-byte values',
      positiveInteger,
      1_000_000,
    )
    .option('--busy <n>', 'volume: number of busy loops that compete for the CPU', wholeNumber, 0)
    .option('--values <kib>', 'volume: value sizes in KiB', sizes, VALUES_KIB)
    .option('--stores <names>', `stores to measure: ${STORE_NAMES.join(', ')}`, storeNames, [...STORE_NAMES])
    .option('--before <dir>', 'also measure the older build in this project directory, labeled "before"')
    .option('--out <file>', 'also write the results to a JSON file')
    .option('--json', 'print the results as one line of JSON')
    .addHelpText(
      'after',
      `
Each store runs in a temporary directory and fsyncs every write before acknowledging it. Quorumlab ("ours") and etcd
run as three processes and commit on a majority. Redis runs both standalone and with two replicas (WAIT 1). etcd gets a
separate gRPC load generator. A store that is not installed is skipped. The warm-up uses 64 clients and is split
equally between writes and reads. For volume, it uses 200 clients and is repeated for each value size.
For tls, it uses only writes.

  quick                  about a minute: JSON writes, lost keys, failover; exits with 1 if a key is lost (not in "all")
  writes, reads, mixed   throughput and latency by number of clients
  failover               gap between acknowledged writes when the leader is killed, for Quorumlab and etcd
  recovery               restart time from the log and from a snapshot, write latency during a snapshot, memory use
  watched                overhead of reporting to the panel
  volume                 4 KiB to 1 MiB values, 16 and 200 clients: terms, rejections, throughput (not in "all")
  operations             commands, bulk load, scan, watch, backup and restore, at 1% and 100% of --keys (not in "all")
  profile                CPU time per operation, by stage (not in "all")
  lab                    recording overhead and checking time of "quorumlab lab"; needs Go and a checkout (not in "all")
  tls                    writes from 64 clients with and without TLS, also for Redis; needs openssl (not in "all")
  disk                   time to read the newest records of a 50 MB and a 500 MB log (not in "all")
  durability             speed and loss in a power cut: one fsync per write, group commit, no fsync (not in "all")

Examples:
  quorumlab bench quick
  quorumlab bench writes --seconds 5
  quorumlab bench writes --stores ours,redis --rounds 5
  quorumlab bench writes --stores ours --before ../yesterday --rounds 9
  quorumlab bench volume --busy 8 --stores ours,etcd,redis-replicated
  quorumlab bench failover --kills 100 --etcd-kills 10`,
    )
    .action(async (topic: Topic, flags: BenchFlags) => {
      // Unlike a signal, `exit` runs the handlers that end the processes which were started.
      for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
        process.once(signal, () => process.exit(CliExitCode.interrupted));
      }
      if (topic === 'all')
        remark('This takes about 20 minutes by default. "quorumlab bench quick" takes about one.');
      if (flags.before !== undefined && !(topic in OPERATIONS))
        remark(
          'warning: --before applies only to writes, reads and mixed. Other benchmarks measure only this build.',
        );
      const figures = await measure(topic, flags);
      process.exitCode = benchExitCode(figures);
      if (flags.json === true) printJson(figures);
      else printBench(figures);
      if (flags.out === undefined) return;
      await writeFile(flags.out, `${JSON.stringify(figures, null, 2)}\n`).catch((error: Error) => {
        throw new UsageError(`--out: ${error.message}`);
      });
    });
}

const positiveInteger = integer(1, 999_999_999);
const wholeNumber = integer(0, 999_999_999);

function sizes(text: string): number[] {
  return text.split(',').map((size) => positiveInteger(size));
}

function storeNames(text: string): StoreName[] {
  return text.split(',').map((name) => {
    const known = STORE_NAMES.find((each) => each === name.trim());
    if (known === undefined)
      throw new InvalidArgumentError(`Unknown store "${name}". Use one of: ${STORE_NAMES.join(', ')}.`);
    return known;
  });
}

async function measure(topic: Topic, flags: BenchFlags): Promise<BenchFigures> {
  const [processor] = cpus();
  const machine = { cores: cpus().length, model: processor?.model ?? 'unknown', node: process.version };
  const figures: BenchFigures = { machine, at: new Date().toISOString() };
  const entry = findNodeEntry();
  const { rounds, stores, before } = flags;
  const durationMs = flags.seconds * 1000;
  const warmUpMs = flags.warmUp * 1000;
  const shapes = SHAPES.filter(
    ({ operation }) =>
      topic === 'all' || (topic in OPERATIONS && OPERATIONS[topic as 'writes'] === operation),
  );
  if (shapes.length > 0) {
    figures.comparison = await compare({
      ...{ entry, before },
      stores,
      shapes,
      rounds,
      durationMs,
      warmUpMs,
      onStep: remark,
    });
  }
  if (topic === 'all' || topic === 'failover') {
    if (stores.includes('ours')) figures.failover = await measureFailover('quorumlab', entry, flags.kills);
    const hasEtcd = stores.includes('etcd') && (await isEtcdInstalled());
    const { etcdKills = flags.kills } = flags;
    if (hasEtcd) figures.failoverOfEtcd = await measureFailover('etcd', entry, etcdKills);
  }
  if (topic === 'all' || topic === 'recovery') {
    const { keys } = flags;
    const recovery = await measureRecovery({
      entry,
      keys,
      valueBytes: VALUE_BYTES,
      calmMs: CALM_MS,
      onStep: remark,
    });
    const redis = await redisBytesPerKey(keys, (position) => recoveryItem(position, VALUE_BYTES));
    figures.recovery = { ...recovery, redisBytesPerKey: redis };
  }
  if (topic === 'all' || topic === 'watched') {
    figures.watched = await measureWatched({ entry, rounds, durationMs, onStep: remark });
  }
  if (topic === 'volume') {
    const { busy: busyLoops, values: valuesKib } = flags;
    figures.volume = await measureVolume({
      entry,
      stores,
      valuesKib,
      rounds,
      durationMs,
      warmUpMs,
      busyLoops,
      onStep: remark,
    });
  }
  if (topic === 'operations') {
    const options = { entry, stores, keys: flags.keys, rounds, onStep: remark };
    figures.operations = await measureOperations(options).catch((error: Error) => {
      throw new UnavailableError(`bench operations: ${error.message}`);
    });
  }
  if (topic === 'quick') figures.quick = await measureQuick(entry, flags);
  if (topic === 'profile') figures.profile = await measureProfile({ entry, durationMs, onStep: remark });
  if (topic === 'disk') figures.disk = await measureLogPages(rounds, remark);
  if (topic === 'durability') figures.durability = await measureDurability(entry);
  if (topic === 'lab') {
    figures.lab = await measureLab({ entry, rounds, onStep: remark }).catch((error: Error) => {
      throw new UnavailableError(`bench lab: ${error.message}`);
    });
  }
  if (topic === 'tls') {
    const options = { entry, stores, rounds, durationMs, warmUpMs, onStep: remark };
    figures.tls = await measureTls(options).catch((error: Error) => {
      throw new UnavailableError(`bench tls: ${error.message}`);
    });
  }
  return figures;
}

async function measureQuick(entry: string, { rounds, seconds, warmUp }: BenchFlags): Promise<QuickFigures> {
  const shapes = [1, 64].map(
    (connections) => ({ operation: 'set', connections, pipeline: 1, valueBytes: 256 }) as const,
  );
  return {
    writes: await compare({
      entry,
      stores: ['ours-json'],
      shapes,
      rounds,
      durationMs: seconds * 1000,
      warmUpMs: warmUp * 1000,
      onStep: remark,
    }),
    keys: await measureLostKeys(entry, QUICK_KILLS, remark),
    killedLeader: await measureFailover('quorumlab', entry, QUICK_KILLS),
    hungLeader: await measureFailover('quorumlab', entry, QUICK_KILLS, 'hang'),
  };
}

function measureDurability(entry: string): Promise<ModeResult[]> {
  const launcher = createChildProcessLauncher({ entryPath: entry });
  return compareModes(launcher, new AbortController().signal, ({ results, stage }) => {
    const mode = DURABILITY_MODE_IDS[results.length];
    if (mode !== undefined && stage === 'writing') remark(`${DURABILITY_MODES[mode]} …`);
    const finished = results.at(-1);
    if (finished === undefined || stage !== 'starting') return;
    const [rate, latency, loss] = resultCells(finished);
    remark(`  ${rate} writes/s, p99 ${latency}, ${loss} acknowledged writes lost`);
  }).catch((error: Error) => {
    throw new UnavailableError(`bench durability: ${error.message}`);
  });
}

async function isEtcdInstalled(): Promise<boolean> {
  try {
    await engineNamed('etcd').checkInstalled();
    return true;
  } catch (error) {
    remark(`skipping etcd: ${(error as Error).message}`);
    return false;
  }
}

async function measureFailover(
  engine: ClusterEngine,
  entry: string,
  kills: number,
  fault: FailoverOptions['fault'] = 'kill',
): Promise<FailoverFigures> {
  const onGap = (gapMs: number, kill: number) =>
    remark(`${engine}, ${fault} ${kill} of ${kills}: ${gapMs.toFixed(0)} ms`);
  const gapsMs = await measureFailovers({ engine, entry, kills, fault, onGap });
  const sorted = [...gapsMs].sort((a, b) => a - b);
  const nearestRank = (percent: number): number => sorted[Math.ceil((kills * percent) / 100) - 1] ?? 0;
  return { kills, medianMs: median(gapsMs), p99Ms: nearestRank(99), worstMs: nearestRank(100), gapsMs };
}
