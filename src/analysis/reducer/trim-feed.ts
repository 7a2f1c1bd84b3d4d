// Shortens a feed that has grown too long. Removes whole episodes, and a cause together with its effects: by itself it would seem to
// have had none.

import type { FeedItem } from '../model/cluster-view.ts';
import { type Episode, episodesOf } from '../timeline/episodes.ts';

/** The share that is kept. Less than all, so that the feed is not shortened at every event. */
const KEPT = 0.8;
/** Of a longer episode, so many of its first items are kept, and the newest: who is cut off asks for votes without end. */
const BEGINNING_ITEMS = 20;
const EPISODE_ITEMS_MAX = 120;
const LASTING_MAX = 7;

export function trimFeed(feed: readonly FeedItem[], countMax: number): readonly FeedItem[] {
  const room = Math.floor(countMax * KEPT);
  // Ids count on from the last item, so it must stay.
  const kept = new Set(feed.slice(-1));
  const lastAt = ({ items }: Episode) => items.at(-1)?.at ?? 0;
  const newestFirst = [...episodesOf(feed)].sort((left, right) => lastAt(right) - lastAt(left));
  // However old it is, the last election tells who leads.
  const lastWon = newestFirst.filter(({ after }) => after !== null).slice(0, 1);
  // And a fault that is in force, or a node that is down, has not been told to its end.
  const lasting = newestFirst.filter(
    ({ kind, to }) => to === null && (kind === 'fault' || kind === 'outage'),
  );
  for (const episode of lasting.slice(0, LASTING_MAX)) {
    const effect = newestFirst.findLast(({ cause, after }) => cause?.id === episode.id && after !== null);
    for (const { items, after } of effect === undefined ? [episode] : [episode, effect])
      for (const item of shortened(items, BEGINNING_ITEMS + 5, after)) kept.add(item);
  }
  const always = kept.size;
  for (const episode of [...lastWon, ...newestFirst]) {
    const related = newestFirst.filter((other) => rootOf(other) === rootOf(episode)).reverse();
    const own = related.flatMap(({ items, after }) => shortened(items, EPISODE_ITEMS_MAX, after));
    const wanted = own.filter((item) => !kept.has(item));
    const isTooLong = kept.size + wanted.length > room;
    if (isTooLong && kept.size > always) break;
    for (const item of isTooLong ? shortened(wanted, room / 2, episode.after) : wanted) kept.add(item);
  }
  // A question without its answers would pass for one that nobody answered.
  for (const [outcome, ask] of asksOfOutcomes(feed)) {
    if (kept.has(ask)) kept.add(outcome);
    else if (outcome !== feed.at(-1)) kept.delete(outcome);
  }
  const resumed = new Set(newestFirst.flatMap(({ items }) => behindLastGap(items, kept)));
  // An episode holds a copy of an exit that was noticed late.
  const keptIds = new Set([...kept].map(({ id }) => id));
  return feed
    .filter(({ id }) => keptIds.has(id))
    .map((item) => (resumed.has(item) ? { ...item, isAfterGap: true } : item));
}

/** The request that each vote answers, and that a candidate gives up. */
function asksOfOutcomes(feed: readonly FeedItem[]): ReadonlyMap<FeedItem, FeedItem> {
  const latest = new Map<string, FeedItem>();
  const asks = new Map<FeedItem, FeedItem>();
  for (const item of feed.toSorted((left, right) => left.at - right.at)) {
    if (item.source !== 'node') continue;
    const { event, nodeId } = item;
    if (event.type === 'electionStarted')
      latest.set(`${nodeId} ${event.term} ${event.preVote}`, item).set(`${nodeId}`, item);
    const givesUp =
      event.type === 'roleChanged' &&
      event.to === 'follower' &&
      ['candidate', 'preCandidate'].includes(event.from);
    const ask =
      event.type === 'voteCast'
        ? latest.get(`${event.candidate} ${event.term} ${event.preVote}`)
        : givesUp && latest.get(`${nodeId}`);
    if (ask) asks.set(item, ask);
  }
  return asks;
}

/**
 * The items with which an episode goes on behind the last that were left out of it, if any were: the first, and the first request
 * of each candidate, because what is left may be read as several episodes.
 */
function behindLastGap(items: readonly FeedItem[], kept: ReadonlySet<FeedItem>): FeedItem[] {
  const gap = items.findLastIndex((item) => !kept.has(item));
  const rest = gap < 0 ? [] : items.slice(gap + 1);
  const asks = rest.filter((item) => item.source === 'node' && item.event.type === 'electionStarted');
  const firsts = asks.filter((ask) => asks.find(({ nodeId }) => nodeId === ask.nodeId) === ask);
  return [...rest.slice(0, 1), ...firsts];
}

function rootOf(episode: Episode): Episode {
  return episode.cause === null ? episode : rootOf(episode.cause);
}

/** At most twice `countMax`: whatever decided something stays too. */
function shortened(
  items: readonly FeedItem[],
  countMax: number,
  winner: Episode['after'],
): readonly FeedItem[] {
  const end = items.length - (countMax - BEGINNING_ITEMS);
  if (items.length <= countMax) return items;
  const telling = items.slice(BEGINNING_ITEMS, end).filter((item) => isDecisive(item, winner));
  return [...items.slice(0, BEGINNING_ITEMS), ...telling.slice(-countMax), ...items.slice(end)];
}

/** It begins or ends a fault, an outage or a leadership, or is a part of the campaign that was won. */
function isDecisive(item: FeedItem, winner: Episode['after']): boolean {
  if (item.source !== 'node') return item.source !== 'userAction';
  const { event, nodeId } = item;
  switch (event.type) {
    case 'electionStarted':
      return nodeId === winner?.leaderId && event.term === winner.term;
    case 'voteCast':
      return event.candidate === winner?.leaderId && event.term === winner.term;
    case 'roleChanged':
      return event.from === 'leader' || event.to === 'leader';
    default:
      return ['faultsChanged', 'leaderElected', 'quorumLost', 'transferStarted'].includes(event.type);
  }
}
