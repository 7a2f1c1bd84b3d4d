// The second step of the decision: determines from everything after the kept prefix how far the log once reached. [W8]
import type { HardState } from '../../raft/types.ts';
import type { RecoveryVerdict } from '../types.ts';
import { emptyHeadOf } from './damaged-write.ts';
import type { FoundLog } from './found-log.ts';
import type { LogPrefix } from './log-prefix.ts';
import type { LogReplay } from './log-replay.ts';
import { findMarkAfter, isOutdated, laterMark } from './mark-evidence.ts';
import { MARK_CASES, type MarkFacts, matchCase, SUSPECT_CASES, type SuspectFacts } from './recovery-cases.ts';
import { corruptionVerdict, destroyedVerdict, tornVerdict } from './recovery-verdicts.ts';
import { type BatchHead, segmentName } from './segment-format.ts';
import type { Survey, SurveyedFile } from './survey.ts';
import { isNewer } from './vote-file.ts';

/** The last known state of a log that has lost its end. */
export interface Loss {
  /** The segment of the last batch that was found after the damage; 0 if there is none. */
  readonly lastSequence: number;
  readonly lastBatch: number;
  readonly lastIndex: number;
  readonly hardState: HardState;
  readonly refetchIndex: number;
  /** The log ID of that batch. */
  readonly logId: Uint8Array | null;
  /** A segment that ends in a corrupt batch whose term and vote are unknown. [E14] */
  readonly overwritten: string | null;
}

/** See FoundLog for the other fields. */
export interface LogEnd extends Pick<FoundLog, 'lostSegment' | 'discard' | 'setAside' | 'verdicts'> {
  /** Null if the prefix is the whole log. */
  loss: Loss | null;
  /** A term and vote that only `closing-mark` holds. [W12] */
  markedVote: HardState | null;
}

export function findLogEnd(survey: Survey, prefix: LogPrefix): LogEnd {
  const { replay, corruption, lastBatch } = prefix;
  const { corrupt, ...files } = classifySuspects(survey, prefix);
  const abandoned = [...survey.chain.slice(prefix.kept.length), ...corrupt];
  const { lastIndex, hardState, refetchIndex } = replay;
  let loss: Loss = {
    lastSequence: 0,
    lastBatch,
    lastIndex,
    hardState,
    refetchIndex,
    logId: null,
    overwritten: null,
  };
  const damaged = corruption?.segment;
  if (corruption !== null && damaged) {
    const isAfterHole = (damaged.newest?.offsetBytes ?? 0) >= corruption.offsetBytes;
    loss = extendLoss(loss, isAfterHole ? damaged : { ...damaged, newest: null }, lastBatch + 1);
  }
  // A segment that follows a torn batch reuses that batch's number, and supersedes it.
  for (const file of abandoned) loss = extendLoss(loss, file, loss.lastBatch);
  const isCorrupt = corruption !== null || corrupt.length > 0;
  return {
    ...files,
    ...applyMark(survey, replay, loss, isCorrupt),
    setAside: [...files.setAside, ...abandoned.map(({ name }) => name)],
  };
}

/** `corrupt` lists the suspects from the first corruption on. */
function classifySuspects(
  survey: Survey,
  { replay, corruption, lastBatch }: LogPrefix,
): Pick<LogEnd, 'discard' | 'setAside' | 'verdicts'> & { corrupt: readonly SurveyedFile[] } {
  const discard: string[] = [];
  const setAside: string[] = [];
  const verdicts: RecoveryVerdict[] = [];
  if (corruption !== null) return { discard, setAside, verdicts, corrupt: survey.suspects };
  const isMarked = findMarkAfter(survey, replay, lastBatch + 1) !== null;
  for (const [at, file] of survey.suspects.entries()) {
    const vote = emptyHeadOf(file.damagedWrite)?.hardState ?? replay.hardState;
    const name = matchCase(SUSPECT_CASES, {
      hasLaterWrite: isMarked || (file.newest?.head.batchSequence ?? 0) > lastBatch + 1,
      isNoted: file.name === survey.notedSuspect,
      isTorn: file.damagedWrite?.isTorn === true && !isNewer(vote, replay.hardState),
    } satisfies SuspectFacts);
    switch (name) {
      case 'tornWrite':
        discard.push(file.name);
        verdicts.push(tornVerdict(file, null, 0, file.usedBytes));
        break;
      case 'destroyedSegment':
        setAside.push(file.name);
        verdicts.push(destroyedVerdict(file, file.usedBytes));
        break;
      case 'corruption':
      case 'corruptLastBatch':
        verdicts.push(
          corruptionVerdict(file, { offsetBytes: 0, reason: 'invalid segment header' }, file.usedBytes, name),
        );
        return { discard, setAside, verdicts, corrupt: survey.suspects.slice(at) };
    }
  }
  return { discard, setAside, verdicts, corrupt: [] };
}

/** Returns the state after the file's last batch, unless that has a number below `batchMin`. */
function extendLoss(
  loss: Loss,
  { name, sequence, newest, damagedWrite }: SurveyedFile,
  batchMin: number,
): Loss {
  const after = (before: Loss, head: BatchHead, lastIndex: number): Loss => {
    const { batchSequence: lastBatch, hardState, refetchIndex, logId } = head;
    if (lastBatch < batchMin) return before;
    return {
      lastSequence: sequence,
      lastBatch,
      lastIndex,
      hardState,
      refetchIndex,
      logId,
      overwritten: null,
    };
  };
  const valid = newest === null ? loss : after(loss, newest.head, newest.lastIndex);
  // A torn write was never acknowledged, so only its valid head and entries count.
  if (damagedWrite === null || (damagedWrite.isTorn && emptyHeadOf(damagedWrite) === null)) return valid;
  const { head, maxIndex } = damagedWrite;
  if (head !== null) return after(valid, head, maxIndex);
  return { ...valid, lastIndex: Math.max(valid.lastIndex, maxIndex), overwritten: name };
}

/** Takes the last index, term and vote from `closing-mark` if the segments, which end at `reached`, do not reach it. */
function applyMark(
  survey: Survey,
  replay: LogReplay,
  reached: Loss,
  isLogCorrupt: boolean,
): Pick<LogEnd, 'loss' | 'lostSegment' | 'markedVote'> {
  const mark = laterMark(survey, reached.lastBatch);
  const lastSequence = Math.max(survey.chain.at(-1)?.sequence ?? 0, reached.lastSequence);
  const name = matchCase(MARK_CASES, {
    isLater: mark !== null,
    isOutdated: mark !== null && isOutdated(mark, replay),
    isSegmentLost: mark !== null && mark.segmentSequence > lastSequence,
    isLogCorrupt,
    hasNewerVote: mark !== null && isNewer(mark.hardState, reached.hardState),
  } satisfies MarkFacts);
  if (mark === null || name === 'outdatedMark' || name === 'redundantMark')
    return { loss: isLogCorrupt ? reached : null, lostSegment: reached.overwritten, markedVote: null };
  if (name === 'voteInMark') return { loss: null, lostSegment: null, markedVote: mark.hardState };
  const loss: Loss = {
    lastSequence: mark.segmentSequence,
    lastBatch: mark.batchSequence,
    lastIndex: Math.max(reached.lastIndex, mark.lastIndexBefore),
    hardState: isNewer(reached.hardState, mark.hardState) ? reached.hardState : mark.hardState,
    refetchIndex: mark.refetchIndex,
    logId: reached.logId,
    overwritten: reached.overwritten,
  };
  const lostSegment = name === 'lostSegment' ? segmentName(mark.segmentSequence) : reached.overwritten;
  return { loss, lostSegment, markedVote: null };
}
