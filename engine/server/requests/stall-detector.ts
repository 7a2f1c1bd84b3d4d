// Tells a cluster that is only busy from one that has stopped. While entries are applied, a waiting request has others before
// it, and its turn will come. While they only reach some disks, perhaps no majority of them, it waits a few times as long as
// it may. When nothing moves, it waits no longer than that. [L7]
import type { Raft } from '../../raft/raft.ts';
import { BATCH_BYTES_WANTED, type WriteBatch } from './request-batches.ts';

export interface StallDetectorOptions {
  raft: Pick<Raft, 'entriesOnDisks' | 'lastApplied'>;
  /** See LogHealth.syncInFlightMs. It falls with each piece of a long write, which counts as progress too. */
  syncInFlightMs(): number;
  /** How long a request waits in a cluster that has stopped. */
  requestTimeoutMs: number;
  /** Requests wait in sockets that are not read: see input-gate.ts. */
  isInputHeld(): boolean;
}

type Placed = Pick<WriteBatch, 'bytes'>;
type PassedOn = Pick<WriteBatch, 'bytes' | 'passedOnAt'>;

/** Slow disks of a majority are through with an entry in this many times the limit. */
const UNCOMMITTED_LIMITS = 4;
/** The slowest link between nodes that is waited for. */
const BYTES_PER_MS_MIN = 1000;

export class StallDetector {
  readonly #options: StallDetectorOptions;
  #onDisks = 0;
  #applied = 0;
  #movedAt = Number.NEGATIVE_INFINITY;
  #appliedAt = Number.NEGATIVE_INFINITY;
  /** When the time of a write last ran out, and what was applied then. */
  #timedOut = { at: 0, lastApplied: -1 };

  constructor(options: StallDetectorOptions) {
    this.#options = options;
  }

  /** The time of a write has run out. `now`, here and below: monotonic, ms. */
  timedOut(now: number): void {
    this.#timedOut = { at: now, lastApplied: this.#options.raft.lastApplied };
  }

  /** Nothing was applied since. Whoever was told so sends the write again, and each copy would make the next wait longer. */
  get isStuck(): boolean {
    return this.#timedOut.lastApplied === this.#options.raft.lastApplied;
  }

  /** Who was not read meanwhile has waited as long, and with a time of its own each would keep the next ones waiting. */
  isBackedUp(now: number): boolean {
    const { requestTimeoutMs, isInputHeld } = this.#options;
    return this.isStuck && now - this.#timedOut.at < requestTimeoutMs && isInputHeld();
  }

  /**
   * How long a request may wait now, behind the writes that are in the log, oldest first, and those that the leader has not
   * placed yet. Must be called several times in `requestTimeoutMs`.
   */
  patienceMs(placed: readonly Placed[], passedOn: PassedOn | null, now: number): number {
    const { requestTimeoutMs } = this.#options;
    this.#look(now);
    // The leader is silent for longer than even a slow link would take.
    if (passedOn !== null && now - passedOn.passedOnAt > requestTimeoutMs + passedOn.bytes / BYTES_PER_MS_MIN)
      return requestTimeoutMs;
    const all = travelMs(placed.reduce((sum, { bytes }) => sum + bytes, 0));
    const oldest = travelMs((placed[0] ?? passedOn)?.bytes ?? 0);
    const limitMs = requestTimeoutMs + Math.max(oldest, Math.min(all, 3 * requestTimeoutMs));
    if (now - this.#appliedAt < limitMs) return Number.POSITIVE_INFINITY;
    return now - this.#movedAt < limitMs ? UNCOMMITTED_LIMITS * limitMs : limitMs;
  }

  #look(now: number): void {
    const { entriesOnDisks, lastApplied } = this.#options.raft;
    const syncInFlightMs = this.#options.syncInFlightMs();
    if (lastApplied !== this.#applied) {
      this.#appliedAt = now;
      this.#movedAt = now;
    } else if (entriesOnDisks !== this.#onDisks) {
      this.#movedAt = now;
    } else if (syncInFlightMs > 0) {
      this.#movedAt = Math.max(this.#movedAt, now - syncInFlightMs);
    }
    this.#applied = lastApplied;
    this.#onDisks = entriesOnDisks;
  }
}

/** Long writes cross a link to each of two followers, and their disks take many at once, before anything is seen to move. */
function travelMs(bytes: number): number {
  return (2 * Math.max(0, bytes - BATCH_BYTES_WANTED)) / BYTES_PER_MS_MIN;
}
