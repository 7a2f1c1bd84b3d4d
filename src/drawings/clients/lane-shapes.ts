// Draws the clients' lanes: a bar from each request to its reply, and a mark where the operation took effect.
import { rectangle, type Shape } from '../diagram/drawing.ts';
import { type BarSegment, barLines, markLines } from './bar-text.ts';
import { type ClientsFrame, EM, type LaneLayout, ORDER_LABEL, type PlacedOperation } from './lane-layout.ts';
import type { LaneOperation } from './lane-model.ts';

const MARKER_COLOURS = { fault: 'warn', recovery: 'dim', election: 'leader', expiry: 'accent' } as const;
/** An open end fades out in steps of these opacities. */
const FADE = [0.14, 0.1, 0.06, 0.03];
const RING_CORNERS = 16;

type Measure = ClientsFrame['measure'];

/** The part of a layout that is in view, from top to bottom. */
export interface LaneViewport {
  top: number;
  bottom: number;
}

export function isInView(item: LaneViewport, viewport: LaneViewport): boolean {
  return item.bottom >= viewport.top && item.top <= viewport.bottom;
}

/** With a viewport, the caller draws the names of the lanes. */
export function laneShapes(layout: LaneLayout, measure: Measure, viewport?: LaneViewport): Shape[] {
  const { lanes, size } = layout;
  const operations = layout.operations.filter((placed) => !viewport || isInView(placed, viewport));
  const names = (viewport ? [] : lanes).map(({ label, top, y }): Shape => {
    return { kind: 'text', x: size, y: (top + y) / 2, text: label, colour: 'text', size, isBold: true };
  });
  return [
    ...names,
    ...groundShapes(layout),
    ...operations.flatMap((placed) => orderShapes(placed, layout)),
    ...operations.flatMap((placed) => missedShapes(placed, layout)),
    ...operations.flatMap((placed) => [
      ...barShapes(placed, layout),
      ...labelShapes(placed, layout, measure),
    ]),
    ...operations.flatMap((placed) => markShapes(placed, layout)),
    ...markerLabels(layout, viewport?.top ?? 0),
  ];
}

function colourOf({ isWitness, outcome, isWrite, isUnchanged, missed }: LaneOperation): string {
  if (isWitness) return 'bad';
  if (outcome === 'failed') return 'faint';
  if (isUnchanged) return 'dim';
  if (outcome === 'unknown' || missed) return 'warn';
  return isWrite === false ? 'accent' : 'good';
}

/** The labels stay in view while the lanes scroll below them. */
function markerLabels({ markers, size, right }: LaneLayout, top: number): Shape[] {
  const labels = markers.map(({ x, kind, text }): Shape => {
    const colour = MARKER_COLOURS[kind];
    return { kind: 'text', x: x + 0.35 * size, y: top + 0.7 * size, text, colour, size: size * EM.detail };
  });
  if (top === 0 || labels.length === 0) return labels;
  const points = rectangle(0, top, right + size, size * EM.markers);
  return [{ kind: 'area', points, colour: 'surface' }, ...labels];
}

function groundShapes({ lanes, markers, left, right, size, orderY, bottom }: LaneLayout): Shape[] {
  const line = (y: number): Shape => ({
    kind: 'line',
    points: [left - size / 2, y, right + size / 2, y],
    colour: 'line-strong',
    width: 1,
  });
  const small = size * EM.detail;
  const order: Shape[] =
    orderY === null
      ? []
      : [line(orderY), { kind: 'text', x: size, y: orderY, text: ORDER_LABEL, colour: 'dim', size: small }];
  const crossings = markers.map(({ x, kind }): Shape => {
    const points = [x, 0.2 * size, x, bottom];
    return { kind: 'line', points, colour: MARKER_COLOURS[kind], width: 1.5, dash: [5, 3] };
  });
  const brackets = lanes.flatMap(({ rowsTop, top, y }): Shape | [] => {
    const x = left - size / 2;
    const points = [x + size / 3, rowsTop, x, rowsTop, x, y];
    return top - rowsTop > size ? { kind: 'line', points, colour: 'dim', width: 1 } : [];
  });
  return [...lanes.map(({ y }) => line(y)), ...brackets, ...order, ...crossings];
}

/** A bar has no edge where it enters or leaves the period, or where its outcome is unknown. */
export function barShapes(placed: PlacedOperation, { right, size }: LaneLayout): Shape[] {
  const { operation, from, to = right, top, bottom, enters } = placed;
  const colour = colourOf(operation);
  const isUnknown = operation.outcome === 'unknown';
  const isOpen = isUnknown || placed.to === undefined;
  const area = rectangle(from, top, to - from, bottom - top);
  const step = (0.7 * size) / FADE.length;
  const fade = (xOf: (position: number) => number): Shape[] =>
    FADE.map((opacity, position) => {
      return { kind: 'area', points: rectangle(xOf(position), top, step, bottom - top), colour, opacity };
    });
  const edge = (...points: number[]): Shape => {
    const width = operation.isWitness ? 2.5 : 1.5;
    return { kind: 'line', points, colour, width, ...(isUnknown && { dash: [4, 3] }) };
  };
  return [
    { kind: 'area', points: area, colour: 'surface' },
    { kind: 'area', points: area, colour, opacity: operation.isUnchanged ? 0.06 : 0.16 },
    edge(from, top, to, top),
    edge(from, bottom, to, bottom),
    ...(enters ? fade((position) => from - (position + 1) * step) : [edge(from, top, from, bottom)]),
    ...(isOpen ? fade((position) => to + position * step) : [edge(to, top, to, bottom)]),
  ];
}

/** Returns the text of a bar, and that of a mark that is far from it. */
function labelShapes(placed: PlacedOperation, layout: LaneLayout, measure: Measure): Shape[] {
  const { operation, from, effect, labelEnd, top } = placed;
  const isFailed = operation.outcome === 'failed';
  const colours = {
    words: isFailed ? 'dim' : 'text',
    note: operation.isWitness ? 'bad' : isFailed ? 'dim' : 'warn',
    detail: 'dim',
  };
  const write = (lines: BarSegment[][], left: number, hasOutline: boolean): Shape[] =>
    lines.flatMap((line, position) => {
      const y = top + (0.8 + position * EM.line) * layout.size;
      let end = left;
      return line.map(({ kind, text }): Shape => {
        const x = end + layout.size * EM.padding;
        const size = layout.size * (kind === 'words' ? 1 : EM.detail);
        end = x + measure(text, size);
        return { kind: 'text', x, y, text, colour: colours[kind], size, hasOutline };
      });
    });
  const bar = write(barLines(operation, layout.lineCount), from, false);
  if (effect === undefined || labelEnd === undefined) return bar;
  const pole: Shape = {
    kind: 'line',
    points: [effect, top, effect, placed.bottom],
    colour: colourOf(operation),
    width: 1.5,
  };
  return [...bar, pole, ...write(markLines(operation, layout.lineCount), effect, true)];
}

function diamond(x: number, y: number, radius: number): number[] {
  return [x, y - radius, x + radius, y, x, y + radius, x - radius, y, x, y - radius];
}

function ring(x: number, y: number, radius: number): number[] {
  const angles = Array.from(
    { length: RING_CORNERS + 1 },
    (_, corner) => (2 * Math.PI * corner) / RING_CORNERS,
  );
  return angles.flatMap((angle) => [x + radius * Math.cos(angle), y + radius * Math.sin(angle)]);
}

/** A stale read has a hollow diamond, and a write that changed nothing a ring. */
function markAt(operation: LaneOperation, x: number, y: number, radius: number): Shape[] {
  const { isStale, isUnchanged } = operation;
  const colour = colourOf(operation);
  const points = isUnchanged ? ring(x, y, 0.85 * radius) : diamond(x, y, radius);
  return [
    { kind: 'area', points, colour: isStale || isUnchanged ? 'surface' : colour },
    { kind: 'line', points, colour, width: 1.5 },
  ];
}

/** A dotted line joins a bar to a later mark, or to the right edge while the operation continues. */
function markShapes(placed: PlacedOperation, { size, right }: LaneLayout): Shape[] {
  const { operation, to, effect, release, leaves, bottom: y } = placed;
  const colour = colourOf(operation);
  const shapes: Shape[] = [];
  const end = leaves ? right + size / 2 : (effect ?? release);
  if (to !== undefined && end !== undefined && end > to)
    shapes.push({ kind: 'line', points: [to, y, end, y], colour, width: 2.5, dash: [2, 4] });
  if (release !== undefined)
    shapes.push({
      kind: 'line',
      points: [release, y - 0.35 * size, release, y + 0.35 * size],
      colour,
      width: 2,
    });
  return effect === undefined ? shapes : [...shapes, ...markAt(operation, effect, y, 0.4 * size)];
}

/** Projects a mark onto the line that shows the order of all operations. */
function orderShapes({ operation, effect, bottom }: PlacedOperation, { orderY, size }: LaneLayout): Shape[] {
  if (orderY === null || effect === undefined || operation.isStale) return [];
  const colour = colourOf(operation);
  return [
    { kind: 'line', points: [effect, bottom, effect, orderY], colour, width: 1, opacity: 0.45 },
    ...markAt(operation, effect, orderY, 0.3 * size),
  ];
}

/**
 * An arrow from a read to the mark of the write that it missed, in the gap below the write's lane. It ends at the left
 * edge if that mark precedes the period.
 */
function missedShapes(read: PlacedOperation, { operations, lanes, size, left }: LaneLayout): Shape[] {
  const { missed } = read.operation;
  if (typeof missed !== 'object') return [];
  const write = operations.find(({ operation }) => operation.id === missed.id);
  const lane = lanes.find(({ client }) => client === missed.client);
  const colour = colourOf(read.operation);
  const x = write?.effect === undefined ? left - size / 2 : write.effect + 0.55 * size;
  const y = (write?.bottom ?? lane?.y ?? read.bottom) + 0.36 * size;
  const start = read.from + 0.9 * size;
  const head = 0.27 * size;
  const shapes: Shape[] = [
    { kind: 'line', points: [start, read.bottom, start, y, x + head, y], colour, width: 1.5 },
    { kind: 'area', points: [x - head, y, x + 1.5 * head, y - head, x + 1.5 * head, y + head], colour },
  ];
  return shapes;
}
