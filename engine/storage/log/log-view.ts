// The log as one request sees it: batches across segments, and the facts about a record that depend on later ones.

import { readU48 } from '../../protocol/bytes/little-endian.ts';
import type { DiskDamage, DiskPlace } from '../../protocol/control/disk-page.ts';
import type { FileSystem } from '../files/file-system.ts';
import { closesSegment } from './closing-mark.ts';
import { examineWrite } from './damaged-write.ts';
import type { LogFolder } from './log-folder.ts';
import {
  BATCH_HEAD_BYTES,
  readBatchHead,
  SEGMENT_HEADER_BYTES,
  sequenceOfSegmentName,
} from './segment-format.ts';
import {
  endOf,
  isIntact,
  isValid,
  type SegmentReader,
  type StoredBatch,
  type StoredRecord,
} from './segment-reader.ts';
import { isIncompleteCopy } from './segment-scan.ts';

export interface LogView {
  fs: FileSystem;
  directory: LogFolder;
  /** The segments that are not blank, oldest first. */
  segments: SegmentReader[];
  isLive: boolean;
  /** A segment that was durable according to `newest-segments`, and is unreadable. */
  lostSegment: string | null;
  /** See DiskPageRequest. */
  bitFlip?: DiskPlace | undefined;
}

export function isBefore(left: DiskPlace, right: DiskPlace): boolean {
  return left.file === right.file ? left.offsetBytes < right.offsetBytes : left.file < right.file;
}

export function placeAfter(range: StoredRecord): DiskPlace {
  return { file: range.file, offsetBytes: endOf(range) };
}

/** Yields the batches that have a byte at or after `place`. */
export async function* batchesFrom(view: LogView, place: DiskPlace): AsyncGenerator<StoredBatch> {
  for (const segment of view.segments) {
    if (segment.file.name < place.file) continue;
    const offset = segment.file.name === place.file ? place.offsetBytes : 0;
    for await (const batch of segment.forward(offset))
      if (Math.max(endOf(batch), batch.foundEndBytes) > offset) yield batch;
  }
}

/** Yields the batches that begin before `place`, newest first. Null is the end of the log. */
export async function* batchesBefore(view: LogView, place: DiskPlace | null): AsyncGenerator<StoredBatch> {
  for (const segment of [...view.segments].reverse()) {
    if (place !== null && segment.file.name > place.file) continue;
    const offset = segment.file.name === place?.file ? place.offsetBytes : segment.file.sizeBytes;
    if (offset === 0) continue;
    for await (const batch of segment.backward(offset)) if (batch.offsetBytes < offset) yield batch;
  }
}

/** Classifies an incomplete batch. A later write proves that it was durable. [W7] [W8] */
export async function damageOf(view: LogView, batch: StoredBatch): Promise<DiskDamage | null> {
  if (isIntact(batch)) return null;
  if (batch.file === view.lostSegment || precedesClosingMark(view.directory, batch)) return 'corrupt';
  const isDiscarded = batch.records.some((record) => record.givenUp);
  for await (const later of batchesFrom(view, batch)) {
    if (later.head === null || !isBefore(batch, later)) continue;
    if (later.file === batch.file) {
      // A segment's header and its first batch are one write.
      if (later.offsetBytes > SEGMENT_HEADER_BYTES) return 'corrupt';
      continue;
    }
    // After a torn write, recovery may continue in a new segment with the same batch number.
    const wasDurable =
      batch.head === null
        ? !isDiscarded
        : later.head.batchSequence > batch.head.batchSequence && !isValid(batch);
    return wasDurable ? 'corrupt' : damageOfLastWrite(view, batch);
  }
  if (!view.isLive) return damageOfLastWrite(view, batch);
  const { bitFlip } = view;
  return bitFlip?.file === batch.file && !isBefore(bitFlip, batch) ? 'corrupt' : 'writing';
}

/** Classifies a write that no later one proves durable, as recovery does. */
async function damageOfLastWrite(view: LogView, batch: StoredBatch): Promise<DiskDamage> {
  const segment = view.segments.find(({ file }) => file.name === batch.file);
  if (segment === undefined) return 'torn';
  if (isValid(batch))
    return batch.records.some((record) => record.kind === 'bad' && isIncompleteCopy(record.bytes, 0))
      ? 'torn'
      : 'corrupt';
  const { sequence, sizeBytes } = segment.file;
  const { logId, closingMark } = view.directory;
  const { value: before } = await batchesBefore(view, batch).next();
  const preceding = {
    head: before?.file === batch.file ? before.head : null,
    maxIndex: before ? lastIndexOf(before) : 0,
  };
  const written = { disk: view.fs, bytes: await segment.read(0, sizeBytes), sequence, logId, closingMark };
  return examineWrite(written, batch.offsetBytes, preceding).isTorn ? 'torn' : 'corrupt';
}

function precedesClosingMark({ closingMark, logId }: LogFolder, batch: StoredBatch): boolean {
  return (
    closingMark !== null &&
    closesSegment(closingMark, logId, sequenceOfSegmentName(batch.file) ?? 0) &&
    closingMark.offsetBytes > Math.max(batch.offsetBytes, SEGMENT_HEADER_BYTES)
  );
}

/**
 * Yields the batches from `place` that extend the log up to `index` or may replace entries. A log that ends in an entry of
 * the current term matches the leader's, so the rest of that term only appends and is skipped.
 */
async function* batchesAffecting(
  view: LogView,
  place: DiskPlace,
  index: number,
): AsyncGenerator<StoredBatch> {
  let skippedTerm = 0;
  for (let from: DiskPlace | null = place; from !== null; ) {
    const batches = batchesFrom(view, from);
    from = null;
    for await (const batch of batches) {
      yield batch;
      const last = batch.records.at(-1);
      if (last?.kind !== 'entry' || last.givenUp || last.index < index) continue;
      if (last.term <= skippedTerm || last.term !== batch.head?.hardState.currentTerm) continue;
      skippedTerm = last.term;
      from = await nearEndOfTerm(view, placeAfter(last), last.term);
      break;
    }
  }
}

/** Returns a place at or after `from` that precedes all batches of later terms. */
async function nearEndOfTerm(view: LogView, from: DiskPlace, term: number): Promise<DiskPlace> {
  for (const segment of view.segments.filter(({ file }) => file.name >= from.file).reverse()) {
    const first = readBatchHead(
      await segment.read(SEGMENT_HEADER_BYTES, SEGMENT_HEADER_BYTES + BATCH_HEAD_BYTES),
      0,
    );
    if (first === null || first.hardState.currentTerm > term) continue;
    const offsetBytes = await segment.bisect((head) => head.hardState.currentTerm <= term);
    const place = { file: segment.file.name, offsetBytes };
    return isBefore(from, place) ? place : from;
  }
  return from;
}

/** Returns the entries among `records` that a later entry replaced. Reads on only until all others are committed. */
export async function findSuperseded(
  view: LogView,
  records: readonly StoredRecord[],
): Promise<Set<StoredRecord>> {
  const superseded = new Set<StoredRecord>();
  let pending = records.flatMap((record) => (record.kind === 'entry' && !record.givenUp ? [record] : []));
  if (pending[0] === undefined) return superseded;
  for await (const batch of batchesAffecting(view, pending[0], 0)) {
    if (batch.head === null || !(isValid(batch) || (await damageOf(view, batch)) === 'corrupt')) continue;
    let lastIndex = batch.head.lastIndexBefore;
    for (const later of batch.records) {
      if (later.kind !== 'entry' || later.givenUp) continue;
      if (later.index <= lastIndex)
        for (const entry of pending)
          if (entry.index >= later.index && isBefore(entry, later)) superseded.add(entry);
      lastIndex = later.index;
    }
    const { commitIndex } = batch.head.hardState;
    pending = pending.filter(
      (entry) => !superseded.has(entry) && (entry.index > commitIndex || isBefore(batch, entry)),
    );
    if (pending.length === 0) break;
  }
  return superseded;
}

/** Returns the index of an entry, or of an invalid record whose stored index follows the preceding record. */
export function indexOf(batch: StoredBatch, record: StoredRecord): number | null {
  if (record.kind === 'entry') return record.index;
  if (record.kind !== 'bad' || record.copy !== null || batch.head === null) return null;
  const header = new Uint8Array(14);
  header.set(record.bytes.subarray(0, header.length));
  const index = readU48(header, 8);
  return index === lastIndexOf(batch) + 1 ? index : null;
}

/** Returns the last index of the log after the batch's valid records. */
export function lastIndexOf({ head, records }: StoredBatch): number {
  return records.findLast((record) => record.kind === 'entry')?.index ?? head?.lastIndexBefore ?? 0;
}

/** Finds the newest record of an index. */
export async function findIndex(view: LogView, index: number): Promise<StoredRecord | null> {
  const { chain } = view.directory;
  const first = chain.findLast(({ header }) => header.baseIndex < index) ?? chain[0];
  const segment = view.segments.find(({ file }) => file.name === first?.name);
  if (segment === undefined) return null;
  let found: StoredRecord | null = null;
  const offsetBytes = await segment.bisect((head) => head.lastIndexBefore < index);
  for await (const batch of batchesAffecting(view, { file: segment.file.name, offsetBytes }, index)) {
    const kept = batch.records.filter((record) => !record.givenUp);
    found = kept.findLast((record) => indexOf(batch, record) === index) ?? found;
    if (kept.length > 0 && Math.min(batch.head?.hardState.commitIndex ?? 0, lastIndexOf(batch)) >= index)
      break;
  }
  return found;
}

/** Finds the record that contains a byte. A valid trailer belongs to the head, and an unwritten part to the last record. */
export async function findPlace(
  view: LogView,
  place: DiskPlace,
): Promise<{ batch: StoredBatch; record: StoredRecord } | null> {
  if (!view.segments.some(({ file }) => file.name === place.file)) return null;
  const next = await batchesFrom(view, place).next();
  if (next.done) return null;
  const batch = next.value;
  const before = batch.records.findLast((candidate) => !isBefore(place, candidate));
  const isInTrailer =
    before !== undefined && place.offsetBytes >= endOf(before) && place.offsetBytes < batch.foundEndBytes;
  const record = isInTrailer ? batch.records[0] : before;
  return record === undefined ? null : { batch, record };
}
