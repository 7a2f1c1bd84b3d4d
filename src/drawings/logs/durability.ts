// Determines which entries of a node are not safely on its disk: only in memory, falsely reported as durable, damaged, or being repaired.

import { reports } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { NodeDamage } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { majorityOf } from '../../analysis/model/membership.ts';
import { hasSlowSync } from '../../analysis/model/sync-time.ts';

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
  const isImpaired = faults.disk.length > 0 || alarms.includes('noSpace') || hasSlowSync(status);
  const first = Math.max(disk.syncedIndex + 1, raft.firstIndex);
  if ((isStepping || isImpaired) && first <= raft.lastIndex)
    risks.push({ kind: 'unsynced', first, last: raft.lastIndex });
  return risks;
}

/** A node's last report, and the drawing of its log. */
interface ReportedLog extends LogAtRisk {
  status: NodeStatus;
  committedUpTo: number;
}

/**
 * Returns the risks of each node at the moment of the newest commit. The reports differ in age, so an older one can
 * list an entry as unsynced that the node has synced since. Two later facts correct this: a leader's `matchIndex`, and
 * the commit itself, which proves that only a minority of the voters has not synced the committed entries.
 */
export function risksAtCommit(
  logs: readonly ReportedLog[],
  commitIndex: number,
  voters: readonly NodeId[],
): Map<NodeId, RiskRange[]> {
  const known = logs.map((log) => ({ ...log, syncedIndex: syncedIndexOf(log.status, logs) }));
  // A report that already includes the commit is not outdated. Of the others, the furthest behind keep their marks.
  const rank = ({ status, syncedIndex }: (typeof known)[number]): number =>
    status.raft.commitIndex >= commitIndex ? -1 : syncedIndex;
  const outdated = known
    .filter(({ nodeId, syncedIndex }) => voters.includes(nodeId) && syncedIndex < commitIndex)
    .sort((left, right) => rank(left) - rank(right))
    .slice(voters.length - majorityOf(voters.length));
  return new Map(
    known.map((log) => {
      const first = 1 + Math.max(log.syncedIndex, outdated.includes(log) ? log.committedUpTo : 0);
      const risks = log.risks.flatMap((risk) => {
        if (risk.kind !== 'unsynced' || first <= risk.first) return risk;
        return first <= risk.last ? { ...risk, first } : [];
      });
      return [log.nodeId, risks];
    }),
  );
}

/** A follower acknowledges only synced entries, so a newer report of its leader can show more than its own. */
function syncedIndexOf({ nodeId, at, raft, disk }: NodeStatus, logs: readonly ReportedLog[]): number {
  const acknowledged = logs
    .filter(({ status }) => status.at > at && status.raft.currentTerm === raft.currentTerm)
    .flatMap(({ status }) => status.raft.progress.find(({ id }) => id === nodeId)?.matchIndex ?? []);
  return Math.max(disk.syncedIndex, ...acknowledged);
}

export function riskAt({ risks }: LogAtRisk, index: number): RiskKind | undefined {
  return risks.find(({ first, last }) => first <= index && index <= last)?.kind;
}
