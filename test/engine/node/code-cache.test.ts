import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { CACHE_FILES_MAX, cacheDirectory, loadBundle } from '../../../engine/node/disk/code-cache.ts';

const NOBODY = 65_534;

let root: string;
let directory: string;

// V8 ignores cached data for a script that it still has in memory.
beforeAll(() => setFlagsFromString('--no-compilation-cache'));
afterAll(() => setFlagsFromString('--compilation-cache'));
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'quorumlab-code-cache-'));
  directory = join(root, 'cache', 'code');
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

function load(word = 'old', name = 'bundle.cjs') {
  const path = join(root, name);
  writeFileSync(path, `exports.word = (() => require('node:path').basename('/${word}'))();`);
  return loadBundle(path, directory);
}

async function savedFile() {
  await load().saveCache();
  return join(directory, readdirSync(directory)[0]);
}

const compiled = (word = 'old') => ({ exports: { word }, isCached: false });
const cached = { exports: { word: 'old' }, isCached: true };

it('uses the cache after it has been saved', async () => {
  expect(load()).toMatchObject(compiled());
  await savedFile();
  expect(load()).toMatchObject(cached);
});

it('saves only after the delays that the file has not reached', async () => {
  const timers = vi.spyOn(globalThis, 'setTimeout');
  const delaysOf = (bundle) => {
    timers.mockClear();
    for (const _ of [1, 2]) bundle.saveCacheAfter([3_600_000, 7_200_000]);
    for (const { value } of timers.mock.results) clearTimeout(value);
    return timers.mock.calls.map(([, delayMs]) => delayMs);
  };
  try {
    expect(delaysOf(load())).toEqual([3_600_000, 7_200_000]);
    await load().saveCache(3_600_000);
    expect(delaysOf(load())).toEqual([7_200_000]);
    await load().saveCache(7_200_000);
    expect(delaysOf(load())).toEqual([]);
  } finally {
    timers.mockRestore();
  }
});

it('does not use the cache of another source of the same length, even under its name', async () => {
  const stale = await savedFile();
  expect(load('new')).toMatchObject(compiled('new'));
  await load('new').saveCache();
  for (const name of readdirSync(directory)) writeFileSync(join(directory, name), readFileSync(stale));
  expect(load('new')).toMatchObject(compiled('new'));
});

it('does not use the cache of a copy at another path, which stack traces would name', async () => {
  await savedFile();
  expect(load('old', 'copy.cjs')).toMatchObject(compiled());
});

it('ignores a truncated or damaged file, and replaces it', async () => {
  const file = await savedFile();
  const intact = readFileSync(file);
  for (const at of [0, 3, 4, 20, intact.length >> 1, intact.length - 1]) {
    for (const content of [
      intact.subarray(0, at),
      intact.map((byte, index) => (index === at ? byte ^ 1 : byte)),
    ]) {
      writeFileSync(file, content);
      expect(load()).toMatchObject(compiled());
    }
  }
  await load().saveCache();
  expect(load()).toMatchObject(cached);
});

it('ignores a file that other users can write', async () => {
  chmodSync(await savedFile(), 0o666);
  expect(load()).toMatchObject(compiled());
});

it('leaves one valid file after concurrent writers', async () => {
  await Promise.all([load(), load(), load()].map((bundle) => bundle.saveCache()));
  expect(readdirSync(directory)).toHaveLength(1);
  expect(load()).toMatchObject(cached);
});

it('runs without a cache if the directory cannot be created', async () => {
  writeFileSync(join(root, 'cache'), '');
  await load().saveCache();
  expect(load()).toMatchObject(compiled());
});

it('runs without a cache if the directory is read-only', async () => {
  directory = join(root, 'read-only');
  mkdirSync(directory, { mode: 0o500 });
  // Permissions do not restrict root.
  const isRoot = process.geteuid?.() === 0;
  chmodSync(root, 0o755);
  const bundle = load();
  if (isRoot) process.seteuid(NOBODY);
  try {
    await bundle.saveCache();
  } finally {
    if (isRoot) process.seteuid(0);
  }
  expect(readdirSync(directory)).toEqual([]);
  expect(load()).toMatchObject(compiled());
});

it('deletes the oldest cache files and abandoned temporary files, and nothing else', async () => {
  mkdirSync(directory, { recursive: true });
  const others = Array.from(
    { length: CACHE_FILES_MAX },
    (_, index) => `00000000-${10_000_000 + index}.v8cache`,
  );
  for (const [seconds, name] of ['notes.txt', `${others[0]}.abc.tmp`, ...others].entries()) {
    writeFileSync(join(directory, name), '');
    utimesSync(join(directory, name), seconds, seconds);
  }
  await load().saveCache();
  expect(readdirSync(directory)).toEqual(expect.arrayContaining(['notes.txt', ...others.slice(1)]));
  expect(readdirSync(directory)).toHaveLength(CACHE_FILES_MAX + 1);
  expect(load()).toMatchObject(cached);
});

it('has no directory if the cache is off or the path is relative', () => {
  expect(cacheDirectory({ XDG_CACHE_HOME: root })).toBe(join(root, 'quorumlab', 'code-cache'));
  expect(cacheDirectory({ XDG_CACHE_HOME: root, QUORUMLAB_CODE_CACHE: 'off' })).toBeNull();
  expect(cacheDirectory({ XDG_CACHE_HOME: 'cache' })).toBeNull();
});
