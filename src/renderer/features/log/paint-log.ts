// Paints the logs as cells. Committed entries are tinted, the rest are outlined, and what a dead node held has a broken
// edge. Unsynced entries are hatched, damaged ones crossed, and those under repair dotted. No state depends on color alone.
import type { NodeId } from '../../../../engine/raft/types.ts';
import { CANVAS_FONT } from '../../components/use-canvas.ts';
import { count } from '../../model/text/format.ts';
import { riskAt } from './durability.ts';
import { type CellGrid, LABEL_CELLS, type LogWindow } from './log-window.ts';
import { type LogPart, type Logs, type NodeLog, partsOf, termColour } from './node-logs.ts';

export interface Chosen {
  nodeId: NodeId;
  index: number;
}

export interface LogScene {
  logs: Logs;
  window: LogWindow;
  grid: CellGrid;
  /** From one node's cells to the next one's, in pixels. */
  rowHeight: number;
  /** By term, counted from 1. */
  termColours: ReadonlyMap<number, number>;
  chosen: Chosen | null;
}

type Brush = CanvasRenderingContext2D;
type Colour = (token: string) => string;

/** The indexes stand above the cells. */
export const RULER_PX = 15;
const GAP_PX = 2;

export function paintLog(brush: Brush, colour: Colour, scene: LogScene): void {
  const { logs, grid, rowHeight } = scene;
  const width = grid.columns * grid.pitch;
  brush.save();
  brush.beginPath();
  brush.rect(0, 0, width + 1, RULER_PX + logs.nodeIds.length * rowHeight + 4);
  brush.clip();
  paintRuler(brush, colour, scene);
  const cells = cellsOf(scene);
  const shown = {
    from: cells[0]?.first ?? 0,
    to: (cells.at(-1)?.first ?? 0) + scene.window.entriesPerCell - 1,
  };
  for (const log of logs.nodes) {
    const top = RULER_PX + logs.nodeIds.indexOf(log.nodeId) * rowHeight;
    const parts = partsOf(log, shown);
    for (const cell of cells) paintCell(brush, colour, scene, { log, top, parts, ...cell });
    paintSnapshotEdge(brush, colour, scene, { log, top });
    paintTerms(brush, colour, scene, { log, top, parts });
    if (log.risks.length > 0)
      for (const cell of cells) paintDamage(brush, colour, scene, { log, top, parts, ...cell });
  }
  paintCommitLine(brush, colour, scene);
  brush.restore();
}

interface Cell {
  /** Its first entry. */
  first: number;
  left: number;
  width: number;
}

function cellsOf({ window: { from, entriesPerCell }, grid }: LogScene): Cell[] {
  const firstCell = Math.floor(from / entriesPerCell);
  return Array.from({ length: grid.columns + 1 }, (_, position) => {
    const first = (firstCell + position) * entriesPerCell;
    const left = ((first - from) / entriesPerCell) * grid.pitch;
    return { first, left: left + GAP_PX / 2, width: grid.pitch - GAP_PX };
  });
}

export function xOfEntry(index: number, { from, entriesPerCell }: LogWindow, { pitch }: CellGrid): number {
  return ((index - from) / entriesPerCell) * pitch;
}

function paintRuler(brush: Brush, colour: Colour, scene: LogScene): void {
  const step = scene.window.entriesPerCell * LABEL_CELLS;
  brush.font = `9.5px ${CANVAS_FONT}`;
  brush.textBaseline = 'middle';
  brush.fillStyle = colour('--faint');
  const { columns, pitch } = scene.grid;
  for (const { first, left } of cellsOf(scene)) {
    if (first % step !== 0 || first <= 0) continue;
    const words = count(first);
    const isWhole = left + brush.measureText(words).width < columns * pitch;
    if (isWhole) brush.fillText(words, left + 1, RULER_PX / 2 - 0.5);
  }
}

interface PlacedCell extends Cell {
  log: NodeLog;
  top: number;
  /** Of the whole row. */
  parts: readonly LogPart[];
}

function partsIn(parts: readonly LogPart[], from: number, to: number): LogPart[] {
  const inside = parts.filter(({ first, last }) => first <= to && last >= from);
  return inside.map((part) => ({
    ...part,
    first: Math.max(part.first, from),
    last: Math.min(part.last, to),
  }));
}

function paintCell(brush: Brush, colour: Colour, scene: LogScene, cell: PlacedCell): void {
  const { window, rowHeight, chosen } = scene;
  const { log, first, left, top, width } = cell;
  const height = rowHeight - (rowHeight < 8 ? 1 : 2);
  const last = first + window.entriesPerCell - 1;
  if (last < 1) return;
  const parts = partsIn(cell.parts, first, last);
  brush.lineWidth = 1;
  if (last < log.firstIndex) {
    brush.fillStyle = colour('--line-strong');
    brush.fillRect(left - GAP_PX / 2, top + height / 2 - 1.5, width + GAP_PX, 3);
  }
  for (const part of parts) {
    const share = (index: number) => ((index - first) / window.entriesPerCell) * width;
    const box = {
      left: left + share(part.first),
      top,
      width: share(part.last + 1) - share(part.first),
      height,
    };
    paintPart(brush, colour, scene, { part, box, log });
  }
  if (chosen?.nodeId !== log.nodeId || chosen.index < first || chosen.index > last) return;
  brush.strokeStyle = colour('--focus');
  brush.lineWidth = 2;
  roundedPath(brush, { left: left - 1, top: top - 1, width: width + 2, height: height + 2 });
  brush.stroke();
}

interface Box {
  left: number;
  top: number;
  width: number;
  height: number;
}

function paintPart(
  brush: Brush,
  colour: Colour,
  { termColours }: LogScene,
  { part, box, log }: { part: LogPart; box: Box; log: NodeLog },
): void {
  const { isDead } = log;
  const paint = colour(termColour(termColours, part.term));
  brush.fillStyle = paint;
  brush.strokeStyle = paint;
  if (part.isUnsynced) {
    paintHatched(brush, box);
    return;
  }
  brush.globalAlpha = part.committed ? (isDead ? 0.18 : 0.34) : 0;
  roundedPath(brush, box);
  brush.fill();
  brush.globalAlpha = 1;
  if (isDead || !part.committed) {
    brush.setLineDash(isDead ? [3, 2] : []);
    brush.stroke();
    brush.setLineDash([]);
  }
}

const HATCH_PX = 5;

function paintHatched(brush: Brush, box: Box): void {
  const { left, top, width, height } = box;
  roundedPath(brush, box);
  brush.stroke();
  brush.save();
  brush.clip();
  brush.beginPath();
  for (let x = left - height; x < left + width; x += HATCH_PX) {
    brush.moveTo(x, top + height);
    brush.lineTo(x + height, top);
  }
  brush.stroke();
  brush.restore();
}

/** Marks the whole cell if it contains an entry that is damaged or being repaired, so that one entry is visible at any scale. */
function paintDamage(brush: Brush, colour: Colour, { window, rowHeight }: LogScene, cell: PlacedCell): void {
  const { log, first, left, top, width } = cell;
  const risk = log.risks.find(
    (range) =>
      range.kind !== 'unsynced' && range.first < first + window.entriesPerCell && range.last >= first,
  );
  if (risk === undefined) return;
  const height = rowHeight - (rowHeight < 8 ? 1 : 2);
  const isDamaged = risk.kind === 'damaged';
  roundedPath(brush, { left, top, width, height });
  brush.fillStyle = colour('--surface');
  brush.fill();
  brush.strokeStyle = colour(isDamaged ? '--bad' : '--warn');
  brush.lineWidth = 1.5;
  brush.setLineDash(isDamaged ? [] : [1.5, 2]);
  if (isDamaged) {
    const [x, y, reach] = [left + width / 2, top + height / 2, height / 4];
    for (const slope of [1, -1]) {
      brush.moveTo(x - reach, y - slope * reach);
      brush.lineTo(x + reach, y + slope * reach);
    }
  }
  brush.stroke();
  brush.setLineDash([]);
}

/** Writes each term's number into the first cell that the term mostly fills, or else into a part of a cell. */
function paintTerms(
  brush: Brush,
  colour: Colour,
  { window, grid, rowHeight }: LogScene,
  { log, top, parts }: Pick<PlacedCell, 'log' | 'top' | 'parts'>,
): void {
  if (rowHeight < 11) return;
  const { entriesPerCell } = window;
  brush.font = `600 ${rowHeight > 16 ? 11 : 9.5}px ${CANVAS_FONT}`;
  brush.textAlign = 'center';
  let free = 1;
  for (const { term, first: runFirst, last } of log.runs) {
    if (term === 0 || !parts.some((part) => part.term === term)) continue;
    const first = Math.min(last, Math.max(runFirst, Math.ceil(window.from)));
    const boundary = Math.min(last + 1, Math.ceil(first / entriesPerCell) * entriesPerCell);
    const end = Math.min(last + 1, boundary + entriesPerCell);
    const [from, to] = end - boundary >= 1.5 * (boundary - first) ? [boundary, end] : [first, boundary];
    const [left, right] = [xOfEntry(from, window, grid), xOfEntry(to, window, grid)];
    const label = String(term);
    const width = brush.measureText(label).width;
    const fits = width + 2 * GAP_PX <= right - left;
    // The number of a term that is too narrow overflows its cell, and gets a halo.
    const x = Math.max(free + width / 2, (left + right) / 2);
    const y = top + (rowHeight - 2) / 2 + 0.5;
    const hasHalo = !fits || riskAt(log, from) === 'unsynced';
    if (hasHalo) {
      brush.strokeStyle = colour('--surface');
      brush.lineWidth = 3;
      brush.strokeText(label, x, y);
    }
    brush.fillStyle = colour('--text');
    brush.fillText(label, x, y);
    free = x + width / 2 + 2 * GAP_PX;
  }
  brush.textAlign = 'left';
}

function roundedPath(brush: Brush, { left, top, width, height }: Box): void {
  brush.beginPath();
  // Edges on half pixels are sharp.
  brush.roundRect(left + 0.5, top + 0.5, Math.max(0.5, width - 1), height - 1, Math.min(3, width / 3));
}

/** A wedge that points back at what the snapshot has, while the log still has that too. */
function paintSnapshotEdge(
  brush: Brush,
  colour: Colour,
  { window, grid, rowHeight }: LogScene,
  { log, top }: Pick<PlacedCell, 'log' | 'top'>,
): void {
  if (log.snapshotIndex < log.firstIndex) return;
  const x = xOfEntry(log.snapshotIndex + 1, window, grid) - GAP_PX;
  const height = rowHeight - (rowHeight < 8 ? 1 : 2);
  brush.beginPath();
  brush.moveTo(x, top);
  brush.lineTo(x - Math.min(7, height), top + height / 2);
  brush.lineTo(x, top + height);
  brush.fillStyle = colour('--text');
  brush.fill();
}

function paintCommitLine(brush: Brush, colour: Colour, { logs, window, grid, rowHeight }: LogScene): void {
  if (logs.commitIndex === 0) return;
  const x = xOfEntry(logs.commitIndex + 1, window, grid);
  brush.fillStyle = colour('--text');
  brush.fillRect(x - 1, RULER_PX - 3, 2, logs.nodeIds.length * rowHeight + 4);
}
