import type { TapeCursor } from '../store/tape-cursor.ts';

/** Stops the past, lets it go on, or stops the present. */
export function togglePlay(tape: TapeCursor): void {
  const { at, plays, speed, recording } = tape.store.getState();
  const { from, to } = tape.edges();
  if (at === null) void tape.goTo(to);
  else if (plays) tape.pause();
  // A recording that is over begins again.
  else if (recording !== null && at >= to) void tape.goTo(from).then(() => tape.play(speed));
  else tape.play(speed);
}
