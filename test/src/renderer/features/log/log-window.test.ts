// @vitest-environment node
// Which entries are in sight, whatever the width, the speed and the length of the log.
import { expect, test } from 'vitest';
import {
  cellOf,
  columnOf,
  entryAt,
  foldedAfter,
  followScale,
  followWindow,
  gridFor,
  revealing,
  roundScale,
} from '../../../../../src/renderer/features/log/log-window.ts';

const grid = gridFor(700);

test('cells fill the width, and their labels stand still', () => {
  expect(grid).toEqual({ columns: 30, pitch: 700 / 30 });
  expect(gridFor(0).columns).toBe(10);
});

test('the end is followed by five cells at a time, with room to grow into', () => {
  expect(followWindow(4, 1, grid)).toEqual({ from: 0, entriesPerCell: 1 });
  expect(followWindow(9781, 1, grid).from).toBe(9755);
  expect(followWindow(9783, 1, grid).from).toBe(9755);
  expect(followWindow(9784, 1, grid).from).toBe(9760);
  expect(followWindow(1_000_000, 500, grid).from).toBe(987_500);
});

test('the faster the log grows, the more a cell stands for, and a small change changes nothing', () => {
  expect(followScale(3, grid, 1)).toBe(1);
  expect(followScale(500, grid, 1)).toBe(100);
  expect(followScale(5000, grid, 100)).toBe(1000);
  expect(followScale(400, grid, 100)).toBe(100);
  expect(followScale(900, grid, 100)).toBe(200);
  expect(followScale(0, grid, 1000)).toBe(1);
});

test('scales are round', () => {
  expect([0, 1, 2, 3, 6, 11, 1500, 5e12].map(roundScale)).toEqual([1, 1, 2, 5, 10, 20, 2000, 1e9]);
});

test('a chosen entry comes into sight by the shortest way', () => {
  const window = { from: 100, entriesPerCell: 1 };
  expect(revealing(window, 110, grid).from).toBe(100);
  expect(revealing(window, 99, grid).from).toBe(99);
  expect(revealing(window, 130, grid).from).toBe(101);
});

test.each([1, 20])('a term boundary and the end stay in view at %i entries per cell', (scale) => {
  for (let last = 263; last < 2000; last += 7) {
    const window = foldedAfter(263, followWindow(last, scale, grid), grid);
    for (const index of [262, 263, (263 + last) >> 1, last]) {
      const column = Math.floor(columnOf(index, window));
      expect(column).toBeGreaterThanOrEqual(0);
      expect(column).toBeLessThan(grid.columns);
      expect(entryAt(column, window)).toBe(cellOf(index, window).first);
    }
  }
});
