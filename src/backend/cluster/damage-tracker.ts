// Tracks the damage of each node's files until the node has repaired it. Nothing is stored: a node checks its files at
// every start, so after a new launch it reports the remaining damage itself.

import type { DiskPlace } from '../../../engine/protocol/control/disk-page.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { NodeDamage, PowerCutLoss } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { isCovered } from '../../analysis/model/covered-damage.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import type { CorruptedRecord } from '../../cluster/local/corrupt-record.ts';

type UnreadDamage = { damage: NodeDamage & { place: DiskPlace }; batchEnd: number };

export class DamageTracker {
  readonly #lastStatus = new Map<NodeId, NodeStatus>();
  readonly #damage = new Map<NodeId, NodeDamage | undefined>();
  /** The damage that was injected since the node last read its files. The list is empty if snapshots cover it all. */
  readonly #unread = new Map<NodeId, readonly UnreadDamage[]>();
  readonly #onChange: (nodeId: NodeId) => void;
  readonly isSandbox: () => boolean;

  constructor(onChange: (nodeId: NodeId) => void, isSandbox = () => false) {
    this.#onChange = onChange;
    this.isSandbox = isSandbox;
  }

  of(nodeId: NodeId): NodeDamage | undefined {
    return this.#damage.get(nodeId);
  }

  /** In a sandbox, this includes covered damage, because stored links depend on which nodes a repair restarts. */
  isUndetected(nodeId: NodeId): boolean {
    const damage = this.of(nodeId);
    return damage ? !damage.isDetected : this.isSandbox() && this.#unread.has(nodeId);
  }

  corrupted(nodeId: NodeId, { index, file, offsetBytes, batchEnd, outlook }: CorruptedRecord): void {
    const damage = { cause: 'corruption', isDetected: false, index, place: { file, offsetBytes } } as const;
    const unread = this.#unread.get(nodeId) ?? [];
    this.#unread.set(nodeId, outlook === 'covered' ? unread : [...unread, { damage, batchEnd }]);
    if (outlook !== 'covered' && !this.of(nodeId)?.isDetected) this.#set(nodeId, damage);
  }

  /** Records a loss if an fsync lied, because only then was discarded data acknowledged. A missing report is a possible loss. */
  powerCut(nodeId: NodeId, report: PowerCutLoss | null): void {
    const status = this.#lastStatus.get(nodeId);
    if (report?.isLossless || !status || !(isLying(status) || hasUnsyncedData(status))) return;
    const damage: NodeDamage = { cause: 'unsynced', isDetected: false, ...this.of(nodeId), isLost: true };
    this.#set(nodeId, report ? damage : { ...damage, isAssumed: true });
  }

  wiped(nodeId: NodeId): void {
    this.#set(nodeId, { cause: 'wipe', isDetected: true });
  }

  starting(nodeId: NodeId): void {
    this.#unread.delete(nodeId);
  }

  observe(status: NodeStatus): void {
    this.#updateUnread(status);
    this.#lastStatus.set(status.nodeId, status);
    this.#set(status.nodeId, this.#damageAfter(status));
  }

  /** Call this when the node's files have been replaced, or the node has been removed. */
  clear(nodeId: NodeId): void {
    for (const map of [this.#lastStatus, this.#damage, this.#unread]) map.delete(nodeId);
  }

  /** Nodes have told who the members are, and none of them names this one. */
  isOutside(nodeId: NodeId): boolean {
    const named = [...this.#lastStatus.values()].flatMap(({ raft }) => {
      const { voters, votersOutgoing, learners } = raft.configuration;
      return [...voters, ...votersOutgoing, ...learners];
    });
    return named.length > 0 && !named.includes(nodeId);
  }

  /** Whether the voters that `counts` accepts are a majority, in both halves of a joint configuration. `all` is the default. */
  hasMajority(all: readonly NodeId[], counts: (nodeId: NodeId) => boolean): boolean {
    const [newest] = [...this.#lastStatus.values()].sort(
      (left, right) => right.raft.configurationIndex - left.raft.configurationIndex,
    );
    const { voters = all, votersOutgoing = [] } = newest?.raft.configuration ?? {};
    return [voters, votersOutgoing].every(
      (side) => side.length === 0 || side.filter(counts).length * 2 > side.length,
    );
  }

  /** Whether a majority without this node would still have complete logs after a restart. */
  canDoWithout(nodeId: NodeId, all: readonly NodeId[]): boolean {
    const isComplete = (damage?: NodeDamage): boolean =>
      damage === undefined ||
      damage.cause === 'diverged' ||
      (damage.cause === 'unsynced' && !damage.isDetected && (!damage.isLost || this.isSandbox()));
    return this.hasMajority(all, (id) => id !== nodeId && isComplete(this.of(id)));
  }

  /** Adds a newly flipped bit, and drops the damage that a snapshot covers. */
  #updateUnread(status: NodeStatus): void {
    const { nodeId, raft } = status;
    const place = status.injectedPlaces?.bitFlip;
    let unread = this.#unread.get(nodeId);
    if (place && !sameJson(place, this.#lastStatus.get(nodeId)?.injectedPlaces?.bitFlip)) {
      const others = unread?.filter(({ damage }) => damage.cause !== 'bitFlip') ?? [];
      unread = [
        { damage: { cause: 'bitFlip', isDetected: false, place }, batchEnd: raft.lastIndex },
        ...others,
      ];
    }
    const needed = unread?.filter(({ damage, batchEnd }) => !isCovered(damage.place, batchEnd, status));
    if (needed) this.#unread.set(nodeId, needed);
  }

  #damageAfter(status: NodeStatus): NodeDamage | undefined {
    const { nodeId, raft, alarms } = status;
    if (alarms.includes('diverged')) return { cause: 'diverged', isDetected: true };
    if (raft.refetching !== null || alarms.includes('refetching')) {
      const known = this.of(nodeId);
      return { cause: 'unknown', ...(known?.cause !== 'diverged' && known), isDetected: true };
    }
    const unread = this.#unread.get(nodeId)?.at(-1);
    // Unsynced data is part of the fault while the fault is active.
    if (unread || isLying(status) || !hasUnsyncedData(status)) return unread?.damage;
    const place = status.injectedPlaces?.unsynced;
    return { cause: 'unsynced', isDetected: false, ...(place && { place }) };
  }

  #set(nodeId: NodeId, damage: NodeDamage | undefined): void {
    if (JSON.stringify(damage) === JSON.stringify(this.of(nodeId))) return;
    this.#damage.set(nodeId, damage);
    this.#onChange(nodeId);
  }
}

function isLying({ faults }: NodeStatus): boolean {
  return faults.disk.some(({ effect }) => effect.kind === 'lyingSync');
}

function hasUnsyncedData({ injectedDamage, injectedPlaces }: NodeStatus): boolean {
  return injectedDamage === 'unsynced' || injectedPlaces?.unsynced !== undefined;
}
