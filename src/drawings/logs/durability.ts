// Determines which entries of a node are not safely on its disk: only in memory, falsely reported as durable, damaged, or being repaired.

import { reports } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { NodeDamage } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';

/** `unsynced`: no fsync has completed. `unwritten`: the fsync succeeded without writing. */
export type RiskKind = 'unsynced' | 'unwritten' | 'damaged' | 'repairing';

/** The entries from `first` to `last`, which are not safely on a node's disk. */
export interface RiskRange {
  kind: RiskKind;
  first: number;
  last: number;
}

export interface LogAtRisk {
  nodeId: NodeId;
  isDead: boolean;
  risks: readonly RiskRange[];
}

/** A healthy disk syncs within this time, which is shorter than the interval between two statuses. */
const SLOW_SYNC_MS = 100;

/**
 * Returns the ranges, most serious first. Under load, the newest entries always wait briefly for an fsync, so unsynced
 * entries are included only in step mode and while the disk is slow or has a fault.
 */
export function risksOf(
  status: NodeStatus,
  damage: NodeDamage | undefined,
  isStepping: boolean,
): RiskRange[] {
  if (!reports(status, 'disk')) return [];
  const { raft, disk, faults, alarms } = status;
  const index = damage?.isDetected ? undefined : damage?.index;
  const risks: RiskRange[] = index === undefined ? [] : [{ kind: 'damaged', first: index, last: index }];
  if (raft.refetching !== null) {
    const { from, to } = raft.refetching;
    risks.push({ kind: 'repairing', first: from, last: Math.max(from, to) });
  }
  for (const { first, last } of status.injectedPlaces?.unwritten ?? [])
    risks.push({ kind: 'unwritten', first, last });
  const isImpaired =
    faults.disk.length > 0 ||
    alarms.includes('noSpace') ||
    Math.max(disk.syncInFlightMs, disk.syncP50Ms) > SLOW_SYNC_MS;
  const first = Math.max(disk.syncedIndex + 1, raft.firstIndex);
  if ((isStepping || isImpaired) && first <= raft.lastIndex)
    risks.push({ kind: 'unsynced', first, last: raft.lastIndex });
  return risks;
}

export function riskAt({ risks }: LogAtRisk, index: number): RiskKind | undefined {
  return risks.find(({ first, last }) => first <= index && index <= last)?.kind;
}
