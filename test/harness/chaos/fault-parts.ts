// Translates a fault of the schedule into the link and disk faults that each node must be told.
import {
  figureOfFault,
  LINK_EFFECTS,
  type LinkEffect,
  type LinkFault,
  type NamedDiskFault,
  namedDiskFault,
} from '../../../engine/protocol/control/faults.ts';
import type { NodeFaultPart } from './chaos-cluster.ts';
import type { PlannedFault } from './schedule.ts';

type Direction = LinkFault['direction'];

/** All links of `node` to `peers`, with one effect. */
function linksOf(
  fault: PlannedFault,
  {
    node,
    peers,
    direction,
    effect,
  }: { node: number; peers: readonly number[]; direction: Direction; effect: LinkEffect },
): NodeFaultPart {
  const links = peers.map((peer) => ({ id: `chaos-${fault.number}-${peer}`, peer, direction, effect }));
  return { node, links };
}

/** `ids` are all nodes, `victim` is the one that the fault is about. Throws a RangeError for a fault of another sort. */
export function linkParts(fault: PlannedFault, victim: number, ids: readonly number[]): NodeFaultPart[] {
  const others = ids.filter((id) => id !== victim);
  const cut = LINK_EFFECTS.cut.of();
  switch (fault.kind) {
    case 'isolate':
    case 'flap':
      return [linksOf(fault, { node: victim, peers: others, direction: 'both', effect: cut })];
    case 'oneWay': {
      const direction = fault.intensity < 0.5 ? 'inbound' : 'outbound';
      return [linksOf(fault, { node: victim, peers: others, direction, effect: cut })];
    }
    case 'bridge': {
      // The first of the others stays connected to all. The rest fall into two groups that do not see each other.
      const half = others.slice(0, Math.ceil((ids.length - 1) / 2));
      const side = new Set([victim, ...half.slice(1)]);
      const far = others.filter((id) => !side.has(id) && id !== others[0]);
      return [...side].map((node) => linksOf(fault, { node, peers: far, direction: 'both', effect: cut }));
    }
    case 'shatter':
      return ids.map((node) =>
        linksOf(fault, { node, peers: ids.filter((id) => id !== node), direction: 'both', effect: cut }),
      );
    case 'slowLinks': {
      const delayMs = Math.ceil(5 + 95 * fault.intensity);
      const effect = LINK_EFFECTS.delay.of(delayMs, delayMs);
      return [linksOf(fault, { node: victim, peers: others, direction: 'both', effect })];
    }
    case 'lossyLinks': {
      const effect = LINK_EFFECTS.loss.of(2 + 40 * fault.intensity);
      return [linksOf(fault, { node: victim, peers: others, direction: 'both', effect })];
    }
    default:
      throw new RangeError(`${fault.kind} is no fault of links`);
  }
}

/** `intensity`, from 0 to 1, is that of a fault that takes a figure. */
export function diskPart(
  { number, intensity }: PlannedFault,
  name: NamedDiskFault,
  victim: number,
): NodeFaultPart {
  const range = figureOfFault(name);
  const figure = range && Math.max(range.min, Math.round(range.usual * intensity));
  return { node: victim, disk: [{ ...namedDiskFault(name, figure), id: `chaos-${number}` }] };
}
