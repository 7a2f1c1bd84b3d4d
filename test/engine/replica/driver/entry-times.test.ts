// When entries were received, synced, acknowledged and so on, and how they read.
import { describe, expect, test } from 'vitest';
import type { Command } from '../../../../engine/protocol/operations/command.ts';
import { encodeProposal } from '../../../../engine/protocol/operations/command-codec.ts';
import type { Entry } from '../../../../engine/raft/types.ts';
import { readEntries } from '../../../../engine/replica/driver/entry-reader.ts';
import { EntryTimes, RisingIndex } from '../../../../engine/replica/driver/entry-times.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { entry, SingleNode } from '../../raft/single-node.ts';

describe('an index that rises', () => {
  test('dates every entry by the first note that reaches it', () => {
    const index = new RisingIndex(10);
    index.note(12, 100);
    index.note(12, 150);
    index.note(20, 200);
    expect([10, 11, 12, 13, 20, 21].map((at) => index.timeOf(at))).toEqual([
      null,
      100,
      100,
      200,
      200,
      undefined,
    ]);
  });

  test('forgets the oldest notes, and says so', () => {
    const index = new RisingIndex(0);
    for (let at = 1; at <= 5000; at++) index.note(at * 2, at * 100);
    expect(index.timeOf(1808)).toBeNull();
    expect([1809, 1810, 10_000].map((at) => index.timeOf(at))).toEqual([90_500, 90_500, 500_000]);
  });

  test('keeps those of the last minute, if they are not too many', () => {
    const index = new RisingIndex(0);
    for (let at = 1; at <= 60_000; at++) index.note(at, at * 2);
    expect(index.timeOf(27_232)).toBeNull();
    expect([27_233, 30_000, 60_000].map((at) => index.timeOf(at))).toEqual([54_466, 60_000, 120_000]);
  });

  test('tells what was noted lately, and what came within a millisecond at once', () => {
    const index = new RisingIndex(10);
    for (const [at, time] of [
      [12, 100],
      [15, 200],
      [16, 300],
    ] as const) {
      index.note(at, time);
    }
    expect(index.since(150)).toEqual([
      [13, 15, 200],
      [16, 16, 300],
    ]);
    expect(index.since(0)[0]).toEqual([11, 12, 100]);
    expect(index.since(301)).toEqual([]);
    for (const [at, time] of [
      [17, 400.1],
      [18, 400.9],
      [19, 650],
    ] as const) {
      index.note(at, time);
    }
    expect(index.since(400)).toEqual([
      [17, 18, 400.9],
      [19, 19, 650],
    ]);
    for (let at = 20; at <= 319; at++) index.note(at, 700 + at);
    expect(index.since(700)).toHaveLength(300);
  });

  test('dates what takes the place of truncated entries anew, and nothing before it', () => {
    const index = new RisingIndex(2);
    index.note(5, 100);
    index.note(9, 200);
    index.truncate(7);
    expect([5, 7, 8].map((at) => index.timeOf(at))).toEqual([100, 200, undefined]);
    index.note(8, 300);
    expect([7, 8].map((at) => index.timeOf(at))).toEqual([200, 300]);
    index.truncate(1);
    index.note(3, 400);
    expect([1, 2, 3].map((at) => index.timeOf(at))).toEqual([null, 400, 400]);
  });
});

const set: Command = { type: 'set', key: 'colour', value: 'black', kind: 0 };

function proposed(command: Command): Entry {
  return encodeProposal({ command, session: null }, 1);
}

describe('reading entries', () => {
  test('a leader tells the life of each entry, follower by follower', () => {
    const clock = new FakeClock(1000);
    const node = new SingleNode();
    const times = new EntryTimes(clock, node.raft);
    node.becomeLeader();
    for (const from of [2, 3]) answer(node, from, 1);
    times.note();
    clock.pass(10);
    node.raft.propose([proposed(set)]);
    node.take();
    times.note();
    clock.pass(5);
    node.sync();
    times.note();
    clock.pass(2);
    answer(node, 3, 2);
    times.note();

    const { entries, firstIndex, lastIndex } = readEntries(node.raft, times, { from: 1, count: 200 });
    expect([firstIndex, lastIndex]).toEqual([1, 2]);
    expect(entries[0]).toMatchObject({ index: 1, term: 1, kind: 'noop' });
    expect(entries[1]).toEqual({
      checksum: expect.any(Number),
      index: 2,
      term: 1,
      kind: 'command',
      sizeBytes: expect.any(Number),
      words: 'set "colour" = "black"',
      fields: { type: 'set', key: 'colour', value: 'black' },
      life: {
        ...{ received: 1010, synced: 1015, committed: 1017, applied: 1017 },
        followers: [
          { id: 2, sent: 1010 },
          { id: 3, sent: 1010, acknowledged: 1017 },
        ],
      },
    });
  });

  test('an fsync is timed when it completes, unless its entry has been replaced', () => {
    const clock = new FakeClock(1000);
    const node = new SingleNode();
    const times = new EntryTimes(clock, node.raft);
    node.becomeLeader();
    node.raft.propose([proposed(set)]);
    node.take();
    times.noteSynced({ index: 2, term: 7 });
    clock.pass(5);
    times.noteSynced({ index: 2, term: 1 });
    clock.pass(5);
    node.sync();
    times.note();
    expect(times.lifeOf(2).synced).toBe(1005);
  });

  test('what a follower gets in a snapshot was not sent to it at any time', () => {
    const node = new SingleNode();
    const times = new EntryTimes(new FakeClock(1000), node.raft);
    node.becomeLeader();
    times.note();
    node.raft.propose([proposed(set), proposed(set)]);
    node.settle();
    answer(node, 2, 3);
    node.raft.compact(3);
    const refusal = { success: false, matchIndex: 0, prevLogIndex: 0, conflictIndex: 0, conflictTerm: 0 };
    node.say({ type: 'AppendEntriesResponse', from: 3, term: 1, ...refusal });
    times.note();
    answer(node, 3, 3);
    times.note();
    expect(times.lifeOf(2).followers).toMatchObject([{ sent: 1000 }, { id: 3, sent: null }]);
  });

  test('an entry that took the place of another has its own time', () => {
    const clock = new FakeClock(1000);
    const node = new SingleNode();
    const times = new EntryTimes(clock, node.raft);
    const append = {
      type: 'AppendEntries',
      from: 2,
      prevLogIndex: 0,
      prevLogTerm: 0,
      leaderCommit: 0,
    } as const;
    node.say({ ...append, term: 1, entries: [entry(1, 1), entry(2, 1)] });
    times.note();
    clock.pass(100);
    node.say({ ...append, term: 2, prevLogIndex: 1, prevLogTerm: 1, entries: [entry(2, 2), entry(3, 2)] });
    times.happened(node.events);
    times.note();
    expect([1, 2, 3].map((index) => times.lifeOf(index).received)).toEqual([1000, 1100, 1100]);
  });

  test('what a leader wrote alone does not date the entries that replaced it', () => {
    const clock = new FakeClock(1000);
    const node = new SingleNode();
    const times = new EntryTimes(clock, node.raft);
    node.becomeLeader();
    for (const from of [2, 3]) answer(node, from, 1);
    node.raft.propose([proposed(set)]);
    node.settle();
    times.note();
    expect(times.lifeOf(2).followers).toEqual([2, 3].map((id) => ({ id, sent: 1000 })));
    clock.pass(100);
    node.say({
      ...{ type: 'AppendEntries', from: 2, term: 2, prevLogIndex: 1, prevLogTerm: 1, leaderCommit: 2 },
      entries: [entry(2, 2)],
    });
    times.note();
    times.happened(node.events);
    times.note();
    expect(times.lifeOf(2)).toEqual({
      ...{ received: 1100, synced: 1100, committed: 1100, applied: 1100 },
      followers: [{ id: 2 }, { id: 3 }],
    });
  });

  test('a node that starts again has no times of what its log held, whoever leads then', () => {
    const clock = new FakeClock(1000);
    const node = new SingleNode({ logTerms: [1, 1, 1], hardState: { currentTerm: 1, commitIndex: 2 } });
    const times = new EntryTimes(clock, node.raft);
    node.becomeLeader();
    times.note();
    for (const from of [2, 3]) answer(node, from, 4, 2);
    times.note();
    const followers = [2, 3].map((id) => ({ id, sent: null, acknowledged: null }));
    const old = { received: null, synced: null, committed: null, applied: null, followers };
    expect([1, 2, 3].map((index) => times.lifeOf(index))).toEqual([old, old, old]);
    expect(times.lifeOf(4)).toMatchObject({
      received: 1000,
      committed: 1000,
      followers: [{ sent: 1000 }, {}],
    });
    expect(times.since(0).applied).toEqual([[4, 4, 1000]]);
  });

  test('long texts and lists are cut, also within a character, and other bytes are described', () => {
    const node = new SingleNode();
    node.becomeLeader();
    const times = new EntryTimes(new FakeClock(), node.raft);
    const umlauts = `x${'\xc3\xa4'.repeat(500)}`;
    const items = Array.from({ length: 30 }, (_, at) => ({
      key: `k${at}`,
      value: '\xff\xfe',
      kind: 0 as const,
    }));
    node.raft.propose([proposed({ ...set, value: umlauts }), proposed({ type: 'bulkSet', items })]);
    node.settle();
    const [long, bulk] = readEntries(node.raft, times, { from: 2, count: 2 }).entries;
    expect(long?.fields.value).toBe(`x${'ä'.repeat(99)}… (1001 bytes)`);
    expect(long?.words).toBe(`set "colour" = "x${'ä'.repeat(39)}…" (1001 bytes)`);
    const listed = bulk?.fields.items as unknown[];
    expect(listed[0]).toEqual({ key: 'k0', value: '2 bytes of binary data' });
    expect(listed.slice(20)).toEqual(['… 10 more']);
  });

  test('[X1] a write that was sent again names its first attempt, also one before those that are read', () => {
    const node = new SingleNode();
    node.becomeLeader();
    const write = (index: number, sequence: number) =>
      encodeProposal(
        { command: set, session: { session: { index, openedAt: 5 }, sequence, pendingFrom: 1 } },
        1,
      );
    node.raft.propose([write(7, 1), write(7, 2), write(8, 1), proposed(set), proposed(set), write(7, 1)]);
    node.settle();
    const { entries } = readEntries(node.raft, new EntryTimes(new FakeClock(), node.raft), {
      from: 3,
      count: 9,
    });
    const plain = 'set "colour" = "black"';
    expect(entries.map(({ words }) => words)).toEqual([
      ...[plain, plain, plain, plain],
      `retry of entry 2, not applied again: ${plain}`,
    ]);
  });

  test('a range that makes no sense is refused in words', () => {
    const { raft } = new SingleNode();
    const times = new EntryTimes(new FakeClock(), raft);
    expect(() => readEntries(raft, times, { from: 1, count: 201 })).toThrow('from 1 to 200');
    expect(() => readEntries(raft, times, { from: 0, count: 1 })).toThrow('positive integer');
    expect(readEntries(raft, times, { from: 5, count: 1 }).entries).toEqual([]);
  });
});

function answer(node: SingleNode, from: number, matchIndex: number, term = 1): void {
  const rest = { success: true, prevLogIndex: 0, conflictIndex: 0, conflictTerm: 0 };
  node.say({ type: 'AppendEntriesResponse', from, term, matchIndex, ...rest });
}
