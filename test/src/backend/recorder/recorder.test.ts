import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { ClusterBatch, ClusterItem } from '../../../../src/analysis/model/cluster-view.ts';
import { IDLE_WORKLOAD, initialView, reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { BATCH_EVENTS_MAX, Recorder } from '../../../../src/backend/recorder/recorder.ts';
import { roleEvent, sampleProcess, sampleStatus } from '../sample-values.ts';

const processes = [1, 2, 3].map((id) => sampleProcess(id));
let recorder: Recorder;
let batches: ClusterBatch[];

beforeEach(() => {
  vi.useFakeTimers({ now: 1_000_000 });
  recorder = new Recorder({ clusterId: 'c', processes, now: () => Date.now() });
  batches = [];
  recorder.subscribe((batch) => batches.push(batch));
});
afterEach(() => {
  recorder.close();
  vi.useRealTimers();
});

const status = (nodeId: number, changes = {}): ClusterItem => ({
  type: 'status',
  status: sampleStatus(nodeId, { uptimeMs: Date.now(), ...changes }),
});
const event = (): ClusterItem => ({
  type: 'event',
  event: roleEvent(1, { from: 'follower', to: 'candidate', term: 2 }),
});

it('hands out one batch a frame, without holes, and none while nothing happens', () => {
  vi.advanceTimersByTime(300);
  expect(batches).toEqual([]);
  recorder.add(status(1));
  recorder.add(event());
  expect(batches).toEqual([]);
  vi.advanceTimersByTime(17);
  expect(batches.map(({ items }) => items.length)).toEqual([2]);
  recorder.add(event());
  vi.advanceTimersByTime(17);
  expect(batches.map(({ sequence }) => sequence)).toEqual([1, 2]);
});

it('a receiver that reduces the batches has the view that the recorder has', () => {
  const start = recorder.view();
  for (let round = 0; round < 50; round += 1) {
    recorder.add(
      status(1 + (round % 3), { role: round % 3 === 0 ? 'leader' : 'follower', writesTotal: round }),
    );
    if (round % 7 === 0)
      recorder.add({ type: 'process', process: sampleProcess(2, round % 2 ? 'crashed' : 'running') });
    recorder.add(event());
    vi.advanceTimersByTime(40);
  }
  const view = recorder.view();
  expect(batches.reduce(reduceBatch, start)).toEqual(view);
  expect(view.samples.length).toBeGreaterThan(2);
  expect(initialView({ clusterId: 'c', at: start.at, processes })).toEqual(start);
});

it('a flood of events is cut and counted; deaths are never dropped', () => {
  for (let count = 0; count < BATCH_EVENTS_MAX + 100; count += 1) recorder.add(event());
  recorder.add({ type: 'process', process: sampleProcess(1, 'crashed') });
  vi.advanceTimersByTime(17);
  expect(batches[0]).toMatchObject({ dropped: 100 });
  expect(batches[0]?.items.length).toBe(BATCH_EVENTS_MAX + 1);
  expect(recorder.view()).toMatchObject({ dropped: 100, nodes: [{ process: { state: 'crashed' } }, {}, {}] });
});

it('a flood of pre-votes makes room for the election behind it', () => {
  const asked = { type: 'messageReceived', message: 'PreVote', peer: 2, term: 2, granted: null } as const;
  for (let sequence = 1; sequence <= BATCH_EVENTS_MAX; sequence += 1)
    recorder.add({ type: 'event', event: { nodeId: 3, sequence, at: 1000, event: asked } });
  recorder.add(event());
  vi.advanceTimersByTime(17);
  expect(batches[0]).toMatchObject({ dropped: 1 });
  expect(batches[0]?.items.at(-1)).toMatchObject({ event: { event: { to: 'candidate' } } });
});

it("rates are differences of the nodes' own counters over their own time", () => {
  recorder.add(status(1, { role: 'leader', writesTotal: 1000, readsTotal: 0 }));
  recorder.add(status(2, { readsTotal: 50 }));
  vi.advanceTimersByTime(501);
  recorder.add(status(1, { role: 'leader', writesTotal: 1500, readsTotal: 100 }));
  recorder.add(status(2, { readsTotal: 100 }));
  vi.advanceTimersByTime(500);
  const sample = recorder.view().samples.at(-1);
  expect(sample?.writesPerSecond).toBeCloseTo(500 / 0.501, 0);
  expect(sample?.readsPerSecond).toBeCloseTo(150 / 0.501, 0);
  expect(sample).toMatchObject({ writeP50Ms: 1.5, writeP99Ms: 4.5 });
});

it("etcd's writes stop in the chart when they stop, though its counters come every two seconds", () => {
  const etcd = {
    version: '3.5',
    memberId: 'a',
    storeBytes: 0,
    storeBytesInUse: 0,
    quotaBytes: null,
    errors: [],
  };
  const tell = (nodeId: number, revision: number) => {
    const countedAt = Date.now() - (Date.now() % 2000);
    const own = sampleStatus(nodeId, { at: Date.now(), uptimeMs: countedAt, writesTotal: countedAt / 10 });
    recorder.add({ type: 'status', status: { ...own, etcd, keyspace: { ...own.keyspace, revision } } });
  };
  // Three seconds of 300 writes a second, one without, and one of 100. The second member is always behind.
  let revision = 0;
  for (const writes of [30, 30, 30, 0, 10].flatMap((each) => Array<number>(10).fill(each))) {
    revision += writes;
    tell(1, revision);
    tell(2, revision - 20);
    vi.advanceTimersByTime(100);
  }
  const rates = recorder.view().samples.map(({ writesPerSecond }) => writesPerSecond);
  expect(rates).toEqual([300, 300, 300, 300, 300, 0, 0, 100, 100]);
});

it.each([
  ['is answered before the status', 0, true],
  ['is answered after the status', 700, true],
  ['fails', 700, false],
])('charts only the reads of clients if a read of the app %s', async (_name, delayMs, isServed) => {
  recorder.add(status(1, { role: 'leader', readsTotal: 0 }));
  const read = new Promise((resolve, reject) => {
    setTimeout(isServed ? resolve : reject, delayMs, { receipt: { nodeId: 1 } });
  });
  recorder.ownRead(read, 30).catch(() => undefined);
  for (let round = 0; round < 5; round++) {
    await vi.advanceTimersByTimeAsync(500);
    recorder.add(status(1, { role: 'leader', readsTotal: isServed ? 35 : 5 }));
  }
  expect(recorder.view().samples.reduce((sum, each) => sum + each.readsPerSecond / 2, 0)).toBe(5);
});

it('a process that starts anew counts from zero and makes no negative rate', () => {
  recorder.add(status(1, { role: 'leader', writesTotal: 90_000 }));
  vi.advanceTimersByTime(501);
  recorder.add({ type: 'process', process: sampleProcess(1, 'crashed') });
  recorder.add({ type: 'process', process: sampleProcess(1, 'running', { pid: 555 }) });
  recorder.add(status(1, { pid: 555, writesTotal: 10 }));
  vi.advanceTimersByTime(600);
  recorder.add(status(1, { pid: 555, writesTotal: 20 }));
  vi.advanceTimersByTime(600);
  for (const { writesPerSecond } of recorder.view().samples) {
    expect(writesPerSecond).toBeGreaterThanOrEqual(0);
    expect(writesPerSecond).toBeLessThan(1000);
  }
});

it('a follower that has not answered a new leader is as far behind as what it said last', () => {
  const dead = sampleStatus(3);
  recorder.add({
    type: 'status',
    status: {
      ...dead,
      raft: { ...dead.raft, lastIndex: 38_833 },
      disk: { ...dead.disk, syncedIndex: 38_833 },
    },
  });
  recorder.add({ type: 'process', process: sampleProcess(3, 'crashed') });
  const progress = [
    {
      id: 3,
      state: 'probe' as const,
      matchIndex: 0,
      nextIndex: 39_323,
      inflightMessages: 0,
      inflightBytes: 0,
      recentActive: false,
      learner: false,
      lagEntries: 39_323,
      lagMs: 900,
      snapshot: null,
    },
  ];
  const leader = sampleStatus(1, { role: 'leader', progress });
  recorder.add({ type: 'status', status: { ...leader, raft: { ...leader.raft, lastIndex: 39_323 } } });
  vi.advanceTimersByTime(1100);
  expect(recorder.view().samples.at(-1)?.lag).toEqual([{ nodeId: 3, entries: 490, ms: 900 }]);
});

it('lag is what the leader says about each follower', () => {
  const follower = {
    state: 'replicate' as const,
    matchIndex: 1,
    nextIndex: 2,
    inflightMessages: 0,
    inflightBytes: 0,
    recentActive: true,
    learner: false,
  };
  const progress = [
    { ...follower, id: 2, lagEntries: 4, lagMs: 12 },
    { ...follower, id: 3, lagEntries: 0, lagMs: 0 },
  ];
  recorder.add(status(1, { role: 'leader', progress }));
  vi.advanceTimersByTime(1100);
  expect(recorder.view().samples.at(-1)?.lag).toEqual([
    { nodeId: 2, entries: 4, ms: 12 },
    { nodeId: 3, entries: 0, ms: 0 },
  ]);
});

it('an unsubscribed listener hears nothing more', () => {
  let count = 0;
  const unsubscribe = recorder.subscribe(() => {
    count += 1;
  });
  unsubscribe();
  recorder.add(event());
  recorder.flush();
  expect(count).toBe(0);
});

it('an event of a node whose clock was set back stands where it came', () => {
  const says = (at: number): ClusterItem => {
    return { type: 'event', event: { ...roleEvent(1, { from: 'follower', to: 'candidate', term: 2 }), at } };
  };
  recorder.add(says(Date.now()));
  vi.advanceTimersByTime(100);
  recorder.add(says(Date.now() - 60_000));
  expect(recorder.view().feed.map(({ at }) => at)).toEqual([1_000_000, 1_000_100]);
});

it('statuses without news wait longer than those with', () => {
  const sentAfterMs = (item: ClusterItem) => {
    recorder.flush();
    const [count, since] = [batches.length, Date.now()];
    recorder.add(item);
    while (batches.length === count) vi.advanceTimersByTime(10);
    return Date.now() - since;
  };
  expect([1, 2].map(() => sentAfterMs(status(1, { role: 'leader' })))).toEqual([150, 350]);
});

it('delays the counters of the demo load, unless the cluster has a problem or the route changes', () => {
  const isDelayed = (nodeId: number) => {
    recorder.flush();
    const count = batches.length;
    const route = { nodeId, isWaiting: false };
    recorder.add({ type: 'workload', workload: { ...IDLE_WORKLOAD, running: true, isDemo: true, route } });
    vi.advanceTimersByTime(20);
    return batches.length === count;
  };
  for (const nodeId of [1, 2, 3])
    recorder.add(status(nodeId, { role: nodeId === 1 ? 'leader' : 'follower' }));
  expect([1, 1, 2].map(isDelayed)).toEqual([false, true, false]);
  recorder.add({ type: 'process', process: { ...sampleProcess(3), state: 'crashed' } });
  expect(isDelayed(2)).toBe(false);
});

it('of statuses without news a window gets the last of each node, and the tape all', () => {
  const shown: ClusterBatch[] = [];
  recorder.subscribeWindow((batch) => shown.push(batch));
  for (let round = 0; round < 2; round++) {
    for (const nodeId of [1, 2, 1, 2]) recorder.add(status(nodeId, { role: 'leader' }));
    recorder.flush();
  }
  expect(batches.map(({ items }) => items.length)).toEqual([4, 4]);
  expect(shown.map(({ items }) => items.length)).toEqual([4, 2]);
});

it('the lag of a restarting follower keeps growing until it reports a status', () => {
  const lagAt = (lastIndex: number) => {
    const progress = [
      {
        id: 3,
        state: 'probe' as const,
        matchIndex: 0,
        nextIndex: 1,
        inflightMessages: 0,
        inflightBytes: 0,
        recentActive: false,
        learner: false,
        lagEntries: lastIndex,
        lagMs: 900,
        snapshot: null,
      },
    ];
    const leader = sampleStatus(1, { role: 'leader', progress });
    recorder.add({ type: 'status', status: { ...leader, raft: { ...leader.raft, lastIndex } } });
    vi.advanceTimersByTime(1000);
    return recorder.view().samples.at(-1)?.lag[0]?.entries;
  };
  const follower = sampleStatus(3);
  recorder.add({
    type: 'status',
    status: {
      ...follower,
      raft: { ...follower.raft, lastIndex: 100 },
      disk: { ...follower.disk, syncedIndex: 100 },
    },
  });
  recorder.add({ type: 'process', process: sampleProcess(3, 'crashed') });
  expect(lagAt(150)).toBe(50);
  recorder.add({ type: 'process', process: sampleProcess(3, 'starting', { pid: 555 }) });
  expect(lagAt(200)).toBe(100);
});
