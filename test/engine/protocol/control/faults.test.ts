import { expect, test } from 'vitest';
import {
  diskFaultExplanation,
  type NamedDiskFault,
  namedDiskFault,
} from '../../../../engine/protocol/control/faults.ts';

const SUBJECTS: Record<NamedDiskFault, RegExp> = {
  'next-sync-fails': /of its log fails/,
  'sync-fails': /of its log fails/,
  'write-fails': /of its log fails/,
  'sync-hangs': /disk hangs/,
  'sync-lies': /succeeds without writing/,
  'sync-delay': /slow disk/,
  'disk-full': /full disk/,
  'torn-write': /torn/,
  'bit-flip': /flips a bit/,
  'snapshot-fails': /snapshots fail/,
};

test.each(Object.keys(SUBJECTS) as NamedDiskFault[])('%s explains its own effect and no other', (name) => {
  const text = diskFaultExplanation(namedDiskFault(name));
  const matches = Object.values(SUBJECTS).filter((subject) => subject.test(text));
  expect([...new Set(matches.map(String))]).toEqual([String(SUBJECTS[name])]);
});

test('a custom fault that can miss the log claims no effect on it', () => {
  const fault = namedDiskFault('sync-delay');
  expect(diskFaultExplanation({ ...fault, operations: ['read'] })).toBe('The fault affects only read calls.');
  expect(diskFaultExplanation({ ...fault, pathContains: '.snap' })).toBe(
    'The fault affects only fsync calls on files whose path contains ".snap".',
  );
});
