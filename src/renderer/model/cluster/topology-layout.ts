// Where nodes and links stand in the topology. Pure geometry in pixels; draws nothing.
import type { NodeId } from '../../../../engine/raft/types.ts';

export interface Point {
  x: number;
  y: number;
}

export interface Size {
  width: number;
  height: number;
}

export interface PlacedNode {
  id: NodeId;
  center: Point;
}

/** From the sender's edge to the receiver's: straight, or with a bend in the middle, past a card between them. */
export interface LanePath {
  start: Point;
  bend?: Point;
  end: Point;
}

/** Both lanes of a link run side by side, keeping to their right. */
export interface PlacedLink {
  a: NodeId;
  b: NodeId;
  forward: LanePath;
  backward: LanePath;
  /** Where its label stands, and which share of the way forward that is. */
  middle: Point;
  middleShare: number;
  /** There is no room for words in the middle. */
  isCrowded?: boolean;
}

/** How much of itself a node shows: everything, the same closer together, one figure, or only who it is and its menu. */
export type Density = 'full' | 'compact' | 'small' | 'tiny';

export interface CardSize extends Size {
  density: Density;
  /** Without figures: who it is, what is wrong, and its buttons. */
  isBare?: boolean;
}

export interface TopologyLayout {
  /** Of every node: the largest at which no card covers another one or a link between others. */
  card: CardSize;
  nodes: readonly PlacedNode[];
  links: readonly PlacedLink[];
}

const BARE_CARD: CardSize = { density: 'small', width: 176, height: 70, isBare: true };
const CARD_SIZES: readonly CardSize[] = [
  { density: 'full', width: 248, height: 136 },
  { density: 'compact', width: 220, height: 116 },
  { density: 'small', width: 188, height: 88 },
  BARE_CARD,
];
/** Where the links of more than four nodes would have no room otherwise. */
const TINY_CARD: CardSize = { density: 'tiny', width: 144, height: 42 };

const MARGIN = 14;
const LANE_OFFSET = 5;
const EDGE_GAP = 7;
/** Cards side by side leave room for a link and its label between them, cards above each other for the link. */
const APART_X = 60;
const APART_Y = 34;
/** Of two rows, so that the links between them and their labels have room. Only the smallest cards do with less. */
const BETWEEN_ROWS = 60;
const CLEARANCE = 6;
/** From a card's side to where a link leaves it above or below. */
const CORNER = 14;
const LABEL_HEIGHT = 24;
const BRIEF_LABEL_WIDTH = 64;
/** A triangle wider than this, against its height, reads as a line. */
const STRETCH_MAX = 2.2;

/**
 * Nodes on an ellipse, never three in a line: an odd number with the first at the top, an even one with an edge
 * there, so that two, four and six use a wide space well. Read anticlockwise; one node more moves the others least.
 */
export function layoutTopology(ids: readonly NodeId[], area: Size): TopologyLayout {
  const round = CARD_SIZES.map((card) => ({ card, nodes: placeNodes(ids, area, card) }));
  const { card, nodes } = round.find((layout) => fits(layout.nodes, layout.card)) ?? inTwoRows(ids, area);
  const links = nodes.flatMap((left, position) =>
    nodes.slice(position + 1).map((right) => {
      const isHidden = nodes.some(
        (node) => node !== left && node !== right && covers(node, card, left.center, right.center),
      );
      return isHidden ? linkBetweenRows(left, right, nodes, card) : placeLink(left, right, card);
    }),
  );
  return { card, nodes, links: ids.length > 3 ? withFreeMiddles(links, nodes, card) : links };
}

/** Where a round would hide links: the nodes from left to right, in turn above and below. */
function inTwoRows(ids: readonly NodeId[], area: Size): { card: CardSize; nodes: PlacedNode[] } {
  const card =
    CARD_SIZES.find(
      ({ width, height }) =>
        area.height - 2 * height - MARGIN >= BETWEEN_ROWS &&
        (2 * (area.width - width - 2 * MARGIN)) / (ids.length - 1) - width >= APART_X,
    ) ?? (ids.length > 4 ? TINY_CARD : BARE_CARD);
  const reachX = Math.max(0, (area.width - card.width) / 2 - MARGIN);
  const reachY = Math.max(0, (area.height - card.height) / 2 - MARGIN / 2);
  const nodes = ids.map((id, position) => ({
    id,
    center: {
      x: area.width / 2 + reachX * ((2 * position) / Math.max(1, ids.length - 1) - 1),
      y: area.height / 2 + (position % 2 === 0 ? -reachY : reachY),
    },
  }));
  return { card, nodes };
}

function placeNodes(ids: readonly NodeId[], area: Size, card: Size): PlacedNode[] {
  const middle = { x: area.width / 2, y: area.height / 2 };
  if (ids.length === 1) return ids.map((id) => ({ id, center: middle }));
  const first = -Math.PI / 2 + (ids.length % 2 === 0 ? Math.PI / ids.length : 0);
  const units = ids.map((_, position) => {
    const angle = first + (position * 2 * Math.PI) / ids.length;
    // Anticlockwise: the second of three stands left of the third, as it reads.
    return { x: -Math.cos(angle), y: Math.sin(angle) };
  });
  const xs = spread(units.map(({ x }) => x));
  const ys = spread(units.map(({ y }) => y));
  const reachY = Math.max(0, (area.height - card.height) / 2 - MARGIN);
  const roomX = Math.max(0, (area.width - card.width) / 2 - MARGIN);
  const stretchMax = ids.length <= 3 ? STRETCH_MAX : STRETCH_MAX + 0.4;
  const reachX = Math.min(roomX, Math.max(reachY * stretchMax, card.width * 0.9));
  return ids.map((id, position) => ({
    id,
    center: {
      x: middle.x + (xs[position] ?? 0) * reachX,
      y: middle.y + (ys[position] ?? 0) * reachY,
    },
  }));
}

function fits(nodes: readonly PlacedNode[], card: Size): boolean {
  return nodes.every((left, position) =>
    nodes.slice(position + 1).every((right) => {
      const apartX = Math.abs(left.center.x - right.center.x) - card.width;
      const apartY = Math.abs(left.center.y - right.center.y) - card.height;
      if (apartX < APART_X && apartY < APART_Y) return false;
      const others = nodes.filter((node) => node !== left && node !== right);
      return others.every((node) => !covers(node, card, left.center, right.center));
    }),
  );
}

/** Whether a card lies over the straight line between two others. */
function covers({ center }: PlacedNode, card: Size, from: Point, to: Point): boolean {
  const half = { x: card.width / 2 + CLEARANCE, y: card.height / 2 + CLEARANCE };
  // The part of the line that is within the card's columns, and then within its rows (Liang and Barsky).
  let [enter, leave] = [0, 1];
  for (const axis of ['x', 'y'] as const) {
    const [start, along] = [from[axis] - center[axis], to[axis] - from[axis]];
    if (Math.abs(along) < 1e-9) {
      if (Math.abs(start) > half[axis]) return false;
      continue;
    }
    const crossings = [(-half[axis] - start) / along, (half[axis] - start) / along];
    enter = Math.max(enter, Math.min(...crossings));
    leave = Math.min(leave, Math.max(...crossings));
  }
  return enter < leave;
}

/** Where diagonals cross, their labels would lie on each other: each moves along its link to where it is alone. */
function withFreeMiddles(
  links: readonly PlacedLink[],
  nodes: readonly PlacedNode[],
  card: CardSize,
): PlacedLink[] {
  const label = { width: card.density === 'full' ? 132 : BRIEF_LABEL_WIDTH, height: LABEL_HEIGHT };
  const isBare = (point: Point, { width, height }: Size) =>
    nodes.every(
      ({ center }) =>
        Math.abs(center.x - point.x) > (card.width + width) / 2 ||
        Math.abs(center.y - point.y) > (card.height + height) / 2,
    );
  const taken: Point[] = [];
  const isAlone = (point: Point) =>
    taken.every(({ x, y }) => Math.abs(x - point.x) >= label.width || Math.abs(y - point.y) >= label.height);
  const room = (point: Point) => Math.min(...taken.map(({ x, y }) => Math.hypot(x - point.x, y - point.y)));
  return links.map((link) => {
    const at = (share: number) => between(pointAt(link.forward, share), pointAt(link.backward, 1 - share));
    const free = SHARES.find((share) => isBare(at(share), label) && isAlone(at(share)));
    const middleShare =
      free ??
      SHARES.filter((share) => isBare(at(share), DOT)).reduce(
        (best, share) => (room(at(share)) > room(at(best)) ? share : best),
        0.5,
      );
    const middle = at(middleShare);
    taken.push(middle);
    return { ...link, middle, middleShare, isCrowded: free === undefined };
  });
}

/** From the middle outwards, along a link. */
const SHARES = Array.from({ length: 17 }, (_, step) => 0.5 + (step % 2 === 0 ? 0.02 : -0.02) * step);
/** What a label is where there is no room for its words. */
const DOT: Size = { width: 12, height: 12 };

/** Rescales to -1 … 1, so that an odd circle uses the height as fully as an even one. */
function spread(values: number[]): number[] {
  const lowest = Math.min(...values);
  const highest = Math.max(...values);
  if (highest - lowest < 1e-9) return values.map(() => 0);
  return values.map((value) => ((value - lowest) / (highest - lowest)) * 2 - 1);
}

function placeLink(left: PlacedNode, right: PlacedNode, card: Size): PlacedLink {
  return linkOf(left, right, lane(left.center, right.center, card), lane(right.center, left.center, card));
}

function linkOf(
  { id: a }: PlacedNode,
  { id: b }: PlacedNode,
  forward: LanePath,
  backward: LanePath,
): PlacedLink {
  const middle = between(pointAt(forward, 0.5), pointAt(backward, 0.5));
  return { a, b, forward, backward, middle, middleShare: 0.5 };
}

/** Leaves both cards towards the other row and stays between the rows, where no card is. */
function linkBetweenRows(
  left: PlacedNode,
  right: PlacedNode,
  nodes: readonly PlacedNode[],
  card: Size,
): PlacedLink {
  const ys = nodes.map(({ center }) => center.y);
  const top = Math.min(...ys) + card.height / 2;
  const room = Math.max(...ys) - card.height / 2 - top;
  const gap = Math.min(LANE_OFFSET, room / 9);
  const isAbove = ({ center }: PlacedNode) => center.y < top;
  const edge = (node: PlacedNode) => (isAbove(node) ? top + 2 * gap : top + room - 2 * gap);
  const inset = card.width / 2 - CORNER;
  const start = { x: left.center.x + inset, y: edge(left) };
  const end = { x: right.center.x - inset, y: edge(right) };
  // Two of one row bend towards the other row; from row to row it is straight.
  const depth = isAbove(left) !== isAbove(right) ? 0.5 : isAbove(left) ? 0.62 : 0.38;
  const bend = { x: (start.x + end.x) / 2, y: top + room * depth };
  const beside = ({ x, y }: Point, offset: number) => ({ x, y: y + offset });
  return linkOf(
    left,
    right,
    { start: beside(start, gap), bend: beside(bend, gap), end: beside(end, gap) },
    { start: beside(end, -gap), bend: beside(bend, -gap), end: beside(start, -gap) },
  );
}

/**
 * On which the middle of a message's words goes from node to node: beside the link, so that neither a card nor what stands on the
 * link nor the answer covers them.
 */
export function wordsPath(
  { card, nodes, links }: TopologyLayout,
  { from, to }: { from: NodeId; to: NodeId },
  words: Size,
): LanePath | null {
  const link = links.find(({ a, b }) => (a === from && b === to) || (a === to && b === from));
  const sender = nodes.find(({ id }) => id === from)?.center;
  const receiver = nodes.find(({ id }) => id === to)?.center;
  if (link === undefined || sender === undefined || receiver === undefined) return null;
  const lane = link.a === from ? link.forward : link.backward;
  if (lane.bend !== undefined) return lane;
  const { start, end } = lane;
  // Beside a diagonal there may be another card.
  const isDiagonal =
    Math.abs(receiver.x - sender.x) > card.width / 2 && Math.abs(receiver.y - sender.y) > card.height / 2;
  if (nodes.length > 3 && isDiagonal) return inset(lane, words);
  const apartY = Math.abs(receiver.y - sender.y) - card.height;
  if (apartY >= 2 * words.height) {
    const edge = (from: Point, to: Point) =>
      from.y + Math.sign(to.y - from.y) * (card.height / 2 + words.height / 2 + 3);
    const y = edge(sender, receiver);
    if (apartY < 3 * words.height && Math.abs(receiver.x - sender.x) > card.width) {
      // There is no way past the link's label: it stands before it.
      const x = link.middle.x - (Math.sign(receiver.x - sender.x) * (BRIEF_LABEL_WIDTH + words.width)) / 2;
      return { start: { x, y }, end: { x, y } };
    }
    // On a short way it stays at the card from which it comes, because the answer would meet it.
    const isShort = apartY < 5 * words.height;
    return { start: { x: start.x, y }, end: { x: end.x, y: isShort ? y : edge(receiver, sender) } };
  }
  const middle = between(sender, receiver);
  const room = Math.max(0, (Math.abs(receiver.x - sender.x) - card.width - words.width) / 2 - 3);
  const way = Math.sign(receiver.x - sender.x);
  const y = middle.y + (way * (LABEL_HEIGHT + words.height)) / 2;
  return { start: { x: middle.x - way * room, y }, end: { x: middle.x + way * room, y } };
}

/** The part of a straight lane on which the words do not reach over its ends. */
function inset({ start, end }: LanePath, words: Size): LanePath {
  const length = Math.hypot(end.x - start.x, end.y - start.y) || 1;
  const unit = { x: (end.x - start.x) / length, y: (end.y - start.y) / length };
  const share = Math.min(0.5, edgeDistance(unit, words) / length);
  return { start: between(start, end, share), end: between(start, end, 1 - share) };
}

/** The line from one share of the way to another. */
export function pointsOf(path: LanePath, from = 0, to = 1): readonly Point[] {
  const bend = path.bend !== undefined && from < 0.5 && to > 0.5 ? [path.bend] : [];
  return [pointAt(path, from), ...bend, pointAt(path, to)];
}

/** Where a message is that has this share of its way behind it. The bend is the half of it. */
export function pointAt({ start, bend, end }: LanePath, share: number): Point {
  if (bend === undefined) return between(start, end, share);
  return share < 0.5 ? between(start, bend, share * 2) : between(bend, end, share * 2 - 1);
}

function between(from: Point, to: Point, share = 0.5): Point {
  return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
}

function lane(from: Point, to: Point, card: Size): LanePath {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const unit = { x: (to.x - from.x) / length, y: (to.y - from.y) / length };
  const inset = edgeDistance(unit, card) + EDGE_GAP;
  const side = { x: -unit.y * LANE_OFFSET, y: unit.x * LANE_OFFSET };
  const reach = Math.min(inset, length / 2);
  return {
    start: { x: from.x + unit.x * reach + side.x, y: from.y + unit.y * reach + side.y },
    end: { x: to.x - unit.x * reach + side.x, y: to.y - unit.y * reach + side.y },
  };
}

/** From a card's centre to its edge along `unit`. */
function edgeDistance(unit: Point, card: Size): number {
  const acrossX = Math.abs(unit.x) < 1e-9 ? Number.POSITIVE_INFINITY : card.width / 2 / Math.abs(unit.x);
  const acrossY = Math.abs(unit.y) < 1e-9 ? Number.POSITIVE_INFINITY : card.height / 2 / Math.abs(unit.y);
  return Math.min(acrossX, acrossY);
}
