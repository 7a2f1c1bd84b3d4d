// Derives the sides of a network partition from the links that are cut.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from './cluster-view.ts';
import { isDown } from './process-state.ts';

/** Returns whether the link between the nodes is cut in both directions, at either end. */
export function isCut({ nodes }: Pick<ClusterView, 'nodes'>, a: NodeId, b: NodeId): boolean {
  const cuts = (from: NodeId, to: NodeId, ignored: 'inbound' | 'outbound'): boolean =>
    nodes.some(
      ({ process, links }) =>
        process.nodeId === from &&
        links.some(
          ({ peer, direction, effect }) => peer === to && effect.kind === 'cut' && direction !== ignored,
        ),
    );
  return (
    (cuts(a, b, 'inbound') || cuts(b, a, 'outbound')) && (cuts(b, a, 'inbound') || cuts(a, b, 'outbound'))
  );
}

export type Sides = readonly (readonly NodeId[])[];

/** Returns the groups of nodes that cannot reach each other, smallest first. Empty if there is no partition. */
export function partitionSides({ nodes }: Pick<ClusterView, 'nodes'>): Sides {
  if (nodes.every(({ links }) => links.length === 0)) return [];
  const isApart = (a: NodeId, b: NodeId): boolean => isCut({ nodes }, a, b);
  const ids = nodes.map(({ process }) => process.nodeId);
  let sides = connectedGroups(ids, isApart);
  if (sides.length === 1) {
    // A node that is down connects nothing, even if its own link faults ended with its process.
    const down = nodes.filter(isDown).map(({ process }) => process.nodeId);
    sides = connectedGroups(
      ids.filter((id) => !down.includes(id)),
      isApart,
    );
    for (const id of down)
      (sides.find((side) => !side.some((other) => isApart(id, other))) ?? sides[0])?.push(id);
  }
  if (sides.length < 2) return [];
  for (const side of sides) side.sort((left, right) => left - right);
  return sides.sort((left, right) => left.length - right.length || (left[0] ?? 0) - (right[0] ?? 0));
}

function connectedGroups(ids: readonly NodeId[], isApart: (a: NodeId, b: NodeId) => boolean): NodeId[][] {
  let groups: NodeId[][] = [];
  for (const id of ids) {
    const reached = groups.filter((group) => group.some((other) => !isApart(id, other)));
    groups = [...groups.filter((group) => !reached.includes(group)), [...reached.flat(), id]];
  }
  return groups;
}
