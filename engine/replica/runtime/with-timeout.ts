// Waits for work that may never end, such as a write to a disk that hangs.
import type { Clock } from '../../platform/clock.ts';

/** Resolves to false when the work has not ended after `limitMs`. Rejects when the work does before that. */
export async function inTime(
  work: Promise<unknown>,
  limitMs: number,
  timers: Pick<Clock, 'after'>,
): Promise<boolean> {
  let cancel = (): void => {};
  const late = new Promise<boolean>((resolve) => {
    cancel = timers.after(limitMs, () => resolve(false));
  });
  const done = work.then(() => true);
  return Promise.race([done, late]).finally(cancel);
}
