// Breaks the connections between simulated nodes, and reports that and their return to each side after a random delay.
import type { Random } from '../../../engine/platform/random.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Network } from './network.ts';
import type { Death, SimulatedNode } from './node.ts';
import { TIME_PER_TICK } from './plan.ts';

export interface ConnectionsWorld {
  readonly schedule: (delay: number, kind: string, run: () => void) => void;
  readonly nodes: readonly SimulatedNode[];
  readonly network: Network;
  readonly count: (what: string) => void;
}

export class Connections {
  readonly #world: ConnectionsWorld;
  readonly #random: Random;

  constructor(world: ConnectionsWorld, random: Random) {
    this.#world = world;
    this.#random = random;
  }

  nodeStarted(node: SimulatedNode): void {
    for (const other of this.#world.nodes)
      if (other !== node && other.isUp) this.reconnect(node.id, other.id);
  }

  /** `how` is null for a node that is shut down, which every peer notices. */
  nodeStopped(node: SimulatedNode, how: Death | null): void {
    for (const other of this.#world.nodes) {
      if (other === node) continue;
      this.#world.network.breakConnection(node.id, other.id);
      // A process that dies closes its connections, but a machine without power does not.
      if (other.isUp && (how === null || this.#random.chance(how === 'crash' ? 0.2 : 0.8)))
        this.#reportLost(other, node.id);
    }
  }

  disconnect(a: NodeId, b: NodeId): void {
    this.#world.network.breakConnection(a, b);
    this.#reportLost(this.nodeOf(a), b);
    this.#reportLost(this.nodeOf(b), a);
  }

  /** The two sides notice at different times that they are connected. */
  reconnect(a: NodeId, b: NodeId): void {
    const { schedule, network, count } = this.#world;
    for (const [node, peer] of [
      [this.nodeOf(a), b],
      [this.nodeOf(b), a],
    ] as const) {
      const { life } = node;
      schedule(1 + this.#random.below(5 * TIME_PER_TICK), 'notice', () => {
        if (node.life !== life || !network.passes(a, b) || !network.passes(b, a)) return;
        count('peer connected');
        node.connected(peer);
      });
    }
  }

  nodeOf(id: NodeId): SimulatedNode {
    const node = this.#world.nodes[id - 1];
    if (node === undefined) throw new RangeError(`no node ${id}`);
    return node;
  }

  #reportLost(node: SimulatedNode, peer: NodeId): void {
    const { life } = node;
    this.#world.schedule(1 + this.#random.below(3 * TIME_PER_TICK), 'notice', () => {
      if (node.life !== life) return;
      this.#world.count('peer lost');
      node.lost(peer);
    });
  }
}
