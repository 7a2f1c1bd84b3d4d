// Derives where the recorded incident stands in a view. The recorded incident follows the nodes' reports by some
// milliseconds, which a slow replay makes visible, so those reports decide. A node's status can also precede its events.

import { ExitCode } from '../../../engine/protocol/control/control.ts';
import { diskFaultCost } from '../../../engine/protocol/control/faults.ts';
import type { NodeEvent } from '../../../engine/protocol/control/node-status.ts';
import { type ClusterView, type FailoverGap, paceOf } from '../model/cluster-view.ts';
import {
  electionsOf,
  type FaultResult,
  type InjectedFault,
  outageMsMin,
  type WonElection,
} from '../model/fault-result.ts';
import { leaderOf } from '../model/leader.ts';
import { quorumState } from '../model/quorum.ts';

/** Each list is oldest first. */
export interface IncidentStatus extends FaultResult {
  /** `electing`: no leader has a majority. `active`: a fault or its effect lasts. `recovering`: nodes are catching up. */
  phase: 'electing' | 'active' | 'recovering' | 'ended';
  activeFaults: readonly InjectedFault[];
  elections: readonly WonElection[];
  failovers: readonly FailoverGap[];
  /** An active fault awaits a write, and the load sends none. */
  needsWrites: boolean;
}

/** Returns undefined if there is no incident, or none of its faults has been executed. */
export function incidentStatus(view: ClusterView): IncidentStatus | undefined {
  const incident = view.faultResult;
  if (incident === undefined) return undefined;
  const { startedAt, endedAt } = incident;
  const faults = endedAt === null ? latestFaults(incident, view) : incident.faults;
  if (faults.length === 0) return undefined;
  const activeFaults = faults.filter((fault) => fault.endedAt === null);
  const isWriting = view.workload.running && view.workload.writeRatio > 0;
  return {
    ...incident,
    faults,
    activeFaults,
    phase: endedAt === null ? phaseOf(incident, activeFaults, view) : 'ended',
    elections: endedAt === null ? latestElections(incident, view) : electionsOf(incident),
    failovers: view.failovers.filter(
      (gap) =>
        (gap.firstAcknowledgedAt ?? startedAt) >= startedAt &&
        gap.lastAcknowledgedAt <= (endedAt ?? Infinity),
    ),
    needsWrites: !isWriting && activeFaults.some(({ awaits }) => awaits === 'write'),
  };
}

function latestFaults({ faults }: FaultResult, view: ClusterView): InjectedFault[] {
  const begun = faults.filter((fault) => !isPendingCut(fault, view));
  return begun.map((fault): InjectedFault => {
    const { awaits, ...triggered } = fault;
    const isError = fault.kind === 'disk' && ['error', 'shortWrite'].includes(fault.fault.effect.kind);
    if (awaits !== 'write' || !isError || fault.endedAt !== null) return fault;
    const status = view.nodes.find(({ process }) => process.nodeId === fault.nodeId)?.status;
    const isFull =
      (diskFaultCost(fault.fault) === 'service' && status?.alarms.includes('noSpace')) ||
      eventsSince(fault, view).some((event) => event.type === 'alarmRaised' && event.alarm === 'noSpace');
    return isFull || endsProcess(fault, view) ? triggered : fault;
  });
}

/** A node sends its status before it executes a power cut, which a frozen node cannot do. */
export function isPendingCut({ kind, nodeId, at }: InjectedFault, { nodes }: ClusterView): boolean {
  const status = nodes.find(({ process }) => process.nodeId === nodeId)?.status;
  return kind === 'powerCut' && (status?.at ?? at) < at;
}

/** Whether the cluster has lost or is replacing its leader. Call this for a verdict that includes no failover. */
export function awaitsFailover(incident: IncidentStatus, view: ClusterView): boolean {
  const { phase, faults, failovers } = incident;
  if (phase === 'electing') return true;
  // A failover is recorded just before the verdict that includes it.
  if (failovers.length > 0) return phase !== 'ended';
  if (isChangingLeader(incident, view)) return true;
  return phase === 'active' && faults.some((fault) => fault.wasLeader && endsProcess(fault, view));
}

/** Whether a leadership transfer is in progress, or a transfer or election has just succeeded. */
function isChangingLeader({ startedAt, elections }: IncidentStatus, view: ClusterView): boolean {
  if (leaderOf(view)?.status?.raft.leadTransferee) return true;
  // The wait is limited, because no failover is measured for the first election after all nodes have started.
  const since = Math.max(startedAt, view.at - outageMsMin(paceOf(view)));
  if (elections.some(({ at }) => at >= since)) return true;
  const transfer = view.feed
    .flatMap((item) => (item.source === 'node' && item.at >= since ? item.event : []))
    .findLast((event) => event.type === 'transferStarted' || event.type === 'transferEnded');
  return transfer !== undefined && (transfer.type === 'transferStarted' || transfer.completed);
}

/** Whether the fault's node has exited because of it, or is about to. */
function endsProcess(fault: InjectedFault, view: ClusterView): boolean {
  if (fault.kind !== 'disk') return fault.kind === 'kill' || fault.kind === 'powerCut';
  const exit = view.nodes.find(({ process }) => process.nodeId === fault.nodeId)?.process.exit;
  if (exit?.code === ExitCode.diskFailed && exit.at >= fault.at) return true;
  return eventsSince(fault, view).some(({ type }) => type === 'diskFailed');
}

function eventsSince({ nodeId, at }: InjectedFault, { feed }: ClusterView): NodeEvent['event'][] {
  return feed.flatMap((item) =>
    item.source === 'node' && item.nodeId === nodeId && item.at >= at ? item.event : [],
  );
}

function latestElections(incident: FaultResult, view: ClusterView): WonElection[] {
  const { setup, startedAt } = incident;
  const elections = electionsOf(incident);
  const leader = leaderOf(view)?.status;
  const term = leader?.raft.currentTerm ?? 0;
  if (!leader || elections.some((election) => election.term >= term)) return elections;
  const win = view.feed.findLast(
    (item) => item.source === 'node' && item.event.type === 'leaderElected' && item.event.term === term,
  );
  const isNew = win ? win.at >= startedAt : term > (setup?.term ?? term);
  return isNew ? [...elections, { term, winner: leader.nodeId, at: win?.at ?? view.at }] : elections;
}

function phaseOf(
  { observations }: FaultResult,
  active: readonly InjectedFault[],
  view: ClusterView,
): IncidentStatus['phase'] {
  const leader = leaderOf(view)?.process.nodeId;
  if (leader === undefined || quorumState(view).withoutMajority.includes(leader)) return 'electing';
  if (active.some((fault) => fault.nodeId === leader && endsProcess(fault, view))) return 'electing';
  // A disk fault ends when its node exits or its bit is flipped, but the effect remains.
  const hasEffect = view.nodes.some(
    ({ process: { nodeId, state, damage } }) =>
      damage?.isDetected === false ||
      (state === 'crashed' && observations.some((each) => each.nodeId === nodeId)),
  );
  return hasEffect || active.length > 0 ? 'active' : 'recovering';
}
