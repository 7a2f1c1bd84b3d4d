// Reads a log page by page while its node may be running. It takes no lock and keeps no file open.
import { byteStringFromText } from '../../protocol/bytes/byte-string.ts';
import { printable } from '../../protocol/bytes/printable.ts';
import type {
  DiskAnchor,
  DiskBatch,
  DiskDamage,
  DiskPage,
  DiskPageRequest,
  DiskPlace,
  DiskRecord,
  RecordDetail,
} from '../../protocol/control/disk-page.ts';
import { describeCommand } from '../../protocol/operations/command-text.ts';
import { type FileSystem, FileSystemError } from '../files/file-system.ts';
import { CLOSING_MARK_NAME, readClosingMark } from './closing-mark.ts';
import { describeEntry } from './entry-text.ts';
import { listFiles } from './file-list.ts';
import { findKey } from './key-search.ts';
import { type FoundSegment, linkSegments, readSegmentFile } from './log-folder.ts';
import { countedEnds } from './log-inspect.ts';
import {
  batchesBefore,
  batchesFrom,
  damageOf,
  findIndex,
  findPlace,
  findSuperseded,
  indexOf,
  isBefore,
  type LogView,
  placeAfter,
} from './log-view.ts';
import { findMissingSegment } from './newest-segments.ts';
import { recordDetail, trailerField } from './record-detail.ts';
import {
  entriesEndOf,
  sameBytes,
  segmentName,
  sequenceOfSegmentName,
  trailerBytesOf,
} from './segment-format.ts';
import { endOf, isValid, SegmentReader, type StoredBatch, type StoredRecord } from './segment-reader.ts';
import { frameLength } from './segment-scan.ts';

/** A page of large values ends after about this many bytes in each direction. */
const PAGE_BYTES = 1024 * 1024;
/** Larger commands are not decoded. */
const DECODED_BYTES_MAX = 2 * 1024 * 1024;
const ATTEMPTS_MAX = 20;
const OPEN_FILES_MAX = 16;

interface Row {
  batch: StoredBatch;
  record: StoredRecord;
}

/** Caches segment headers and the end of the log. Create a new pager after files changed other than by the node's writes. */
export class LogPager {
  readonly #fs: FileSystem;
  readonly #folder: string;
  #readers = new Map<string, SegmentReader>();
  #previous: LogView | null = null;

  constructor(fs: FileSystem, folder: string) {
    this.#fs = fs;
    this.#folder = folder;
  }

  /** Returns the newest page, without a target, if the log does not contain the requested record. */
  page({ anchor, limit, isLive, bitFlip }: DiskPageRequest): Promise<DiskPage> {
    return this.#withView({ isLive, bitFlip }, async (view) => {
      const target = await findTarget(view, anchor);
      const rows = await selectRows(view, { anchor, target, limit: Math.max(1, limit) });
      const first = rows[0]?.record;
      const last = rows.at(-1)?.record;
      const hasOlder =
        first !== undefined && (first.offsetBytes > 0 || first.file !== view.segments[0]?.file.name);
      const next =
        last === undefined || anchor.kind === 'newest'
          ? undefined
          : (await rowsFrom(view, placeAfter(last), 1))[0];
      return {
        files: await listFiles(this.#fs, this.#folder, view),
        batches: await describeRows(view, rows),
        older: hasOlder ? { kind: 'before', place: placeOf(first) } : null,
        newer: next === undefined ? null : { kind: 'from', place: placeOf(next.record) },
        target: target === null ? null : placeOf(target),
      };
    });
  }

  /** Returns the fields of the record that contains `place`, or null if there is none. */
  record(place: DiskPlace, isLive: boolean, bitFlip?: DiskPlace): Promise<RecordDetail | null> {
    return this.#withView({ isLive, bitFlip }, async (view) => {
      const row = await findPlace(view, place);
      const segment = view.segments.find(({ file }) => file.name === place.file);
      if (row === null || segment === undefined) return null;
      const record = (await describeRows(view, [row]))[0]?.records[0];
      if (record === undefined) return null;
      const start = record.offsetBytes;
      const storedEnd = start + (frameLength(await segment.read(start, start + 4)) ?? 0);
      const isUnbounded = record.kind === 'bad' && record.copy === null;
      const end = isUnbounded ? Math.max(storedEnd, endOf(record), endOf(row.batch)) : endOf(record);
      const detail = recordDetail(record, await segment.read(start, end));
      const { head } = row.batch;
      if (head === null || record.kind !== 'batch' || trailerBytesOf(head) === 0) return detail;
      const trailerAt = entriesEndOf(head, start);
      const trailer = trailerField(trailerAt, await segment.read(trailerAt, endOf(row.batch)));
      return { ...detail, fields: [...detail.fields, trailer] };
    });
  }

  /** Starts over if compaction or recovery removes a file during the read. */
  async #withView<T>(
    { isLive, bitFlip }: Pick<LogView, 'isLive' | 'bitFlip'>,
    read: (view: LogView) => Promise<T>,
  ): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await read({ ...(await this.#view(isLive)), bitFlip });
      } catch (error) {
        if (!isMissing(error) || attempt === ATTEMPTS_MAX) throw error;
      }
    }
  }

  async #view(isLive: boolean): Promise<LogView> {
    const [fs, folder] = [this.#fs, this.#folder];
    if (this.#previous?.isLive !== isLive) this.#readers.clear();
    const names = await fs.readdir(folder).catch((error: unknown): string[] => {
      if (isMissing(error)) return [];
      throw error;
    });
    const closingMark = names.includes(CLOSING_MARK_NAME) ? await readClosingMark(fs, folder) : null;
    const sequences = names.flatMap((name) => sequenceOfSegmentName(name) ?? []);
    const found: FoundSegment[] = [];
    while (sequences.length > 0)
      found.push(
        ...(await Promise.all(sequences.splice(0, OPEN_FILES_MAX).map((sequence) => this.#header(sequence)))),
      );
    const directory = linkSegments(found, { names, closingMark, snapshotIndex: 0 });
    const previousId = this.#previous?.directory.logId;
    if (
      previousId &&
      found.some(({ reading }) => reading.status === 'whole' && !sameBytes(previousId, reading.header.logId))
    ) {
      this.#previous = null;
      return this.#view(isLive);
    }
    const ends = countedEnds(directory);
    const readers = found.map(
      (file) =>
        new SegmentReader(fs, folder, {
          file,
          countedEnd: ends.get(file.name),
          newestHead: this.#readers.get(file.name)?.newestHead ?? 0,
        }),
    );
    const segments = readers.filter(({ file }) => file.reading.status !== 'blank');
    const lostSegment =
      isLive || directory.suspects.length === 0 ? null : await findMissingSegment(fs, folder);
    this.#readers = new Map(readers.map((reader) => [reader.file.name, reader]));
    this.#previous = { fs, directory, segments, isLive, lostSegment };
    return this.#previous;
  }

  /** Reuses the header of a completed segment. The oldest is read again, because it reveals a replaced log. */
  async #header(sequence: number): Promise<FoundSegment> {
    const known = this.#readers.get(segmentName(sequence));
    const status = known?.file.reading.status;
    const isComplete =
      status === 'whole' && (known?.countedEnd ?? Number.POSITIVE_INFINITY) <= (known?.file.sizeBytes ?? 0);
    if (known !== undefined && isComplete && known !== this.#previous?.segments[0]) return known.file;
    return readSegmentFile(this.#fs, this.#folder, sequence, status === 'blank');
  }
}

function isMissing(error: unknown): boolean {
  return error instanceof FileSystemError && error.code === 'ENOENT';
}

function placeOf({ file, offsetBytes }: DiskPlace): DiskPlace {
  return { file, offsetBytes };
}

async function findTarget(view: LogView, anchor: DiskAnchor): Promise<StoredRecord | null> {
  if (anchor.kind === 'index') return findIndex(view, anchor.index);
  if (anchor.kind === 'key') return findKey(view, byteStringFromText(anchor.key));
  return anchor.kind === 'around' ? ((await findPlace(view, anchor.place))?.record ?? null) : null;
}

async function selectRows(
  view: LogView,
  { anchor, target, limit }: { anchor: DiskAnchor; target: DiskPlace | null; limit: number },
): Promise<Row[]> {
  if (target !== null) {
    const after = await rowsFrom(view, target, limit);
    const before = await rowsBefore(view, target, Math.max(Math.floor(limit / 2), limit - after.length));
    return [...before, ...after].slice(0, limit);
  }
  if (anchor.kind === 'before') {
    const rows = await rowsBefore(view, anchor.place, limit);
    // If compaction removed these records, the oldest remaining ones are the closest.
    return rows.length > 0 ? rows : rowsFrom(view, anchor.place, limit);
  }
  if (anchor.kind === 'newest' && anchor.foldsBatches)
    return (
      await takeRows(batchesBefore(view, null), limit, (batch) => foldedRecords(batch).toReversed())
    ).reverse();
  const rows = anchor.kind === 'from' ? await rowsFrom(view, anchor.place, limit) : [];
  return rows.length > 0 ? rows : rowsBefore(view, null, limit);
}

function foldedRecords(batch: StoredBatch): StoredRecord[] {
  const { records } = batch;
  if (!isValid(batch) || records.some(({ kind, givenUp }) => kind === 'bad' || givenUp)) return records;
  const last = records.findLast(({ kind }) => kind === 'entry');
  return records.filter((record) => record.kind !== 'entry' || record === last);
}

function rowsFrom(view: LogView, place: DiskPlace, limit: number): Promise<Row[]> {
  return takeRows(batchesFrom(view, place), limit, ({ records }) =>
    records.filter((record) => isBefore(place, placeAfter(record))),
  );
}

async function rowsBefore(view: LogView, place: DiskPlace | null, limit: number): Promise<Row[]> {
  const rows = await takeRows(batchesBefore(view, place), limit, ({ records }) =>
    records.filter((record) => place === null || isBefore(record, place)).reverse(),
  );
  return rows.reverse();
}

async function takeRows(
  batches: AsyncIterable<StoredBatch>,
  limit: number,
  select: (batch: StoredBatch) => StoredRecord[],
): Promise<Row[]> {
  const rows: Row[] = [];
  let bytes = 0;
  for await (const batch of batches) {
    const records = select(batch).slice(0, limit - rows.length);
    for (const record of records) rows.push({ batch, record });
    // The bytes between the selected records were read too.
    const ends = records.flatMap((record) => [record.offsetBytes, endOf(record)]);
    if (records.length > 0) bytes += Math.max(...ends) - Math.min(...ends);
    if (rows.length >= limit || bytes >= PAGE_BYTES) break;
  }
  return rows;
}

async function describeRows(view: LogView, rows: readonly Row[]): Promise<DiskBatch[]> {
  const superseded = await findSuperseded(
    view,
    rows.map(({ record }) => record),
  );
  const batches: DiskBatch[] = [];
  let found: DiskDamage | null = null;
  for (const row of rows) {
    const { file, offsetBytes, lengthBytes, head, records } = row.batch;
    let batch = batches.at(-1);
    if (batch === undefined || isBefore(batch, row.batch)) {
      const entries = records.filter(({ kind }) => kind === 'entry').length;
      found = await damageOf(view, row.batch);
      // Recovery keeps a write that lacks only a part of its head or trailer.
      const damage = found === 'torn' && isValid(row.batch) ? null : found;
      batch = {
        file,
        offsetBytes,
        lengthBytes,
        sequence: head?.batchSequence ?? null,
        entries,
        damage,
        records: [],
      };
      batches.push(batch);
    }
    // The two halves of a page are separate reads, between which a write can complete.
    batch.records.push(describeRow(row, found ?? 'writing', superseded.has(row.record)));
  }
  return batches;
}

function describeRow({ batch, record }: Row, damage: DiskDamage, isSuperseded: boolean): DiskRecord {
  const located = { ...placeOf(record), lengthBytes: record.lengthBytes, isDiscarded: record.givenUp };
  switch (record.kind) {
    case 'segmentHeader':
      return { ...located, kind: record.kind, sequence: record.sequence, baseIndex: record.baseIndex };
    case 'batch': {
      const { currentTerm: term, votedFor, commitIndex } = record.hardState;
      return {
        ...located,
        kind: record.kind,
        batchSequence: record.batchSequence,
        term,
        votedFor,
        commitIndex,
      };
    }
    case 'entry': {
      const { kind, index, term, entryKind, data } = record;
      const text =
        data.length > DECODED_BYTES_MAX
          ? `${entryKind}, ${data.length} bytes`
          : describeEntry(record, ({ command }) => printable(describeCommand(command)));
      return { ...located, kind, index, term, text, isSuperseded };
    }
    case 'bad': {
      const { kind, reason, copy } = record;
      const part = copy && {
        kind: copy.kind,
        batchSequence: copy.head.batchSequence,
        isBatchValid: isValid(batch),
      };
      return { ...located, kind, damage, reason, index: indexOf(batch, record), copy: part };
    }
  }
}
