// The account of disk and link faults, which `timeline/fault-account.ts` keeps. Times are Unix times in milliseconds.
import type { DiskFault, LinkFault } from '../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../engine/raft/types.ts';

/** One fault of one node, from the report that lists it until the report or exit that ends it. */
export type FaultPart = { nodeId: NodeId; from: number; to: number | null } & (
  | { kind: 'disk'; fault: DiskFault }
  | { kind: 'link'; fault: LinkFault }
);

export type LinkPart = FaultPart & { kind: 'link' };

/** The parts of one action, such as the cuts of a partition. It lasts while any of them does. */
export interface Fault {
  id: number;
  /** Absent in a third-party recording. */
  actionId?: number | undefined;
  /** Oldest first. */
  parts: readonly FaultPart[];
  /** The last action that has removed or replaced a part. */
  endedBy?: number;
}

export function isOpen({ to }: FaultPart): boolean {
  return to === null;
}

/** Returns null while the fault lasts. */
export function endOf({ parts }: Fault): number | null {
  return parts.some(isOpen) ? null : Math.max(...parts.map(({ to }) => to ?? 0));
}

export function endsOf({ nodeId, fault }: LinkPart): [NodeId, NodeId] {
  return [Math.min(nodeId, fault.peer), Math.max(nodeId, fault.peer)];
}

export function involves(part: FaultPart, nodeId: NodeId): boolean {
  return part.nodeId === nodeId || (part.kind === 'link' && part.fault.peer === nodeId);
}

export function isCutPart(part: FaultPart): part is LinkPart {
  return part.kind === 'link' && part.fault.effect.kind === 'cut';
}

/** The start of the ID of a fault that stands for a cut link of a third-party recording. */
export const RECORDED_CUT_PREFIX = 'cut:';

export function isRecordedCut({ id }: LinkFault): boolean {
  return id.startsWith(RECORDED_CUT_PREFIX);
}

/** Returns the latest state of each fault that the items have changed, oldest first. */
export function faultsIn(items: readonly { faults?: readonly Fault[] }[]): Fault[] {
  const latest = new Map(items.flatMap(({ faults = [] }) => faults).map((fault) => [fault.id, fault]));
  return [...latest.values()].sort((left, right) => left.id - right.id);
}
