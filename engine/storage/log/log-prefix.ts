// The first step of the decision: replays the surveyed segments up to the end of the log, or up to the first damage that the
// snapshot does not cover.
import { assert } from '../../raft/assert.ts';
import type { RecoveryVerdict } from '../types.ts';
import { closesSegment } from './closing-mark.ts';
import { emptyHeadOf } from './damaged-write.ts';
import type { FoundLog, KeptSegment } from './found-log.ts';
import { LogReplay } from './log-replay.ts';
import { findMarkAfter } from './mark-evidence.ts';
import { matchCase, RUN_CASES, type RunFacts } from './recovery-cases.ts';
import {
  corruptionVerdict,
  coveredVerdict,
  damagedCopyVerdict,
  leftoverVerdict,
  tornVerdict,
  unusableLogVerdict,
} from './recovery-verdicts.ts';
import { SEGMENT_HEADER_BYTES } from './segment-format.ts';
import type { DamagedCopy, Hole, Records, Run } from './segment-scan.ts';
import type { Survey, SurveyedSegment } from './survey.ts';
import { isNewer } from './vote-file.ts';

/** The part of the log that is kept. See FoundLog for the other fields. */
export interface LogPrefix
  extends Pick<FoundLog, 'replay' | 'kept' | 'tail' | 'lastWrite' | 'previous' | 'verdicts'> {
  /** The number of the last complete batch; 0 if there is none. */
  lastBatch: number;
  /** Set if the prefix ends at corruption. `segment` is null if the corruption precedes the chain. */
  corruption: { segment: SurveyedSegment | null; offsetBytes: number } | null;
}

/** A run in its segment. */
interface Place {
  segment: SurveyedSegment;
  run: Run;
}

/** The runs up to and including `last`. */
interface Replayed extends Pick<LogPrefix, 'replay' | 'verdicts'> {
  last: Place;
  hole: Hole | null;
  maxIndexes: Map<SurveyedSegment, number>;
  /** The hard state comes from the head of a batch that is not kept, so it must be written again. */
  isStateLoose: boolean;
}

export function replayPrefix(survey: Survey): LogPrefix {
  const { chain, snapshot } = survey;
  const [oldest] = chain;
  if (oldest === undefined || !survey.complete) return emptyPrefix(survey);
  const replay = new LogReplay(snapshot, { index: oldest.header.baseIndex, term: oldest.header.baseTerm });
  const verdicts: RecoveryVerdict[] = survey.headless.map(leftoverVerdict);
  const maxIndexes = new Map<SurveyedSegment, number>();
  const places = chain.flatMap((segment) => segment.runs.map((run): Place => ({ segment, run })));
  let isStateLoose = false;
  // The first head after a gap may hold the only copy of the vote, so it counts even if its batch is torn.
  let isAfterGap = true;
  for (let place = places[0]; ; ) {
    assert(place !== undefined, 'the replay has passed the last run');
    const { segment, run } = place;
    if (isAfterGap) replay.adoptState(run.start.head);
    replay.add(run);
    for (const copy of run.damagedCopies)
      if (!isTornCopy(place, copy)) verdicts.push(damagedCopyVerdict(segment, copy));
    isStateLoose = run.head === null && (isAfterGap || isStateLoose);
    maxIndexes.set(segment, maxIndexOf(run, maxIndexes.get(segment) ?? 0));
    const { name, hole, next } = classifyEnd(survey, replay, place, places.slice(places.indexOf(place) + 1));
    if (next === undefined) {
      const replayed = { replay, verdicts, last: place, hole, maxIndexes, isStateLoose };
      const isCorrupt = name === 'corruption' || name === 'corruptLastBatch';
      return isCorrupt ? endAtCorruption(survey, replayed, name) : endAtTail(survey, replayed, name);
    }
    if (hole !== null) {
      const endBytes = next.segment === segment ? next.run.start.offsetBytes : segment.endBytes;
      verdicts.push(coveredVerdict(segment, hole, endBytes, snapshot.index > 0));
    }
    if (name !== 'intact') replay.resumeAt(indexBefore(next));
    isAfterGap = name === 'coveredDamage';
    place = next;
  }
}

/** A write that lacks only a part of its head or trailer is kept. It is normal after a crash, and ends its segment. [W7] */
function isTornCopy({ segment, run }: Place, copy: DamagedCopy): boolean {
  return copy.isIncomplete && copy.batchSequence === run.lastBatch && run === segment.runs.at(-1);
}

function emptyPrefix({ chain: [oldest], snapshot }: Survey): LogPrefix {
  return {
    replay: new LogReplay(snapshot, { index: 0, term: 0 }),
    kept: [],
    tail: null,
    lastWrite: null,
    previous: { sequence: 0, endBytes: 0 },
    verdicts: oldest === undefined ? [] : [unusableLogVerdict(oldest, 'earlier segments are missing')],
    lastBatch: 0,
    corruption: oldest === undefined ? null : { segment: null, offsetBytes: 0 },
  };
}

/** Classifies the end of a run. `next` is the run with which the log continues, if it does. */
function classifyEnd(
  survey: Survey,
  replay: LogReplay,
  { segment, run }: Place,
  later: readonly Place[],
): { name: keyof typeof RUN_CASES; hole: Hole | null; next: Place | undefined } {
  const snapshotIndex = survey.snapshot.index;
  const damagedBatch = run.lastBatch + 1;
  const nextSegment = later.find((place) => place.segment !== segment);
  const mark = findMarkAfter(survey, replay, damagedBatch);
  const isShort = mark?.segmentSequence === segment.sequence;
  const hole = run.hole ?? (isShort ? { offsetBytes: run.endBytes, reason: 'records are missing' } : null);
  const covered = [later[0], nextSegment].find((place) => place && indexBefore(place) <= snapshotIndex);
  const header = nextSegment?.segment.header;
  const name = matchCase(RUN_CASES, {
    isDamaged: hole !== null,
    isContinuedFromSnapshot: header?.baseIndex === snapshotIndex && header.baseTerm === 0,
    isCovered: covered !== undefined,
    hasLaterWrite:
      later.length > 0 ||
      mark !== null ||
      survey.suspects.some(({ newest }) => newest !== null && newest.head.batchSequence > damagedBatch),
    isTorn: segment.damagedWrite?.isTorn === true,
    isEmpty: emptyHeadOf(segment.damagedWrite) !== null,
  } satisfies RunFacts);
  return { name, hole, next: hole === null ? nextSegment : covered };
}

/** Keeps the valid records before the corruption, including those of the damaged batch. [W8] */
function endAtCorruption(
  { closingMark, logId }: Survey,
  replayed: Replayed,
  name: 'corruption' | 'corruptLastBatch',
): LogPrefix {
  const { replay, verdicts, hole, maxIndexes } = replayed;
  const { segment, run } = replayed.last;
  assert(hole !== null, 'corruption has no hole');
  replay.add(run.partial);
  maxIndexes.set(segment, maxIndexOf(run.partial, maxIndexes.get(segment) ?? 0));
  const isClosed = closingMark !== null && closesSegment(closingMark, logId, segment.sequence);
  const endBytes = Math.max(segment.usedBytes, isClosed ? closingMark.offsetBytes : 0);
  return {
    replay,
    kept: keptSegments(maxIndexes),
    tail: null,
    lastWrite: null,
    previous: { sequence: segment.sequence, endBytes: hole.offsetBytes },
    verdicts: [...verdicts, corruptionVerdict(segment, hole, endBytes, name)],
    lastBatch: run.lastBatch,
    corruption: { segment, offsetBytes: hole.offsetBytes },
  };
}

/** Ends the log after the newest segment's last complete batch. A torn or empty batch after it is discarded entirely. [W7] */
function endAtTail(
  { snapshot, newestBytes }: Survey,
  replayed: Replayed,
  found: keyof typeof RUN_CASES,
): LogPrefix {
  const { replay, verdicts, hole, maxIndexes } = replayed;
  const { segment, run } = replayed.last;
  const { header, name, sequence } = segment;
  const { endBytes } = run;
  // The header is written with the first batch, and needs that batch's head even if the rest is torn.
  const offsetBytes = run.lastBatchOffsetBytes === SEGMENT_HEADER_BYTES ? 0 : run.lastBatchOffsetBytes;
  const lostCopy = run.damagedCopies.find(({ batchSequence }) => batchSequence === run.lastBatch);
  // On a full disk, a trailer that was never written may have no block.
  const writtenEnd = lostCopy?.kind === 'trailer' ? lostCopy.offsetBytes : endBytes;
  const bytes = newestBytes.subarray(offsetBytes, Math.max(writtenEnd, segment.start.length));
  const usedBytes = hole === null ? endBytes : segment.usedBytes;
  // Damage can hide that the base term conflicts with the snapshot. Recovery would then drop this segment, with any new
  // entries in it, as soon as the damaged segment is gone. [W6]
  const hasOutdatedBase =
    replay.lastTerm === 0 &&
    header.baseIndex === snapshot.index &&
    header.baseTerm !== 0 &&
    header.baseTerm !== snapshot.term;
  // An empty batch may have been durable, so its vote counts. Its bytes stay, because a closing mark may refer to them.
  const empty = emptyHeadOf(segment.damagedWrite);
  const isCorrupt = found === 'corruptEmptyBatch';
  const keepsHead = empty !== null && (isCorrupt || isNewer(empty.hardState, replay.hardState));
  if (keepsHead) replay.adoptState(empty);
  const verdict =
    hole &&
    (isCorrupt
      ? coveredVerdict(segment, hole, usedBytes, false)
      : tornVerdict(segment, hole, endBytes, usedBytes));
  // With one copy, a single flipped bit could pass as a tear, so a later segment must prove the batch durable. [W13]
  const isSealed =
    lostCopy !== undefined ||
    keepsHead ||
    replayed.isStateLoose ||
    hasOutdatedBase ||
    endBytes <= SEGMENT_HEADER_BYTES;
  return {
    replay,
    kept: keptSegments(maxIndexes),
    tail: { header, positionBytes: endBytes, sizeBytes: newestBytes.length, usedBytes, isSealed },
    lastWrite: { name, offsetBytes, bytes },
    previous: { sequence, endBytes },
    verdicts: verdict === null ? verdicts : [...verdicts, verdict],
    lastBatch: run.lastBatch,
    corruption: null,
  };
}

/** Returns the last index of the log before the run. */
function indexBefore({ segment, run }: Place): number {
  return run === segment.runs[0] ? segment.header.baseIndex : run.start.head.lastIndexBefore;
}

function maxIndexOf({ entries }: Records, indexMin: number): number {
  return entries.reduce((max, { index }) => Math.max(max, index), indexMin);
}

function keptSegments(maxIndexes: Replayed['maxIndexes']): KeptSegment[] {
  return [...maxIndexes].map(([{ name, sequence, sizeBytes, header }, maxIndex]) => ({
    name,
    sequence,
    sizeBytes,
    baseIndex: header.baseIndex,
    maxIndex,
  }));
}
