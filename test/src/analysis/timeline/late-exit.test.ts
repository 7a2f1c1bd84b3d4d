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
