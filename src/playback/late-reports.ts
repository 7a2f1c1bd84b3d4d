// Selects what later lines of a recording report about the time before the end of a saved range. Nothing that happened
// after that end is included.
import type { EntryBatch } from '../../engine/protocol/control/entry-view.ts';
import type { MessagesEvent } from '../../engine/protocol/control/node-status.ts';
import { type ClusterView, outagesOf } from '../analysis/model/cluster-view.ts';
import type { FaultResult } from '../analysis/model/fault-result.ts';
import { plainItemOf, type TapeLine } from '../analysis/model/recording-line.ts';
import type { Tape } from '../analysis/recording/reader.ts';
import { Playback } from './playback.ts';

/** Messages, client operations and verdicts are reported within this time. */
export const LATE_MS = 5000;

/** Returns lines for the moment `end.at` of the recording that began at `startedAt`. `end` is its last view. */
export function lateReports(tape: Tape, end: ClusterView, startedAt: number): object[] {
  const t = end.at - startedAt;
  const timeOf = (line: TapeLine): number => tape.header.startedAt + line.t;
  const late = tape.lines
    .map(({ line }) => line)
    .filter((line) => timeOf(line) > end.at && timeOf(line) <= end.at + LATE_MS);
  const playback = new Playback(tape);
  const views = late.flatMap((line) =>
    plainItemOf(line)?.type === 'faultResult' ? playback.viewAt(timeOf(line)) : [],
  );
  const faultResult = completedResult(end, views);
  return [
    ...late.flatMap((line) => partUntil(line, end.at)),
    ...(faultResult ? [{ faultResult: { faultResult } }] : []),
  ].map((line) => ({ ...line, t }));
}

function partUntil(line: TapeLine, to: number): object | [] {
  if (line.event?.type === 'messages') {
    const { entries } = line.event;
    const messages = line.event.messages.filter(({ at }) => at <= to);
    const event = { ...line.event, messages, entries: entries && entriesUntil(entries, to) };
    return messages.length === 0 ? [] : { ...line, lateMs: undefined, event };
  }
  const item = plainItemOf(line);
  switch (item?.type) {
    case 'failover':
      // An open gap begins at the last write, which can precede the end although the leader was lost after it.
      return (item.failover.firstAcknowledgedAt ?? Infinity) <= to ? line : [];
    case 'faultResult':
      return (item.reportedAt ?? Infinity) <= to ? line : [];
    case 'judgement':
      return (item.judgement.broken?.to ?? Infinity) <= to && !item.judgement.broken?.isDismissed ? line : [];
    case 'outages':
      return item.outages.every((outage) => (outage.to ?? outage.from) <= to) ? line : [];
    case 'operations': {
      const operations = item.operations
        .filter(({ from }) => from <= to)
        .map((each) => ((each.to ?? to) <= to ? each : { ...each, to: null, outcome: 'unknown' }));
      return operations.length === 0 ? [] : { operations: { operations } };
    }
    default:
      return [];
  }
}

function entriesUntil({ followers, ...own }: NonNullable<MessagesEvent['entries']>, to: number): object {
  const until = (batches: readonly EntryBatch[] | undefined) => batches?.filter(([, , at]) => at <= to);
  return {
    ...Object.fromEntries(Object.entries(own).map(([stage, batches]) => [stage, until(batches)])),
    followers: followers.map(({ id, sent, acknowledged }) => ({
      id,
      sent: until(sent),
      acknowledged: until(acknowledged),
    })),
  };
}

/**
 * Returns the incident with the verdicts that were still being measured at the end. They count only if the incident has
 * had no further fault, recovery or outage until then.
 */
function completedResult(
  { faultResult: result, at: to }: ClusterView,
  later: readonly ClusterView[],
): FaultResult | null {
  if (result === undefined) return null;
  let { availability, loss } = result.verdict;
  for (const view of later) {
    const { faultResult: next, failovers } = view;
    if (next?.id !== result.id) break;
    const times = [
      ...next.faults.map(({ at, endedAt }) => endedAt ?? at),
      ...next.observations.map(({ at }) => at),
      ...[...outagesOf(view), ...outagesOf({ failovers })].map((outage) => outage.to ?? Infinity),
    ];
    if (times.some((at) => at > to) || next.verdict.hasLostEntries !== result.verdict.hasLostEntries) break;
    if (next.verdict.availability.kind === 'gap' || 'leaderlessMs' in next.verdict.availability)
      availability = next.verdict.availability;
    if (loss.kind === 'pending') loss = next.verdict.loss;
  }
  const isSame = availability === result.verdict.availability && loss === result.verdict.loss;
  return isSame ? null : { ...result, verdict: { ...result.verdict, availability, loss } };
}
