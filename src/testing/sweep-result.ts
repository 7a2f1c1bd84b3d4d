// Reads from the journal of a run what its fault has struck.
import type { Attempts } from '../../engine/faults/sweep/attempts.ts';
import { latePlaces } from '../../engine/faults/sweep/late-places.ts';
import type { SweepTarget } from '../../engine/protocol/control/sweep.ts';
import type { SweepRun } from './every-kill-point-types.ts';

/** Why a run did not test its target, or why it was not made. */
export type MissReason = 'absent' | 'noLaterWrite' | 'notExecuted' | 'limit';

/** Returns null if the run has struck its target, and has executed it if it is a late request. */
export function missOf(run: Attempts, { point, place = 1 }: SweepTarget): MissReason | null {
  if (run.struck === undefined) return 'absent';
  if (point !== 'late-request' || run.struck.changed !== undefined) return null;
  return latePlaces(run).length < place && !run.isStruckAbandoned ? 'noLaterWrite' : 'notExecuted';
}

/** Returns null if the fault has struck no write. */
export function struckRunOf(run: Attempts, target: SweepTarget): SweepRun | null {
  if (run.struck === undefined) return null;
  const place = run.struck.changed === undefined ? undefined : latePlaces(run)[(target.place ?? 1) - 1];
  const late = target.point === 'late-request' && place !== undefined && { overtakenBy: place.text };
  return { ...target, text: run.struck.text, ...late };
}
