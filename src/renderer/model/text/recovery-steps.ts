// The text of the recovery steps, as a prediction and as a report.
import type {
  CatchUp,
  EntryRange,
  RecoveryStatus,
  RecoveryStep,
  RecoveryTimes,
} from '../../../../engine/protocol/control/recovery-report.ts';
import { nodeName } from './appearance.ts';
import { bytes, count, entryCount, milliseconds } from './format.ts';

export interface RecoveryLine {
  text: string;
  /** A second line, such as the file that the step concerns. */
  place?: string;
  tone?: 'bad' | 'warn' | 'good';
}

export function describePrediction(steps: readonly RecoveryStep[]): RecoveryLine[] {
  return steps.map((step) => describeStep(step, false));
}

export function describeRecovery(recovery: RecoveryStatus): RecoveryLine[] {
  const { steps, catchUp } = recovery;
  const times = measuredTimesOf(recovery);
  const wasSuspended = steps.some(({ kind }) => kind === 'suspendVoting');
  return [
    ...steps.map((step) => describeStep(step, true)),
    ...(times
      ? [{ text: `In all, it ${describeTimes(steps, times)}.`, place: describeTimeParts(times) }]
      : []),
    ...describeFetched(catchUp),
    describeState(catchUp, wasSuspended),
  ];
}

/** Returns null if the start was not timed, or if the node's clock stood still, as it does in a sandbox. */
export function measuredTimesOf({ times }: RecoveryStatus): RecoveryTimes | null {
  return times && totalMsOf(times) > 0 ? times : null;
}

export function totalMsOf({ snapshotMs, logMs, replayMs }: RecoveryTimes): number {
  return snapshotMs + logMs + replayMs;
}

/** `loaded the snapshot and replayed 4,412 entries in 80 ms` */
export function describeTimes(steps: readonly RecoveryStep[], times: RecoveryTimes): string {
  const loaded = steps.some(({ kind }) => kind === 'loadSnapshot') ? 'loaded the snapshot and ' : '';
  const { replayedEntries, skippedEntries = 0 } = times;
  const part = skippedEntries > 0 ? `${count(replayedEntries)} of ` : '';
  const entries = `${part}${entryCount(replayedEntries + skippedEntries)}`;
  return `${loaded}replayed ${entries} in ${milliseconds(totalMsOf(times))}`;
}

export function describeTimeParts({ snapshotMs, logMs, replayMs }: RecoveryTimes): string {
  const snapshot = snapshotMs === 0 ? '' : `${milliseconds(snapshotMs)} for the snapshot, `;
  return `${snapshot}${milliseconds(logMs)} to read the log files, ${milliseconds(replayMs)} to apply entries`;
}

function describeStep(step: RecoveryStep, isDone: boolean): RecoveryLine {
  const discard = isDone ? 'Discarded' : 'Discard';
  const skip = isDone ? 'Skipped' : 'Skip';
  switch (step.kind) {
    case 'startEmpty':
      return { text: `${isDone ? 'Started' : 'Start'} with an empty log.` };
    case 'dropLeftover':
      return { text: `${discard} an incomplete file that is not needed.`, place: step.file };
    case 'skipSnapshot':
      return { text: `${skip} a corrupt snapshot.`, place: step.file, tone: 'bad' };
    case 'loadSnapshot':
      return {
        text: `${isDone ? 'Loaded' : 'Load'} the snapshot of ${rangeText({ from: 1, to: step.index })}.`,
      };
    case 'readLog':
      if (step.entries === null) return { text: `${isDone ? 'Found' : 'Find'} no log entries to replay.` };
      return { text: `Read ${rangeText(step.entries)} from the log.` };
    case 'skipCorrupt':
      return {
        text: `${skip} a corrupt part of the log that is not needed.`,
        place: placeText(step),
        tone: 'warn',
      };
    case 'discardTorn':
      return {
        text: `${discard} the last batch as a torn write (${bytes(step.lostBytes)}).`,
        place: placeText(step),
        tone: 'bad',
      };
    case 'discardCorrupt':
      return {
        text: `${discard} the log from the first corrupt or missing record onward.`,
        place: placeText(step),
        tone: 'bad',
      };
    case 'discardLog':
      return {
        text: `${discard} the log, because a snapshot or segment that it depends on is lost.`,
        tone: 'bad',
      };
    case 'restoreVote': {
      const vote = step.votedFor === 0 ? '' : ` and the vote for ${nodeName(step.votedFor)}`;
      return { text: `${isDone ? 'Restored' : 'Restore'} term ${count(step.term)}${vote}.` };
    }
    case 'suspendVoting': {
      const reason =
        step.entries === null
          ? 'its votes and log entries were lost'
          : `it may have acknowledged ${rangeText(step.entries)}`;
      return {
        text: `${isDone ? 'Stopped voting' : 'Stop voting until a leader repairs the log'}, because ${reason}.`,
        tone: 'warn',
      };
    }
  }
}

function describeFetched({ sources, snapshotIndex, entries, truncated }: CatchUp): RecoveryLine[] {
  const source = sources.map((id) => nodeName(id)).join(' and ');
  const lines: RecoveryLine[] = [];
  if (truncated !== null)
    lines.push({
      text: `Removed ${rangeText(truncated)}, which conflicted with the leader’s log.`,
      tone: 'warn',
    });
  if (snapshotIndex > 0)
    lines.push({
      text: `Fetched the snapshot of ${rangeText({ from: 1, to: snapshotIndex })} from ${source}.`,
    });
  if (entries !== null) lines.push({ text: `Fetched ${rangeText(entries)} from ${source}.` });
  return lines;
}

function describeState({ state, sources }: CatchUp, wasSuspended: boolean): RecoveryLine {
  switch (state) {
    case 'waiting':
      return { text: 'Waiting for a leader…' };
    case 'fetching':
      return { text: 'Catching up…' };
    case 'elected':
      return { text: 'Became the leader.', tone: 'good' };
    case 'complete':
      if (wasSuspended) return { text: 'Caught up. The log is repaired.', tone: 'good' };
      return { text: sources.length === 0 ? 'Rejoined with nothing to fetch.' : 'Caught up.', tone: 'good' };
  }
}

function rangeText({ from, to }: EntryRange): string {
  return from === to ? `entry ${count(from)}` : `entries ${count(from)} to ${count(to)}`;
}

function placeText({ file, offsetBytes }: { file: string; offsetBytes: number }): string {
  return `${file}, offset ${count(offsetBytes)}`;
}
