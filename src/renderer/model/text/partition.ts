// Recognizes a partition among many links that are cut.
import type { NodeId } from '../../../../engine/raft/types.ts';

/** Fewer are named one by one. */
const CUTS_MIN = 3;

/** Returns the sides, if the links that are cut are exactly those between such sides, and otherwise null. */
export function sidesOf(cuts: readonly (readonly [NodeId, NodeId])[]): NodeId[][] | null {
  const apart = new Set(cuts.flatMap(([one, other]) => [`${one} ${other}`, `${other} ${one}`]));
  const nodes = [...new Set(cuts.flat())].sort((left, right) => left - right);
  const reached = nodes.map((id) => nodes.filter((other) => !apart.has(`${id} ${other}`)));
  const sides = [...new Map(reached.map((side) => [side.join(), side])).values()];
  // In a partition each node is on one side only.
  if (apart.size < 2 * CUTS_MIN || sides.flat().length !== nodes.length) return null;
  return sides;
}
