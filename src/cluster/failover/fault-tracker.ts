// Connects the incident reducer to the cluster: it passes the reports on, and performs the requests. It never writes to the
// cluster, and it runs no timer unless writes, a failover or a read-back are pending.
import { type Timer, unref } from '../../../engine/client/timer.ts';
import type { CommitMark } from '../../analysis/incident/commit-mark.ts';
import { IncidentReducer } from '../../analysis/incident/reducer.ts';
import type {
  FaultOutcome,
  ProbeReply,
  Report,
  Request,
  TimerName,
} from '../../analysis/incident/reports.ts';
import type { Ledger, LossCount, ReadBack } from '../../analysis/incident/write-ledger.ts';
import type { ClusterBatch, ClusterItem, ClusterView } from '../../analysis/model/cluster-view.ts';
import type { FaultAction } from '../../analysis/model/fault-result.ts';

/** `isRemoved` returns whether a command has removed the disk fault. */
export type Injection = FaultOutcome & { isRemoved?: () => boolean };

export interface FaultTrackerOptions {
  /** False for a sandbox. */
  isEnabled: boolean;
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

export class FaultTracker {
  readonly #options: FaultTrackerOptions;
  readonly #reducer: IncidentReducer;
  readonly #timers = new Map<TimerName, Timer>();
  readonly #removals = new Map<number, () => boolean>();
  #faults = 0;
  #items: ClusterItem[] = [];
  #reading: Promise<void> | undefined;
  #isClosed: boolean;

  constructor(options: FaultTrackerOptions) {
    this.#options = options;
    this.#isClosed = !options.isEnabled;
    this.#reducer = new IncidentReducer(options.view(), options.createLedger);
  }

  /** Passes a report without updating the view, which would flush the recorder's batch for every write. */
  step(report: Report): void {
    if (this.#isClosed) return;
    for (const request of this.#reducer.step(report, this.#options.now())) this.#perform(request);
  }

  /** Passes a report after the current view. */
  report(report?: Report): void {
    if (this.#isClosed) return;
    const { view, store } = this.#options;
    for (const [faultId, isRemoved] of this.#removals)
      if (isRemoved() && this.#removals.delete(faultId)) this.step({ type: 'removed', faultId });
    this.step({ type: 'view', view: view(), items: this.#items.splice(0) });
    if (report) this.step(report);
    store?.(view(), this.#reducer.commits.entry);
  }

  take({ items }: Pick<ClusterBatch, 'items'>): void {
    if (this.#isClosed) return;
    this.#items.push(...items);
    // A result that is added while the recorder delivers a batch could overtake that batch.
    queueMicrotask(() => this.report());
  }

  /** Call this as the fault is being injected or observed. `injection` rejects if the fault is rejected. */
  inject(action: FaultAction, injection: Promise<Injection>): void {
    const faultId = ++this.#faults;
    this.report({ type: 'fault', faultId, action });
    const settle = (outcome: Injection | null): void => {
      this.report({ type: 'injected', faultId, outcome });
      if (outcome?.isRemoved && !this.#isClosed) this.#removals.set(faultId, outcome.isRemoved);
    };
    injection.then(settle, () => settle(null));
  }

  /** Reads the incident's writes back now, unless the cluster has no leader. */
  async readBack(): Promise<void> {
    await this.#reading;
    this.report({ type: 'verify' });
    await this.#reading;
  }

  /** Call this before the cluster is reset. */
  forget(): void {
    this.#items = [];
    this.#removals.clear();
    this.step({ type: 'reset' });
  }

  close(): void {
    this.#isClosed = true;
    for (const timer of this.#timers.values()) clearTimeout(timer);
  }

  #perform(request: Request): void {
    if (request.type === 'record') this.#options.record(request.item);
    else if (request.type === 'view') this.report();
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
