// Where everything stands on the strips: moments across, nodes down. Pixels.
import type { OutlineMark } from '../../../analysis/timeline/outline.ts';
import type { Edges } from '../../model/playback/time-range.ts';
import { markStyle } from './mark-text.ts';

/** Left of the strips stand the nodes' names, right of them is room for the cursor's handle. */
export const GUTTER_PX = 34;
export const MARGIN_PX = 8;
export const MARKS_PX = 17;
export const AXIS_PX = 15;

export interface Places {
  width: number;
  /** Of one node's strip, with the room below it. */
  pitch: number;
  rowsEnd: number;
  marksEnd: number;
  height: number;
}

/** Recordings may have hundreds of nodes, and the rest of the window needs its room. */
const ROWS_PX_MAX = 100;

const COMPACT_ROWS_PX = { min: 52, max: 70 };
/** The row height at which a node's name is legible. */
export const LEGIBLE_PITCH_PX = 10;
/** The space above the first row. */
export const TOP_PX = 3;

const INLINE_ROWS_PX = 30;

/** `full` has its own controls and an axis. `row` keeps its height in a replay. `inline` fits beside the prompt. */
export type TimelineForm = 'full' | 'row' | 'inline';

/** A `row` grows only to keep the names of up to seven nodes legible. In a replay, its spare height holds the markers. */
export function placesFor(nodes: number, width: number, form: TimelineForm = 'full', isLive = false): Places {
  if (form !== 'full') {
    const legible = nodes * LEGIBLE_PITCH_PX;
    const rows =
      form === 'inline'
        ? INLINE_ROWS_PX
        : Math.min(COMPACT_ROWS_PX.max, Math.max(COMPACT_ROWS_PX.min, legible));
    const marks = isLive || rows - legible < MARKS_PX ? 0 : MARKS_PX;
    const height = rows + 2 * TOP_PX;
    return {
      width,
      pitch: (rows - marks) / Math.max(1, nodes),
      rowsEnd: height - marks,
      marksEnd: height,
      height,
    };
  }
  const pitch = nodes <= 3 ? 14 : nodes <= 5 ? 11 : Math.min(LEGIBLE_PITCH_PX, ROWS_PX_MAX / nodes);
  const rowsEnd = TOP_PX + 1 + pitch * Math.max(1, nodes);
  const marksEnd = rowsEnd + MARKS_PX;
  return { width, pitch, rowsEnd, marksEnd, height: marksEnd + AXIS_PX };
}

export function xOf(at: number, { from, to }: Edges, width: number): number {
  return GUTTER_PX + ((at - from) / (to - from)) * Math.max(1, width - GUTTER_PX - MARGIN_PX);
}

/** From 0 at the left edge of the strips to 1 at the right one. */
export function shareAt(x: number, width: number): number {
  return Math.min(1, Math.max(0, (x - GUTTER_PX) / Math.max(1, width - GUTTER_PX - MARGIN_PX)));
}

export interface PlacedMark {
  x: number;
  mark: OutlineMark;
}

const MARKS_APART_PX = 5;

/** Of marks that would lie on each other the most telling one, from left to right. */
export function placeMarks(marks: readonly OutlineMark[], edges: Edges, width: number): PlacedMark[] {
  const placed: PlacedMark[] = [];
  for (const mark of marks) {
    const { at } = mark;
    if (at < edges.from || at > edges.to) continue;
    const x = xOf(at, edges, width);
    const last = placed.at(-1);
    if (last === undefined || x - last.x >= MARKS_APART_PX) placed.push({ x, mark });
    else if (markStyle(mark).rank < markStyle(last.mark).rank) placed[placed.length - 1] = { x, mark };
  }
  return placed;
}

export function nearestMark(placed: readonly PlacedMark[], x: number, withinPx = 7): PlacedMark | null {
  let nearest: PlacedMark | null = null;
  for (const mark of placed) {
    const distance = Math.abs(mark.x - x);
    if (distance <= withinPx && distance < Math.abs((nearest?.x ?? Number.NEGATIVE_INFINITY) - x))
      nearest = mark;
  }
  return nearest;
}
