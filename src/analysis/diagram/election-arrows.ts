// Draws the messages of an election between its lanes, and labels them where there is room.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ElectionMessage } from '../election/election.ts';
import { beginOf, endOf } from '../timeline/messages.ts';
import { cross, type Shape } from './drawing.ts';
import type { ElectionAxis } from './election-axis.ts';
import { type Arrow, between, head, nearestOf } from './message-arrows.ts';

/** All lengths are in pixels. */
export interface ElectionScale extends ElectionAxis {
  yOf(nodeId: NodeId): number;
  /** The distance between two lanes. */
  pitch: number;
  barHeight: number;
  /** The font size of the text on lanes and messages. */
  labelSize: number;
  width: number;
  measure(text: string, size: number): number;
}

export interface ElectionArrow extends Arrow {
  message: ElectionMessage;
}

type Label = Extract<Shape, { kind: 'text' }>;

/** The share of its way that a message in flight has covered. */
const IN_FLIGHT_SHARE = 0.65;

export function arrowOf(message: ElectionMessage, scale: ElectionScale): ElectionArrow {
  const { xOf, yOf, pitch, barHeight, labelSize } = scale;
  const { delivery } = message;
  const lanes = (yOf(message.to) - yOf(message.from)) / pitch;
  const edge = Math.sign(lanes) * (barHeight / 2 + 1);
  const start = { x: xOf(beginOf(message)), y: yOf(message.from) + edge };
  const y = yOf(message.to) - edge;
  const end = {
    delivered: { x: xOf(endOf(message)), y },
    unknown: { x: start.x + labelSize, y },
    inFlight: { x: scale.end, y: start.y + (y - start.y) * IN_FLIGHT_SHARE },
    // A lost message ends before the next lane. Those to different receivers fan out.
    lost: {
      x: start.x + labelSize * (2.4 + Math.abs(lanes) * 0.9),
      y: yOf(message.from) + (Math.sign(lanes) * pitch) / 2,
    },
  }[delivery];
  const colour = colourOf(message);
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
  return { message, x1: start.x, y1: start.y, x2: end.x, y2: end.y, shapes: [line, ...tip] };
}

function colourOf({ delivery, reply }: ElectionMessage): string {
  return delivery === 'lost' || reply?.isAccepted === false ? 'bad' : 'text';
}

/** Omits a label that would cover another text. Rejections and losses are placed first, from right to left. */
export function arrowLabels(
  arrows: readonly ElectionArrow[],
  labelOf: (message: ElectionMessage) => string,
  lanes: readonly Shape[],
  scale: ElectionScale,
): Label[] {
  const { labelSize: size, measure } = scale;
  const fixed = lanes.filter((shape) => shape.kind === 'text');
  const labels: Label[] = [];
  const rank = ({ message, x2 }: ElectionArrow): number => (colourOf(message) === 'bad' ? x2 : 0);
  for (const arrow of arrows.toSorted((a, b) => rank(b) - rank(a))) {
    const text = labelOf(arrow.message);
    if (text === '') continue;
    const width = measure(text, size);
    const free = placesBeside(arrow, width, scale).filter(({ x, y }) => {
      const covers = (other: Label): boolean =>
        Math.abs(other.y - y) < size &&
        other.x < x + width + 4 &&
        x < other.x + measure(other.text, other.size) + 4;
      return x >= 0 && x + width <= scale.width && !fixed.some(covers) && !labels.some(covers);
    });
    const others = arrows.filter((each) => each !== arrow);
    const place = free.find(({ x, y }) => nearestOf(others, x + width / 2, y, width / 2) === null) ?? free[0];
    if (place) labels.push({ kind: 'text', ...place, text, size, colour: colourOf(arrow.message) });
  }
  return labels;
}

/** Returns the possible places of a label: at the end of an unfinished arrow, or else beside it between two lanes. */
function placesBeside(arrow: ElectionArrow, width: number, scale: ElectionScale): { x: number; y: number }[] {
  const { message, x1, y1, x2, y2 } = arrow;
  const { pitch, barHeight, labelSize } = scale;
  if (message.delivery === 'lost' || message.delivery === 'inFlight')
    return [{ x: x2 + labelSize / 2, y: y2 }];
  const height = Math.abs(y2 - y1);
  const margin = 4 + labelSize * 0.6 * Math.min(3, (x2 - x1) / height);
  return Array.from({ length: Math.ceil(height / pitch) }).flatMap((_, gap) => {
    const { x, y } = between(
      { x: x1, y: y1 },
      { x: x2, y: y2 },
      ((gap + 0.5) * pitch - barHeight / 2 - 1) / height,
    );
    return [x + margin, x - margin - width].map((left) => ({ x: left, y }));
  });
}
