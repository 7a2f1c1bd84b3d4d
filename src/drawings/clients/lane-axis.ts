// Places the moments of a period from left to right. A typed command takes a millisecond and the pause after it many
// seconds, so the axis keeps only their order, and gives each label the room that it needs.
import type { LaneMarker, LaneOperation } from './lane-model.ts';
import type { LaneMoments, OperationPart, Period, Span } from './lane-moments.ts';

/** Lengths in pixels. */
export interface AxisRoom {
  /** The least distance between two moments. */
  stepPx: number;
  barPx(operation: LaneOperation): number;
  markLabelPx(operation: LaneOperation): number;
  markerPx(marker: LaneMarker): number;
}

/** The x of each moment of an operation, in pixels from the start of the period. */
export interface OperationPlace {
  from: number;
  /** Absent if the client still waits at the end of the period. */
  to?: number;
  effect?: number;
  release?: number;
  /** The right edge of the label of a mark that other moments separate from its bar. */
  labelEnd?: number;
}

export interface LaneAxis {
  /** In the order of their starts. */
  operations: Map<Span, OperationPlace>;
  markers: Map<LaneMarker, number>;
  width: number;
}

export function placeMoments(moments: LaneMoments, period: Period, room: AxisRoom): LaneAxis {
  const builder = new AxisBuilder(room);
  for (const span of moments.overlapping(period)) if (span.first < period.start) builder.enter(span, period);
  for (let position = period.start; position <= period.end; position++) {
    const moment = moments.list[position];
    if (moment === undefined) continue;
    if ('marker' in moment) {
      builder.addMarker(moment.marker);
      continue;
    }
    const span = moments.spans.get(moment.operation);
    if (span !== undefined) builder.addPart(span, moment.part, position);
  }
  return builder.axis;
}

class AxisBuilder {
  readonly axis: LaneAxis = { operations: new Map(), markers: new Map(), width: 0 };
  readonly #room: AxisRoom;
  /** The x of the latest moment. */
  #x: number;
  #markerEnd = 0;
  /** By client: the right edge of a text that extends beyond its moment. */
  readonly #textEnds = new Map<string, number>();

  constructor(room: AxisRoom) {
    this.#room = room;
    this.#x = -room.stepPx;
  }

  /** Starts the bar of an operation that began before the period at the left edge, with room for its words. */
  enter(span: Span, { start }: Period): void {
    const place: OperationPlace = { from: 0 };
    this.axis.operations.set(span, place);
    this.#x = 0;
    if (span.to >= start) return;
    place.to = this.#room.barPx(span.operation);
    this.#reserve(span.operation, place.to);
  }

  addMarker(marker: LaneMarker): void {
    this.#x = Math.max(this.#x + this.#room.stepPx, this.#markerEnd);
    this.#markerEnd = this.#x + this.#room.markerPx(marker);
    this.axis.markers.set(marker, this.#x);
    this.#extendTo(this.#markerEnd);
  }

  addPart(span: Span, part: OperationPart, position: number): void {
    const { operation } = span;
    const { stepPx, barPx, markLabelPx } = this.#room;
    const place = this.axis.operations.get(span) ?? { from: 0 };
    // A read of an index that was already committed takes effect at its start.
    const isImmediate = part === 'effect' && operation.effectAt === operation.from;
    if (!isImmediate || position !== span.first + 1) this.#x += stepPx;
    if (part === 'from') this.#x = Math.max(this.#x, this.#textEnds.get(operation.client) ?? 0);
    else if (part === 'to') this.#x = Math.max(this.#x, place.from + barPx(operation));
    else if (place.to !== undefined) this.#x = Math.max(this.#x, place.to + stepPx);
    else if (!isImmediate) this.#x = Math.max(this.#x, place.from + barPx(operation) / 2);
    place[part] = this.#x;
    this.axis.operations.set(span, place);
    this.#extendTo(Math.max(this.#x + stepPx, place.from + barPx(operation)));
    const ownMoments = operation.releasedAt === undefined ? 1 : 2;
    if (part !== 'effect' || position <= span.to + ownMoments) return;
    place.labelEnd = this.#x + markLabelPx(operation);
    this.#reserve(operation, place.labelEnd);
  }

  #reserve({ client }: LaneOperation, end: number): void {
    this.#textEnds.set(client, Math.max(this.#textEnds.get(client) ?? 0, end + this.#room.stepPx));
    this.#extendTo(end);
  }

  #extendTo(x: number): void {
    this.axis.width = Math.max(this.axis.width, x);
  }
}
