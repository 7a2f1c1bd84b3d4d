// Large values from many clients at once, on connections that see every reply: slower, and nothing else. [L7]
import { connect } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { waitUntil } from '../../support/wait-until.ts';
import { TestCluster, type TestNode } from './harness.ts';

const CLIENTS = 10;
const ROUNDS = 2;
const VALUE = 'x'.repeat(200 * 1024);

let cluster: TestCluster;

beforeAll(async () => {
  // Far less than the clients send together.
  cluster = await TestCluster.start({
    config: { limits: { requestBytesTotalMax: 256 * 1024, uncommittedBytesMax: 1024 * 1024 } },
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
