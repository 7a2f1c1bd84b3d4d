// The faults that outlast a node's process: those of links, and a full or slow disk. A node receives them at every launch.
import type { DiskFault, LinkFault, NodeFaults } from '../../../engine/protocol/control/faults.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { FaultLifetime } from '../../shared/console/fault-lifetime.ts';
import { cutLink } from './link-faults.ts';
import { paced } from './timing.ts';

type Fault = DiskFault | LinkFault;
type EndFault = (nodeId: NodeId, faultId: string) => Promise<void>;

interface LastingFault {
  fault: Fault;
  outlastsTiming: boolean;
  /** Whether the fault is on the link to a removed member. */
  isObsolete?: boolean;
}

/** A fault with a count is left out, because only the process knows how many calls it has affected. */
function canOutlastProcess(fault: Fault): boolean {
  if ('peer' in fault) return true;
  const { effect, countMax } = fault;
  const isFull = effect.kind === 'error' && effect.code === 'ENOSPC';
  return countMax === undefined && (isFull || effect.kind === 'delay');
}

export class LastingFaults {
  readonly #byNode = new Map<NodeId, readonly LastingFault[]>();
  readonly #onChanged: (nodeId: NodeId) => void;
  readonly #end: EndFault;

  constructor(onChanged: (nodeId: NodeId) => void, end: EndFault) {
    this.#end = end;
    this.#onChanged = onChanged;
  }

  of(nodeId: NodeId): NodeFaults {
    const faults = this.#entriesOf(nodeId).map(({ fault }) => fault);
    return {
      disk: faults.filter((fault) => 'operations' in fault),
      links: faults.filter((fault) => 'peer' in fault),
    };
  }

  /** Returns the fields of the node's process report. */
  reportOf(nodeId: NodeId): Pick<ProcessView, 'diskFaults' | 'links'> {
    const { disk, links } = this.of(nodeId);
    return { ...(disk.length > 0 && { diskFaults: disk }), ...(links.length > 0 && { links }) };
  }

  /** Replaces a fault with the same ID. Ignores a fault that ends with its process. */
  add(nodeId: NodeId, fault: Fault, lifetime: FaultLifetime = 'run'): void {
    if (lifetime === 'process' || !canOutlastProcess(fault)) return;
    const others = this.#entriesOf(nodeId).filter((entry) => entry.fault.id !== fault.id);
    this.#byNode.set(nodeId, [...others, { fault, outlastsTiming: lifetime === 'lesson' }]);
  }

  /** Removes the node's faults that match, by default all of them. */
  remove(nodeId: NodeId, matches: (fault: Fault) => boolean = () => true): void {
    this.#update(nodeId, matches, () => []);
  }

  /** Assigns the node's faults that match to another action. */
  reassign(nodeId: NodeId, matches: (fault: Fault) => boolean, actionId: number): void {
    this.#update(nodeId, matches, (entry) => [{ ...entry, fault: { ...entry.fault, actionId } }]);
  }

  outlastsTiming(nodeId: NodeId, { id }: Fault): boolean {
    return this.#entriesOf(nodeId).some(({ fault, outlastsTiming }) => outlastsTiming && fault.id === id);
  }

  /** Multiplies the link delays of a stopped node by `ratio`, which is the new pace divided by the old one. */
  changePace(nodeId: NodeId, ratio: number): void {
    this.#update(
      nodeId,
      ({ effect }) => ratio !== 1 && 'jitterMs' in effect,
      ({ fault, ...entry }) => [
        {
          ...entry,
          fault: 'peer' in fault ? { ...fault, effect: paced(fault.effect, { pace: ratio }) } : fault,
        },
      ],
    );
  }

  /** Ends the faults on the links to a removed member. A paused or starting node keeps its own until `endObsolete`. */
  async leave(nodeId: NodeId): Promise<void> {
    for (const entry of [...this.#byNode.values()].flat())
      if ('peer' in entry.fault && entry.fault.peer === nodeId) entry.isObsolete = true;
    await Promise.all([...this.#byNode.keys()].map((id) => this.endObsolete(id)));
  }

  async endObsolete(nodeId: NodeId): Promise<void> {
    const obsolete = this.#entriesOf(nodeId).filter(({ isObsolete }) => isObsolete);
    await Promise.allSettled(obsolete.map(({ fault }) => this.#end(nodeId, fault.id)));
  }

  /** Places a new node on the largest side of a partition, so that it does not connect the sides. */
  join(nodeId: NodeId, members: readonly NodeId[]): void {
    this.#byNode.delete(nodeId);
    for (const peer of this.outsideLargestSide(members)) {
      const actionId = this.cutBy(peer);
      const partition = [...this.#byNode.values()].flat().find(({ fault }) => fault.actionId === actionId);
      this.add(nodeId, { ...cutLink(peer), actionId }, partition?.outlastsTiming ? 'lesson' : 'run');
    }
  }

  /** Returns the ID of the last action that has cut a link of the node. */
  cutBy(nodeId: NodeId): number {
    const cuts = [...this.#byNode.keys()].flatMap((id) =>
      this.of(id).links.filter(
        ({ peer, effect }) => effect.kind === 'cut' && (id === nodeId || peer === nodeId),
      ),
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
      this.of(from).links.some(({ peer, effect }) => peer === to && effect.kind === 'cut');
    const side = new Set([nodeId]);
    for (const from of side) for (const to of members) if (!cuts(from, to) && !cuts(to, from)) side.add(to);
    return side;
  }

  #entriesOf(nodeId: NodeId): readonly LastingFault[] {
    return this.#byNode.get(nodeId) ?? [];
  }

  #update(
    nodeId: NodeId,
    matches: (fault: Fault) => boolean,
    replace: (entry: LastingFault) => LastingFault[],
  ): void {
    const entries = this.#entriesOf(nodeId);
    if (!entries.some(({ fault }) => matches(fault))) return;
    this.#byNode.set(
      nodeId,
      entries.flatMap((entry) => (matches(entry.fault) ? replace(entry) : entry)),
    );
    this.#onChanged(nodeId);
  }
}
