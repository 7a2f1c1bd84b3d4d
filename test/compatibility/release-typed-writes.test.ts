// The console writes in a recording of an earlier release keep every field.
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import type { TypedWrite } from '../../src/analysis/model/typed-write.ts';
import { readTape } from '../../src/analysis/recording/reader.ts';
import { Playback } from '../../src/playback/playback.ts';
import { findFixtures, readExpected } from './fixture-files.ts';
import { replayTypedWrites, TYPED_WRITES_RECORDING } from './typed-writes.ts';
import { parseJsonLines } from './user-files.ts';

const recordings = findFixtures(`${TYPED_WRITES_RECORDING}.tape.jsonl.br`);

describe.each(recordings)('the typed writes of $release', ({ release, name, path }) => {
  const text = brotliDecompressSync(readFileSync(path)).toString();
  const { writes } = readExpected<{ writes: TypedWrite[] }>(release, name);

  test('include every kind of attempt, fate and outcome', () => {
    const attempts = writes.flatMap((write) => write.attempts);
    expect(attempts.map((attempt) => (attempt.type === 'accepted' ? attempt.fate : attempt.type))).toEqual(
      expect.arrayContaining(['committed', 'replaced', 'rejected']),
    );
    expect(writes.map(({ outcome }) => outcome?.type)).toEqual(
      expect.arrayContaining(['acknowledged', 'failed', 'unknown']),
    );
  });

  test('are read with every recorded update', () => {
    const recorded = parseJsonLines(text).flatMap(({ typedWrite }) => typedWrite ?? []);
    const { items } = new Playback(readTape(text));
    expect(recorded.length).toBeGreaterThan(writes.length);
    expect(items.map(({ item }) => item).filter(({ type }) => type === 'typedWrite')).toMatchObject(recorded);
  });

  test('are replayed as in that release', () => {
    expect(replayTypedWrites(new Playback(readTape(text)))).toMatchObject(writes);
  });
});
