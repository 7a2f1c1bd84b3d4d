// The list of keys over a store in memory: every key once, in order, whatever is written between the pages.
import { afterEach, expect, test, vi } from 'vitest';
import { KeyList, type ListKeys } from '../../../../../src/renderer/features/keys/key-list.ts';
import type { KeyRow } from '../../../../../src/shared/key-view.ts';

afterEach(() => void vi.useRealTimers());

class Store {
  readonly keys = new Set<string>();
  /** Keys that a page looks at, as a node does for a pattern. */
  walkedMax = Number.POSITIVE_INFINITY;

  put(from: number, to: number): void {
    for (let at = from; at < to; at++) this.keys.add(String(at).padStart(7, '0'));
  }

  readonly list: ListKeys = async ({ filter, after, limit }) => {
    const behind = [...this.keys].filter((key) => after === null || key > after).sort();
    const rows: KeyRow[] = [];
    for (const [at, key] of behind.entries()) {
      if (rows.length >= limit || at >= this.walkedMax) return { rows, next: behind[at - 1] ?? null };
      if (key.endsWith(filter)) rows.push({ key, preview: '', valueBytes: 0, revision: 1, expiresAt: null });
    }
    return { rows, next: null };
  };
}

function open(store: Store, filter = ''): KeyList {
  const list = new KeyList(filter, store.list);
  list.subscribe(() => {});
  return list;
}

const keysOf = (list: KeyList) => list.rows.map(({ key }) => key);

test('loads page after page, and every key once', async () => {
  const store = new Store();
  store.put(0, 1200);
  const list = open(store);
  while (list.hasMore) await list.more();
  expect(keysOf(list)).toEqual([...store.keys]);
});

test('a pattern that fits few keys goes on until there are enough or none', async () => {
  const store = new Store();
  store.walkedMax = 100;
  store.put(0, 3000);
  const list = open(store, '999');
  await list.more();
  expect(keysOf(list)).toEqual(['0000999', '0001999', '0002999']);
  expect(list.hasMore).toBe(false);
});

test('what is in sight is read again: keys come, go, and follow behind the last one', async () => {
  const store = new Store();
  store.put(100, 110);
  const list = open(store);
  await list.more();
  store.keys.delete('0000105');
  store.put(50, 52);
  await list.refresh(0, 30);
  expect(keysOf(list)).toEqual([...store.keys].sort());
  store.put(200, 900);
  await list.refresh(0, 30);
  expect(list.hasMore).toBe(true);
  while (list.hasMore) await list.more();
  expect(keysOf(list)).toEqual([...store.keys].sort());
});

test('when all in sight was deleted, the list begins anew with the keys that are left', async () => {
  const store = new Store();
  store.put(0, 3000);
  const list = open(store);
  while (list.rows.length < 2000) await list.more();
  store.keys.clear();
  store.put(0, 700);
  const underWay = list.more();
  await list.refresh(1500, 40);
  await underWay;
  expect(keysOf(list)).toEqual([...store.keys].slice(0, 500));
  while (list.hasMore) await list.more();
  expect(keysOf(list)).toEqual([...store.keys]);
});

test('with a pattern that fits few keys, those in sight are read again however far apart they are', async () => {
  const store = new Store();
  store.walkedMax = 100;
  store.put(0, 3000);
  const list = open(store, '999');
  await list.more();
  store.keys.delete('0001999');
  store.put(3000, 4000);
  await list.refresh(0, 30);
  expect(keysOf(list)).toEqual(['0000999', '0002999', '0003999']);
  expect(list.hasMore).toBe(false);
});

test('what takes long to read again is not read again at once', async () => {
  vi.useFakeTimers();
  const store = new Store();
  store.put(0, 10);
  let asked = 0;
  const list = new KeyList('', async (page) => {
    asked += 1;
    vi.advanceTimersByTime(1000);
    return await store.list(page);
  });
  list.subscribe(() => {});
  await list.more();
  void list.refresh(0, 5);
  void list.refresh(0, 5);
  await vi.advanceTimersByTimeAsync(3999);
  expect(asked).toBe(2);
  await vi.advanceTimersByTimeAsync(1);
  expect(asked).toBe(3);
});

test('after a read that failed, however long that took, the next one is made at once', async () => {
  vi.useFakeTimers();
  const store = new Store();
  store.put(0, 10);
  let isBroken = false;
  const list = new KeyList('', async (page) => {
    if (!isBroken) return await store.list(page);
    vi.advanceTimersByTime(3000);
    throw new Error('no leader');
  });
  list.subscribe(() => {});
  await list.more();
  isBroken = true;
  void list.refresh(0, 20);
  await vi.advanceTimersByTimeAsync(0);
  expect(list.trouble).toBe('no leader');
  isBroken = false;
  store.put(10, 12);
  void list.refresh(0, 20);
  await vi.advanceTimersByTimeAsync(0);
  expect([list.trouble, list.rows.length]).toEqual([null, 12]);
});

test('steps from a key that has gone to its neighbours', async () => {
  const store = new Store();
  store.put(1, 4);
  const list = open(store);
  await list.more();
  expect(list.step('0000002', 1)?.row.key).toBe('0000003');
  expect(list.step('0000002', -1)?.row.key).toBe('0000001');
  expect(list.step('00000015', -1)?.row.key).toBe('0000001');
  expect(list.step('0000003', 1)).toBeNull();
  expect(list.step(null, 1)?.at).toBe(0);
});

test('a host that does not answer is told, and asked again', async () => {
  let isBroken = true;
  const store = new Store();
  store.put(0, 3);
  const list = new KeyList('', (asked) =>
    isBroken ? Promise.reject(new Error('no leader')) : store.list(asked),
  );
  list.subscribe(() => {});
  await list.more();
  expect(list.trouble).toBe('no leader');
  isBroken = false;
  await list.more();
  expect([list.trouble, list.rows.length]).toEqual([null, 3]);
});

test('of many wishes to read again the last one counts, also when it came while another was under way', async () => {
  const store = new Store();
  store.put(0, 40);
  const list = open(store);
  await list.more();
  const first = list.refresh(0, 10);
  store.keys.clear();
  store.put(90, 92);
  void list.refresh(20, 10);
  void list.refresh(0, 50);
  await first;
  expect(keysOf(list)).toEqual([...store.keys]);
});

test('a large group is one row until it shrinks', async () => {
  const store = new Store();
  for (const key of ['color', 'user:1', 'user:2']) store.keys.add(key);
  for (let at = 0; at < 1000; at++) store.keys.add(`load:${at}`);
  const list = open(store);
  await list.more();
  await list.refresh(0, 10);
  expect(list.rows.map(({ key, prefix }) => prefix ?? key)).toEqual(['color', 'load:', 'user:1', 'user:2']);
  for (let at = 1; at < 1000; at++) store.keys.delete(`load:${at}`);
  await list.refresh(0, 10);
  expect(keysOf(list)).toEqual(['color', 'load:0', 'user:1', 'user:2']);
});
