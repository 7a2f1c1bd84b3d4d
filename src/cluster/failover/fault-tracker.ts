// Connects the incident reducer to the cluster: it passes the reports on, and performs the requests. It never writes to the
// cluster, and it runs no timer unless writes, a failover or a read-back are pending.
import { type Timer, unref } from '../../../engine/client/timer.ts';
import type { CommitMark } from '../../analysis/incident/commit-mark.ts';
import { IncidentReducer } from '../../analysis/incident/reducer.ts';
import type { ProbeReply, Report, Request, TimerName } from '../../analysis/incident/reports.ts';
import type { Ledger, LossCount, ReadBack } from '../../analysis/incident/write-ledger.ts';
import type { ClusterItem, ClusterView } from '../../analysis/model/cluster-view.ts';
import { momentOf } from '../../analysis/model/recording-line.ts';

/** These events are frequent, and do not change a result. */
const ROUTINE_EVENTS: readonly string[] = [
  'messages',
  'messageSent',
  'messageReceived',
  'electionStarted',
  'voteCast',
  'leaderChanged',
  'peerConnected',
  'peerDisconnected',
];

export interface FaultTrackerOptions {
  /** False for a sandbox. */
  isEnabled: boolean;
  /** Whether a sandbox is repeating its moves. */
  isReplaying?: () => boolean;
  view: () => ClusterView;
  now: () => number;
  /** These two are absent if the writes are not read back. */
  createLedger?: () => Ledger;
  readBack?: (readBack: ReadBack) => Promise<LossCount[]>;
  /** Rejects unless the cluster serves a linearizable read within the deadline. */
  probe?: (deadlineMs: number, lostTerm: number) => Promise<ProbeReply>;
  record: (item: ClusterItem) => void;
  /** Receives the state that the next launch needs, after each view. */
  store?: (view: ClusterView, committed: CommitMark['entry']) => void;
}

/** Returns the time at which a replay shows a node's report, which follows its last status and every change of a process. */
function reportTimeOf(item: ClusterItem | undefined, { nodes, at }: ClusterView): number | undefined {
  if (item?.type !== 'event' && item?.type !== 'status') return undefined;
  const { nodeId } = item.type === 'event' ? item.event : item.status;
  const statusAt = nodes.find(({ process }) => process.nodeId === nodeId)?.status?.at ?? 0;
  return Math.max(momentOf(item, at), statusAt, ...nodes.map(({ process }) => process.at));
}

export class FaultTracker {
  /** The number of writes that have been acknowledged to the app's clients, also in a sandbox. */
  acknowledgedWrites = 0;
  readonly #options: FaultTrackerOptions;
  readonly #reducer: IncidentReducer;
  readonly #timers = new Map<TimerName, Timer>();
  #reading: Promise<void> | undefined;
  #isClosed: boolean;

  constructor(options: FaultTrackerOptions) {
    this.#options = options;
    this.#isClosed = !options.isEnabled;
    this.#reducer = new IncidentReducer(options.view(), options.createLedger);
  }

  /** Passes a report without updating the view, which would flush the recorder's batch for every write. */
  step(report: Report, reportedAt?: number): void {
    if (report.type === 'acknowledged' && !this.#options.isReplaying?.()) this.acknowledgedWrites += 1;
    if (this.#isClosed) return;
    const requests = this.#reducer.step(report, this.#options.now());
    // Any other request can lead to the next step, whose items must not come first.
    for (const { item } of requests.filter((request) => request.type === 'record'))
      this.#options.record(item.type === 'faultResult' && reportedAt ? { ...item, reportedAt } : item);
    for (const request of requests) if (request.type !== 'record') this.#perform(request);
  }

  /** Passes a report after the current view. */
  report(report?: Report): void {
    if (this.#isClosed) return;
    this.review(this.#options.view(), []);
    if (report === undefined) return;
    this.step(report);
    this.#options.store?.(this.#options.view(), this.#reducer.commits.entry);
  }

  /** Returns whether the item needs a review of its own, so that a replay can show the result at the item's time. */
  isDecisive(item: ClusterItem): boolean {
    if (item.type === 'failover') return !this.#isClosed;
    if (!this.#reducer.isFollowing) return false;
    if (item.type === 'event') return !ROUTINE_EVENTS.includes(item.event.event.type);
    return item.type === 'status' || item.type === 'process';
  }

  /** Takes the items that have just been applied to `view`. The items that it records belong to their batch. */
  review(view: ClusterView, items: readonly ClusterItem[]): void {
    if (this.#isClosed) return;
    const last = items.at(-1);
    this.step(
      { type: 'view', view, items },
      last && this.isDecisive(last) ? reportTimeOf(last, view) : undefined,
    );
    this.#options.store?.(this.#options.view(), this.#reducer.commits.entry);
  }

  /** Reads the incident's writes back now, unless the cluster has no leader. */
  async readBack(): Promise<void> {
    await this.#reading;
    this.report({ type: 'verify' });
    await this.#reading;
  }

  /** Call this before the cluster is reset. */
  forget(): void {
    // The reports so far belong to the old cluster.
    this.report();
    this.step({ type: 'reset' });
  }

  close(): void {
    this.#isClosed = true;
    for (const timer of this.#timers.values()) clearTimeout(timer);
  }

  #perform(request: Exclude<Request, { type: 'record' }>): void {
    if (request.type === 'view') this.report();
    else if (request.type === 'timer') {
      const { name, delayMs } = request;
      const fire = (): void => this[name === 'readBack' ? 'report' : 'step']({ type: 'timer', name });
      clearTimeout(this.#timers.get(name));
      this.#timers.set(name, unref(setTimeout(fire, delayMs)));
    } else if (request.type === 'probe') {
      const probed = (reply: ProbeReply): void => this.step({ type: 'probed', ...reply });
      // Most probes fail, and the reducer requests the next one by its timer.
      this.#options.probe?.(request.deadlineMs, request.lostTerm).then(probed, () => undefined);
    } else {
      const end = (counts: LossCount[] | null): void =>
        this.report({ type: 'readBack', incidentId: request.incidentId, counts });
      this.#reading = this.#options.readBack?.(request.readBack).then(end, () => end(null));
    }
  }
}
