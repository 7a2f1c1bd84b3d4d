// What a write says that gives a value back.
import { expect, test } from 'vitest';
import type { TransactionOperation } from '../../../../engine/protocol/json-lines/client-operation.ts';
import { operationResult } from '../../../../engine/protocol/json-lines/client-result.ts';
import { resultLine } from '../../../../src/shared/console/result-line.ts';

function said(operation: TransactionOperation, value: string | null): string {
  return resultLine(operationResult({ success: true, revision: 7 }, value), String, operation).text;
}

test('set tells the value before when it is asked for it, and cas never tells the new one', () => {
  const set = { command: 'set', key: 'colour', value: 'blue' } as const;
  expect(said({ ...set, returnPrevious: true }, 'red')).toBe('red');
  expect(said({ ...set, returnPrevious: true }, null)).toBe('(nil)');
  expect(said(set, null)).toBe('OK');
  expect(said({ command: 'cas', key: 'colour', expected: 'red', value: 'blue' }, 'blue')).toBe('OK');
});

test('a cas that fails on a value which looks like the expected one says how they differ', () => {
  const failed = (expected: string, value: number) =>
    resultLine(operationResult({ success: false, revision: 7 }, value), String, {
      ...{ command: 'cas', key: 'count', expected, value: 2 },
    }).text;
  expect(failed('1', 1)).toBe(
    'Not applied: the current value is 1, stored as JSON rather than text. Use txn to compare numbers',
  );
  expect(failed('3', 1)).toBe('Not applied: the current value is 1');
});
