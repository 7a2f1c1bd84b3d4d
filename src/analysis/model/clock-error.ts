/** On Windows, the clocks of two processes differ by up to one tick of the system clock. */
export const CLOCK_ERROR_MS_MAX = 16;
