// The last part of the reducer's step: it gives the measurements their phase, and withholds a passing verdict that the
// state of the nodes no longer supports.
import { isKill } from '../model/action.ts';
import type { ClusterView } from '../model/cluster-view.ts';
import { paceOf } from '../model/cluster-view.ts';
import { type FaultResult, type InjectedFault, outageMsMin } from '../model/fault-result.ts';
import { leaderOf } from '../model/leader.ts';
import { quorumState } from '../model/quorum.ts';

export type Measurements = Omit<FaultResult, 'phase'>;
type View = Pick<ClusterView, 'at' | 'nodes'>;

export function conclude(measured: Measurements, view: View): FaultResult {
  if (measured.endedAt !== null) return { ...measured, phase: 'ended' };
  const faults = measured.faults.map((fault) =>
    isPendingCut(fault, view) ? { ...fault, isPending: true as const } : fault,
  );
  const phase = phaseOf({ ...measured, faults }, view);
  let { availability, loss } = measured.verdict;
  const hasPassed = availability.kind === 'noGap' && !availability.isSlow;
  const isUnmeasured = availability.kind === 'noWrites' && availability.leaderlessMs === undefined;
  const awaitsFailover = phase === 'electing' || isChangingLeader(measured, view);
  // Earlier acknowledgements do not show that writes still succeed.
  if (hasPassed ? awaitsFailover || quorumState(view).obstacle !== null : isUnmeasured && awaitsFailover)
    availability = { kind: 'pending' };
  // A count of 0 from before the loss of the leader does not cover the failover.
  if (phase === 'electing' && loss.kind === 'checked' && loss.lost === 0)
    loss = { kind: 'pending', reason: 'noQuorum' };
  return { ...measured, faults, phase, verdict: { ...measured.verdict, availability, loss } };
}

/** A node sends its status before it executes a power cut, which a frozen node cannot do. */
function isPendingCut({ kind, nodeId, at }: InjectedFault, { nodes }: View): boolean {
  const status = nodes.find(({ process }) => process.nodeId === nodeId)?.status;
  return kind === 'powerCut' && (status?.at ?? at) < at;
}

function phaseOf({ faults, observations }: Measurements, view: View): FaultResult['phase'] {
  const leader = leaderOf(view)?.process.nodeId;
  if (leader === undefined || quorumState(view).withoutMajority.includes(leader)) return 'electing';
  const active = faults.filter(({ endedAt, isPending }) => endedAt === null && !isPending);
  const isEnding = (fault: InjectedFault): boolean =>
    isKill(fault) ||
    fault.kind === 'powerCut' ||
    observations.some((each) => each.kind === 'diskError' && each.nodeId === leader && each.at >= fault.at);
  if (active.some((fault) => fault.nodeId === leader && isEnding(fault))) return 'electing';
  // A disk fault ends when its node exits or its bit is flipped, but the effect remains.
  const hasEffect = view.nodes.some(
    ({ process: { nodeId, state, damage } }) =>
      damage?.isDetected === false ||
      (state === 'crashed' && observations.some((each) => each.nodeId === nodeId)),
  );
  return hasEffect || active.length > 0 ? 'active' : 'recovering';
}

/** Whether a leadership transfer is in progress, or a transfer or election has just happened. */
function isChangingLeader({ observations }: Measurements, view: View): boolean {
  // The wait is limited, because no failover is measured for the first election after all nodes have started.
  const since = view.at - outageMsMin(paceOf(view));
  return (
    Boolean(leaderOf(view)?.status?.raft.leadTransferee) ||
    observations.some(
      ({ kind, at }) => at >= since && (kind === 'leaderElected' || kind === 'leadershipTransfer'),
    )
  );
}
