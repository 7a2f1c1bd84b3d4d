// Finds the faults and elections that cross the clients' lanes.
import { type Action, isFaultAction, separatedBy } from '../../../analysis/model/action.ts';
import type { FeedItem } from '../../../analysis/model/cluster-view.ts';
import type { LaneMarker } from '../../../drawings/clients/lane-model.ts';
import { faultClause, subject } from '../../../shared/action-text.ts';

/** The markers before the first operation only give its context. */
const EARLIER_MAX = 2;

/** `firstAt` is the start of the first operation. */
export function laneMarkers(feed: readonly FeedItem[], firstAt: number): LaneMarker[] {
  const markers = feed.flatMap(markerOf).sort((left, right) => left.at - right.at);
  const earlier = markers.filter(({ at }) => at < firstAt);
  const lasting = earlier.slice(earlier.findLastIndex(({ kind }) => kind === 'recovery') + 1);
  const context = lasting.some(({ kind }) => kind === 'fault') ? lasting.slice(-EARLIER_MAX) : [];
  return [...context, ...markers.filter(({ at }) => at >= firstAt)];
}

function markerOf(item: FeedItem): LaneMarker | [] {
  const { at } = item;
  if (item.source === 'node' && item.event.type === 'leaderElected')
    return { at, kind: 'election', text: `n${item.nodeId} elected` };
  if (item.source !== 'action' || item.action.outcome === 'failed') return [];
  const { action } = item;
  // A kill at a kill point is recorded after the exit, which can follow the next election.
  if (action.kind === 'killAt')
    return {
      at: action.since ?? at,
      kind: 'fault',
      text: subject(action.nodeIds, `killed ${action.point.replace('-', ' ')}`),
      followsCommit: action.point === 'after-commit',
    };
  if (isFaultAction(action)) {
    const nodeIds = action.kind === 'partition' ? separatedBy(action.groups) : action.nodeIds;
    const text = faultClause({ ...action, nodeIds }, true).replace(/ (was|were) /, ' ');
    return { at, kind: 'fault', text };
  }
  const text = recoveryText(action);
  return text === null ? [] : { at, kind: 'recovery', text };
}

function recoveryText({ kind, nodeIds }: Action): string | null {
  if (kind === 'heal' || kind === 'clear') return 'Healed';
  if (kind === 'restart') return subject(nodeIds, 'restarted');
  return kind === 'resume' ? subject(nodeIds, 'resumed') : null;
}
