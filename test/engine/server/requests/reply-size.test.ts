import { expect, test } from 'vitest';
import type { Command, Operation } from '../../../../engine/protocol/operations/command.ts';
import { OwedReplies } from '../../../../engine/server/requests/pending-replies.ts';
import { replyBytesOf, valueBytesWritten } from '../../../../engine/server/requests/reply-size.ts';
import { Machine } from '../../kv/machine.ts';

const APPEND: Operation = { type: 'append', key: 'long', value: 'x' };
const COPY: Operation = { type: 'copy', from: 'long', to: 'k', replace: false };
const ALL = {
  type: 'txn',
  compare: [],
  success: [APPEND, APPEND, COPY],
  failure: [],
  onFailure: 'abort',
} as const;

test.each<[string, Command, number]>([
  ['APPEND', APPEND, 5001],
  ['SETRANGE', { type: 'setrange', key: 'k', offset: 7000, value: 'xx' }, 7002],
  ['COPY', COPY, 5000],
  ['one after the other', ALL, 5002],
  ['INCR', { type: 'incr', key: 'k', by: '1' }, 0],
])('the longest value that a write may leave behind is known beforehand: %s', (_, command, bytes) => {
  const machine = new Machine();
  machine.set('long', 'x'.repeat(5000));
  expect(valueBytesWritten(machine.keyspace, command, 0)).toBe(bytes);
});

test('to copy a long value counts as a reply of its size, so that a pipeline of appends takes turns with others', () => {
  const machine = new Machine();
  const counted = () => [APPEND, COPY].map((command) => replyBytesOf(machine.keyspace, command, 0));
  machine.set('long', 'x'.repeat(5000));
  expect(counted()).toEqual([0, 0]);
  machine.set('long', 'x'.repeat(50_000));
  expect(counted()).toEqual([50_001, 50_000]);
});

test.each<Command>([
  { type: 'persist', key: 'long' },
  { type: 'incr', key: 'long', by: '1' },
  { ...ALL, success: [], compare: [{ type: 'value', key: 'long', relation: '=', value: null }] },
])('so does $type, which reads all of it', (command) => {
  const machine = new Machine();
  machine.set('long', 'x'.repeat(50_000));
  expect(replyBytesOf(machine.keyspace, command, 0)).toBe(50_000);
});

test('a long value that was written counts until everything is answered', () => {
  const owed = new OwedReplies<number>({ isFull: false }, 1000, (bytes, written) => Math.max(bytes, written));
  owed.asked();
  owed.wrote(5000);
  owed.asked();
  owed.addRead(1);
  expect([owed.writtenBytes, owed.isOver]).toEqual([5000, true]);
  owed.answered();
  owed.answered();
  expect([owed.writtenBytes, owed.isOver]).toEqual([0, false]);
});
