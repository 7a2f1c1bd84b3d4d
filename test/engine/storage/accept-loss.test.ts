// Which losses an operator may accept, by the membership that survives them. [M11]
import { expect, test } from 'vitest';
import { survivingMembership } from '../../../engine/storage/repair/accept-loss.ts';
import {
  compareNewestFirst,
  pointOfName,
  snapshotName,
} from '../../../engine/storage/snapshots/snapshot-format.ts';

const of = (voters, learners = [], votersOutgoing = []) => ({ voters, learners, votersOutgoing });

test.each([
  ['a cluster of one', [1], null, of([1]), 'sole'],
  ['a cluster that was reduced to one', [1, 2, 3], of([1]), of([1]), 'sole'],
  ['unchanged founders', [1, 2, 3], null, of([1, 2, 3]), 'kept'],
  ['a voter with a learner', [1], of([1], [2]), of([1], [2]), 'kept'],
  ['a recovered node that lost its growth', [1], of([1]), of([1, 2, 3]), 'lost'],
  ['a founder that lost its growth', [1], null, of([1, 2, 3]), 'lost'],
  ['a lost removal', [1, 2], null, of([1]), 'lost'],
  ['half of a promotion', [1], of([1, 2], [], [1]), of([1, 2]), 'lost'],
  ['a node that lost its addition', [], null, of([1, 2]), 'lost'],
  ['a directory without a record', [1, 2, 3], null, undefined, 'unknown'],
])('[M11] %s', (_, founders, configuration, members, expected) => {
  expect(survivingMembership({ configuration }, { nodeId: 1, founders, members })).toBe(expected);
});

test('[W15] snapshot names keep their order beyond 12 digits', () => {
  const indexes = [10_000_000_000_000, 9_999_999_999_999, 999_999_999_999, 5];
  const names = indexes.map((lastIncludedIndex) => snapshotName({ lastIncludedIndex, lastIncludedTerm: 1 }));
  expect(
    names
      .toSorted()
      .sort(compareNewestFirst)
      .map((name) => pointOfName(name).index),
  ).toEqual(indexes);
});
