// Computes which entries the cells show. A cell is for one entry, or for several when the log grows too fast to be followed.

export interface LogWindow {
  /** At the left edge. */
  from: number;
  entriesPerCell: number;
  /** Replaces the leftmost cells with single entries around a term boundary, and one wide cell for this range. */
  fold?: { first: number; last: number };
}

export interface CellGrid {
  /** A multiple of STEP_CELLS. */
  columns: number;
  /** From one cell to the next, in pixels. */
  pitch: number;
}

/** The window moves by this many cells at a time. */
export const STEP_CELLS = 5;
const PITCH_MIN = 23;
/** Free cells behind the last entry: the log is seen to grow into them. */
const FREE_CELLS = 2;
/** While the end is followed, an entry stays in sight for so long. */
const IN_SIGHT_SECONDS = 4;
const ENTRIES_PER_CELL_MAX = 1_000_000_000;
const BOUNDARY_CELLS = 6;
const FOLD_CELLS = 4;

export function gridFor(width: number): CellGrid {
  // The window moves by one group of cells, so the end of the log needs two groups to stay in sight.
  const columns = Math.max(2, Math.floor(width / PITCH_MIN / STEP_CELLS)) * STEP_CELLS;
  return { columns, pitch: width / columns };
}

/** 1, 2, 5, 10, 20, 50 and so on: the smallest that is no less. */
export function roundScale(entries: number): number {
  let scale = 1;
  while (scale < Math.min(entries, ENTRIES_PER_CELL_MAX)) {
    const digits = scale / 10 ** Math.floor(Math.log10(scale));
    scale = Math.round(scale * (Math.round(digits) === 2 ? 2.5 : 2));
  }
  return scale;
}

/**
 * Entries a cell at which a log that grows so fast can be followed. It stays as it was (`before`) until that shows far
 * too little or too much.
 */
export function followScale(entriesPerSecond: number, { columns }: CellGrid, before: number): number {
  const wanted = (entriesPerSecond * IN_SIGHT_SECONDS) / columns;
  return wanted <= before && before <= wanted * 4 ? before : roundScale(wanted);
}

/** The end of the log. It moves on by five cells at a time, so that the others stand still while it grows. */
export function followWindow(lastIndex: number, entriesPerCell: number, { columns }: CellGrid): LogWindow {
  const step = STEP_CELLS * entriesPerCell;
  const from = Math.ceil((lastIndex + (FREE_CELLS - columns) * entriesPerCell) / step) * step;
  return { from: Math.max(0, from), entriesPerCell };
}

/** Jumping to an entry shows it with a third of the window before it. */
export function windowAround(index: number, { columns }: CellGrid): LogWindow {
  return { from: index - Math.floor(columns / 3), entriesPerCell: 1 };
}

/** The same window, moved no further than needed to show the entry. */
export function revealing(window: LogWindow, index: number, { columns }: CellGrid): LogWindow {
  const { from, entriesPerCell } = window;
  const cell = Math.floor(index / entriesPerCell) * entriesPerCell;
  return { entriesPerCell, from: Math.min(cell, Math.max(from, cell + (1 - columns) * entriesPerCell)) };
}

/** Keeps `boundary`, the first index of a term, in view after the window has passed it, if the grid has room. */
export function foldedAfter(boundary: number, window: LogWindow, { columns }: CellGrid): LogWindow {
  const cells = BOUNDARY_CELLS + FOLD_CELLS;
  const isInView = window.from <= Math.max(0, boundary - (BOUNDARY_CELLS / 2) * window.entriesPerCell);
  if (isInView || columns < 2 * cells) return window;
  const last = window.from + cells * window.entriesPerCell - 1;
  return { ...window, fold: { first: boundary + BOUNDARY_CELLS / 2, last } };
}

/** Returns the position at which an entry begins, in columns from the left edge. */
export function columnOf(index: number, { from, entriesPerCell, fold }: LogWindow): number {
  if (!fold || index > fold.last) return (index - from) / entriesPerCell;
  const width = index < fold.first ? 1 : FOLD_CELLS / (fold.last + 1 - fold.first);
  return BOUNDARY_CELLS + (index - fold.first) * width;
}

/** Returns the first entry of the cell in a column. */
export function entryAt(column: number, { from, entriesPerCell, fold }: LogWindow): number {
  if (!fold || column >= BOUNDARY_CELLS + FOLD_CELLS) return from + column * entriesPerCell;
  return fold.first + Math.min(0, column - BOUNDARY_CELLS);
}

/** Returns the entries that share a cell with `index`. */
export function cellOf(index: number, { entriesPerCell, fold }: LogWindow): { first: number; last: number } {
  if (fold && index <= fold.last) return index < fold.first ? { first: index, last: index } : fold;
  const first = index - (index % entriesPerCell);
  return { first, last: first + entriesPerCell - 1 };
}
