// Selects the events that show what one node did with one log index. The events are observations, not violations.

import type { NumberedLine } from '../../analysis/recording/reader.ts';
import { sizeIn } from '../recording/snapshots.ts';
import type { Call, Moment, Run } from './run.ts';

export type HistoryEvent = Moment &
  /** `firstIndex`: where the known part of a compacted log starts. */
  (
    | { kind: 'restarted'; firstIndex?: number }
    | { kind: 'started'; index: number; term: number; command: string | undefined }
    | ({ kind: 'received'; isAccepted: boolean | undefined; bytes?: number } & Pick<
        Call,
        'type' | 'from' | 'term' | 'index' | 'indexTerm' | 'end' | 'commit'
      >)
    | SaveEvent
    | { kind: 'applied'; index: number; command: string | undefined }
    | { kind: 'deliveredSnapshot'; index: number; bytes?: number }
  );

export interface SaveEvent extends Moment {
  kind: 'saved';
  last: number | undefined;
  previousLast: number | undefined;
  /** Present if the save changed the size of the snapshot. */
  snapshotBytes?: number;
  /** The end of the request in progress, if the log grew beyond every request since the previous save. */
  requestEnd?: number;
}

export interface HistorySubject {
  node: string;
  /** Null if the evidence names no index, as after a panic. */
  index: number | null;
  /** The last moment to include. */
  until: Moment;
}

export interface IndexHistory extends Omit<HistorySubject, 'until'> {
  /** In order of time. */
  events: HistoryEvent[];
  /** The time from the node's last restart to the failure, if it applied nothing in that time. */
  idleSinceRestartMs: number | null;
}

export function historyOf(
  run: Run,
  lines: readonly NumberedLine[],
  subject: HistorySubject,
  eventsMax: number,
): IndexHistory {
  const { node, index, until } = subject;
  const restart = lastRestart(run, lines, subject);
  const since = restart?.line ?? 0;
  const applies = eventsOf(run.applies, subject).map(({ line, t, index, command, isSnapshot, bytes }) =>
    isSnapshot
      ? ({ kind: 'deliveredSnapshot', line, t, index, ...(bytes !== undefined && { bytes }) } as const)
      : ({ kind: 'applied', line, t, index, command } as const),
  );
  const requests = requestsTo(run, subject);
  const saves = savesOf(run, subject);
  const snapshot = requests.findLast(({ type }) => type === 'InstallSnapshot');
  const byImportance: (HistoryEvent | undefined)[] = [
    applies.at(-1),
    restart,
    ...(index === null
      ? [received(requests.at(-1)), saves.at(-1)]
      : entryEvents(run, lines, { ...subject, index }, since)),
    applies.findLast(({ kind }) => kind === 'deliveredSnapshot'),
    received(snapshot),
    saves.findLast((save) => save.snapshotBytes !== undefined),
    index === null ? undefined : applies.slice(0, -1).findLast(({ kind }) => kind === 'applied'),
    saves.findLast(({ line }) => line < since),
  ];
  const events = byImportance
    .filter((event) => event !== undefined)
    .filter((event, position, all) => all.findIndex(({ line }) => line === event.line) === position)
    .slice(0, eventsMax)
    .sort((a, b) => a.line - b.line);
  const isIdle = run.observed.includes('applies') && applies.every(({ line }) => line < since);
  return { node, index, events, idleSinceRestartMs: restart && isIdle ? until.t - restart.t : null };
}

/** Returns the last save that added or replaced the entry at the subject's index. */
export function saveOfEntry(
  run: Run,
  lines: readonly NumberedLine[],
  subject: HistorySubject & { index: number },
): SaveEvent | undefined {
  const { node, index } = subject;
  const rewrites = new Set(
    lines
      .filter(({ line }) => line.n === node && (line.log?.[0]?.[0] ?? Infinity) <= index)
      .map(({ number }) => number),
  );
  const saves = savesOf(run, subject);
  const position = saves.findLastIndex(
    ({ last = -1, previousLast = 0, line }) => last >= index && (previousLast < index || rewrites.has(line)),
  );
  const save = saves[position];
  if (save === undefined) return undefined;
  const since = saves[position - 1]?.line ?? 0;
  const recent = requestsTo(run, { ...subject, until: save }).filter((call) => answerLine(call) > since);
  const request = recent.findLast((call) => answerLine(call) > save.line && call.answer?.isYes);
  if (request?.end === undefined) return save;
  const isUnexplained =
    (save.previousLast ?? Infinity) < index &&
    recent.every((call) => call.answer?.isYes === false || (call.end ?? Infinity) < index) &&
    !run.starts.some(
      (start) =>
        start.node === node &&
        start.isLeader &&
        start.index === index &&
        start.line > since &&
        start.term <= request.term,
    );
  return isUnexplained ? { ...save, requestEnd: request.end } : save;
}

/** Returns how the entry reached the node, its save and removal, and the first request after `since` that committed it. */
function entryEvents(
  run: Run,
  lines: readonly NumberedLine[],
  subject: HistorySubject & { index: number },
  since: number,
): (HistoryEvent | undefined)[] {
  const { index } = subject;
  const save = saveOfEntry(run, lines, subject);
  const accepted = requestsTo(run, subject).filter(
    ({ type, answer }) => type === 'AppendEntries' && answer?.isYes !== false,
  );
  const carriers = accepted.filter((call) => (call.index ?? index) < index && (call.end ?? -1) >= index);
  const saving = (save?.requestEnd === undefined ? carriers : accepted).findLast(
    (call) => save && (call.arrived?.line ?? 0) < save.line && answerLine(call) > save.line,
  );
  const start = eventsOf(run.starts, subject).findLast((result) => result.isLeader && result.index === index);
  const latestTerm = carriers.at(-1)?.term;
  return [
    received(saving),
    start && {
      kind: 'started',
      line: start.line,
      t: start.t,
      index,
      term: start.term,
      command: start.command,
    },
    save,
    received(carriers.find(({ term }) => term === latestTerm)),
    savesOf(run, subject).findLast(
      ({ last = index, previousLast = -1 }) => last < index && previousLast >= index,
    ),
    received(accepted.find(({ commit = -1, arrived }) => commit >= index && (arrived?.line ?? 0) > since)),
  ];
}

function eventsOf<Event extends Moment & { node: string }>(
  events: readonly Event[],
  { node, until }: HistorySubject,
): Event[] {
  return events.filter((event) => event.node === node && event.line <= until.line);
}

function lastRestart(
  run: Run,
  lines: readonly NumberedLine[],
  subject: HistorySubject,
): HistoryEvent | undefined {
  const stop = eventsOf(run.stops, subject).at(-1);
  const start = stop && run.topologies.find(({ line, up }) => line > stop.line && up.has(subject.node));
  if (start === undefined || start.line > subject.until.line) return undefined;
  const { first = 1 } =
    lines.findLast(
      ({ number, line }) => number < start.line && line.n === subject.node && line.first !== undefined,
    )?.line ?? {};
  return { kind: 'restarted', line: start.line, t: start.t, ...(first > 1 && { firstIndex: first }) };
}

/** Returns the requests from leaders, in order of arrival. */
function requestsTo(run: Run, { node, until }: HistorySubject): Call[] {
  return run.calls
    .filter(
      ({ type, to, arrived }) =>
        type !== 'RequestVote' && to === node && arrived && arrived.line <= until.line,
    )
    .sort((a, b) => (a.arrived?.line ?? 0) - (b.arrived?.line ?? 0));
}

function answerLine({ answer, lost }: Call): number {
  return (answer ?? lost)?.line ?? Infinity;
}

function received(call: Call | undefined): HistoryEvent | undefined {
  if (call?.arrived === undefined) return undefined;
  const { arrived, answer, type, from, term, index, indexTerm, end, commit, fields } = call;
  const bytes = type === 'InstallSnapshot' && fields ? sizeIn({ fields }) : undefined;
  return {
    kind: 'received',
    ...arrived,
    type,
    from,
    term,
    index,
    indexTerm,
    end,
    commit,
    isAccepted: answer?.isYes,
    ...(bytes !== undefined && { bytes }),
  };
}

function savesOf(run: Run, subject: HistorySubject): SaveEvent[] {
  return eventsOf(run.saves, subject).map((save, position, all) => {
    const { line, t, last, snapshotBytes } = save;
    const before = all[position - 1];
    const event: SaveEvent = { kind: 'saved', line, t, last, previousLast: before?.last };
    return snapshotBytes === undefined || snapshotBytes === (before?.snapshotBytes ?? 0)
      ? event
      : { ...event, snapshotBytes };
  });
}
