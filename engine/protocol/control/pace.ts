/** The maximum slowdown factor. A larger one would exceed the limits of a node's settings. */
export const PACE_MAX = 50;

/** The ID prefix of the delays that implement the slowdown. They are not shown as faults. */
export const PACE_FAULT = 'pace-';

/** A message between two cities takes about this long. */
const MESSAGE_MS = 20;

/** Returns the delay that a slowed cluster adds to each message between its nodes. */
export function messageDelayMs(pace = 1): number {
  return pace === 1 ? 0 : MESSAGE_MS * pace;
}
