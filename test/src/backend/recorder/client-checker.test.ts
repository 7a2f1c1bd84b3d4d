// The order in which the cluster says that it served the panel's clients, against the order in which they saw it.
import { describe, expect, it } from 'vitest';
import { type AnsweredOperation, ClientJudge } from '../../../../src/backend/recorder/client-checker.ts';

/** From `startedAt` to `at`, served at entry `index`. */
function write(startedAt: number, at: number, index: number, name = 'x'): AnsweredOperation {
  return { what: 'set', isWrite: true, startedAt, at, index, key: { name, revision: index } };
}

function read(startedAt: number, at: number, index: number, revision?: number): AnsweredOperation {
  const key = revision === undefined ? null : { name: 'x', revision };
  return { what: 'get', isWrite: false, startedAt, at, index, key };
}

function judge(operations: readonly AnsweredOperation[]) {
  const judge = new ClientJudge();
  return operations.map((operation) => judge.judge(operation)?.message ?? null);
}

describe('an order that is possible', () => {
  it.each<[string, AnsweredOperation[]]>([
    ['one after the other', [write(0, 1, 5), read(2, 3, 5, 5), write(4, 5, 6), read(6, 7, 9, 6)]],
    ['side by side, in either order', [write(0, 9, 6), write(1, 10, 5), read(2, 11, 4, 1)]],
    ['a read at the same entry as the one before it', [read(0, 1, 5), read(2, 3, 5)]],
    ['a write of somebody else', [write(0, 1, 5), read(2, 3, 8, 7)]],
  ])('%s', (_, operations) => {
    expect(judge(operations).filter(Boolean)).toEqual([]);
  });
});

describe('an order that is not', () => {
  it.each<[string, AnsweredOperation[], string]>([
    [
      'a read that is served from before a write that had ended',
      [write(0, 1, 5), read(3, 4, 4, 2)],
      'get x took effect at index 4, but must follow index 5: set completed 2.0 ms before this operation started',
    ],
    [
      'a write in front of one that had ended',
      [write(0, 1, 5, 'y'), write(2, 3, 4)],
      'set x took effect at index 4',
    ],
    ['two writes in one place', [write(0, 1, 5), write(2, 3, 5)], 'set x took effect at index 5'],
    [
      'a read that misses the last write before its place',
      [write(0, 1, 5), read(2, 3, 7, 4)],
      'missed the write at index 5',
    ],
  ])('%s', (_, operations, message) => {
    expect(judge(operations).at(-1)).toContain(message);
  });

  it.each([10, 0.1])('is found after any number of operations, one each %d ms', (ms) => {
    const clients = new ClientJudge();
    const found = Array.from({ length: 30_000 }, (_, n) =>
      clients.judge(write(n * ms, n * ms + ms / 2, n + 1, `k${n}`)),
    );
    expect(found.filter(Boolean)).toEqual([]);
    expect(clients.judge(read(30_001 * ms + 1, 30_001 * ms + 2, 29_999))).not.toBeNull();
  });
});

it('a read that finds nothing is not counted where somebody else may have deleted the key', () => {
  const clients = new ClientJudge();
  const nothing = (startedAt: number): AnsweredOperation => {
    return { ...read(startedAt, startedAt + 1, 9), key: { name: 'x', revision: null } };
  };
  expect(clients.judge(nothing(0))).toBeNull();
  expect(clients.operations).toBe(1);
  clients.judge(write(2, 3, 10));
  expect(clients.judge({ ...nothing(4), index: 11 })).toBeNull();
  expect(clients.operations).toBe(2);
});

it('a new cluster counts from the beginning', () => {
  const clients = new ClientJudge();
  clients.judge(write(0, 1, 500));
  clients.forget();
  expect(clients.judge(write(2, 3, 1))).toBeNull();
});
