// The cache of the Disk tab's reads.
import { expect, it } from 'vitest';
import { LastRead } from '../../../../src/backend/disk/last-read.ts';

it('stops reading unchanged files, and reads again after a change or without a version', async () => {
  const cache = new LastRead<number>();
  let reads = 0;
  const results: number[] = [];
  for (const key of ['a', 'a', 'a', 'a', 'b', null, null, null])
    results.push(await cache.get(key, async () => ++reads));
  expect(results).toEqual([1, 2, 2, 2, 3, 4, 5, 6]);
});
