import { expect, test } from 'vitest';
import { RequestReporter } from '../../../../engine/faults/reports/request-reporter.ts';
import { Random } from '../../../../engine/platform/random.ts';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { requestLines } from '../../../../src/analysis/recording/request-lines.ts';
import { EntryTracker } from '../../../../src/backend/requests/entry-tracker.ts';
import { RequestLog } from '../../../../src/backend/requests/request-log.ts';
import { TapeIndex } from '../../../../src/playback/recording-index.ts';
import { RequestMirror } from '../../../../src/shared/requests/request-mirror.ts';
import { outcomeText } from '../../../../src/shared/requests/request-rows.ts';
import { SEED, seedsFrom } from '../../../support/randomised.ts';

const OK = { kind: 'ok', text: 'OK', at: 0 };
const WRITE = { command: 'incr', text: 'incr a', keys: ['a'], isWrite: true, clientName: '', fingerprint: 7 };

function setUp(requestsMax?) {
  const entries = new EntryTracker(null);
  const log = new RequestLog({ entries, acknowledged: { indexOf: () => 0 }, record: () => {}, requestsMax });
  const mirror = new RequestMirror({ call: async (_, { since }) => log.changesSince(since) });
  const counts = new Map();
  const report = (nodeId, reports, event = {}) => {
    const number = (counts.get(nodeId) ?? 0) + 1;
    counts.set(nodeId, number);
    const full = reports.map((each) => ({ ...WRITE, connectionId: 1, at: each.number, ...each }));
    const total = Math.max(...reports.map((each) => each.number));
    log.takeEvents([
      { nodeId, at: 0, event: { type: 'requests', at: 0, number, total, reports: full, ...event } },
    ]);
  };
  const kill = (nodeId, at) =>
    log.takeProcess({ nodeId, state: 'crashed', exit: { code: null, signal: 'SIGKILL', at } });
  const outcomes = async () => (await mirror.read()).requests.map(outcomeText);
  return { log, entries, mirror, report, kill, outcomes };
}

test('an outcome is unknown until a status shows the fate of its entry', async () => {
  const { entries, report, kill, outcomes } = setUp();
  report(
    1,
    [5, 6, 9].map((index) => ({ number: index, entry: { index, term: 1 } })),
  );
  expect(await outcomes()).toEqual(Array(3).fill('unknown, no reply yet'));
  kill(1, 10);
  const logTerms = [
    [1, 1],
    [6, 2],
  ];
  entries.takeStatus({ raft: { commitIndex: 4, logTerms } });
  expect(await outcomes()).toEqual(Array(3).fill('unknown, no reply reported: n1 was killed'));
  entries.takeStatus({ raft: { commitIndex: 6, logTerms } });
  expect((await outcomes()).map((text) => text.split(',')[0])).toEqual([
    'committed',
    'never committed',
    'never committed',
  ]);
});

test('a repeat follows a write in doubt, is not pipelined with it, and may be reported before its end', async () => {
  const { mirror, report, kill } = setUp();
  report(1, [{ number: 1, reply: OK }, { number: 2 }, { number: 3 }]);
  const refused = { ...OK, kind: 'error' };
  report(2, [
    { number: 11, reply: OK, clientName: 'other' },
    { number: 12, reply: OK, fingerprint: 8 },
    { number: 13, reply: refused },
    { number: 14, reply: OK },
    { number: 15, reply: OK },
  ]);
  const repeats = async () =>
    (await mirror.read()).requests.flatMap(({ at, repeatOf }) => (repeatOf ? [[at, repeatOf]] : []));
  expect(await repeats()).toEqual([]);
  kill(1, 10);
  expect(await repeats()).toEqual([
    [13, 2],
    [14, 3],
    [15, 2],
  ]);
});

test('each of several equal writes is marked once when it is resent, and no first attempt is', async () => {
  for (const connections of [1, 2, 5]) {
    const { mirror, report, kill } = setUp();
    const writes = (first, fields = {}) =>
      Array.from({ length: 5 }, (_, at) => ({
        number: first + at,
        connectionId: at % connections,
        ...fields,
      }));
    report(1, writes(1));
    kill(1, 10);
    report(2, writes(11));
    kill(2, 20);
    report(3, [...writes(21, { reply: OK }), { number: 30, reply: OK }]);
    const marks = (await mirror.read()).requests.map(({ repeatOf }) => repeatOf ?? 0);
    expect(marks).toEqual([0, 0, 0, 0, 0, 1, 2, 3, 4, 5, 1, 2, 3, 4, 5, 0]);
  }
});

const marksOf = async (mirror) => (await mirror.read()).requests.map(({ repeatOf }) => repeatOf ?? 0);

test('a retry is marked while its first attempt is held, and a write after the reply is not', async () => {
  const held = { number: 1, clientName: 'shop', fault: { kind: 'hold-request' } };
  const later = (number) => ({ number, connectionId: 2, clientName: 'shop', reply: { ...OK, at: number } });
  const retried = setUp();
  retried.report(1, [held]);
  retried.report(1, [later(2)]);
  expect(await marksOf(retried.mirror)).toEqual([0, 1]);
  retried.report(1, [{ ...held, reply: { ...OK, at: 3 } }]);
  expect(await marksOf(retried.mirror)).toEqual([0, 1]);

  const answered = setUp();
  answered.report(1, [{ ...held, reply: { ...OK, at: 1.5 } }, later(2)]);
  expect(await marksOf(answered.mirror)).toEqual([0, 0]);

  const unnamed = setUp();
  unnamed.report(1, [
    { ...held, clientName: '' },
    { ...later(2), clientName: '' },
  ]);
  expect(await marksOf(unnamed.mirror)).toEqual([0, 0]);
  unnamed.report(1, [{ ...held, clientName: '', clientEndedAt: 1.5 }]);
  expect(await marksOf(unnamed.mirror)).toEqual([0, 1]);
});

test('only a new connection without a name continues a program whose name ended with its connection', async () => {
  const { mirror, report } = setUp();
  report(1, [
    { number: 1, connectionId: 1, reply: OK },
    { number: 2, connectionId: 2, clientName: 'shop', closedAt: 2.5 },
    { number: 3, connectionId: 1, reply: OK },
    { number: 4, connectionId: 3, clientName: 'other', reply: OK },
    { number: 5, connectionId: 4, reply: OK },
    { number: 6, connectionId: 5, reply: OK },
  ]);
  expect(await marksOf(mirror)).toEqual([0, 0, 0, 0, 2, 0]);
});

test.each(seedsFrom(SEED, 20))(
  'the marks do not depend on the order of the reports, seed %i',
  async (seed) => {
    const { next } = new Random(seed);
    const pick = (items) => items[Math.floor(next() * items.length)];
    // Each client sends one write at a time, and resends it on a new connection until it is acknowledged.
    const firstAttempts = new Map();
    const attempts = Array.from({ length: 80 }, (_, position) => {
      const [number, clientName, isLost] = [position + 1, pick(['a', 'b', 'c']), next() < 0.4];
      const firstAt = firstAttempts.get(clientName);
      firstAttempts.set(clientName, isLost ? (firstAt ?? number) : undefined);
      const start = { number, clientName, connectionId: number };
      const end = isLost ? { closedAt: number + 0.5 } : { reply: { ...OK, at: number + 0.5 } };
      return { node: pick([1, 2, 3]), reports: [start, { ...start, ...end }], firstAt };
    });
    const { mirror, report } = setUp();
    const queues = [1, 2, 3].map((id) =>
      attempts.filter(({ node }) => node === id).flatMap((a) => a.reports),
    );
    while (queues.some(({ length }) => length > 0)) {
      const node = pick([1, 2, 3]);
      for (const each of queues[node - 1].splice(0, pick([1, 5]))) report(node, [each]);
    }
    const { requests } = await mirror.read();
    const marks = requests.map(({ repeatOf }) => requests.find(({ id }) => id === repeatOf)?.at);
    expect(marks).toEqual(attempts.map(({ firstAt }) => firstAt));
  },
);

test('the list drops its oldest requests, and counts those and the ones whose reports were lost', async () => {
  const { log, mirror, report, outcomes } = setUp(2);
  report(1, [{ number: 1 }, { number: 2 }]);
  await mirror.read();
  report(
    1,
    [
      { number: 1, reply: OK },
      { number: 6, reply: OK },
    ],
    { number: 4 },
  );
  expect(await mirror.read()).toMatchObject({
    requests: [{ at: 2 }, { at: 6 }],
    dropped: 4,
    gaps: [{ node: 1 }],
  });
  expect(await outcomes()).toEqual(['unknown, no reply reported: reports were lost', 'OK']);
  log.clear();
  expect(await mirror.read()).toEqual({ requests: [], dropped: 0, gaps: [] });
});

test('a long list survives its pages and a recording, which has only the saved range', async () => {
  const { mirror, report } = setUp();
  report(
    1,
    Array.from({ length: 12_000 }, (_, at) => ({ number: at + 1, reply: OK })),
  );
  const list = await mirror.read();
  expect(list.requests).toHaveLength(12_000);
  const header = `${JSON.stringify({ tape: 1, nodes: ['1'], startedAt: 1 })}\n`;
  const text = [
    header,
    '{"t":0,"n":"1","term":1}\n',
    ...requestLines(list, { from: 101, to: 11_000 }, header),
  ].join('');
  const index = new TapeIndex();
  for (const row of text.split('\n')) index.add(row);
  expect(index.requests.list()).toEqual({ ...list, requests: list.requests.slice(100, 11_000) });
  const damaged = readTape(text.replace('"keys":["a"]', '"keys":"a"'));
  expect(damaged.lines[1].line.clientRequests).toBeUndefined();
});

test('a node only counts the requests above its rate', () => {
  let now = 0;
  const events = [];
  const clock = { now: () => now, wallTime: () => now, nextTurn() {} };
  const reporter = new RequestReporter(clock, { recordNow: (event) => events.push(event) });
  const admitted = (count) => Array.from({ length: count }, () => reporter.admit()).filter(Boolean).length;
  expect(admitted(100_500)).toBe(100_000);
  now = 500;
  expect(admitted(1500)).toBe(1000);
  reporter.flush();
  expect(events).toMatchObject([{ total: 102_000 }]);
});
