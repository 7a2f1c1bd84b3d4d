// Reads the batches of a segment in either direction from any offset. Each part that it parses begins at a valid batch head,
// where a scan of the entire file also resumes after damage, so both find the same records.
import type { DiskPlace } from '../../protocol/control/disk-page.ts';
import { type FileSystem, joinPath, readInto } from '../files/file-system.ts';
import type { FoundSegment } from './log-folder.ts';
import { type InspectedRecord, inspectSegment } from './log-inspect.ts';
import {
  BATCH_HEAD_BYTES,
  type BatchHead,
  isZero,
  lastNonZero,
  readBatchHead,
  readSegmentHeader,
  SEGMENT_HEADER_BYTES,
} from './segment-format.ts';
import { findLaterBatch, frameLength, type LaterBatch } from './segment-scan.ts';

const PART_BYTES = 16 * 1024;
const SEARCH_BYTES_MAX = 1024 * 1024;

export type StoredRecord = Exclude<InspectedRecord, { kind: 'blank' | 'trailer' }>;

/** A batch, a segment header, or invalid bytes in the place of either. */
export interface StoredBatch extends DiskPlace {
  head: BatchHead | null;
  lengthBytes: number;
  /** All records but a valid trailer. */
  records: StoredRecord[];
  /** The offset after the last record that was found, including the trailer. */
  foundEndBytes: number;
}

export function endOf(range: { offsetBytes: number; lengthBytes: number }): number {
  return range.offsetBytes + range.lengthBytes;
}

export function isIntact(batch: StoredBatch): boolean {
  return batch.foundEndBytes === endOf(batch) && batch.records.every(({ kind }) => kind !== 'bad');
}

/** Returns true if recovery keeps the batch: its entries are valid, and so is its head or its trailer. */
export function isValid(batch: StoredBatch): boolean {
  return (
    batch.foundEndBytes === endOf(batch) &&
    batch.records.every((record) => record.kind !== 'bad' || record.copy !== null)
  );
}

/** Serves one request. It finds the end of the data once, so that it never parses a write that began afterwards. */
export class SegmentReader {
  readonly file: FoundSegment;
  readonly countedEnd: number | undefined;
  /** The offset of the newest batch head seen, from which the next request looks for the end. */
  newestHead: number;
  readonly #fs: FileSystem;
  readonly #path: string;
  #logId: Uint8Array | null = null;
  #end: number | null = null;

  constructor(
    fs: FileSystem,
    folder: string,
    known: Pick<SegmentReader, 'file' | 'countedEnd' | 'newestHead'>,
  ) {
    this.#fs = fs;
    this.#path = joinPath(folder, known.file.name);
    this.file = known.file;
    this.countedEnd = known.countedEnd;
    this.newestHead = known.newestHead;
  }

  async read(start: number, end: number): Promise<Uint8Array> {
    const bytes = new Uint8Array(Math.max(0, Math.min(end, this.file.sizeBytes) - start));
    if (bytes.length > 0) await readInto(this.#fs, this.#path, bytes, start);
    return bytes;
  }

  /** Yields batches in order, beginning at or before the one that contains `offset`. */
  async *forward(offset: number): AsyncGenerator<StoredBatch> {
    const end = await this.#open();
    for (let start = await this.#headBefore(Math.min(offset + 1, end)); start < end; ) {
      const stop = (await this.#headFrom(start + PART_BYTES, end))?.offsetBytes ?? end;
      yield* await this.#parse(start, stop);
      start = stop;
    }
  }

  /** Yields batches in reverse order, beginning at or after the last one that starts before `offset`. */
  async *backward(offset: number): AsyncGenerator<StoredBatch> {
    const end = await this.#open();
    for (let stop = (await this.#headFrom(offset, end))?.offsetBytes ?? end; stop > 0; ) {
      const start = await this.#headBefore(stop - PART_BYTES);
      yield* (await this.#parse(start, stop)).reverse();
      stop = start;
    }
  }

  /** Bisects for one of the last heads that satisfy `isEarly`, and returns its offset or 0. */
  async bisect(isEarly: (head: BatchHead) => boolean): Promise<number> {
    let low = 0;
    for (
      let high = Math.min(await this.#open(), this.countedEnd ?? this.file.sizeBytes);
      high - low > PART_BYTES;
    ) {
      const middle = Math.floor((low + high) / 2);
      const found = await this.#headFrom(middle, high);
      if (found !== null && isEarly(found.head)) low = found.offsetBytes;
      else high = middle;
    }
    return low;
  }

  /** Returns an offset after which the file contained only zeros. */
  async #open(): Promise<number> {
    if (this.#end !== null) return this.#end;
    const reading =
      this.file.reading.status === 'whole'
        ? this.file.reading
        : readSegmentHeader(await this.read(0, SEGMENT_HEADER_BYTES));
    if (reading.status === 'whole') this.#logId = reading.header.logId;
    this.#end = (await this.#followEnd()) ?? (await this.#searchEnd());
    return this.#end;
  }

  /** Follows batch lengths from the newest known head. Returns null unless they lead to zeros. */
  async #followEnd(): Promise<number | null> {
    for (let start = this.newestHead; ; ) {
      const bytes = await this.read(start, start + 4 * PART_BYTES);
      let at = 0;
      for (let head = readBatchHead(bytes, 0); head !== null; head = readBatchHead(bytes, at))
        at += Math.max(head.batchBytes, BATCH_HEAD_BYTES);
      if (at === 0)
        return start > this.newestHead && isZero(bytes, 0, bytes.length)
          ? Math.min(start, this.file.sizeBytes)
          : null;
      start += at;
    }
  }

  async #searchEnd(): Promise<number> {
    this.newestHead = 0;
    for (let stop = this.file.sizeBytes; stop > 0; stop -= SEARCH_BYTES_MAX) {
      const start = Math.max(0, stop - SEARCH_BYTES_MAX);
      const bytes = await this.read(start, stop);
      if (!isZero(bytes, 0, bytes.length)) return start + lastNonZero(bytes) + 1;
    }
    return 0;
  }

  /** Returns the valid heads that begin in `[start, stop)`. */
  async #heads(start: number, stop: number): Promise<LaterBatch[]> {
    const bytes = await this.read(start, stop + BATCH_HEAD_BYTES - 1);
    const wanted = { logId: this.#logId, segmentSequence: this.file.sequence, afterBatch: 0 };
    const heads: LaterBatch[] = [];
    for (
      let found = findLaterBatch(bytes, 0, wanted);
      found !== null;
      found = findLaterBatch(bytes, found.foundAt + BATCH_HEAD_BYTES, wanted)
    )
      if (found.foundAt === found.offsetBytes)
        heads.push({ head: found.head, offsetBytes: start + found.offsetBytes });
    return heads;
  }

  async #headFrom(offset: number, end: number): Promise<LaterBatch | null> {
    for (let start = offset; start < end; ) {
      const stop = Math.min(end, start + searchBytes(start - offset));
      const [first] = await this.#heads(start, stop);
      if (first !== undefined) return first;
      start = stop;
    }
    return null;
  }

  /** Returns the offset of the last head before `offset`, or 0. */
  async #headBefore(offset: number): Promise<number> {
    for (let stop = offset; stop > 0; ) {
      const start = Math.max(0, stop - searchBytes(offset - stop));
      const last = (await this.#heads(start, stop)).at(-1);
      if (last !== undefined) return last.offsetBytes;
      stop = start;
    }
    return 0;
  }

  /** Parses the records that begin in `[start, stop)`. Reads on if one ends in zeros or has a damaged length. */
  async #parse(start: number, stop: number, readTo = stop + SEGMENT_HEADER_BYTES): Promise<StoredBatch[]> {
    const bytes = await this.read(start, readTo);
    const { name: file, sizeBytes } = this.file;
    const batches: StoredBatch[] = [];
    for (const record of inspectSegment(bytes, {
      file,
      start,
      logId: this.#logId,
      countedEnd: this.countedEnd,
    })) {
      const { offsetBytes, lengthBytes } = record;
      const last = batches.at(-1);
      const isInLast = last !== undefined && offsetBytes < endOf(last);
      // A trailer of zeros lies after the end of the data.
      if (record.kind === 'blank' || (offsetBytes >= stop && !(isInLast && stop === this.#end))) break;
      if (record.kind === 'trailer') {
        if (last !== undefined) last.foundEndBytes = endOf(record);
        continue;
      }
      if (record.kind === 'bad' && record.copy === null) {
        const end = offsetBytes + (frameLength(bytes.subarray(offsetBytes - start)) ?? 0);
        if (end > readTo && end <= sizeBytes) return this.#parse(start, stop, end);
      }
      const head = headOf(record);
      const foundEndBytes = endOf(record);
      if (head === null && isInLast) {
        last.records.push(record);
        last.foundEndBytes = foundEndBytes;
      } else {
        const batchBytes = head?.batchBytes ?? lengthBytes;
        batches.push({ file, offsetBytes, head, lengthBytes: batchBytes, records: [record], foundEndBytes });
      }
      if (record.kind === 'batch' && stop === this.#end) this.newestHead = offsetBytes;
    }
    return batches;
  }
}

/** Returns the head of the batch that the record begins, which its trailer supplies if the record is invalid. */
function headOf(record: StoredRecord): BatchHead | null {
  if (record.kind === 'bad') return record.copy?.kind === 'head' ? record.copy.head : null;
  return record.kind === 'batch' ? record : null;
}

/** Doubles the size of a search's reads as it proceeds. */
function searchBytes(searched: number): number {
  return Math.min(SEARCH_BYTES_MAX, searched + 4096);
}
