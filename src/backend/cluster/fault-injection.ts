// Applies and removes the faults of the supervisor's nodes. An action sends its requests to all of its nodes before it waits for
// any. Each node therefore executes the actions in their order, and a stuck node delays no other.

import type { DiskFault, LinkFault } from '../../../engine/protocol/control/faults.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Action, ActionRequest, PlacedLink } from '../../analysis/model/action.ts';
import type { ManagedNode, ManagedNodeListener } from '../../cluster/local/managed-node.ts';
import type { FaultLifetime } from '../../shared/console/fault-lifetime.ts';
import { type ActionLog, onEach } from './action-log.ts';
import type { LastingFaults } from './lasting-faults.ts';
import {
  atOtherEnd,
  canApplyFault,
  cutLink,
  cutsBetween,
  fromRunningEnd,
  mustHaveOwnEnd,
  sidesOf,
} from './link-faults.ts';
import { paced, type Timing, withoutPace, withPace } from './timing.ts';

export interface FaultListener extends Pick<ManagedNodeListener, 'onRemark'> {
  /** Called when an action begins, and again when it ends. */
  onAction?(action: Action): void;
  /** Called when Repair has lost entries, and has kept those up to `lastIndex`. */
  onTruncated?(lastIndex: number): void;
}

interface Members {
  readonly nodeIds: readonly NodeId[];
  readonly outsiders: readonly NodeId[];
  readonly timing: Timing;
  readonly lasting: LastingFaults;
  readonly actions: ActionLog;
  readonly isSandbox: boolean;
  processes(): ProcessView[];
}

/** Selects faults. `nodeId` is the node that applies the fault. */
export type FaultFilter = (nodeId: NodeId, fault: DiskFault | LinkFault) => boolean;

/** What an action changes on one node. A new fault replaces an active one with the same ID. */
interface Change {
  disk?: readonly DiskFault[];
  links?: readonly LinkFault[];
  removes?: FaultFilter;
  /** Selects the link faults that pass to the action. */
  takesOver?: FaultFilter;
  /** The lifetime of the new faults. In a sandbox, all end with the process, because stored links depend on that. */
  lifetime?: FaultLifetime | undefined;
}

export class FaultInjection {
  readonly #members: Members;
  readonly #node: (nodeId: NodeId) => ManagedNode;

  /** `node` throws for a node that the app does not manage. */
  constructor(members: Members, node: (nodeId: NodeId) => ManagedNode) {
    this.#members = members;
    this.#node = node;
  }

  /** `seed` selects the unsynced writes that are kept or torn. Null discards all of them. */
  cutPower(node: ManagedNode, seed: number | null): Promise<void> {
    node.mustAnswer();
    const request = { kind: 'powerCut', nodeIds: [node.nodeId], seed } as const;
    return this.#members.actions.run(request, () => node.cutPower(seed));
  }

  /** A paused node is resumed so that it can discard its data. With a seed, it is killed and keeps all of it, as an unresponsive node does. */
  async cutPowerOfAll(nodes: readonly ManagedNode[], seed: number | null): Promise<void> {
    if (nodes.length === 0) throw new Error('No node is running.');
    const nodeIds = nodes.map(({ nodeId }) => nodeId);
    const canCut = ({ view }: ManagedNode): boolean =>
      view.silentSince === undefined &&
      (view.state === 'running' || (view.state === 'paused' && seed === null));
    const killedIds = nodes.filter((node) => !canCut(node)).map(({ nodeId }) => nodeId);
    await this.#members.actions.run({ kind: 'powerCut', nodeIds, seed, killedIds }, () =>
      onEach(nodes, (node) => {
        if (killedIds.includes(node.nodeId)) return kill(node);
        if (node.view.state === 'paused') node.resume();
        return node.cutPower(seed === null ? null : seed + node.nodeId);
      }),
    );
  }

  /** Resolves when the processes have exited. */
  kill(nodeIds: readonly NodeId[]): Promise<void> {
    const nodes = nodeIds.map(this.#node);
    for (const node of nodes) node.mustBeAlive();
    const pids = nodes.map(({ view }) => view.pid);
    const request = { kind: 'kill', nodeIds, pids, isSimulated: nodes[0]?.view.isSimulated } as const;
    return this.#members.actions.run(request, () => onEach(nodes, kill));
  }

  async pause(nodeIds: readonly NodeId[]): Promise<void> {
    const nodes = nodeIds.map(this.#node);
    const bySignal = nodes.some(({ pausesBySignal }) => pausesBySignal);
    await this.#members.actions.run({ kind: 'pause', nodeIds, bySignal }, () =>
      onEach(nodes, (node) => {
        node.pause();
        return node.untilPaused();
      }),
    );
  }

  stop(nodeId: NodeId): Promise<void> {
    const node = this.#node(nodeId);
    node.mustBeAlive();
    return this.#members.actions.run({ kind: 'stop', nodeIds: [nodeId] }, () => node.stop());
  }

  /** Replaces an active fault with the same ID. */
  async applyDisk(
    targets: NodeId | readonly NodeId[],
    asked: DiskFault,
    lifetime?: FaultLifetime,
  ): Promise<void> {
    const nodeIds = [targets].flat();
    const nodes = nodeIds.map(this.#node);
    for (const node of nodes) node.mustAnswer();
    const ends = this.actionsOf((nodeId, { id }) => nodeIds.includes(nodeId) && id === asked.id);
    await this.#members.actions.run({ kind: 'disk', nodeIds, fault: asked, ends }, (actionId) =>
      onEach(nodes, (node) => {
        const fault = { ...asked, actionId };
        const isOnlyFault = node.faults.disk.every(({ id }) => id === fault.id);
        return this.#change(node, { disk: [fault], lifetime }, actionId).catch((error: unknown) => {
          // A node's only fault can end the process before its reply is delivered.
          if (!isOnlyFault || !node.diskFailure?.isInjected) throw error;
        });
      }),
    );
  }

  /** Replaces active faults with the same IDs. In a slowed cluster, a delay is slowed too. */
  async applyLinks(asked: readonly PlacedLink[], lifetime?: FaultLifetime): Promise<void> {
    const own = asked.map(({ nodeId, fault }) => this.#atOwnEnd(nodeId, fault));
    const { timing } = this.#members;
    const links = own.map(({ nodeId, fault }) => ({
      nodeId,
      fault: { ...fault, effect: paced(fault.effect, timing) },
    }));
    const nodeIds = [...new Set(links.map(({ nodeId }) => nodeId))];
    await this.#setLinks({ kind: 'link', nodeIds, links }, links, { lifetime });
  }

  /** Cuts every link between nodes of different groups, and removes the faults that `removes` selects. */
  async partition(
    groups: readonly (readonly NodeId[])[],
    options: Pick<Change, 'lifetime' | 'removes'> = {},
  ): Promise<void> {
    for (const nodeId of groups.flat()) this.mustBeKnown(nodeId);
    const { nodeIds, outsiders } = this.#members;
    const all = [...nodeIds, ...outsiders];
    const cuts = cutsBetween(groups, all)
      .map((cut) => fromRunningEnd(cut, this.#members.processes(), outsiders))
      .map(({ nodeId, peer }) => this.#atOwnEnd(nodeId, cutLink(peer)));
    const sides = sidesOf(groups, all);
    await this.#setLinks({ kind: 'partition', nodeIds: sides.flat(), groups: sides }, cuts, options);
  }

  /** Runs an action that adds `links`. */
  async #setLinks(
    request: ActionRequest,
    links: readonly PlacedLink[],
    { lifetime, removes = () => false }: Pick<Change, 'lifetime' | 'removes'>,
  ): Promise<void> {
    for (const { nodeId, fault } of links) {
      if (fault.peer === nodeId) throw new Error('A link fault needs two different nodes.');
      this.mustBeKnown(fault.peer);
      this.#node(nodeId).mustAnswer();
    }
    const { actions, nodeIds } = this.#members;
    const processes = this.#members.processes();
    // A cut at the other end of a link that is cut again must not keep the earlier fault in effect.
    const takesOver: FaultFilter = (nodeId, old) =>
      isFullCut(old) &&
      (canApplyFault(processes, nodeId) || !this.#node(nodeId).alive) &&
      links.some(({ nodeId: end, fault }) => isFullCut(fault) && end === old.peer && fault.peer === nodeId);
    const affects: FaultFilter = (nodeId, old) =>
      removes(nodeId, old) ||
      takesOver(nodeId, old) ||
      links.some((link) => link.nodeId === nodeId && link.fault.id === old.id);
    const nodes = nodeIds
      .filter((id) => links.some(({ nodeId }) => nodeId === id) || this.#faultsOf(id, affects).length > 0)
      .map(this.#node);
    await actions.run({ ...request, ends: this.actionsOf(affects) }, (actionId) => {
      const change = (node: ManagedNode): Promise<void> => {
        const own = links.flatMap(({ nodeId, fault }) =>
          nodeId === node.nodeId ? { ...fault, actionId } : [],
        );
        return this.#change(node, { links: own, removes, takesOver, lifetime }, actionId);
      };
      return onEach(nodes, change);
    });
  }

  async remove(targets: NodeId | readonly NodeId[], faultId: string): Promise<void> {
    const nodeIds = [targets].flat();
    const removes: FaultFilter = (_, { id }) => id === faultId;
    for (const nodeId of nodeIds) {
      if (this.#faultsOf(nodeId, removes).length === 0)
        throw new Error(`n${nodeId} has no active fault "${faultId}".`);
    }
    await this.#clear({ kind: 'clear', nodeIds, scope: 'all', faultId }, removes);
  }

  /** Removes all faults of the nodes, or only those of their disks. */
  async clear(targets: NodeId | readonly NodeId[], scope: 'all' | 'disk' = 'all'): Promise<void> {
    const nodeIds = [targets].flat();
    const removes: FaultFilter = (_, fault) => scope === 'all' || !('peer' in fault);
    for (const node of nodeIds.map(this.#node)) {
      // A node that is down can still have the faults with which it will start.
      if (scope === 'all' && (node.alive || this.#faultsOf(node.nodeId, removes).length === 0))
        node.mustAnswer();
    }
    await this.#clear({ kind: 'clear', nodeIds, scope }, removes);
  }

  /** Resolves to the number of link faults that were removed. */
  async clearLinks(removes: FaultFilter): Promise<number> {
    const faults = this.#members.nodeIds.flatMap((nodeId) =>
      this.#faultsOf(nodeId, removes).map(() => nodeId),
    );
    if (faults.length > 0)
      await this.#clear({ kind: 'clear', nodeIds: [...new Set(faults)], scope: 'links' }, removes);
    return faults.length;
  }

  #clear(request: ActionRequest, removes: FaultFilter): Promise<void> {
    const { nodeIds } = request;
    const ends = this.actionsOf((nodeId, fault) => nodeIds.includes(nodeId) && removes(nodeId, fault));
    return this.#members.actions.run({ ...request, ends }, (actionId) =>
      onEach(nodeIds.map(this.#node), (node) => this.#removeFrom(node, removes, actionId)),
    );
  }

  /** Removes the faults that actions before `actionId` have injected into the node. */
  removeEarlier(node: ManagedNode, actionId: number): Promise<void> {
    return this.#removeFrom(node, (_, fault) => (fault.actionId ?? 0) < actionId, actionId);
  }

  async #removeFrom(node: ManagedNode, removes: FaultFilter, actionId: number): Promise<void> {
    if (this.#faultsOf(node.nodeId, removes).length > 0) await this.#change(node, { removes }, actionId);
  }

  /** Returns the IDs of the actions that have injected the selected faults. */
  actionsOf(matches: FaultFilter): number[] {
    const faults = this.#members.nodeIds.flatMap((nodeId) => this.#faultsOf(nodeId, matches));
    return [...new Set(faults.flatMap(({ actionId }) => actionId ?? []))];
  }

  #faultsOf(nodeId: NodeId, matches: FaultFilter): (DiskFault | LinkFault)[] {
    const { disk, links } = withoutPace(this.#node(nodeId).faults);
    return [...disk, ...links].filter((fault) => matches(nodeId, fault));
  }

  /** Sends the node's new faults and updates its lasting ones before it returns. */
  async #change(node: ManagedNode, change: Change, actionId: number): Promise<void> {
    const { disk = [], links = [], removes = () => false, takesOver = () => false, lifetime } = change;
    const { lasting, isSandbox } = this.#members;
    const { nodeId, alive, faults: before } = node;
    if (alive) node.mustAnswer();
    const removed = this.#faultsOf(nodeId, removes);
    const stays = (old: DiskFault | LinkFault, replacements: readonly { id: string }[]): boolean =>
      !removed.includes(old) && !replacements.some(({ id }) => id === old.id);
    const kept = before.links
      .filter((old) => stays(old, links))
      .map((old) => (takesOver(nodeId, old) ? { ...old, actionId } : old));
    const added = [...disk, ...links];
    lasting.remove(nodeId, (old) => removes(nodeId, old) || added.some(({ id }) => id === old.id));
    lasting.reassign(nodeId, (old) => takesOver(nodeId, old), actionId);
    if (!alive) return;
    if (!isSandbox) for (const fault of added) lasting.add(nodeId, fault, lifetime);
    const faults = {
      disk: [...before.disk.filter((old) => stays(old, disk)), ...disk],
      links: [...kept, ...links],
    };
    await node.setFaults(faults).catch((error: unknown) => {
      lasting.remove(nodeId, (fault) => added.includes(fault));
      throw error;
    });
  }

  /** Applies the link delays of a slowed cluster. A new process has none yet, and the others have none for a new member. */
  async applyPace(): Promise<void> {
    const { timing, nodeIds } = this.#members;
    if (timing.pace === 1) return;
    const running = nodeIds.map(this.#node).filter(({ view }) => view.state === 'running');
    await Promise.allSettled(
      running.map((node) => node.setFaults(withPace(node.faults, timing, { nodeId: node.nodeId, nodeIds }))),
    );
  }

  /** Places a new unmanaged member on the largest side of a partition. The managed nodes apply the cuts. */
  async placeUnmanaged(peer: NodeId): Promise<void> {
    const { lasting, nodeIds, outsiders } = this.#members;
    const others = lasting.outsideLargestSide([...nodeIds, ...outsiders.filter((id) => id !== peer)]);
    for (const nodeId of others.filter((id) => nodeIds.includes(id))) {
      const cut = { ...cutLink(peer), actionId: lasting.cutBy(nodeId) };
      const applied = this.#change(this.#node(nodeId), { links: [{ ...cut }] }, cut.actionId);
      // A node that is down or cannot reply receives the cut at its launch.
      lasting.add(nodeId, cut);
      await applied.catch(() => undefined);
    }
  }

  mustBeKnown(nodeId: NodeId): void {
    if (!this.#members.outsiders.includes(nodeId)) this.#node(nodeId);
  }

  /** A link of a node that the app does not manage gets its fault at the other end. */
  #atOwnEnd(nodeId: NodeId, fault: LinkFault): PlacedLink {
    const { outsiders } = this.#members;
    if (!outsiders.includes(nodeId)) return { nodeId, fault };
    mustHaveOwnEnd(nodeId, fault.peer, outsiders);
    return { nodeId: fault.peer, fault: atOtherEnd(nodeId, fault) };
  }
}

function kill(node: ManagedNode): Promise<void> {
  node.kill();
  return node.gone();
}

function isFullCut(fault: DiskFault | LinkFault): fault is LinkFault {
  return 'peer' in fault && fault.effect.kind === 'cut' && fault.direction === 'both';
}
