// The faults on the links between a user's programs, which the router applies.

import type { LinkEffect, LinkFault } from '../../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { cutsBetween } from '../../../backend/cluster/link-faults.ts';
import type { MaelstromCluster } from '../maelstrom/cluster.ts';
import type { LinkFaults } from '../maelstrom/types.ts';

const DIRECTIONS = ['inbound', 'outbound', 'both'] as const;

interface Direction {
  from: NodeId;
  to: NodeId;
}

export class LabLinks {
  readonly #cluster: MaelstromCluster;
  /** By sender and receiver. */
  readonly #faults = new Map<string, LinkFaults & Direction>();

  constructor(cluster: MaelstromCluster) {
    this.#cluster = cluster;
  }

  apply(nodeId: NodeId, fault: LinkFault): void {
    this.#change(directionsOf(nodeId, fault), faultsOf(fault.effect));
  }

  /** `faultId` is `cut:PEER:DIRECTION`, as in the cluster view. */
  remove(nodeId: NodeId, faultId: string): void {
    const [, peer, given] = /^cut:(\d+):(\w+)$/.exec(faultId) ?? [];
    const direction = DIRECTIONS.find((known) => known === given);
    if (direction === undefined)
      throw new Error(`n${nodeId} has no fault "${faultId}". Run "heal" to remove all faults.`);
    this.#change(directionsOf(nodeId, { peer: Number(peer), direction }), { isCut: false });
  }

  /** Removes the faults of the links that touch all of `ends`. */
  clear(ends: readonly NodeId[], cutsOnly = false): void {
    const links = [...this.#faults.values()].filter(({ from, to }) =>
      ends.every((id) => id === from || id === to),
    );
    this.#change(links, cutsOnly ? { isCut: false } : { isCut: false, delayMs: 0, lossRate: 0 });
  }

  /** Adds cuts between the groups. A single group is isolated from the other nodes. */
  partition(groups: readonly (readonly NodeId[])[], replace = false): void {
    const cuts = cutsBetween(groups, this.#cluster.nodeIds);
    if (replace) this.clear([], true);
    this.#change(
      cuts.flatMap(({ from, to }) => directionsOf(from, { peer: to, direction: 'both' })),
      { isCut: true },
    );
  }

  heal(): void {
    this.#faults.clear();
    this.#cluster.heal();
  }

  #change(directions: readonly Direction[], change: LinkFaults): void {
    const links = directions.map(({ from, to }) => ({
      ...this.#faults.get(`${from} ${to}`),
      ...change,
      from,
      to,
    }));
    this.#cluster.setLinks(links);
    for (const link of links) this.#faults.set(`${link.from} ${link.to}`, link);
  }
}

function directionsOf(
  nodeId: NodeId,
  { peer, direction }: Pick<LinkFault, 'peer' | 'direction'>,
): Direction[] {
  if (nodeId === peer) throw new Error('A link requires two different nodes.');
  return [
    ...(direction === 'inbound' ? [] : [{ from: nodeId, to: peer }]),
    ...(direction === 'outbound' ? [] : [{ from: peer, to: nodeId }]),
  ];
}

function faultsOf(effect: LinkEffect): LinkFaults {
  if (effect.kind === 'cut') return { isCut: true };
  if (effect.kind === 'loss') return { lossRate: effect.probability };
  if (effect.jitterMs > 0)
    throw new Error('The links of these nodes have no jitter. Specify only the delay.');
  return { delayMs: effect.delayMs };
}
