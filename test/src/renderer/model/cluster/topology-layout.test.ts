// @vitest-environment node
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { messagePath } from '../../../../../src/renderer/model/cluster/message-path.ts';
import {
  type Box,
  layoutTopology,
  overlaps,
  placeLabel,
  placeLabelBeside,
  pointAt,
  type TopologyLayout,
} from '../../../../../src/renderer/model/cluster/topology-layout.ts';
import { property } from '../../../../support/property.ts';

/** The space for nodes in a presentation at 1100 × 700 with seven nodes, and at 1440 × 900. */
const SMALLEST = { width: 736, height: 280 };
const USUAL = { width: 1064, height: 520 };
const LABEL = { width: 110, height: 22 };
const SHARES = Array.from({ length: 21 }, (_, step) => step / 20);

const idsOf = (count: number) => Array.from({ length: count }, (_, position) => position + 1);
const cardsOf = ({ nodes, card }: TopologyLayout) =>
  nodes.map(({ id, center }) => ({ id, ...center, ...card }));

/** Any cluster, with or without a partition into two sides, in any supported window. */
const layouts = fc
  .tuple(
    fc.integer({ min: 1, max: 7 }),
    fc.nat(3),
    fc.integer({ min: SMALLEST.width, max: 2400 }),
    fc.integer({ min: SMALLEST.height, max: 1400 }),
  )
  .map(([count, minority, width, height]) => {
    const ids = idsOf(count);
    const sides = minority > 0 && minority < count ? [ids.slice(0, minority), ids.slice(minority)] : [];
    return { sides, width, height, layout: layoutTopology(ids, { width, height }, sides) };
  });

test('three nodes form a triangle with full cards and long links', () => {
  const { nodes, card, links } = layoutTopology([1, 2, 3], USUAL);
  expect(card.density).toBe('full');
  expect(nodes[0]?.center.x).toBeCloseTo(USUAL.width / 2);
  expect(nodes[1]?.center.x).toBeLessThan(nodes[2]?.center.x ?? 0);
  for (const { start, end } of links.map(({ path }) => path))
    expect(Math.hypot(end.x - start.x, end.y - start.y)).toBeGreaterThan(250);
});

test.each([
  [930, 195, 3],
  [740, 195, 2],
])('a stage of %i × %i has wide cards with %i metrics, also in a partition', (width, height, metricCount) => {
  for (const sides of [[], [[1], [2, 3]]]) {
    const { card, links } = layoutTopology([1, 2, 3], { width, height }, sides);
    expect(card).toMatchObject({ density: 'wide', metricCount });
    for (const { start, end } of links.map(({ path }) => path))
      expect(Math.hypot(end.x - start.x, end.y - start.y)).toBeGreaterThan(sides.length === 0 ? 60 : 24);
  }
});

test('cards keep their buttons, stay on the stage and on their side, and never overlap', () => {
  property(layouts, ({ layout, sides, width, height }) => {
    expect(layout.card.density).not.toBe('tiny');
    expect(layout.columns).toHaveLength(sides.length);
    const cards = cardsOf(layout);
    for (const card of cards) {
      const column = layout.columns[sides.findIndex((side) => side.includes(card.id))] ?? { left: 0, width };
      expect(card.x - card.width / 2).toBeGreaterThan(column.left);
      expect(card.x + card.width / 2).toBeLessThan(column.left + column.width);
      expect(Math.abs(card.y - height / 2) + card.height / 2).toBeLessThan(height / 2);
      expect(cards.filter((other) => overlaps(card, other))).toEqual([card]);
    }
  });
});

test('no card hides a link between two other nodes', () => {
  property(layouts, ({ layout }) => {
    for (const { a, b, path } of layout.links.filter(({ crossesWall }) => !crossesWall)) {
      const others = cardsOf(layout).filter(({ id }) => id !== a && id !== b);
      const points = SHARES.map((share) => ({ ...pointAt(path, share), width: 0, height: 0 }));
      expect(others.filter((card) => points.some((point) => overlaps(point, card)))).toEqual([]);
    }
  });
});

test('link labels cover neither cards nor each other', () => {
  const layout = layoutTopology(idsOf(5), USUAL);
  const taken: Box[] = [];
  for (const { path } of layout.links) {
    const box = placeLabel(layout, path, LABEL, taken);
    if (box === null) continue;
    expect([...taken, ...cardsOf(layout)].filter((other) => overlaps(box, other))).toEqual([]);
    taken.push(box);
  }
  expect(taken.length).toBeGreaterThan(7);
});

test('on a low stage, the delay of a short link finds a free place beside it', () => {
  const stage = { width: 1024, height: 215 };
  const layout = layoutTopology(idsOf(5), stage);
  const size = { width: 60, height: 24 };
  const short = layout.links.filter(({ path }) => placeLabel(layout, path, size, []) === null);
  expect(short).not.toEqual([]);
  const taken: Box[] = [];
  for (const { path } of short) {
    const box = placeLabelBeside(layout, path, size, taken);
    if (box === null) throw new Error('The label has no place.');
    expect([...taken, ...cardsOf(layout)].filter((other) => overlaps(box, other))).toEqual([]);
    expect(Math.abs(box.x - stage.width / 2) + size.width / 2).toBeLessThan(stage.width / 2);
    taken.push(box);
  }
});

test('a message travels from its sender to its receiver without covering a card, and does not cross a wall', () => {
  const layout = layoutTopology(idsOf(5), USUAL, [
    [1, 2],
    [3, 4, 5],
  ]);
  expect(messagePath(layout, { from: 1, to: 3 }, LABEL)).toBeNull();
  const route = messagePath(layout, { from: 2, to: 1 }, LABEL);
  if (route === null) throw new Error('The link between n1 and n2 is missing.');
  expect(route.fitsLabel).toBe(true);
  expect(route.path.end.y).toBeLessThan(route.path.start.y);
  const boxes = SHARES.map((share) => ({ ...pointAt(route.path, share), ...LABEL }));
  expect(cardsOf(layout).filter((card) => boxes.some((box) => overlaps(box, card)))).toEqual([]);
});

test('a stage that has not been measured yet has finite positions', () => {
  const { nodes, links } = layoutTopology([1, 2, 3], { width: 0, height: 0 });
  const points = [...nodes.map(({ center }) => center), ...links.map(({ path }) => path.start)];
  expect(points.every(({ x, y }) => Number.isFinite(x + y))).toBe(true);
  expect(layoutTopology([], USUAL)).toMatchObject({ nodes: [], links: [] });
});
