// Scans whose cursor is a number that nobody remembers.
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Keyspace } from '../../../engine/kv/keyspace.ts';
import { HASH_SEED_DEFAULT, installHashSeed } from '../../../engine/kv/records/key-index.ts';
import { ValueKind } from '../../../engine/protocol/operations/command.ts';
import { encodeProposal } from '../../../engine/protocol/operations/command-codec.ts';
import { property } from '../../support/property.ts';

const KEPT = Array.from({ length: 300 }, (_, at) => `kept:${at}`);
const every = { countMax: 100_000, accepts: () => true };

/** A keyspace and a way to write many keys at once. */
function open() {
  const keyspace = new Keyspace();
  let index = 0;
  const apply = (command: Parameters<typeof encodeProposal>[0]['command']): void => {
    keyspace.apply(++index, 1, encodeProposal({ command, session: null }, 0).data);
  };
  const put = (keys: readonly string[]): void =>
    apply({ type: 'bulkSet', items: keys.map((key) => ({ key, value: '', kind: ValueKind.bytes })) });
  const remove = (keys: readonly string[]): void => apply({ type: 'deleteMany', keys });
  return { keyspace, put, remove };
}

describe('a walk over all keys', () => {
  test('gives what is there all the time, once, whatever comes and goes and however the tables grow and shrink', () => {
    const passing = Array.from({ length: 6000 }, (_, at) => `passing:${at}`);
    property(
      fc.tuple(fc.boolean(), fc.array(fc.integer({ min: 1, max: 60 }), { minLength: 1, maxLength: 20 })),
      ([full, counts]) => {
        const { keyspace, put, remove } = open();
        put(KEPT);
        if (full) put(passing);
        const found: string[] = [];
        let isFull = full;
        let place: number | null = 0;
        for (let page = 0; place !== null; page++) {
          const countMax = counts[page % counts.length] as number;
          const { keys, next } = keyspace.walk({ place, countMax, accepts: (key) => key.startsWith('kept') });
          found.push(...keys);
          place = next;
          if (page % 3 !== 0 || page > 12) continue;
          if (isFull) remove(passing);
          else put(passing);
          isFull = !isFull;
        }
        expect(found.sort()).toEqual([...KEPT].sort());
      },
      { runs: 4 },
    );
  });

  test('ends a page that finds nothing, and goes on behind it', () => {
    const { keyspace, put } = open();
    put(Array.from({ length: 9000 }, (_, at) => String(at)));
    const walk = { countMax: 10, accepts: () => false };
    const { keys, next } = keyspace.walk({ ...walk, place: 0 });
    expect(keys).toEqual([]);
    expect(next).not.toBeNull();
    expect(keyspace.walk({ ...every, place: next ?? 0 }).keys.length).toBeLessThan(6000);
  });

  test('gives every key under any seed', () => {
    for (const seed of [0, 1, 0xffff_ffff]) {
      installHashSeed(seed);
      const { keyspace, put } = open();
      put(KEPT);
      expect(keyspace.walk({ ...every, place: 0 }).keys.sort()).toEqual([...KEPT].sort());
    }
    installHashSeed(HASH_SEED_DEFAULT);
  });
});

test('a scan that chooses keys finds all of them in order, in pages that end before many keys were looked at', () => {
  const { keyspace, put } = open();
  const keys = Array.from({ length: 10_000 }, (_, at) => String(at).padStart(5, '0'));
  put(keys);
  const found: string[] = [];
  const pages: number[] = [];
  let after: string | null = null;
  do {
    const range = { prefix: '', start: '', end: null, after, limit: 3 };
    const { items, next } = keyspace.scan(range, (key) => key.endsWith('777'));
    found.push(...items.map(({ key }) => key));
    pages.push(items.length);
    after = next;
  } while (after !== null);
  expect(found).toEqual(keys.filter((key) => key.endsWith('777')));
  expect(pages).toEqual([3, 3, 3, 1]);
  const none = keyspace.scan({ prefix: '', start: '', end: null, after: null, limit: 3 }, () => false);
  expect(none).toEqual({ items: [], next: '04095' });
});

test('a page for a pattern looks at few keys when they are long', () => {
  const { keyspace, put } = open();
  put(Array.from({ length: 100 }, (_, at) => `${'p'.repeat(60_000)}${at}`));
  let looks = 0;
  const accepts = () => ++looks < 0;
  const range = { prefix: '', start: '', end: null, after: null, limit: 1000 };
  expect(keyspace.scan(range, accepts).next).not.toBeNull();
  expect(keyspace.walk({ place: 0, countMax: 1000, accepts }).next).not.toBeNull();
  expect(looks).toBeLessThan(60);
});

test('a page ends among many keys that have ended and are not removed yet, and the scan goes on', () => {
  const keyspace = new Keyspace();
  const items = Array.from({ length: 10_000 }, (_, at) => ({
    ...{ key: String(10_000 + at), value: '', kind: ValueKind.bytes },
    expiry: at === 9999 ? ({ type: 'none' } as const) : ({ type: 'at', ms: 5 } as const),
  }));
  const commands = [
    { type: 'bulkSetWith', ifAllAbsent: false, items },
    { type: 'delete', key: 'k' },
  ] as const;
  for (const [at, command] of commands.entries())
    keyspace.apply(at + 1, 1, encodeProposal({ command, session: null }, 1 + 9 * at).data);
  const pages: string[][] = [];
  let after: string | null = null;
  do {
    const page = keyspace.scan({ prefix: '', start: '', end: null, after, limit: 10 });
    pages.push(page.items.map(({ key }) => key));
    after = page.next;
  } while (after !== null);
  expect(pages).toEqual([[], [], ['19999']]);
  const range = { prefix: '', start: '', end: null, after: null, limit: 10 };
  const first = keyspace.keys(range);
  const second = keyspace.keys({ ...range, after: first.next });
  expect([first.keys, second.keys]).toEqual([[], []]);
  expect(keyspace.keys({ ...range, after: second.next })).toEqual({ keys: ['19999'], next: null });
});
