// The link faults that last until they are healed. One end of the link applies each fault, and receives it at every launch.
import type { LinkFault } from '../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { cutLink } from './link-faults.ts';

type EndFault = (nodeId: NodeId, faultId: string) => Promise<void>;

export class NetworkFaults {
  readonly #byNode = new Map<NodeId, readonly LinkFault[]>();
  readonly #obsolete = new WeakSet<LinkFault>();
  readonly #onRemoved: (nodeId: NodeId) => void;
  readonly #end: EndFault;

  constructor(onRemoved: (nodeId: NodeId) => void, end: EndFault) {
    this.#end = end;
    this.#onRemoved = onRemoved;
  }

  of(nodeId: NodeId): readonly LinkFault[] {
    return this.#byNode.get(nodeId) ?? [];
  }

  /** Replaces a fault with the same ID. */
  add(nodeId: NodeId, fault: LinkFault): void {
    this.#byNode.set(nodeId, [...this.of(nodeId).filter(({ id }) => id !== fault.id), fault]);
  }

  /** Without `faultId`, removes all faults that the node applies. */
  remove(nodeId: NodeId, faultId?: string): void {
    const kept = this.of(nodeId).filter(({ id }) => faultId !== undefined && id !== faultId);
    if (kept.length === this.of(nodeId).length) return;
    this.#byNode.set(nodeId, kept);
    this.#onRemoved(nodeId);
  }

  /** Ends the faults on the links to a removed member. A paused or starting node keeps its own until `endObsolete`. */
  async leave(nodeId: NodeId): Promise<void> {
    const faults = [...this.#byNode.values()].flat();
    for (const fault of faults) if (fault.peer === nodeId) this.#obsolete.add(fault);
    await Promise.all([...this.#byNode.keys()].map((id) => this.endObsolete(id)));
  }

  async endObsolete(nodeId: NodeId): Promise<void> {
    const faults = this.of(nodeId).filter((fault) => this.#obsolete.has(fault));
    await Promise.allSettled(faults.map(({ id }) => this.#end(nodeId, id)));
  }

  /** Places a new node on the largest side of a partition, so that it does not connect the sides. */
  join(nodeId: NodeId, members: readonly NodeId[]): void {
    this.#byNode.set(nodeId, this.outsideLargestSide(members).map(cutLink));
  }

  outsideLargestSide(members: readonly NodeId[]): NodeId[] {
    const [largest] = members.map((id) => this.#sideOf(id, members)).sort((a, b) => b.size - a.size);
    return members.filter((id) => !largest?.has(id));
  }

  /** Returns the members that the node reaches, directly or through others. */
  #sideOf(nodeId: NodeId, members: readonly NodeId[]): Set<NodeId> {
    const cuts = (from: NodeId, to: NodeId): boolean =>
      this.of(from).some(({ peer, effect }) => peer === to && effect.kind === 'cut');
    const side = new Set([nodeId]);
    for (const from of side) for (const to of members) if (!cuts(from, to) && !cuts(to, from)) side.add(to);
    return side;
  }
}
