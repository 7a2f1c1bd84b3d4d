// Reads the console writes of a recording, for both the generator and the tests.
import type { TypedWrite } from '../../src/analysis/model/typed-write.ts';
import type { Playback } from '../../src/playback/playback.ts';

export const TYPED_WRITES_RECORDING = 'recording-typed-writes';

/** Returns the last state of each write that the replay shows, including writes that later ones evict from the view. */
export function replayTypedWrites(playback: Playback): TypedWrite[] {
  const writes = new Map<number, TypedWrite>();
  for (const { at, item } of playback.items) {
    if (item.type !== 'typedWrite') continue;
    for (const write of playback.viewAt(at).writes ?? []) writes.set(write.id, write);
  }
  return [...writes.values()];
}
