// Draws the clients' lanes: a bar from each request to its reply, and a mark where the operation took effect.
import { rectangle, type Shape } from '../diagram/drawing.ts';
import { barLines } from './bar-text.ts';
import { type ClientsFrame, EM, type LaneLayout, ORDER_LABEL, type PlacedOperation } from './lane-layout.ts';
import type { LaneOperation } from './lane-model.ts';

const MARKER_COLOURS = { fault: 'warn', recovery: 'dim', election: 'leader' } as const;
/** An open end fades out in steps of these opacities. */
const FADE = [0.14, 0.1, 0.06, 0.03];

type Measure = ClientsFrame['measure'];

/** `hasNames`: false if the caller draws the names of the lanes. */
export function laneShapes(layout: LaneLayout, measure: Measure, hasNames = true): Shape[] {
  const { operations, lanes, size } = layout;
  const names = lanes.map(({ label, top, y }): Shape => {
    return { kind: 'text', x: size, y: (top + y) / 2, text: label, colour: 'text', size, isBold: true };
  });
  return [
    ...(hasNames ? names : []),
    ...groundShapes(layout),
    ...operations.flatMap((placed) => orderShapes(placed, layout)),
    ...operations.flatMap((placed) => missedShapes(placed, layout)),
    ...operations.flatMap((placed) => [...barShapes(placed, layout), ...textShapes(placed, layout, measure)]),
    ...operations.flatMap((placed) => markShapes(placed, layout)),
  ];
}

function colourOf({ isWitness, outcome, isWrite, missed }: LaneOperation): string {
  if (isWitness) return 'bad';
  if (outcome === 'failed') return 'faint';
  if (outcome === 'unknown' || missed) return 'warn';
  return isWrite === false ? 'accent' : 'good';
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
  const crossings = markers.flatMap(({ x, kind, text }): Shape[] => [
    {
      kind: 'line',
      points: [x, 0.2 * size, x, bottom],
      colour: MARKER_COLOURS[kind],
      width: 1.5,
      dash: [5, 3],
    },
    { kind: 'text', x: x + 0.35 * size, y: 0.7 * size, text, colour: MARKER_COLOURS[kind], size: small },
  ]);
  const brackets = lanes.flatMap(({ rowsTop, top, y }): Shape | [] => {
    const x = left - size / 2;
    const points = [x + size / 3, rowsTop, x, rowsTop, x, y];
    return top - rowsTop > size ? { kind: 'line', points, colour: 'dim', width: 1 } : [];
  });
  return [...lanes.map(({ y }) => line(y)), ...brackets, ...order, ...crossings];
}

export function barShapes(placed: PlacedOperation, { right, size }: LaneLayout): Shape[] {
  const { operation, from, to = right, top, bottom } = placed;
  const colour = colourOf(operation);
  const isOpen = operation.outcome === 'unknown';
  const area = rectangle(from, top, to - from, bottom - top);
  const step = (0.7 * size) / FADE.length;
  const fade = FADE.map((opacity, position): Shape => {
    return {
      kind: 'area',
      points: rectangle(to + position * step, top, step, bottom - top),
      colour,
      opacity,
    };
  });
  const outline = [to, top, from, top, from, bottom, to, bottom, ...(isOpen ? [] : [to, top])];
  return [
    { kind: 'area', points: area, colour: 'surface' },
    { kind: 'area', points: area, colour, opacity: 0.16 },
    ...(isOpen ? fade : []),
    {
      kind: 'line',
      points: outline,
      colour,
      width: operation.isWitness ? 2.5 : 1.5,
      ...(isOpen && { dash: [4, 3] }),
    },
  ];
}

function textShapes(
  { operation, from, top }: PlacedOperation,
  layout: LaneLayout,
  measure: Measure,
): Shape[] {
  const { outcome, isWitness } = operation;
  const isFailed = outcome === 'failed';
  const colours = {
    words: isFailed ? 'dim' : 'text',
    note: isWitness ? 'bad' : isFailed ? 'dim' : 'warn',
    detail: 'dim',
  };
  const padding = layout.size * EM.padding;
  return barLines(operation, layout.lineCount).flatMap((line, position) => {
    const y = top + (0.8 + position * EM.line) * layout.size;
    let end = from;
    return line.map(({ kind, text }): Shape => {
      const x = end + padding;
      const size = layout.size * (kind === 'words' ? 1 : EM.detail);
      end = x + measure(text, size);
      return { kind: 'text', x, y, text, colour: colours[kind], size, hasOutline: false };
    });
  });
}

function diamond(x: number, y: number, radius: number): number[] {
  return [x, y - radius, x + radius, y, x, y + radius, x - radius, y, x, y - radius];
}

/** A mark after the end of its bar is joined to the bar. A stale read has a hollow mark. */
function markShapes(placed: PlacedOperation, { size }: LaneLayout): Shape[] {
  const { operation, to, effect, release, bottom: y } = placed;
  const colour = colourOf(operation);
  const shapes: Shape[] = [];
  const end = effect ?? release;
  if (to !== undefined && end !== undefined && end > to)
    shapes.push({ kind: 'line', points: [to, y, end, y], colour, width: 2.5, dash: [2, 4] });
  if (release !== undefined)
    shapes.push({
      kind: 'line',
      points: [release, y - 0.35 * size, release, y + 0.35 * size],
      colour,
      width: 2,
    });
  if (effect === undefined) return shapes;
  const points = diamond(effect, y, 0.4 * size);
  return [
    ...shapes,
    { kind: 'area', points, colour: operation.isStale ? 'surface' : colour },
    { kind: 'line', points, colour, width: 1.5 },
  ];
}

/** Projects a mark onto the line that shows the order of all operations. */
function orderShapes({ operation, effect, bottom }: PlacedOperation, { orderY, size }: LaneLayout): Shape[] {
  if (orderY === null || effect === undefined || operation.isStale) return [];
  const colour = colourOf(operation);
  return [
    { kind: 'line', points: [effect, bottom, effect, orderY], colour, width: 1, opacity: 0.45 },
    { kind: 'area', points: diamond(effect, orderY, 0.34 * size), colour },
  ];
}

/** An arrow from a read to the mark of the write that it missed. It runs in the gap below the write's lane. */
function missedShapes(read: PlacedOperation, { operations, size }: LaneLayout): Shape[] {
  const write = operations.find(({ operation }) => operation === read.operation.missed);
  if (write?.effect === undefined) return [];
  const colour = colourOf(read.operation);
  const x = write.effect + 0.55 * size;
  const y = write.bottom + 0.36 * size;
  const start = read.from + 0.9 * size;
  const head = 0.27 * size;
  const shapes: Shape[] = [
    { kind: 'line', points: [start, read.bottom, start, y, x + head, y], colour, width: 1.5 },
    { kind: 'area', points: [x - head, y, x + 1.5 * head, y - head, x + 1.5 * head, y + head], colour },
  ];
  return shapes;
}
