import { expect, test } from 'vitest';
import { parseReply } from '../../../../engine/protocol/json-lines/client.ts';
import { valueFields } from '../../../../engine/protocol/json-lines/client-value.ts';

function read(json: string) {
  const reply = parseReply(`{"status":"ok","value":${json},"revision":1}`);
  if (reply?.status !== 'ok') throw new Error(json);
  return reply.value;
}

test.each([
  ['{"id":1234567890123456789,"paid":false}', { id: 1234567890123456789n, paid: false }],
  ['[0,[-9007199254740993],9007199254740991,10]', [0, [-9007199254740993n], 9007199254740991, 10]],
  ['["\\" 1234567890123456789",9007199254740992]', ['" 1234567890123456789', 9007199254740992n]],
  ['[1e+300,0.30000000000000004,9007199254740993]', [1e300, 0.30000000000000004, 9007199254740993n]],
])('reads %s exactly, and writes it back unchanged', (json, value) => {
  expect(read(json)).toEqual(value);
  expect(valueFields(read(json))).toEqual({ value: json, encoding: 'json' });
});

test('reads an integer that is nested deeper than the stack', () => {
  let value = read(`${'['.repeat(50_000)}9007199254740993${']'.repeat(50_000)}`);
  while (Array.isArray(value)) value = value[0] ?? null;
  expect(value).toBe(9007199254740993n);
});
