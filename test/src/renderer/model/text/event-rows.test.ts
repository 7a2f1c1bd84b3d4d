// @vitest-environment node
import { expect, test } from 'vitest';
import type { FeedItem } from '../../../../../src/analysis/model/cluster-view.ts';
import { episodesOf } from '../../../../../src/analysis/timeline/episodes.ts';
import { rowsOf, timeOf } from '../../../../../src/renderer/model/text/event-rows.ts';
import { killed, processOf, START } from '../../sample-view.ts';

test('the snapshots of all nodes share one row, which expands and can be searched', () => {
  const event = { type: 'snapshotTaken', sizeBytes: 1, elapsedMs: 1, rule: 'S1' } as const;
  const episodes = episodesOf(
    [1, 2, 3, 1].map((nodeId, id) => ({
      id,
      at: id * 60_000,
      source: 'node',
      nodeId,
      event: { ...event, index: id },
    })),
  );
  const rows = (search: string, ...open: number[]) =>
    rowsOf(episodes, { hidden: [], search, unfolded: new Set(open) });
  expect(rows('')).toMatchObject([{ headline: { text: 'Snapshot taken (4 in this log)' } }]);
  expect(rows('', 0)).toHaveLength(5);
  expect(rows('n2')).toMatchObject([{ item: { id: 1 } }]);
});

test('the reason for which a series of kills has stopped is not folded into the kill', () => {
  const text = 'Stopped in round 2 of 5. Only 1 of 3 nodes were up, which is not a quorum.';
  const feed: FeedItem[] = [
    { id: 1, at: START, source: 'process', nodeId: 1, process: killed(1) },
    { id: 2, at: START + 20, source: 'userAction', nodeId: null, text, isNotable: true },
  ];
  expect(rowsOf(episodesOf(feed), { hidden: [], search: '', unfolded: new Set() })[0].sentence.text).toBe(
    text,
  );
});

test('consecutive failed transfers of leadership share one row with their count', () => {
  const feed = [2, 3, 2].flatMap((target, round): FeedItem[] =>
    (
      [
        { type: 'transferStarted', term: 1, target, rule: 'E10' },
        { type: 'transferEnded', term: 1, target, completed: false, rule: 'E10' },
      ] as const
    ).map((event, step) => ({
      id: 2 * round + step,
      at: 1000 * round + 300 * step,
      source: 'node',
      nodeId: 1,
      event,
    })),
  );
  expect(rowsOf(episodesOf(feed), { hidden: [], search: '', unfolded: new Set() })).toMatchObject([
    { headline: { text: 'n1 failed to transfer leadership 3 times and remains the leader' } },
  ]);
});

test.each([{ silentSince: START }, { state: 'paused', exit: { code: 75, reason: 'power cut' } }])(
  'a kill after %o has the time and the cause of the kill',
  (pause) => {
    const feed = [processOf(1, pause), killed(1, START + 20_000)].map((process, id) => ({
      id,
      at: process.at,
      source: 'process',
      nodeId: 1,
      process,
    }));
    const [row] = rowsOf(episodesOf(feed), { hidden: [], search: '', unfolded: new Set() });
    expect([row.headline.text, timeOf(row.episode)]).toEqual([
      'n1 is down: killed by SIGKILL',
      START + 20_000,
    ]);
  },
);
