// @vitest-environment node
// The past is read once, however long somebody looks at it.
import { expect, test } from 'vitest';
import { ChunkCache } from '../../../../src/renderer/store/chunk-cache.ts';

const TEXT =
  '{"tape":1,"nodes":["1"],"startedAt":1000}\n{"t":0,"n":"1","term":1}\n{"t":500,"n":"1","term":2}';

test('what is still being written is read once, also where more is wanted than there is', async () => {
  let now = 2000;
  let reads = 0;
  const source = {
    outline: () => Promise.reject(new Error('not asked for')),
    chunk: async () => {
      reads += 1;
      now += 10;
      return { from: 1000, to: null, text: TEXT };
    },
  };
  const cache = new ChunkCache(source, () => now);
  expect(await cache.items(1000, 4000)).toHaveLength(2);
  expect(reads).toBe(1);
  // What has come since then is read too.
  now = 3000;
  await cache.items(1000, 4000);
  expect(reads).toBe(2);
});
