// Paints the strips on a canvas. A role is told by the height and the texture of its strip as well as by its colour: a
// leader fills it, a follower is a narrow band, a candidate is striped, a dead node is a broken line.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { Outage } from '../../../analysis/model/fault-result.ts';
import type { OutlineSpan } from '../../../analysis/timeline/outline.ts';
import { ROLE_COLOURS } from '../../../drawings/diagram/space-time-scale.ts';
import { CANVAS_FONT } from '../../hooks/use-canvas.ts';
import { type Edges, ticksOf } from '../../model/playback/time-range.ts';
import { briefName } from '../../model/text/appearance.ts';
import { clockOrigin, clockTime, milliseconds } from '../../model/text/format.ts';
import type { CutSpan } from './cut-spans.ts';
import { type MarkStyle, markStyle, markWords } from './mark-text.ts';
import {
  GUTTER_PX,
  LEGIBLE_PITCH_PX,
  MARGIN_PX,
  type PlacedMark,
  type Places,
  TOP_PX,
  xOf,
} from './strip-places.ts';

export interface Scene {
  places: Places;
  edges: Edges;
  /** The start of the recording. A span may be older. */
  start: number;
  /** The last moment there is. */
  end: number;
  nodes: ReadonlyMap<NodeId, readonly OutlineSpan[]>;
  gaps: readonly Outage[];
  cuts: readonly CutSpan[];
  marks: readonly PlacedMark[];
  /** The value of a name of tokens.css. */
  colour: (token: string) => string;
}

const HATCH_PX = 7;

type Brush = CanvasRenderingContext2D;

/** `brush` draws in CSS pixels. */
export function paintStrips(brush: Brush, scene: Scene): void {
  const { places, nodes } = scene;
  const isCompact = places.rowsEnd === places.height;
  if (places.marksEnd < places.height) paintAxis(brush, scene);
  let top = TOP_PX;
  let namesEnd = 0;
  for (const [nodeId, spans] of nodes) {
    brush.fillStyle = scene.colour('--dim');
    brush.font = `500 11px ${CANVAS_FONT}`;
    brush.textBaseline = 'middle';
    // Of many nodes, some have their names.
    if (top >= namesEnd) {
      brush.fillText(briefName(nodeId), 4, top + places.pitch / 2 + 0.5, GUTTER_PX - 6);
      namesEnd = top + Math.max(LEGIBLE_PITCH_PX, places.pitch) - 0.1;
    }
    brush.save();
    brush.beginPath();
    brush.rect(GUTTER_PX, 0, places.width - GUTTER_PX - MARGIN_PX, places.height);
    brush.clip();
    const terms = paintNode(brush, scene, spans, top);
    const faded = scene.cuts.flatMap(
      (cut) => (cut.nodeId === nodeId && paintCut(brush, scene, cut, top)) || [],
    );
    for (const { term, ...box } of terms) paintTerm(brush, scene, { term, faded }, box);
    brush.restore();
    top += places.pitch;
  }
  const taken = scene.gaps.flatMap((gap) => paintGap(brush, scene, gap) ?? []);
  brush.fillStyle = scene.colour('--bad');
  for (const { x, mark } of scene.marks)
    if (mark.kind === 'finding') brush.fillRect(Math.round(x) - 1, 0, 2, places.rowsEnd + 4);
  if (!isCompact) paintMarks(brush, scene, taken);
}

/** Fades and hatches the strip of a node while the node is partitioned. Returns the part that it covers. */
function paintCut(
  brush: Brush,
  { places, edges, end, colour }: Scene,
  cut: CutSpan,
  top: number,
): Room | null {
  if (cut.to < edges.from || cut.from > edges.to) return null;
  const left = xOf(Math.max(cut.from, edges.from), edges, places.width);
  const width = Math.max(1, xOf(Math.min(cut.to, end, edges.to), edges, places.width) - left);
  paintHatch(brush, { left, top, width, height: places.pitch }, colour);
  return { left, right: left + width };
}

function paintHatch(brush: Brush, { left, top, width, height }: Box, colour: Scene['colour']): void {
  brush.save();
  brush.beginPath();
  brush.rect(left, top, width, height - 1);
  brush.clip();
  brush.globalAlpha = 0.6;
  brush.fillStyle = colour('--surface');
  brush.fill();
  brush.globalAlpha = 0.4;
  brush.strokeStyle = colour('--bad');
  brush.lineWidth = 1;
  brush.beginPath();
  for (let x = left - (left % HATCH_PX) - 2 * HATCH_PX; x < left + width; x += HATCH_PX) {
    brush.moveTo(x, top + height);
    brush.lineTo(x + height, top);
  }
  brush.stroke();
  brush.restore();
}

export type Swatch = OutlineSpan['role'] | 'cut' | 'outage';

/** Fills `box` with the color and texture of `swatch`, in the strips and in their legend. */
export function paintSwatch(brush: Brush, swatch: Swatch, box: Box, colour: Scene['colour']): void {
  if (swatch === 'cut') paintHatch(brush, box, colour);
  else if (swatch === 'outage') {
    brush.fillStyle = colour('--bad');
    brush.globalAlpha = 0.16;
    brush.fillRect(box.left, box.top, box.width, box.height);
    brush.globalAlpha = 1;
  } else {
    brush.fillStyle = colour(`--${ROLE_COLOURS[swatch]}`);
    paintRole(brush, swatch, box);
  }
}

/** Returns the bars of the terms in which the node was the leader. */
function paintNode(
  brush: Brush,
  scene: Scene,
  spans: readonly OutlineSpan[],
  rowTop: number,
): (Box & { term: number })[] {
  const terms: (Box & { term: number })[] = [];
  const { edges, end, places } = scene;
  // A leader's bar may be taller than its row, because the bars next to it are narrow.
  const height = Math.round(Math.max(1, Math.min(13, places.pitch * (places.pitch < 12 ? 1.3 : 0.9))));
  const top = Math.round(rowTop + (places.pitch - height) / 2);
  const first = Math.max(
    0,
    spans.findLastIndex(({ at }) => at <= edges.from),
  );
  for (let position = first; position < spans.length; position++) {
    const span = spans[position] as OutlineSpan;
    if (span.at > edges.to) break;
    const isBeforeFirstStart = position === 0 && span.role === 'dead' && span.term === 0 && spans.length > 1;
    if (span.role === 'gone' || isBeforeFirstStart) continue;
    const left = xOf(Math.max(span.at, edges.from, scene.start), edges, places.width);
    const right = xOf(Math.min(spans[position + 1]?.at ?? end, edges.to), edges, places.width);
    // What took a moment is seen all the same, but for the moment before a node's first start.
    const widthMin = span.role === 'follower' || position === 0 ? 0 : 1.5;
    const width = Math.max(right - left, widthMin);
    const inset = span.role === 'leader' ? 0 : Math.max(0, Math.round((height - places.pitch * 0.75) / 2));
    paintSwatch(
      brush,
      span.role,
      { left, top: top + inset, width, height: height - 2 * inset },
      scene.colour,
    );
    if (span.role === 'leader') terms.push({ term: span.term, left, top, width, height });
  }
  return terms;
}

interface Box {
  left: number;
  top: number;
  width: number;
  height: number;
}

function paintRole(brush: Brush, role: OutlineSpan['role'], { left, top, width, height }: Box): void {
  const middle = top + height / 2;
  const dashes = (dash: number, gap: number, from: number, thick: number) => {
    // The pattern stands on the canvas, so that it does not crawl while its strip grows.
    for (let x = left - (left % (dash + gap)); x < left + width; x += dash + gap) {
      const begin = Math.max(left, x);
      brush.fillRect(begin, from, Math.min(left + width, x + dash) - begin, thick);
    }
  };
  // A hair of room, so that two terms of one leader are two strips.
  const solid = width > 4 ? width - 1 : width;
  const narrow = role === 'dead' ? 4 : 6;
  const band = Math.max(1, Math.round(height * 0.45));
  if (role === 'follower') brush.fillRect(left, Math.round(middle - band / 2), solid, band);
  else if (role === 'paused') dashes(2, 2, middle - height / 5, (2 * height) / 5);
  else if (role === 'starting') dashes(2, 3, middle - 1, 2);
  else if (role === 'leader' || width < narrow) brush.fillRect(left, top, solid, height);
  else if (role === 'dead') dashes(5, 3, middle - 1, 2);
  else dashes(3, 2, top, height);
}

function paintTerm(
  brush: Brush,
  scene: Scene,
  { term, faded }: { term: number; faded: readonly Room[] },
  { left, top, width, height }: Box,
): void {
  if (height < 9) return;
  brush.font = `600 ${height < 12 ? 8.5 : 11}px ${CANVAS_FONT}`;
  const words = width > 52 ? `term ${term}` : String(term);
  if (brush.measureText(words).width + 8 > width) return;
  const middle = left + 5 + brush.measureText(words).width / 2;
  const isFaded = faded.some((room) => room.left <= middle && middle <= room.right);
  brush.fillStyle = scene.colour(isFaded ? '--text' : '--surface');
  brush.fillText(words, left + 5, top + height / 2 + 0.5);
}

interface Room {
  left: number;
  right: number;
}

/** Clients could not write. Returns where it says so, if there is room for it. */
function paintGap(brush: Brush, scene: Scene, { from, to }: Outage): Room | null {
  const { places, edges, end, colour, marks } = scene;
  if (from > edges.to || (to ?? end) < edges.from) return null;
  const left = xOf(Math.max(from, edges.from), edges, places.width);
  const width = Math.max(2, xOf(Math.min(to ?? end, edges.to), edges, places.width) - left);
  paintSwatch(brush, 'outage', { left, top: 0, width, height: places.rowsEnd }, colour);
  if (places.rowsEnd === places.height) return null;
  brush.fillRect(left, places.rowsEnd - 1, width, 2);
  const words = `unavailable for ${milliseconds((to ?? end) - from)}`;
  brush.font = `600 11px ${CANVAS_FONT}`;
  const right = left + width - 5;
  const room = { left: right - brush.measureText(words).width - 4, right };
  if (room.left < left || marks.some(({ x }) => room.left - 5 < x && x < right + 5)) return null;
  brush.fillText(words, room.left + 4, places.rowsEnd + 9);
  return room;
}

/** `written`: where words stand already. */
function paintMarks(brush: Brush, { places, marks, colour }: Scene, written: readonly Room[]): void {
  const middle = places.rowsEnd + 9;
  brush.font = `11px ${CANVAS_FONT}`;
  const taken = [...written, ...marks.map(({ x }) => ({ left: x - 4, right: x + 4 }))];
  const isFree = (left: number, right: number) =>
    right < places.width - 2 && taken.every((other) => other.right <= left || right <= other.left);
  const byRank = [...marks].sort((a, b) => markStyle(a.mark).rank - markStyle(b.mark).rank);
  for (const { x, mark } of byRank.toReversed()) paintGlyph(brush, markStyle(mark), { x, middle, colour });
  brush.fillStyle = colour('--dim');
  // Beyond this there is no room for words anyway.
  if (marks.length > 120) return;
  for (const { x, mark } of byRank) {
    const words = markWords(mark);
    const [left, right] = [x + 6, x + 10 + brush.measureText(words).width];
    if (!isFree(left, right)) continue;
    taken.push({ left, right });
    brush.fillText(words, left + 1, middle + 0.5);
  }
}

function paintGlyph(
  brush: Brush,
  { shape, colour: token }: MarkStyle,
  { x, middle, colour }: { x: number; middle: number; colour: Scene['colour'] },
): void {
  const half = 3.5;
  brush.fillStyle = colour(token);
  brush.strokeStyle = colour(token);
  brush.lineWidth = 2;
  brush.beginPath();
  if (shape === 'alert') {
    brush.arc(x, middle, 7, 0, 2 * Math.PI);
    brush.fill();
    brush.fillStyle = colour('--surface');
    brush.fillRect(x - 1, middle - 4, 2, 5);
    brush.fillRect(x - 1, middle + 2, 2, 2);
    return;
  }
  if (shape === 'cross') {
    brush.moveTo(x - half, middle - half);
    brush.lineTo(x + half, middle + half);
    brush.moveTo(x + half, middle - half);
    brush.lineTo(x - half, middle + half);
    brush.stroke();
    return;
  }
  if (shape === 'circle') brush.arc(x, middle, half, 0, 2 * Math.PI);
  else if (shape === 'bar') brush.rect(x - 1, middle - 4, 2, 8);
  else if (shape === 'square') brush.rect(x - 3, middle - 3, 6, 6);
  else {
    const corners = shape === 'diamond' ? [0, -4.5, 4.5, 0, 0, 4.5, -4.5, 0] : [0, -4, 4.5, 4, -4.5, 4];
    for (let corner = 0; corner < corners.length; corner += 2) {
      brush.lineTo(x + (corners[corner] ?? 0), middle + (corners[corner + 1] ?? 0));
    }
  }
  brush.fill();
}

const TICK_PX = 72;

function paintAxis(brush: Brush, { places, edges, colour }: Scene): void {
  const origin = clockOrigin();
  const shift = origin ?? 0;
  const shifted = { from: edges.from - shift, to: edges.to - shift };
  const { stepMs, ticks } = ticksOf(shifted, Math.max(1, places.width / TICK_PX));
  brush.font = `11px ${CANVAS_FONT}`;
  brush.textBaseline = 'middle';
  for (const at of ticks) {
    const x = xOf(at, shifted, places.width);
    brush.fillStyle = colour('--line');
    brush.fillRect(Math.round(x), 0, 1, places.height - 12);
    const length = stepMs >= 60_000 ? 5 : stepMs >= 1000 ? 8 : 12;
    const words = origin === null ? clockTime(at).slice(0, length) : `${at / 1000} s`;
    const half = brush.measureText(words).width / 2;
    if (x - half < GUTTER_PX - 12 || x + half > places.width) continue;
    brush.fillStyle = colour('--faint');
    brush.fillText(words, x - half, places.height - 6);
  }
}
