// One chaos run from beginning to end: starts a cluster, runs clients that record what they see while faults happen, ends the
// faults, and checks everything. Returns a report.
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createClient } from '../../../engine/client/client.ts';
import { Random } from '../../../engine/platform/random.ts';
import type { ClusterItem } from '../../../src/analysis/model/cluster-view.ts';
import { TapeFile } from '../../../src/cluster/local/recording-file.ts';
import { CounterChecker } from '../simulator/checkers/counters.ts';
import { ChaosCluster, SNAPSHOT_LOG_BYTES } from './chaos-cluster.ts';
import { ChaosCoverage, type StorageCoverage } from './chaos-coverage.ts';
import { ChaosIncidents } from './chaos-incidents.ts';
import { ChaosWorkload } from './chaos-workload.ts';
import type { ChaosFault } from './fault-kinds.ts';
import { checkCounters, compareStates, findLostWrites, verifyLog } from './final-checks.ts';
import { HistoryFile } from './history-file.ts';
import { LargeValues } from './large-values.ts';
import { type FaultMark, Nemesis } from './nemesis.ts';
import type { ChaosReport, ElectedLeader } from './report.ts';
import { drawSchedule } from './schedule.ts';
import { staleScan } from './stale-scan.ts';
import { Tally } from './tally.ts';

export interface ChaosOptions {
  seed: number;
  /** Length of the phase with faults. */
  durationMs: number;
  nodes: number;
  clients: number;
  /** Only these kinds of faults. All when absent. */
  kinds?: readonly ChaosFault[] | undefined;
  /** Whether an additional client writes large values. By default, true for half of the seeds. */
  hasLargeValues?: boolean | undefined;
  /** The folder with the built engine-node.js and cli.js. */
  programs: string;
  /** For the nodes' data and logs, the tape and the schedule. Made when missing. */
  folder: string;
  /** Ends the phase with faults early. Everything is still checked. */
  signal?: AbortSignal | undefined;
  onFault?: ((mark: FaultMark) => void) | undefined;
  /** About once a second. */
  onProgress?: ((progress: ChaosProgress) => void) | undefined;
}

export interface ChaosProgress {
  phase: string;
  atMs: number;
  operations: number;
  acknowledgedWrites: number;
  faults: number;
  violations: number;
  coverage: Readonly<StorageCoverage>;
}

const TICK_MS = 100;
/** A longer tick means that this process was suspended, as by Ctrl-Z, so that its clients could not write. */
const TICK_MS_MAX = 1000;
/** If no write is acknowledged for so long although a majority works, that is an error. Long, for busy machines. */
export const MISSING_MS_MAX = 20_000;
const CONVERGENCE_MS_MAX = 60_000;
/** Shorter when something is wrong already. */
const CONVERGENCE_MS_MAX_AFTER_VIOLATION = 10_000;
/** In runs whose clients go on after the faults, they do so for this long. */
const AFTERMATH_MS = 3000;
const REASONS_MAX = 20;
/** In the folder of the run. */
export const TAPE_NAME = 'run.tape.jsonl';

/** Rejects when the folder is not empty, because nodes must begin without data. */
export async function runChaos(options: ChaosOptions): Promise<ChaosReport> {
  await mkdir(options.folder, { recursive: true });
  const found = await readdir(options.folder);
  if (found.length > 0) throw new Error(`${options.folder} is not empty. Choose an empty or new directory.`);
  const run = new ChaosRun(options);
  return await run.run();
}

class ChaosRun {
  readonly #options: ChaosOptions;
  readonly #random: Random;
  /** True for half of the seeds. */
  readonly #leaseReads: boolean;
  readonly #hasLargeValues: boolean;
  readonly #coverage = new ChaosCoverage(SNAPSHOT_LOG_BYTES);
  readonly #beganAt = performance.now();
  readonly #tally = new Tally();
  readonly #counters = new CounterChecker();
  readonly #violations: string[] = [];
  readonly #undecided: string[] = [];
  readonly #leaders: ElectedLeader[] = [];
  readonly #events = new Map<string, number>();
  readonly #over = new AbortController();
  readonly #now = (): number => performance.now() - this.#beganAt;
  #onViolation = (_message: string): unknown => null;
  #largeValues: LargeValues | null = null;
  #lost = 0;
  #finalIndex = 0;
  #keys = 0;

  constructor(options: ChaosOptions) {
    this.#options = options;
    this.#random = new Random(options.seed).fork('run');
    this.#leaseReads = this.#random.fork('leases').chance(0.5);
    this.#hasLargeValues = options.hasLargeValues ?? this.#random.fork('large values').chance(0.5);
  }

  async run(): Promise<ChaosReport> {
    const { folder, seed, durationMs, kinds, nodes, programs } = this.#options;
    const schedule = drawSchedule({ seed, durationMs, kinds });
    await writeFile(join(folder, 'schedule.json'), `${JSON.stringify(schedule, null, 1)}\n`);
    const tape = await TapeFile.create({
      path: join(folder, TAPE_NAME),
      title: `Chaos, seed ${seed}`,
      startedAt: performance.timeOrigin + this.#beganAt,
      nodeIds: Array.from({ length: nodes }, (_, at) => at + 1),
    });
    const incidents = new ChaosIncidents(tape);
    this.#onViolation = (violation) => tape.append([{ t: this.#now(), violation }]);
    const cluster = await ChaosCluster.start({
      nodes,
      leaseReads: this.#leaseReads,
      hasLargeValues: this.#hasLargeValues,
      entry: join(programs, 'engine-node.js'),
      folder,
      onItem: (item) => {
        tape.add(item);
        incidents.take(item);
        this.#coverage.add(item);
        this.#happened(item);
      },
      onUnexpectedEnd: (what) => this.#violated(what),
    });
    incidents.start(cluster.addresses);
    try {
      return await this.#onCluster(cluster, { tape, incidents }, schedule);
    } finally {
      incidents.close();
      await cluster.close();
      await tape.close();
    }
  }

  async #onCluster(
    cluster: ChaosCluster,
    { tape, incidents }: { tape: TapeFile; incidents: ChaosIncidents },
    schedule: ReturnType<typeof drawSchedule>,
  ): Promise<ChaosReport> {
    const history = new HistoryFile(tape);
    const nemesis = new Nemesis({
      cluster,
      schedule,
      now: this.#now,
      onTrouble: (message) => this.#violated(message),
      onFault: (mark) => {
        tape.append([faultLine(mark)]);
        if (mark.untilMs === null) this.#options.onFault?.(mark);
      },
    });
    const workload = this.#createWorkload(cluster, history, incidents);
    const { faultsMs, isQuiet } = await this.#runFaults(nemesis, workload);
    const healedAtMs = this.#now();
    await nemesis.heal();
    if (!isQuiet) {
      await this.#watchFor(AFTERMATH_MS, nemesis, 'after the faults');
      await workload.stop();
    }
    const convergedMs = await this.#converge(cluster, isQuiet ? healedAtMs : this.#now());
    this.#finalIndex = cluster.commitIndex;
    incidents.close();
    await this.#checkEverything(cluster, history, nemesis);
    this.#tally.finish();
    return this.#report({ nemesis, workload, faultsMs, isQuiet, convergedMs });
  }

  #createWorkload(cluster: ChaosCluster, history: HistoryFile, incidents: ChaosIncidents): ChaosWorkload {
    if (this.#hasLargeValues)
      this.#largeValues = new LargeValues(cluster.addresses, this.#random.fork('large client'));
    return new ChaosWorkload({
      largeValues: this.#largeValues,
      clients: this.#options.clients,
      addresses: cluster.addresses,
      random: this.#random.fork('workload'),
      tally: this.#tally,
      onWrite: incidents.onWrite,
      counters: this.#counters,
      history,
      now: this.#now,
      onViolation: (message) => this.#violated(message),
      onUndecided: (message) => void this.#undecided.push(message),
    });
  }

  /** Runs clients and faults together. For half of the seeds the clients stop before the faults are ended. */
  async #runFaults(
    nemesis: Nemesis,
    workload: ChaosWorkload,
  ): Promise<{ faultsMs: number; isQuiet: boolean }> {
    const { durationMs } = this.#options;
    const isQuiet = this.#random.fork('healing').chance(0.5);
    const beganAtMs = this.#now();
    workload.start((error) =>
      this.#violated(`a client failed: ${error instanceof Error ? error.stack : error}`),
    );
    // On a busy machine, a short run could otherwise end without a write to check.
    while (this.#tally.acknowledgedWrites === 0 && this.#now() - beganAtMs < MISSING_MS_MAX) await sleep(5);
    void nemesis.run();
    await this.#watchFor(durationMs, nemesis, 'faults');
    if (isQuiet) await workload.stop();
    return { faultsMs: this.#now() - beganAtMs, isQuiet };
  }

  /** Checks the run ten times a second. Ends early when something is wrong, or when the caller aborts the run. */
  async #watchFor(ms: number, nemesis: Nemesis, phase: string): Promise<void> {
    const { onProgress, signal } = this.#options;
    const endMs = this.#now() + ms;
    let lastMs = this.#now();
    let toldMs = 0;
    while (this.#now() < endMs && !this.#over.signal.aborted && signal?.aborted !== true) {
      await sleep(Math.min(TICK_MS, Math.max(1, endMs - this.#now())));
      const nowMs = this.#now();
      nemesis.watch();
      const { isMajorityWell } = nemesis.budget;
      this.#tally.watched(nowMs, { elapsedMs: Math.min(nowMs - lastMs, TICK_MS_MAX), isMajorityWell });
      lastMs = nowMs;
      if (this.#tally.missingMs > MISSING_MS_MAX) {
        this.#violated(`no write was acknowledged for ${MISSING_MS_MAX} ms although a majority was healthy`);
      }
      if (nowMs - toldMs < 1000) continue;
      toldMs = nowMs;
      const { total: operations, acknowledgedWrites } = this.#tally;
      const [faults, violations] = [nemesis.marks.length, this.#violations.length];
      const coverage = this.#coverage.counts;
      onProgress?.({ phase, atMs: nowMs, operations, acknowledgedWrites, faults, violations, coverage });
    }
  }

  async #converge(cluster: ChaosCluster, sinceMs: number): Promise<number | null> {
    const isWrong = this.#violations.length > 0;
    const deadlineMs = isWrong ? CONVERGENCE_MS_MAX_AFTER_VIOLATION : CONVERGENCE_MS_MAX;
    try {
      await cluster.untilAgreed(deadlineMs);
      return this.#now() - sinceMs;
    } catch (error) {
      this.#violated(error instanceof Error ? error.message : String(error));
      return null;
    }
  }

  async #checkEverything(cluster: ChaosCluster, history: HistoryFile, nemesis: Nemesis): Promise<void> {
    const { onProgress, programs } = this.#options;
    const progress = { atMs: this.#now(), operations: this.#tally.total, faults: 0, violations: 0 };
    const { acknowledgedWrites } = this.#tally;
    onProgress?.({ phase: 'checking', acknowledgedWrites, coverage: this.#coverage.counts, ...progress });
    try {
      const state = await finalState(cluster);
      const atMs = this.#now();
      for (const node of cluster.nodes) {
        const own = { name: `n${node.id}`, state: await staleScan(node.clientAddress) };
        const difference = compareStates({ name: 'the cluster', state }, own);
        if (difference !== null) this.#violated(difference);
      }
      await cluster.stop();
      const found = await findLostWrites(history, { state, atMs });
      this.#keys = found.keys;
      this.#lost = found.lost;
      for (const example of found.examples) this.#violated(`an acknowledged write is missing: ${example}`);
      if (found.undecided > 0)
        this.#undecided.push(`${found.undecided} generations were too complex to check`);
      for (const key of this.#largeValues?.lostKeys(state) ?? []) {
        this.#lost += 1;
        this.#violated(`an acknowledged write is missing: ${key} has another value`);
      }
      const counters = checkCounters(this.#counters, state);
      if (counters !== null) {
        this.#lost += 1;
        this.#violated(counters);
      }
    } catch (error) {
      this.#violated(
        `the final state could not be checked: ${error instanceof Error ? error.message : error}`,
      );
      await cluster.stop();
    }
    for (const node of cluster.nodes) {
      const wasDamaged = nemesis.marks.some(
        ({ kind, target }) => kind === 'corrupt' && target === `n${node.id}`,
      );
      const about = { wasDamaged, lastIndex: this.#finalIndex };
      const problem = await verifyLog(join(programs, 'cli.js'), node.folder, about);
      if (problem !== null) this.#violated(`the log of n${node.id} failed verification: ${problem}`);
    }
  }

  #violated(message: string): void {
    if (this.#violations.length === 0) this.#onViolation(message);
    if (this.#violations.length < REASONS_MAX) this.#violations.push(message);
    this.#over.abort();
  }

  #happened(item: ClusterItem): void {
    if (item.type !== 'event') return;
    const { nodeId, event } = item.event;
    const { type } = event;
    if (type === 'messages' || type === 'messageSent' || type === 'messageReceived') return;
    this.#events.set(type, (this.#events.get(type) ?? 0) + 1);
    if (type === 'leaderElected') this.#leaders.push({ node: nodeId, term: event.term, atMs: this.#now() });
  }

  #report(end: {
    nemesis: Nemesis;
    workload: ChaosWorkload;
    faultsMs: number;
    isQuiet: boolean;
    convergedMs: number | null;
  }): ChaosReport {
    const { seed, nodes, clients } = this.#options;
    const tally = this.#tally;
    const verdict =
      this.#violations.length > 0 ? 'violation' : this.#undecided.length > 0 ? 'undecided' : 'ok';
    return {
      seed,
      nodes,
      clients,
      faultsMs: end.faultsMs,
      totalMs: this.#now(),
      startedAt: new Date(performance.timeOrigin + this.#beganAt).toISOString(),
      verdict,
      reasons: [...this.#violations, ...this.#undecided],
      operations: [...tally.operations].map(([kind, counts]) => ({ kind, counts })),
      acknowledgedWrites: tally.acknowledgedWrites,
      lost: this.#lost,
      repeats: tally.repeats,
      keys: this.#keys,
      generations: end.workload.generations,
      marks: end.nemesis.marks,
      withheld: [...end.nemesis.withheld].map(([kind, count]) => ({ kind, count })),
      reigns: this.#leaders,
      events: [...this.#events].map(([type, count]) => ({ type, count })).sort((a, b) => b.count - a.count),
      seconds: tally.seconds,
      pauses: tally.pauses,
      longestPause: tally.longestPause,
      longestWellMs: tally.longestWellMs,
      convergedMs: end.convergedMs,
      isQuietHealing: end.isQuiet,
      hasLeaseReads: this.#leaseReads,
      hasLargeValues: this.#hasLargeValues,
      coverage: this.#coverage.counts,
      finalIndex: this.#finalIndex,
    };
  }
}

/** Reads all keys by a linearizable scan. */
async function finalState(cluster: ChaosCluster): Promise<Map<string, string>> {
  const client = createClient({ addresses: cluster.addresses, deadlineMs: 30_000 });
  try {
    const state = new Map<string, string>();
    for await (const { key, value } of client.scan({ limit: 5000 })) state.set(String(key), String(value));
    return state;
  } finally {
    client.close();
  }
}

function faultLine({ kind, target, fromMs, untilMs, detail }: FaultMark): object {
  const single = /^n(\d+)$/.exec(target)?.[1];
  const fault = { ...(single !== undefined && { n: single }), fault: kind, ...(detail !== '' && { detail }) };
  return untilMs === null ? { t: fromMs, ...fault } : { t: untilMs, ...fault, over: true };
}
