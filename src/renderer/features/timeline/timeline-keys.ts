// The keys of the timeline. They work while it has the focus; anywhere else letters are for the console.
import type { KeyboardEvent } from 'react';
import type { OutlineMark } from '../../../analysis/timeline/outline.ts';
import { togglePlay } from '../../actions/toggle-play.ts';
import { zoomed } from '../../model/playback/time-range.ts';
import type { TapeCursor } from '../../store/tape-cursor.ts';

/** True when the key meant something. `isSlider`: the strips themselves have the focus, and no button. */
export function onTimelineKey(
  { key, shiftKey }: Pick<KeyboardEvent, 'key' | 'shiftKey'>,
  { tape, isSlider, fits }: { tape: TapeCursor; isSlider: boolean; fits: (mark: OutlineMark) => boolean },
): boolean {
  if (key === ',' || key === '.') {
    tape.step(key === '.' ? 1 : -1, fits);
    return true;
  }
  if (!isSlider) return false;
  const { at, range, recording } = tape.store.getState();
  const edges = tape.edges();
  const stopAt = (moment: number) => {
    tape.pause();
    void tape.goTo(moment);
  };
  const go = (byMs: number) => stopAt((at ?? edges.to) + byMs);
  const stepMs = range.spanMs / (shiftKey ? 20 : 200);
  const keys: Record<string, () => void> = {
    ' ': () => togglePlay(tape),
    ArrowLeft: () => go(-stepMs),
    ArrowDown: () => go(-stepMs),
    ArrowRight: () => go(stepMs),
    ArrowUp: () => go(stepMs),
    PageUp: () => go(range.spanMs / 5),
    PageDown: () => go(-range.spanMs / 5),
    Home: () => stopAt(edges.from),
    End: () => (recording === null ? tape.live() : stopAt(edges.to)),
    '+': () => tape.showRange(zoomed(range, 0.5, 0.5, edges)),
    '-': () => tape.showRange(zoomed(range, 2, 0.5, edges)),
  };
  const does = Object.hasOwn(keys, key) ? keys[key] : undefined;
  does?.();
  return does !== undefined;
}
