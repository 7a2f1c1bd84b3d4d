// Lays out the stage of step mode or a lesson: the nodes, and the client's card if there is room for it.
import type { NodeId } from '../../../../engine/raft/types.ts';
import {
  type Box,
  type CardKind,
  coversCard,
  isLiveCard,
  LABELED_STEP_CARD_WIDTH_MIN,
  type LinkPath,
  layoutTopology,
  overlaps,
  type Point,
  pointAt,
  type Size,
  type TopologyLayout,
} from './topology-layout.ts';

export interface StepLayout {
  layout: TopologyLayout;
  /** Null if the client is shown as a line below the nodes. */
  client: Box | null;
}

const MARGIN = 14;
/** The client's card has a heading and a row for each request. */
const HEADING_HEIGHT = 34;
/** A lesson on real nodes has longer requests and more of them, without a line for the client's ID. */
const CLIENT_CARDS = {
  step: { width: 204, rowHeight: 31, rows: [3, 2] },
  live: { width: 320, rowHeight: 17, rows: [5, 4, 3] },
} as const;
const SHARES = Array.from({ length: 41 }, (_, step) => step / 40);

const clientCard = (kind: CardKind) => CLIENT_CARDS[isLiveCard(kind) ? 'live' : 'step'];

export function requestRowsIn({ height }: Box, kind: CardKind): number {
  return (height - HEADING_HEIGHT) / clientCard(kind).rowHeight;
}

/** The client takes the top left corner if it is free, or else a column that the nodes can spare. */
export function layoutWithClient(
  ids: readonly NodeId[],
  stage: Size,
  sides: readonly (readonly NodeId[])[],
  kind: CardKind,
): StepLayout {
  const layout = layoutTopology(ids, stage, sides, kind);
  const { width, rowHeight, rows } = clientCard(kind);
  const boxes = rows
    .map((count) => HEADING_HEIGHT + count * rowHeight)
    .filter((height) => height + MARGIN <= stage.height && width + MARGIN <= stage.width)
    .map((height) => ({ x: MARGIN + width / 2, y: MARGIN + height / 2, width, height }));
  const corner = boxes.find((box) => isFree(layout, box));
  if (corner !== undefined) return { layout, client: corner };
  const beside = layoutTopology(ids, stage, sides, kind, MARGIN + width);
  const isAsClear =
    stage.width >= width + beside.card.width + 3 * MARGIN &&
    beside.card.width >= (isLiveCard(kind) ? layout.card.width : LABELED_STEP_CARD_WIDTH_MIN) &&
    beside.columns.length === layout.columns.length &&
    beside.links.every(({ path }) => path.bend === undefined);
  return isAsClear && boxes[0] ? { layout: beside, client: boxes[0] } : { layout, client: null };
}

function isFree(layout: TopologyLayout, box: Box): boolean {
  const padded = { ...box, width: box.width + MARGIN, height: box.height + MARGIN };
  return (
    layout.columns.length === 0 &&
    !coversCard(layout, padded) &&
    !layout.links.some(({ path }) => crosses(path, padded))
  );
}

function crosses(path: LinkPath, box: Box): boolean {
  return SHARES.some((share) => overlaps(box, { ...pointAt(path, share), width: 0, height: 0 }));
}

/** Returns the line from the client's edge to a node's edge. Null if another card is in the way. */
export function pathToNode({ nodes, card }: TopologyLayout, client: Box, nodeId: NodeId): LinkPath | null {
  const target = nodes.find(({ id }) => id === nodeId)?.center;
  if (target === undefined) return null;
  const path = { start: edgeOf(client, target), end: edgeOf({ ...target, ...card }, client) };
  return nodes.some(({ id, center }) => id !== nodeId && crosses(path, { ...center, ...card })) ? null : path;
}

function edgeOf(box: Box, toward: Point): Point {
  const share = Math.min(box.width / Math.abs(toward.x - box.x), box.height / Math.abs(toward.y - box.y)) / 2;
  return pointAt({ start: box, end: toward }, share);
}
