// The order of reads and writes on one connection, and what may be read when: a real core, keyspace and session; only
// the connection and the other two members are the test's.

import { expect, test } from 'vitest';
import { PROCESS_CLOCK } from '../../../../engine/node/process/process-clock.ts';
import { PROCESS_FACTS } from '../../../../engine/node/process/process-facts.ts';
import { parseNodeConfig } from '../../../../engine/protocol/control/node-config.ts';
import { EntryKind, type Message } from '../../../../engine/raft/types.ts';
import { bulks } from '../../../../engine/server/redis/reply.ts';
import { RespServer } from '../../../../engine/server/redis/server.ts';
import type { ClientConnection } from '../../../../engine/server/requests/client-connection.ts';
import { ofType } from '../../raft/single-node.ts';
import { acknowledge, elect, hostedQueue } from '../requests/hosted-queue.ts';

function unused(): never {
  throw new Error('not asked for here');
}

/** Leader of term 1 of three, its first entry committed. Its time stands still, so that no turn is too long. */
function openLeader(now = () => 0) {
  const clock = { ...PROCESS_CLOCK, now };
  const hosted = hostedQueue({}, { clock });
  const { raft, keyspace, counters, time, queue, turn } = hosted;
  const member = { client: '127.0.0.1:1', peer: '127.0.0.1:2' };
  const config = parseNodeConfig({
    ...{ clusterId: 'test', nodeId: 1, dataDir: '/nowhere', client: { port: 0 }, peer: { port: 0 } },
    peers: [1, 2, 3].map((id) => ({ id, ...member })),
  });
  const resp = new RespServer({
    ...{ config, raft, keyspace, clock, counters, time, queue, process: PROCESS_FACTS },
    ...{ status: unused, clientStatus: unused, act: unused, clientAddressOf: () => null },
    replyBytesOwedMax: 1024 * 1024,
    wake: unused,
  });
  const confirm = (readRound: number) =>
    hosted.hear({ type: 'HeartbeatResponse', from: 2, term: 1, readRound });
  const client = () => {
    const replies: (string | undefined)[] = [];
    let slots = 0;
    const connection = {
      ...{ id: 1, remoteAddress: '', closed: false, replyEncoding: 'utf8', heldBytes: 0 },
      hook: null,
      hasRoomFor: () => true,
      isFull: false,
      onDrained: () => {},
      reserve: () => slots++,
      reply: (slot: number, reply: string) => {
        replies[slot] = reply;
      },
      holdInput: () => {},
      endInput: () => {},
    };
    const handler = resp.connect(connection as unknown as ClientConnection);
    const send = (...commands: string[][]): void =>
      handler.onBytes(Buffer.from(commands.map(bulks).join('')));
    const keptBytes = () => handler.keptBytes;
    return {
      send,
      replies,
      keptBytes,
      connection,
      unanswered: () => slots - replies.filter((reply) => reply !== undefined).length,
    };
  };
  elect(hosted);
  expect(raft.commitIndex).toBe(1);
  return {
    ...{ raft, queue, client, turn, confirm, hear: hosted.hear },
    acknowledge: (matchIndex: number) => acknowledge(hosted, matchIndex),
  };
}

const OK = '+OK\r\n';
const [ONE, TWO] = ['$1\r\n1\r\n', '$1\r\n2\r\n'];
const NOTHING = '$-1\r\n';

function roundOf(messages: readonly Message[]): number {
  return ofType(messages, 'Heartbeat')[0]?.readRound ?? 0;
}

test('[R7] behind a write of its own turn, a read needs no round, and sees no later write of the turn', () => {
  const { client, turn, acknowledge } = openLeader();
  const { send, replies } = client();
  send(['SET', 'k', '1'], ['GET', 'k'], ['SET', 'k', '2'], ['GET', 'k']);
  expect(ofType(turn(), 'Heartbeat')).toEqual([]);
  expect(replies).toEqual([]);
  acknowledge(3);
  expect(replies).toEqual([OK, ONE, OK, TWO]);
});

test('[R7] behind a write that was proposed before it came, a read waits for the write and for its round', () => {
  const { client, turn, acknowledge, confirm } = openLeader();
  const { send, replies } = client();
  send(['SET', 'k', '1']);
  turn();
  send(['GET', 'k']);
  const round = roundOf(turn());
  expect(round).toBeGreaterThan(0);
  // This acknowledgement may have been under way since before another node was elected: it proves nothing.
  acknowledge(2);
  expect(replies).toEqual([OK]);
  confirm(round);
  expect(replies).toEqual([OK, ONE]);
});

test('[R7] the round alone is not enough: the write is seen', () => {
  const { client, turn, acknowledge, confirm } = openLeader();
  const { send, replies } = client();
  send(['SET', 'k', '1']);
  turn();
  send(['GET', 'k']);
  confirm(roundOf(turn()));
  expect(replies).toEqual([]);
  acknowledge(2);
  expect(replies).toEqual([OK, ONE]);
});

test('[R8] a write does not overtake the read before it, whose round is still under way', () => {
  const { client, turn, acknowledge, confirm } = openLeader();
  const { send, replies } = client();
  send(['GET', 'k'], ['SET', 'k', '1'], ['GET', 'k']);
  const round = roundOf(turn());
  acknowledge(2);
  expect(replies).toEqual([NOTHING, OK, ONE]);
  confirm(round);
  expect(replies).toEqual([NOTHING, OK, ONE]);
});

test('a later read of a connection never sees an older state than an earlier one', () => {
  const { client, turn, acknowledge, confirm } = openLeader();
  const [reader, writer] = [client(), client()];
  reader.send(['SET', 'own', '1']);
  turn();
  reader.send(['GET', 'k']);
  const first = roundOf(turn());
  writer.send(['SET', 'k', '2']);
  reader.send(['GET', 'k']);
  turn();
  confirm(first);
  acknowledge(2);
  acknowledge(3);
  expect(reader.replies).toEqual([OK, NOTHING, TWO]);
});

test('a write waits while large replies are to come, and goes on when the client has read them', async () => {
  const { client, turn, acknowledge } = openLeader();
  const { send, replies, connection } = client();
  const large = 'v'.repeat(2 * 1024 * 1024);
  send(['SET', 'big', large]);
  turn();
  acknowledge(2);
  send(['GETSET', 'big', '1'], ['SET', 'k', '1'], ['SET', 'l', '1']);
  turn();
  connection.isFull = true;
  acknowledge(3);
  expect(replies[1]?.length).toBeGreaterThan(large.length);
  await new Promise((resolve) => setImmediate(resolve));
  expect(ofType(turn(), 'AppendEntries')).toEqual([]);
  connection.isFull = false;
  connection.onDrained();
  // Both at once: only the first had to wait.
  await new Promise((resolve) => setImmediate(resolve));
  expect(ofType(turn(), 'AppendEntries')[0]?.entries).toHaveLength(2);
  acknowledge(5);
  expect(replies.slice(2)).toEqual([OK, OK]);
  // Nothing is unanswered when the next one comes, and the client has not read yet.
  send(['GETSET', 'big', large]);
  turn();
  acknowledge(6);
  send(['GETSET', 'big', '1']);
  turn();
  connection.isFull = true;
  acknowledge(7);
  send(['SET', 'k', '2']);
  expect(ofType(turn(), 'AppendEntries')).toEqual([]);
  connection.isFull = false;
  connection.onDrained();
  turn();
  acknowledge(8);
  expect(replies[6]).toBe(OK);
});

test('[L7] commands that wait for EXEC and watched keys count as memory until the transaction is over', () => {
  const { client, turn, confirm } = openLeader();
  const [queues, watches] = [client(), client()];
  queues.send(['MULTI'], ['SET', 'k', 'v'.repeat(1000)]);
  expect(queues.keptBytes()).toBeGreaterThan(1000);
  queues.send(['DISCARD']);
  expect(queues.keptBytes()).toBe(0);
  watches.send(['WATCH', 'w'.repeat(1000)]);
  confirm(roundOf(turn()));
  expect(watches.keptBytes()).toBe(1100);
});

test('[L7] a write whose reply is not wanted counts as unanswered until it is applied', () => {
  const { client, turn, acknowledge } = openLeader();
  const { send, replies, unanswered } = client();
  send(['CLIENT', 'REPLY', 'OFF'], ['SET', 'k', '1'], ['SET', 'k', '2'], ['CLIENT', 'REPLY', 'ON']);
  turn();
  expect(unanswered()).toBe(2);
  acknowledge(3);
  expect(unanswered()).toBe(0);
  expect(replies.join('')).toBe(OK);
});

test('[R3] an entry of another leader where an own one was awaited answers nothing, and serves no read before it', () => {
  const { client, turn, hear, raft } = openLeader();
  const { send, replies } = client();
  send(['GET', 'k'], ['SET', 'k', '1']);
  turn();
  hear({
    ...{ type: 'AppendEntries', from: 3, term: 2, prevLogIndex: 1, prevLogTerm: 1, leaderCommit: 2 },
    entries: [{ index: 2, term: 2, kind: 2, data: new Uint8Array(0) }],
  });
  expect(raft.role).toBe('follower');
  expect(replies[0]).toMatch(/^-TRYAGAIN /);
  expect(replies[1]).toMatch(/^-TIMEOUT .*may have been applied/);
});

test('a read behind the write of another client is not overtaken by the next one of its connection', () => {
  const { client, turn, acknowledge, confirm } = openLeader();
  const [reader, writer] = [client(), client()];
  reader.send(['SET', 'k', '1']);
  turn();
  writer.send(['SET', 'k', '2']);
  reader.send(['GET', 'k']);
  turn();
  acknowledge(2);
  expect(reader.replies).toEqual([OK]);
  reader.send(['GET', 'k']);
  confirm(roundOf(turn()));
  acknowledge(3);
  turn();
  expect(reader.replies).toEqual([OK, TWO, TWO]);
});

test('[R7] a read whose round is over, behind a write that is lost with its leader, waits no longer than that', () => {
  const { client, turn, confirm, hear } = openLeader();
  const { send, replies } = client();
  send(['SET', 'k', '1']);
  turn();
  send(['GET', 'k']);
  confirm(roundOf(turn()));
  expect(replies).toEqual([]);
  // The log of the new leader ends before the write, and may never be as long.
  hear({ type: 'Heartbeat', from: 3, term: 2, leaderCommit: 1, readRound: 0 });
  expect(replies[0]).toMatch(/^-TIMEOUT .*may have been applied/);
  expect(replies[1]).toMatch(/^-TRYAGAIN /);
});

test('WAIT counts nobody for a write whose time ran out before a follower had it', () => {
  let now = 0;
  const { client, turn, queue } = openLeader(() => now);
  const { send, replies } = client();
  send(['SET', 'k', '1']);
  turn();
  for (; now < 600_000; now += 1000) queue.expire();
  send(['WAIT', '0', '0']);
  expect(replies).toEqual([expect.stringMatching(/^-TIMEOUT /), ':0\r\n']);
});

test.each([
  ['GET', 'k'],
  ['SET', 'k', '1'],
])('transactions that may take long are not taken all at once: with %s', (...other) => {
  const { send, unanswered } = openLeader().client();
  send(...Array.from({ length: 50 }, () => [['MULTI'], other, ['LCS', 'k', 'k'], ['EXEC']]).flat());
  expect(unanswered()).toBeLessThanOrEqual(2);
});

test('[L7] writes that no connection holds back any more are refused from 128 MiB on', () => {
  const { queue } = openLeader();
  const failures: string[] = [];
  const gone = { writesWaiting: 0, readsWaiting: 0, fail: (_: number, why: string) => failures.push(why) };
  const entry = { index: 0, term: 0, kind: EntryKind.command, data: new Uint8Array(16 * 1024 * 1024) };
  for (let slot = 0; slot < 10; slot++) queue.write(gone as never, slot, entry, unused, null);
  expect([gone.writesWaiting, failures]).toEqual([8, ['queueFull', 'queueFull']]);
});
