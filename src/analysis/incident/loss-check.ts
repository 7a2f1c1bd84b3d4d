// Decides when an incident's acknowledged writes are read back, and whether the last count still holds.
import type { Verification, WriteLoss } from '../model/fault-result.ts';
import type { Ledger, LossCount, ReadBack } from './write-ledger.ts';

/** The delay of a read-back after a change, so that one read-back covers the events that belong together. */
const SETTLE_MS = 300;
/** The interval of read-backs while an incident lasts and writes continue, and of retries. */
const RECHECK_MS = 2000;

export class LossCheck {
  readonly #ledger: Ledger;
  readonly #incident: { readonly revision: number };
  #loss: WriteLoss = { kind: 'pending', reason: 'checking' };
  /** The last count that showed a loss. */
  #worst: LossCount = { acknowledged: 0, lost: 0 };
  /** The incident's revision that `#loss` describes. */
  #checkedRevision = -1;
  /** The last revision with a new fault or without a leader. A count from before it may no longer hold. */
  #riskRevision = 0;
  /** The revision in which the last read-back failed, or null if it succeeded. */
  #failedRevision: number | null = null;
  /** The revision in which the read-back in progress began, or null. */
  #readingRevision: number | null = null;
  /** The delay of the timer that is set. */
  #delayMs = Infinity;
  /** The number of acknowledged writes when the latest read-back began. */
  #acknowledgedAtRead = 0;
  /** Those of them that the last successful read-back did not check. */
  #unread = Infinity;

  constructor(ledger: Ledger, incident: { readonly revision: number }) {
    this.#ledger = ledger;
    this.#incident = incident;
  }

  get isCurrent(): boolean {
    return this.#ledger.isEmpty || this.#checkedRevision === this.#incident.revision;
  }

  get isScheduled(): boolean {
    return this.#delayMs < Infinity;
  }

  noteRisk(): void {
    this.#riskRevision = this.#incident.revision;
  }

  invalidate(): void {
    this.#checkedRevision = -1;
  }

  verdict(canRead: boolean): WriteLoss {
    const loss = this.#loss;
    if (this.#ledger.isEmpty) return { kind: 'notChecked', reason: 'noWrites' };
    // A count stays visible while it is checked again, unless it is 0 and writes may have been lost since.
    if (loss.kind === 'checked' && (this.#checkedRevision >= this.#riskRevision || loss.lost > 0))
      return loss;
    if (!canRead) return { kind: 'pending', reason: 'noQuorum' };
    if (this.#failedRevision === this.#incident.revision) return { kind: 'notChecked', reason: 'readFailed' };
    return this.isCurrent ? loss : { kind: 'pending', reason: 'checking' };
  }

  /** Returns how many of the first `exposed` writes were read back after the incident's last change, or undefined until then. */
  verification(exposed: number): Verification | undefined {
    return this.isCurrent ? { exposed, readBack: Math.max(0, exposed - this.#unread) } : undefined;
  }

  /** Returns the delay of the next read-back, or null if none is needed or a timer is already set. */
  schedule(): number | null {
    if (this.#readingRevision !== null || (this.isCurrent && !this.#ledger.hasUnchecked)) return null;
    const delayMs =
      this.isCurrent || this.#failedRevision === this.#incident.revision ? RECHECK_MS : SETTLE_MS;
    if (this.#delayMs <= delayMs) return null;
    this.#delayMs = delayMs;
    return delayMs;
  }

  /** Without a leader nothing is read, because Repair can restore a write that no running node has. */
  begin(canRead: boolean, acknowledged: number): ReadBack | null {
    this.#delayMs = Infinity;
    if (!canRead || this.#readingRevision !== null) return null;
    this.#readingRevision = this.#incident.revision;
    this.#acknowledgedAtRead = acknowledged;
    return this.#ledger.beginReadBack();
  }

  /** Takes the result of a read-back, or null if it failed. Returns the loss that no earlier count has included. */
  end(counts: readonly LossCount[] | null, now: number): LossCount | null {
    const revision = this.#readingRevision ?? -1;
    this.#readingRevision = null;
    this.#failedRevision = counts === null ? revision : null;
    this.#checkedRevision = counts === null ? -1 : revision;
    if (counts === null) return null;
    const read = counts.reduce((sum, { acknowledged, earlier = 0 }) => sum + acknowledged - earlier, 0);
    this.#unread = this.#acknowledgedAtRead - read;
    const count = this.#ledger.endReadBack(counts);
    if (count.acknowledged === 0) {
      this.#loss = { kind: 'notChecked', reason: 'noEvidence' };
      return null;
    }
    const before = this.#worst;
    if (count.lost > before.lost) this.#worst = count;
    const { acknowledged, lost } = this.#worst.lost > 0 ? this.#worst : count;
    const { recentMax } = this.#ledger;
    this.#loss = { kind: 'checked', acknowledged, lost, at: now, ...(recentMax && { recentMax }) };
    if (this.#worst === before) return null;
    return { ...count, acknowledged: acknowledged - before.acknowledged, lost: lost - before.lost };
  }
}
