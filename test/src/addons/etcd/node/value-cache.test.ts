import { expect, test } from 'vitest';
import { ValueCache } from '../../../../../src/addons/etcd/node/value-cache.ts';

test('only changed and evicted values are downloaded again', async () => {
  const cache = new ValueCache();
  async function downloads(revisions: Record<string, string>, value = 'v'): Promise<string[]> {
    const keys = Object.entries(revisions).map(([key, revision]) => ({ key, mod_revision: revision }));
    let downloaded: string[] = [];
    const entries = await cache.resolve(keys, async (missing) => {
      downloaded = missing.map(({ key }) => key);
      return missing.map((entry) => ({ ...entry, value }));
    });
    expect(entries).toEqual(keys.map((entry) => ({ ...entry, value })));
    return downloaded;
  }
  expect(await downloads({ a: '1', b: '2' })).toEqual(['a', 'b']);
  expect(await downloads({ a: '3', b: '2' })).toEqual(['a']);
  for (const key of ['c', 'd']) await downloads({ [key]: '4' }, 'x'.repeat(9_000_000));
  expect(await downloads({ b: '2' })).toEqual(['b']);
});
