// Derives the phase of an incident, and the elections, outages and failovers that belong to it.
import { type ClusterView, outagesOf } from './cluster-view.ts';
import {
  type FaultObservation,
  type FaultResult,
  type IncidentCourse,
  OBSERVATIONS_MAX,
} from './fault-result.ts';
import { leaderOf } from './leader.ts';
import { quorumState } from './quorum.ts';

type Observed = Omit<FaultResult, keyof IncidentCourse>;
type View = Pick<ClusterView, 'nodes' | 'failovers' | 'outages'>;

/** Completes a result as the backend publishes it, or as it is read from a recording that lacks the course. */
export function withCourse(result: Observed | FaultResult, view: View): FaultResult {
  if ('phase' in result) return result;
  const isDuring = (end: number | null): boolean => end === null || end >= result.startedAt;
  return {
    ...result,
    phase: phaseOf(result, view),
    elections: result.observations
      .filter((each) => each.kind === 'leaderElected')
      .map(({ term, nodeId, at }) => ({ term, winner: nodeId, at })),
    outages: outagesOf(view).filter(({ to }) => isDuring(to)),
    failoverIds: view.failovers.filter((gap) => isDuring(gap.firstAcknowledgedAt)).map(({ id }) => id),
  };
}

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

function phaseOf({ endedAt, faults, observations }: Observed, view: View): IncidentCourse['phase'] {
  if (endedAt !== null) return 'ended';
  const leader = leaderOf(view)?.process.nodeId;
  if (leader === undefined || quorumState(view).withoutMajority.includes(leader)) return 'electing';
  // A disk fault ends when its node exits or its bit is flipped, but the effect remains.
  const hasEffect = view.nodes.some(
    ({ process: { nodeId, state, damage } }) =>
      damage?.isDetected === false ||
      (state === 'crashed' && observations.some((each) => each.nodeId === nodeId)),
  );
  return hasEffect || faults.some((fault) => fault.endedAt === null) ? 'active' : 'recovering';
}
