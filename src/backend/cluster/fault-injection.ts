// Applies and removes the disk and link faults of the supervisor's nodes, and reports every fault that is injected.

import { ExitCode } from '../../../engine/protocol/control/control.ts';
import {
  type DiskFault,
  diskFaultWords,
  type LinkFault,
  NO_FAULTS,
  type NodeFaults,
} from '../../../engine/protocol/control/faults.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { FaultAction } from '../../analysis/model/fault-result.ts';
import type { Injection } from '../../cluster/failover/fault-tracker.ts';
import type { ManagedNode } from '../../cluster/local/managed-node.ts';
import { linkWords } from './action-text.ts';
import { throwFailures } from './error-text.ts';
import { atOtherEnd, cutLink, cutsBetween, fromRunningEnd, mustHaveOwnEnd, sidesOf } from './link-faults.ts';
import type { NetworkFaults } from './network-faults.ts';
import { paced, type Timing, withPace } from './timing.ts';

export interface FaultListener {
  /** `cutPeer` is set if the link from the node to that peer has been cut in both directions. */
  onRemark(text: string, nodeId: NodeId | null, cutPeer?: NodeId): void;
  /** Called when Repair has lost entries, and has kept those up to `lastIndex`. */
  onTruncated?(lastIndex: number): void;
  /** Called right before a fault is injected, or when one is observed. `outcome` rejects if the fault is refused. */
  onFault?(action: FaultAction, outcome: Promise<Injection>): void;
}

interface Members {
  readonly nodeIds: readonly NodeId[];
  readonly outsiders: readonly NodeId[];
  readonly timing: Timing;
  readonly network: NetworkFaults;
  readonly isSandbox: boolean;
  processes(): ProcessView[];
}

function powerCutText(seed: number | null): string {
  return seed === null ? 'unsynced data is discarded' : `seed ${seed}`;
}

export class FaultInjection {
  readonly #members: Members;
  readonly #node: (nodeId: NodeId) => ManagedNode;
  readonly #listener: FaultListener;

  /** `node` throws for a node that the app does not manage. */
  constructor(members: Members, node: (nodeId: NodeId) => ManagedNode, listener: FaultListener) {
    this.#members = members;
    this.#node = node;
    this.#listener = listener;
  }

  /** Runs `work`, which injects the fault, and reports the fault and its outcome. */
  run<T>(action: FaultAction, work: () => Promise<T>, learn?: (result: T) => Injection): Promise<T> {
    let settle: (outcome: Promise<Injection>) => void = () => {};
    const outcome = new Promise<Injection>((resolve) => {
      settle = resolve;
    });
    // The caller receives the error.
    outcome.catch(() => undefined);
    this.#listener.onFault?.(action, outcome);
    try {
      const done = work();
      settle(done.then((result) => learn?.(result) ?? {}));
      return done;
    } catch (error) {
      settle(Promise.reject(error));
      throw error;
    }
  }

  /** Reports a silence, or an exit that no command or injected fault explains. `before` is the previous report. */
  observe({ nodeId, state, exit, silentSince }: ProcessView, before: ProcessView | undefined): void {
    if (before === undefined || !this.#members.nodeIds.includes(nodeId)) return;
    if (silentSince !== undefined && before.silentSince === undefined) {
      this.#listener.onFault?.({ kind: 'pause', nodeId, observed: 'silence' }, Promise.resolve({}));
      this.#listener.onRemark(`n${nodeId} became unresponsive`, nodeId);
    }
    if (state !== 'crashed' || before.state === 'crashed' || exit === null || this.#node(nodeId).ending)
      return;
    const { code, signal, killPoint } = exit;
    // The command that starts a node reports a failed start.
    const mayFail = before.state === 'starting' || this.#node(nodeId).diskFailure?.isInjected;
    if (mayFail && signal === null && code !== ExitCode.stopped) return;
    const action: FaultAction = {
      kind: 'kill',
      nodeId,
      observed: { code, signal },
      ...(killPoint && { killPoint }),
    };
    this.#listener.onFault?.(action, Promise.resolve({}));
  }

  /** `seed` selects the unsynced writes that are kept or torn. Null discards all of them. */
  cutPower(node: ManagedNode, seed: number | null): Promise<void> {
    node.mustAnswer();
    this.#listener.onRemark(`Cut the power of ${node.name} (${powerCutText(seed)})`, node.nodeId);
    return this.#cutPower(node, seed);
  }

  /** A paused node is resumed so that it can discard its data. With a seed, it is killed and keeps all of it, as an unresponsive node does. */
  async cutPowerOfAll(nodes: readonly ManagedNode[], seed: number | null): Promise<void> {
    if (nodes.length === 0) throw new Error('No node is running.');
    const names = nodes.map(({ name }) => name).join(', ');
    this.#listener.onRemark(`Cut the power of ${names} simultaneously (${powerCutText(seed)})`, null);
    const cuts = nodes.map(async (node) => {
      if (seed === null && node.view.state === 'paused') node.resume();
      if (node.view.state === 'running' && node.view.silentSince === undefined)
        return this.#cutPower(node, seed === null ? null : seed + node.nodeId);
      return this.run({ kind: 'kill', nodeId: node.nodeId }, () => {
        node.kill();
        return node.gone();
      });
    });
    throwFailures(await Promise.allSettled(cuts));
  }

  #cutPower(node: ManagedNode, seed: number | null): Promise<void> {
    const learn = (): Injection => ({ powerCut: node.lastPowerCut });
    return this.run({ kind: 'powerCut', nodeId: node.nodeId }, () => node.cutPower(seed), learn);
  }

  /** Replaces an active fault with the same ID. */
  async applyDisk(nodeId: NodeId, fault: DiskFault): Promise<void> {
    const node = this.#node(nodeId);
    const disk = [...node.faults.disk.filter(({ id }) => id !== fault.id), fault];
    node.mustAnswer();
    const apply = (): Promise<void> =>
      node.setFaults({ ...node.faults, disk }).catch((error: unknown) => {
        // A node's only fault can end the process before its reply is delivered.
        if (disk.length > 1 || !node.diskFailure?.isInjected) throw error;
      });
    const isRemoved = (): boolean => node.alive && !node.faults.disk.includes(fault);
    await this.run({ kind: 'disk', nodeId, fault }, apply, () => ({ isRemoved }));
    this.#listener.onRemark(`Disk fault on n${nodeId}: ${diskFaultWords(fault)}`, nodeId);
  }

  /** Replaces an active fault with the same ID. In a slowed cluster, its delay is slowed too. */
  async applyLink(from: NodeId, asked: LinkFault, isStored = false): Promise<void> {
    const { nodeId, fault } = this.#atOwnEnd(from, asked);
    await this.run({ kind: 'link', nodeId, fault }, () => this.#setLink(nodeId, fault, isStored));
  }

  async remove(nodeId: NodeId, faultId: string): Promise<void> {
    const node = this.#node(nodeId);
    const disk = node.faults.disk.filter(({ id }) => id !== faultId);
    const links = node.faults.links.filter(({ id }) => id !== faultId);
    if (disk.length + links.length === node.faults.disk.length + node.faults.links.length) {
      throw new Error(`n${nodeId} has no active fault "${faultId}".`);
    }
    if (node.alive) await node.setFaults({ disk, links });
    this.#members.network.remove(nodeId, faultId);
    this.#listener.onRemark(`Removed the fault ${faultId} from n${nodeId}`, nodeId);
  }

  /** Removes all faults of the node. */
  async clear(nodeId: NodeId): Promise<void> {
    const node = this.#node(nodeId);
    const hasOnlyLastingFaults = !node.alive && node.faults.links.length > 0;
    if (!hasOnlyLastingFaults) await node.setFaults(this.#withPace(node, NO_FAULTS));
    this.#members.network.remove(nodeId);
    this.#listener.onRemark(`Removed all faults from n${nodeId}`, nodeId);
  }

  /** Applies the link delays of a slowed cluster. A new process has none yet, and the others have none for a new member. */
  async applyPace(): Promise<void> {
    if (this.#members.timing.pace === 1) return;
    const running = this.#members.nodeIds.map(this.#node).filter(({ view }) => view.state === 'running');
    await Promise.allSettled(running.map((node) => node.setFaults(this.#withPace(node, node.faults))));
  }

  #withPace({ nodeId }: ManagedNode, faults: NodeFaults): NodeFaults {
    const { timing, nodeIds } = this.#members;
    return withPace(faults, timing, { nodeId, nodeIds });
  }

  /** Cuts every link between nodes of different groups. Nodes in no group keep all their links. */
  async partition(groups: readonly (readonly NodeId[])[], isStored = false): Promise<void> {
    for (const nodeId of groups.flat()) this.mustBeKnown(nodeId);
    const { nodeIds, outsiders } = this.#members;
    const all = [...nodeIds, ...outsiders];
    const cuts = cutsBetween(groups, all)
      .map((cut) => fromRunningEnd(cut, this.#members.processes(), outsiders))
      .map(({ nodeId, peer }) => this.#atOwnEnd(nodeId, cutLink(peer)));
    const sides = sidesOf(groups, all);
    const [first = 0] = sides.toSorted((a, b) => a.length - b.length).flat();
    await this.run({ kind: 'partition', nodeId: first, groups: sides }, async () => {
      for (const { nodeId, fault } of cuts) await this.#setLink(nodeId, fault, isStored);
    });
  }

  /** Places a new unmanaged member on the largest side of a partition. The managed nodes apply the cuts. */
  async placeUnmanaged(peer: NodeId): Promise<void> {
    const { network, nodeIds, outsiders } = this.#members;
    const others = network.outsideLargestSide([...nodeIds, ...outsiders.filter((id) => id !== peer)]);
    for (const nodeId of others.filter((id) => nodeIds.includes(id))) {
      network.add(nodeId, cutLink(peer));
      // A node that is down receives the cut at its launch.
      await this.#setLink(nodeId, cutLink(peer), false).catch(() => undefined);
    }
  }

  mustBeKnown(nodeId: NodeId): void {
    if (!this.#members.outsiders.includes(nodeId)) this.#node(nodeId);
  }

  /** A link of a node that the app does not manage gets its fault at the other end. */
  #atOwnEnd(nodeId: NodeId, fault: LinkFault): { nodeId: NodeId; fault: LinkFault } {
    const { outsiders } = this.#members;
    if (!outsiders.includes(nodeId)) return { nodeId, fault };
    mustHaveOwnEnd(nodeId, fault.peer, outsiders);
    return { nodeId: fault.peer, fault: atOtherEnd(nodeId, fault) };
  }

  /** The fault of a lesson's line (`isStored`) or of a sandbox ends with the process, because stored lines depend on that. */
  async #setLink(nodeId: NodeId, asked: LinkFault, isStored: boolean): Promise<void> {
    const node = this.#node(nodeId);
    const fault = { ...asked, effect: paced(asked.effect, this.#members.timing) };
    if (fault.peer === nodeId) throw new Error('A link fault needs two different nodes.');
    this.mustBeKnown(fault.peer);
    const links = [...node.faults.links.filter(({ id }) => id !== fault.id), fault];
    await node.setFaults({ ...node.faults, links });
    if (isStored || this.#members.isSandbox) this.#members.network.remove(nodeId, fault.id);
    else this.#members.network.add(nodeId, fault);
    const isCut = fault.effect.kind === 'cut' && fault.direction === 'both';
    this.#listener.onRemark(`Link ${linkWords(nodeId, fault)}`, nodeId, isCut ? fault.peer : undefined);
  }
}
