import { expect, test } from 'vitest';
import { JsonDecimal } from '../../../../engine/protocol/bytes/json-decimal.ts';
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

test.each([
  ['10.0', 10],
  ['1e20', 1e20],
  ['0.1000000000000000000000', 0.1],
  ['5e-324', 5e-324],
])('reads %s as a number, which prints with the same value', (json, value) => {
  expect(read(json)).toBe(value);
});

test.each(['0.10000000000000000001', '9007199254740993.0', '4e-324', '1e-400', '-1e400'])(
  'reads %s as a JsonDecimal, which converts to its double and is written back exactly',
  (json) => {
    const value = read(json);
    expect(value).toBeInstanceOf(JsonDecimal);
    expect([value + 0, JSON.stringify(value), `${value}`]).toEqual([
      Number(json),
      JSON.stringify(Number(json)),
      json,
    ]);
    expect(valueFields(value)).toEqual({ value: json, encoding: 'json' });
    expect(valueFields({ a: [0, value] })).toEqual({ value: `{"a":[0,${json}]}`, encoding: 'json' });
  },
);

test('rejects a JsonDecimal that is not a number, or whose digits structuredClone has dropped', () => {
  expect(() => new JsonDecimal('1,"a":2')).toThrow('is not a JSON number');
  expect(() => valueFields(structuredClone(read('{"a":1e-400}')))).toThrow(
    'field "a" of the value is a Number',
  );
});

test.each([
  ['another field', (decimal) => ({ ...decimal, currency: 'EUR' })],
  ['a text that is not a number', (decimal) => ({ ...decimal, text: '1,"a":2' })],
  ['no text', ({ text, ...rest }) => rest],
  ['renamed fields', (decimal) => Object.fromEntries(Object.values(decimal).entries())],
])('rejects a copy of a JsonDecimal with %s', (_name, change) => {
  const copy = change(read('1e-400'));
  for (const value of [copy, { a: [copy] }])
    expect(() => valueFields(value)).toThrow('copy of a JsonDecimal');
});

test('writes an object that only resembles a JsonDecimal as an object', () => {
  const value = { text: '0.1', mark: 'Symbol(quorumlab.JsonDecimal)' };
  expect(valueFields(value)).toEqual({ value });
});

test('reads an integer that is nested deeper than the stack', () => {
  let value = read(`${'['.repeat(50_000)}9007199254740993${']'.repeat(50_000)}`);
  while (Array.isArray(value)) value = value[0] ?? null;
  expect(value).toBe(9007199254740993n);
});
