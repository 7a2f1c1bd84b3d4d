// Maps the survey of a log to the result of recovery, without I/O. It replays the prefix that is kept (log-prefix.ts),
// determines what was lost after it (log-end.ts), and fits the log to the snapshots. recovery-cases.ts has the tables.
import { assert } from '../../raft/assert.ts';
import type { FoundLog } from './found-log.ts';
import { findLogEnd, type Loss } from './log-end.ts';
import { replayPrefix } from './log-prefix.ts';
import { LogReplay } from './log-replay.ts';
import { matchCase, SNAPSHOT_CASES, type SnapshotFacts } from './recovery-cases.ts';
import { unusableLogVerdict } from './recovery-verdicts.ts';
import { segmentName } from './segment-format.ts';
import type { Survey } from './survey.ts';

export function decideRecovery(survey: Survey): FoundLog {
  const prefix = replayPrefix(survey);
  const end = findLogEnd(survey, prefix);
  const { replay } = prefix;
  const { loss, markedVote } = end;
  const logged = replay.hardState;
  if (loss !== null) replay.hardState = loss.hardState;
  else if (markedVote !== null) replay.hardState = { ...markedVote, commitIndex: logged.commitIndex };
  const log: FoundLog = {
    names: survey.names,
    isFormat1: survey.chain.every(({ header }) => header.format === 1),
    replay,
    logId: survey.logId,
    survivingLogId: loss?.logId ?? null,
    kept: prefix.kept,
    tail: loss === null ? prefix.tail : null,
    lastWrite: prefix.lastWrite,
    previous: prefix.previous,
    unused: findUnused(survey),
    nextSequence: Math.max(survey.highestSequence, loss?.lastSequence ?? 0) + 1,
    nextBatch: (loss ?? prefix).lastBatch + 1,
    lastDurableIndexKnown: Math.max(lastAcknowledgedIndex(replay, loss), survey.snapshot.index),
    lostSegment: end.lostSegment,
    stateBeforeMark: markedVote === null ? null : logged,
    discard: [...survey.blank, ...end.discard],
    setAside: [...survey.orphans, ...end.setAside],
    verdicts: [...prefix.verdicts, ...end.verdicts],
  };
  const found = fitLostSnapshot(survey, fitSnapshot(survey, log, loss !== null));
  assertConsistent(survey, found, loss !== null);
  return found;
}

function findUnused({ blank, chain, suspects, closingMark }: Survey): string[] {
  const written = [...chain, ...suspects].map(({ sequence }) => sequence);
  const newest = segmentName(Math.max(...written, closingMark?.head.segmentSequence ?? 0));
  return blank.filter((name) => name > newest);
}

/**
 * Returns the highest index that the node may have acknowledged. After a loss it is at least one more than the last index,
 * because the lost records may have replaced some of the remaining entries. [W8]
 */
function lastAcknowledgedIndex({ lastIndex, refetchIndex }: LogReplay, loss: Loss | null): number {
  if (loss === null) return Math.max(lastIndex, refetchIndex);
  return Math.max(lastIndex + 1, loss.lastIndex, loss.refetchIndex);
}

/** Drops a log that does not continue the snapshot, as in figure 13 of the Raft paper. [W6] */
function fitSnapshot(survey: Survey, log: FoundLog, isCorrupt: boolean): FoundLog {
  const { index, term } = survey.snapshot;
  const { entriesBase, lastIndex, termAtSnapshot, entries, hardState, refetchIndex } = log.replay;
  const isTermKnown = termAtSnapshot !== 0;
  const name = matchCase(SNAPSHOT_CASES, {
    beginsAfterSnapshot: entriesBase > index,
    endsBeforeSnapshot: lastIndex < index,
    isTermKnown,
    hasConflict: isTermKnown ? term !== 0 && termAtSnapshot !== term : (entries[0]?.term ?? term) < term,
    hasLaterCommit: !isCorrupt && hardState.commitIndex > index,
  } satisfies SnapshotFacts);
  switch (name) {
    case 'matchingLog':
    case 'committedAfterConflict':
      return log;
    case 'missingSnapshot':
      return dropUnusableLog(survey, log, `the snapshot up to ${entriesBase} is missing`);
    case 'shortLog':
    case 'conflictingLog':
    case 'hiddenConflict': {
      if (isCorrupt) return dropLog(survey, log, 'setAside');
      // Entries that do not match the snapshot were never committed, but those lost earlier are still missing. [E11]
      const dropped = dropLog(survey, log, 'discard');
      dropped.replay.refetchIndex = refetchIndex > lastIndex ? refetchIndex : 0;
      return { ...dropped, lastDurableIndexKnown: Math.max(index, dropped.replay.refetchIndex) };
    }
  }
}

/**
 * Drops a log that lacks the last entry of a newer, damaged snapshot. That snapshot was meant to replace the log, whose
 * entries may never have been committed. [W8]
 */
function fitLostSnapshot(survey: Survey, log: FoundLog): FoundLog {
  const { lostSnapshot: lost, snapshot } = survey;
  if (lost === null || lost.index <= snapshot.index) return log;
  if (log.replay.entries[lost.index - snapshot.index - 1]?.term === lost.term) return log;
  const reason = `the snapshot up to ${lost.index} is corrupt, and the log no longer contains those entries`;
  const lastDurableIndexKnown = Math.max(log.lastDurableIndexKnown, lost.index);
  return { ...dropUnusableLog(survey, log, reason), lastDurableIndexKnown };
}

function dropUnusableLog(survey: Survey, log: FoundLog, reason: string): FoundLog {
  const [oldest] = survey.chain;
  const verdicts =
    oldest === undefined ? log.verdicts : [...log.verdicts, unusableLogVerdict(oldest, reason)];
  return { ...dropLog(survey, log, 'setAside'), verdicts };
}

/** Returns an empty log that begins at the snapshot and has the same hard state. The old segments move to `list`. */
function dropLog({ snapshot }: Survey, log: FoundLog, list: 'discard' | 'setAside'): FoundLog {
  const replay = new LogReplay(snapshot, snapshot);
  replay.hardState = log.replay.hardState;
  return {
    ...log,
    replay,
    kept: [],
    tail: null,
    lastWrite: null,
    previous: { sequence: 0, endBytes: 0 },
    [list]: [...log[list], ...log.kept.map(({ name }) => name)],
  };
}

/** Checks the decision. No content of the files can make these assertions fail. */
function assertConsistent({ snapshot, highestSequence }: Survey, found: FoundLog, isCorrupt: boolean): void {
  const { replay, kept, tail, lastWrite, previous, lastDurableIndexKnown } = found;
  const { entries, lastIndex } = replay;
  assert(
    lastIndex === snapshot.index + entries.length &&
      entries.every(({ index }, at) => index === snapshot.index + at + 1),
    'the recovered entries do not continue the snapshot without a gap',
  );
  assert(lastDurableIndexKnown >= lastIndex, 'the last acknowledged index is below the last index');
  const names = [...kept.map(({ name }) => name), ...found.discard, ...found.setAside];
  assert(new Set(names).size === names.length, 'recovery has two actions for one segment');
  assert(
    previous.sequence === (kept.at(-1)?.sequence ?? 0),
    'a new segment would not continue the kept ones',
  );
  assert(found.nextSequence > highestSequence, 'a new segment would reuse a sequence number');
  assert(
    lastWrite === null || lastWrite.name === kept.at(-1)?.name,
    'the last write is not in the newest segment',
  );
  assert(tail === null || (lastWrite !== null && !isCorrupt), 'the log would continue in a damaged segment');
}
