import { expect, test } from 'vitest';
import { itemsFromArguments } from '../../../../src/cli/keys/bulk-input/argument-items.ts';
import { parseTransaction } from '../../../../src/cli/keys/txn-input.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { parseTypedLine } from '../../../../src/shared/console/guards/typed-line.ts';

const REQUEST =
  `{"command":"txn","compare":[{"key":"a","exists":true}],"then":[{"command":"bulk_set","items":[["p",1],
{"key":"b","value":2}]}],"else":[{"command":"cas","key":"c","expected":3,"value":4}]}`.replace('\n', '');

/** The request with each of its fields repeated in turn. */
const REPETITIONS = Array.from(REQUEST.matchAll(/"(\w+)":/g), ({ 1: name, index }) => [
  name,
  `${REQUEST.slice(0, index)}"${name}":"dropped",${REQUEST.slice(index)}`,
]);

test.each(REPETITIONS)('a second "%s" is rejected when typed, and applies when stored: %s', (name, line) => {
  const message = `The field "${name}" is given twice`;
  expect(parseTypedLine(line).message).toContain(message);
  expect(() => parseTransaction(line)).toThrow(message);
  expect(parseConsoleLine(line)).toEqual(parseTypedLine(REQUEST));
});

test('an item of a JSON batch cannot repeat a field, however it is spelled', () => {
  const batch = String.raw`[{"key":"a","value":1, "k\u0065y" : "b"}]`;
  expect(parseTypedLine(`bulk-set ${batch}`).message).toContain('"key" is given twice');
  expect(() => itemsFromArguments([batch], {})).toThrow('"key" is given twice');
});

test.each([
  REQUEST,
  '{"command":"set","key":"key","value":{"items":[{"a":1,"a":2}]}}',
  String.raw`{"command":"set","key":"\",\"key\":[","value":"\\"}`,
  'bulk-set [["a",{"n":1,"n":2}],{"key":"a","value":[{"n":1,"n":2}]}]',
  'bulk-set {"a":1,"a":2}',
])('%s repeats no field of the request', (line) => {
  expect(parseTypedLine(line)).toMatchObject({ ok: true });
});
