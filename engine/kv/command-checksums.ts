// A checksum over all commands that a keyspace has applied. Two keyspaces with the same checksum at an index have the same
// history up to there. Index and term prove that only if no disk has lost data and no old files were restored. [L12]
import { crc32 } from '../protocol/bytes/crc32.ts';
import { DecodeError } from '../protocol/bytes/decode-error.ts';
import type { Proposal } from '../protocol/operations/command.ts';
import { decodeProposal, hasPlainOrSessionVersion } from '../protocol/operations/command-codec.ts';
import type { TermSpan } from '../raft/types.ts';

/** Part of the replicated state, so it must be the same on every node. */
const TERM_SPANS_MAX = 256;
const MARK = Uint8Array.of(0);

/**
 * Returns whether a mark follows the command's bytes in the checksum. Release 1de9600c applies duplicate writes of a client
 * ID and skips proposal versions 5 to 8. A state that it computed differs from ours, so the checksums must differ too.
 */
function isMarked({ client, isLegacy }: Proposal, isDuplicate: boolean): boolean {
  return client === undefined ? isLegacy === true : isDuplicate || !isLegacy;
}

/** Returns the checksum after an unapplied command, or null if that depends on whether the command is a duplicate. */
export function predictChecksum(before: number, data: Uint8Array): number | null {
  const checksum = crc32(data, 0, data.length, before);
  if (hasPlainOrSessionVersion(data)) return checksum;
  try {
    const proposal = decodeProposal(data);
    if (isMarked(proposal, false) !== isMarked(proposal, true)) return null;
    return isMarked(proposal, false) ? crc32(MARK, 0, MARK.length, checksum) : checksum;
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    return checksum;
  }
}

/** Returns the span of the last command up to `index`. */
export function spanOf(spans: readonly TermSpan[], index: number): TermSpan | undefined {
  return spans.findLast(({ firstIndex }) => firstIndex <= index);
}

/** Returns the checksum up to `index`, or null if the index is inside a span or before the first. */
export function checksumInSpans(spans: readonly TermSpan[], index: number): number | null {
  const span = spanOf(spans, index);
  if (span === undefined) return null;
  if (index >= span.lastIndex) return span.lastChecksum;
  return index === span.firstIndex ? span.firstChecksum : null;
}

function spanAt(term: number, index: number, checksum: number): TermSpan {
  return { term, firstIndex: index, firstChecksum: checksum, lastIndex: index, lastChecksum: checksum };
}

export class CommandChecksums {
  /** The indexes of the commands in ascending order, and the checksum after each. The first is a snapshot's or 0. */
  #indexes: number[] = [0];
  #checksums: number[] = [0];
  #latest: number | null = 0;
  #spans: TermSpan[] = [spanAt(0, 0, 0)];

  /** Null if the state descends from a snapshot without a checksum. */
  get latest(): number | null {
    return this.#latest;
  }

  /** A copy of the most recent terms that have commands, oldest first. They outlast compaction. Empty without a checksum. */
  get termSpans(): TermSpan[] {
    return this.#spans.map((span) => ({ ...span }));
  }

  /** Adds the command in `data[start, end)`, which is at `index`. */
  add(index: number, term: number, data: Uint8Array, start: number, end: number): void {
    if (this.#latest === null) return;
    this.#latest = crc32(data, start, end, this.#latest);
    this.#indexes.push(index);
    this.#checksums.push(this.#latest);
    const span = this.#spans[this.#spans.length - 1];
    if (span?.term !== term) {
      if (this.#spans.push(spanAt(term, index, this.#latest)) > TERM_SPANS_MAX) this.#spans.shift();
      return;
    }
    if (span.firstIndex === index) span.firstChecksum = this.#latest;
    span.lastIndex = index;
    span.lastChecksum = this.#latest;
  }

  /** Completes the checksum of the last added command, if it is neither plain nor part of a session. */
  addMark(index: number, term: number, proposal: Proposal, isDuplicate: boolean): void {
    if (isMarked(proposal, isDuplicate)) this.add(index, term, MARK, 0, MARK.length);
  }

  /** Returns the checksum of the added commands up to `index`, or null if it is unknown or was discarded. */
  at(index: number): number | null {
    return this.#latest === null ? null : (this.#checksums[this.#positionOf(index)] ?? null);
  }

  /** Discards the checksums that `at` needs only for indexes below `index`. */
  compact(index: number): void {
    if ((this.#indexes[1] ?? Number.POSITIVE_INFINITY) > index) return;
    const position = this.#positionOf(index);
    this.#indexes = this.#indexes.slice(position);
    this.#checksums = this.#checksums.slice(position);
  }

  /** Continues from a snapshot whose last command is at `index`. */
  restore(index: number, checksum: number | null, spans: readonly TermSpan[] = []): void {
    this.#indexes = [index];
    this.#checksums = [checksum ?? 0];
    this.#latest = checksum;
    this.#spans = spans.length > 0 || checksum === null ? [...spans] : [spanAt(0, index, checksum)];
  }

  /** Returns the position of the last command at or below `index`, or -1. */
  #positionOf(index: number): number {
    let low = 0;
    let high = this.#indexes.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#indexes[middle] as number) <= index) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }
}
