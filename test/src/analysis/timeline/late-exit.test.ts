import { expect, test } from 'vitest';
import { episodesOf } from '../../../../src/analysis/timeline/episodes.ts';
import { sampleProcess } from '../../backend/sample-values.ts';

const CLOSED = { nodeId: 2, event: { type: 'peerDisconnected', peer: 1, reason: 'closed by the peer' } };

test.each([
  ['a closed connection', [CLOSED], 1000],
  ['a new connection', [CLOSED, { nodeId: 2, event: { type: 'peerConnected', peer: 1 } }], 5000],
  ['a report of the node', [CLOSED, { nodeId: 1, event: { type: 'peerConnected', peer: 3 } }], 5000],
  ['a timeout', [{ nodeId: 2, event: { ...CLOSED.event, reason: 'timed out' } }], 5000],
])('dates an exit that is noticed long after %s', (_name, reports, at) => {
  const episodes = episodesOf([
    ...reports.map((report, id) => ({ ...report, id, source: 'node', at: 1000 + id })),
    { id: 9, at: 5000, source: 'process', nodeId: 1, process: sampleProcess(1, 'crashed') },
  ]);
  expect(episodes.flatMap(({ items }) => items).find(({ id }) => id === 9)?.at).toBe(at);
});

test.each([
  ['while the node stops', 2000, ['outage']],
  ['soon after the node is back', 9000, ['outage']],
  ['long after the node is back', 20_000, ['outage', 'other', 'other']],
])('groups a connection that is lost %s', (_name, at, kinds) => {
  const action = { id: 7, kind: 'restart', nodeIds: [1], at: 1000, outcome: 'done' };
  const report = (state) => ({
    source: 'process',
    nodeId: 1,
    process: { ...sampleProcess(1, state), actionId: 7 },
  });
  const followed = { type: 'leaderChanged', term: 1, leaderId: 2 };
  const feed = [
    { at: 1000, source: 'action', nodeId: 1, action },
    { at: 5000, ...report('crashed') },
    { at: 5100, ...report('starting') },
    { at: 5200, ...report('running') },
    { at: 5300, source: 'node', nodeId: 1, event: followed },
    { at, source: 'node', nodeId: 2, event: { ...CLOSED.event, reason: 'write ECONNRESET' } },
    { at: Math.max(at, 5300) + 50, source: 'node', nodeId: 2, event: { type: 'peerConnected', peer: 1 } },
  ];
  const items = feed.toSorted((left, right) => left.at - right.at).map((item, id) => ({ ...item, id }));
  expect(episodesOf(items).map(({ kind }) => kind)).toEqual(kinds);
});
