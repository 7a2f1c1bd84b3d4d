// Places the moments of the clients' lanes from left to right. A typed command takes a millisecond and the pause after it
// many seconds, so the axis keeps only their order, and gives each label the room that it needs.
import type { LaneMarker, LaneOperation } from './lane-model.ts';

export interface AxisRoom {
  /** The least distance between two moments, in pixels. */
  stepPx: number;
  barPx(operation: LaneOperation): number;
  labelPx(marker: LaneMarker): number;
}

/** The x of each moment of an operation, in pixels from the first moment. */
export interface OperationPlace {
  from: number;
  /** Absent while the client waits. */
  to?: number;
  effect?: number;
  release?: number;
}

export interface LaneAxis {
  operations: Map<LaneOperation, OperationPlace>;
  markers: Map<LaneMarker, number>;
  width: number;
}

type Moment = { at: number; rank: number } & (
  | { operation: LaneOperation; part: keyof OperationPlace }
  | { marker: LaneMarker }
);

const REPLY_RANK = Number.MAX_SAFE_INTEGER;

export function placeMoments(
  operations: readonly LaneOperation[],
  markers: readonly LaneMarker[],
  { stepPx, barPx, labelPx }: AxisRoom,
): LaneAxis {
  const moments = [
    ...operations.flatMap(momentsOf),
    ...markers.map((marker) => ({ at: marker.at, rank: marker.followsCommit ? REPLY_RANK - 1 : 0, marker })),
  ];
  moments.sort((left, right) => left.at - right.at || left.rank - right.rank);
  const axis: LaneAxis = { operations: new Map(), markers: new Map(), width: 0 };
  let [x, labelEnd] = [-stepPx, 0];
  for (const moment of moments as Moment[]) {
    if ('marker' in moment) {
      x = Math.max(x + stepPx, labelEnd);
      labelEnd = x + labelPx(moment.marker);
      axis.markers.set(moment.marker, x);
      continue;
    }
    const { operation, part } = moment;
    // A read of an index that was already committed takes effect at its start.
    if (part !== 'effect' || moment.at !== operation.from || axis.operations.get(operation)?.from !== x)
      x += stepPx;
    const place = axis.operations.get(operation) ?? { from: x };
    if (part === 'to') x = Math.max(x, place.from + barPx(operation));
    else if (part !== 'from' && moment.at > operation.from)
      x = Math.max(x, place.from + barPx(operation) / 2);
    place[part] = x;
    axis.operations.set(operation, place);
    axis.width = Math.max(axis.width, place.from + barPx(operation));
  }
  axis.width = Math.max(axis.width, x + stepPx, labelEnd);
  return axis;
}

/** `rank` orders the moments that have the same time: a read follows the write that it saw. */
function momentsOf(operation: LaneOperation): Moment[] {
  const { from, to, effectAt, releasedAt, isWrite, index = 0 } = operation;
  const moments: Moment[] = [{ at: from, rank: 1, operation, part: 'from' }];
  if (releasedAt !== undefined) moments.push({ at: releasedAt, rank: 2, operation, part: 'release' });
  if (effectAt !== undefined)
    moments.push({ at: effectAt, rank: 3 + index + (isWrite ? 0 : 0.5), operation, part: 'effect' });
  if (to !== null) moments.push({ at: to, rank: REPLY_RANK, operation, part: 'to' });
  return moments;
}
