// Selects the rows of Events that belong to an incident, and explains each of them. They are the result's Why?.
import type { ClusterView, FeedItem } from '../../../analysis/model/cluster-view.ts';
import { electionsOf, type FaultResult } from '../../../analysis/model/fault-result.ts';
import { episodeOfWin } from '../../../analysis/timeline/episodes.ts';
import { episodesIn } from '../playback/feed-episodes.ts';
import { eventText, hasOnlySnapshots, type Row, rowsOf, timeOf } from '../text/event-rows.ts';
import { withoutFileOffsets } from '../text/events.ts';
import { describeObstacle } from '../text/obstacle.ts';
import { explainEvent } from './event-explanation.ts';
import { explain } from './explain.ts';
import { type Question, timingKnownSince } from './explanation.ts';

export interface IncidentRow {
  at: number;
  /** The row's text in Events, as a sentence. */
  text: string;
  /** The row's own Why?. Null if it has none. */
  asked: Question | null;
  /** The answer of that Why?, without the parts that other rows report. */
  explanation: string | null;
}

/** Oldest first. */
export function incidentRows(incident: FaultResult, view: ClusterView): IncidentRow[] {
  const episodes = episodesIn(view.feed);
  const context = {
    episodes,
    standstill: describeObstacle(view),
    broken: view.judgement?.broken ?? null,
    isSimulated: view.nodes.some(({ process }) => process.isSimulated),
    timingKnownSince: timingKnownSince(view),
  };
  const won = electionsOf(incident).map((election) => episodeOfWin(episodes, election));
  const actionIds = incident.faults.map(({ actionId }) => actionId);
  const until = Math.max(incident.endedAt ?? Infinity, incident.observations.at(-1)?.at ?? 0);
  const isDuring = (at: number): boolean => incident.startedAt <= at && at <= until;
  const isChange = (item: FeedItem): boolean =>
    item.source === 'action'
      ? isDuring(item.at) || actionIds.includes(item.action.id)
      : isDuring(item.at) && (item.source === 'process' || item.faults !== undefined);
  const belongs = (row: Row): boolean => {
    if (hasOnlySnapshots(row.episode)) return false;
    if (row.type === 'event') return isDuring(row.item.at) || isChange(row.item);
    return won.includes(row.episode) || isDuring(timeOf(row.episode)) || row.episode.items.some(isChange);
  };
  const rows = rowsOf(episodes, { hidden: [], search: '', unfolded: new Set() });
  // A failover without a known fault begins after the event that caused it.
  const causes = rows.flatMap((row) =>
    row.episode.kind === 'election' && belongs(row) ? row.episode.cause : [],
  );
  return rows
    .filter((row) => belongs(row) || (row.type === 'episode' && causes.includes(row.episode)))
    .reverse()
    .map((row) => {
      const { episode } = row;
      const item = row.type === 'event' ? row.item : null;
      const why = item ? explainEvent(item, context.isSimulated) : explain({ episode, item }, context);
      const text = row.type === 'event' ? eventText(row) : withoutFileOffsets(row.headline.text);
      return {
        at: item?.at ?? timeOf(episode),
        text: text.replace(/\.?$/, '.'),
        asked: why && { episode, item },
        explanation: why?.ownAnswer ?? why?.answer ?? null,
      };
    });
}
