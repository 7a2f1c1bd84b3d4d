// What a node does about a disk that hangs or is full.

import { expect, test } from 'vitest';
import { parseNodeConfig } from '../../../../engine/protocol/control/node-config.ts';
import { DEFAULT_RAFT_OPTIONS } from '../../../../engine/raft/options.ts';
import { Alarms } from '../../../../engine/replica/driver/alarms.ts';
import { EventRecorder } from '../../../../engine/replica/driver/event-recorder.ts';
import { Watchdog } from '../../../../engine/replica/driver/watchdog.ts';
import type { LogStore } from '../../../../engine/storage/types.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { entry, SingleNode } from '../../raft/single-node.ts';
import { openMemoryLog } from '../../storage/memory-log-store.ts';

const [, MAX_TICKS] = DEFAULT_RAFT_OPTIONS.electionTimeoutTicks;

/** Until a disk that gives no sign of life hangs, looked at as often as a node does. */
function watchFor(watchdog: Watchdog, milliseconds: number): void {
  for (let passed = 0; passed < milliseconds; passed += 50) watchdog.watch(50);
}

/** A leader with two followers that are level, over a disk of which the test says how it is. */
function leaderOn(disk: { noSpace: boolean; syncInFlightMs: number }) {
  const single = new SingleNode();
  single.becomeLeader();
  const answer = (matchIndex = 1, followers = [2, 3]) => {
    const level = { success: true, matchIndex, prevLogIndex: 0, conflictIndex: 0, conflictTerm: 0 };
    for (const from of followers) {
      single.raft.step({ type: 'AppendEntriesResponse', from, to: 1, term: 1, ...level });
    }
    single.take();
  };
  answer();
  return { single, ...watch(single, disk), answer };
}

function watch(single: SingleNode, disk: { noSpace: boolean; syncInFlightMs: number }) {
  const { store } = openMemoryLog();
  const sick: LogStore = Object.assign(Object.create(store) as LogStore, {
    health: () => ({ ...store.health(), ...disk }),
  });
  const peers = [1, 2, 3].map((id) => ({ id, peer: `127.0.0.1:${id}`, client: `127.0.0.1:${id}` }));
  const config = parseNodeConfig({
    clusterId: 'test',
    nodeId: 1,
    dataDir: '/nowhere',
    client: { port: 1 },
    peer: { port: 2 },
    peers,
  });
  const alarms = new Alarms(new EventRecorder(config, new FakeClock(), () => {}));
  const keyspace = { isFull: false };
  const warnings: string[] = [];
  const watchdog = new Watchdog({
    config,
    raft: single.raft,
    store: sick,
    keyspace,
    alarms,
    log: { info: () => {}, warn: (_fields, message) => warnings.push(message) },
    onMemoryRestored: null,
    knowsPeers: () => true,
  });
  return { watchdog, alarms, keyspace, warnings };
}

const starts = (single: SingleNode) => {
  single.take();
  return single.events.filter(({ type }) => type === 'transferStarted').length;
};

/** Its disk has not taken it yet; those of the others have when they say so. */
function propose(single: SingleNode): void {
  single.raft.propose([entry(0, 0)]);
  single.take();
}

test.each([
  ['[W12] is full', 'noSpace', { noSpace: true, syncInFlightMs: 0 }],
  ['[W11] hangs', 'diskHung', { noSpace: false, syncInFlightMs: 10_000 }],
] as const)(
  'a leader whose disk %s hands over, again when the first try comes to nothing',
  (_how, alarm, disk) => {
    const { single, watchdog, alarms, answer } = leaderOn(disk);
    for (let index = 2; index <= MAX_TICKS * 2; index++) propose(single);
    answer(2);
    watchFor(watchdog, 1500);
    expect(alarms.list).toContain(alarm);
    expect(starts(single)).toBe(1);
    // The successor never hears of it.
    for (let tick = 0; tick <= MAX_TICKS; tick++) {
      single.raft.tick();
      answer(3 + tick);
      watchdog.watch(1);
    }
    expect(starts(single)).toBe(2);
  },
);

test('[W11] a leader whose disk hangs stays while nobody else writes either: they may share it', () => {
  const { single, watchdog, alarms, answer } = leaderOn({ noSpace: false, syncInFlightMs: 10_000 });
  propose(single);
  propose(single);
  watchFor(watchdog, 1500);
  expect(alarms.list).toContain('diskHung');
  expect(starts(single)).toBe(0);
  answer(2);
  // By now they stand still as well.
  for (let tick = 0; tick < MAX_TICKS; tick++) {
    single.raft.tick();
    for (const peer of [2, 3]) single.raft.peerBytesMoved(peer);
  }
  watchdog.watch(1);
  expect(starts(single)).toBe(0);
  answer(3);
  watchdog.watch(1);
  expect(starts(single)).toBe(1);
});

test('[W11] a leader whose disk hangs stays while there is no majority without that disk', () => {
  const { single, watchdog, answer } = leaderOn({ noSpace: false, syncInFlightMs: 10_000 });
  propose(single);
  answer(2, [2]);
  watchFor(watchdog, 1500);
  expect(starts(single)).toBe(0);
  answer(2, [3]);
  watchdog.watch(1);
  expect(starts(single)).toBe(1);
});

test.each([
  ['hangs hands over in the end', 0, 1],
  ['has just shown to be so slow stays', 6000, 0],
])('[W11] with one follower ahead, a leader whose disk %s', (_what, tookMs, handovers) => {
  const disk = { noSpace: false, syncInFlightMs: tookMs };
  const { single, watchdog, answer } = leaderOn(disk);
  watchFor(watchdog, tookMs);
  disk.syncInFlightMs = 0;
  watchdog.watch(50);
  propose(single);
  answer(2, [2]);
  disk.syncInFlightMs = 60_000;
  // So long a write may still be answered.
  watchFor(watchdog, 4900);
  expect(starts(single)).toBe(0);
  watchFor(watchdog, 1300);
  expect(starts(single)).toBe(handovers);
  watchFor(watchdog, 6000);
  expect(starts(single)).toBe(1);
});

test('[W11] a sync that takes as long as a leader may be silent is slow, not hung', () => {
  const disk = { noSpace: false, syncInFlightMs: 1100 };
  const { watchdog, alarms } = leaderOn(disk);
  watchFor(watchdog, 3000);
  expect(alarms.list).toEqual([]);
  disk.syncInFlightMs = 1500;
  watchFor(watchdog, 500);
  expect(alarms.list).toEqual(['diskHung']);
});

test('[W11] what a starved process slept through is not held against its disk', () => {
  const disk = { noSpace: false, syncInFlightMs: 60_000 };
  const { watchdog, alarms } = leaderOn(disk);
  for (let wake = 0; wake < 10; wake++) watchdog.watch(5000);
  expect(alarms.list).toEqual([]);
  // Something moved: it begins anew.
  disk.syncInFlightMs = 0;
  watchdog.watch(50);
  disk.syncInFlightMs = 60_000;
  for (let wake = 0; wake < 10; wake++) watchdog.watch(5000);
  expect(alarms.list).toEqual([]);
  watchFor(watchdog, 500);
  expect(alarms.list).toEqual(['diskHung']);
});

test('[E13] a node whose disk takes nothing keeps time but does not campaign, and does again when it can write', () => {
  const disk = { noSpace: true, syncInFlightMs: 0 };
  const { single, watchdog, alarms } = leaderOn(disk);
  single.say({ type: 'HeartbeatResponse', from: 2, term: 2, readRound: 0 });
  watchdog.watch(1);
  expect(single.tick(MAX_TICKS * 2)).toEqual([]);
  expect(single.raft.status().electionElapsedTicks).toBe(MAX_TICKS * 2);
  disk.noSpace = false;
  watchdog.watch(1);
  expect(alarms.list).not.toContain('noSpace');
  expect(single.tick(1).map(({ type }) => type)).toEqual(['PreVote', 'PreVote']);
});

test.each([
  ['is full', { noSpace: true, syncInFlightMs: 0 }],
  ['hangs', { noSpace: false, syncInFlightMs: 10_000 }],
])('[E13] the only voter leads although its disk %s, so that it can be read', (_how, disk) => {
  const single = new SingleNode({ voters: [1] });
  const { watchdog } = watch(single, disk);
  watchFor(watchdog, 1500);
  single.tick(MAX_TICKS);
  expect(single.raft.role).toBe('leader');
  watchdog.watch(1);
  single.raft.readIndex(7);
  single.settle();
  expect(single.reads).toMatchObject([{ token: 7 }]);
});

test('keys that come and go at their limit raise one alarm, which ends a second after there is room', () => {
  const { watchdog, alarms, keyspace } = leaderOn({ noSpace: false, syncInFlightMs: 0 });
  for (const isFull of [true, false, true, false]) {
    keyspace.isFull = isFull;
    watchFor(watchdog, 500);
    expect(alarms.list).toEqual(['storeFull']);
  }
  watchFor(watchdog, 500);
  expect(alarms.list).toEqual([]);
});

test('[L10] the leader warns once about missing entries, and only if they were acknowledged', () => {
  const { single, watchdog, warnings, answer } = leaderOn({ noSpace: false, syncInFlightMs: 0 });
  const reject = (prevLogIndex: number) => {
    const rejection = { success: false, matchIndex: 0, prevLogIndex, conflictIndex: 0, conflictTerm: 0 };
    single.raft.step({ type: 'AppendEntriesResponse', from: 3, to: 1, term: 1, ...rejection });
  };
  single.raft.propose([entry(0, 0)]);
  single.take();
  reject(2);
  watchFor(watchdog, 100);
  expect(warnings).toEqual([]);
  reject(1);
  answer(2);
  watchFor(watchdog, 100);
  expect(warnings).toEqual([expect.stringContaining('n3 acknowledged the log up to index 1')]);
});
