// The lanes agree with the clients' own logs, and their marks form a legal order, under faults of nodes and clients.
import { expect, test } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { Random } from '../../../../engine/platform/random.ts';
import { CLIENT_FAULTS } from '../../../../engine/protocol/control/client-fault.ts';
import { wallClockMs } from '../../../../src/cluster/local/wall-clock.ts';
import { placeMoments } from '../../../../src/drawings/clients/lane-axis.ts';
import { layOutLanes } from '../../../../src/drawings/clients/lane-layout.ts';
import { requestLanes } from '../../../../src/drawings/clients/request-lanes.ts';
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
const LIVE = { namedFrom: 0, to: null };
/** The error of the conversion between a node's clock and the app's. */
const CLOCK_MS = 0.01;
const FRAME = { width: 940, height: 200, fontSize: 12, measure: (text, size) => text.length * size * 0.55 };

const execute = (line: string) => host.call('console:execute', { line, confirmed: true });
const readRequests = async () => (await new RequestMirror(host).read()).requests;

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
    const history = requestLanes(await readRequests(), LIVE);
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
  }),
);

test('a stale read points to the write that it missed, and a recording has both without their values', () =>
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
    const read = requestLanes(requests, LIVE).operations.at(-1);
    expect(read).toMatchObject({ words: 'get x → apple', note: 'stale read', isWitness: false });
    expect(chooseSubject(view, [], electionContext(view)).subject).toBe('clients');
    expect(read.missed.words).toBe('set x pear → OK');
    const before = requestLanes(requests, { ...LIVE, to: read.missed.from - 1 }).operations;
    expect(before.map(({ words }) => words)).toEqual(['set x apple → OK']);

    const text = (await recordingContent(host, 'a.jsonl', { withRequests: true })).join('');
    expect(text).not.toMatch(/apple|\bpear/);
    const index = new TapeIndex(0, () => {});
    for (const row of text.trim().split('\n')) index.add(row);
    const range = { namedFrom: view.namedRequests.firstAt, to: null };
    const recorded = requestLanes(index.requests.list().requests, range).operations.at(-1);
    expect(recorded).toMatchObject({ client: 'bob', words: 'get x', missed: { words: 'set x → OK' } });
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
    const [late, newer, read] = requestLanes(await readRequests(), LIVE).operations;
    expect(late).toMatchObject({ outcome: 'unknown', note: 'held, no reply', to: leftAt });
    expect(late.effectAt).toBeGreaterThan(newer.to);
    expect(read.words).toBe('get x → old');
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
    const { operations } = requestLanes(await readRequests(), LIVE, view.judgement.witnesses);
    expect(operations.filter(({ isWitness }) => isWitness)).toMatchObject([
      { words: 'set x 4 → OK' },
      { words: 'get x → (nil)', missed: { words: 'set x 4 → OK' } },
    ]);
  }));

test('a kill after a commit is drawn after the mark of that commit', () => {
  const write = { client: 'shop', from: 1, effectAt: 2, to: 2, isWrite: true, index: 4 };
  const kill = { at: 2, kind: 'fault', text: 'n1 killed after commit', followsCommit: true };
  const axis = placeMoments([write], [kill], { stepPx: 1, barPx: () => 10, labelPx: () => 10 });
  expect(axis.markers.get(kill)).toBeGreaterThan(axis.operations.get(write).effect);
});

test('of 100,000 requests on 200 connections, the drawing has the latest and the last typed one', () => {
  const requests = Array.from({ length: 100_000 }, (_, id) => ({
    ...{ id, at: id, node: 1, command: 'get', text: 'get x', keys: ['x'], isWrite: false },
    ...(id === 0 ? { connection: 'zoe', isFromConsole: true } : { connection: `#${id % 200}` }),
    reply: { kind: 'ok', text: String(id), at: id + 0.5 },
  }));
  const history = requestLanes(requests, LIVE);
  const { lanes, operations, right, bottom } = layOutLanes({ ...history, markers: [] }, FRAME);
  expect(history.clients).toHaveLength(201);
  expect(lanes.map(({ client }) => client)).toEqual(['#0', '#1', '#2', '#3', '#4', 'zoe']);
  expect(operations.map(({ operation }) => operation.words)).toEqual(
    expect.arrayContaining(['get x → 0', 'get x → 99804']),
  );
  expect(Math.max(...operations.map(({ to }) => to))).toBeLessThanOrEqual(right);
  expect(bottom).toBeLessThanOrEqual(FRAME.height);
});
