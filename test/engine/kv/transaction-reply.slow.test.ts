// What one transaction may ask for: a reply that no line, no session and no snapshot could hold is refused, and so is work
// that would keep every node busy.
import { expect, it } from 'vitest';
import type { Operation, Transaction } from '../../../engine/protocol/operations/command.ts';
import { Machine } from './machine.ts';

const MIB = 1024 * 1024;
const mark: Operation = { type: 'set', key: 'mark', value: '1', kind: 0 };

function txn(success: Operation[], onFailure: 'abort' | 'continue' = 'abort'): Transaction {
  return { type: 'txn', compare: [], success, failure: [], onFailure };
}

it.each(['abort', 'continue'] as const)('[K9] (%s) what reads too much does nothing', (onFailure) => {
  const machine = new Machine();
  machine.set('big', 'x'.repeat(8 * MIB));
  const gets = Array.from({ length: 4 }, (): Operation => ({ type: 'get', key: 'big' }));
  const many: Operation = { type: 'getMany', keys: ['big', 'big', 'big', 'big', 'big'] };
  for (const reads of [gets, [many]]) {
    expect(machine.apply(txn([mark, ...reads], onFailure))).toMatchObject({
      type: 'failed',
      code: 'TOO_LARGE',
      message: expect.stringContaining('33554432 bytes'),
    });
  }
  expect(machine.get('mark')).toBeNull();
  expect(machine.apply(txn([mark, ...gets.slice(1)], onFailure))).toMatchObject({ succeeded: true });
  expect(machine.get('mark')).toBe('1');
});

it('[K9] reads of one moment outside of the log are bounded alike', () => {
  const machine = new Machine();
  machine.set('big', 'x'.repeat(8 * MIB));
  const get = { type: 'get', key: 'big' } as const;
  expect(machine.keyspace.readTogether([get, get, get])).toHaveLength(3);
  expect(machine.keyspace.readTogether([get, get, get, get])).toMatchObject({ code: 'TOO_LARGE' });
});

it('[F2] a snapshot holds sessions with the largest replies, and gives them back', () => {
  const machine = new Machine();
  machine.set('big', 'x'.repeat(10 * MIB));
  const read: Operation = { type: 'get', key: 'big' };
  const session = machine.openSession()(1);
  const reply = machine.apply(txn([read, read, read]), session);
  expect(machine.copy().apply(mark, session)).toEqual(reply);
});

it('[K9] a short transaction cannot make every node copy a long value thousands of times', () => {
  const machine = new Machine({ historyBytesMax: MIB });
  machine.set('big', 'x'.repeat(4 * MIB));
  const appends = (count: number): Operation[] =>
    Array.from({ length: count }, (): Operation => ({ type: 'append', key: 'big', value: 'y' }));
  const compares = Array.from({ length: 1000 }, () => ({
    ...{ type: 'value' as const, key: 'big', relation: '!=' as const, value: null },
  }));
  for (const wanted of [txn([mark, ...appends(1000)], 'continue'), { ...txn([mark]), compare: compares }]) {
    expect(machine.apply(wanted)).toMatchObject({
      type: 'failed',
      code: 'TOO_LARGE',
      message: expect.stringContaining('268435456 bytes'),
    });
  }
  expect(machine.get('mark')).toBeNull();
  expect(machine.get('big')).toHaveLength(4 * MIB);
  expect(machine.apply(txn(appends(20)))).toMatchObject({ succeeded: true });
  expect(machine.get('big')).toHaveLength(4 * MIB + 20);
});

it('[K9] nor empty the store or count off keys hundreds of thousands of times', () => {
  const machine = new Machine();
  for (let at = 0; at < 1000; at++) machine.set(`k${at}`, '');
  const flushes = Array.from({ length: 100_000 }, (): Operation => ({ type: 'flush' }));
  const draws = Array.from({ length: 100_000 }, (_, seed): Operation => ({ type: 'randomKey', seed }));
  for (const many of [draws, flushes]) {
    expect(machine.apply(txn([mark, ...many]))).toMatchObject({ type: 'failed', code: 'TOO_LARGE' });
  }
  expect(machine.keyspace.status().keys).toBe(1000);
});

it.each([
  ['have ended', 1000],
  ['are there', 0],
])('[K9] nor pass keys that %s millions of times', (_which, laterMs) => {
  const machine = new Machine();
  const expiry = { type: 'after', ms: 10 } as const;
  const items = Array.from({ length: 2000 }, (_, at) => ({
    key: `k${at}`,
    value: '',
    kind: 0 as const,
    expiry,
  }));
  machine.at(1000).apply({ type: 'bulkSetWith', ifAllAbsent: false, items });
  machine.time += laterMs;
  const range = { prefix: 'k', start: '', end: null, after: null, limit: 2000 };
  const walks = Array.from({ length: 1000 }, (): Operation => ({ type: 'keys', range }));
  expect(machine.apply(txn([mark, ...walks]))).toMatchObject({ type: 'failed', code: 'TOO_LARGE' });
});

it('[K9] what changed a key several times, and emptied the store between, is undone', () => {
  const machine = new Machine();
  machine.set('a', '1');
  machine.set('b', '2');
  const set = (key: string, value: string): Operation => ({ type: 'set', key, value, kind: 0 });
  const fails: Operation = { type: 'incr', key: 'text', by: '1' };
  const changes = [set('a', '3'), set('a', '4'), { type: 'flush' } as const, set('b', '5'), set('a', '6')];
  expect(machine.apply(txn([...changes, set('text', 'x'), fails]))).toMatchObject({ type: 'failed' });
  expect([machine.get('a'), machine.get('b'), machine.get('text')]).toEqual(['1', '2', null]);
});

it('[K9] a short transaction cannot make every node keep copies of all the long values that it replaces', () => {
  const machine = new Machine({ historyBytesMax: MIB });
  const keys = Array.from({ length: 34 }, (_, at) => `big:${at}`);
  for (const key of keys) machine.set(key, 'x'.repeat(8 * MIB));
  const deletes = (several: string[]) => txn([mark, { type: 'deleteMany', keys: several }], 'continue');
  expect(machine.apply(deletes(keys))).toMatchObject({ type: 'failed', code: 'TOO_LARGE' });
  expect(machine.keys().length).toBe(keys.length);
  expect(machine.get('mark')).toBeNull();
  expect(machine.apply(deletes(keys.slice(3)))).toMatchObject({ succeeded: true });
  expect(machine.keys().length).toBe(4);
});
