// Members that come and go on the tape of another program.
import { expect, test } from 'vitest';
import { membersOf } from '../../../../src/analysis/model/membership.ts';
import { quorumState } from '../../../../src/analysis/model/quorum.ts';
import { readTape, TapeReader } from '../../../../src/analysis/recording/reader.ts';
import { Playback } from '../../../../src/playback/playback.ts';

const GROWN = [
  { tape: 1, nodes: ['1', '2', '3'] },
  ...['1', '2', '3'].map((n) => ({ t: 0, n, term: 1, commit: 5, role: n === '3' ? 'leader' : 'follower' })),
  ...['4', '5'].map((n) => ({ t: 1000, n, term: 1, commit: 5 })),
  ...['1', '2'].map((n) => ({ t: 2000, n, life: 'dead' })),
];

const tapeOf = (lines: readonly object[]) => readTape(lines.map((line) => JSON.stringify(line)).join('\n'));

function lastView(lines: readonly object[]) {
  const playback = new Playback(tapeOf(lines));
  return playback.viewAt(playback.to);
}

test('nodes that join vote', () => {
  expect(membersOf(lastView(GROWN)).voters).toEqual([1, 2, 3, 4, 5]);
  expect(quorumState(lastView(GROWN)).obstacle).toBeNull();
});

test('`voters` says who does, also without a leader and beside dead nodes that knew others', () => {
  const view = lastView([...GROWN, { t: 3000, voters: ['3', '4', '5'] }, { t: 4000, n: '3', life: 'dead' }]);
  expect(membersOf(view).voters).toEqual([3, 4, 5]);
  expect(quorumState(view).obstacle).toBeNull();
});

test('a node may join without a vote', () => {
  const view = lastView([...GROWN.slice(0, 4), { t: 1000, n: '4', term: 1, voters: ['1', '2', '3'] }]);
  expect(membersOf(view).voters).toEqual([1, 2, 3]);
});

test('a reader that goes on from a whole picture knows who votes', () => {
  const reader = new TapeReader(tapeOf(GROWN).header);
  reader.items({ t: 2000, frame: lastView(GROWN) });
  expect(reader.items({ t: 3000, n: '6', term: 1 }).at(-1)).toMatchObject({
    status: { raft: { configuration: { voters: [1, 2, 3, 4, 5, 6] } } },
  });
});

test.each([[[]], [[1.5]], ['1']])('`voters` of %j are refused', (voters) => {
  expect(() => tapeOf([...GROWN, { voters }])).toThrow('"voters" must be a non-empty list');
});
