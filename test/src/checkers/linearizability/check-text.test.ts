// What `quorumlab check` says, in words and as JSON.
import { expect, test } from 'vitest';
import {
  checkText,
  checkToJson,
  describeCheck,
} from '../../../../src/checkers/linearizability/check-text.ts';

const STALE = [
  { process: 'a', type: 'invoke', f: 'write', key: 'x', value: 1, time: 0 },
  { process: 'a', type: 'ok', time: 2 },
  { type: 'fault', name: 'kill', target: 'n1', time: 3, until: 6 },
  { process: 'a', type: 'invoke', f: 'write', key: 'x', value: 2, time: 4 },
  { process: 'a', type: 'ok', time: 5 },
  { process: 'b', type: 'invoke', f: 'read', key: 'x', time: 6 },
  { process: 'b', type: 'ok', value: 1, time: 7 },
  { process: 'c', type: 'invoke', f: 'append', key: 'l', value: 1, time: 8 },
  { process: 'c', type: 'info', time: 9 },
];

const text = STALE.map((entry) => JSON.stringify(entry)).join('\n');

test('begins with the verdict and its reason', () => {
  expect(describeCheck(checkText(text)).split('\n').slice(0, 9)).toEqual([
    'violation: key "x": process b read → 1 (line 7) cannot be linearized; the longest valid order contains 2 of 3 relevant operations, ends with the value 2, and cannot include read → 1',
    '4 operations (3 ok, 0 failed, 1 unknown) by 3 processes on 2 keys; 2 search steps',
    '',
    'key "x": the counterexample has 3 of the 3 operations',
    '',
    '  order  lines        process     operation',
    '      1  1-2          a           write 1',
    '      2  4-5          a           write 2',
    '      -  6-7          b           read → 1   <- cannot be linearized',
  ]);
});

test('names bad lines', () => {
  const checked = checkText('{}\n{"type":"fault"}');
  expect(checked).toMatchObject({ result: 'invalid', exitCode: 2, verdict: null, history: null });
  expect(describeCheck(checked)).toMatch(
    /^invalid: line 1: "type" is missing.* \(and 1 more\)\n {2}line 1: .*\n {2}line 2: /,
  );
});

test('is plain data as JSON', () => {
  const json = checkToJson(checkText(text));
  expect(JSON.parse(JSON.stringify(json))).toEqual(json);
  expect(json).toMatchObject({
    verdict: 'violation',
    exitCode: 1,
    keys: [
      { key: 'x', model: 'register', verdict: 'violation', operationCount: 3 },
      { key: 'l', model: 'append', verdict: 'ok' },
    ],
    violation: { key: 'x', failing: { process: 'b', f: 'read', value: 1, callLine: 6, returnLine: 7 } },
  });
  expect(checkToJson(checkText('{}'))).toMatchObject({ verdict: 'invalid', errors: [{ line: 1 }] });
});
