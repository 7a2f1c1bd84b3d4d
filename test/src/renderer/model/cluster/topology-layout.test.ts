// @vitest-environment node
// Where cards and links stand: inside the space, apart from each other, lanes side by side.
import fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  layoutTopology,
  type PlacedNode,
  type Point,
  pointAt,
  type Size,
  wordsPath,
} from '../../../../../src/renderer/model/cluster/topology-layout.ts';
import { property } from '../../../../support/property.ts';

/** What the smallest supported window leaves to the topology under its head, when the tabs are made small. */
const SMALL: Size = { width: 752, height: 324 };
/** And when they are not. */
const LOW: Size = { width: 752, height: 176 };

test('three nodes form a triangle that reads n1 above n2 and n3', () => {
  const { nodes } = layoutTopology([1, 2, 3], SMALL);
  const [n1, n2, n3] = nodes.map(({ center }) => center);
  expect(n1?.x).toBeCloseTo(SMALL.width / 2);
  expect(n2?.y).toBeCloseTo(n3?.y ?? Number.NaN);
  expect(n2?.x).toBeLessThan(n1?.x ?? 0);
  expect(n3?.x).toBeGreaterThan(n1?.x ?? 0);
  expect(n1?.y).toBeLessThan(n2?.y ?? 0);
});

const COUNTS = [1, 2, 3, 4, 5, 6, 7];

test.each(
  [SMALL, LOW, { width: 1087, height: 290 }].flatMap((area) => COUNTS.map((count) => ({ count, area }))),
)('none of $count cards touches another or hides a link in a height of $area.height', ({ count, area }) => {
  const ids = Array.from({ length: count }, (_, position) => position + 1);
  const { nodes, card, links } = layoutTopology(ids, area);
  for (const [position, left] of nodes.entries()) {
    for (const right of nodes.slice(position + 1)) {
      const apartX = Math.abs(left.center.x - right.center.x) - card.width;
      const apartY = Math.abs(left.center.y - right.center.y) - card.height;
      expect(Math.max(apartX, apartY), `n${left.id} and n${right.id}`).toBeGreaterThan(10);
    }
  }
  const shares = Array.from({ length: 101 }, (_, step) => step / 100);
  const hidden = links.flatMap(({ a, b, forward, backward }) => {
    const points = shares.flatMap((share) => [pointAt(forward, share), pointAt(backward, share)]);
    const covers = ({ id, center }: PlacedNode) =>
      ![a, b].includes(id) &&
      points.some(
        ({ x, y }) => Math.abs(x - center.x) < card.width / 2 && Math.abs(y - center.y) < card.height / 2,
      );
    return nodes.filter(covers).map(({ id }) => `link ${a}-${b} under n${id}`);
  });
  expect(hidden).toEqual([]);
});

test('a link past a card is told from those of that card, and so is its label', () => {
  const { links } = layoutTopology([1, 2, 3, 4, 5], LOW);
  const far = links.find(({ a, b }) => a === 1 && b === 5);
  const near = links.filter(({ a, b }) => (a === 1 && b === 3) || (a === 3 && b === 5));
  expect(near).toHaveLength(2);
  for (const link of near) {
    for (const share of [0, 0.25, 0.5, 0.75, 1]) {
      const apart = (far?.middle.y ?? 0) - pointAt(link.forward, share).y;
      expect(apart).toBeGreaterThan(25);
    }
  }
});

test('three and four nodes show everything as soon as there is room, seven do in a large window', () => {
  const area = { ...SMALL, height: 340 };
  expect(layoutTopology([1, 2, 3], area).card.density).toBe('full');
  expect(layoutTopology([1, 2, 3, 4], area).card.density).toBe('full');
  expect(layoutTopology([1, 2, 3, 4, 5, 6, 7], { width: 1600, height: 900 }).card.density).toBe('full');
});

test('labels of links that cross stand apart', () => {
  const { links } = layoutTopology([1, 2, 3, 4, 5], { width: 1092, height: 480 });
  for (const [position, left] of links.entries()) {
    for (const right of links.slice(position + 1)) {
      const apart = Math.hypot(left.middle.x - right.middle.x, left.middle.y - right.middle.y);
      expect(apart, `${left.a}-${left.b} and ${right.a}-${right.b}`).toBeGreaterThan(20);
    }
  }
});

test('every card stays inside any space that can hold it', () => {
  property(
    fc.tuple(
      fc.integer({ min: 1, max: 7 }),
      fc.integer({ min: 520, max: 2400 }),
      fc.integer({ min: 300, max: 1400 }),
    ),
    ([count, width, height]) => {
      const ids = Array.from({ length: count }, (_, position) => position + 1);
      const { nodes, card } = layoutTopology(ids, { width, height });
      for (const { center } of nodes) {
        expect(center.x - card.width / 2).toBeGreaterThanOrEqual(0);
        expect(center.x + card.width / 2).toBeLessThanOrEqual(width);
        expect(center.y - card.height / 2).toBeGreaterThanOrEqual(0);
        expect(center.y + card.height / 2).toBeLessThanOrEqual(height);
      }
    },
  );
});

test('each pair has one link, whose lanes run in opposite directions and never on each other', () => {
  const { links } = layoutTopology([1, 2, 3, 4], { width: 1200, height: 700 });
  expect(links.map(({ a, b }) => `${a}-${b}`)).toEqual(['1-2', '1-3', '1-4', '2-3', '2-4', '3-4']);
  for (const { forward, backward } of links) {
    const along = (lane: typeof forward) => ({ x: lane.end.x - lane.start.x, y: lane.end.y - lane.start.y });
    const [there, back] = [along(forward), along(backward)];
    expect(there.x * back.x + there.y * back.y).toBeLessThan(0);
    expect(Math.hypot(forward.start.x - backward.end.x, forward.start.y - backward.end.y)).toBeCloseTo(10);
  }
});

test('a space that is not measured yet gives no nonsense', () => {
  const { nodes, links } = layoutTopology([1, 2, 3], { width: 0, height: 0 });
  const numbers = [
    ...nodes.flatMap(({ center }) => [center.x, center.y]),
    ...links.map(({ middle }) => middle.x),
  ];
  expect(numbers.every(Number.isFinite)).toBe(true);
  expect(layoutTopology([], SMALL)).toMatchObject({ nodes: [], links: [] });
});

test.each([
  [3, { width: 1087, height: 325 }, 135],
  [4, { width: 752, height: 350 }, 50],
])(
  'the words of a message are covered neither by cards nor by the answer: %i nodes',
  (count, area, width) => {
    const layout = layoutTopology([1, 2, 3, 4].slice(0, count), area);
    const words: Size = { width, height: 18 };
    const boxes = (from: number, to: number) => {
      const path = wordsPath(layout, { from, to }, words);
      if (path === null) throw new Error('no way');
      return [0, 0.25, 0.5, 0.75, 1].map((share) => pointAt(path, share));
    };
    const isApart = (left: Point, right: Point, { width, height }: Size) =>
      Math.abs(left.x - right.x) >= (words.width + width) / 2 ||
      Math.abs(left.y - right.y) >= (words.height + height) / 2;
    for (const { a, b } of layout.links) {
      for (const box of [...boxes(a, b), ...boxes(b, a)])
        for (const { center } of layout.nodes) expect(isApart(box, center, layout.card)).toBe(true);
      // They pass each other on a diagonal.
      if (count === 4 && (a + b) % 2 === 0) continue;
      for (const asks of boxes(a, b))
        for (const answers of boxes(b, a)) expect(isApart(asks, answers, words)).toBe(true);
    }
  },
);

test.each([4, 5, 6, 7])('among %i nodes the words of a message lie on no card that they pass', (count) => {
  const ids = Array.from({ length: count }, (_, position) => position + 1);
  const words: Size = { width: 52, height: 18 };
  for (const area of [SMALL, { width: 1087, height: 290 }, { width: 1500, height: 600 }]) {
    const layout = layoutTopology(ids, area);
    const overlaps = ids.flatMap((from) =>
      ids.flatMap((to) => {
        const path = wordsPath(layout, { from, to }, words);
        if (path === null) return [];
        const passed = layout.nodes.filter(({ id }) => id !== from && id !== to);
        return [0, 0.2, 0.4, 0.5, 0.6, 0.8, 1].flatMap((share) => {
          const { x, y } = pointAt(path, share);
          return passed.map(({ center }) =>
            Math.min(
              (words.width + layout.card.width) / 2 - Math.abs(x - center.x),
              (words.height + layout.card.height) / 2 - Math.abs(y - center.y),
            ),
          );
        });
      }),
    );
    // They may touch its border.
    expect(Math.max(...overlaps)).toBeLessThan(6);
  }
});

test.each([5, 6, 7])('the links of %i nodes have room between the rows of the smallest window', (count) => {
  const { nodes, card } = layoutTopology(COUNTS.slice(0, count), LOW);
  const [above = 0, below = 0] = nodes.map(({ center }) => center.y);
  expect(below - above - card.height).toBeGreaterThan(70);
});
