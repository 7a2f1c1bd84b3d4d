import type { RaftLog } from '../log.ts';
import type { HardState } from '../types.ts';

/** The repair of a log that lost entries to corruption. [E11] */
export class Repair {
  /** The highest index that this node may have acknowledged and then lost; 0 once recovered. */
  refetchIndex: number;
  /** The durable commit index before the loss. It is valid again once the entries are recovered. [C7] */
  commitIndexBeforeLoss: number;
  /** The ID of the request for the leader's last index; 0 before it is sent. See log-repair.ts. */
  requestId = 0;
  /** No lost entry is of a later term. */
  readonly #termAtStart: number;
  /** Up to this index, the log is known to match that of the leader of `#comparedTerm`. [C5] */
  #comparedIndex = 0;
  #comparedTerm = 0;

  /** `refetchIndex` is 0 if the log is intact. */
  constructor(refetchIndex: number, hardState: HardState) {
    this.refetchIndex = refetchIndex;
    this.commitIndexBeforeLoss = refetchIndex === 0 ? 0 : hardState.commitIndex;
    this.#termAtStart = hardState.currentTerm;
  }

  /**
   * Ends the repair when all entries are recovered or an entry of a later term is present, because that entry follows
   * everything committable from earlier terms. Entries that a leader replaces later were never committed.
   */
  endIfComplete(log: RaftLog): void {
    if (this.refetchIndex === 0) return;
    const { stableIndex } = log;
    if (stableIndex < this.refetchIndex && (log.termAt(stableIndex) ?? 0) <= this.#termAtStart) return;
    this.end(log);
  }

  /** Ends the repair. The log must hold every entry that this node acknowledged and that can be committed. */
  end(log: RaftLog): void {
    this.refetchIndex = 0;
    // These entries came from a leader, and a leader has everything that was committed before it. [C7]
    log.commitTo(Math.min(this.commitIndexBeforeLoss, log.stableIndex));
    this.commitIndexBeforeLoss = 0;
  }

  /** Records that the log matches that of the leader of `term` up to `index`. */
  noteMatch(term: number, index: number): void {
    this.#comparedIndex = Math.max(this.matchedIndex(term), index);
    this.#comparedTerm = term;
  }

  /** Returns the index up to which the log is known to match that of the leader of `term`. */
  matchedIndex(term: number): number {
    return this.#comparedTerm === term ? this.#comparedIndex : 0;
  }
}
