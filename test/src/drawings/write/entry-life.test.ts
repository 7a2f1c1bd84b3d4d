// @vitest-environment node
// What the nodes say of one entry, put together.
import { expect, test } from 'vitest';
import type { EntriesRead, EntryLife } from '../../../../engine/protocol/control/entry-view.ts';
import {
  commitMs,
  historyOf,
  knownEntry,
  withoutGuesses,
} from '../../../../src/drawings/write/entry-life.ts';

function answer(nodeId: number, life: Partial<EntryLife>, term = 5) {
  const entry = { index: 9, term, kind: 'command', sizeBytes: 52, words: 'set "colour" = "black"' } as const;
  const entries = [{ ...entry, fields: {}, life: { followers: [], ...life } }];
  return { nodeId, read: { entries, firstIndex: 1, lastIndex: 9 } satisfies EntriesRead };
}

test('each node tells its own part, and the leader what it heard', () => {
  const leader = answer(1, {
    ...{ received: 1000, synced: 1002, committed: 1003, applied: 1003 },
    followers: [
      { id: 2, sent: 1000.2, acknowledged: 1003 },
      { id: 3, sent: 1000.2 },
    ],
  });
  const known = knownEntry([leader, answer(2, { received: 1000.5, synced: 1002.5 })], { index: 9, term: 5 });
  expect(known).toMatchObject({ firstAt: 1000, committed: 1003, isUnderWay: true });
  expect(known?.rows).toEqual([
    { nodeId: 1, received: 1000, synced: 1002, fsyncMs: 2, applied: 1003 },
    { nodeId: 2, sent: 1000.2, acknowledged: 1003, received: 1000.5, synced: 1002.5, fsyncMs: 2 },
    { nodeId: 3, sent: 1000.2 },
  ]);
});

test('nothing is received before it was sent, nor acknowledged before it was synced, though times are noted at the end of a turn', () => {
  const leader = answer(1, { received: 1018, followers: [{ id: 2, sent: 1018, acknowledged: 1050 }] });
  const known = knownEntry([leader, answer(2, { received: 1000, synced: 1061 })], { index: 9, term: 5 });
  expect(known?.rows).toMatchObject([{ received: 1000 }, { sent: 1000, received: 1000, synced: 1050 }]);
  expect(known).toMatchObject({ firstAt: 1000, rows: [{}, { fsyncMs: 61 }] });
  const told = answer(1, { received: 1000.9, synced: 1000.5 });
  expect(knownEntry([told], { index: 9, term: 5 })?.rows).toMatchObject([
    { received: 1000.5, synced: 1000.5 },
  ]);
});

test('a later leader tells of the former one as of a follower, which it was not for this entry', () => {
  const later = answer(2, { received: 1000.4, followers: [{ id: 1, sent: null, acknowledged: null }] });
  const leader = answer(1, { received: 1004, followers: [{ id: 2, sent: 1000.2 }] });
  expect(knownEntry([leader, later], { index: 9, term: 5 })?.rows).toMatchObject([
    { nodeId: 1, sent: undefined, received: 1000.2 },
    { nodeId: 2, sent: 1000.2, received: 1000.4 },
  ]);
  // The follower's turn was over before the leader's.
  const early = answer(2, { received: 1000, followers: later.read.entries[0]?.life.followers ?? [] });
  expect(knownEntry([leader, early], { index: 9, term: 5 })?.rows).toMatchObject([
    { nodeId: 1, sent: undefined, received: 1000 },
    { nodeId: 2, sent: 1000, received: 1000 },
  ]);
});

test('when the leader that sent it is dead, the others still tell when they got it', () => {
  const others = [1, 3].map((id) => ({ id, sent: null, acknowledged: null }));
  const next = answer(2, { received: 1000, synced: 1002, followers: others });
  const known = knownEntry([next, answer(3, { received: 1001 })], { index: 9, term: 5 });
  expect(known).toMatchObject({
    firstAt: 1000,
    rows: [{ nodeId: 1 }, { received: 1000 }, { received: 1001 }],
  });
  expect(known?.rows.flatMap(({ sent, acknowledged }) => [sent, acknowledged])).toEqual(
    Array(6).fill(undefined),
  );
});

test('what came late to some does not tell when an entry began', () => {
  const followers = [
    { id: 2, sent: null, acknowledged: null },
    { id: 4, sent: 90_000, acknowledged: 90_001 },
  ];
  const leader = answer(1, { received: null, committed: null, followers });
  expect(knownEntry([leader, answer(4, { received: 90_000.5 })], { index: 9, term: 5 })?.firstAt).toBeNull();
});

test('an old entry is known without its times, and another one at the same index is not this one', () => {
  const old = { received: null, synced: null, committed: null, applied: null };
  const known = knownEntry([answer(1, old)], { index: 9, term: 5 });
  expect(known).toMatchObject({ firstAt: null, committed: null, isUnderWay: false });
  expect(knownEntry([answer(1, old, 6)], { index: 9, term: 5 })).toBeNull();
});

test('an entry whose term nobody told is the one at its index', () => {
  expect(knownEntry([answer(1, { received: 1000 })], { index: 9, term: 0 })).toMatchObject({ firstAt: 1000 });
});

test('a life begins when the entry is sent or received, and what a restarted node does again is no part of it', () => {
  const again = answer(3, { received: null, synced: null, committed: null, applied: 9000 });
  expect(knownEntry([again], { index: 9, term: 5 })?.firstAt).toBeNull();
});

test('of two leaders, the one that sent an entry first tells when', () => {
  const followers = (id: number, sent: number | null, acknowledged?: number) => [{ id, sent, acknowledged }];
  const next = answer(1, { received: 1001, followers: followers(3, null, 1400) });
  const former = answer(2, { received: 1000, followers: followers(3, 1000.5) });
  const known = knownEntry([next, former, answer(3, { received: 1002 })], { index: 9, term: 5 });
  expect(known?.rows[2]).toMatchObject({ sent: 1000.5, received: 1002, acknowledged: 1400 });
});

test('how long the commit took is said only when the leader that proposed it has told', () => {
  const leader = { nodeId: 1, life: { received: 1000, committed: 1003, followers: [] } };
  const late = { nodeId: 2, life: { received: 2500, committed: 2900, followers: [] } };
  const forgetful = { nodeId: 1, life: { ...leader.life, committed: null } };
  expect([[leader, late], [late], [forgetful, late]].map((said) => commitMs(historyOf(said), 1))).toEqual([
    3,
    null,
    null,
  ]);
});

test('nor when that leader has lost the entry, and tells of the copy that it got again', () => {
  const again = { nodeId: 1, life: { received: 9000, committed: 9020, followers: [] } };
  const followers = [{ id: 1, sent: 8990, acknowledged: 9010 }];
  const next = (received: number | null) => ({ nodeId: 2, life: { received, committed: 1456, followers } });
  expect([1200, null].map((received) => commitMs(historyOf([again, next(received)]), 1))).toEqual([
    null,
    null,
  ]);
});

test('the times of a copy that was fetched again are not mixed with those of the first', () => {
  const followers = [{ id: 2, sent: 1000, acknowledged: 1020 }];
  const leader = { nodeId: 1, life: { received: 1000, committed: 1020, followers } };
  const wiped = { nodeId: 2, life: { received: 9000, synced: 9010, applied: 9020, followers: [] } };
  const row = { nodeId: 2, sent: 1000, received: null, synced: null, acknowledged: 1020, applied: null };
  expect(historyOf([leader, wiped]).rows[1]).toEqual(row);
});

test('a node that was away has it when it got it, though nobody tells when it was sent there', () => {
  const leader = { nodeId: 1, life: { received: 1000, followers: [{ id: 2, sent: 1001 }, { id: 3 }] } };
  const late = { nodeId: 3, life: { received: 3100, synced: 3120, followers: [] } };
  expect(historyOf([leader, late]).rows.at(-1)).toMatchObject({ nodeId: 3, received: 3100, synced: 3120 });
});

test('an author that got it back as committed did not propose it then', () => {
  const life = { received: 1000, committed: 1000, synced: 1050, followers: [] };
  expect(commitMs(historyOf([{ nodeId: 1, life }]), 1)).toBeNull();
});

test('a node whose log lacks the entry has not acknowledged it, whatever a later leader supposes', () => {
  const author = answer(1, { received: 1000, followers: [{ id: 3, sent: 1000.2 }] });
  const later = answer(2, { received: 1001, followers: [{ id: 3, sent: null, acknowledged: null }] });
  const known = knownEntry([author, later], { index: 9, term: 5 });
  const rowOf = (keepers: number[]) => known && withoutGuesses(known, keepers).rows[2];
  expect(rowOf([1, 2])).toEqual({ nodeId: 3, sent: 1000.2 });
  expect(rowOf([1, 2, 3])).toEqual({ nodeId: 3, sent: 1000.2, acknowledged: null });
});
