// Relates a process's wall clock to the monotonic clock that all processes of a machine share.
import type { ClockReading } from '../../protocol/control/control.ts';
import { wallOffsetOf } from '../../replica/driver/wall-offset.ts';

/** The browser's backend includes this file, but has no node processes and never calls it. */
declare const process: { hrtime: { bigint(): bigint } };

export function readClocks(wallTime: () => number): ClockReading {
  const now = (): number => Number(process.hrtime.bigint()) / 1e6;
  return { monotonicMs: now(), wallOffsetMs: wallOffsetOf({ now, wallTime }) };
}
