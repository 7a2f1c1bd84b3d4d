// Bounds the observations of an incident.
import { type FaultObservation, OBSERVATIONS_MAX } from '../model/fault-result.ts';

/** Drops one observation if there are too many: preferably the oldest that was repeated, and never a recent election. */
export function trimObservations(all: FaultObservation[]): FaultObservation[] {
  if (all.length <= OBSERVATIONS_MAX) return all;
  const elections: FaultObservation[] = all
    .filter(({ kind }) => kind === 'leaderElected')
    .slice(-OBSERVATIONS_MAX / 2);
  const others = all.filter((each) => !elections.includes(each));
  const repeated = others.find(
    (each) => each !== all.findLast(({ kind, nodeId }) => kind === each.kind && nodeId === each.nodeId),
  );
  return all.filter((each) => each !== (repeated ?? others[0]));
}
