import { expect, it } from 'vitest';
import {
  MARK_CASES,
  matchCase,
  RUN_CASES,
  SNAPSHOT_CASES,
  SUSPECT_CASES,
} from '../../../engine/storage/log/recovery-cases.ts';

it.each(Object.entries({ RUN_CASES, SUSPECT_CASES, MARK_CASES, SNAPSHOT_CASES }))(
  'every combination of facts matches exactly one row of %s, and every row is reachable',
  (_, table) => {
    const names = [...new Set(Object.values(table).flatMap(Object.keys))];
    const matched = Array.from({ length: 2 ** names.length }, (_, bits) =>
      matchCase(table, Object.fromEntries(names.map((name, at) => [name, ((bits >> at) & 1) === 1]))),
    );
    expect(new Set(matched)).toEqual(new Set(Object.keys(table)));
  },
);

it('rejects a table with a gap or an overlap', () => {
  const table = { first: { a: true }, second: { b: true } };
  expect(() => matchCase(table, { a: false, b: false })).toThrow('[]');
  expect(() => matchCase(table, { a: true, b: true })).toThrow('[first, second]');
});
