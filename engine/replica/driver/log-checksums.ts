// Computes the checksum of the commands up to any index of the log, whether or not they are applied. [L12]
import { checksumInSpans, predictChecksum, spanOf } from '../../kv/command-checksums.ts';
import type { Keyspace } from '../../kv/keyspace.ts';
import type { LogView } from '../../raft/log.ts';
import type { HistoryComparison } from '../../raft/options.ts';
import { type Entry, EntryKind, type TermSpan } from '../../raft/types.ts';

export class LogChecksums {
  readonly #keyspace: Keyspace;
  /** The last result for an unapplied entry, so that repeated probes do not read a long backlog again. */
  #last: { entry: Entry; checksum: number } | null = null;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  /** Returns the checksum that the keyspace has, or will have, after the entry at `index`. Null if it is unknown. */
  at(log: LogView, index: number): number | null {
    const { checksums, lastApplied } = this.#keyspace;
    let known = Math.max(lastApplied, log.firstIndex - 1);
    if (index <= known) return checksums.at(index);
    let checksum = checksums.latest;
    const { entry: cached, checksum: cachedChecksum = null } = this.#last ?? {};
    if (cached && cached.index > known && cached.index <= index && log.entryAt(cached.index) === cached) {
      known = cached.index;
      checksum = cachedChecksum;
    }
    while (known < index && checksum !== null) {
      const { kind, data } = log.entryAt(++known) as Entry;
      if (kind === EntryKind.command) checksum = predictChecksum(checksum, data);
    }
    this.#last = checksum === null ? null : { entry: log.entryAt(index) as Entry, checksum };
    return checksum;
  }

  /**
   * Compares the committed commands with a leader's history, whose entries may be compacted. Checksums are cumulative, so
   * it is enough to compare where the term of the last command begins, and the checksums that both sides know within it.
   */
  compareCommitted(log: LogView, leaderSpans: readonly TermSpan[]): HistoryComparison {
    const ownSpans = this.#keyspace.checksums.termSpans;
    const ownSpan = ownSpans.at(-1);
    if (ownSpan === undefined) return 'unknown';
    const { index, term } = this.#lastUnappliedCommand(log) ?? {
      index: ownSpan.lastIndex,
      term: ownSpan.term,
    };
    // Every history continues the empty one.
    if (index === 0) return 'same';
    const leaderSpan = spanOf(leaderSpans, index);
    if (leaderSpan === undefined) return 'unknown';
    const differs = [ownSpan.firstIndex, leaderSpan.firstIndex, index].some((at) => {
      const appliedTerm = at <= ownSpan.lastIndex ? spanOf(ownSpans, at)?.term : 0;
      const ownTerm = at === index ? term : appliedTerm;
      const leaderTerm = spanOf(leaderSpans, at)?.term;
      if (ownTerm && leaderTerm && ownTerm !== leaderTerm) return true;
      const own = this.at(log, at) ?? checksumInSpans(ownSpans, at);
      return own !== null && own !== (checksumInSpans(leaderSpans, at) ?? own);
    });
    return differs ? 'different' : 'same';
  }

  #lastUnappliedCommand(log: LogView): Entry | null {
    const appliedIndex = Math.max(this.#keyspace.lastApplied, log.firstIndex - 1);
    for (let index = log.commitIndex; index > appliedIndex; index--) {
      const entry = log.entryAt(index) as Entry;
      if (entry.kind === EntryKind.command) return entry;
    }
    return null;
  }
}
