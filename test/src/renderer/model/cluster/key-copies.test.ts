import { expect, test } from 'vitest';
import { CopyComparison } from '../../../../../src/renderer/model/cluster/key-copies.ts';

/** A node's applied index, and the key's revision on it. Null if the key is absent. */
type Reply = [index: number, revision: number | null];

/** Returns the stale nodes of the last round. The rounds are one grace period apart. */
function staleNodes(...rounds: Reply[][]): number[] {
  const comparison = new CopyComparison();
  const results = rounds.map((replies, round) => {
    const copies = replies.map(([index, revision], at) => ({
      nodeId: at + 1,
      index,
      record:
        revision === null ? null : { bytes: 'x', isJson: false, valueBytes: 1, revision, expiresAt: null },
    }));
    return comparison.compare({ key: 'color', copies }, round * 500, 500);
  });
  return results.at(-1)?.copies.flatMap(({ nodeId, isStale }) => (isStale ? [nodeId] : [])) ?? [];
}

// biome-ignore format: one case per line
test.each<[string, Reply[], number[]]>([
  ['an overwritten value', [[9, 8], [7, 5]], [2]],
  ['a key that the node has not received', [[9, 8], [7, null]], [2]],
  ['a deleted value', [[9, null], [7, 5]], [2]],
  ['the same value on a lagging node', [[9, 5], [7, 5]], []],
])('compares %s', (_name, replies, stale) => {
  expect(staleNodes(replies)).toEqual([]);
  expect(staleNodes(replies, replies)).toEqual(stale);
});

// biome-ignore format: one round per array
test('does not mark a follower that trails a frequently written key', () => {
  expect(staleNodes([[9, 9], [8, 8]], [[20, 20], [19, 19]])).toEqual([]);
});

// biome-ignore format: one round per array
test('keeps the mark while only the stale node replies', () => {
  expect(staleNodes([[7, 5], [9, 8]], [[7, 5]], [[7, 5]], [[7, 5]])).toEqual([1]);
});
