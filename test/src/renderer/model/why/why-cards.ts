// Events as a feed has them, and the card of "Why?" that they lead to.

import type { FeedEvent, FeedItem } from '../../../../../src/analysis/model/cluster-view.ts';
import { type Episode, episodesOf } from '../../../../../src/analysis/timeline/episodes.ts';
import { withAccount } from '../../../../../src/analysis/timeline/fault-account.ts';
import { headlineOf } from '../../../../../src/renderer/model/text/episodes.ts';
import { describeObstacle } from '../../../../../src/renderer/model/text/obstacle.ts';
import { explain } from '../../../../../src/renderer/model/why/explain.ts';
import { killed, processOf, viewAfter } from '../../sample-view.ts';

export const CALM = { experiment: null, standstill: null, broken: null };

export const elected = { type: 'leaderElected', term: 2, leaderId: 1, votes: [1, 2], rule: 'E4' } as const;

export function happened(at: number, nodeId: number, event: FeedEvent): FeedItem {
  return { id: at, at: 10_000 + at, source: 'node', nodeId, event };
}

export function died(at: number, nodeId: number): FeedItem {
  const process = killed(nodeId, 10_000 + at);
  return { id: at, at: process.at, source: 'process', nodeId, process };
}

export function asks(at: number, nodeId: number, { term, index }: { term: number; index: number }): FeedItem {
  const words = { reason: 'heard nobody', rule: 'E2', logEnd: { index, term: 2 } };
  return happened(at, nodeId, { type: 'electionStarted', term, preVote: false, ...words });
}

export function runs(at: number, nodeId: number): FeedItem {
  return { id: at, at: 10_000 + at, source: 'process', nodeId, process: processOf(nodeId) };
}

/** The card of the last episode of a kind. */
export function cardOf(kind: Episode['kind'], feed: readonly FeedItem[], view = viewAfter()) {
  const episodes = episodesOf(withAccount([happened(1, 1, elected), ...feed]).feed);
  const episode = episodes.findLast((each) => each.kind === kind) as Episode;
  const card = explain({ episode, item: null }, { ...CALM, episodes, standstill: describeObstacle(view) });
  return {
    ...card,
    headline: headlineOf(episode).text,
    told: card?.steps.map(({ text }) => text).join('\n'),
  };
}
