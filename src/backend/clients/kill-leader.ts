// The command "Kill leader": an ordinary kill with a writer that runs before and after it. Its result is the
// kill's incident. This file records only the progress, and removes the writer's keys. In a series, each
// round also restarts its victim and waits for the incident to end, so that every kill has its own result.

import { sleep } from '../../../engine/client/timer.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { lossIn } from '../../analysis/model/assessment.ts';
import {
  type ClusterView,
  type FailoverExperiment,
  type FailoverSeries,
  paceOf,
  timingOf,
} from '../../analysis/model/cluster-view.ts';
import { counted } from '../../analysis/model/counted.ts';
import { leaderOf } from '../../analysis/model/leader.ts';
import { votingSides } from '../../analysis/model/membership.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import { confirmationOf } from '../../shared/console/confirmation.ts';
import { killedNode, killLeaderRefusal, seriesRefusal } from '../../shared/failover-experiment.ts';
import { DEMO_RATE_PER_SECOND } from './demo-load.ts';
import { WriteChecker, type WriteCheckerClient } from './write-checker.ts';

const PREFIX = 'quorumlab:kill-the-leader:';
const FAILOVER_MS_MAX = 15_000;
/** With long election timeouts, the test waits for this many of them instead. */
const ELECTION_TIMEOUTS_MAX = 5;
const LOOK_INTERVAL_MS = 25;
/** After a stop without a majority, its keys are removed as soon as there is one again. */
const CLEANING_MS_MAX = 600_000;

interface KillLeaderOptions {
  /** How long the writer runs before the kill, and again after the failover. */
  writingMs: number;
  connect: () => WriteCheckerClient;
  view: () => ClusterView;
  kill: (nodeId: NodeId) => Promise<void>;
  restart: (nodeId: NodeId) => Promise<void>;
  /** Resolves when the incident's count includes the writes so far. */
  readBack: () => Promise<void>;
  onChange: (experiment: FailoverExperiment) => void;
  /** Receives a notice for the event log. */
  onRemark: (text: string) => void;
}

interface Run {
  client: WriteCheckerClient;
  writer: WriteChecker;
  stopping: AbortController;
  series: FailoverSeries | undefined;
  killedAt?: number;
  /** Null while the run only removes keys. */
  progress: { stage: 'writing' | 'electing' | 'checking'; victim: NodeId } | null;
}

export class KillLeader {
  readonly #options: KillLeaderOptions;
  #run: Run | null = null;
  #wasAbandoned = false;

  constructor(options: KillLeaderOptions) {
    this.#options = options;
  }

  /** Removes the keys of a run during which the app was closed. */
  clean(started: Promise<void>): void {
    void started.then(() => (this.#wasAbandoned ? undefined : cleanUp(this.#open(null))));
  }

  /** Throws if the leader cannot be killed now. */
  start(series?: FailoverSeries): void {
    if (this.#run?.progress) throw new Error('A failover test is already running.');
    const view = this.#options.view();
    const refusal = series && seriesRefusal(view);
    if (refusal) throw new Error(refusal);
    const victim = (series && killedNode(view)) ?? victimOf(view);
    const run = this.#open({ stage: 'writing', victim }, series);
    const end = (experiment: FailoverExperiment): void => {
      if (this.#run !== run) return;
      run.progress = null;
      this.#options.onChange(experiment);
      if (series && experiment.stage === 'stopped') this.#options.onRemark(experiment.why);
      void cleanUp(run);
    };
    const place = series ? `Stopped in round ${series.round} of ${series.rounds}. ` : '';
    (series ? this.#performRound(run, victim) : this.#perform(run))
      .then(() => {
        if (!series || series.round === series.rounds) return end({ stage: 'done' });
        run.stopping.signal.throwIfAborted();
        if (lossIn(this.#options.view().faultResult)) throw new Error('Acknowledged writes were lost.');
        run.progress = null;
        return this.start({ ...series, round: series.round + 1 });
      })
      .catch((error: Error) =>
        end({ stage: 'stopped', why: place + error.message, at: wallClockMs(), killedAt: run.killedAt }),
      );
  }

  /** Stops the writer. A node that was killed stays down. */
  stop(): void {
    this.#run?.stopping.abort(new Error('You stopped the test before it finished.'));
  }

  /** Call this before the cluster is closed or reset. No write is sent afterwards. */
  abandon(): void {
    this.stop();
    void this.#run?.writer.stop();
    this.#run?.client.close();
    this.#run = null;
    this.#wasAbandoned = true;
  }

  #open(progress: Run['progress'], series?: FailoverSeries): Run {
    this.abandon();
    const client = this.#options.connect();
    const writer = new WriteChecker({ client, prefix: PREFIX, ratePerSecond: DEMO_RATE_PER_SECOND });
    this.#run = { client, writer, progress, series, stopping: new AbortController() };
    return this.#run;
  }

  async #performRound(run: Run, victim: NodeId): Promise<void> {
    const { view } = this.#options;
    if (!hasRecovered(view())) await this.#recover(run, victim);
    run.progress = { stage: 'writing', victim: victimOf(view()) };
    await this.#recover(run, await this.#perform(run));
  }

  /** Restarts the victim unless the user has done so, and waits until the incident has its verdict. */
  async #recover(run: Run, victim: NodeId): Promise<void> {
    const { view, restart } = this.#options;
    run.progress = { stage: 'checking', victim };
    this.#report(run);
    const state = view().nodes.find(({ process }) => process.nodeId === victim)?.process.state;
    if (killedNode(view()) === victim && state !== 'starting' && state !== 'running') await restart(victim);
    await this.#until(run, () => hasRecovered(view()), 'The cluster did not recover within');
  }

  /** Returns the node that it has killed. */
  async #perform(run: Run): Promise<NodeId> {
    const { view, kill, readBack, onRemark } = this.#options;
    const { writer } = run;
    this.#report(run);
    await writer.removeKeys();
    await this.#write(run);
    const victim = victimOf(view());
    if (run.series) checkUnattendedKill(view());
    const lastId = view().failovers.at(-1)?.id ?? 0;
    run.progress = { stage: 'electing', victim };
    run.killedAt = wallClockMs();
    await kill(victim);
    await this.#until(run, () => view().failovers.some(({ id, gapMs }) => id > lastId && gapMs !== null));
    await this.#write(run);
    await writer.stop();
    run.progress = { stage: 'checking', victim };
    this.#report(run);
    // On etcd, the incident reads the keys themselves, so they are removed afterwards.
    await readBack();
    const { lost, committed } = await writer.readBack();
    // Another client can change these keys, so a difference is not a verdict.
    if (lost > 0) onRemark(`The failover test found ${counted(lost, 'key')} missing or changed.`);
    if (writer.unknown > 0)
      onRemark(
        `The failover test found ${committed} of ${counted(writer.unknown, 'timed-out write')} committed.`,
      );
    await writer.removeKeys();
    return victim;
  }

  /** Writes for `writingMs`, and until a write has been acknowledged. */
  async #write(run: Run): Promise<void> {
    const endsAt = performance.now() + this.#options.writingMs;
    const before = run.writer.acknowledged;
    run.stopping.signal.throwIfAborted();
    run.writer.start();
    await this.#until(run, () => performance.now() >= endsAt && run.writer.acknowledged > before);
  }

  /** Polls `isDone`. Rejects if the run is stopped, loses its quorum or times out. */
  async #until(
    run: Run,
    isDone: () => boolean,
    timeoutText = 'No write was acknowledged for',
  ): Promise<void> {
    const view = this.#options.view();
    const timeoutMs = timingOf(view).electionTimeoutMs[1] * (paceOf(view) ?? 1);
    const limitMs = Math.max(FAILOVER_MS_MAX, ELECTION_TIMEOUTS_MAX * timeoutMs);
    const endsAt = performance.now() + limitMs;
    while (performance.now() <= endsAt) {
      this.#report(run);
      if (isDone()) return;
      const short = votingSides(this.#options.view()).find(({ up, needed }) => up < needed);
      if (short)
        throw new Error(`Only ${short.up} of ${short.voters.length} nodes were up, which is not a quorum.`);
      await sleep(LOOK_INTERVAL_MS);
    }
    throw new Error(`${timeoutText} ${limitMs / 1000} s.`);
  }

  #report({ stopping, progress, series, writer }: Run): void {
    stopping.signal.throwIfAborted();
    if (progress !== null)
      this.#options.onChange({
        ...progress,
        ...(series && { series }),
        ...writer.route.report(paceOf(this.#options.view())),
        acknowledged: writer.acknowledged,
      });
  }
}

async function cleanUp({ writer, client }: Run): Promise<void> {
  await writer.stop();
  await writer.removeKeys(CLEANING_MS_MAX).catch(() => undefined);
  client.close();
}

function hasRecovered({ faultResult: incident }: ClusterView): boolean {
  return incident === undefined || (incident.endedAt !== null && incident.verdict.loss.kind !== 'pending');
}

/** Throws if the kill would need a confirmation, or would share its result with another fault. */
function checkUnattendedKill(view: ClusterView): void {
  const warning = confirmationOf({ type: 'killLeader' }, view);
  const reason = warning ? [warning.description, ...warning.details].join(' ') : seriesRefusal(view);
  if (reason !== null || view.faultResult?.endedAt === null)
    throw new Error(reason ?? 'The cluster has not recovered from another fault. Choose Heal all first.');
}

function victimOf(view: ClusterView): NodeId {
  const leader = leaderOf(view);
  const refusal = killLeaderRefusal(view);
  if (leader === null || refusal !== null) throw new Error(`No node was killed. ${refusal}`);
  return leader.process.nodeId;
}
