// Derives the sides of a network partition from the links that are cut.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { isVoterUp, membersOf } from '../../../analysis/model/membership.ts';
import { quorumState } from '../../../analysis/model/quorum.ts';
import { isDown } from '../text/appearance.ts';
import { cutPairs, type LinkState } from './links.ts';

export type Sides = readonly (readonly NodeId[])[];

/** Returns the groups of nodes that cannot reach each other, smallest first. Empty if there is no partition. */
export function partitionSides({ nodes }: Pick<ClusterView, 'nodes'>, links: readonly LinkState[]): Sides {
  const cuts = new Set(cutPairs(links).flatMap(([a, b]) => [`${a} ${b}`, `${b} ${a}`]));
  if (cuts.size === 0) return [];
  const isCut = (a: NodeId, b: NodeId) => cuts.has(`${a} ${b}`);
  const ids = nodes.map(({ process }) => process.nodeId);
  let sides = connectedGroups(ids, isCut);
  if (sides.length === 1) {
    // A node that is down connects nothing, even if its own link faults ended with its process.
    const down = nodes.filter(isDown).map(({ process }) => process.nodeId);
    sides = connectedGroups(
      ids.filter((id) => !down.includes(id)),
      isCut,
    );
    for (const id of down)
      (sides.find((side) => !side.some((other) => isCut(id, other))) ?? sides[0])?.push(id);
  }
  if (sides.length < 2) return [];
  for (const side of sides) side.sort((left, right) => left - right);
  return sides.sort((left, right) => left.length - right.length || (left[0] ?? 0) - (right[0] ?? 0));
}

/** Puts all isolated nodes on one side, so that a test that disconnects many nodes needs only one wall for them. */
export function withIsolatedTogether(sides: Sides): Sides {
  const isolated = sides.filter(({ length }) => length === 1).flat();
  const groups = sides.filter(({ length }) => length > 1);
  return isolated.length < 2 || groups.length === 0 ? sides : [isolated, ...groups];
}

function connectedGroups(ids: readonly NodeId[], isCut: (a: NodeId, b: NodeId) => boolean): NodeId[][] {
  let groups: NodeId[][] = [];
  for (const id of ids) {
    const reached = groups.filter((group) => group.some((other) => !isCut(id, other)));
    groups = [...groups.filter((group) => !reached.includes(group)), [...reached.flat(), id]];
  }
  return groups;
}

export interface SideQuorum {
  name: 'Majority' | 'Minority' | 'Half';
  /** The voters on this side that are up. */
  up: number;
  voters: number;
  hasQuorum: boolean;
}

export function quorumOf(view: Pick<ClusterView, 'nodes'>, side: readonly NodeId[]): SideQuorum {
  const { voters, votersOutgoing } = membersOf(view);
  const others = [...new Set([...voters, ...votersOutgoing])].filter((id) => !side.includes(id));
  const up = voters.filter((id) => side.includes(id) && isVoterUp(view, id)).length;
  const excess = 2 * up - voters.length;
  return {
    name: excess > 0 ? 'Majority' : excess < 0 ? 'Minority' : 'Half',
    up,
    voters: voters.length,
    hasQuorum: quorumState(view, others).obstacle === null,
  };
}
