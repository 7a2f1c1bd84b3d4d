// Tracks the damage of each node's files until the node has repaired it. Nothing is stored: a node checks its files at
// every start, so after a new launch it reports the remaining damage itself.

import type { DiskPlace } from '../../../engine/protocol/control/disk-page.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { NodeDamage } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';

export class DamageTracker {
  readonly #lastStatus = new Map<NodeId, NodeStatus>();
  readonly #damage = new Map<NodeId, NodeDamage | undefined>();
  /** The damage that was injected since the node last read its files. */
  readonly #unread = new Map<NodeId, readonly NodeDamage[]>();
  readonly #onChange: (nodeId: NodeId) => void;
  readonly #isSandbox: () => boolean;

  /** In a sandbox, damage lasts until a restart, because stored links depend on which nodes a repair restarts. */
  constructor(onChange: (nodeId: NodeId) => void, isSandbox = () => false) {
    this.#onChange = onChange;
    this.#isSandbox = isSandbox;
  }

  of(nodeId: NodeId): NodeDamage | undefined {
    return this.#damage.get(nodeId);
  }

  corrupted(nodeId: NodeId, index: number, place?: DiskPlace): void {
    const damage: NodeDamage = { cause: 'corruption', isDetected: false, index, ...(place && { place }) };
    this.#unread.set(nodeId, [...(this.#unread.get(nodeId) ?? []), damage]);
    if (!this.of(nodeId)?.isDetected) this.#set(nodeId, damage);
  }

  wiped(nodeId: NodeId): void {
    this.#set(nodeId, { cause: 'wipe', isDetected: true });
  }

  starting(nodeId: NodeId): void {
    this.#unread.delete(nodeId);
  }

  observe(status: NodeStatus): void {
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
      (damage.cause === 'unsynced' && !damage.isDetected);
    return this.hasMajority(all, (id) => id !== nodeId && isComplete(this.of(id)));
  }

  #damageAfter({
    nodeId,
    raft,
    alarms,
    disk: { oldestSegment = '' },
    faults,
    injectedDamage,
    injectedPlaces,
  }: NodeStatus): NodeDamage | undefined {
    if (alarms.includes('diverged')) return { cause: 'diverged', isDetected: true };
    if (raft.refetching !== null || alarms.includes('refetching')) {
      const known = this.of(nodeId);
      return { cause: 'unknown', ...(known?.cause !== 'diverged' && known), isDetected: true };
    }
    const isCompacted = (place?: DiskPlace): boolean =>
      !this.#isSandbox() && place?.file.startsWith('segment-') === true && place.file < oldestSegment;
    const unread = this.#unread.get(nodeId)?.findLast(({ place }) => !isCompacted(place));
    if (unread !== undefined || injectedDamage === undefined) return unread;
    // Unsynced data is part of the fault while the fault is active.
    const isLying = faults.disk.some(({ effect }) => effect.kind === 'lyingSync');
    const place = injectedPlaces?.[injectedDamage];
    return (injectedDamage === 'unsynced' ? isLying : isCompacted(place) && !injectedPlaces?.unsynced)
      ? undefined
      : { cause: injectedDamage, isDetected: false, ...(place && { place }) };
  }

  #set(nodeId: NodeId, damage: NodeDamage | undefined): void {
    if (JSON.stringify(damage) === JSON.stringify(this.of(nodeId))) return;
    this.#damage.set(nodeId, damage);
    this.#onChange(nodeId);
  }
}
