// Counts the writes that were waiting while clients could not write. They are answered shortly after the gap has ended. Only
// then it is known how many there were, and for how long they had waited.

import type { Timer } from '../../../engine/client/timer.ts';
import type { FailoverGap } from '../../analysis/model/cluster-view.ts';

/** Most writes that were waiting are answered within this time after the end of the gap. Later ones are told afterwards. */
const COUNTED_MS = 300;
/** A write that takes less has not waited for a leader. */
const WAITED_MS_MIN = 20;
/** A request that was given up after so long has waited for the cluster, and one that follows it so soon goes on waiting. */
const IN_VAIN_MS = 1000;
const RECENT_MAX = 1000;

export type Undone = 'unknown' | 'failed';

/** A time in which one request after the other has waited in vain. */
interface Stall {
  since: number;
  until: number;
}

interface Ended {
  at: number;
  /** The last acknowledgement before the gap, however long before. */
  lastWriteAt: number;
  /** As it was reported; null while its cause is awaited. */
  gap: FailoverGap | null;
  /** When the first of them was sent. */
  waitingSince: number;
  stall: Stall | null;
  done: number;
}

export class WaitingWrites {
  readonly #report: (gap: FailoverGap) => void;
  #ended: Ended | null = null;
  #stall: Stall | null = null;
  #beganAt = 0;
  /** Since the gap began. */
  #undone = { unknown: 0, failed: 0 };
  /** When the last of them came: a client may hear of a leader's end before the panel does. */
  readonly #recent: { at: number; outcome: Undone }[] = [];
  /** Set while there is something to tell. */
  #timer: Timer | undefined;

  constructor(report: (gap: FailoverGap) => void) {
    this.#report = report;
  }

  /** All times in milliseconds since 1970. */
  gapBegins(since: number): void {
    this.#tell();
    this.#ended = null;
    this.#beganAt = since;
    this.#undone = { unknown: 0, failed: 0 };
    for (const { at, outcome } of this.#recent) if (at >= since) this.#undone[outcome] += 1;
  }

  gapEnds(at: number, lastWriteAt: number): void {
    this.#tell();
    this.#ended = { at, lastWriteAt, gap: null, waitingSince: at, done: 0, stall: this.#stall };
    this.#stall = null;
    this.#tellSoon();
  }

  reported(gap: FailoverGap): void {
    if (this.#ended !== null) this.#ended.gap = gap;
  }

  acknowledged({ startedAt, at }: { startedAt: number; at: number }): void {
    const ended = this.#ended;
    if (ended === null || startedAt >= ended.at || at - startedAt < WAITED_MS_MIN) return;
    ended.done += 1;
    ended.waitingSince = Math.min(ended.waitingSince, startedAt);
    this.#tellSoon();
  }

  /** A write has an unknown outcome, or a request has failed. One that was sent to a paused leader learns that long after the gap. */
  unanswered({ startedAt, at }: { startedAt: number; at: number }, outcome: Undone): void {
    if (this.#recent.push({ at, outcome }) > 2 * RECENT_MAX) this.#recent.splice(0, RECENT_MAX);
    const goesOn = this.#stall !== null && startedAt <= this.#stall.until + IN_VAIN_MS;
    // Only a write begins it: a read may have failed at one node alone.
    if (at - startedAt >= IN_VAIN_MS && (goesOn || outcome === 'unknown')) {
      this.#stall = { since: Math.min(startedAt, (goesOn && this.#stall?.since) || startedAt), until: at };
    }
    if (this.#ended !== null && startedAt >= this.#ended.at) return;
    this.#undone[outcome] += 1;
    if (this.#ended !== null) this.#tellSoon();
  }

  forget(): void {
    this.#ended = null;
    this.#stall = null;
    this.#tell();
  }

  #tellSoon(): void {
    this.#timer ??= setTimeout(() => this.#tell(), COUNTED_MS);
  }

  #tell(): void {
    if (this.#timer === undefined) return;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const ended = this.#ended;
    if (ended === null || ended.gap === null) return;
    const { gap, at, lastWriteAt, waitingSince, stall, done } = ended;
    // A write may have been waiting before the loss of the leader was known, and others before it.
    const isStalled = stall !== null && Math.min(waitingSince, this.#beganAt) <= stall.until + IN_VAIN_MS;
    const from = Math.max(lastWriteAt, Math.min(waitingSince, isStalled ? stall.since : at));
    const undone = { ...this.#undone };
    for (const each of this.#recent) if (from < each.at && each.at < this.#beganAt) undone[each.outcome] += 1;
    const { unknown, failed } = undone;
    if (done + unknown + failed === 0) return;
    const writes = { done, unknown, ...(failed > 0 && { failed }) };
    if (gap.measuredFrom === 'acknowledgement' || from >= gap.lastAcknowledgedAt) {
      this.#report({ ...gap, writes });
      return;
    }
    this.#report({
      ...gap,
      writes,
      measuredFrom: 'acknowledgement',
      lastAcknowledgedAt: from,
      gapMs: at - from,
    });
  }
}
