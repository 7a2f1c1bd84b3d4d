// What a Redis client finds on the client port of a running cluster, command by command where redis-server itself is
// no model: several nodes, bounds, passwords, and what this store adds.
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { bulks } from '../../../../engine/server/redis/reply.ts';
import { elementsOf } from '../../../support/resp-elements.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { type InProcessCluster, type InProcessNode, startCluster } from '../../node/in-process-cluster.ts';
import { JsonClient } from '../../node/json-client.ts';
import { RespConnection, untilReply } from './resp-connection.ts';

/** 64 of them are more than the system buffers for a connection. */
const LARGE_BYTES = 256 * 1024;

const connections: RespConnection[] = [];

function connectTo({ node }: InProcessNode): RespConnection {
  const connection = new RespConnection(Number(node.clientAddress.split(':')[1]));
  connections.push(connection);
  return connection;
}

function followerOf(cluster: InProcessCluster): InProcessNode {
  const leader = cluster.leader();
  const follower = cluster.nodes.find((one) => one !== leader);
  if (follower === undefined) throw new Error('no follower');
  return follower;
}

/** A bulk string's or verbatim string's text. */
function textOf(reply: string): string {
  return reply.slice(reply.indexOf('\r\n') + 2, -2);
}

describe('three nodes', () => {
  let cluster: InProcessCluster;
  let leader: RespConnection;
  let follower: RespConnection;

  beforeAll(async () => {
    process.env.QUORUMLAB_DEBUG = '1';
    cluster = await startCluster(3);
    leader = connectTo(await cluster.elected());
    follower = connectTo(followerOf(cluster));
  });
  afterAll(async () => {
    for (const connection of connections.splice(0)) connection.close();
    await cluster?.close();
    delete process.env.QUORUMLAB_DEBUG;
  });

  test('a follower passes commands on, in the order of its pipeline', async () => {
    const commands = Array.from({ length: 500 }, (_, at) => [
      ['SET', 'order', String(at)],
      ['GET', 'order'],
      ['PING', String(at)],
    ]).flat();
    const replies = await follower.pipeline(commands);
    for (let at = 0; at < 500; at++) {
      expect(replies.slice(at * 3, at * 3 + 3)).toEqual(['+OK\r\n', bulk(at), bulk(at)]);
    }
    expect(await leader.ask('GET', 'order')).toBe('$3\r\n499\r\n');
  });

  test('[R7] [R8] reads and writes of one pipeline see each other in its order, whoever else writes', async () => {
    const others = [0, 1].map(() => connectTo(cluster.leader()));
    const noise = others.map((other, id) =>
      other.pipeline(Array.from({ length: 1000 }, (_, at) => ['SET', `noise:${id}`, String(at)])),
    );
    const replies: string[] = [];
    for (let round = 0; round < 30; round++) {
      replies.push(
        ...(await leader.pipeline([
          ['GET', 'seen'],
          ['SET', 'seen', `a${round}`],
          ['GET', 'seen'],
          ['SET', 'seen', `b${round}`],
          ['STRLEN', 'seen'],
          ['GET', 'seen'],
        ])),
      );
    }
    for (let round = 0; round < 30; round++) {
      const [first, , second, , , third] = replies.slice(round * 6, round * 6 + 6);
      expect(first).toBe(round === 0 ? '$-1\r\n' : `$${`b${round - 1}`.length}\r\nb${round - 1}\r\n`);
      expect(textOf(second as string)).toBe(`a${round}`);
      expect(textOf(third as string)).toBe(`b${round}`);
    }
    await Promise.all(noise);
  });

  test('READONLY: a follower answers reads itself, once it has the entry', async () => {
    await leader.ask('SET', 'local', '1');
    expect(await follower.ask('READONLY')).toBe('+OK\r\n');
    await untilReply(follower, ['GET', 'local'], /^\$1\r\n1\r\n$/);
    expect(await follower.ask('SET', 'local', '2')).toBe('+OK\r\n');
    expect(await follower.ask('READWRITE')).toBe('+OK\r\n');
    expect(await follower.ask('GET', 'local')).toBe('$1\r\n2\r\n');
  });

  test.each([
    ['the leader', () => leader],
    ['a follower', () => follower],
  ])(
    'WATCH and EXEC in one pipeline on %s: the guard is known before it is needed',
    async (_where, client) => {
      await leader.ask('SET', 'w', '0');
      const commands = [['WATCH', 'w'], ['GET', 'w'], ['MULTI'], ['INCR', 'w'], ['PING'], ['EXEC']];
      expect((await client().pipeline(commands)).at(-1)).toBe('*2\r\n:1\r\n+PONG\r\n');
      expect(await client().ask('WATCH', 'w')).toBe('+OK\r\n');
      await leader.ask('SET', 'w', 'changed');
      const after = await client().pipeline([['MULTI'], ['SET', 'w', 'mine'], ['EXEC']]);
      expect(after).toEqual(['+OK\r\n', '+QUEUED\r\n', '*-1\r\n']);
      expect(await leader.ask('GET', 'w')).toBe('$7\r\nchanged\r\n');
    },
  );

  test('a transaction is one entry', async () => {
    const before = cluster.leader().node.status().raft.lastIndex;
    await leader.pipeline([['MULTI'], ['SET', 't1', 'x'], ['INCR', 't2'], ['DEL', 't1'], ['EXEC']]);
    expect(cluster.leader().node.status().raft.lastIndex).toBe(before + 1);
  });

  test('a transaction has one reply, also when a command in it would answer later', async () => {
    const later = [
      ['RAFT', 'SNAPSHOT'],
      ['DEBUG', 'SLEEP', '0'],
      ['CLIENT', 'REPLY', 'OFF'],
    ];
    const replies = await leader.pipeline([['MULTI'], ...later, ['EXEC'], ['PING']]);
    const refused = '-ERR Command not allowed inside a transaction\r\n';
    expect(replies.slice(-2)).toEqual([`*3\r\n${refused.repeat(3)}`, '+PONG\r\n']);
  });

  test('a wrong EXEC ends the transaction', async () => {
    const replies = await leader.pipeline([['MULTI'], ['EXEC', '1'], ['SET', 'after exec', '1']]);
    expect(replies.slice(1)).toEqual([
      "-EXECABORT Transaction discarded because of: wrong number of arguments for 'exec' command\r\n",
      '+OK\r\n',
    ]);
  });

  test('what would keep the node busy for long is refused', async () => {
    const keys = Array<string>(100_000).fill('k');
    for (const command of ['EXISTS', 'MGET', 'WATCH'])
      expect(await leader.ask(command, ...keys)).toMatch(/^-ERR more than 100000 arguments/);
    expect((await leader.pipeline([['MULTI'], ['SET', 'unwatched', '1'], ['EXEC']]))[2]).toBe('*-1\r\n');
    const half = ['EXISTS', ...keys.slice(0, 60_000)];
    const replies = await leader.pipeline([['MULTI'], half, half, ['EXEC']]);
    expect(replies.slice(2).map((reply) => reply.slice(0, 10))).toEqual(['-ERR more ', '-EXECABORT']);
    const pattern = '[]'.repeat(40_000);
    for (const command of ['KEYS', 'SCAN 0 MATCH', 'CONFIG GET', 'COMMAND LIST FILTERBY PATTERN'])
      expect(await leader.ask(...command.split(' '), pattern + pattern)).toMatch(/^-ERR more .* of patterns/);
    const queued = await leader.pipeline([['MULTI'], ['KEYS', pattern], ['KEYS', pattern], ['EXEC']]);
    expect(queued.slice(1).map((reply) => reply.slice(0, 7))).toEqual(['+QUEUED', '-ERR mo', '-EXECAB']);
    await leader.ask('SET', 'text', 'x'.repeat(2048));
    expect(await leader.ask('LCS', 'text', 'text')).toMatch(/^-ERR the values are too long for LCS/);
  });

  test('reads cost no entry', async () => {
    const before = cluster.leader().node.status().raft.lastIndex;
    await leader.pipeline([['GET', 'a'], ['MGET', 'a', 'b'], ['DBSIZE'], ['MULTI'], ['GET', 'a'], ['EXEC']]);
    expect(cluster.leader().node.status().raft.lastIndex).toBe(before);
  });

  test('WAIT tells how many followers hold the write', async () => {
    await leader.ask('SET', 'waited', '1');
    expect(await leader.ask('WAIT', '2', '5000')).toBe(':2\r\n');
    expect(await leader.ask('WAIT', '3', '50')).toBe(':2\r\n');
    expect(
      (
        await leader.pipeline([
          ['SET', 'waited', '2'],
          ['WAIT', '1', '0'],
        ])
      )[1],
    ).toMatch(/^:[12]\r\n$/);
    // Only the leader knows, and the connection does not wait for what never comes.
    const [refused, pong] = await follower.pipeline([['WAIT', '1', '0'], ['PING']]);
    expect(refused).toMatch(/^-ERR WAIT cannot be used with replica instances/);
    expect(pong).toBe('+PONG\r\n');
  });

  test('nothing runs behind a WAIT before it is answered', async () => {
    const client = connectTo(cluster.leader());
    client.send(['SET', 'waited', '3'], ['WAIT', '3', '0'], ['SET', 'behind', '1']);
    expect(await client.take(1)).toEqual(['+OK\r\n']);
    await leader.ask('SET', 'waited', '4');
    expect(await leader.ask('EXISTS', 'behind')).toBe(':0\r\n');
    // Who hangs up waits no longer, or dead connections would pile up.
    client.end();
    expect(await client.take(2)).toEqual([':2\r\n', '+OK\r\n']);
  });

  test('SCAN returns whatever is there all the time, while others come and go, each page from another node', async () => {
    const kept = Array.from({ length: 700 }, (_, at) => `kept:${at}`);
    await leader.ask('MSET', ...kept.flatMap((key) => [key, 'x']));
    const reader = connectTo(followerOf(cluster));
    await reader.ask('READONLY');
    await untilReply(reader, ['EXISTS', 'kept:0'], /:1/);
    const found = new Set<string>();
    let cursor = '0';
    let page = 0;
    do {
      const client = [leader, reader, follower][page % 3] as RespConnection;
      const reply = await client.ask('SCAN', cursor, 'MATCH', '*ept:*', 'COUNT', '37');
      const [next, keys] = elementsOf(reply) ?? [];
      cursor = textOf(next as string);
      expect(cursor).toMatch(/^\d+$/);
      expect(Number(cursor)).toBeLessThanOrEqual(Number.MAX_SAFE_INTEGER);
      for (const key of elementsOf(keys as string) ?? []) found.add(textOf(key));
      await leader.pipeline([
        ['SET', `kept:new:${page}`, 'x'],
        ['DEL', `kept:new:${page - 1}`],
      ]);
      page++;
    } while (cursor !== '0');
    expect(page).toBeGreaterThan(10);
    expect(kept.filter((key) => !found.has(key))).toEqual([]);
    reader.close();
    // Where few keys begin as the pattern does, they come at once.
    const [end, few] = elementsOf(await leader.ask('SCAN', '0', 'MATCH', 'kept:1*', 'COUNT', '1')) ?? [];
    expect(end).toBe('$1\r\n0\r\n');
    expect(elementsOf(few as string)?.length).toBeGreaterThanOrEqual(111);
    // The cursor of another cluster begins anew instead of leaving keys out.
    const [, keys] = elementsOf(await leader.ask('SCAN', '123456789', 'COUNT', '100000')) ?? [];
    expect((elementsOf(keys as string) ?? []).length).toBeGreaterThanOrEqual(kept.length);
  });

  test('HELLO, RESET, CLIENT REPLY, QUIT', async () => {
    const client = connectTo(cluster.leader());
    expect(await client.ask('HELLO', '3', 'SETNAME', 'me')).toContain('$5\r\nproto\r\n:3\r\n');
    expect(await client.ask('GET', 'no such key')).toBe('_\r\n');
    expect(await client.ask('CLIENT', 'GETNAME')).toBe('$2\r\nme\r\n');
    expect(await client.ask('CLIENT', 'LIST')).toMatch(/name=me .*cmd=client .*resp=3/);
    expect(await client.ask('RESET')).toBe('+RESET\r\n');
    expect(await client.ask('GET', 'no such key')).toBe('$-1\r\n');
    client.send(
      ['CLIENT', 'REPLY', 'SKIP'],
      ['SET', 'quiet', '1'],
      ['CLIENT', 'REPLY', 'OFF'],
      ['INCR', 'quiet'],
      ['GET', 'quiet'],
    );
    expect(await client.ask('CLIENT', 'REPLY', 'ON')).toBe('+OK\r\n');
    expect(await client.ask('GET', 'quiet')).toBe('$1\r\n2\r\n');
    client.send(['QUIT'], ['SET', 'after', 'the end']);
    expect(await client.take(1)).toEqual(['+OK\r\n']);
    await waitUntil('the connection is closed', () => client.closed);
    expect(await leader.ask('EXISTS', 'after')).toBe(':0\r\n');
  });

  test('QUIT behind a command that waits closes a connection whose client has ended its side', async () => {
    const client = connectTo(cluster.leader());
    client.send(['SET', 'half', '1'], ['WAIT', '1', '0'], ['QUIT']);
    client.end();
    expect((await client.take(3)).at(-1)).toBe('+OK\r\n');
    await waitUntil('the connection is closed', () => client.closed);
  });

  test('an UNWATCH in a transaction leaves the WATCH behind it alone', async () => {
    const client = connectTo(cluster.leader());
    client.send(['MULTI'], ['SET', 'other', '1'], ['UNWATCH'], ['EXEC'], ['WATCH', 'mine']);
    await client.take(5);
    await leader.ask('SET', 'mine', 'theirs');
    client.send(['MULTI'], ['SET', 'mine', 'mine'], ['EXEC']);
    expect((await client.take(3)).at(-1)).toBe('*-1\r\n');
  });

  test('INFO has its sections, and RAFT STATUS says the same', async () => {
    await leader.ask('SET', 'ends', 'some day', 'EX', '1000');
    const info = textOf(await leader.ask('INFO'));
    for (const section of [
      'Server',
      'Clients',
      'Memory',
      'Persistence',
      'Stats',
      'Replication',
      'CPU',
      'Raft',
      'Keyspace',
    ]) {
      expect(info).toContain(`# ${section}\r\n`);
    }
    expect(info).toContain('role:master\r\nconnected_slaves:2\r\n');
    expect(info).toMatch(/db0:keys=\d+,expires=[1-9]/);
    expect(textOf(await follower.ask('INFO', 'replication'))).toContain('role:slave');
    expect(textOf(await leader.ask('INFO', 'raft'))).not.toContain('# Server');
    expect(await leader.ask('RAFT', 'STATUS')).toContain(`leader_id\r\n:${cluster.leader().id}\r\n`);
  });

  test('the errors for scripts, functions and other databases name the unsupported feature', async () => {
    const scripts = /^-ERR unknown command '\w+': Lua scripts are unsupported; use WATCH and MULTI/;
    for (const name of ['EVAL', 'evalsha', 'EVAL_RO', 'EVALSHA_RO', 'SCRIPT'])
      expect(await leader.ask(name, 'return 1', '0')).toMatch(scripts);
    for (const name of ['FCALL', 'FCALL_RO', 'FUNCTION'])
      expect(await follower.ask(name, 'f', '0')).toContain(`'${name}': functions are unsupported`);
    for (const command of ['SELECT 1', 'COPY a b DB 1', 'MOVE a 1', 'SWAPDB 0 1'])
      expect(await leader.ask(...command.split(' '))).toMatch(
        /^-ERR .*databases other than 0 are unsupported/,
      );
    const replies = await leader.pipeline([['MULTI'], ['EVAL', 'return 1', '0'], ['EXEC']]);
    expect(replies[2]).toMatch(/^-EXECABORT/);
  });

  test('what is too large is refused by name, and the connection goes on', async () => {
    const value = 'x'.repeat(8 * 1024 * 1024 + 1);
    expect(await leader.ask('SET', 'large', value)).toContain('setting valueBytesMax');
    expect(await leader.ask('SET', 'k'.repeat(64 * 1024 + 1), 'v')).toContain('setting keyBytesMax');
    expect(await leader.ask('PING')).toBe('+PONG\r\n');
    expect(await leader.ask('SET', 'large', value.slice(1))).toBe('+OK\r\n');
    expect((await follower.ask('GET', 'large')).length).toBe(8 * 1024 * 1024 + 12);
    const moved = await leader.pipeline([['MULTI'], ['SET', 'new', value], ['DEL', 'large'], ['EXEC']]);
    expect(moved.join('')).toMatch(/^\+OK\r\n-ERR .*valueBytesMax.*\r\n\+QUEUED\r\n-EXECABORT/);
    const many = ['MGET', ...Array<string>(100).fill('large')];
    expect(await leader.ask(...many)).toMatch(/^-ERR the reply is over the limit of 33554432 bytes/);
    expect(await follower.ask(...many)).toMatch(/^-ERR the reply is over the limit of 33554432 bytes/);
    // Two would not fit the one command in which a follower passes them on, with those of other clients behind it.
    expect(await follower.ask('WATCH', 'a'.repeat(10_000_000))).toBe('+OK\r\n');
    expect(await follower.ask('WATCH', 'b'.repeat(10_000_000))).toMatch(
      /^-ERR the watched keys are over the limit/,
    );
    const [, , executed] = await follower.pipeline([['MULTI'], ['PING'], ['EXEC']]);
    // It would run without the guard that was asked for.
    expect(executed).toBe('*-1\r\n');
    // What would make strings longer than there can be, or take hours.
    expect(await follower.ask('COMMAND', 'INFO', ...Array(1001).fill('client'))).toMatch(
      /^-ERR too many command names; the limit is 1000/,
    );
    expect(await follower.ask('COMMAND', 'DOCS', ...Array(1001).fill('client'))).toMatch(
      /^-ERR too many command names; the limit is 1000/,
    );
    expect(await follower.ask('CLIENT', 'SETNAME', 'n'.repeat(1025))).toMatch(/^-ERR Client names cannot be/);
    expect(await follower.ask('HELLO', '2', 'SETNAME', 'n'.repeat(1025))).toMatch(/^-ERR Client names/);
    expect(await follower.ask('INCRBYFLOAT', 'f', `${'1'.repeat(1_000_000)}x`)).toMatch(
      /^-ERR value is not a/,
    );
    const client = connectTo(cluster.leader());
    for (let from = 0; from < 4000; from += 1000) {
      const pairs = Array.from({ length: 1000 }, (_, at) => [`${from + at}`.padEnd(200, 'k'), '']);
      await client.ask('MSET', ...pairs.flat());
    }
    const scans = [['MULTI'], ['SET', 'scanned', 'yes'], ...Array(100).fill(['SCAN', '0', 'COUNT', '5000'])];
    const scanned = (await client.pipeline([...scans, ['GET', 'scanned'], ['EXEC']])).at(-1) ?? '';
    expect(scanned.length).toBeLessThan(40_000_000);
    // Which limit is met first depends on the machine.
    expect(scanned.slice(-100)).toMatch(
      /-ERR the (reply is over the limit|transaction exceeded its time limit).*\r\n\$3\r\nyes/,
    );
    const closed = connectTo(cluster.leader());
    closed.sendBytes('*2\r\n$3\r\nGET\r\n$99999999\r\n');
    expect((await closed.take(1))[0]).toMatch(/^-ERR Protocol error: invalid bulk length .*lineBytesMax/);
    await waitUntil('the connection is closed', () => closed.closed);
  });
});

describe('bounds', () => {
  test.each([
    ['the leader', 1],
    ['a follower', 3],
  ])(
    'a client of %s that asks for far more than it takes gets it all when it does; others do not notice',
    async (_, size) => {
      const cluster = await startCluster(size, { limits: { replyBytesMax: 16 * LARGE_BYTES } });
      const leader = await cluster.elected();
      const own = size === 1 ? leader : followerOf(cluster);
      const client = connectTo(own);
      await client.ask('SET', 'large', 'x'.repeat(LARGE_BYTES));
      await client.ask('READONLY');
      await untilReply(client, ['STRLEN', 'large'], new RegExp(String(LARGE_BYTES)));
      await client.ask('READWRITE');
      const slow = connectTo(own);
      slow.pause();
      slow.sendBytes(bulks(['GET', 'large']).repeat(64));
      await untilReply(client, ['INFO', 'stats'], /total_reads_processed:[1-9]/);
      // On a follower it is answered behind everything that was passed on before it.
      expect(await client.ask('STRLEN', 'large')).toBe(`:${LARGE_BYTES}\r\n`);
      expect(await client.ask('PING')).toBe('+PONG\r\n');
      slow.resume();
      expect(new Set((await slow.take(64)).map(({ length }) => length))).toEqual(new Set([LARGE_BYTES + 11]));

      // Replies pile up behind that of a write, which is not there yet.
      const long = size === 1 ? ['ECHO', 'x'.repeat(LARGE_BYTES)] : ['GET', 'large'];
      const behind = await slow.pipeline([
        ['READONLY'],
        ['SET', 'small', 'x'],
        ...Array(64).fill(long),
        ['READWRITE'],
      ]);
      expect(new Set(behind.slice(2, -1).map(({ length }) => length))).toEqual(new Set([LARGE_BYTES + 11]));

      // As `nc` does with a file of commands: all of them are run.
      const ending = connectTo(own);
      ending.sendBytes(bulks(['GET', 'large']).repeat(20) + bulks(['INCR', 'ended']));
      ending.end();
      expect((await ending.take(21)).at(-1)).toBe(':1\r\n');

      // Replies to writes are made when these are applied.
      const asked = [['MULTI'], ['GET', 'large'], ['INCR', 'n'], ['EXEC'], ['GETEX', 'large', 'EX', '1000']];
      const replies = await slow.pipeline(Array(32).fill(asked).flat());
      const large = replies.filter(({ length }) => length > LARGE_BYTES);
      expect(large).toHaveLength(64);
      expect(large.at(-2)).toMatch(/:32\r\n$/);
      const json = new JsonClient(own.node.clientAddress);
      const transaction = {
        command: 'txn',
        // biome-ignore lint/suspicious/noThenProperty: the protocol's word; nobody awaits it.
        then: [
          { command: 'get', key: 'large' },
          { command: 'incr', key: 'n' },
        ],
      };
      const answers = Array.from({ length: 32 }, () => json.ask({ ...transaction, forward: true }));
      for (const answer of await Promise.all(answers)) expect(answer).toMatchObject({ status: 'ok' });
      json.close();
      client.close();
      slow.close();
      await cluster.close();
    },
  );

  test('with a password: nothing before AUTH, and nothing large', async () => {
    const cluster = await startCluster(3, { password: 'pässword' });
    const leader = connectTo(await cluster.elected());
    const utf8 = Buffer.from('pässword').toString('latin1');
    expect(await leader.ask('GET', 'a')).toBe('-NOAUTH Authentication required.\r\n');
    expect(await leader.ask('HELLO', '3')).toMatch(/^-NOAUTH HELLO must be called/);
    expect(await leader.ask('AUTH', 'wrong')).toMatch(/^-WRONGPASS /);
    expect(await leader.ask('AUTH', 'default', utf8)).toBe('+OK\r\n');
    expect(await leader.ask('SET', 'a', 'x'.repeat(20_000))).toBe('+OK\r\n');
    const follower = connectTo(followerOf(cluster));
    expect(await follower.ask('HELLO', '2', 'AUTH', 'default', utf8)).toContain('proto');
    expect((await follower.ask('GET', 'a')).length).toBe(20_010);
    const stranger = connectTo(cluster.leader());
    stranger.sendBytes('*11\r\n');
    expect(await stranger.take(1)).toEqual(['-ERR Protocol error: unauthenticated multibulk length\r\n']);
    const another = connectTo(cluster.leader());
    another.sendBytes('*1\r\n$16385\r\n');
    expect(await another.take(1)).toEqual(['-ERR Protocol error: unauthenticated bulk length\r\n']);
    const third = connectTo(cluster.leader());
    third.sendBytes(`*10\r\n${`$16000\r\n${'x'.repeat(16_000)}\r\n`.repeat(3)}$16000\r\n`);
    expect(await third.take(1)).toEqual(['-ERR Protocol error: unauthenticated bulk length\r\n']);
    for (const connection of connections.splice(0)) connection.close();
    await cluster.close();
  });

  test('RAFT TRANSFER and RAFT SNAPSHOT say when nothing came of it', async () => {
    const cluster = await startCluster(3);
    const old = await cluster.elected();
    const client = connectTo(old);
    await client.ask('SET', 'a', '1');
    const dead = followerOf(cluster);
    await dead.node.stop('the test needs a dead one');
    expect(await client.ask('RAFT', 'TRANSFER', String(dead.id))).toMatch(
      /^-ERR leadership transfer timed out/,
    );
    old.node.setFaults({
      disk: [
        {
          id: 'full',
          operations: ['write'],
          effect: { kind: 'error', code: 'ENOSPC' },
          pathContains: 'snap',
        },
      ],
      links: [],
    });
    expect(await client.ask('RAFT', 'SNAPSHOT')).toMatch(/^-ERR could not take a snapshot/);
    expect(await client.ask('RAFT', 'TRANSFER')).toBe('+OK\r\n');
    expect(cluster.leader()).not.toBe(old);
    client.close();
    await cluster.close();
  });

  test('without a majority: no leader is said so, a write that hangs says it may have happened', async () => {
    const cluster = await startCluster(3, { requestTimeoutMs: 300 });
    const old = await cluster.elected();
    const client = connectTo(old);
    expect(await client.ask('SET', 'a', '1')).toBe('+OK\r\n');
    const pending = client.ask('SET', 'a', '2');
    for (const one of cluster.nodes) if (one !== old) await one.node.stop('the test wants no majority');
    expect(await pending).toMatch(/^(\+OK|-TIMEOUT .*may have been applied)/);
    await untilReply(client, ['GET', 'a'], /^-CLUSTERDOWN no leader is known/);
    expect(await client.ask('PING')).toBe('+PONG\r\n');
    client.close();
    await cluster.close();
  });
});

function bulk(value: number): string {
  return `$${String(value).length}\r\n${value}\r\n`;
}

test('the name of the cluster is UTF-8, like every text', async () => {
  const clusterId = 'Übung 上';
  const cluster = await startCluster(1, { clusterId });
  onTestFinished(() => cluster.close());
  const connection = connectTo(await cluster.elected());
  onTestFinished(() => connection.close());
  const bytes = Buffer.from(clusterId).toString('latin1');
  expect(await connection.ask('INFO')).toContain(`cluster_id:${bytes}\r\n`);
  expect(await connection.ask('RAFT', 'STATUS')).toContain(bytes);
});
