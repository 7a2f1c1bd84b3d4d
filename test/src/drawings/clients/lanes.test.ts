// The lanes agree with the clients' own logs, and their marks form a legal order, under faults of nodes and clients.
import { expect, test } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { Random } from '../../../../engine/platform/random.ts';
import { CLIENT_FAULTS } from '../../../../engine/protocol/control/client-fault.ts';
import { wallClockMs } from '../../../../src/cluster/local/wall-clock.ts';
import { layOutLanes, operationsMax } from '../../../../src/drawings/clients/lane-layout.ts';
import { cursorAfter } from '../../../../src/drawings/clients/lane-moments.ts';
import { RequestLanes } from '../../../../src/drawings/clients/request-lanes.ts';
import { electionContext } from '../../../../src/drawings/election/current-election.ts';
import { chooseSubject } from '../../../../src/drawings/overview/subject.ts';
import { TapeIndex } from '../../../../src/playback/recording-index.ts';
import { RequestMirror } from '../../../../src/shared/requests/request-mirror.ts';
import { recordingContent } from '../../../../src/testing/save-recording.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { persistentMemoryCluster } from '../../backend/memory-launches.ts';
import { allUp, host, leaderId, nodeIds, run, view, watch } from '../../backend/watch-backend.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';

const NAMES = ['alice', 'bob', 'carol'];
/** The error of the conversion between a node's clock and the app's. */
const CLOCK_MS = 0.01;
const FRAME = { width: 940, height: 200, fontSize: 12, measure: (text, size) => text.length * size * 0.55 };

const execute = (line: string) => host.call('console:execute', { line, confirmed: true });
const readRequests = async () => (await new RequestMirror(host).read()).requests;
const historyOf = (requests, options = {}) => new RequestLanes(requests).excerpt({ to: null, ...options });

const save = async (options) => (await recordingContent(host, 'a.jsonl', options)).join('');

function replayOf(text: string) {
  const index = new TapeIndex(0, () => {});
  for (const row of text.trim().split('\n')) index.add(row);
  return historyOf(index.requests.list().requests);
}

/** Lays out the period that ends at a cursor, from an excerpt, as the window does. */
function draw(lanes: RequestLanes, frame, end = null) {
  const excerpt = lanes.excerpt({ to: null, around: end?.at, count: operationsMax(frame) });
  return layOutLanes(excerpt, frame, { end });
}

/** Compares a drawing with the requests that overlap its period. */
function expectCompletePeriod(requests, layout, frame): void {
  const { moments, period, operations, lanes } = layout;
  const [from, to] = [moments.list[period.start].at, moments.list[period.end].at];
  const isDrawn = ({ id, at, connection, reply }) =>
    operations.some(
      ({ operation }) =>
        operation.id === id ||
        // A series of rejections is one bar.
        (reply?.kind === 'error' &&
          /attempts/.test(operation.note) &&
          operation.client === connection &&
          operation.from <= at &&
          at <= operation.to),
    );
  const missing = requests.filter((request) => {
    const { at, clientEndedAt, reply, noReply, fault, discardedAt } = request;
    const heldUntil = fault?.kind === 'hold-request' && !discardedAt ? (fault.releasedAt ?? Infinity) : 0;
    const endedAt = Math.max(clientEndedAt ?? (reply ?? noReply)?.at ?? Infinity, heldUntil);
    return at < to && endedAt > from && !isDrawn(request);
  });
  expect(missing).toEqual([]);
  const clients = new Set(operations.map(({ operation }) => operation.client));
  expect(new Set(lanes.map(({ client }) => client))).toEqual(clients);
  for (const bar of operations) {
    expect(bar.to ?? bar.from).toBeLessThanOrEqual(frame.width);
    expect(bar.effect ?? Infinity).toBeGreaterThan(bar.release ?? 0);
    const covers = (other) =>
      other !== bar && other.top === bar.top && other.from <= bar.from && bar.from < (other.to ?? Infinity);
    expect(operations.filter(covers)).toEqual([]);
  }
}

function onCluster(seed: number, body: () => Promise<void>): Promise<void> {
  return inVirtualTime(seed, async () => {
    await watch(await persistentMemoryCluster(3, {}, seed).launch());
    try {
      await allUp();
      await run('load stop');
      await body();
    } finally {
      await host.close();
    }
  });
}

/** Runs the clients beside the faults, and returns what each client saw. */
async function runClients(seed: number) {
  const { next } = new Random(seed);
  const pick = (items) => items[Math.floor(next() * items.length)];
  const log = [];
  let isRunning = true;
  const faults = (async () => {
    while (isRunning) {
      await execute(`${pick(CLIENT_FAULTS)} ${pick(NAMES)}`);
      await execute(`${pick(['kill', 'pause', 'partition'])} n${pick([leaderId() || 1, pick(nodeIds())])}`);
      await sleep(next() * 500);
      await execute('heal');
      await sleep(next() * 300);
    }
  })();
  const runClient = async (client: string) => {
    for (let count = 0; count < 20; count++) {
      const key = pick(['x', 'y']);
      const command = pick([`set ${key} ${client}${count}`, `get ${key}`]);
      const from = wallClockMs();
      const { ok, lines } = await execute(
        `${client}: ${pick(['', '', `at n${pick(nodeIds())} `, 'redis '])}${command}`,
      );
      log.push({ client, command, from, to: wallClockMs(), ok, result: lines[0].text.replaceAll('"', '') });
      await sleep(1 + next() * 150);
    }
  };
  await Promise.all(NAMES.map(runClient));
  isRunning = false;
  await faults;
  await sleep(3000);
  return log;
}

test.each(seedsFrom(SEED, 3 * VOLUME))('seed %i', { timeout: 120_000 }, (seed) =>
  onCluster(seed, async () => {
    const log = await runClients(seed);
    const requests = await readRequests();
    const history = historyOf(requests);
    const { operations } = history;
    for (const call of log.filter(({ ok }) => ok)) {
      const bars = operations.filter(
        ({ client, from, to, outcome }) =>
          client === call.client &&
          outcome === 'ok' &&
          from >= call.from - CLOCK_MS &&
          to <= call.to + CLOCK_MS,
      );
      expect(bars.map(({ words }) => words)).toEqual([`${call.command} → ${call.result}`]);
    }
    for (const bar of operations) {
      const isCalled = ({ client, command, from }) =>
        client === bar.client && bar.words.startsWith(command) && from - CLOCK_MS <= bar.from;
      expect(log.some(isCalled), bar.words).toBe(true);
      if (bar.outcome === 'ok') expect(bar.effectAt === undefined).toBe(/deduplicated/.test(bar.note));
      if (bar.effectAt === undefined) continue;
      expect(bar.effectAt).toBeGreaterThanOrEqual(bar.from - CLOCK_MS);
      if (bar.outcome === 'ok') expect(bar.effectAt).toBeLessThanOrEqual(bar.to + CLOCK_MS);
    }
    expect(operations.filter(({ outcome }) => outcome === 'unknown')).not.toEqual([]);

    // The order is read from the drawing, which must also separate the marks that have the same time.
    const wide = { ...FRAME, width: 1e6, height: 1000 };
    const placed = layOutLanes({ ...history, markers: [] }, wide).operations;
    expect(placed).toHaveLength(operations.length);
    const values = new Map();
    const marked = placed.filter(({ effect }) => effect !== undefined);
    for (const { operation } of marked.sort((left, right) => left.effect - right.effect)) {
      const [command, key, value, result] = operation.words.split(' ');
      if (command === 'set') values.set(key, value);
      else if (operation.outcome === 'ok') expect(result, operation.words).toBe(values.get(key) ?? '(nil)');
    }
    for (const [key, value] of values) expect(await run(`get ${key}`)).toBe(`"${value}"`);

    const lanes = new RequestLanes(requests);
    for (const [width, height] of [
      [560, 90],
      [940, 200],
      [1900, 500],
    ]) {
      const frame = { ...FRAME, width, height };
      const seen = new Set();
      for (let layout = draw(lanes, frame); ; ) {
        expectCompletePeriod(requests, layout, frame);
        expect(layout.earlierCount + layout.operations.length + layout.laterCount).toBe(operations.length);
        for (const { operation } of layout.operations) seen.add(operation.id);
        if (layout.period.start === 0) break;
        layout = draw(lanes, frame, layout.moments.moved(layout.period.end, -1));
      }
      expect(seen.size).toBe(operations.length);
    }
  }),
);

test('a stale read points to the write that it missed, and a recording has their values only on request', () =>
  onCluster(1, async () => {
    const follower = `n${nodeIds().find((nodeId) => nodeId !== leaderId())}`;
    await run('alice: set x apple');
    await sleep(500);
    for (const line of [`partition ${follower}`, 'alice: set x pear', 'alice: set y other']) {
      await run(line);
      await sleep(10);
    }
    await run(`bob: at ${follower} get x --stale`);
    await sleep(500);
    const requests = await readRequests();
    const read = historyOf(requests).operations.at(-1);
    expect(read).toMatchObject({ words: 'get x → apple', note: 'stale read', isWitness: false });
    expect(chooseSubject(view, [], electionContext(view)).subject).toBe('clients');
    expect(read.missed.words).toBe('set x pear → OK');
    const before = historyOf(requests, { to: read.missed.from - 1 }).operations;
    expect(before.map(({ words }) => words)).toEqual(['set x apple → OK']);

    const text = await save({});
    expect(text).not.toMatch(/apple|\bpear/);
    const recorded = replayOf(text).operations.at(-1);
    expect(recorded).toMatchObject({ client: 'bob', words: 'get x', missed: { words: 'set x → OK' } });
    expect(replayOf(await save({ withRequests: true }))).toEqual(historyOf(requests));
  }));

test('a held write ends when its client leaves, and takes effect after a newer one', () =>
  onCluster(1, async () => {
    await run('hold-request alice');
    await execute('alice: at leader set x old');
    const leftAt = wallClockMs();
    for (const line of ['alice: set x new', 'release-request', 'bob: get x']) {
      await sleep(10);
      await run(line);
    }
    const [late, newer, read] = historyOf(await readRequests()).operations;
    expect(late).toMatchObject({ outcome: 'unknown', note: 'held, no reply', to: leftAt });
    expect(late.effectAt).toBeGreaterThan(newer.to);
    expect(read.words).toBe('get x → old');
    const [bar] = draw(new RequestLanes(await readRequests()), FRAME).operations;
    expect(bar.labelEnd).toBeGreaterThan(bar.effect);
  }));

test('a held request ends with its node in a recording that does not state that', () =>
  onCluster(1, async () => {
    await run('hold-request alice');
    await execute('alice: at leader set x old');
    await run('kill leader');
    await sleep(500);
    const text = await save({});
    const oldText = text.replaceAll(/,"discardedAt":[\d.]+/g, '');
    expect(oldText).not.toBe(text);
    expect(replayOf(oldText).operations).toMatchObject([{ isHeld: false, note: 'held, lost with its node' }]);
  }));

test('a held request enters every later period until its node exits', () =>
  onCluster(1, async () => {
    await run('hold-request alice');
    await execute('alice: at leader set x old');
    const holder = leaderId();
    const drawAfterWrites = async () => {
      for (let step = 0; step < 30; step++) await sleep(1).then(() => run(`bob: set step ${step}`));
      return draw(new RequestLanes(await readRequests()), FRAME);
    };
    const held = await drawAfterWrites();
    expect(held.operations[0]).toMatchObject({
      operation: { words: 'set x old' },
      enters: true,
      leaves: true,
    });
    await run(`kill n${holder}`);
    expect((await drawAfterWrites()).lanes.map(({ client }) => client)).toEqual(['bob']);
  }));

test('a stale read misses the writes that changed its key, with or without a lane', () =>
  onCluster(1, async () => {
    const follower = `n${nodeIds().find((nodeId) => nodeId !== leaderId())}`;
    await run('bulk-set x=1 y=1 z=1');
    await sleep(500);
    for (const line of [`partition ${follower}`, 'alice: txn if x exists then set y 2', 'set z 2'])
      await run(line);
    await sleep(10);
    for (const key of ['x', 'y', 'z']) await run(`bob: at ${follower} get ${key} --stale`);
    const reads = historyOf(await readRequests()).operations.filter(({ isStale }) => isStale);
    expect(reads.map(({ missed, note }) => [missed?.client ?? missed, note])).toEqual([
      [undefined, 'stale read'],
      ['alice', 'stale read'],
      ['unlisted', 'stale read, missed a write'],
    ]);
  }));

test('the expiry of a key is one marker, if a request names the key', () =>
  onCluster(1, async () => {
    await run('alice: set lock a --ttl 1s');
    await run('set other b --ttl 1s');
    await sleep(3000);
    for (const nodeId of nodeIds()) await run(`restart n${nodeId}`);
    await sleep(3000);
    const { markers, operations } = historyOf(await readRequests());
    expect(markers).toMatchObject([{ kind: 'expiry', text: 'lock expired' }]);
    expect(markers[0].at - operations[0].from).toBeGreaterThanOrEqual(1000 - 1);
  }));

test('a fault for an unknown client lists the known ones, and stays armed until it is disarmed', () =>
  onCluster(1, async () => {
    await run('alice: set x 1');
    expect(await run('lose-reply Alice')).toContain('No client named "Alice" has connected yet, only alice.');
    expect(await run('lose-request alice')).not.toContain('No client');
    expect(await run('disarm alice')).toBe('Disarmed 1 fault');
    expect(await run('alice: redis incr x')).toContain('2');
    await sleep(500);
    expect(view.clientFaults).toMatchObject([{ client: 'Alice' }]);
    await expect(run('disarm alice')).rejects.toThrow('No fault waits for a request of alice');
  }));

test('a held read takes effect at its release', () =>
  onCluster(1, async () => {
    await run('hold-request zoe');
    const reply = run('zoe: at leader get x');
    for (const line of ['alice: get y', 'release-request']) {
      await sleep(50);
      await run(line);
    }
    await reply;
    const [held, other] = historyOf(await readRequests()).operations;
    expect(held.effectAt).toBeGreaterThan(other.to);
  }));

test('a bar shows the values that a transaction returned, and a write that changed nothing', () =>
  onCluster(1, async () => {
    const lock = 'txn if lock missing then set lock a; incr token else get lock';
    for (const line of [lock, lock, 'delete none', 'set x 1']) await execute(`alice: at leader ${line}`);
    const bars = historyOf(await readRequests()).operations;
    expect(bars.map(({ words, note, isUnchanged }) => [words.split(' → ')[1], note, isUnchanged])).toEqual([
      ['1', undefined, undefined],
      ['a', 'condition failed, changed nothing', true],
      [undefined, 'changed nothing', true],
      ['OK', undefined, undefined],
    ]);
  }));

test('after a loss of acknowledged writes, only the operations that prove it are witnesses', () =>
  onCluster(1, async () => {
    await run('alice: set other 1');
    await sleep(500);
    for (const nodeId of nodeIds()) await execute(`fault n${nodeId} sync-lies`);
    for (const value of [1, 2, 3, 4]) {
      await run(`alice: set x ${value}`);
      await sleep(10);
    }
    for (const line of ['power-cut all --discard', 'restart n1', 'restart n2', 'restart n3'])
      await execute(line);
    await allUp();
    await run('bob: get x');
    await sleep(1500);
    const { operations } = historyOf(await readRequests(), { witnesses: view.judgement.witnesses });
    expect(operations.filter(({ isWitness }) => isWitness)).toMatchObject([
      { words: 'set x 4 → OK' },
      { words: 'get x → (nil)', missed: { words: 'set x 4 → OK' } },
    ]);
  }));

test('a kill after a commit is drawn after the mark of that commit', () => {
  const write = { client: 'shop', words: 'incr', from: 1, effectAt: 2, to: 2, isWrite: true, index: 4 };
  const kill = { at: 2, kind: 'fault', text: 'n1 killed after commit', followsCommit: true };
  const { markers, operations } = layOutLanes({ operations: [write], markers: [kill] }, FRAME);
  expect(markers[0].x).toBeGreaterThan(operations[0].effect);
});

const readsOf = (length: number, connectionOf: (id: number) => string, timeOf = (id: number) => id) =>
  Array.from({ length }, (_, id) => ({
    id,
    at: timeOf(id),
    node: 1,
    connection: connectionOf(id),
    command: 'get',
    text: 'get x',
    keys: ['x'],
    isWrite: false,
    reply: { kind: 'ok', text: String(id), at: timeOf(id) + 0.5 },
  }));

test('of 100,000 requests on 200 connections, the most recently active lanes are in view', () => {
  const requests = readsOf(100_000, (id) => `#${id % 200}`);
  const lanes = new RequestLanes(requests);
  const frame = { ...FRAME, height: 110 };
  for (const [end, lastId] of [
    [null, 99_999],
    [cursorAfter(50_100.5), 50_100],
  ]) {
    const layout = draw(lanes, frame, end);
    expectCompletePeriod(requests, layout, frame);
    const inView = layout.lanes.filter(({ y }) => y <= frame.height).map(({ client }) => client);
    expect(inView).toEqual(expect.arrayContaining([0, 1, 2].map((age) => `#${(lastId - age) % 200}`)));
    expect(layout.lanes.length).toBeGreaterThan(inView.length);
    expect(layout.earlierCount + layout.operations.length).toBe(lastId + 1);
  }
});

test('a period can end within a pipeline whose requests have one time', () => {
  const lanes = new RequestLanes(
    readsOf(
      1000,
      () => 'shop',
      () => 1,
    ),
  );
  const latest = draw(lanes, FRAME);
  const earlier = draw(lanes, FRAME, latest.moments.moved(latest.period.end, -10));
  expect(Math.max(...latest.operations.map(({ to }) => to))).toBeLessThanOrEqual(latest.right);
  expect(earlier.earlierCount).toBe(latest.earlierCount - 10);
});

test('a client with an armed fault has a lane, and shortened names differ', () => {
  const names = [
    'checkout-service-7d9f8-x2k4p',
    'checkout-service-7d9f8-m8q1z',
    'checkout-A-service-worker',
    'checkout-B-service-worker',
  ];
  const history = historyOf(readsOf(4, (id) => names[id]));
  const armed = [{ client: 'zoe', text: 'will lose a reply', at: 0 }];
  const { lanes } = layOutLanes({ ...history, armed }, FRAME);
  expect(lanes.map(({ label }) => label)).toEqual([
    'checkout…-worker (1)',
    'checkout…-worker (2)',
    'checkout…8-m8q1z',
    'checkout…8-x2k4p',
    'zoe',
  ]);
});

test('a period that begins at a lesson step leaves out what ended before, until it is moved', () => {
  const history = historyOf(readsOf(4, () => 'shop'));
  const layout = layOutLanes(history, FRAME, { end: null, notBefore: 2 });
  expect(layout).toMatchObject({ earlierCount: 2, operations: { length: 2 } });
  const end = layout.moments.moved(layout.period.end, -1);
  expect(layOutLanes(history, FRAME, { end, notBefore: 2 }).operations).toHaveLength(4);
});
