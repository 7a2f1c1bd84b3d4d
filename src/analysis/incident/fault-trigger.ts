// Decides from the nodes' reports whether an injected fault has been triggered.

import { type DiskFault, diskFaultCost } from '../../../engine/protocol/control/faults.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { PlacedLink } from '../model/action.ts';
import type { FaultObservation, FaultTrigger, InjectedFault } from '../model/fault-result.ts';

interface Evidence {
  /** The status of the fault's node at the injection. */
  before: NodeStatus | null | undefined;
  statusOf: (nodeId: NodeId) => NodeStatus | null | undefined;
  observations: readonly FaultObservation[];
}

/** Returns undefined for a fault that takes effect immediately. */
export function firstTrigger(injected: InjectedFault): FaultTrigger | undefined {
  if (injected.kind === 'corrupt') return 'restart';
  if (injected.kind === 'link') return 'message';
  if (injected.kind !== 'disk') return undefined;
  if (diskFaultCost(injected.fault) === 'snapshot') return 'snapshot';
  const { operations, pathContains } = injected.fault;
  return !pathContains && (operations.includes('write') || operations.includes('sync')) ? 'write' : 'call';
}

/** Returns the trigger that the fault still awaits. */
export function nextTrigger(injected: InjectedFault, evidence: Evidence): FaultTrigger | undefined {
  const { awaits, nodeId, at, place, endedAt, lastIndex = 0 } = injected;
  const status = evidence.statusOf(nodeId);
  const later = evidence.observations.filter((each) => each.nodeId === nodeId && each.at >= at);
  const until = (...kinds: FaultObservation['kind'][]): FaultTrigger | undefined =>
    later.some(({ kind }) => kinds.includes(kind)) ? undefined : awaits;
  if (awaits === 'restart') return until('restarted', 'damageDetected');
  if (awaits === 'powerCut') return until('discarded');
  if (awaits === 'snapshot') return until('snapshotFailed');
  if (injected.kind === 'link')
    return endedAt === null && injected.links.some((link) => hasTraffic(link, evidence)) ? undefined : awaits;
  if (injected.kind !== 'disk') return undefined;
  switch (injected.fault.effect.kind) {
    case 'bitFlip':
      return place ? 'restart' : until('damageDetected');
    case 'lyingSync':
      return status?.injectedPlaces?.unsynced ? 'powerCut' : until('discarded');
    case 'delay':
    case 'hang':
      if (endedAt !== null) return awaits;
      if (awaits === 'write' && status && status.raft.lastIndex > lastIndex) return undefined;
      return until('lagging', 'alarmRaised');
    default:
      // The node's report of the error can be lost, but not its exit code.
      if (later.some((each) => each.kind === 'exited' && each.cause === 'diskError')) return undefined;
      return place || hasFilledDisk(injected.fault, status, later)
        ? undefined
        : until('diskError', 'snapshotFailed');
  }
}

/** Either the status or the event can arrive first. */
function hasFilledDisk(
  fault: DiskFault,
  status: Evidence['before'],
  later: readonly FaultObservation[],
): boolean {
  const isRaised = later.some((each) => each.kind === 'alarmRaised' && each.alarm === 'noSpace');
  return diskFaultCost(fault) === 'service' && (isRaised || status?.alarms.includes('noSpace') === true);
}

/** Followers exchange no messages. A lossy link must also have dropped one. */
function hasTraffic({ nodeId, fault }: PlacedLink, { before, statusOf }: Evidence): boolean {
  const dropped = (status: Evidence['before']): number =>
    status?.links.find(({ peer }) => peer === fault.peer)?.dropped ?? 0;
  if (fault.effect.kind === 'loss' && dropped(statusOf(nodeId)) === dropped(before)) return false;
  const roles = [nodeId, fault.peer].flatMap((id) => statusOf(id)?.raft.role ?? []);
  return roles.length === 2 && roles.some((role) => role !== 'follower');
}
