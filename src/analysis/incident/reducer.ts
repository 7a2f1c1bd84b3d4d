// Computes `faultResult`, `failovers`, `outages` and `dataLoss` of the cluster view. Like the Raft core, it does no I/O and
// reads no clock: each report advances its state, and returns the items to record, the reads to perform and the timers to set.
import { type Action, type ActionRequest, isFaultAction, isObserved } from '../model/action.ts';
import type { ClusterItem, ClusterView } from '../model/cluster-view.ts';
import { type DataLoss, type FaultResult, type FaultVerdict, withLostKeys } from '../model/fault-result.ts';
import { leaderOf } from '../model/leader.ts';
import { quorumState } from '../model/quorum.ts';
import { sameJson } from '../reducer/reduce.ts';
import { hasBegun, incidentStartOf, startOf } from './active-faults.ts';
import { CommitMark, lacks } from './commit-mark.ts';
import { conclude } from './conclusion.ts';
import { Failovers } from './failovers.ts';
import { Incident } from './incident.ts';
import { LossCheck } from './loss-check.ts';
import type { Report, Request } from './reports.ts';
import { type Ledger, type LossCount, WriteLedger } from './write-ledger.ts';
import { WriteStalls } from './write-stalls.ts';

/** An incident is followed this long after its end, because a fault can be used up before the node reacts to it. */
export const LINGER_MS = 2000;
/** The interval of the timer that runs while writes wait, because a stalled cluster may report nothing. */
const TICK_MS = 200;
/** A longer time without a report, while that timer runs, shows that the app itself was suspended. */
const SUSPENSION_MS_MIN = 700;

interface Current {
  id: number;
  incident: Incident;
  check: LossCheck;
  /** The incident began with a failover that no fault explains. */
  isFailover: boolean;
  hasLostEntries?: true;
  /** The number of acknowledged writes when its last fault ended. Undefined while a fault lasts. */
  exposed?: number | undefined;
  /** Whether the incident has ended and has its verdict. */
  isComplete: boolean;
  /** The user dismissed its loss before it was complete. */
  isDismissed?: boolean;
}

export class IncidentReducer {
  commits = new CommitMark();
  readonly #createLedger: (() => Ledger) | undefined;
  #ledger: Ledger;
  #stalls = new WriteStalls();
  readonly #failovers = new Failovers(
    () => ({ now: this.#now, view: this.#view, waitingSince: this.#stalls.waitingSince }),
    (request) => this.#requests.push(request),
  );
  /** Null while no incident is being followed. */
  #current: Current | null = null;
  #incidents = 0;
  /** The writes that were acknowledged since the launch or the last reset. */
  #acknowledged = 0;
  #lastFailoverId = 0;
  /** The last reported view, with the items that this reducer has recorded since. */
  #view: ClusterView;
  #now = 0;
  #isTicking = false;
  #hasRestored = false;
  #requests: Request[] = [];

  /** Continues from the failovers and outages of `view`. Without `createLedger`, no write is read back. */
  constructor(view: ClusterView, createLedger?: () => Ledger) {
    this.#view = view;
    this.#createLedger = createLedger;
    this.#ledger = createLedger?.() ?? new WriteLedger();
    this.#failovers.continueFrom(view);
    this.#stalls.continueFrom(view);
    this.#lastFailoverId = view.failovers.at(-1)?.id ?? 0;
  }

  /** Whether each report of a node can change the result. */
  get isFollowing(): boolean {
    return this.#current !== null;
  }

  step(report: Report, now: number): Request[] {
    if (this.#isTicking && now - this.#now >= SUSPENSION_MS_MIN)
      this.#stalls.exclude({ from: this.#now, to: now });
    this.#now = now;
    this.#take(report);
    return this.#requests.splice(0);
  }

  #take(report: Report): void {
    const current = this.#current;
    switch (report.type) {
      case 'acknowledged':
        this.#acknowledged += 1;
        this.#ledger.add(report.write);
        if (report.write.isRestore) this.#hasRestored = true;
        return;
      case 'attempt':
        this.#failovers.takeAttempt(report);
        this.#stalls.take(report.stage, this.#now, report.latencyMs);
        if (!this.#isTicking) this.#tick();
        if (this.#stalls.mayChangeWith(report.stage)) this.#requests.push({ type: 'view' });
        return;
      case 'event':
        this.#failovers.takeEvent(report.event);
        return;
      case 'process':
        this.#failovers.takeProcess(report.process);
        return;
      case 'probed':
        this.#failovers.takeProbe(report);
        return;
      case 'timer':
        if (report.name === 'writes') this.#tick();
        else if (report.name === 'probe') this.#failovers.probe();
        else if (current?.check.isScheduled) this.#readBack();
        return;
      case 'view':
        this.#takeView(report.view, report.items);
        break;
      case 'action':
        if (!this.#takeAction(report.action)) return;
        break;
      case 'truncated':
        this.#truncate(report.lastIndex);
        break;
      case 'verify':
        this.#readBack();
        break;
      case 'readBack':
        if (current?.id === report.incidentId) this.#addLoss(current.check.end(report.counts, this.#now));
        break;
      case 'restored':
        this.commits.entry = report.committed;
        if (report.dataLoss) this.#recordLoss(report.dataLoss);
        return;
      default:
        if (report.type === 'interrupt') this.#failovers.expectRestart();
        this.#clear(report.type);
        return;
    }
    this.#update();
  }

  #takeView(view: ClusterView, items: readonly ClusterItem[]): void {
    const hasLessonChanged = (view.lesson === null) !== (this.#view.lesson === null);
    this.#view = view;
    this.#failovers.takeView();
    // A lesson does not share its results with the user's own faults.
    if (hasLessonChanged) this.#clear('interrupt');
    for (const item of items) this.#takeItem(item);
    const failover = view.failovers.at(-1);
    if (failover === undefined || failover.id === this.#lastFailoverId) return;
    this.#lastFailoverId = failover.id;
    // A fault explains every failover of its incident. Any other failover has a result of its own.
    if (this.#current?.isFailover === false) return;
    this.#begin({ kind: 'failover', nodeIds: [failover.fromLeader] });
    this.#current?.check.noteRisk();
  }

  #tick(): void {
    this.#failovers.recordWrites();
    if (this.#stalls.isOverdue(this.#now)) this.#requests.push({ type: 'view' });
    this.#isTicking = this.#stalls.isWriting(this.#now);
    if (this.#isTicking) this.#requests.push({ type: 'timer', name: 'writes', delayMs: TICK_MS });
  }

  #clear(reason: 'dismiss' | 'interrupt' | 'reset'): void {
    if (reason === 'dismiss' && this.#view.dataLoss) {
      this.#recordLoss(null);
      if (this.#current !== null) this.#current.isDismissed = true;
    }
    if (reason === 'dismiss' && this.#current?.isComplete === false) return;
    this.#close();
    this.#show(null);
    if (reason !== 'reset') return;
    this.#ledger = this.#createLedger?.() ?? new WriteLedger();
    this.#acknowledged = 0;
    this.#hasRestored = false;
    this.#stalls = new WriteStalls();
    this.#failovers.reset();
    this.commits = new CommitMark();
  }

  /** Returns whether the action has changed the result. */
  #takeAction(action: Action): boolean {
    if (!isFaultAction(action)) return false;
    const { id, at: _at, leaderId: _leaderId, ends: _ends, outcome, ...request } = action;
    if (outcome !== 'running') return this.#settle(action);
    this.#failovers.takeFault(request);
    return this.#begin(request, id);
  }

  /** Returns whether the fault is already part of the result. */
  #begin(action: ActionRequest, actionId?: number): boolean {
    const view = this.#view;
    if (view.step !== undefined) return false;
    if (this.#current?.isComplete) this.#close();
    // An incomplete result must not stay in the view, because the fault that replaces it can be rejected.
    else if (this.#current?.isFailover) this.#clear('interrupt');
    const at = startOf(action, view, this.#now);
    if (this.#current === null) {
      const isFailover = action.kind === 'failover';
      const incident = new Incident(view, incidentStartOf(view, at), !isFailover && view.lesson === null);
      // The nodes may have reacted before the fault was observed.
      for (const item of isObserved(action) || isFailover || incident.startedAt < at ? view.feed : [])
        if (item.source === 'node' && item.at >= incident.startedAt) incident.takeEvent(item);
      this.#ledger.open?.();
      this.#stalls.beginIncident();
      const check = new LossCheck(this.#ledger, incident);
      this.#current = { id: ++this.#incidents, incident, check, isFailover, isComplete: false };
    }
    this.#current.isDismissed = false;
    this.#current.exposed = undefined;
    return this.#current.incident.begin(action, actionId, view, at).some(hasBegun);
  }

  /** Returns whether the action belongs to the incident. */
  #settle(action: Action): boolean {
    if (!this.#current?.incident.settle(action, this.#now)) return false;
    const { id, incident, check } = this.#current;
    if (incident.has(action)) check.noteRisk();
    if (!incident.isEmpty) return true;
    this.#close();
    if (this.#view.faultResult?.id === id) this.#show(null);
    return true;
  }

  /** Stops following the incident. Its last result stays in the view. */
  #close(): void {
    this.#current = null;
    this.#ledger.close();
  }

  #takeItem(item: ClusterItem): void {
    this.#current?.incident.take(item, this.#view);
    const finding = this.commits.take(item);
    if (finding !== null) {
      this.#loseEntry(finding);
      if (item.type === 'status')
        this.#ledger.markLost?.((write) => write.at < item.status.at && lacks(item.status, write));
    }
    if (item.type !== 'event' || item.event.event.type !== 'leaderElected') return;
    const { term, firstIndex } = item.event.event;
    const { at } = item.event;
    if (firstIndex === undefined) return;
    this.#ledger.elected?.({ term, firstIndex, at });
    if (term < this.commits.term) return;
    // The leader's own entries replace everything from `firstIndex` on. After a loss, its term may be a repeated one.
    this.#ledger.markLost?.(
      (write) => write.index >= firstIndex && (write.term < term || (finding !== null && write.at < at)),
    );
  }

  #truncate(lastIndex: number): void {
    this.#ledger.truncated?.(lastIndex);
    this.#current?.check.invalidate();
    const index = this.commits.entry?.index ?? 0;
    if (index <= lastIndex) return;
    this.commits.entry = null;
    this.#loseEntry(`entry ${index} was committed, but Repair could not restore it`);
  }

  #update(): void {
    this.#stalls.update(this.#view, this.#now);
    const { outages } = this.#stalls;
    if (!sameJson(outages, this.#view.outages)) this.#record({ type: 'outages', outages }, { outages });
    // Step mode explains its faults itself, and a read-back would disturb it.
    if (this.#view.step !== undefined) this.#clear('interrupt');
    else if (this.#current !== null) this.#follow(this.#current);
    this.#addLoss(this.#ledger.settle?.());
  }

  #follow(current: Current): void {
    const { id, incident, check, hasLostEntries } = current;
    const view = this.#view;
    const isReadable = canRead(view);
    incident.update(view, this.#now);
    if (!isReadable) check.noteRisk();
    const described = incident.describe();
    if (described.faults.length === 0) return;
    const availability = this.#stalls.measure(view, incident.startedAt);
    const verdict: FaultVerdict = {
      availability,
      loss: this.#createLedger ? check.verdict(isReadable) : { kind: 'notChecked', reason: 'notRecorded' },
      ...(hasLostEntries && { hasLostEntries }),
    };
    const isOver = described.faults.every(({ endedAt }) => endedAt !== null);
    current.exposed = isOver ? (current.exposed ?? this.#acknowledged) : undefined;
    const verification = incident.endedAt === null ? undefined : check.verification(current.exposed ?? 0);
    this.#show(conclude({ id, ...described, verdict, ...(verification && { verification }) }, view));
    current.isComplete = incident.endedAt !== null && check.isCurrent && availability.kind !== 'unavailable';
    if (current.isComplete) {
      if (current.isDismissed && !view.dataLoss) this.#clear('dismiss');
      else if (this.#now - (incident.endedAt ?? this.#now) >= LINGER_MS) this.#close();
      return;
    }
    const delayMs = isReadable ? check.schedule() : null;
    if (delayMs !== null) this.#requests.push({ type: 'timer', name: 'readBack', delayMs });
  }

  #readBack(): void {
    const current = this.#current;
    const readBack = current?.check.begin(canRead(this.#view), this.#acknowledged);
    if (current && readBack) this.#requests.push({ type: 'readBack', incidentId: current.id, readBack });
  }

  #loseEntry(finding: string): void {
    if (this.#current !== null) this.#current.hasLostEntries = true;
    this.#recordLoss({ writes: null, ...this.#view.dataLoss, finding, at: this.#now });
  }

  /** Adds newly found losses to those that the user has not dismissed. */
  #addLoss(found: LossCount | null | undefined): void {
    if (!found) return;
    const { writes: shown, finding = null, keys = [], isAfterRestore } = this.#view.dataLoss ?? {};
    const lost = (shown?.lost ?? 0) + found.lost;
    const writes = { lost, acknowledged: Math.max(lost, (shown?.acknowledged ?? 0) + found.acknowledged) };
    this.#recordLoss({
      at: this.#now,
      writes,
      finding,
      keys: withLostKeys(keys, found.keys ?? []),
      ...((isAfterRestore || this.#hasRestored) && { isAfterRestore: true }),
    });
  }

  #recordLoss(dataLoss: DataLoss | null): void {
    this.#record({ type: 'dataLoss', dataLoss }, { dataLoss: dataLoss ?? undefined });
  }

  #show(faultResult: FaultResult | null): void {
    if (!sameJson(faultResult, this.#view.faultResult ?? null))
      this.#record({ type: 'faultResult', faultResult }, { faultResult: faultResult ?? undefined });
  }

  #record(item: ClusterItem, changes: Partial<ClusterView>): void {
    this.#view = { ...this.#view, ...changes };
    this.#requests.push({ type: 'record', item });
  }
}

/** A read during a failover can block all reads of etcd 3.4 for seconds. */
function canRead(view: ClusterView): boolean {
  const isMajorityUp = quorumState(view).obstacle?.kind !== 'down';
  return leaderOf(view) !== null && isMajorityUp && view.failovers.at(-1)?.gapMs !== null;
}
