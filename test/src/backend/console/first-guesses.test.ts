// Lines that a user of SQL, Redis or etcdctl would try first, against running nodes.
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { openMemoryBackend } from '../memory-launches.ts';
import { allUp, host, run, watch } from '../watch-backend.ts';

const TRANSACTION = 'txn set a 1; set b 2';

beforeAll(async () => {
  await watch(await openMemoryBackend());
  await allUp();
});
beforeEach(async () => {
  await run('bulk-set a=0 b=0 color=red');
});
afterAll(() => host.close());

/** `named` is the line that the error suggests, and `b` the value of that key afterwards. */
const GUESSES: { line: string; named?: string; b?: number }[] = [
  { line: 'bulk_set a 1 b 2', b: 2 },
  { line: 'bulk_set {"a": 1, "b": 2}', b: 2 },
  { line: 'MSET a 1 b 2', b: 2 },
  { line: 'txn set a 1; incr b 3;', b: 3 },
  { line: 'txn if a == 0 then set b 4 else set b 5', b: 4 },
  { line: 'txn if a == 1 then set b 4 else set b 5', b: 5 },
  { line: 'SET b 6 EX 300', b: 6 },
  { line: 'put b 7', b: 7 },
  { line: 'KEYS *' },
  { line: 'begin', named: TRANSACTION, b: 2 },
  { line: 'BEGIN;', named: TRANSACTION, b: 2 },
  { line: 'START TRANSACTION;', named: TRANSACTION, b: 2 },
  { line: 'commit', named: TRANSACTION, b: 2 },
  { line: 'ROLLBACK;', named: TRANSACTION, b: 2 },
  { line: 'MULTI', named: TRANSACTION, b: 2 },
  { line: 'SELECT * FROM kv;', named: 'scan' },
  { line: 'SHOW TABLES;', named: 'scan' },
  { line: 'CREATE TABLE kv (k text);', named: 'scan' },
  { line: 'DROP TABLE kv;', named: 'scan' },
  { line: "INSERT INTO kv VALUES ('b', '1');", named: 'set color blue' },
  { line: "UPDATE kv SET v = '1', w = 2 WHERE k = 'b';", named: 'set color blue' },
  { line: 'HSET user name Ada', named: 'set user {"name": "Ada"}' },
  { line: 'REPLACE INTO kv VALUES (1)', named: 'set color blue' },
  { line: '\\dt', named: 'scan' },
  { line: 'HDEL user name', named: 'delete color' },
  { line: 'DELETE FROM users;', named: 'delete color' },
  { line: 'INFO', named: 'status' },
  { line: 'endpoint health', named: 'status' },
  { line: 'etcdctl get color', named: 'get color' },
];

test.each(GUESSES)('$line works, or names a line that works', async ({ line, named, b = 0 }) => {
  const reply = await host.call('console:execute', { line });
  expect(reply.ok).toBe(named === undefined);
  if (named !== undefined) {
    expect(reply.lines.at(-1)?.text).toContain(named);
    expect(await host.call('console:execute', { line: named })).toMatchObject({ ok: true });
  }
  expect(await run('get b')).toMatch(new RegExp(`^"?${b}\\b`));
});

test('the advice for an SQL query does not claim that the nodes accept it', async () => {
  const reply = await host.call('console:execute', { line: 'SELECT * FROM kv;' });
  expect(reply.lines[0].text).not.toContain('accept SELECT');
});
