// WATCH, SCAN inside MULTI and the data set limit, through the sockets of three nodes.
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { RespConnection } from '../server/redis/resp-connection.ts';
import { type InProcessCluster, startCluster } from './in-process-cluster.ts';

const MIB = 1024 * 1024;
let cluster: InProcessCluster;

function connect(role) {
  const leader = cluster.leader();
  const { node } = role === 'leader' ? leader : cluster.nodes.find((each) => each !== leader);
  const connection = new RespConnection(Number(node.clientAddress.split(':')[1]));
  onTestFinished(() => connection.close());
  return connection;
}

const commandsOf = (lines) => lines.split('; ').map((line) => line.split(' '));
const exec = async (connection, lines) =>
  (await connection.pipeline(commandsOf(`MULTI; ${lines}; EXEC`))).at(-1);

beforeAll(async () => {
  cluster = await startCluster(3, { limits: { keyspaceBytesMax: 16 * MIB } });
  await cluster.elected();
});
beforeEach(() => connect('leader').ask('FLUSHALL'));
afterAll(() => cluster.close());

describe.each(['leader', 'follower'])('on a %s', (role) => {
  test.each([
    ['SET cache newer; DEL cache', 'SET cache outdated', '*-1\r\n'],
    ['SET cache newer; DEL cache', 'GET cache', '*-1\r\n'],
    ['SET other 1; DEL other', 'SET cache fresh', '*1\r\n+OK\r\n'],
  ])('[K14] WATCH of a missing key, then %s, then %s', async (meanwhile, queued, reply) => {
    const watcher = connect(role);
    await watcher.ask('WATCH', 'cache');
    await connect('leader').pipeline(commandsOf(meanwhile));
    expect(await exec(watcher, queued)).toBe(reply);
  });

  test('SCAN inside MULTI sees the earlier commands and not the later ones', async () => {
    const scanned = (key) => `*2\r\n$1\r\n0\r\n*1\r\n$1\r\n${key}\r\n`;
    expect(await exec(connect(role), 'SET a 1; SCAN 0; RENAME a b; SCAN 0; FLUSHALL')).toBe(
      `*5\r\n+OK\r\n${scanned('a')}+OK\r\n${scanned('b')}+OK\r\n`,
    );
  });
});

describe('the data set limit', () => {
  const copy = (at) => ['COPY', 'template', `key:${at}`];
  const setTemplate = () => connect('leader').ask('SET', 'template', 't'.repeat(MIB));

  test.each([
    ['COPY', copy],
    ['SETRANGE', (at) => ['SETRANGE', `key:${at}`, String(MIB), 'x']],
  ])('is reached, and exceeded only slightly, by %s on many connections', async (_name, command) => {
    await setTemplate();
    const connections = Array.from({ length: 100 }, () => connect('leader'));
    await Promise.all(connections.map((connection) => connection.ask('PING')));
    const replies = await Promise.all(connections.map((connection, at) => connection.ask(...command(at))));
    const storedCount = replies.filter((reply) => reply.startsWith(':')).length;
    expect(storedCount).toBeGreaterThanOrEqual(15);
    expect(storedCount).toBeLessThanOrEqual(20);
    expect(replies.filter((reply) => reply.startsWith('-OOM'))).toHaveLength(100 - storedCount);
  });

  test('rejects a transaction whose copies do not fit', async () => {
    await setTemplate();
    const copies = Array.from({ length: 50 }, (_, at) => copy(at).join(' ')).join('; ');
    const connection = connect('leader');
    expect(await exec(connection, copies)).toMatch(/^-OOM/);
    expect(await connection.ask('DBSIZE')).toBe(':1\r\n');
  });
});
