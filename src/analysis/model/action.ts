// An action on the cluster, as the backend records it. The faults and exits that it causes carry its ID as `actionId`.
import type { DamageOutlook } from '../../../engine/protocol/control/corruption-request.ts';
import type { ElectionTiming } from '../../../engine/protocol/control/election-timing.ts';
import type { DiskFault, LinkFault } from '../../../engine/protocol/control/faults.ts';
import type { KillPoint } from '../../../engine/protocol/control/kill-point.ts';
import type { NodeId } from '../../../engine/raft/types.ts';

/** A link fault and the node that applies it. */
export interface PlacedLink {
  nodeId: NodeId;
  fault: LinkFault;
}

export type ActionRequest = {
  nodeIds: readonly NodeId[];
  /** The leader when the action began. */
  leaderId?: NodeId | undefined;
  /** The IDs of the actions whose disk or link faults this one removes or replaces. */
  ends?: readonly number[];
} & (
  | { kind: 'stop' | 'wipe' | 'campaign' | 'snapshot' | 'repair' | 'reset' }
  | { kind: 'kill'; pids: readonly number[]; isSimulated?: true | undefined }
  /** The leader has reached an armed kill point at the entry `index`. */
  | { kind: 'killAt'; point: KillPoint; index: number }
  | { kind: 'pause' | 'resume'; bySignal: boolean }
  | { kind: 'restart'; wasRunning: boolean }
  | { kind: 'stepDown'; successor?: NodeId | undefined }
  /** A null `seed` discards all unsynced data. */
  | { kind: 'powerCut'; seed: number | null }
  /** `record` is set when the action is done. */
  | { kind: 'corrupt'; record?: FlippedBit }
  | { kind: 'disk'; fault: DiskFault }
  | { kind: 'link'; links: readonly PlacedLink[] }
  | { kind: 'partition'; groups: readonly (readonly NodeId[])[] }
  /** Removes the fault `faultId`, or else all faults in `scope`. */
  | { kind: 'clear'; scope: 'all' | 'disk' | 'links'; faultId?: string | undefined }
  | { kind: 'heal'; repair: boolean }
  | { kind: 'timing'; pace: number; timeouts: Record<NodeId, number>; election?: ElectionTiming | undefined }
);

interface FlippedBit {
  index: number;
  file: string;
  offsetBytes: number;
  bit: number;
  outlook?: DamageOutlook | undefined;
  wasRunning: boolean;
}

export type Action = ActionRequest & {
  /** Increases in the order in which actions begin. */
  id: number;
  /** The Unix time in milliseconds at which the action began. */
  at: number;
  outcome: 'running' | 'done' | 'failed';
  error?: string;
};

const FAULT_KINDS: readonly Action['kind'][] = [
  'kill',
  'killAt',
  'stop',
  'pause',
  'powerCut',
  'wipe',
  'corrupt',
  'disk',
  'link',
  'partition',
];

export function isFaultAction({ kind }: ActionRequest): boolean {
  return FAULT_KINDS.includes(kind);
}

/** Returns the target of an action on a single node, or else null. */
export function onlyNodeOf({ nodeIds }: ActionRequest): NodeId | null {
  return nodeIds.length === 1 ? (nodeIds[0] ?? null) : null;
}
