// Many links that are cut, in few words.
import type { NodeId } from '../../../../engine/raft/types.ts';
import { nodeName } from './appearance.ts';

/** Fewer are named one by one. */
const CUTS_MIN = 3;

/** The sides, as in `n1, n2 | n3, n4, n5`, where the links that are cut are just those between such sides; otherwise null. */
export function sidesWords(cuts: readonly (readonly [NodeId, NodeId])[]): string | null {
  const apart = new Set(cuts.flatMap(([one, other]) => [`${one} ${other}`, `${other} ${one}`]));
  const nodes = [...new Set(cuts.flat())].sort((left, right) => left - right);
  const reached = nodes.map((id) => nodes.filter((other) => !apart.has(`${id} ${other}`)));
  const sides = [...new Map(reached.map((side) => [side.join(), side])).values()];
  // In a partition each node is on one side only.
  if (apart.size < 2 * CUTS_MIN || sides.flat().length !== nodes.length) return null;
  return sides.map((side) => side.map(nodeName).join(', ')).join(' | ');
}
