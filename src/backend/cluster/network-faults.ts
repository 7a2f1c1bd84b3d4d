// The link faults that last until they are healed. One end of the link applies each fault, and receives it at every launch.
import type { LinkFault } from '../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { cutLink } from './link-faults.ts';

type EndFault = (nodeId: NodeId, faultId: string) => Promise<void>;

export class NetworkFaults {
  readonly #byNode = new Map<NodeId, readonly LinkFault[]>();
  readonly #obsolete = new WeakSet<LinkFault>();
  readonly #onChanged: (nodeId: NodeId) => void;
  readonly #end: EndFault;

  constructor(onChanged: (nodeId: NodeId) => void, end: EndFault) {
    this.#end = end;
    this.#onChanged = onChanged;
  }

  of(nodeId: NodeId): readonly LinkFault[] {
    return this.#byNode.get(nodeId) ?? [];
  }

  /** Replaces a fault with the same ID. */
  add(nodeId: NodeId, fault: LinkFault): void {
    this.#byNode.set(nodeId, [...this.of(nodeId).filter(({ id }) => id !== fault.id), fault]);
  }

  /** Removes the node's faults that match, by default all of them. */
  remove(nodeId: NodeId, matches: (fault: LinkFault) => boolean = () => true): void {
    if (!this.of(nodeId).some(matches)) return;
    this.#byNode.set(
      nodeId,
      this.of(nodeId).filter((fault) => !matches(fault)),
    );
    this.#onChanged(nodeId);
  }

  /** Assigns the node's faults that match to another action. */
  reassign(nodeId: NodeId, matches: (fault: LinkFault) => boolean, actionId: number): void {
    if (!this.of(nodeId).some(matches)) return;
    this.#byNode.set(
      nodeId,
      this.of(nodeId).map((fault) => (matches(fault) ? { ...fault, actionId } : fault)),
    );
    this.#onChanged(nodeId);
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
    this.#byNode.set(
      nodeId,
      this.outsideLargestSide(members).map((peer) => ({ ...cutLink(peer), actionId: this.cutBy(peer) })),
    );
  }

  /** Returns the ID of the last action that has cut a link of the node. */
  cutBy(nodeId: NodeId): number {
    const cuts = [...this.#byNode].flatMap(([id, faults]) =>
      faults.filter(({ peer, effect }) => effect.kind === 'cut' && (id === nodeId || peer === nodeId)),
    );
    return Math.max(0, ...cuts.map(({ actionId = 0 }) => actionId));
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
