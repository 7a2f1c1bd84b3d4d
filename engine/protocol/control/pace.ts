/** The maximum slowdown factor. A larger one would exceed the limits of a node's settings. */
export const PACE_MAX = 50;

/** The ID prefix of the delays that implement the slowdown. They are not shown as faults. */
export const PACE_FAULT = 'pace-';
