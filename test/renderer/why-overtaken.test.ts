// @vitest-environment node
// An election whose votes were so slow that the next term had begun when it was won.
import { expect, test } from 'vitest';
import { episodesOf } from '../../engine/tape/episodes.ts';
import type { FeedEvent, FeedItem } from '../../engine/tape/picture.ts';
import { explain } from '../../src/renderer/why/explain.ts';

function happened(at: number, nodeId: number, event: FeedEvent): FeedItem {
  return { id: at, at: 10_000 + at, source: 'node', nodeId, event };
}

test('its term is not said to have brought no leader', () => {
  const asks = { type: 'electionStarted', preVote: false, reason: 'heard nobody', rule: 'E2' } as const;
  const logEnd = { index: 9, term: 2 };
  const elected = { type: 'leaderElected', rule: 'E4' } as const;
  const episodes = episodesOf([
    happened(1, 2, { ...elected, term: 2, leaderId: 2, votes: [1, 2] }),
    happened(9000, 3, { ...asks, term: 3, logEnd }),
    happened(9300, 1, { ...asks, term: 4, logEnd }),
    happened(9400, 3, { ...elected, term: 3, leaderId: 3, votes: [1, 3] }),
  ]);
  const context = { episodes, standstill: null, experiment: null, broken: null };
  const answers = episodes.map((episode) => explain({ episode, item: null }, context)?.answer);
  expect(answers.at(-1)).toBe('Both logs ended alike, and n3 was the first to have a majority.');
});
