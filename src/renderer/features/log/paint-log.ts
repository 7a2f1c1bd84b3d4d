// Paints the logs as cells. Committed entries are tinted, the rest are outlined, and those of a node that is down are
// paler. Unsynced entries are hatched, damaged ones crossed, and those under repair dotted.
import type { NodeId } from '../../../../engine/raft/types.ts';
import { CANVAS_FONT } from '../../components/use-canvas.ts';
import { count } from '../../model/text/format.ts';
import { type CellGrid, cellOf, columnOf, entryAt, type LogWindow } from './log-window.ts';
import { type Logs, type NodeLog, partsOf, termAt, termColour } from './node-logs.ts';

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
  /** The width above the cells that the captions leave free. */
  rulerWidth: number;
}

type Brush = CanvasRenderingContext2D;
type Colour = (token: string) => string;

/** The height of the labels above the cells. */
export const RULER_PX = 15;
const GAP_PX = 2;

interface Box {
  left: number;
  top: number;
  width: number;
  height: number;
}

export function paintLog(brush: Brush, colour: Colour, scene: LogScene): void {
  brush.font = `11px ${CANVAS_FONT}`;
  brush.textBaseline = 'middle';
  for (const log of scene.logs.nodes) {
    paintEntries(brush, colour, scene, log);
    paintMarks(brush, colour, scene, log);
  }
  paintTerms(brush, colour, scene);
}

function visibleRange({ window, grid }: LogScene): { from: number; to: number } {
  return { from: Math.max(1, entryAt(0, window)), to: entryAt(grid.columns, window) - 1 };
}

function xOfEntry(index: number, { window, grid }: LogScene): number {
  return Math.round(columnOf(index, window) * grid.pitch);
}

/** Returns the visible cells, or parts of cells, of the entries from `first` to `last`. Whole pixels are cheap to fill. */
function boxesOf(scene: LogScene, { nodeId }: NodeLog, first: number, last: number): Box[] {
  const { logs, rowHeight, window } = scene;
  const { from, to } = visibleRange(scene);
  const top = RULER_PX + logs.nodeIds.indexOf(nodeId) * rowHeight;
  const height = rowHeight - (rowHeight < 8 ? 1 : GAP_PX);
  const boxes: Box[] = [];
  for (let index = Math.max(first, from); index <= Math.min(last, to); ) {
    const left = xOfEntry(index, scene);
    index = Math.min(last, cellOf(index, window).last) + 1;
    boxes.push({ left, top, width: Math.max(2, xOfEntry(index, scene) - left - GAP_PX), height });
  }
  return boxes;
}

function paintEntries(brush: Brush, colour: Colour, scene: LogScene, log: NodeLog): void {
  brush.lineWidth = 1;
  // Compacted entries are a thin line.
  brush.fillStyle = colour('--line-strong');
  for (const { left, top, width, height } of boxesOf(scene, log, 1, log.firstIndex - 1))
    brush.fillRect(left, top + height / 2 - 1, width + GAP_PX, 2);
  for (const { first, last, term, committed, isUnsynced } of partsOf(log, visibleRange(scene))) {
    const paint = colour(termColour(scene.termColours, term));
    brush.fillStyle = paint;
    brush.strokeStyle = paint;
    brush.globalAlpha = (committed && !isUnsynced ? 0.34 : 1) * (log.isDead ? 0.6 : 1);
    const boxes = boxesOf(scene, log, first, last);
    for (const box of boxes) {
      if (isUnsynced) paintHatched(brush, box);
      else if (committed) brush.fillRect(box.left, box.top, box.width, box.height);
      else outline(brush, box);
    }
    brush.globalAlpha = 1;
    // The labels above the rows cannot name the terms of logs that conflict.
    const isConflict = term !== 0 && scene.logs.nodes.some((other) => (termAt(other, last) || term) !== term);
    const box = boxes.at(-1);
    brush.fillStyle = colour('--text');
    if (isConflict && box) brush.fillText(String(term), box.left + 4, box.top + box.height / 2 + 1);
  }
}

/** Marks damage, repair and the selection. A mark fills its cell, so that one entry is visible at any scale. */
function paintMarks(brush: Brush, colour: Colour, scene: LogScene, log: NodeLog): void {
  const { chosen, window } = scene;
  brush.lineWidth = 1.5;
  for (const { kind, first, last } of log.risks) {
    if (kind === 'unsynced') continue;
    brush.strokeStyle = colour(kind === 'damaged' ? '--bad' : '--warn');
    brush.setLineDash(kind === 'damaged' ? [] : [1.5, 2]);
    for (const box of boxesOf(scene, log, cellOf(first, window).first, cellOf(last, window).last)) {
      brush.clearRect(box.left, box.top, box.width, box.height);
      outline(brush, box);
      if (kind === 'damaged') paintCross(brush, box);
    }
  }
  brush.setLineDash([]);
  if (chosen?.nodeId !== log.nodeId) return;
  brush.strokeStyle = colour('--focus');
  brush.lineWidth = 3;
  for (const box of boxesOf(scene, log, chosen.index, chosen.index)) outline(brush, box);
}

/** Labels the fold, and each term above its first visible entry. Where two labels would overlap, the later one is kept. */
function paintTerms(brush: Brush, colour: Colour, scene: LogScene): void {
  const parts = scene.logs.nodes.flatMap((log) => partsOf(log, visibleRange(scene)));
  const starts = new Map<string, number>();
  const { fold } = scene.window;
  if (fold) starts.set(`… ${count(fold.last + 1 - fold.first)} entries`, xOfEntry(fold.first, scene));
  for (const { term, first } of parts.sort((a, b) => a.first - b.first))
    if (term !== 0 && !starts.has(`term ${term}`)) starts.set(`term ${term}`, xOfEntry(first, scene));
  brush.fillStyle = colour('--dim');
  let limit = scene.rulerWidth;
  for (const [label, x] of [...starts].sort((a, b) => b[1] - a[1])) {
    if (x + brush.measureText(`${label} `).width > limit) continue;
    brush.fillText(label, x, RULER_PX / 2);
    limit = x;
  }
}

const HATCH_PX = 5;

function paintHatched(brush: Brush, box: Box): void {
  const { left, top, width, height } = box;
  outline(brush, box);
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

function paintCross(brush: Brush, { left, top, width, height }: Box): void {
  const [x, y, reach] = [left + width / 2, top + height / 2, height / 4];
  for (const slope of [1, -1]) {
    brush.moveTo(x - reach, y - slope * reach);
    brush.lineTo(x + reach, y + slope * reach);
  }
  brush.stroke();
}

function outline(brush: Brush, { left, top, width, height }: Box): void {
  brush.beginPath();
  // Edges on half pixels are sharp.
  brush.rect(left + 0.5, top + 0.5, width - 1, height - 1);
  brush.stroke();
}
