// @vitest-environment node
// Replays the built-in recording of a partition, which has no incident and begins before the first statuses.
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { readTape } from '../../../../../src/analysis/recording/reader.ts';
import { OutlineBuilder } from '../../../../../src/analysis/timeline/outline.ts';
import { Playback } from '../../../../../src/playback/playback.ts';
import { replayStripOf } from '../../../../../src/renderer/features/results/strip-content.ts';

const file = readFileSync('src/renderer/public/recordings/cut-off.tape.jsonl.gz');
const playback = new Playback(readTape(gunzipSync(file).toString()));
const wins = playback.items.filter(({ item }) => item.event?.event.type === 'leaderElected');

test('no node is still starting when it votes', () => {
  const builder = OutlineBuilder.from(playback.viewAt(Number.NEGATIVE_INFINITY));
  for (const { item, at } of playback.items) if (at <= wins[0].at) builder.add(item, at);
  const roles = new Map(builder.outline().spans.map(({ nodeId, role }) => [nodeId, role]));
  expect([...roles.values()].sort()).toEqual(['follower', 'follower', 'leader']);
});

test('the headline names the new leader during the partition', () => {
  const at = wins[1].at + 500;
  const [before, after] = wins.map(({ item }) => item.event.nodeId);
  expect(replayStripOf(playback.viewAt(at), at).headline).toBe(
    `n${after} took over from n${before}. Partitioned: n${before} isolated.`,
  );
});
