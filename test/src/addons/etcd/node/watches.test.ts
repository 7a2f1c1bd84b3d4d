// From which revision a watch goes on after a reconnect: what etcd has reported counts, but not before it has sent all.
import { afterEach, expect, test, vi } from 'vitest';
import type { ClientConnection } from '../../../../../engine/server/requests/client-connection.ts';
import {
  EtcdError,
  type EtcdGateway,
  type StreamListener,
} from '../../../../../src/addons/etcd/node/gateway.ts';
import { EtcdWatches } from '../../../../../src/addons/etcd/node/watches.ts';

const REPORT_INTERVAL_MS = 5_000;

afterEach(() => void vi.useRealTimers());

/** A watch of all jobs from a revision on. */
function watchJobs(fromRevision = 1) {
  vi.useFakeTimers();
  const asked: object[] = [];
  const holds: boolean[] = [];
  let listener: StreamListener | null = null;
  const gateway: Pick<EtcdGateway, 'stream' | 'logInAgain'> = {
    logInAgain: async (refusal) => refusal.includes('token'),
    stream(_, _body, told) {
      listener = told;
      return {
        send: (message) => void asked.push(message),
        hold: (isHeld) => void holds.push(isHeld),
        close: () => {},
      };
    },
  };
  const watches = new EtcdWatches(gateway as EtcdGateway, () => ({ nodeId: 1, leaderId: 1 }));
  const lines: string[] = [];
  const connection = {
    ...{ closed: false, isFull: false, onDrained: () => {} },
    reserve: () => 0,
    reply: (_: number, line: string) => lines.push(line),
  };
  watches.begin(
    { type: 'watch', id: null, watch: 'w', bytes: 'job:', isPrefix: true, fromRevision },
    connection as unknown as ClientConnection,
    (line) => lines.push(line),
  );
  return {
    ...{ asked, lines, holds, connection },
    unwatch: () =>
      watches.end({ type: 'unwatch', id: null, watch: 'w' }, connection as unknown as ClientConnection),
    etcd(revision: number, more: object = {}) {
      listener?.onMessage({ header: { revision: String(revision) }, ...more });
    },
    fail: (message: string) => listener?.onEnd(new EtcdError(message, { wasSent: true })),
    /** What the client is told five seconds later. */
    nextReport(): number {
      vi.advanceTimersByTime(REPORT_INTERVAL_MS);
      return JSON.parse(lines.at(-1) ?? '').revision;
    },
  };
}

const put = (revision: number) => ({
  events: [{ kv: { key: btoa('job:1'), mod_revision: String(revision) } }],
});

test('a quiet watch goes on with the store', () => {
  const { etcd, nextReport, asked } = watchJobs(901);
  etcd(900, { created: true });
  expect(nextReport()).toBe(900);
  expect(asked).toEqual([{ progress_request: {} }]);
  etcd(20_000);
  expect(nextReport()).toBe(20_000);
});

test('after a forgotten login the client asks again', async () => {
  for (const [cancel_reason, code] of Object.entries({
    'invalid auth token': 'UNAVAILABLE',
    no: 'REFUSED',
  })) {
    const { etcd, lines } = watchJobs();
    etcd(900, { canceled: true, cancel_reason });
    // Its own timers are faked, which this knows.
    await vi.waitFor(() => expect(JSON.parse(lines[0] ?? '{}')).toMatchObject({ code }), 60_000);
  }
});

test('a watch that ends before etcd has begun it is answered once', async () => {
  const { etcd, lines, unwatch } = watchJobs();
  etcd(900, { canceled: true, cancel_reason: 'no' });
  expect(JSON.parse(unwatch())).toMatchObject({ status: 'ok' });
  await Promise.resolve();
  expect(lines.map((line) => JSON.parse(line))).toMatchObject([{ status: 'error', code: 'REFUSED' }]);
  expect(lines[0]).toContain('canceled before');
});

test('a report that has overtaken changes does not count', () => {
  const { etcd, nextReport } = watchJobs(7);
  etcd(6, { created: true });
  etcd(900);
  etcd(900, put(7));
  expect(nextReport()).toBe(7);
  etcd(900);
  expect(nextReport()).toBe(900);
});

test('nor does one while etcd may still be reading the history', () => {
  const { etcd, nextReport } = watchJobs();
  etcd(900, { created: true });
  etcd(900);
  expect(Array.from({ length: 13 }, nextReport)).toEqual([...Array<number>(12).fill(0), 900]);
});

test('a revision whose changes come in two fragments is told as one', () => {
  const { etcd, lines, nextReport } = watchJobs();
  etcd(900, { created: true });
  etcd(900, { events: [...put(6).events, ...put(7).events, ...put(7).events], fragment: true });
  nextReport();
  etcd(900, put(7));
  const told = lines.slice(1).map((line) => JSON.parse(line));
  expect(told.map(({ revision, more = false }) => `${revision} ${more}`)).toEqual([
    '6 false',
    '7 true',
    '7 true',
    '7 false',
  ]);
});

test('etcd waits while the client does not read', () => {
  const { etcd, connection, holds } = watchJobs();
  etcd(900, { created: true });
  connection.isFull = true;
  etcd(900, put(6));
  expect(holds).toEqual([true]);
  connection.onDrained();
  expect(holds).toEqual([true, false]);
});

test('changes that etcd’s gateway does not pass on end the watch, which would ask for them for ever', () => {
  const { etcd, fail, lines } = watchJobs();
  etcd(900, { created: true });
  fail('grpc: received message larger than max (11000301 vs. 4194304)');
  expect(JSON.parse(lines.at(-1) ?? '')).toMatchObject({ event: 'end', code: 'TOO_LARGE' });
});
