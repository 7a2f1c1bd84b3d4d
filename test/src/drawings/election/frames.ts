// Derives the election's drawing from each prefix of a run, as the window does.

import type { ClusterItem, ClusterView } from '../../../../src/analysis/model/cluster-view.ts';
import { momentOf, type TimedItem } from '../../../../src/analysis/model/recording-line.ts';
import { reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { OutlineBuilder } from '../../../../src/analysis/timeline/outline.ts';
import { drawElection } from '../../../../src/drawings/diagram/election-diagram.ts';
import { currentElection, electionContext } from '../../../../src/drawings/election/current-election.ts';
import type { Election, ElectionContent } from '../../../../src/drawings/election/election.ts';
import { electionContent } from '../../../../src/drawings/election/election-content.ts';
import {
  electionCaptions,
  electionTitle,
} from '../../../../src/renderer/features/sequences/election-text.ts';
import { electionTimers } from '../../../../src/renderer/features/sequences/election-timers.ts';
import { episodesIn } from '../../../../src/renderer/model/playback/feed-episodes.ts';
import type { RecordedRun } from './recorded-run.ts';
import { Reports } from './reports.ts';

/** The window reads the reports from this long before the election. */
const MARGIN_MS = 1000;

export interface Frame {
  view: ClusterView;
  /** Valid until the next frame. */
  reports: Reports;
  election: Election;
  content: ElectionContent;
  showsAll: boolean;
  timers: ReturnType<typeof electionTimers>;
  title: string;
  captions: ReturnType<typeof electionCaptions>;
  arrows: ReturnType<typeof drawElection>['arrows'];
}

/** Most reports contain only heartbeats, which are never drawn. */
function affectsArrows(item: ClusterItem): boolean {
  if (item.type !== 'event') return item.type === 'process';
  const { event } = item.event;
  if (event.type !== 'messages') return false;
  return (
    Boolean(event.entries?.committed?.length) ||
    event.messages.some(({ type }) => !type.startsWith('Heartbeat'))
  );
}

/** Yields the winner's path and the drawing of all messages after each item that changes their input. */
export function* framesOf({ first, batches }: RecordedRun): Generator<Frame> {
  const outline = OutlineBuilder.from(first);
  const reports = new Reports();
  const received: TimedItem[] = [];
  let view = first;
  let lastInput: unknown[] = [];
  let election: Election | null = null;
  for (const { process } of first.nodes) reports.add({ type: 'process', process });
  for (const { item, now } of batches.flatMap(({ items, at }) => items.map((item) => ({ item, now: at })))) {
    const at = momentOf(item, now);
    view = reduceBatch(view, { sequence: view.sequence + 1, at: now, dropped: 0, items: [item] });
    outline.add(item, at);
    reports.add(item);
    const isRead = affectsArrows(item);
    if (isRead) received.push({ at, item });
    const context = electionContext(view);
    const input = [view.feed, JSON.stringify(context), outline.version, view.faultResult?.id];
    const isChanged = input.some((each, position) => each !== lastInput[position]);
    lastInput = input;
    if (isChanged) election = currentElection(episodesIn(view.feed), context);
    if (election === null || !(isChanged || isRead)) continue;
    const from = election.range.from - MARGIN_MS;
    const items = received.filter((each) => from <= each.at);
    const nodeIds = view.nodes.map(({ process }) => process.nodeId);
    for (const showsAll of [false, true]) {
      const content = electionContent(election, { items, spans: outline.outline().spans, nodeIds, showsAll });
      const captions = electionCaptions(election, content, now, showsAll);
      const { arrows } = drawElection({
        ...captions,
        content,
        labelOf: () => '',
        nameOf: (id) => `n${id}`,
        measure: (text, size) => (text.length * size) / 2,
        isGrowing: election.state.kind !== 'won',
        width: 900,
        height: 300,
        fontSize: 12,
      });
      yield {
        view,
        reports,
        election,
        content,
        captions,
        arrows,
        showsAll,
        timers: electionTimers(election, view, now),
        title: electionTitle(election, content, now),
      };
    }
  }
}
