// Chooses the period and the text size that fit into a frame, and gives every operation of the period its place.
import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import { firstWhere } from '../../analysis/model/first-where.ts';
import type { LaneFrame } from '../diagram/election-diagram.ts';
import { type BarSegment, barLines, markLines } from './bar-text.ts';
import { type LaneAxis, type OperationPlace, placeMoments } from './lane-axis.ts';
import type { LaneHistory, LaneMarker, LaneOperation } from './lane-model.ts';
import { type LaneCursor, LaneMoments, type Period } from './lane-moments.ts';
import { clientRows, inViewOrder, laneLabels } from './lane-rows.ts';

export type ClientsFrame = Omit<LaneFrame, 'nameOf'>;

export interface PeriodChoice {
  /** The last moment. Null selects the end of the history. */
  end: LaneCursor | null;
  /** A period that ends with the history begins no earlier than this time. */
  notBefore?: number | undefined;
}

export interface PlacedOperation extends OperationPlace {
  operation: LaneOperation;
  top: number;
  bottom: number;
  /** The operation began before the period. */
  enters: boolean;
  /** The operation ends or takes effect after the period. */
  leaves: boolean;
}

/** `y` is the lane's line, on which its bars stand. Overlapping bars add rows above `top`, up to `rowsTop`. */
export interface PlacedLane {
  client: string;
  label: string;
  /** Describes the faults that wait for the client. */
  armed: string | undefined;
  rowsTop: number;
  top: number;
  y: number;
}

export interface LaneLayout {
  /** The size of the bars' text, in pixels. */
  size: number;
  /** The lines of text in a bar. */
  lineCount: number;
  /** The ends of the time axis. */
  left: number;
  right: number;
  lanes: readonly PlacedLane[];
  operations: readonly PlacedOperation[];
  markers: readonly (LaneMarker & { x: number })[];
  /** The y of the line that collects the marks of all lanes, or null if it has no room. */
  orderY: number | null;
  /** It exceeds the frame's height if the lanes do not fit. */
  bottom: number;
  moments: LaneMoments;
  period: Period;
  /** The numbers of operations before and after the period. */
  earlierCount: number;
  laterCount: number;
}

/** Lengths in units of the text size. */
export const EM = {
  padding: 0.5,
  detail: 0.88,
  step: 0.6,
  bar: 1.75,
  line: 1.13,
  gap: 0.65,
  markers: 1.4,
  order: 1.5,
  armed: 0.8,
};
export const ORDER_LABEL = 'Order';
/** The text sizes that are tried, relative to the frame's. */
const SCALES = [1.75, 1.5, 1.3, 1.15, 1.08, 1];
const MARKER_CHARS_MAX = 32;
const STRETCH_MAX = 1.35;

type Style = Pick<LaneLayout, 'size' | 'lineCount'>;

/** Returns a number of operations whose starts cannot all fit into the frame. */
export function operationsMax({ width, fontSize }: ClientsFrame): number {
  return Math.ceil(width / (EM.step * fontSize)) + 1;
}

/** Uses the longest period that fits, then the largest text, and if possible the line of the marks' order. */
export function layOutLanes(
  history: LaneHistory,
  frame: ClientsFrame,
  choice: PeriodChoice = { end: null },
): LaneLayout {
  const fitter = new LaneFitter(history, frame);
  const lineCounts = history.operations.some(({ detail }) => detail !== undefined) ? [2, 3, 1] : [1];
  const longest = lineCounts.map((lineCount) => {
    const style = { size: frame.fontSize, lineCount };
    return { style, period: fitter.longestPeriod(choice, style) };
  });
  const length = ({ period }: { period: Period }): number => period.end - period.start;
  const fitting = longest
    .toSorted((a, b) => length(b) - length(a))
    .find(({ period, style }) => fitter.fits(period, style));
  const compact = { size: frame.fontSize, lineCount: 1 };
  if (fitting === undefined) return fitter.arrange(fitter.longestPeriod(choice, compact), compact);
  const layouts = SCALES.flatMap((scale) =>
    lineCounts.map((lineCount) => ({ size: scale * frame.fontSize, lineCount })),
  )
    .filter((style) => fitter.fits(fitting.period, style))
    .map((style) => fitter.arrange(fitting.period, style));
  return (
    layouts.find(({ orderY }) => orderY !== null) ??
    layouts[0] ??
    fitter.arrange(fitting.period, fitting.style)
  );
}

class LaneFitter {
  readonly #history: LaneHistory;
  readonly #frame: ClientsFrame;
  readonly #moments: LaneMoments;
  readonly #labels: Map<string, string>;
  /** The width of the lanes' names, in units of the text size. */
  readonly #namesEm: number;
  /** By the number of lines: the widths of the bars, in units of the text size. */
  readonly #barEms = new Map<number, Map<LaneOperation, number>>();

  constructor(history: LaneHistory, frame: ClientsFrame) {
    const { operations, armed = [] } = history;
    const markers = history.markers.map((each) => ({
      ...each,
      text: shortened(each.text, MARKER_CHARS_MAX),
    }));
    this.#history = history;
    this.#frame = frame;
    this.#moments = new LaneMoments({ ...history, markers });
    this.#labels = laneLabels([...operations, ...armed].map(({ client }) => client));
    const widths = [
      ...[...this.#labels.values(), ORDER_LABEL].map((label) => 1.08 * this.#em(label) + 2.6),
      ...armed.map(({ text }) => EM.armed * this.#em(text) + 1.8),
    ];
    this.#namesEm = widths.reduce((widest, width) => Math.max(widest, width));
  }

  /** A period that reaches the start of the history grows at its end instead. */
  longestPeriod({ end: cursor, notBefore = -Infinity }: PeriodChoice, style: Style): Period {
    const { list } = this.#moments;
    const end = this.#moments.positionOf(cursor);
    const floor = cursor === null ? firstWhere(list, ({ at }) => at >= notBefore) : 0;
    const reach = 2 * operationsMax(this.#frame);
    const isNarrow = (period: Period): boolean => this.#stretch(this.#axis(period, style), style) >= 1;
    if (floor > end || (end - floor <= reach && isNarrow({ start: floor, end }))) {
      const beyond = search(
        end + 1,
        Math.min(list.length, reach),
        (last) => !isNarrow({ start: 0, end: last }),
      );
      return { start: floor, end: Math.max(end, beyond - 1) };
    }
    const start = search(Math.max(floor, end - reach), end, (first) => isNarrow({ start: first, end }));
    // The remainder of one operation would take as much room as all of it.
    const next = list.slice(start, Math.min(start + 3, end + 1));
    const skipped = next.findIndex((moment) => 'marker' in moment || moment.part === 'from');
    return { start: start + Math.max(0, skipped), end };
  }

  fits(period: Period, style: Style): boolean {
    const axis = this.#axis(period, style);
    if (this.#stretch(axis, style) < 1) return false;
    const rowCount = this.#lanes(axis, period).reduce((sum, { rows }) => sum + rows.length, 0);
    return rowCount <= this.#rowsMax(axis, style);
  }

  arrange(period: Period, style: Style): LaneLayout {
    const { size } = style;
    const axis = this.#axis(period, style);
    const clients = inViewOrder(this.#lanes(axis, period), this.#rowsMax(axis, style));
    const rowCount = clients.reduce((sum, { rows }) => sum + rows.length, 0);
    const [barHeight, head] = [barHeightOf(style), headOf(axis, style)];
    const spare = this.#frame.height - head - rowCount * (barHeight + size * EM.gap);
    const hasMarks = [...axis.operations.values()].some(({ effect }) => effect !== undefined);
    const hasOrder = clients.length > 1 && spare >= size * EM.order && hasMarks;
    const extra = Math.max(0, spare - (hasOrder ? size * EM.order : 0)) / (rowCount + 1);
    const gap = Math.min(2 * size, size * EM.gap + extra);
    const [left, right] = this.#ends(style);
    const stretch = Math.max(1, Math.min(STRETCH_MAX, this.#stretch(axis, style)));
    const xOf = (x: number): number => left + x * stretch;
    const operations: PlacedOperation[] = [];
    let y = head - gap + Math.max(0, gap - 0.45 * size);
    const lanes = clients.map(({ client, rows }): PlacedLane => {
      const rowsTop = y + gap;
      for (const row of rows) {
        y += gap + barHeight;
        for (const [{ operation, first, last }, place] of row) {
          const xs = Object.fromEntries(Object.entries(place).map(([part, x]) => [part, xOf(x)]));
          const [enters, leaves] = [first < period.start, last > period.end];
          operations.push({ ...place, ...xs, operation, top: y - barHeight, bottom: y, enters, leaves });
        }
      }
      const armed = this.#history.armed?.find((each) => each.client === client)?.text;
      return { client, label: this.#labels.get(client) ?? client, armed, rowsTop, top: y - barHeight, y };
    });
    const orderY = hasOrder ? y + gap / 2 + size : null;
    const markers = [...axis.markers].map(([marker, x]) => ({ ...marker, x: xOf(x) }));
    const bottom = Math.max(head, (orderY ?? y) + 0.45 * size);
    return { ...style, left, right, lanes, operations, markers, orderY, bottom, ...this.#context(period) };
  }

  #context(period: Period): Pick<LaneLayout, 'moments' | 'period' | 'earlierCount' | 'laterCount'> {
    const spans = [...this.#moments.spans.values()];
    const { earlier = 0, later = 0 } = this.#history.omitted ?? {};
    return {
      moments: this.#moments,
      period,
      earlierCount: earlier + spans.filter(({ last }) => last < period.start).length,
      laterCount: later + spans.filter(({ first }) => first > period.end).length,
    };
  }

  #axis(period: Period, { size, lineCount }: Style): LaneAxis {
    const barEms = this.#barEms.get(lineCount) ?? new Map<LaneOperation, number>();
    this.#barEms.set(lineCount, barEms);
    return placeMoments(this.#moments, period, {
      stepPx: EM.step * size,
      barPx: (operation) => {
        const em = barEms.get(operation) ?? this.#linesEm(barLines(operation, lineCount));
        barEms.set(operation, em);
        return em * size;
      },
      markLabelPx: (operation) => this.#linesEm(markLines(operation, lineCount)) * size,
      markerPx: ({ text }) => (this.#em(text) * EM.detail + 1) * size,
    });
  }

  #lanes(axis: LaneAxis, { end }: Period) {
    return clientRows(axis, this.#history.armed ?? [], this.#moments.list[end]?.at ?? Infinity);
  }

  #rowsMax(axis: LaneAxis, style: Style): number {
    return (this.#frame.height - headOf(axis, style)) / (barHeightOf(style) + style.size * EM.gap);
  }

  #ends({ size }: Style): [left: number, right: number] {
    return [this.#namesEm * size, this.#frame.width - 1.2 * size];
  }

  /** Returns the ratio of the available width to the axis's. */
  #stretch(axis: LaneAxis, style: Style): number {
    const [left, right] = this.#ends(style);
    return (right - left) / Math.max(1, axis.width);
  }

  #linesEm(lines: readonly BarSegment[][]): number {
    const widths = lines.map((line) =>
      line.reduce(
        (sum, { kind, text }) => sum + this.#em(text) * (kind === 'words' ? 1 : EM.detail) + EM.padding,
        0,
      ),
    );
    return Math.max(...widths) + EM.padding;
  }

  /** Measures a text once, at the smallest size, where it is relatively widest. */
  #em(text: string): number {
    const { measure, fontSize } = this.#frame;
    return measure(text, fontSize) / fontSize;
  }
}

function barHeightOf({ size, lineCount }: Style): number {
  return size * (EM.bar + (lineCount - 1) * EM.line);
}

/** Returns the height of the markers' labels. */
function headOf({ markers }: LaneAxis, { size }: Style): number {
  return markers.size > 0 ? size * EM.markers : 0;
}

/** Returns the first integer from `from` to before `to` that matches, or else the larger bound. It is a binary search. */
function search(from: number, to: number, matches: (value: number) => boolean): number {
  const values = Array.from({ length: Math.max(0, to - from) }, (_, offset) => from + offset);
  return from + firstWhere(values, matches);
}
