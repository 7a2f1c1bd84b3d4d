// Draws the messages of an election or a write between its lanes, and labels them where there is room.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ElectionMessage } from '../election/election.ts';
import type { CausalAxis } from './causal-axis.ts';
import { cross, type Shape } from './drawing.ts';
import { type Arrow, between, head, nearestOf } from './message-arrows.ts';

/** All lengths are in pixels. */
export interface LaneScale extends CausalAxis {
  yOf(nodeId: NodeId): number;
  /** The distance between two lanes. */
  pitch: number;
  barHeight: number;
  /** The font size of the text on lanes and messages. */
  labelSize: number;
  width: number;
  measure(text: string, size: number): number;
}

interface Route extends Pick<ElectionMessage, 'from' | 'to' | 'delivery'> {
  startAt: number;
  endAt: number;
  colour: string;
  /** Empty for an arrow without a label. */
  label: string;
  isFaint?: boolean;
  /** Whether the arrow starts or ends on the lane's line. By default it stops at the edge of a bar. */
  startsOnLine?: boolean;
  endsOnLine?: boolean;
}

export interface LaneArrow extends Omit<Arrow, 'message'> {
  route: Route;
}

type Label = Extract<Shape, { kind: 'text' }>;

/** The share of its way that a message in flight has covered. */
const IN_FLIGHT_SHARE = 0.65;

export function arrowOf(route: Route, scale: LaneScale): LaneArrow {
  const { xOf, yOf, pitch, barHeight, labelSize } = scale;
  const { delivery, colour } = route;
  const lanes = (yOf(route.to) - yOf(route.from)) / pitch;
  const edge = Math.sign(lanes) * (barHeight / 2 + 1);
  const start = { x: xOf(route.startAt), y: yOf(route.from) + (route.startsOnLine ? 0 : edge) };
  const y = yOf(route.to) - (route.endsOnLine ? 0 : edge);
  const halfLane = (Math.sign(lanes) * pitch) / 2;
  const end = {
    delivered: { x: xOf(route.endAt), y },
    unknown: { x: start.x + labelSize, y },
    inFlight: { x: scale.end, y: start.y + (y - start.y) * IN_FLIGHT_SHARE },
    // A lost message ends before the next lane, or if it is faint, before its receiver. Several such messages fan out.
    lost: {
      x: start.x + labelSize * (2.4 + Math.abs(lanes) * 0.9),
      y: route.isFaint ? yOf(route.to) - halfLane : yOf(route.from) + halfLane,
    },
  }[delivery];
  const dash = delivery === 'inFlight' || delivery === 'unknown' ? [4, 3] : [];
  const line: Shape = {
    kind: 'line',
    points: [start.x, start.y, end.x, end.y],
    colour,
    width: labelSize / 9,
    dash,
  };
  const tip =
    delivery === 'lost'
      ? cross(end.x, end.y, colour, labelSize / 4)
      : [head(start, end, colour, labelSize * 0.65)];
  const shapes = [line, ...tip].map((shape) => (route.isFaint ? { ...shape, opacity: 0.45 } : shape));
  return { route, x1: start.x, y1: start.y, x2: end.x, y2: end.y, shapes };
}

/** Omits a label that would cover another text. Rejections and losses are placed first, from right to left. */
export function arrowLabels(
  arrows: readonly LaneArrow[],
  lanes: readonly Shape[],
  scale: LaneScale,
  lines: readonly Pick<Arrow, 'x1' | 'y1' | 'x2' | 'y2'>[] = [],
): Label[] {
  const { labelSize: size, measure } = scale;
  const fixed = lanes.filter((shape) => shape.kind === 'text');
  const labels: Label[] = [];
  const rank = ({ route, x2 }: LaneArrow): number => (route.colour === 'bad' ? x2 : 0);
  for (const arrow of arrows.toSorted((a, b) => rank(b) - rank(a))) {
    const text = arrow.route.label;
    if (text === '') continue;
    const width = measure(text, size);
    const free = placesBeside(arrow, width, scale).filter(({ x, y }) => {
      const covers = (other: Label): boolean =>
        Math.abs(other.y - y) < size &&
        other.x < x + width + 4 &&
        x < other.x + measure(other.text, other.size) + 4;
      return x >= 0 && x + width <= scale.width && !fixed.some(covers) && !labels.some(covers);
    });
    const others = [...lines, ...arrows.filter((each) => each !== arrow)];
    const place = free.find(({ x, y }) => nearestOf(others, x + width / 2, y, width / 2) === null) ?? free[0];
    if (place) labels.push({ kind: 'text', ...place, text, size, colour: arrow.route.colour });
  }
  return labels;
}

/** Returns the possible places of a label: at the end of an unfinished arrow, or else beside it between two lanes. */
function placesBeside(arrow: LaneArrow, width: number, scale: LaneScale): { x: number; y: number }[] {
  const { route, x1, y1, x2, y2 } = arrow;
  const { pitch, yOf, labelSize } = scale;
  if (route.delivery === 'lost' || route.delivery === 'inFlight') return [{ x: x2 + labelSize / 2, y: y2 }];
  const height = Math.abs(y2 - y1);
  const margin = 4 + labelSize * 0.6 * Math.min(3, (x2 - x1) / height);
  return Array.from({ length: Math.round(Math.abs(yOf(route.to) - yOf(route.from)) / pitch) }).flatMap(
    (_, gap) => {
      const { x, y } = between(
        { x: x1, y: y1 },
        { x: x2, y: y2 },
        ((gap + 0.5) * pitch - Math.abs(y1 - yOf(route.from))) / height,
      );
      return [x + margin, x - margin - width].map((left) => ({ x: left, y }));
    },
  );
}
