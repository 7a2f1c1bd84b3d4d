// Reads the files of a log into immutable facts. It changes no file and classifies no damage; decide.ts does the latter.
import { assert } from '../../raft/assert.ts';
import { type FileSystem, joinPath, readInto } from '../files/file-system.ts';
import { type DamagedWrite, examineWrite, type Preceding } from './damaged-write.ts';
import { type ChainedSegment, type LogFolder, readLogFolder, type SegmentFile } from './log-folder.ts';
import type { SnapshotPoint } from './log-replay.ts';
import { findMissingSegment } from './newest-segments.ts';
import { BATCH_HEAD_BYTES, lastNonZero, SEGMENT_HEADER_BYTES } from './segment-format.ts';
import { findLaterBatch, type LaterBatch, lastIndexOfBatch, type Run, scanRun } from './segment-scan.ts';

/** What a segment shows even if its header or earlier batches are damaged. */
export interface SurveyedFile extends Readonly<SegmentFile> {
  /** The offset after the last byte that is not zero. */
  readonly usedBytes: number;
  /** The last batch with a valid head or trailer, with the last index of the log after that batch's valid records. */
  readonly newest: (LaterBatch & { readonly lastIndex: number }) | null;
  /** The segment's last write if it is damaged and no segment of the chain follows. */
  readonly damagedWrite: DamagedWrite | null;
}

export interface SurveyedSegment extends SurveyedFile, Readonly<ChainedSegment> {
  /** At least one. Each further run begins at the first recognizable batch after the hole that ends the run before it. */
  readonly runs: readonly Run[];
  /** The offset at which the log ends in this segment, according to the next one. */
  readonly endBytes: number;
}

export interface Survey extends Readonly<Omit<LogFolder, 'chain' | 'suspects'>> {
  /** The snapshot that was loaded. */
  readonly snapshot: SnapshotPoint;
  /** A newer snapshot that was in use and is damaged. */
  readonly lostSnapshot: SnapshotPoint | null;
  readonly chain: readonly SurveyedSegment[];
  readonly suspects: readonly SurveyedFile[];
  /** The content of the chain's newest segment. */
  readonly newestBytes: Uint8Array;
  /** A suspect that `newest-segments` lists as written. */
  readonly notedSuspect: string | null;
}

export async function surveyLog(
  fs: FileSystem,
  folder: string,
  { snapshot, lostSnapshot }: Pick<Survey, 'snapshot' | 'lostSnapshot'>,
): Promise<Survey> {
  const files = await readLogFolder(fs, folder, snapshot.index);
  const read = async (file: SegmentFile | undefined): Promise<Uint8Array> =>
    file === undefined
      ? new Uint8Array(0)
      : readInto(fs, joinPath(folder, file.name), new Uint8Array(file.sizeBytes));
  const examine = (
    { sequence }: SegmentFile,
    bytes: Uint8Array,
    offsetBytes: number,
    preceding: Preceding,
  ): DamagedWrite =>
    examineWrite(
      { disk: fs, bytes, sequence, logId: files.logId, closingMark: files.closingMark },
      offsetBytes,
      preceding,
    );
  const chain: SurveyedSegment[] = [];
  let bytes: Uint8Array = new Uint8Array(0);
  let reading = read(files.chain[0]);
  for (const [at, segment] of files.chain.entries()) {
    bytes = await reading;
    const next = files.chain[at + 1];
    // Reads the next file while this one is checked.
    reading = read(next);
    // The kernel may have evicted a page that it failed to write since the header was validated. [W17]
    if (next === undefined) bytes.set(segment.start.subarray(0, bytes.length));
    const surveyed = surveySegment(segment, bytes, next, snapshot.index);
    const run = next === undefined ? surveyed.runs.at(-1) : undefined;
    const damagedWrite = run?.hole
      ? examine(segment, bytes, run.endBytes, { head: run.head, maxIndex: run.lastIndex })
      : null;
    chain.push({ ...surveyed, damagedWrite });
  }
  const suspects: SurveyedFile[] = [];
  const preceding: Preceding = {
    head: null,
    maxIndex: chain.at(-1)?.runs.at(-1)?.lastIndex ?? snapshot.index,
  };
  for (const file of files.suspects) {
    const content = await read(file);
    const surveyed = surveyFile(file, content, files.logId, 0);
    suspects.push({
      ...surveyed,
      damagedWrite: examine(file, content, surveyed.newest?.offsetBytes ?? 0, preceding),
    });
  }
  const notedSuspect = suspects.length === 0 ? null : await findMissingSegment(fs, folder);
  return { ...files, snapshot, lostSnapshot, chain, suspects, newestBytes: bytes, notedSuspect };
}

function surveySegment(
  segment: ChainedSegment,
  bytes: Uint8Array,
  next: ChainedSegment | undefined,
  snapshotIndex: number,
): Omit<SurveyedSegment, 'damagedWrite'> {
  const { header } = segment;
  const isNewest = next === undefined;
  const endBytes =
    isNewest || next.brokenBefore ? bytes.length : Math.min(bytes.length, next.header.previousEndBytes);
  const scanFrom = (start: LaterBatch, lastIndex: number): Run =>
    scanRun(bytes, { header, start, lastIndex, endBytes, isNewest, snapshotIndex });
  const head = segment.firstHead;
  assert(head !== null, `${segment.name} is in the chain without a batch head`);
  const runs: Run[] = [];
  let run = scanFrom({ offsetBytes: SEGMENT_HEADER_BYTES, head }, header.baseIndex);
  while (run.hole !== null) {
    const wanted = { logId: header.logId, segmentSequence: header.sequence, afterBatch: run.lastBatch + 1 };
    const later = findLaterBatch(bytes.subarray(0, endBytes), run.hole.offsetBytes, wanted);
    if (later === null) break;
    runs.push(run);
    run = scanFrom(later, later.head.lastIndexBefore);
  }
  // The scan has already read the zeros at the end of an intact file.
  const used = run.hole === null && endBytes === bytes.length ? bytes.subarray(0, run.endBytes) : bytes;
  runs.push(isNewest ? run : joinRun(run, next));
  return { ...segment, ...surveyFile(segment, used, header.logId, run.lastBatchOffsetBytes), runs, endBytes };
}

/** Returns a segment's last run, with a hole if the next segment does not begin where it ends. */
function joinRun(run: Run, { header, brokenBefore }: ChainedSegment): Run {
  const joins =
    !brokenBefore && run.endBytes === header.previousEndBytes && run.lastIndex === header.baseIndex;
  if (joins || run.hole !== null) return run;
  const reason = brokenBefore ? 'later segments are missing' : 'records are missing';
  return { ...run, hole: { offsetBytes: run.endBytes, reason } };
}

/** Searches for batch heads from the offset `start` on. */
function surveyFile(
  file: SegmentFile,
  bytes: Uint8Array,
  logId: Uint8Array | null,
  start: number,
): Omit<SurveyedFile, 'damagedWrite'> {
  const findAfter = (offset: number, afterBatch: number): LaterBatch | null =>
    findLaterBatch(bytes, offset, { logId, segmentSequence: file.sequence, afterBatch });
  let last: LaterBatch | null = null;
  for (let found = findAfter(start, 0); found !== null; ) {
    last = found;
    found = findAfter(found.offsetBytes + BATCH_HEAD_BYTES, found.head.batchSequence);
  }
  const newest = last && { ...last, lastIndex: lastIndexOfBatch(bytes, last) };
  return { ...file, usedBytes: lastNonZero(bytes) + 1, newest };
}
