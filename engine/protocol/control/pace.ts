/** So many times slower can a cluster be made to be watched: beyond it, a node's settings reach their limits. */
export const PACE_MAX = 50;

/** The ids of the delays that make the pace begin so. They are no faults for the user. */
export const PACE_FAULT = 'pace-';
