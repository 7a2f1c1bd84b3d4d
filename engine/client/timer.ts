// setTimeout fires at once for times that do not fit 32 bits.
const TIMER_MS_MAX = 2 ** 31 - 1;

/** Calls setTimeout with the delay capped at 24.8 days. The callback must check whether its deadline has passed. */
export function startTimer(callback: () => void, ms: number): NodeJS.Timeout {
  return setTimeout(callback, Math.min(TIMER_MS_MAX, Math.ceil(ms)));
}
