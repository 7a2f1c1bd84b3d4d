// The Redis, etcdctl and JSON forms of console commands.
import { expect, test } from 'vitest';
import { lineMembers, transactionMembers } from '../../../../engine/protocol/json-lines/client-operation.ts';
import { parseRequest } from '../../../../engine/protocol/json-lines/request.ts';
import { RESP_COMMANDS } from '../../../../engine/protocol/redis/command-table.ts';
import type { ConsoleCommand } from '../../../../src/shared/console/command.ts';
import { readsOnly } from '../../../../src/shared/console/command-table.ts';
import { DIALECT_HELP, findAnyCommand, punctuationHint } from '../../../../src/shared/console/dialects.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';

function commandOf(line: string): ConsoleCommand {
  const parsed = parseConsoleLine(line);
  if (!parsed.ok) throw new Error(parsed.message);
  return parsed.command as ConsoleCommand;
}

test.each([
  ['at n2 put a b', 'at n2 set a b'],
  ['SET k v nx EX 10 GET', 'set k v --only-if absent --ttl 10s --return-previous'],
  ['psetex k 5 v', 'set k v --ttl 5ms'],
  ['decrby n 9007199254740993', 'incr n -9007199254740993'],
  ['expire k 30', 'expire k 30s'],
  ['mset a 1 b x=y', 'bulk-set a=1 b=x=y'],
  ['mset a=1 b=2', 'bulk-set a=1 b=2'],
  ['get a type put', 'get a "type" "put"'],
  ['set u {"a": "} b",  "c": [1]} --ttl 1s', `set u '{"a": "} b",  "c": [1]}' --ttl 1s`],
  ['txn then set a [1, 2]; bulk-set b={"c": ";"}', `txn then set a '[1, 2]'; bulk-set b='{"c": ";"}'`],
  ['bulk_set a=1 b=2', 'bulk_set a 1 b 2'],
  [
    'bulk_set {"a:\\",": {"b": [1, 2]}, "n": 9007199254740993}',
    'bulk_set [["a:\\",", {"b": [1, 2]}], ["n", 9007199254740993]]',
  ],
  ['txn bulk-set a="x y"; get a', 'txn then bulk-set a="x y"; get a'],
  ['bulk_set [["a",1],["b",2]]', '{"command":"bulk_set","items":[["a",1],["b",2]]}'],
  ['at n1 {"command": "get", "key": "é"}', 'at n1 get é'],
  ['{"command":"scan","match":"*é","end":"z"}', 'scan --match *é --end z'],
  ['{"command":"watch","key":"k","from_revision":3}', 'watch k --key --from 3'],
])('%s means %s', (line, own) => {
  expect(commandOf(line)).toEqual(commandOf(own));
});

test.each([
  ['info', 'Use "status"'],
  ['get a --prefix', 'scan <prefix>'],
  ['decr', 'Usage: decr <key>'],
  ['mset a 1 b', '"b" has no value'],
  ['bulk_set {a: 1, b: 2}', 'not valid JSON'],
  ['bulk_set {"key": "a", "value": 1}', 'ambiguous'],
  ['txn delete a if b = 1', 'accepts only keys'],
  ['begin', 'cannot be rolled back'],
  ['mset a=1 b', 'has no value'],
  ['unlink a # old', 'accepts only keys'],
  ['expire k 5 soon', 'Invalid condition'],
  ['setex k 0 v', 'positive integer'],
  ['scan 17 match a*', 'no scan cursors'],
  ['set u {name: "Ada"}', 'not valid JSON'],
  ['{"command":"set","key":"k"}', '"value" is missing'],
  ['{"command":"get","key":"k","consistency":"stale"}', 'linearizable'],
  ['{"command":"incr","key":"k","client":"00000000-0000-4000-8000-000000000001","seq":1}', 'own session'],
  ['at n1 {"command":"watch"}', 'Expected a key command'],
])('%s is rejected with "%s"', (line, message) => {
  expect(() => commandOf(line)).toThrow(message);
});

test('every string and key command of the nodes is accepted', () => {
  for (const { name, firstKey } of RESP_COMMANDS.values())
    if (firstKey > 0) expect(findAnyCommand(name), name).not.toBeNull();
});

test('only the reads of Redis count as read-only, so an attached cluster asks before the others', () => {
  for (const { name, examples } of DIALECT_HELP)
    expect(readsOnly(commandOf(examples[0] ?? '')), name).toBe(
      name === 'object' || (RESP_COMMANDS.get(name)?.flags.includes('readonly') ?? false),
    );
});

test.each([
  '{"command":"set","key":"é","value":{"id":9007199254740993},"ttl_ms":5,"only_if":"absent"}',
  '{"command":"append","key":"/w==","key_encoding":"base64","value":"/gA=","encoding":"base64"}',
  '{"command":"cas","key":"k","expected":1,"value":null}',
  '{"command":"expire","key":"k","expires_at":7,"only_if":"later"}',
  '{"command":"bulk_set","items":[{"key":"a","value":"1","ttl_ms":9}],"only_if":"absent"}',
  '{"command":"txn","compare":[{"key":"a","value":1,"op":"<"},{"key":"b","revision":0},{"key":"c","exists":false}],"then":[{"command":"incr","key":"a","by":-2}],"else":[{"command":"getrange","key":"a","start":0,"end":-1}],"on_failure":"continue"}',
])('a node receives the same write as %s', (line) => {
  const command = commandOf(line);
  const [operation = {}] = command.type === 'operations' ? command.operations : [];
  const sent = command.type === 'txn' ? transactionMembers(command.request) : lineMembers(operation);
  expect(parseRequest(JSON.stringify(sent))).toEqual(parseRequest(line));
  expect(readsOnly(command)).toBe(false);
});

test.each([
  ['DELETE FROM users', 'delete "FROM" users', ['FROM', 'users']],
  ['DELETE *FROM users', 'delete "*FROM" users', ['*FROM', 'users']],
  ['DELETE u FROM users', 'delete u "FROM" users', ['u', 'FROM', 'users']],
  ['delete * from users;', 'delete * "from" "users;"', ['*', 'from', 'users;']],
  ['at n1 del from users', 'delete "from" users', ['from', 'users']],
])('%s is rejected unless FROM is in quotes', (line, quoted, keys) => {
  const operations = keys.map((key) => ({ command: 'delete', key }));
  expect(parseConsoleLine(line)).toEqual({ ok: false, message: expect.stringContaining(quoted) });
  expect(parseConsoleLine(quoted)).toMatchObject({ command: { operations } });
});

test.each([
  ['get name;', 'semicolon in "name;"'],
  ['bulk_set a 1, b 2', 'comma in "1,"'],
  ['at n1 getdel a;', 'semicolon in "a;"'],
  ['set u {"a":1};', 'semicolon in "{\\"a\\":1};"'],
  ['txn set a 1; set b 2,', 'comma in "2,"'],
  ['at n1 txn set a 1; set b 2;', null],
  ['get "name;"', null],
  ['bulk-set a="x, y"', null],
  ['set u {"a": 1, "b": 2}', null],
  ['partition n1, n2 | n3', null],
])('the punctuation hint for %s is %s', (line, hint) => {
  expect(punctuationHint(line, commandOf(line))).toEqual(hint && expect.stringContaining(hint));
});
