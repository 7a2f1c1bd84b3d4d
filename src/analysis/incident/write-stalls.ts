// Measures outages: the periods in which the app's clients attempted writes and none was acknowledged. It combines the
// gaps of the failovers with the waits of the writes. A known obstacle can only make a shorter wait count too.
import { durationsOf } from '../../../engine/protocol/control/durations.ts';
import {
  type ClusterView,
  FAILOVERS_MAX,
  type FailoverGap,
  outagesOf,
  paceOf,
} from '../model/cluster-view.ts';
import { type Outage, outageMsMin, STALL_MS_MIN, type WriteAvailability } from '../model/fault-result.ts';
import { leaderOf } from '../model/leader.ts';
import { needsRepair, quorumState } from '../model/quorum.ts';
import type { WriteAttempt } from './reports.ts';

type View = Pick<ClusterView, 'nodes' | 'failovers' | 'step'>;

interface Period {
  from: number;
  to: number;
}

/** Waits repeat if they differ by less than this factor. A write that just misses an fsync waits for two. */
const REPEAT_FACTOR = 2.5;

export class WriteStalls {
  /** The result of the last `update`, oldest first. */
  outages: readonly Outage[] = [];
  #stalls: Outage[] = [];
  /** By ID, whether a write was attempted during a failover. An open failover without an attempt is absent. */
  #attempts = new Map<number, boolean>();
  #pending = 0;
  #lastAttemptAt = 0;
  /** The time since which writes have waited without any acknowledgement; null if none waits. */
  #waitingSince: number | null = null;
  #isStalled = false;
  #hasFailed = false;
  /** Whether the cluster had no leader or no quorum at some time during this wait. */
  #wasBlocked = false;
  /** The start of the current time without a quorum or an acknowledgement; null if the cluster has a quorum. */
  #quorumLostAt: number | null = null;
  /** The periods without a quorum in this incident, whether or not a client wrote. */
  #quorumless: Period[] = [];
  /** The last long wait that succeeded, unless a fast write has followed it. */
  #slowWait: Period | null = null;
  /** The periods in which the app itself did not run. */
  #suspensions: Period[] = [];
  #outageMs = outageMsMin(1);
  /** A wait of this length is an outage if the cluster is known to be blocked. */
  #stallMs = STALL_MS_MIN;
  /** Whether the cluster has been able to commit, or has needed Repair. The time before that is not an outage. */
  #hasStarted = false;
  /** True until the first acknowledgement, fault or loss of the leader. Until then, a long wait alone is no outage. */
  #isWarmingUp = true;
  /** The longest wait for an acknowledgement in this incident; null before the first. */
  #longestMs: number | null = null;
  /** The longest wait in this incident that was not part of an outage. */
  #slowestMs = 0;

  get waitingSince(): number | null {
    return this.#waitingSince;
  }

  /** Adopts the outages of a view that another reducer has followed. */
  continueFrom({ outages = [] }: Pick<ClusterView, 'outages'>): void {
    this.#stalls = outages.filter(({ to }) => to !== null);
  }

  beginIncident(): void {
    this.#isWarmingUp = false;
    this.#longestMs = null;
    this.#slowestMs = 0;
    this.#quorumless = [];
  }

  /** `latencyMs` is the time since an acknowledged write was sent. */
  take(stage: WriteAttempt['stage'], at: number, latencyMs = 0): void {
    // A write to the previous cluster can end after a reset.
    this.#pending = Math.max(0, this.#pending + (stage === 'sent' ? 1 : -1));
    this.#lastAttemptAt = at;
    this.#hasFailed ||= stage === 'failed' || stage === 'unknown';
    if (stage === 'sent') this.#waitingSince ??= at;
    else if (stage === 'acknowledged')
      this.#acknowledge(at, this.#runningMs({ from: at - latencyMs, to: at }));
    else if (this.#pending === 0 && !this.#hasFailed && !this.#isStalled) this.#endWait(at);
  }

  exclude(suspension: Period): void {
    this.#suspensions = [...this.#suspensions, suspension].slice(-FAILOVERS_MAX);
  }

  /** Returns whether a write is pending, or a client may be between two attempts. */
  isWriting(now: number): boolean {
    return this.#pending > 0 || now - this.#lastAttemptAt < STALL_MS_MIN;
  }

  /** Returns whether a write that has reached this stage may begin or end an outage. */
  mayChangeWith(stage: WriteAttempt['stage']): boolean {
    return this.outages.at(-1)?.to === null
      ? stage === 'acknowledged'
      : stage === 'failed' || stage === 'unknown';
  }

  /** Returns whether the current wait is an outage that `update` has yet to report. */
  isOverdue(now: number): boolean {
    if (this.#isWarmingUp && !this.#hasFailed) return false;
    const slowMs = this.#slowWait === null || this.#hasFailed ? 0 : this.#runningMs(this.#slowWait);
    return !this.#isStalled && this.#waitedMs(now) >= Math.max(this.#outageMs, REPEAT_FACTOR * slowMs);
  }

  update(view: View, now: number): void {
    const isBlocked = !canCommit(view, this.#hasFailed);
    this.#outageMs = outageMsMin(paceOf(view));
    this.#stallMs = Math.min(this.#outageMs, STALL_MS_MIN * (paceOf(view) ?? 1));
    if (this.#hasStarted && isBlocked && quorumState(view).obstacle !== null) this.#quorumLostAt ??= now;
    else this.#regainQuorum(now);
    if (view.step !== undefined || !this.#hasStarted) this.#endWait(now);
    else if (this.#waitingSince !== null) {
      const waitedMs = this.#waitedMs(now);
      this.#wasBlocked ||= isBlocked;
      this.#isStalled ||=
        this.isOverdue(now) || (isBlocked && (this.#hasFailed || waitedMs >= this.#stallMs));
      if (waitedMs >= STALL_MS_MIN) this.#longestMs = Math.max(this.#longestMs ?? 0, waitedMs);
      // Without a waiting write, only the state of the cluster can end an outage.
      if (!isBlocked && !this.isWriting(now)) this.#endWait(this.#wasBlocked ? now : this.#lastAttemptAt);
    }
    if (this.#hasStarted && isBlocked) this.#isWarmingUp = false;
    this.#hasStarted ||= !isBlocked || needsRepair(view);
    const gaps = outagesOf({ failovers: view.failovers.filter((gap) => this.#wasAttempted(gap, now)) });
    const open = this.#isStalled ? [{ from: this.#waitingSince ?? now, to: null }] : [];
    // The gap of a failover is more precise, so it replaces a stall that covers about the same period.
    const marginMs = STALL_MS_MIN + durationsOf({ pace: paceOf(view) ?? 1 }).roundTripMs;
    const stalls = [...this.#stalls, ...open].filter(
      ({ from, to }) =>
        !gaps.some((gap) => gap.from - marginMs <= from && (to ?? now) <= (gap.to ?? now) + marginMs),
    );
    this.outages = this.#whileRunning(merge([...gaps, ...stalls])).slice(-FAILOVERS_MAX);
  }

  /** Summarizes the outages of the incident that began at `startedAt`. */
  measure({ failovers }: View, startedAt: number): WriteAvailability {
    const isDuring = ({ to }: Outage): boolean => to === null || to >= startedAt;
    const [outages, gaps] = [this.outages.filter(isDuring), outagesOf({ failovers }).filter(isDuring)];
    const measured = merge([...outages, ...this.#whileRunning(gaps)]);
    const unmeasured = this.#whileRunning(this.#quorumless).filter(
      ({ from, to }) => !measured.some((other) => other.from <= (to ?? from) && from <= (other.to ?? from)),
    );
    const periods = [...measured, ...unmeasured];
    const totalMs = totalMsOf(periods);
    const open = periods.find(({ to }) => to === null);
    const isIdle = outages.length === 0;
    const slow = !isIdle && this.#slowestMs >= this.#outageMs && { slowMs: Math.ceil(this.#slowestMs) };
    if (open !== undefined)
      return {
        kind: 'unavailable',
        since: open.from,
        earlierMs: totalMs,
        ...(isIdle && { isIdle }),
        ...slow,
      };
    const isBound = totalMs > totalMsOf(outages);
    if (!isIdle) return { kind: 'gap', count: periods.length, totalMs, ...(isBound && { isBound }), ...slow };
    const isSlow = (this.#longestMs ?? 0) >= this.#outageMs;
    if (unmeasured.length > 0 && !isSlow)
      return { kind: 'noWrites', leaderlessMs: totalMs, hasLostQuorum: true };
    if (gaps.length > 0 && !isSlow) return { kind: 'noWrites', leaderlessMs: totalMs };
    const wasTried = this.#lastAttemptAt >= startedAt;
    if (this.#longestMs === null) return { kind: 'noWrites', ...(wasTried && { wasTried }) };
    return { kind: 'noGap', longestMs: Math.ceil(this.#longestMs), ...(isSlow && { isSlow }) };
  }

  /** A client that writes steadily measures a short loss of the quorum itself. */
  #regainQuorum(to: number): void {
    const from = this.#quorumLostAt ?? to;
    this.#quorumLostAt = null;
    if (to - from > (from - this.#lastAttemptAt < this.#stallMs ? this.#stallMs : 0))
      this.#quorumless = [...this.#quorumless, { from, to }].slice(-FAILOVERS_MAX);
  }

  #acknowledge(at: number, latencyMs: number): void {
    this.#regainQuorum(at);
    const wait = { from: this.#waitingSince ?? at, to: at };
    const waitedMs = this.#runningMs(wait);
    this.#longestMs = Math.max(this.#longestMs ?? 0, waitedMs, latencyMs);
    if (this.#hasStarted && !this.#isWarmingUp && waitedMs >= this.#outageMs) {
      const previous = this.#slowWait;
      const ratio = previous === null ? 0 : waitedMs / this.#runningMs(previous);
      this.#slowWait = this.#hasFailed || this.#wasBlocked ? null : wait;
      this.#isStalled = this.#slowWait === null || ratio >= REPEAT_FACTOR || ratio <= 1 / REPEAT_FACTOR;
      // The first of several slow writes looks like an outage until the second succeeds.
      if (!this.#isStalled && previous !== null) {
        this.#stalls = this.#stalls.filter(({ from }) => from !== previous.from);
        this.#slowestMs = Math.max(this.#slowestMs, waitedMs, this.#runningMs(previous));
      }
    } else if (latencyMs < this.#outageMs / 2) this.#slowWait = null;
    this.#isWarmingUp = false;
    this.#endWait(at);
    // Concurrent writes can each be slow although their acknowledgements follow each other closely.
    const isAfterStalls = at - latencyMs >= (this.#stalls.at(-1)?.to ?? 0);
    if (isAfterStalls) this.#slowestMs = Math.max(this.#slowestMs, latencyMs);
  }

  #waitedMs(now: number): number {
    return this.#runningMs({
      from: this.#waitingSince ?? now,
      to: this.#pending > 0 ? now : this.#lastAttemptAt,
    });
  }

  #runningMs(period: Period): number {
    const overlapping = this.#suspensions.filter(({ to }) => to > period.from);
    return totalMsOf(overlapping.reduce(subtract, [period]));
  }

  #whileRunning(periods: readonly Outage[]): readonly Outage[] {
    return this.#suspensions.reduce(subtract, periods);
  }

  #wasAttempted({ id, lastAcknowledgedAt, gapMs, measuredFrom }: FailoverGap, now: number): boolean {
    const isAttempted =
      this.#attempts.get(id) ?? (this.#pending > 0 || this.#lastAttemptAt > lastAcknowledgedAt);
    // A failover can fit between two writes of a steady client, so the decision waits for its next write.
    const graceMs = measuredFrom === 'acknowledgement' ? STALL_MS_MIN : 0;
    const isDecided = gapMs !== null && now >= lastAcknowledgedAt + graceMs;
    if (isAttempted || isDecided) this.#attempts.set(id, isAttempted);
    this.#attempts.delete(id - FAILOVERS_MAX);
    return isAttempted;
  }

  #endWait(at: number): void {
    if (this.#isStalled)
      this.#stalls = [...this.#stalls, { from: this.#waitingSince ?? at, to: at }].slice(-FAILOVERS_MAX);
    this.#waitingSince = this.#pending > 0 ? at : null;
    this.#isStalled = false;
    this.#wasBlocked = false;
    this.#hasFailed = false;
  }
}

/** A slow disk also raises the alarm `diskHung`. It causes only latency until a write fails. */
function canCommit(view: View, hasFailed: boolean): boolean {
  const nodes = view.nodes.map((node) => {
    const { status, disk } = node;
    if (hasFailed) return { ...node, disk: disk.filter(({ effect }) => effect.kind !== 'delay') };
    if (status === null || disk.some(({ effect }) => effect.kind === 'hang')) return node;
    return { ...node, status: { ...status, alarms: status.alarms.filter((alarm) => alarm !== 'diskHung') } };
  });
  const leaderId = leaderOf(view)?.process.nodeId;
  const { obstacle, withoutMajority } = quorumState({ nodes });
  return leaderId !== undefined && obstacle === null && !withoutMajority.includes(leaderId);
}

function totalMsOf(periods: readonly Outage[]): number {
  return periods.reduce((sum, { from, to }) => sum + ((to ?? from) - from), 0);
}

function subtract(periods: readonly Outage[], hole: Period): readonly Outage[] {
  return periods.flatMap(({ from, to }) => [
    ...(from < hole.from ? [{ from, to: Math.min(to ?? hole.from, hole.from) }] : []),
    ...(to === null || to > hole.to ? [{ from: Math.max(from, hole.to), to }] : []),
  ]);
}

function merge(periods: readonly Outage[]): Outage[] {
  const merged: Outage[] = [];
  for (const { from, to } of periods.toSorted((a, b) => a.from - b.from)) {
    const last = merged.at(-1);
    // Periods that only touch are separated by an acknowledgement.
    if (last === undefined || (last.to !== null && last.to <= from && last.from < from))
      merged.push({ from, to });
    else last.to = last.to === null || to === null ? null : Math.max(last.to, to);
  }
  return merged;
}
