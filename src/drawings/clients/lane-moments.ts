// Puts the starts, ends and marks of operations and the markers into one order. A period is a range of these moments,
// because thousands of them can have the same time.
import { firstWhere } from '../../analysis/model/first-where.ts';
import type { LaneHistory, LaneMarker, LaneOperation } from './lane-model.ts';

/** Identifies a moment, also in another excerpt of the history. `rank` and then `id` order the moments of one time. */
export interface LaneCursor {
  at: number;
  rank: number;
  id: number;
}

export type OperationPart = 'from' | 'release' | 'effect' | 'to';
export type Moment = LaneCursor &
  ({ operation: LaneOperation; part: OperationPart } | { marker: LaneMarker });

/** The positions of an operation's moments. They are infinite while the client waits, or the request is held. */
export interface Span {
  operation: LaneOperation;
  first: number;
  to: number;
  last: number;
}

/** The positions of the first and the last moment. */
export interface Period {
  start: number;
  end: number;
}

const REPLY_RANK = Number.MAX_SAFE_INTEGER;

export class LaneMoments {
  readonly list: readonly Moment[];
  /** In the order of their starts. */
  readonly spans: ReadonlyMap<LaneOperation, Span>;

  readonly #hasLater: boolean;

  constructor({ operations, markers, omitted }: LaneHistory) {
    this.#hasLater = (omitted?.later ?? 0) > 0;
    this.list = [...operations.flatMap(momentsOf), ...markers.map(markerMoment)].sort(compare);
    const spans = new Map<LaneOperation, Span>();
    for (const [position, moment] of this.list.entries()) {
      if ('marker' in moment) continue;
      const { operation, part } = moment;
      const span = spans.get(operation) ?? { operation, first: position, to: Infinity, last: position };
      if (part === 'to') span.to = position;
      span.last = operation.to === null || operation.isHeld ? Infinity : position;
      spans.set(operation, span);
    }
    this.spans = spans;
  }

  /** Returns the position of the last moment at or before the cursor, or else 0. Null selects the last moment. */
  positionOf(cursor: LaneCursor | null): number {
    if (cursor === null) return this.list.length - 1;
    return Math.max(0, firstWhere(this.list, (moment) => compare(moment, cursor) > 0) - 1);
  }

  overlapping({ start, end }: Period): Span[] {
    return [...this.spans.values()].filter(({ first, last }) => first <= end && last >= start);
  }

  /** Returns the end of a period after it has moved by some operations or markers. Null is the end of the history. */
  moved(end: number, steps: number): LaneCursor | null {
    const direction = Math.sign(steps);
    let position = end;
    for (let left = Math.abs(steps); left > 0 && this.list[position + direction] !== undefined; ) {
      position += direction;
      if (this.#endsItem(position)) left--;
    }
    return position >= this.list.length - 1 && !this.#hasLater ? null : (this.list[position] ?? null);
  }

  #endsItem(position: number): boolean {
    const moment = this.list[position];
    if (moment === undefined || 'marker' in moment) return true;
    const span = this.spans.get(moment.operation);
    return position === span?.to || position === span?.last || span?.to === Infinity;
  }
}

/** Returns the cursor that follows all moments of a time. */
export function cursorAfter(at: number): LaneCursor {
  return { at, rank: REPLY_RANK, id: Infinity };
}

export const FIRST_CURSOR = cursorAfter(-Infinity);

function compare(left: LaneCursor, right: LaneCursor): number {
  return left.at - right.at || left.rank - right.rank || left.id - right.id;
}

function markerMoment(marker: LaneMarker, position: number): Moment {
  return { at: marker.at, rank: marker.followsCommit ? REPLY_RANK - 1 : 0, id: position, marker };
}

/** A read follows the write that it saw. The conversion between clocks can put a mark just before its cause. */
function momentsOf(operation: LaneOperation, position: number): Moment[] {
  const { from, to, effectAt, releasedAt, isWrite, index = 0, id = position } = operation;
  const moment = (part: OperationPart, at: number, rank: number): Moment => ({
    at,
    rank,
    id,
    operation,
    part,
  });
  const moments = [moment('from', Math.min(from, effectAt ?? from, releasedAt ?? from, to ?? from), 1)];
  if (releasedAt !== undefined)
    moments.push(moment('release', Math.min(releasedAt, effectAt ?? Infinity), 2));
  if (effectAt !== undefined) moments.push(moment('effect', effectAt, 3 + index + (isWrite ? 0 : 0.5)));
  if (to !== null) moments.push(moment('to', to, REPLY_RANK));
  return moments;
}
