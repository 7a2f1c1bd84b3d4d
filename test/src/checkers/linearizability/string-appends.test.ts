// Compares the string model with a search of every order, on strings that can be split in several ways.
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkHistory } from '../../../../src/checkers/linearizability/check.ts';
import type { HistoryEntry, Operation } from '../../../../src/checkers/linearizability/history.ts';
import { historyFromEntries } from '../../../../src/checkers/linearizability/parse-history.ts';

function isLinearizable(left: readonly Operation[], state: string): boolean {
  if (left.every(({ outcome }) => outcome !== 'ok')) return true;
  return left.some((operation) => {
    if (left.some((other) => other.returnPosition < operation.callPosition)) return false;
    const { f, value } = operation;
    const [seen, made] =
      f === 'cas'
        ? (value as string[])
        : f === 'read'
          ? [value, state]
          : [state, f === 'write' ? value : state + value];
    return (
      seen === state &&
      isLinearizable(
        left.filter((other) => other !== operation),
        made as string,
      )
    );
  });
}

const text = fc.constantFrom('', 'a', 'b', 'ab', 'aa', 'ba', 'aab');
const call = fc.record({
  f: fc.constantFrom('append', 'append', 'read', 'write', 'cas'),
  pair: fc.tuple(text, text),
  type: fc.constantFrom('ok', 'ok', 'info'),
  time: fc.nat(8),
  duration: fc.nat(8),
});

test('the verdict equals that of an exhaustive search', () => {
  const results = fc
    .sample(fc.array(call, { minLength: 2, maxLength: 6 }), { seed: 1, numRuns: 3000 })
    .map((calls) => {
      const entries = calls.flatMap(({ f, pair, type, time, duration }, process): HistoryEntry[] => [
        { process, type: 'invoke', f, value: f === 'cas' ? pair : pair[0], time },
        { process, type, value: pair[0], time: time + duration },
      ]);
      const parsed = historyFromEntries(entries);
      if (!parsed.ok) throw new Error(parsed.errors[0]?.message);
      const { result } = checkHistory(parsed.history, { appends: 'string' });
      expect(result, JSON.stringify(calls)).toBe(
        isLinearizable(parsed.history.operations, '') ? 'ok' : 'violation',
      );
      return result;
    });
  expect(new Set(results)).toEqual(new Set(['ok', 'violation']));
});
