// Computes the positions of nodes, links and labels on the stage, in pixels.

import type { NodeId } from '../../../../engine/raft/types.ts';
import { between } from '../../../drawings/diagram/message-arrows.ts';

export interface Point {
  x: number;
  y: number;
}

export interface Size {
  width: number;
  height: number;
}

/** A rectangle, given by its center. */
export interface Box extends Point, Size {}

export interface PlacedNode {
  id: NodeId;
  center: Point;
}

/** A line from one card's edge to another's. It bends at half of its length if a card is in the way. */
export interface LinkPath {
  start: Point;
  bend?: Point;
  end: Point;
}

export interface PlacedLink {
  a: NodeId;
  b: NodeId;
  /** Leads from `a` to `b`. */
  path: LinkPath;
  /** The link joins two sides of a partition. The wall is drawn in its place. */
  crossesWall: boolean;
  /** The link is on the last side of a partition, which is the largest, or there is no partition. */
  isOnMainSide: boolean;
}

/** `full` and `small` have their metrics above their buttons. `wide` and `tiny` have both in one row. */
type Density = 'full' | 'wide' | 'small' | 'tiny';

export interface CardSize extends Size {
  density: Density;
  metricCount: number;
  /** The card has more space inside and around it. */
  isRoomy?: true;
  hasStateRow?: true;
}

/** The horizontal extent of one side of a partition. */
export interface Column {
  left: number;
  width: number;
}

export interface TopologyLayout {
  card: CardSize;
  nodes: readonly PlacedNode[];
  links: readonly PlacedLink[];
  /** One column per side of the partition. Empty without a partition, or if the sides do not fit. */
  columns: readonly Column[];
}

const FULL: CardSize = { density: 'full', width: 236, height: 118, metricCount: 3, isRoomy: true };
const WIDE: CardSize = { density: 'wide', width: 330, height: 62, metricCount: 3 };
const WIDE_BRIEF: CardSize = { ...WIDE, width: 260, metricCount: 2 };
const SMALL: CardSize = { density: 'small', width: 156, height: 76, metricCount: 2 };
const TINY: CardSize = { density: 'tiny', width: 156, height: 42, metricCount: 1 };
/** In step mode, a card has five buttons. Narrower cards than these show icons in place of their labels. */
const STEP_LARGE: CardSize = { ...SMALL, width: 248, height: 94, isRoomy: true };
const STEP_SMALL: CardSize = { ...SMALL, width: 212 };
export const LABELED_STEP_CARD_WIDTH_MIN = STEP_SMALL.width;

/** A stage that is narrower than this, as on a phone, has no room for three tiny cards in a row. */
const NARROW_STAGE_WIDTH = 510;
/** With this share of the width for each card, five cards fit in a ring. */
const NARROW_CARD_SHARE = 0.365;
const NARROW_CARD_WIDTH_MAX = 140;

const MARGIN = 14;
export const SIDE_HEADING_HEIGHT = 24;
const CLEARANCE = 4;
/** The minimum distance between neighboring cards. */
const GAPS: Record<Density, Size> = {
  full: { width: 70, height: 40 },
  wide: { width: 60, height: 16 },
  small: { width: 8, height: 20 },
  tiny: { width: 6, height: 10 },
};
const gapAround = (card: CardSize): Size => GAPS[card.isRoomy ? 'full' : card.density];
/** A pair of wide cards is offset by at least this much, which lengthens its link and leaves room for the clients. */
const PAIR_OFFSET = 96;
/** The maximum ratio of a ring's width to its height. A flatter triangle looks like a line. */
const STRETCH_MAX = 2.6;

type Arrangement = (ids: readonly NodeId[], region: Box, card: CardSize) => PlacedNode[];

const PREFERENCES: readonly (readonly [CardSize, Arrangement])[] = [
  [FULL, inRing],
  [WIDE, inRing],
  [WIDE_BRIEF, inRing],
  [SMALL, inRing],
  [WIDE_BRIEF, inRows],
  [SMALL, inRows],
  [TINY, inRing],
];

const STEP_PREFERENCES: typeof PREFERENCES = [
  [STEP_LARGE, inRing],
  [STEP_SMALL, inRing],
  [SMALL, inRing],
  [STEP_SMALL, inRows],
  [SMALL, inRows],
  [TINY, inRing],
];

const PRESENTED_CARDS = new Map([
  [FULL, { ...FULL, height: 100 }],
  [SMALL, { ...SMALL, height: 58 }],
]);

const STATE_ROW_HEIGHT = 20;

/** `state` is a step card that has a row for the applied values if there is room. `presented` needs none for buttons. */
export type CardKind = 'live' | 'presented' | 'step' | 'state';

export function isLiveCard(kind: CardKind): boolean {
  return kind === 'live' || kind === 'presented';
}

const PREFERENCES_BY_KIND: Record<CardKind, typeof PREFERENCES> = {
  live: PREFERENCES,
  presented: PREFERENCES.map(([card, arrange]) => [PRESENTED_CARDS.get(card) ?? card, arrange]),
  step: STEP_PREFERENCES,
  state: STEP_PREFERENCES.flatMap(([card, arrange]) => {
    const taller: CardSize = { ...card, height: card.height + STATE_ROW_HEIGHT, hasStateRow: true };
    const sizes = card === TINY ? [card] : card === STEP_LARGE ? [taller] : [taller, card];
    return sizes.map((size) => [size, arrange] as const);
  }),
};

/** Uses the largest cards that fit to the right of `inset`. `sides` are the groups of a partition, from left to right. */
export function layoutTopology(
  ids: readonly NodeId[],
  area: Size,
  sides: readonly (readonly NodeId[])[] = [],
  kind: CardKind = 'live',
  inset = 0,
): TopologyLayout {
  const preferences = PREFERENCES_BY_KIND[kind];
  for (const card of new Set(sides.length > 1 ? preferences.map(([size]) => size) : [])) {
    const layout = layoutSides(sides, area, card, inset);
    if (layout !== null) return layout;
  }
  // In step mode, buttons and held messages need the room below the cards.
  const bottom = isLiveCard(kind) ? CLEARANCE : MARGIN;
  const region = {
    x: (area.width + inset) / 2,
    y: (area.height + MARGIN - bottom) / 2,
    width: area.width - inset - 2 * MARGIN,
    height: area.height - MARGIN - bottom,
  };
  const [card, arrange] =
    preferences.find(([size, each]) => fits(ids, region, size, each)) ?? narrowCards(ids.length, region);
  return withLinks([arrange(ids, region, card)], card, []);
}

/** Narrows the smallest card until it fits: in a ring if the region is narrow and high enough, or else in two rows. */
function narrowCards(count: number, region: Size): readonly [CardSize, Arrangement] {
  if (region.width <= 0) return [TINY, inRows];
  const pairs = Math.ceil(count / 2);
  if (region.width + 2 * MARGIN < NARROW_STAGE_WIDTH && region.height >= pairs * (TINY.height + CLEARANCE)) {
    const width = Math.min(NARROW_CARD_WIDTH_MAX, Math.floor(region.width * NARROW_CARD_SHARE));
    return [{ ...TINY, width }, inNarrowRing];
  }
  const width = Math.min(TINY.width, Math.floor((region.width + CLEARANCE) / pairs) - CLEARANCE);
  return [{ ...TINY, width }, inRows];
}

function layoutSides(
  sides: readonly (readonly NodeId[])[],
  area: Size,
  card: CardSize,
  inset: number,
): TopologyLayout | null {
  const { isRoomy } = card;
  const isWide = card.density === 'wide';
  const wall = isRoomy ? 64 : 24;
  const padding = isRoomy ? 22 : 7;
  const top = SIDE_HEADING_HEIGHT + (isRoomy ? 22 : 15);
  const bottom = isRoomy ? 22 : isWide ? 8 : 11;
  const gap = gapAround(card).width;
  const needed = sides.map(
    ({ length }) =>
      Math.ceil(length / 2) * (card.width + gap) -
      gap +
      2 * padding +
      (isWide && length === 2 ? PAIR_OFFSET : 0),
  );
  const available = area.width - inset - 2 * MARGIN - wall * (sides.length - 1);
  const scale = available / needed.reduce((sum, width) => sum + width);
  if (scale < 1) return null;
  const columns: Column[] = [];
  const groups: PlacedNode[][] = [];
  let left = inset + MARGIN;
  for (const [position, ids] of sides.entries()) {
    const width = (needed[position] ?? 0) * scale;
    const region = {
      x: left + width / 2,
      y: (area.height + top - bottom) / 2,
      width: width - 2 * padding,
      height: area.height - top - bottom,
    };
    const arrangements = ids.length === 2 ? [inRows] : [inRing, inRows];
    const arrange = arrangements.find((each) => fits(ids, region, card, each));
    if (arrange === undefined) return null;
    columns.push({ left, width });
    groups.push(arrange(ids, region, card));
    left += width + wall;
  }
  return withLinks(groups, card, columns);
}

/** Places the nodes counterclockwise on an ellipse. With an odd number, the first node is at the top. */
function inRing(ids: readonly NodeId[], region: Box, card: CardSize): PlacedNode[] {
  const first = -Math.PI / 2 + (ids.length % 2 === 0 ? Math.PI / ids.length : 0);
  const angles = ids.map((_, position) => first + (position * 2 * Math.PI) / ids.length);
  const xs = normalize(angles.map((angle) => -Math.cos(angle)));
  const ys = normalize(angles.map(Math.sin));
  const reach = reachIn(region, card);
  // Three nodes need no more room than this, and look better away from the edges.
  const inset = ids.length <= 3 && reach.y > 1.2 * card.height ? 0.9 : 1;
  const reachX = Math.min(
    reach.x,
    Math.max(reach.y * STRETCH_MAX, card.width * (ids.length > 3 ? 2.2 : 1.3)),
  );
  return ids.map((id, position) => ({
    id,
    center: {
      x: region.x + (xs[position] ?? 0) * reachX * inset,
      y: region.y + (ys[position] ?? 0) * reach.y * inset,
    },
  }));
}

/** Like `inRing`, but gives each pair of cards its own row and keeps the middle free for messages. */
function inNarrowRing(ids: readonly NodeId[], region: Box, card: CardSize): PlacedNode[] {
  const reach = reachIn(region, card);
  const lastRow = Math.ceil(ids.length / 2) - 1;
  const rows = ids.map((_, position) => Math.min(position, 2 * lastRow + 1 - position));
  const ys = normalize(rows);
  return ids.map((id, position) => {
    const side = position === 0 && ids.length % 2 === 1 ? 0 : position <= lastRow ? -1 : 1;
    const isInset = lastRow > 1 && (rows[position] === 0 || rows[position] === lastRow);
    const distance = isInset ? Math.max(0.7 * reach.x, card.width / 2 + CLEARANCE) : reach.x;
    return { id, center: { x: region.x + side * distance, y: region.y + (ys[position] ?? 0) * reach.y } };
  });
}

/** Places the nodes from left to right, alternating between an upper and a lower row. */
function inRows(ids: readonly NodeId[], region: Box, card: CardSize): PlacedNode[] {
  const isOffset = ids.length % 2 === 1 || (ids.length === 2 && card.density === 'wide');
  const xs = normalize(ids.map((_, position) => (isOffset ? position : position >> 1)));
  const ys = normalize(ids.map((_, position) => position % 2));
  const reach = reachIn(region, card);
  const reachY = Math.min(reach.y, 1.4 * card.height + 20);
  return ids.map((id, position) => ({
    id,
    center: { x: region.x + (xs[position] ?? 0) * reach.x, y: region.y + (ys[position] ?? 0) * reachY },
  }));
}

/** Returns how far a card's center can be from the center of the region. */
function reachIn(region: Size, card: Size): Point {
  return { x: Math.max(0, region.width - card.width) / 2, y: Math.max(0, region.height - card.height) / 2 };
}

/** Rescales the values to the range from -1 to 1. */
function normalize(values: readonly number[]): number[] {
  const lowest = Math.min(...values);
  const range = Math.max(...values) - lowest;
  return values.map((value) => (range < 1e-9 ? 0 : ((value - lowest) / range) * 2 - 1));
}

function fits(ids: readonly NodeId[], region: Box, card: CardSize, arrange: Arrangement): boolean {
  const gap = gapAround(card);
  if (region.height < (ids.length > 1 ? 2 * card.height + gap.height : card.height)) return false;
  const nodes = arrange(ids, region, card);
  return pairsOf(nodes).every(([left, right]) => {
    const apartX = Math.abs(left.center.x - right.center.x) - card.width;
    const apartY = Math.abs(left.center.y - right.center.y) - card.height;
    if (apartX < gap.width - 0.01 && apartY < gap.height) return false;
    // In rows, a link bends around the cards in its way.
    return arrange === inRows || !isObstructed(left, right, nodes, card);
  });
}

function pairsOf<T>(items: readonly T[]): [T, T][] {
  return items.flatMap((left, position) => items.slice(position + 1).map((right): [T, T] => [left, right]));
}

function withLinks(
  groups: readonly PlacedNode[][],
  card: CardSize,
  columns: readonly Column[],
): TopologyLayout {
  const nodes = groups.flat().sort((left, right) => left.id - right.id);
  const crowded = groups.filter(
    (group) =>
      new Set(group.map(({ center }) => Math.round(center.y))).size <= 2 &&
      pairsOf(group).some(([left, right]) => isObstructed(left, right, group, card)),
  );
  const links = pairsOf(nodes).map(([left, right]) => {
    const group = groups.find((members) => members.includes(left) && members.includes(right));
    // In crowded rows, the links of a node start at one point, so that they do not cross each other.
    const bends =
      group !== undefined &&
      crowded.includes(group) &&
      (left.center.y !== right.center.y || isObstructed(left, right, group, card));
    const path = bends ? pathBetweenRows(left, right, group, card) : straightPath(left, right, card);
    return {
      a: left.id,
      b: right.id,
      path,
      crossesWall: group === undefined,
      isOnMainSide: group === groups.at(-1),
    };
  });
  return { card, nodes, links, columns };
}

/** Returns whether a third card covers the straight line between two cards (Liang-Barsky clipping). */
function isObstructed(from: PlacedNode, to: PlacedNode, nodes: readonly PlacedNode[], card: Size): boolean {
  const half = { x: card.width / 2 + CLEARANCE, y: card.height / 2 + CLEARANCE };
  return nodes.some((node) => {
    if (node === from || node === to) return false;
    let [enter, leave] = [0, 1];
    for (const axis of ['x', 'y'] as const) {
      const start = from.center[axis] - node.center[axis];
      const along = to.center[axis] - from.center[axis] || 1e-9;
      const crossings = [(-half[axis] - start) / along, (half[axis] - start) / along];
      enter = Math.max(enter, Math.min(...crossings));
      leave = Math.min(leave, Math.max(...crossings));
    }
    return enter < leave;
  });
}

function straightPath({ center: from }: PlacedNode, { center: to }: PlacedNode, card: Size): LinkPath {
  const inCard = Math.min(card.width / Math.abs(to.x - from.x), card.height / Math.abs(to.y - from.y), 1) / 2;
  return { start: between(from, to, inCard), end: between(to, from, inCard) };
}

/** Routes a link through the free space between the two rows. */
function pathBetweenRows(
  left: PlacedNode,
  right: PlacedNode,
  nodes: readonly PlacedNode[],
  card: Size,
): LinkPath {
  const ys = nodes.map(({ center }) => center.y);
  const top = Math.min(...ys) + card.height / 2;
  const bottom = Math.max(...ys) - card.height / 2;
  const [start, end] = [left, right].map(({ center }) => ({
    x: center.x,
    y: center.y < top ? top : bottom,
  })) as [Point, Point];
  if (start.y !== end.y) return { start, end };
  // A longer link bends more steeply, so that it encloses the shorter ones.
  const xs = nodes.map(({ center }) => center.x);
  // The stage has no width before it is first measured.
  const span = Math.max(...xs) - Math.min(...xs) || 1;
  const depth = 0.45 * (Math.abs(end.x - start.x) / span) ** 1.3;
  const y = top + (bottom - top) * (start.y === top ? depth : 1 - depth);
  return { start, bend: { x: (start.x + end.x) / 2, y }, end };
}

/** Returns the point at `share` of the path, from 0 to 1. */
export function pointAt({ start, bend, end }: LinkPath, share: number): Point {
  if (bend === undefined) return between(start, end, share);
  return share < 0.5 ? between(start, bend, share * 2) : between(bend, end, share * 2 - 1);
}

export function overlaps(one: Box, other: Box): boolean {
  return (
    Math.abs(one.x - other.x) < (one.width + other.width) / 2 &&
    Math.abs(one.y - other.y) < (one.height + other.height) / 2
  );
}

/** The badges of a card reach this far above it. */
const BADGE_OVERHANG = 12;

export function coversCard({ nodes, card }: TopologyLayout, box: Box): boolean {
  const size = { width: card.width + CLEARANCE, height: card.height + CLEARANCE + BADGE_OVERHANG };
  return nodes.some(({ center: { x, y } }) => overlaps(box, { x, y: y - BADGE_OVERHANG / 2, ...size }));
}

/** Positions along a link, from the middle outwards. */
const SHARES = Array.from({ length: 21 }, (_, step) => 0.5 + (step % 2 === 0 ? 0.02 : -0.02) * step);

/** Returns the place nearest to the middle of `path` where a label covers no card and none of `taken`, or null. */
export function placeLabel(
  layout: TopologyLayout,
  path: LinkPath,
  size: Size,
  taken: readonly Box[],
): Box | null {
  const boxes = SHARES.map((share) => ({ ...pointAt(path, share), ...size }));
  return firstFree(layout, boxes, taken);
}

/** Offsets from the middle of a link, nearest first. */
const BESIDE_OFFSETS: readonly Point[] = Array.from({ length: 24 }, (_, step) => 8 * step)
  .flatMap((x) => [0, 4, -4, 12, -12].map((y) => ({ x, y })))
  .sort((left, right) => Math.hypot(left.x, left.y) - Math.hypot(right.x, right.y));

/** Returns the nearest free place on the outer side of a link that has no room for a label, or null. */
export function placeLabelBeside(
  layout: TopologyLayout,
  path: LinkPath,
  size: Size,
  taken: readonly Box[],
): Box | null {
  const xs = layout.nodes.map(({ center }) => center.x);
  const [left, right] = [Math.min(...xs), Math.max(...xs)];
  const middle = pointAt(path, 0.5);
  const direction = middle.x < (left + right) / 2 ? -1 : 1;
  const margin = (layout.card.width - size.width) / 2;
  const boxes = BESIDE_OFFSETS.map(({ x, y }) => ({ x: middle.x + direction * x, y: middle.y + y, ...size }));
  const onStage = boxes.filter(({ x }) => left - margin <= x && x <= right + margin);
  return firstFree(layout, onStage, taken);
}

function firstFree(layout: TopologyLayout, boxes: readonly Box[], taken: readonly Box[]): Box | null {
  return (
    boxes.find((box) => !coversCard(layout, box) && !taken.some((other) => overlaps(box, other))) ?? null
  );
}
