// The recordings that come along can be read to their end, and no promise of Raft is broken on them.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { judgeTape } from '../../../../src/checkers/recording/check-recording.ts';
import { Playback } from '../../../../src/playback/playback.ts';
import { SHIPPED } from '../../../../src/renderer/transport/shipped-recordings.ts';

const FOLDER = join(import.meta.dirname, '../../../../src/renderer/public/recordings');

test.each(SHIPPED)('$title', ({ name, title }) => {
  const packed = readFileSync(join(FOLDER, `${name}.tape.jsonl.gz`));
  expect(packed.length).toBeLessThan(200_000);
  const tape = readTape(gunzipSync(packed).toString());
  expect(tape.header.title).toBe(title);
  expect(judgeTape(tape)).toMatchObject({ verdict: 'ok', findings: [], dropped: 0 });
  const playback = new Playback(tape);
  const { nodes } = playback.viewAt(playback.to);
  expect(nodes.map(({ status }) => status?.raft.role).sort()).toEqual(['follower', 'follower', 'leader']);
});
