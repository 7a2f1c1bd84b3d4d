// The rows of the event log, newest first. An incident is one row, which expands to show its events.

import type { FeedItem, Judgement } from '../../../analysis/model/cluster-view.ts';
import type { FindingView } from '../../../analysis/model/finding-view.ts';
import { isDown } from '../../../analysis/model/process-state.ts';
import { electionFacts, failedSuccessorIn } from '../../../analysis/timeline/election-facts.ts';
import type { EpisodeKind } from '../../../analysis/timeline/episode-draft.ts';
import type { Episode } from '../../../analysis/timeline/episodes.ts';
import { ruleLabel } from '../why/rule-texts.ts';
import { nodeName } from './appearance.ts';
import { headlineOf, outageBegin } from './episodes.ts';
import { type EventKind, isEcho, type Sentence, sentenceOf, withoutFileOffsets } from './events.ts';
import { findingWords } from './findings.ts';
import { count } from './format.ts';
import { isCorruptionFound, isLogRepaired } from './recovery.ts';

export interface EventRow {
  type: 'event';
  item: FeedItem;
  sentence: Sentence;
  /** How many events of the episode this row stands for. */
  times: number;
  /** There may have been more: not all events of its episode are kept. */
  isAtLeast: boolean;
  episode: Episode;
  /** The row is shown below its expanded incident. */
  isNested: boolean;
}

export interface EpisodeRow {
  type: 'episode';
  episode: Episode;
  headline: Pick<Sentence, 'text' | 'tone'>;
  isOpen: boolean;
}

export type Row = EventRow | EpisodeRow;

export interface RowFilter {
  hidden: readonly EventKind[];
  search: string;
  /** Ids of episodes that the user has folded or unfolded. */
  unfolded: ReadonlySet<number>;
}

const KINDS: Record<Exclude<EpisodeKind, 'other'>, EventKind> = {
  election: 'election',
  outage: 'process',
  fault: 'fault',
  members: 'members',
};

/** Feed items never change, so each is put into words once. */
const sentences = new WeakMap<FeedItem, Sentence>();

function wordsOf(item: FeedItem): Sentence {
  const sentence = sentences.get(item) ?? sentenceOf(item);
  sentences.set(item, sentence);
  return sentence;
}

export function rowsOf(
  episodes: readonly Episode[],
  { hidden, search, unfolded }: RowFilter,
): readonly Row[] {
  const wanted = search.trim().toLowerCase();
  const listed = wanted === '' ? withTransfersJoined(withSnapshotsJoined(episodes)) : episodes;
  const groups = listed.flatMap((episode): readonly Group[] => {
    if (episode.kind !== 'other' && hidden.includes(KINDS[episode.kind])) return [];
    const events = folded(episode).filter(({ sentence }) => !hidden.includes(sentence.kind));
    const [only] = events;
    if (only === undefined) return [];
    const found = wanted === '' ? events : events.filter((row) => textOf(row).includes(wanted));
    if (episode.kind === 'other' && events.length === 1) return found.map(standalone);
    const headline: EpisodeRow['headline'] = hasOnlySnapshots(episode)
      ? { text: `Snapshot taken (${count(episode.items.length)} in this log)`, tone: 'plain' }
      : headlineOf(episode);
    const isFound = headline.text.toLowerCase().includes(wanted);
    if (found.length === 0 && !isFound) return [];
    // What was searched for is shown at once.
    const isOpen = unfolded.has(episode.id) !== (wanted !== '' && !isFound);
    const shown = isFound ? events : found;
    const rows: Row[] = [
      { type: 'episode', episode, headline, isOpen },
      ...(isOpen ? shown.toReversed() : []),
    ];
    const notable = wanted === '' ? events.filter(isNotable) : [];
    return [{ at: timeOf(episode), rows }, ...notable.map(standalone)];
  });
  return groups
    .sort((left, right) => left.at - right.at)
    .reverse()
    .flatMap(({ rows }) => rows);
}

export function hasOnlySnapshots({ items }: Episode): boolean {
  return items.every((item) => item.source === 'node' && item.event.type === 'snapshotTaken');
}

/** Joins the snapshots of all nodes into one episode, which is listed at the time of the latest. */
function withSnapshotsJoined(episodes: readonly Episode[]): readonly Episode[] {
  const snapshots = episodes.filter(hasOnlySnapshots);
  const items = snapshots.flatMap((episode) => episode.items).sort((left, right) => left.at - right.at);
  const [first, latest] = [snapshots[0], items.at(-1)];
  if (first === undefined || latest === undefined) return episodes;
  const others = episodes.filter((episode) => !hasOnlySnapshots(episode));
  return [...others, { ...first, items, from: latest.at, to: latest.at }];
}

function isFailedTransfer(episode: Episode): boolean {
  if (episode.to === null || episode.after !== null || failedSuccessorIn(episode) === null) return false;
  return episode.before !== null && electionFacts(episode).candidates.length === 0;
}

/** Joins failed transfers of leadership into one episode, unless another incident lies between them. */
function withTransfersJoined(episodes: readonly Episode[]): readonly Episode[] {
  let run: FeedItem[] | null = null;
  return episodes.flatMap((episode) => {
    if (!isFailedTransfer(episode)) {
      if (episode.kind !== 'other') run = null;
      return episode;
    }
    const isFirst = run === null;
    run ??= [];
    run.push(...episode.items);
    return isFirst ? { ...episode, items: run } : [];
  });
}

export interface ViolationRow {
  type: 'violation';
  at: number;
  text: string;
  /** The evidence, if there is any to show. */
  finding: FindingView | null;
}

/**
 * Inserts a row for each violation that matches `search`, above the rows of its time. `broken` is the first violation of the
 * live checker, and is listed if the findings contain no violation.
 */
export function withViolations(
  rows: readonly Row[],
  { findings, broken }: { findings: readonly FindingView[]; broken: Judgement['broken'] },
  search: string,
): readonly (Row | ViolationRow)[] {
  const violations = findings
    .filter(({ isHint }) => !isHint)
    .map(
      (finding): ViolationRow => ({
        type: 'violation',
        at: finding.at,
        text: findingWords(finding),
        finding,
      }),
    );
  if (violations.length === 0 && broken !== null)
    violations.push({
      type: 'violation',
      at: broken.to,
      text: `Safety violation: ${broken.message}`,
      finding: null,
    });
  let all: readonly (Row | ViolationRow)[] = rows;
  for (const violation of violations) {
    if (!violation.text.toLowerCase().includes(search.trim().toLowerCase())) continue;
    const position = all.findIndex((row) => {
      if (row.type === 'event') return !row.isNested && row.item.at <= violation.at;
      return (row.type === 'violation' ? row.at : timeOf(row.episode)) <= violation.at;
    });
    all = all.toSpliced(position < 0 ? all.length : position, 0, violation);
  }
  return all;
}

/** A top-level row and the rows nested below it. */
interface Group {
  at: number;
  rows: readonly Row[];
}

/**
 * The time at which an incident is listed: a won election at its result, and any other incident at its start. While a node
 * that exited during a pause is down, the row describes that exit and has its time.
 */
export function timeOf(episode: Episode): number {
  const { kind, from, to, after, items } = episode;
  if (kind === 'outage' && to === null && outageBegin(episode) === 'pause')
    return items.find((item) => item.source === 'process' && isDown(item))?.at ?? from;
  return after === null ? from : (to ?? from);
}

function standalone(row: EventRow): Group {
  return { at: row.item.at, rows: [{ ...row, isNested: false }] };
}

/** Returns whether the event has its own row, which is visible while its incident is collapsed. */
function isNotable({ item }: EventRow): boolean {
  if (item.source === 'userAction') return item.isNotable === true;
  if (item.source === 'action') {
    const { action } = item;
    // A notice reports the wipe of a diverged node, with the place of its old files.
    const isWipe = action.kind === 'wipe' && !action.hadDiverged;
    const isOnRequest = action.kind === 'clientFault' || action.kind === 'releaseRequest';
    return action.kind === 'corrupt' || isWipe || isOnRequest || action.outcome === 'failed';
  }
  if (isCorruptionFound(item) || isLogRepaired(item)) return true;
  if (item.source !== 'node') return false;
  const { event } = item;
  if (event.type === 'alarmRaised') return event.alarm === 'diverged';
  return event.type === 'logTruncated' || event.type === 'snapshotInstalled';
}

/** Returns the name that precedes the row's sentence, or null if the sentence has it. */
export function speakerOf({ item, sentence }: EventRow): string | null {
  if (item.nodeId === null || item.source === 'action') return null;
  const name = nodeName(item.nodeId);
  return item.source === 'userAction' && sentence.text.split(/[\s:,'’]/).includes(name) ? null : name;
}

export function eventText(row: EventRow): string {
  const speaker = speakerOf(row);
  return `${speaker === null ? '' : `${speaker}: `}${withoutFileOffsets(row.sentence.text)}`;
}

function textOf({ item, sentence }: EventRow): string {
  const who = item.nodeId === null ? '' : nodeName(item.nodeId);
  const rule = sentence.rule === null ? '' : `${sentence.rule} ${ruleLabel(sentence.rule)}`;
  return `${who} ${sentence.text} ${rule}`.toLowerCase();
}

/** Joins events of one node with the same text into one row. */
function folded(episode: Episode): readonly EventRow[] {
  const rows = new Map<string, EventRow>();
  const isAtLeast = episode.items.some(({ isAfterGap }) => isAfterGap);
  const told = episode.items.filter((item) => !isEcho(item));
  // Candidates of other programs tell nothing else.
  for (const item of told.length > 0 ? told : episode.items) {
    const sentence = wordsOf(item);
    const key = `${item.nodeId} ${sentence.text}`;
    const same = rows.get(key);
    if (same === undefined)
      rows.set(key, { type: 'event', item, sentence, times: 1, isAtLeast, episode, isNested: true });
    else same.times += 1;
  }
  return [...rows.values()];
}
