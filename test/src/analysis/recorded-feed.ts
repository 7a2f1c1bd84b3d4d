// What a real cluster told of itself while something was done to it, as the window's feed holds it. Recorded by the
// panel; statuses are left out.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { FeedItem } from '../../../src/analysis/model/cluster-view.ts';
import { readTape } from '../../../src/analysis/recording/reader.ts';
import { Playback } from '../../../src/playback/playback.ts';

export function recordedFeed(name: string): readonly FeedItem[] {
  const text = readFileSync(join(import.meta.dirname, 'fixtures', `${name}.jsonl`), 'utf8');
  const playback = new Playback(readTape(text));
  return playback.viewAt(playback.to).feed;
}
