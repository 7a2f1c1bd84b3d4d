// The requests in a recording of an earlier release keep every field.
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { TapeIndex } from '../../src/playback/recording-index.ts';
import { findFixtures } from './fixture-files.ts';
import { parseJsonLines } from './user-files.ts';

test.each(['requests', 'named-clients'].flatMap((name) => findFixtures(`recording-${name}.tape.jsonl.br`)))(
  'the requests in $name of $release are read as they were recorded',
  ({ path }) => {
    const text = brotliDecompressSync(readFileSync(path)).toString();
    const versions = parseJsonLines(text).flatMap(
      ({ clientRequests, namedRequest }) => clientRequests?.requests ?? namedRequest?.request ?? [],
    );
    // A later line replaces the request with the same ID.
    const recorded = [...new Map(versions.map((request) => [request.id, request])).values()];
    const index = new TapeIndex();
    for (const row of text.trim().split('\n')) index.add(row);
    expect(recorded.map(({ command }) => command)).toEqual(expect.arrayContaining(['set', 'get']));
    expect(index.requests.list().requests).toMatchObject(recorded);
  },
);
