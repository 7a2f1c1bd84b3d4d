// Large values from many clients at once only slow a cluster down [L7], and idle connections cost little memory.
import { connect, type Socket } from 'node:net';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { bulks } from '../../../engine/server/redis/reply.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { exploreTest } from './explore-only.ts';
import { eventually, LARGE_SEGMENTS, TestCluster, type TestNode } from './harness.ts';

const CLIENTS = 10;
const ROUNDS = 2;
const VALUE = 'x'.repeat(200 * 1024);

let cluster: TestCluster;

beforeAll(async () => {
  // Far less than the clients send together.
  cluster = await TestCluster.start({
    config: {
      ...LARGE_SEGMENTS,
      limits: { requestBytesTotalMax: 256 * 1024, uncommittedBytesMax: 1024 * 1024 },
    },
  });
});

afterAll(() => cluster?.stop());

const FORMATS = {
  'JSON lines': {
    request: (key: string) => `{"command":"set","key":"${key}","value":"${VALUE}","forward":true}\n`,
    accepted: /^\{"status":"ok"/,
  },
  RESP: {
    request: (key: string) =>
      `*3\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n$${VALUE.length}\r\n${VALUE}\r\n`,
    accepted: /^\+OK/,
  },
};

/** One client that sends its next value when the last one was answered; the replies as they came. */
function write(node: TestNode, request: string): Promise<string[]> {
  return new Promise((resolve, reject) => {
    const socket = connect(node.port, '127.0.0.1', () => socket.write(request));
    const replies: string[] = [];
    let rest = '';
    socket.setEncoding('latin1').on('data', (text: string) => {
      const lines = (rest + text).split('\n');
      rest = lines.pop() ?? '';
      replies.push(...lines);
      if (lines.length === 0) return;
      if (replies.length === ROUNDS) socket.end();
      else socket.write(request);
    });
    socket.on('error', reject);
    socket.on('close', () => resolve(replies));
  });
}

/** Why somebody campaigned, for whoever reads the failure. */
function elections({ nodes }: TestCluster): string[] {
  return nodes.flatMap(({ id, events }) =>
    events.flatMap(({ event }) =>
      event.type === 'electionStarted' && !event.preVote ? `n${id}: ${event.reason}` : [],
    ),
  );
}

test('both protocols, through the leader and through a follower: one term, nothing refused', async () => {
  const leader = await cluster.leader();
  const follower = cluster.nodes.find((node) => node !== leader);
  if (follower === undefined) throw new Error('no follower');
  await waitUntil('the follower knows who leads', () => follower.status?.raft.leaderId === leader.id);
  const term = leader.status?.raft.currentTerm;
  for (const { events } of cluster.nodes) events.length = 0;
  const refused = Object.values(FORMATS).flatMap(({ request, accepted }) =>
    [leader, follower].map(async (node) => {
      const clients = Array.from({ length: CLIENTS }, (_, at) => write(node, request(`k${at}`)));
      const replies = (await Promise.all(clients)).flat();
      expect(replies).toHaveLength(CLIENTS * ROUNDS);
      return replies.filter((reply) => !accepted.test(reply));
    }),
  );
  expect((await Promise.all(refused)).flat()).toEqual([]);
  expect(elections(cluster)).toEqual([]);
  expect((await cluster.leader()).status?.raft.currentTerm).toBe(term);
});

/** So many that what the collector has not taken away yet is the smaller part. */
const CONNECTIONS = 8_000;
const BYTES_EACH_MAX = 20_000;
const AT_ONCE = 200;

/** A connection that has written and read once. */
function used(node: TestNode, request: string, sockets: Socket[]): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect(node.port, '127.0.0.1');
    sockets.push(socket);
    socket.once('error', reject);
    socket.once('connect', () => socket.write(request));
    socket.once('data', () => resolve());
  });
}

/** As the node tells it, which looks once a second. */
async function residentBytes(node: TestNode): Promise<number> {
  const asked = performance.now();
  await eventually('the node has looked again', () => performance.now() - asked > 1_500);
  return node.status?.process.residentBytes ?? 0;
}

exploreTest(`${CONNECTIONS} idle connections cost less than ${BYTES_EACH_MAX} bytes each`, async () => {
  const single = await TestCluster.start({ nodes: 1 });
  const sockets: Socket[] = [];
  onTestFinished(async () => {
    for (const socket of sockets) socket.destroy();
    await single.stop();
  });
  const node = await single.leader();
  const request = bulks(['SET', 'a', 'x'.repeat(2000)]) + bulks(['GET', 'a']);
  // What the process needs anyway is there after some use.
  for (let at = 0; at < AT_ONCE; at++) await used(node, request, sockets);
  const before = await residentBytes(node);
  for (let at = 0; at < CONNECTIONS; at += AT_ONCE) {
    await Promise.all(Array.from({ length: AT_ONCE }, () => used(node, request, sockets)));
  }
  await eventually('the node tells of them', () => (node.status?.clients.connections ?? 0) >= CONNECTIONS);
  const cost = (await residentBytes(node)) - before;
  console.info(`${CONNECTIONS} idle connections: ${Math.round(cost / CONNECTIONS)} bytes each`);
  expect(cost).toBeLessThan(CONNECTIONS * BYTES_EACH_MAX);
});
