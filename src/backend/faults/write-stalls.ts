// Measures outages: the periods in which the app's clients attempted writes and the cluster could not commit. It combines
// the gaps of the failover stopwatch with stalls in which the leader stayed, such as those caused by hung disks.
import {
  type ClusterView,
  FAILOVERS_MAX,
  type FailoverGap,
  outagesOf,
  paceOf,
} from '../../analysis/model/cluster-view.ts';
import { type Outage, STALL_MS_MIN, type WriteAvailability } from '../../analysis/model/fault-result.ts';
import { leaderOf } from '../../analysis/model/leader.ts';
import { needsRepair, quorumState } from '../../analysis/model/quorum.ts';

/** `failed`: the cluster could not commit the write. `dropped`: it ended otherwise, for example because it was invalid. */
export type WriteStage = 'sent' | 'acknowledged' | 'failed' | 'dropped';

type View = Pick<ClusterView, 'nodes' | 'failovers' | 'step'>;

export class WriteStalls {
  /** The result of the last `update`, oldest first. */
  outages: readonly Outage[] = [];
  #stalls: Outage[] = [];
  /** By ID, whether a write was attempted during a failover. An open failover without an attempt is absent. */
  #attempts = new Map<number, boolean>();
  #pending = 0;
  #lastAttemptAt = 0;
  /** The time since which writes have waited without any acknowledgement. */
  #waitingSince = 0;
  #stalledSince: number | null = null;
  #hasFailed = false;
  /** Whether the cluster has been able to commit, or has needed Repair. The time before that is not an outage. */
  #hasStarted = false;
  /** The longest wait for an acknowledgement in this incident; null before the first. */
  longestMs: number | null = null;

  take(stage: WriteStage, at: number): void {
    if (stage === 'sent' && this.#pending === 0 && !this.#hasFailed) this.#waitingSince = at;
    // A write to the previous cluster can end after a reset.
    this.#pending = Math.max(0, this.#pending + (stage === 'sent' ? 1 : -1));
    this.#lastAttemptAt = at;
    this.#hasFailed ||= stage === 'failed';
    if (stage !== 'acknowledged') return;
    this.longestMs = Math.max(this.longestMs ?? 0, at - this.#waitingSince);
    this.#endWait(at);
  }

  update(view: View, now: number): void {
    const stallMs = STALL_MS_MIN * (paceOf(view) ?? 1);
    this.#hasStarted ||= needsRepair(view);
    if (view.step !== undefined) this.#endWait(now);
    else if (canCommit(view, this.#hasFailed)) {
      if (!this.#hasStarted || this.#stalledSince !== null || this.#hasFailed) this.#endWait(now);
      this.#hasStarted = true;
    } else if (this.#hasStarted) {
      const isWaiting = this.#pending > 0 && now - this.#waitingSince >= stallMs;
      if (isWaiting || this.#hasFailed) this.#stalledSince ??= this.#waitingSince;
    }
    const gaps = outagesOf({ failovers: view.failovers.filter((gap) => this.#wasAttempted(gap, now)) });
    const open = this.#stalledSince === null ? [] : [{ from: this.#stalledSince, to: null }];
    // The stopwatch is more precise, so its gap replaces a stall that covers about the same period.
    const stalls = [...this.#stalls, ...open].filter(
      ({ from, to }) =>
        !gaps.some((gap) => gap.from - stallMs <= from && (to ?? now) <= (gap.to ?? now) + stallMs),
    );
    this.outages = merge([...gaps, ...stalls]).slice(-FAILOVERS_MAX);
  }

  /** Summarizes the outages of the incident that began at `startedAt`. */
  measure({ failovers }: View, startedAt: number): WriteAvailability {
    const isDuring = ({ to }: Outage): boolean => to === null || to > startedAt;
    const [outages, gaps] = [this.outages.filter(isDuring), outagesOf({ failovers }).filter(isDuring)];
    const periods = merge([...outages, ...gaps]);
    const totalMs = totalMsOf(periods);
    const open = periods.find(({ to }) => to === null);
    const isIdle = outages.length === 0;
    if (open !== undefined)
      return { kind: 'unavailable', since: open.from, earlierMs: totalMs, ...(isIdle && { isIdle }) };
    const isBound = totalMs > totalMsOf(outages);
    if (!isIdle) return { kind: 'gap', count: periods.length, totalMs, ...(isBound && { isBound }) };
    if (gaps.length > 0) return { kind: 'noWrites', leaderlessMs: totalMs };
    if (this.longestMs === null) return { kind: 'noWrites' };
    return { kind: 'noGap', longestMs: Math.ceil(this.longestMs) };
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
    if (this.#stalledSince !== null)
      this.#stalls = [...this.#stalls, { from: this.#stalledSince, to: at }].slice(-FAILOVERS_MAX);
    this.#stalledSince = null;
    this.#waitingSince = at;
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
  return leaderOf(view) !== null && quorumState({ nodes }).obstacle === null;
}

function totalMsOf(periods: readonly Outage[]): number {
  return periods.reduce((sum, { from, to }) => sum + ((to ?? from) - from), 0);
}

function merge(periods: readonly Outage[]): Outage[] {
  const merged: Outage[] = [];
  for (const { from, to } of periods.toSorted((a, b) => a.from - b.from)) {
    const last = merged.at(-1);
    if (last === undefined || (last.to !== null && last.to < from)) merged.push({ from, to });
    else last.to = last.to === null || to === null ? null : Math.max(last.to, to);
  }
  return merged;
}
