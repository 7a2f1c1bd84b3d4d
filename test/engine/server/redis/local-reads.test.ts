// The reads of a follower after READONLY, on a real core, keyspace and session.
import { expect, test } from 'vitest';
import { PROCESS_CLOCK } from '../../../../engine/node/process/process-clock.ts';
import { PROCESS_FACTS } from '../../../../engine/node/process/process-facts.ts';
import { parseNodeConfig } from '../../../../engine/protocol/control/node-config.ts';
import type { Command } from '../../../../engine/protocol/operations/command.ts';
import { encodeProposal } from '../../../../engine/protocol/operations/command-codec.ts';
import { bulks } from '../../../../engine/server/redis/reply.ts';
import { RespServer } from '../../../../engine/server/redis/server.ts';
import { hostedQueue } from '../requests/hosted-queue.ts';

const START_MS = 1_800_000_000_000;

/** Starts a follower without a leader, whose log has the commands. It has not applied any. */
function startFollower(commands: Command[], start = {}) {
  const elapsed = { ms: 0 };
  const clock = {
    ...PROCESS_CLOCK,
    now: () => 0,
    elapsed: () => elapsed.ms,
    wallTime: () => START_MS + elapsed.ms,
  };
  const hardState = { currentTerm: 1, commitIndex: commands.length };
  const hosted = hostedQueue({ hardState, logTerms: commands.map(() => 1), ...start }, { clock });
  for (const [at, command] of commands.entries())
    hosted.raft.log.entryAt(at + 1).data = encodeProposal({ command, session: null }, START_MS).data;
  const config = parseNodeConfig({
    clusterId: 'test',
    nodeId: 1,
    dataDir: '/nowhere',
    client: { port: 0 },
    peer: { port: 0 },
    peers: [1, 2, 3].map((id) => ({ id, client: '127.0.0.1:1', peer: '127.0.0.1:2' })),
  });
  const server = new RespServer({
    ...hosted,
    config,
    clock,
    process: PROCESS_FACTS,
    replyBytesOwedMax: 2 ** 20,
    clientAddressOf: () => null,
  });
  const replies: string[] = [];
  let slots = 0;
  const handler = server.connect({
    id: 1,
    heldBytes: 0,
    hook: null,
    hasRoomFor: () => true,
    onDrained: () => {},
    holdInput: () => {},
    reserve: () => slots++,
    reply: (_slot: number, reply: string) => replies.push(reply.replaceAll('\r\n', ' ').trim()),
  });
  /** Returns the replies since the last call. */
  const send = (...lines: string[]): string[] => {
    handler.onBytes(Buffer.from(lines.map((line) => bulks(line.split(' '))).join('')));
    return replies.splice(0);
  };
  send('READONLY');
  return { ...hosted, elapsed, send, replies };
}

const INCREMENTS: Command[] = Array.from({ length: 5 }, () => ({ type: 'incr', key: 'n', by: '1' }));

test('a starting node serves no read until it has applied its stored commit index', () => {
  const { raft, queue, send, replies } = startFollower(INCREMENTS, {
    hardState: { currentTerm: 1, commitIndex: 4 },
  });
  while (raft.lastApplied < 4) {
    expect(send('GET n')).toEqual([]);
    queue.submit();
    const ready = raft.ready(1);
    queue.apply(ready.committed);
    raft.advance(ready);
  }
  queue.submit();
  expect(replies).toEqual(Array(4).fill('$1 4'));
});

test('a node with a damaged log serves the state of its snapshot without a leader', () => {
  const { send } = startFollower(INCREMENTS, { refetchIndex: 9 });
  expect(send('GET n')).toEqual(['$-1']);
});

test.each([
  ['GET lease', '$3 ana', '$-1'],
  ['MGET lease', '*1 $3 ana', '*1 $-1'],
  ['EXISTS lease', ':1', ':0'],
  ['PTTL lease', ':1', ':-2'],
  ['STRLEN lease', ':3', ':0'],
  ['TYPE lease', '+string', '+none'],
  ['DBSIZE', ':1', ':0'],
  ['KEYS *', '*1 $5 lease', '*0'],
  ['SCAN 0', '*2 $1 0 *1 $5 lease', '*2 $1 0 *0'],
  ['RANDOMKEY', '$5 lease', '$-1'],
])(
  '%s does not find a key whose TTL has elapsed, although the node still stores it',
  (line, before, after) => {
    const expiry = { type: 'after', ms: 1000 };
    const { turn, elapsed, send, keyspace } = startFollower([
      {
        type: 'setWith',
        key: 'lease',
        value: 'ana',
        kind: 0,
        when: 'always',
        expiry,
        returnsPrevious: false,
      },
    ]);
    turn();
    elapsed.ms = 999;
    expect(send(line)).toEqual([before]);
    elapsed.ms = 1000;
    expect(send(line)).toEqual([after]);
    expect([keyspace.time, keyspace.get('lease')?.value, keyspace.status().keys]).toEqual([
      START_MS,
      'ana',
      1,
    ]);
  },
);
