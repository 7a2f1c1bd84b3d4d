// Chooses the lanes, the operations and the text size that fit into a frame, and gives each its place.
import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import type { LaneFrame } from '../diagram/election-diagram.ts';
import { barLines } from './bar-text.ts';
import { type LaneAxis, type OperationPlace, placeMoments } from './lane-axis.ts';
import type { LaneHistory, LaneMarker, LaneOperation } from './lane-model.ts';
import { byName } from './request-lanes.ts';

export type ClientsFrame = Omit<LaneFrame, 'nameOf'>;

export interface PlacedOperation extends OperationPlace {
  operation: LaneOperation;
  top: number;
  bottom: number;
}

export interface LaneLayout {
  /** The size of the bars' text, in pixels. */
  size: number;
  /** The lines of text in a bar. */
  lineCount: number;
  /** The ends of the time axis. */
  left: number;
  right: number;
  /** `y` is the lane's line, on which its bars stand. Overlapping bars add rows above `top`, up to `rowsTop`. */
  lanes: readonly { client: string; label: string; rowsTop: number; top: number; y: number }[];
  operations: readonly PlacedOperation[];
  markers: readonly (LaneMarker & { x: number })[];
  /** The y of the line that collects the marks of all lanes, or null if it has no room. */
  orderY: number | null;
  bottom: number;
}

/** Lengths in units of the text size. */
export const EM = {
  padding: 0.5,
  detail: 0.88,
  bar: 1.75,
  line: 1.13,
  gap: 0.65,
  markers: 1.4,
  order: 1.5,
};
export const ORDER_LABEL = 'Order';
/** The text sizes that are tried, relative to the frame's. */
const SCALES = [1.75, 1.5, 1.3, 1.15, 1.08, 1];
const NAME_CHARS_MAX = 16;
const MARKER_CHARS_MAX = 32;
/** More operations and markers than fit into any frame. */
const ITEMS_MAX = 120;
const STRETCH_MAX = 1.35;

type Item = LaneOperation | LaneMarker;
type Style = Pick<LaneLayout, 'size' | 'lineCount'>;

/** Uses the largest text with which the most operations fit, and if possible the line of their order. */
export function layOutLanes(history: LaneHistory, frame: ClientsFrame): LaneLayout {
  const { fontSize, height } = frame;
  const laneCount = Math.max(1, Math.floor((height / fontSize - EM.markers) / (EM.bar + EM.gap)));
  const clients = history.clients.slice(0, laneCount).sort(byName);
  const markers = history.markers.map((each) => ({ ...each, text: shortened(each.text, MARKER_CHARS_MAX) }));
  const items = byImportance([
    ...history.operations.filter(({ client }) => clients.includes(client)),
    ...markers,
  ]);
  const lineCounts = history.operations.some(({ detail }) => detail !== undefined) ? [2, 3, 1] : [1];
  const styles = SCALES.flatMap((scale) =>
    lineCounts.map((lineCount) => ({ size: scale * fontSize, lineCount })),
  );
  const attempt = (count: number, style: Style): LaneLayout | null =>
    place(items.slice(0, count), clients, style, frame);
  const smallest = styles.filter(({ size }) => size === fontSize);
  let count = 0;
  while (count < items.length && smallest.some((style) => attempt(count + 1, style))) count++;
  const layouts = count === 0 ? [] : styles.flatMap((style) => attempt(count, style) ?? []);
  return (
    layouts.find(({ orderY }) => orderY !== null) ??
    layouts[0] ??
    arrange(items.slice(0, 1), clients, { size: fontSize, lineCount: 1 }, frame).layout
  );
}

/** The proof of a violation comes first, and then the newest. A missed write comes with its read. */
function byImportance(items: readonly Item[]): Item[] {
  const weight = (item: Item): number =>
    'at' in item ? 0 : item.isWitness ? 2 : Number(item.isPinned === true);
  const witnessEnd = Math.max(...items.flatMap((item) => (weight(item) === 2 ? lastTime(item) : [])));
  // What follows a violation does not explain it, unless the user has typed it.
  const relevant =
    Number.isFinite(witnessEnd) && !items.some((item) => weight(item) === 1)
      ? items.filter((item) => ('at' in item ? item.at : item.from) <= witnessEnd || weight(item) > 0)
      : items;
  const sorted = relevant.toSorted((a, b) => weight(b) - weight(a) || lastTime(b) - lastTime(a));
  const withMissed = sorted
    .slice(0, ITEMS_MAX)
    .flatMap((item) =>
      'at' in item || !item.missed || !items.includes(item.missed) ? item : [item, item.missed],
    );
  return [...new Set(withMissed)];
}

function lastTime(item: Item): number {
  return 'at' in item ? item.at : Math.max(item.to ?? Number.MAX_SAFE_INTEGER, item.effectAt ?? item.from);
}

function place(items: Item[], clients: string[], style: Style, frame: ClientsFrame): LaneLayout | null {
  const { layout, fits } = arrange(items, clients, style, frame);
  return fits ? layout : null;
}

function arrange(items: Item[], clients: string[], style: Style, { width, height, measure }: ClientsFrame) {
  const { size, lineCount } = style;
  const labels = clients.map((client) => shortened(client, NAME_CHARS_MAX));
  const left = Math.max(...[...labels, ORDER_LABEL].map((label) => measure(label, size))) * 1.08 + 2.6 * size;
  const right = width - 1.2 * size;
  const operations = items.flatMap((item) => ('at' in item ? [] : item));
  const barPx = (operation: LaneOperation): number => barWidth(operation, style, measure);
  const axis = placeMoments(
    operations,
    items.flatMap((item) => ('at' in item ? item : [])),
    { stepPx: 0.6 * size, barPx, labelPx: ({ text }) => measure(text, size * EM.detail) + size },
  );
  const stretch = Math.min(STRETCH_MAX, (right - left) / Math.max(1, axis.width));
  const rows = clients.map((client) => rowsOf(client, axis));
  const rowCount = rows.reduce((sum, own) => sum + own.length, 0);
  const barHeight = size * (EM.bar + (lineCount - 1) * EM.line);
  const head = size * (axis.markers.size > 0 ? EM.markers : 0);
  const spare = height - head - rowCount * (barHeight + size * EM.gap);
  const hasOrder =
    clients.length > 1 &&
    spare >= size * EM.order &&
    operations.some(({ effectAt }) => effectAt !== undefined);
  const gap = Math.min(
    2 * size,
    size * EM.gap + Math.max(0, spare - (hasOrder ? size * EM.order : 0)) / (rowCount + 1),
  );
  const xOf = (x: number): number => left + x * stretch;
  const placed: PlacedOperation[] = [];
  let y = head - gap + Math.max(0, gap - 0.45 * size);
  const lanes = clients.map((client, position) => {
    const rowsTop = y + gap;
    for (const row of rows[position] ?? []) {
      y += gap + barHeight;
      for (const [operation, moments] of row) {
        const xs = Object.fromEntries(Object.entries(moments).map(([part, x]) => [part, xOf(x)]));
        placed.push({ ...moments, ...xs, operation, top: y - barHeight, bottom: y });
      }
    }
    return { client, label: labels[position] ?? '', rowsTop, top: y - barHeight, y };
  });
  const orderY = hasOrder ? y + gap / 2 + size : null;
  const markers = [...axis.markers].map(([marker, x]) => ({ ...marker, x: xOf(x) }));
  const bottom = (orderY ?? y) + 0.45 * size;
  const layout = { ...style, left, right, lanes, operations: placed, markers, orderY, bottom };
  return { layout, fits: stretch >= 1 && spare >= 0 };
}

function barWidth(
  operation: LaneOperation,
  { size, lineCount }: Style,
  measure: ClientsFrame['measure'],
): number {
  const widths = barLines(operation, lineCount).map((line) =>
    line.reduce(
      (sum, { kind, text }) =>
        sum + measure(text, kind === 'words' ? size : size * EM.detail) + size * EM.padding,
      0,
    ),
  );
  return Math.max(...widths) + size * EM.padding;
}

/** Operations of one client that overlap, as those of several connections do, get a row each. */
function rowsOf(client: string, { operations }: LaneAxis): [LaneOperation, OperationPlace][][] {
  const rows: [LaneOperation, OperationPlace][][] = [[]];
  for (const entry of operations) {
    if (entry[0].client !== client) continue;
    const free = rows.find((row) => row.every(([, { to = Infinity }]) => to < entry[1].from));
    if (free === undefined) rows.push([entry]);
    else free.push(entry);
  }
  return rows;
}
