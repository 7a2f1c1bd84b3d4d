// Produces `faultResult`, `outages` and `dataLoss` of the cluster view. It follows each incident and reads the acknowledged
// writes back after each change. It never writes to the cluster, and it runs no timer unless writes or a read-back are pending.
import type { ClusterBatch, ClusterItem, ClusterView } from '../../analysis/model/cluster-view.ts';
import type { DataLoss, FaultAction, FaultResult, WriteLoss } from '../../analysis/model/fault-result.ts';
import { withCourse } from '../../analysis/model/incident-course.ts';
import { leaderOf } from '../../analysis/model/leader.ts';
import { quorumState } from '../../analysis/model/quorum.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import type { StateMarker } from '../state-marker.ts';
import { hasBegun, incidentStartOf, startOf, unnoticedMs } from './active-faults.ts';
import { CommitMark, lacks } from './commit-mark.ts';
import { type FaultOutcome, Incident } from './incident.ts';
import { LossStore } from './stored-loss.ts';
import { WaitTimer } from './wait-timer.ts';
import type { AcknowledgedWrite, EntryReader, LossCheck, LossCount } from './write-ledger.ts';
import { type WriteStage, WriteStalls } from './write-stalls.ts';

/** The delay of a read-back after a change, so that one read-back covers the events that belong together. */
const SETTLE_MS = 300;
/** The interval of read-backs while an incident lasts and writes continue, and of retries. */
const RECHECK_MS = 2000;

/** An incident is followed this long after its end, because a fault can be used up before the node reacts to it. */
const LINGER_MS = 2000;

export interface FaultTrackerOptions {
  /** False for a sandbox. */
  isEnabled: boolean;
  view: () => ClusterView;
  now: () => number;
  /** Completes a linearizable read, and returns a reader for the log of the leader that served it. */
  confirmLeader: () => Promise<EntryReader>;
  marker: StateMarker;
  createLedger: () => LossCheck;
  record: (item: ClusterItem) => void;
}

interface Current {
  id: number;
  incident: Incident;
  loss: WriteLoss;
  hasLostEntries?: true;
  /** The last count that showed a loss. */
  worst: LossCount;
  /** The revision that `loss` describes. */
  checkedRevision: number;
  /** The last revision with a new fault or without a leader. A count from before it may no longer hold. */
  riskRevision: number;
  /** The revision in which the last read-back failed, or null if it succeeded. */
  failedRevision: number | null;
  checking: Promise<void> | null;
  /** Whether the incident has ended and has its verdict. */
  isComplete: boolean;
}

export class FaultTracker {
  readonly #options: FaultTrackerOptions;
  readonly #store: LossStore;
  #ledger: LossCheck;
  #stalls = new WriteStalls();
  readonly #waitTimer = new WaitTimer({
    now: () => this.#options.now(),
    onTick: () => this.#watchWrites(),
    onSuspension: (period) => this.#stalls.exclude(period),
  });
  #commits = new CommitMark();
  /** Null while no incident is being followed. */
  #current: Current | null = null;
  #incidents = 0;
  #items: ClusterItem[] = [];
  #timer: { handle: ReturnType<typeof setTimeout>; delayMs: number } | null = null;

  constructor(options: FaultTrackerOptions) {
    this.#options = options;
    this.#store = new LossStore(options.marker);
    this.#ledger = options.createLedger();
  }

  /** Call this for each write that was acknowledged to one of the app's clients. */
  acknowledged(write: AcknowledgedWrite): void {
    this.#ledger.add(write);
  }

  /** Call this when one of the app's clients sends a write, and when the write ends. */
  attempted(stage: WriteStage, latencyMs?: number): void {
    if (!this.#options.isEnabled) return;
    this.#stalls.take(stage, this.#waitTimer.now(), latencyMs);
    this.#waitTimer.start();
    if (stage === 'failed' && this.#stalls.outages.at(-1)?.to !== null) this.#update();
  }

  #watchWrites(): boolean {
    const now = this.#waitTimer.now();
    if (this.#stalls.isOverdue(now)) this.#update();
    return this.#stalls.isWriting(now);
  }

  /** Reads back now, and returns the incident's count. `keys` is the result of a writer that has read its own keys. */
  async verify(keys: LossCount): Promise<LossCount> {
    const current = this.#current;
    if (current === null) return keys;
    await current.checking;
    if (keys.lost > 0) this.#count(current, keys);
    await this.#check(current);
    const { acknowledged, lost } = current.loss.kind === 'checked' ? current.loss : keys;
    return { acknowledged, lost };
  }

  /** Call this when Repair has discarded the entries after `lastIndex`. Its snapshot hides that from a read-back. */
  truncated(lastIndex: number): void {
    this.#update();
    this.#ledger.truncated?.(lastIndex);
    if (this.#current !== null) this.#current.checkedRevision = -1;
    const index = this.#commits.entry?.index ?? 0;
    if (index <= lastIndex) return;
    this.#commits.entry = null;
    if (this.#current !== null) this.#current.hasLostEntries = true;
    this.#reportLoss({ finding: `entry ${index} was committed, but Repair could not restore it` });
  }

  /** Removes the data loss from the view, and the result of an incident that has ended. */
  dismiss(): void {
    this.#update();
    if (this.#options.view().dataLoss) this.#options.record({ type: 'dataLoss', dataLoss: null });
    if (this.#current?.isComplete) this.close();
    if (this.#current === null) this.#show(null);
  }

  /** Call this as the fault is being injected or observed. If `outcome` rejects, the fault was refused and is not reported. */
  inject(action: FaultAction, outcome: Promise<FaultOutcome>): void {
    const { view, now, isEnabled } = this.#options;
    if (!isEnabled || isScripted(view())) return;
    this.#update();
    if (this.#current?.isComplete) this.close();
    const at = startOf(action, view(), now());
    const startedAt = incidentStartOf(view(), at);
    const missed = this.#current === null && (action.observed || startedAt < at) ? view().feed : [];
    const current = this.#current ?? this.#open(startedAt);
    const { incident } = current;
    // The nodes may have reacted before the fault was observed.
    for (const item of missed) if (item.source === 'node' && item.at >= startedAt) incident.takeEvent(item);
    // An incident that still waits for its verdict continues.
    incident.endedAt = null;
    const tracked = incident.begin(action, view(), at);
    const settle = (learned: FaultOutcome | null): void => {
      this.#update();
      if (this.#current !== current) return;
      if (learned === null) incident.withdraw(tracked);
      else incident.applied(tracked, learned, now());
      if (learned !== null) current.riskRevision = incident.revision;
      if (incident.isEmpty) this.close();
      if (incident.isEmpty && view().faultResult?.id === current.id) this.#show(null);
      this.#update();
    };
    if (hasBegun(tracked)) this.#update();
    outcome.then(settle, () => settle(null));
  }

  take({ items }: ClusterBatch): void {
    if (!this.#options.isEnabled) return;
    this.#items.push(...items);
    // A result that is added while the recorder delivers a batch could overtake that batch.
    queueMicrotask(() => this.#update());
  }

  /** Call this before the app stops its nodes, which the next launch must not take for a fault. */
  finishSaving(): void {
    this.#store.close(this.#options.view(), this.#commits.entry);
  }

  restore(): void {
    const stored = this.#store.read();
    if (stored?.clusterId !== this.#options.view().clusterId) return;
    this.#commits.entry = stored.committed;
    if (stored.dataLoss) this.#options.record({ type: 'dataLoss', dataLoss: stored.dataLoss });
  }

  /** Ends the incident before a change of timing, so that the restart does not count toward its result. */
  interrupt(): void {
    this.#update();
    this.close();
    this.#show(null);
  }

  /** Call this before the cluster is reset. */
  forget(): void {
    this.close();
    this.#show(null);
    this.#items = [];
    this.#ledger = this.#options.createLedger();
    this.#stalls = new WriteStalls();
    this.#commits = new CommitMark();
  }

  #open(startedAt: number): Current {
    this.#ledger.open?.();
    this.#stalls.beginIncident();
    this.#current = {
      id: ++this.#incidents,
      incident: new Incident(this.#options.view(), startedAt),
      worst: { acknowledged: 0, lost: 0 },
      loss: { kind: 'pending', reason: 'checking' },
      checkedRevision: -1,
      riskRevision: 0,
      failedRevision: null,
      checking: null,
      isComplete: false,
    };
    return this.#current;
  }

  /** Stops following the incident. Its last result stays in the view. */
  close(): void {
    clearTimeout(this.#timer?.handle);
    this.#timer = null;
    this.#current = null;
    this.#ledger.close();
  }

  #update(): void {
    if (!this.#options.isEnabled) return;
    const [view, now] = [this.#options.view(), this.#waitTimer.now()];
    for (const item of this.#items.splice(0)) this.#takeItem(item, view);
    this.#stalls.update(view, now);
    if (isScripted(view)) {
      this.close();
      this.#show(null);
    } else if (this.#current !== null) this.#follow(this.#current, view, now);
    const settled = this.#ledger.settle?.();
    if (settled) this.#addLoss(settled);
    const { outages } = this.#stalls;
    if (!sameJson(outages, view.outages)) this.#options.record({ type: 'outages', outages });
    this.#store.update(this.#options.view(), this.#commits.entry, now);
  }

  #takeItem(item: ClusterItem, view: ClusterView): void {
    this.#current?.incident.take(item, view);
    const finding = this.#commits.take(item);
    if (finding !== null) {
      if (this.#current !== null) this.#current.hasLostEntries = true;
      this.#reportLoss({ finding });
      if (item.type === 'status')
        this.#ledger.markLost?.((write) => write.at < item.status.at && lacks(item.status, write));
    }
    if (item.type !== 'event' || item.event.event.type !== 'leaderElected') return;
    const { term, firstIndex } = item.event.event;
    const { at } = item.event;
    if (firstIndex === undefined) return;
    this.#ledger.elected?.({ term, firstIndex, at });
    if (term < this.#commits.term) return;
    // The leader's own entries replace everything from `firstIndex` on. After a loss, its term may be a repeated one.
    this.#ledger.markLost?.(
      (write) => write.index >= firstIndex && (write.term < term || (finding !== null && write.at < at)),
    );
  }

  #follow(current: Current, view: ClusterView, now: number): void {
    const { id, incident, hasLostEntries } = current;
    incident.update(view, now);
    const availability = this.#stalls.measure(view, incident.startedAt);
    if (!canRead(view)) current.riskRevision = incident.revision;
    const loss = this.#lossOf(current, view);
    const described = incident.describe(view);
    if (described.faults.length === 0) return;
    if (availability.kind === 'noWrites' && availability.leaderlessMs !== undefined)
      availability.leaderlessMs += unnoticedMs(described.faults, view);
    const verdict = { availability, loss, ...(hasLostEntries && { hasLostEntries }) };
    this.#show(withCourse({ id, ...described, verdict }, { ...view, outages: this.#stalls.outages }));
    const isChecked = this.#ledger.isEmpty || current.checkedRevision === incident.revision;
    current.isComplete = incident.endedAt !== null && isChecked && availability.kind !== 'unavailable';
    if (current.isComplete) {
      if (now - (incident.endedAt ?? now) >= LINGER_MS) this.close();
    } else if (!isChecked)
      this.#checkIn(current, current.failedRevision === incident.revision ? RECHECK_MS : SETTLE_MS);
    else if (this.#ledger.hasUnchecked) this.#checkIn(current, RECHECK_MS);
  }

  #lossOf(
    { incident, loss, checkedRevision, riskRevision, failedRevision }: Current,
    view: ClusterView,
  ): WriteLoss {
    if (this.#ledger.isEmpty) return { kind: 'notChecked', reason: 'noWrites' };
    // A count stays visible while it is checked again, unless it is 0 and writes may have been lost since.
    if (loss.kind === 'checked' && (checkedRevision >= riskRevision || loss.lost > 0)) return loss;
    if (!canRead(view)) return { kind: 'pending', reason: 'noQuorum' };
    if (failedRevision === incident.revision) return { kind: 'notChecked', reason: 'readFailed' };
    return checkedRevision === incident.revision ? loss : { kind: 'pending', reason: 'checking' };
  }

  #checkIn(current: Current, delayMs: number): void {
    if (current.checking !== null || (this.#timer !== null && this.#timer.delayMs <= delayMs)) return;
    if (!canRead(this.#options.view())) return;
    clearTimeout(this.#timer?.handle);
    this.#timer = { delayMs, handle: setTimeout(() => void this.#check(current), delayMs) };
  }

  #check(current: Current): Promise<void> {
    clearTimeout(this.#timer?.handle);
    this.#timer = null;
    current.checking ??= this.#readBack(current).then(() => {
      current.checking = null;
      if (this.#current === current) this.#update();
    });
    return current.checking;
  }

  async #readBack(current: Current): Promise<void> {
    const { revision } = current.incident;
    const { view, confirmLeader } = this.#options;
    // Without a leader nothing is decided: Repair can restore a write that no running node has.
    if (!canRead(view())) return;
    const counts = await this.#ledger.readBack(confirmLeader).catch(() => null);
    if (this.#current !== current) return;
    const isCounted = counts !== null && counts.acknowledged > 0;
    current.failedRevision = counts === null ? revision : null;
    current.checkedRevision = counts === null ? -1 : revision;
    if (isCounted) this.#count(current, counts);
    else if (counts !== null) current.loss = { kind: 'notChecked', reason: 'noWrites' };
  }

  #count(current: Current, { acknowledged, lost }: LossCount): void {
    const { worst } = current;
    if (lost > worst.lost) {
      current.worst = { acknowledged, lost };
      this.#addLoss(current.worst, worst);
    }
    const counts = current.worst.lost > 0 ? current.worst : { acknowledged, lost };
    current.loss = { kind: 'checked', ...counts, at: this.#options.now() };
  }

  /** Adds a loss to those that the user has not dismissed. `reported` is the part of it that was added before. */
  #addLoss(count: LossCount, reported: LossCount = { acknowledged: 0, lost: 0 }): void {
    const shown = this.#options.view().dataLoss?.writes ?? reported;
    const acknowledged = shown.acknowledged + count.acknowledged - reported.acknowledged;
    this.#reportLoss({ writes: { acknowledged, lost: shown.lost + count.lost - reported.lost } });
  }

  #reportLoss(found: Partial<DataLoss>): void {
    const { view, now, record } = this.#options;
    record({
      type: 'dataLoss',
      dataLoss: { writes: null, finding: null, ...view().dataLoss, ...found, at: now() },
    });
  }

  #show(faultResult: FaultResult | null): void {
    const { view, record } = this.#options;
    if (!sameJson(faultResult, view().faultResult ?? null)) record({ type: 'faultResult', faultResult });
  }
}

/** Lessons and step mode explain their faults themselves, and a read would disturb step mode. */
function isScripted({ lesson, step }: ClusterView): boolean {
  return lesson !== null || step !== undefined;
}

/** A read during a failover can block all reads of etcd 3.4 for seconds. */
function canRead(view: ClusterView): boolean {
  const isMajorityUp = quorumState(view).obstacle?.kind !== 'down';
  return leaderOf(view) !== null && isMajorityUp && view.failovers.at(-1)?.gapMs !== null;
}
