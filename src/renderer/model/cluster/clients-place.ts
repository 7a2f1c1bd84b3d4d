// Chooses the node at which the app's clients point, and their place on the stage.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ClientRoute, ClusterView } from '../../../analysis/model/cluster-view.ts';
import {
  type Box,
  coversCard,
  overlaps,
  type Point,
  pointAt,
  SIDE_HEADING_HEIGHT,
  type Size,
  type TopologyLayout,
} from './topology-layout.ts';

export interface ClientsPlace {
  box: Box;
  /** The arrow, from the edge of the box to the edge of the card. */
  start: Point;
  end: Point;
  arrowBox: Box;
}

const SIZE: Size = { width: 70, height: 34 };
const MARGIN = 4;
const ARROW_LENGTHS = [56, 32, 16];
const DIRECTIONS: readonly Point[] = [
  { x: -1, y: 0 },
  { x: 1, y: 0 },
  { x: 0, y: 1 },
  { x: 0, y: -1 },
];
/** Positions along an edge of the card, as shares of its length from the middle. */
const OFFSETS = [0, -0.3, 0.3];
/** Takes the place of the middle on the top edge, whose right half has the badges. */
const TOP_OFFSET = -0.22;
const ARROW_WIDTH = 12;
const LINK_SHARES = Array.from({ length: 41 }, (_, step) => step / 40);
const LINK_CLEARANCE: Size = { width: 20, height: 20 };

/** Returns null if no load runs, or if none of its requests has been acknowledged yet. */
export function clientRouteOf({ workload, experiment, nodes, step }: ClusterView): ClientRoute | null {
  if (step !== undefined) return null;
  const ofLoad = workload.running ? workload.route : undefined;
  // The writer of Kill leader replaces the demo load, whose status is not updated meanwhile.
  const ofWriter = experiment !== null && 'route' in experiment ? experiment.route : undefined;
  const route = ofWriter ?? ofLoad;
  if (route === undefined) return null;
  const node = nodes.find(({ process }) => process.nodeId === route.nodeId);
  if (node === undefined) return null;
  return { nodeId: route.nodeId, isWaiting: route.isWaiting || node.process.state !== 'running' };
}

/** Returns a place beside the node, on its side of a partition and clear of links if possible. Null if there is no room. */
export function placeClients(
  layout: TopologyLayout,
  stage: Size,
  nodeId: NodeId,
  { taken = [], size = SIZE }: { taken?: readonly Box[]; size?: Size } = {},
): ClientsPlace | null {
  const center = layout.nodes.find(({ id }) => id === nodeId)?.center;
  if (center === undefined) return null;
  const column = layout.columns.findLast(({ left }) => left < center.x);
  const { left, width } = column ?? { left: 0, width: stage.width };
  const top = column === undefined ? 0 : SIDE_HEADING_HEIGHT + 2 * MARGIN;
  const free = placesAround(center, layout.card, size).filter(
    ({ box }) =>
      Math.abs(box.x - left - width / 2) <= (width - box.width) / 2 - MARGIN &&
      box.y - box.height / 2 >= top + MARGIN &&
      box.y + box.height / 2 <= stage.height - MARGIN &&
      !coversCard(layout, box) &&
      !taken.some((other) => overlaps(box, other)),
  );
  const onLinks = layout.links.flatMap(({ path, crossesWall }) =>
    crossesWall ? [] : LINK_SHARES.map((share) => ({ ...pointAt(path, share), ...LINK_CLEARANCE })),
  );
  const covered = free.map(
    ({ box, arrowBox }) =>
      onLinks.filter((point) => overlaps(box, point) || overlaps(arrowBox, point)).length,
  );
  return free[covered.indexOf(Math.min(...covered))] ?? null;
}

function placesAround(center: Point, card: Size, size: Size): ClientsPlace[] {
  return ARROW_LENGTHS.flatMap((length) =>
    OFFSETS.flatMap((offset) =>
      DIRECTIONS.map(({ x, y }) => {
        const along = y < 0 && offset === 0 ? TOP_OFFSET : offset;
        const end = {
          x: center.x + (x === 0 ? along : x / 2) * card.width,
          y: center.y + (y === 0 ? along : y / 2) * card.height,
        };
        const start = { x: end.x + x * length, y: end.y + y * length };
        const box = { x: start.x + (x * size.width) / 2, y: start.y + (y * size.height) / 2, ...size };
        const arrowBox = {
          ...pointAt({ start, end }, 0.5),
          width: x === 0 ? ARROW_WIDTH : length,
          height: y === 0 ? ARROW_WIDTH : length,
        };
        return { box, start, end, arrowBox };
      }),
    ),
  );
}
