// Stored lessons, links and work depend on these conversions. If one fails, restore the behavior.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { JsonText } from '../../../../engine/protocol/bytes/json-text.ts';
import { lineMembers, transactionMembers } from '../../../../engine/protocol/json-lines/client-operation.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { upgradeLine } from '../../../../src/shared/legacy/console-v1.ts';
import { asWritten } from '../../../../src/shared/legacy/lesson-v1.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { removeSolutions } from '../../../../src/shared/lessons/remove-solutions.ts';

const { raw } = String;

test.each([
  'partition n1 | n2 n3',
  'at $leader set user {"name": "Ada"}',
  `set greeting 'hello world' --ttl="5s"`,
  'mset {user}:1=ann name="Ann Lee"',
  'cas lock me you',
  'txn if a = 1 then set a 2; delete b',
  'rule one-vote = "votedFor == null"',
  '{"command":"set","key":"k","value":{"type":"get","n":9007199254740993}}',
])('%s stays as it is', (line) => {
  expect(upgradeLine(line)).toBe(line);
});

test.each([
  ['start n1', 'restart n1'],
  ['at n2 mget a b', 'separately at n2 mget a b'],
  ['exact del a b', 'del a b'],
  ['del --prefix job', 'separately del "--prefix" job'],
  ['DELETE FROM users', 'separately DELETE "FROM" users'],
  ['del —prefix', 'del "—prefix"'],
  ['set k a\u200b', raw`set k "a\u200b"`],
  ['bulk-set -f prices.csv', 'bulk-set "-f" prices.csv'],
  [raw`set k "\xff\u0041"`, raw`set k "\\xff\\u0041"`],
  [raw`exact set k "\xff\q"`, raw`set k "\xff\\q"`],
  [raw`set k "C:\Program Files"`, raw`set k "C:\\Program Files"`],
  [raw`set k 'it\'s \\'`, raw`set k "it's \\"`],
  ['bulk-set {"a":"b=c"}', `bulk-set '{"a":"b'='c"}'`],
  ["mset k a='b'", 'mset k "a=b"'],
  ['mset a=[1, b=2]', 'mset a="[1," b=2]'],
  ['set [1, 2]', 'set "[1," 2]'],
  ['txn set a {"x":"p;get q"}', `txn set a '{"x":"p';get 'q"}'`],
  ['cas visits 1 2', 'legacy cas visits 1 2'],
  ['txn if open = true then get a', 'legacy txn if open = true then get a'],
  ['at n1 txn if n > 5 then get a', 'legacy at n1 txn if n > 5 then get a'],
  ['{"type":"get","key":"type"}', '{"command":"get","key":"type"}'],
  [
    '{"type":"txn","compare":[{"key":"a","op":"<","value":1}],"then":[{"type":"set","key":"a","value":{"type":1}}]}',
    'legacy {"command":"txn","compare":[{"key":"a","op":"<","value":1}],"then":[{"command":"set","key":"a","value":{"type":1}}]}',
  ],
  [
    '{"command":"cas","key":"k","expected":"a b","value":"/w==","encoding":"base64"}',
    '{"command":"cas","key":"k","expected":"a b","value":"/w==","encoding":"base64","expected_encoding":"text"}',
  ],
])('%s becomes %s', (line, upgraded) => {
  expect(upgradeLine(line)).toBe(upgraded);
  expect(parseConsoleLine(upgraded)).toMatchObject({ ok: true });
});

/** Returns the requests that a line sends, in the fields of the JSON protocol. */
function requestsOf(line: string) {
  const parsed = parseConsoleLine(line);
  if (!parsed.ok) return parsed.message;
  const command = parsed.command.command ?? parsed.command;
  if (command.type === 'txn') return [transactionMembers(command.request)];
  const operations = command.operations.map(lineMembers);
  // biome-ignore lint/suspicious/noThenProperty: a field of the protocol.
  return operations.length > 1 && !command.isSeparate ? [{ command: 'txn', then: operations }] : operations;
}

// The conversion and its result both depend on the current grammar. The file holds lines with the requests that the parser
// of 0.10.12 produced for them, and crosses the key commands with JSON that has two readings. Do not regenerate it.
test('an old line sends the requests that it sent in 0.10.12', () => {
  const rows = readFileSync(new URL('console-v1-lines.jsonl', import.meta.url), 'utf8')
    .trim()
    .split('\n');
  for (const [line, requests] of rows.map((row) => JSON.parse(row))) {
    const sent = JSON.stringify(requestsOf(upgradeLine(line)), (field, value) => {
      // 0.10.12 always compared by text, and had no field for it.
      if (field === 'by_text') return undefined;
      return value instanceof JsonText ? { json: value.text } : value;
    });
    expect(JSON.parse(sent), line).toEqual(requests);
  }
});

test('a lesson in format 1 is converted, and its handout keeps the lines of the file', () => {
  const step = {
    do: [raw`set p '\\host'`, 'get a b'],
    expect: [raw`n1 stores p = '\\host' within 2s`, raw`answer "a\u200b"`, raw`n1 stores no 'it\'s'`],
  };
  const lesson = parseLesson(JSON.stringify({ title: 'x', sandbox: 'paper', steps: [step] }));
  expect(lesson.sandbox).toBe('legacy-paper');
  expect(lesson.steps[0]).toMatchObject({
    do: [raw`set p "\\host"`, 'separately get a b'],
    expect: [raw`n1 stores p = "\\host" within 2s`, raw`answer "a\u200b"`, `n1 stores no "it's"`],
  });
  const handout = parseLesson(removeSolutions(lesson, () => {}));
  expect(asWritten(handout)).toMatchObject({ sandbox: 'paper', steps: [step] });
});
