// An action on the cluster, as the backend records it: a command, or a fault that was observed without one. The faults and
// exits that a command causes carry its ID as `actionId`.
import type { DamageOutlook } from '../../../engine/protocol/control/corruption-request.ts';
import type { ElectionTiming } from '../../../engine/protocol/control/election-timing.ts';
import type { DiskFault, LinkFault } from '../../../engine/protocol/control/faults.ts';
import type { KillPoint } from '../../../engine/protocol/control/kill-point.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClientFaultRequest } from './client-fault-request.ts';

/** A link fault and the node that applies it. */
export interface PlacedLink {
  nodeId: NodeId;
  fault: LinkFault;
}

export type ActionRequest = ActionDetails & {
  nodeIds: readonly NodeId[];
  /** The leader when the action began. */
  leaderId?: NodeId | undefined;
  /** The IDs of the actions whose disk, link or client faults this one removes or replaces. */
  ends?: readonly number[];
};

/** A kind of action with its parameters. The results of earlier releases lack `pids`, `bySignal` and `seed`. */
export type ActionDetails =
  | { kind: 'stop' | 'campaign' | 'snapshot' | 'repair' | 'reset' }
  | { kind: 'addMember' | 'promoteMember' | 'removeMember' }
  /** `hadDiverged`: Heal all empties the node to repair it. */
  | { kind: 'wipe'; hadDiverged?: true }
  | { kind: 'kill'; pids?: readonly number[]; isSimulated?: true | undefined }
  /** The leader has reached an armed kill point at the entry `index`, and stopped sending at `since`. */
  | { kind: 'killAt'; point: KillPoint; index: number; since?: number }
  /** The process has exited, and no command or injected fault explains it. */
  | { kind: 'exit'; code: number | null; signal: string | null }
  /** The process has stopped reporting without a command. */
  | { kind: 'silence'; since?: number }
  /** The leader was replaced without a known fault, as by a transfer. It exists only as the sole fault of an incident. */
  | { kind: 'failover' }
  | { kind: 'pause' | 'resume'; bySignal?: boolean }
  | { kind: 'restart'; wasRunning: boolean }
  | { kind: 'stepDown'; successor?: NodeId | undefined }
  /** A null `seed` discards all unsynced data. The nodes `killedIds` cannot execute the cut, and are killed instead. */
  | { kind: 'powerCut'; seed?: number | null; killedIds?: readonly NodeId[] }
  /** `record` is set when the action is done. A result has only its `index`. */
  | { kind: 'corrupt'; index?: number; record?: FlippedBit }
  | { kind: 'disk'; fault: DiskFault }
  | { kind: 'link'; links: readonly PlacedLink[] }
  | { kind: 'partition'; groups: readonly (readonly NodeId[])[] }
  | (ClientFaultRequest & { kind: 'armClientFault' })
  /** Cancels the armed faults in `ends`. */
  | { kind: 'disarmClientFaults' }
  /** An armed fault has struck a request at the node. */
  | (ClientFaultRequest & { kind: 'clientFault' })
  | (ClientFaultRequest & { kind: 'releaseRequest' })
  /** Removes the fault `faultId`, or else all faults in `scope`. */
  | { kind: 'clear'; scope: 'all' | 'disk' | 'links'; faultId?: string | undefined }
  | { kind: 'heal'; repair: boolean }
  | { kind: 'timing'; pace: number; timeouts: Record<NodeId, number>; election?: ElectionTiming | undefined };

interface FlippedBit {
  index: number;
  file: string;
  offsetBytes: number;
  bit: number;
  outlook?: DamageOutlook | undefined;
  /** The highest index that the damaged batch can hold. */
  batchEnd?: number | undefined;
  wasRunning: boolean;
}

export type Action = ActionRequest & {
  /** Increases in the order in which actions begin. */
  id: number;
  /** The Unix time in milliseconds at which the action began. */
  at: number;
  outcome: 'running' | 'done' | 'failed';
  error?: string;
  /** The nodes on which a failed action has failed, if it ran on each node separately. */
  failedNodeIds?: readonly NodeId[];
};

const FAULT_KINDS: readonly Action['kind'][] = [
  'kill',
  'killAt',
  'exit',
  'silence',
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

/** Whether the backend learns of the action only from its effect. */
export function isObserved({ kind }: ActionDetails): boolean {
  return kind === 'exit' || kind === 'silence' || kind === 'killAt';
}

/** Whether the action ends a process without a shutdown, and leaves its files as they are. */
export function isKill({ kind }: ActionDetails): boolean {
  return kind === 'kill' || kind === 'killAt' || kind === 'exit';
}

export function isMemberChange({ kind }: ActionDetails): boolean {
  return kind === 'addMember' || kind === 'promoteMember' || kind === 'removeMember';
}

/** Returns the nodes that a partition separates from its largest side. */
export function separatedBy(groups: readonly (readonly NodeId[])[]): NodeId[] {
  return groups
    .toSorted((a, b) => a.length - b.length)
    .slice(0, -1)
    .flat();
}

/** Returns the target of an action on a single node, or else null. */
export function onlyNodeOf({ nodeIds }: ActionRequest): NodeId | null {
  return nodeIds.length === 1 ? (nodeIds[0] ?? null) : null;
}
