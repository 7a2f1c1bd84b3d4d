// Computes the episodes of a feed only once, because several parts of the window need them.

import type { FeedItem } from '../../../analysis/model/cluster-view.ts';
import { type Episode, episodesOf } from '../../../analysis/timeline/episodes.ts';

const known = new WeakMap<readonly FeedItem[], readonly Episode[]>();

export function episodesIn(feed: readonly FeedItem[]): readonly Episode[] {
  const episodes = known.get(feed) ?? episodesOf(feed);
  known.set(feed, episodes);
  return episodes;
}
