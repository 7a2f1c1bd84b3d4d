// Reads the records of a damaged log, including those after the damage and those in segments that a start has set aside.
import { crc32 } from '../../protocol/bytes/crc32.ts';
import { readU32, readU48 } from '../../protocol/bytes/little-endian.ts';
import { FRAME_HEADER_BYTES } from '../../protocol/operations/entry-frame.ts';
import type { Entry, EntryKind } from '../../raft/types.ts';
import { type FileSystem, joinPath, readInto } from '../files/file-system.ts';
import { readLegacyEntries } from '../log/legacy-log.ts';
import { readLogFolder } from '../log/log-folder.ts';
import {
  BATCH_HEAD_BYTES,
  type BatchHead,
  entriesEndOf,
  isEmptyBatch,
  readSegmentHeader,
  SEGMENT_HEADER_BYTES,
  type SegmentHeader,
  sequenceOfSegmentName,
  trailerBytesOf,
} from '../log/segment-format.ts';
import { entryDefect, findLaterBatch, frameLength } from '../log/segment-scan.ts';

/** An entry, or only its index and term if its content is lost. */
export type Position = Entry | Pick<Entry, 'index' | 'term'>;

/** Entries that were in one log at the same time, in ascending order and possibly with holes. */
export interface Fragment {
  positions: Position[];
  committedIndex: number;
  lastIndex: number;
}

export interface SalvagedLog {
  fragments: Fragment[];
  /** The entries that a later record truncated. */
  superseded: Position[];
}

export async function salvageLog(fs: FileSystem, folder: string): Promise<SalvagedLog> {
  const { names, logId, chain } = await readLogFolder(fs, folder, 0);
  const salvage = new Salvage();
  for (const name of names.toSorted()) {
    const sequence = sequenceOfSegmentName(name.replace(/\.bad$/, ''));
    if (sequence === null) continue;
    const path = joinPath(folder, name);
    const bytes = await readInto(fs, path, new Uint8Array((await fs.stat(path))?.sizeBytes ?? 0));
    const next = chain.find(({ header }) => header.previousSequence === sequence)?.header;
    salvage.readSegment(withoutTornWrite(bytes, next), sequence, logId);
  }
  const salvaged = salvage.finish();
  const directory = { names, isFormat1: chain.every(({ header }) => header.format === 1) };
  for (const fragment of salvaged.fragments) {
    const { positions, lastIndex } = fragment;
    const log = {
      entries: positions.filter((each) => 'data' in each),
      lastIndex,
      lastTerm: positions.at(-1)?.term ?? 0,
    };
    const entries = new Map(readLegacyEntries(directory, log).map((entry) => [entry.index, entry]));
    fragment.positions = positions.map((each) => entries.get(each.index) ?? each);
  }
  return salvaged;
}

/** A torn write stays in its segment. The next segment reuses its batch number, which it does not after corruption. [W7] */
function withoutTornWrite(bytes: Uint8Array, next: SegmentHeader | undefined): Uint8Array {
  if (next === undefined) return bytes;
  const { logId, previousSequence, previousEndBytes, firstBatch } = next;
  const wanted = { logId, segmentSequence: previousSequence, afterBatch: firstBatch - 1 };
  const torn = findLaterBatch(bytes, previousEndBytes, wanted);
  return torn?.offsetBytes === previousEndBytes ? bytes.subarray(0, previousEndBytes) : bytes;
}

class Salvage {
  #log: Fragment = { positions: [], committedIndex: 0, lastIndex: 0 };
  /** The log as it was before each start that ended it at damage. */
  #abandoned: Fragment[] = [];
  readonly #superseded: Position[] = [];
  #head: BatchHead | null = null;
  /** The number of entry records since the last valid record; Infinity if unknown. */
  #unreadable = 0;

  readSegment(bytes: Uint8Array, segmentSequence: number, logId: Uint8Array | null): void {
    const wanted = { logId, segmentSequence, afterBatch: 0 };
    const reading = readSegmentHeader(bytes);
    let end = SEGMENT_HEADER_BYTES;
    for (
      let batch = findLaterBatch(bytes, end, wanted);
      batch !== null;
      batch = findLaterBatch(bytes, end, wanted)
    ) {
      const { head, offsetBytes } = batch;
      const hasLostHead = offsetBytes > end;
      if (head.batchSequence > (this.#head?.batchSequence ?? 0) + (hasLostHead ? 2 : 1))
        this.#unreadable = Infinity;
      if (end === SEGMENT_HEADER_BYTES) {
        const header = reading.status === 'whole' ? reading.header : null;
        this.#beginSegment(header?.baseIndex ?? head.lastIndexBefore, header?.baseTerm ?? 0);
      }
      if (hasLostHead) {
        this.#head = null;
        this.#readEntries(bytes, end + BATCH_HEAD_BYTES, offsetBytes - trailerBytesOf(head));
      }
      this.#continueAfter(head.lastIndexBefore, head.hardState.currentTerm);
      // A commit index can refer to entries of its own batch, so it applies only after that batch. [C7]
      const committed = isEmptyBatch(head) ? head : this.#head;
      if (committed?.refetchIndex === 0)
        this.#log.committedIndex = Math.min(committed.hardState.commitIndex, head.lastIndexBefore);
      if (head.refetchIndex === 0) this.#abandoned = [];
      this.#head = head;
      const entriesEnd = Math.min(bytes.length, entriesEndOf(head, offsetBytes));
      this.#readEntries(bytes, offsetBytes + BATCH_HEAD_BYTES, entriesEnd);
      end = entriesEnd + trailerBytesOf(head);
    }
  }

  finish(): SalvagedLog {
    if (this.#unreadable > 0) this.#log.lastIndex++;
    return { fragments: [...this.#abandoned, this.#log], superseded: this.#superseded };
  }

  /** A segment continues the log, an earlier state of it, or a snapshot. `term` is 0 if unknown. */
  #beginSegment(index: number, term: number): void {
    if (this.#unreadable > 0 && index > this.#log.lastIndex) this.#continueAfter(index, term);
    const { positions, committedIndex, lastIndex } = this.#log;
    const own = positions.findLast((each) => each.index === index)?.term;
    const continues =
      index === lastIndex && this.#unreadable === 0 && (own === undefined || term === 0 || own === term);
    if (!continues) {
      this.#abandoned.push({
        positions,
        committedIndex,
        lastIndex: lastIndex + Math.min(this.#unreadable, 1),
      });
      const shared = own === term ? index : Math.min(index - 1, committedIndex);
      this.#log = {
        positions: positions.filter((each) => each.index <= shared),
        committedIndex: Math.min(shared, committedIndex),
        lastIndex: index,
      };
      this.#unreadable = 0;
      this.#head = null;
    }
    const isSuperseded = this.#superseded.some((each) => each.index === index && each.term === term);
    if (term !== 0 && own !== term && !isSuperseded) this.#log.positions.push({ index, term });
  }

  /** Follows the record lengths. A search for records could mistake a client's value for one. */
  #readEntries(bytes: Uint8Array, start: number, limit: number): void {
    for (let at = start; at < limit; ) {
      const isValid = entryDefect(bytes, at, limit) === null;
      const length = isValid ? readU32(bytes, at) : damagedLength(bytes, at, limit);
      if (length === null || at + length > limit) {
        this.#unreadable += Math.ceil((limit - at) / FRAME_HEADER_BYTES);
        return;
      }
      if (isValid) {
        const index = readU48(bytes, at + 8);
        const term = readU48(bytes, at + 14);
        this.#continueAfter(index - 1, term);
        const data = bytes.subarray(at + FRAME_HEADER_BYTES, at + length);
        this.#log.positions.push({ index, term, kind: bytes[at + 20] as EntryKind, data });
        this.#log.lastIndex = index;
      } else this.#unreadable++;
      at += length;
    }
  }

  /**
   * Applies the fact that the log now ends at `index`, in a term of at most `termMax`. A record raises the last index by at
   * most one, which limits how far the unreadable records can have truncated the log.
   */
  #continueAfter(index: number, termMax: number): void {
    const { positions, committedIndex } = this.#log;
    const untouched = Math.min(index, Math.max(index - this.#unreadable, committedIndex));
    const isCounted = this.#unreadable <= 1;
    const leaderTerm = (isCounted ? this.#head?.hardState.currentTerm : undefined) ?? termMax;
    for (let last = positions.at(-1); last !== undefined && last.index > untouched; last = positions.at(-1)) {
      // A leader never replaces its own entries.
      if (last.index <= index && last.term === termMax) break;
      if (isCounted || last.index > index) this.#superseded.push(last);
      positions.pop();
    }
    const last = positions.at(-1);
    // Terms never decrease along a log, and never exceed the term of the node.
    if (last?.term === leaderTerm && last.index < index) positions.push({ index, term: leaderTerm });
    this.#log.lastIndex = index;
    this.#unreadable = 0;
  }
}

/** The CRC does not cover the length, so it identifies the true length if one bit of that has flipped. */
function damagedLength(bytes: Uint8Array, at: number, limit: number): number | null {
  for (let bit = 0; bit < 32 && at + FRAME_HEADER_BYTES <= limit; bit++) {
    const length = (readU32(bytes, at) ^ (1 << bit)) >>> 0;
    const fits = length >= FRAME_HEADER_BYTES && at + length <= limit;
    if (fits && crc32(bytes, at + 8, at + length) === readU32(bytes, at + 4)) return length;
  }
  return frameLength(bytes, at);
}
