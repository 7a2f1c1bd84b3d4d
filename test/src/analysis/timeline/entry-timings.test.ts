// The life of an entry, found again on the tape.
import { expect, test } from 'vitest';
import type { MessagesEvent } from '../../../../engine/protocol/control/node-status.ts';
import type { TimedItem } from '../../../../src/analysis/model/recording-line.ts';
import { initialView, reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { entryLives } from '../../../../src/analysis/timeline/entry-timings.ts';
import { sampleProcess, sampleStatus } from '../../../src/backend/sample-values.ts';

/** Their logs end at 5, all of it synced, committed and applied; n1 leads. */
const { nodes } = reduceBatch(
  initialView({ clusterId: 'c', at: 1000, processes: [1, 2, 3].map((id) => sampleProcess(id)) }),
  {
    ...{ sequence: 1, at: 1000, dropped: 0 },
    items: [1, 2, 3].map((id) => ({ type: 'status', status: sampleStatus(id) }) as const),
  },
);

function told(nodeId: number, at: number, entries: NonNullable<MessagesEvent['entries']>): TimedItem {
  const event = { type: 'messages', messages: [], dropped: 0, entries } as const;
  return { at, item: { type: 'event', event: { nodeId, sequence: at, at, event } } };
}

const items = [
  told(1, 1050, {
    ...{ received: [[4, 6, 1010]], synced: [[4, 6, 1012]] },
    followers: [{ id: 2, sent: [[4, 6, 1010]] }, { id: 3 }],
  }),
  told(2, 1050, { received: [[2, 6, 1011]], followers: [] }),
  told(1, 1100, {
    committed: [[4, 6, 1060]],
    followers: [{ id: 2, acknowledged: [[4, 6, 1059]] }, { id: 3 }],
  }),
];

const livesOf = (index: number, at: number, holders = [1, 2, 3]) =>
  entryLives(nodes, items, { index, holders, at });

test('what nodes told around an election is known, and otherwise only how far they had come', () => {
  const [leader, second, third] = livesOf(5, 1100);
  expect(leader).toEqual({
    nodeId: 1,
    life: {
      ...{ received: 1010, synced: 1012, committed: 1060, applied: null },
      followers: [
        { id: 2, sent: 1010, acknowledged: 1059 },
        { id: 3, sent: undefined, acknowledged: undefined },
      ],
    },
  });
  expect(second?.life).toMatchObject({ received: 1011, synced: null });
  expect(third?.life).toEqual({
    received: null,
    synced: null,
    committed: null,
    applied: null,
    followers: [],
  });
  expect(livesOf(7, 1100)[0]?.life).toMatchObject({ received: null, synced: undefined, applied: undefined });
});

test('a follower that has acknowledged it since its last status has it', () => {
  const having = (at: number) => livesOf(6, at, [1]).map(({ nodeId }) => nodeId);
  expect([having(1058), having(1059)]).toEqual([[1], [1, 2]]);
});

test('of two entries at one index, the one that the log had then is told, and nothing that came later', () => {
  const both = [...items, told(2, 1900, { received: [[6, 7, 1850]], followers: [] })];
  const receivedAt = (at: number) =>
    entryLives(nodes, both, { index: 6, holders: [2], at })[0]?.life.received;
  expect([1005, 1500, 1900].map(receivedAt)).toEqual([null, 1011, 1850]);
});

test('nothing is told of an entry that was cut off the log before this one came', () => {
  const alone = {
    received: [[6, 8, 1500]],
    synced: [[6, 8, 1501]],
    followers: [{ id: 2, sent: [[6, 8, 1500]] }],
  } as const;
  const event = { type: 'logTruncated', term: 3, fromIndex: 6, toIndex: 8, rule: 'L4' } as const;
  const cut: TimedItem = {
    at: 1900,
    item: { type: 'event', event: { nodeId: 1, sequence: 9, at: 1900, event } },
  };
  const all = [told(1, 1550, alone), cut, told(1, 1950, { received: [[6, 6, 1901]], followers: [] })];
  const sentAt = (index: number, at: number) => {
    const life = entryLives(nodes, all, { index, holders: [1], at })[0]?.life;
    return [life?.received, life?.synced, life?.followers[0]?.sent];
  };
  expect(sentAt(6, 1899)).toEqual([1500, 1501, 1500]);
  expect(sentAt(6, 2000)).toEqual([1901, undefined, undefined]);
  expect(sentAt(7, 9000)).toEqual([null, undefined, undefined]);
});
