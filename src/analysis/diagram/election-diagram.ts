// The space-time diagram of one election. A timeout can be 1,000 times as long as a vote, so the time axis keeps the
// order of events and compresses the waits between them.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { TapeMessage } from '../timeline/messages.ts';
import type { OutlineSpan } from '../timeline/outline.ts';
import { rectangle, type Shape } from './drawing.ts';
import { type Arrow, between, placeArrows } from './message-arrows.ts';
import { shortNames } from './short-names.ts';
import { nodeShapes } from './space-time.ts';
import { GUTTER_PX, RIGHT_PX, type Scale, type SpaceTimeInput } from './space-time-scale.ts';

export interface Caption {
  label: string;
  /** A time or a term. */
  value: string;
  at: number;
  /** The lane that a step points at. */
  nodeId?: NodeId;
  /** The end of a round. */
  until?: number;
  /** If the captions do not fit, the minor ones are omitted first. */
  isMinor?: boolean;
  /** A round without a winner, which is shaded. */
  isFailed?: boolean;
}

interface PlacedCaption extends Caption {
  box: { left: number; top: number; width: number; height: number };
}

interface ElectionInput
  extends Pick<SpaceTimeInput, 'messages' | 'nodes' | 'nameOf' | 'width' | 'height' | 'measure'> {
  spans: readonly OutlineSpan[];
  /** Shown above the lanes. Never empty. */
  steps: readonly Caption[];
  /** Shown below the lanes. */
  rounds: readonly Caption[];
  /** Whether a lost request is a label on its receiver's lane instead of a stub at its sender. */
  labelsLosses?: boolean;
}

export interface ElectionDiagram {
  shapes: readonly Shape[];
  arrows: readonly Arrow[];
  /** In order of time. */
  captions: readonly PlacedCaption[];
  /** Whether each value is on a second line. */
  isStacked: boolean;
  fontSize: number;
  xOf(at: number): number;
}

const MARGIN_MS = 1;
/** Events that are closer than this, such as the messages of a broadcast, get less than a full step. */
const STEP_MS = 0.3;
const STACKED_WIDTH_MAX = 640;
const LARGE_SIZE_MIN = { width: 860, height: 150 };
/** A failed round is widened by this many steps per event in the diagram, to make room for its caption. */
const FAILED_ROUND_STEPS = 0.2;
const CAPTION_GAP_PX = 10;

export function drawElection(input: ElectionInput): ElectionDiagram {
  const { nodes, width, height, measure, spans, steps, rounds } = input;
  const { times, places } = timeAxis(input);
  const [from = 0, to = 0] = [times[0], times.at(-1)];
  const isStacked = width < STACKED_WIDTH_MAX;
  const isLarge = width >= LARGE_SIZE_MIN.width && height >= LARGE_SIZE_MIN.height;
  const [fontSize, rowPx] = isStacked ? [11, 28] : isLarge ? [14, 26] : [12, 18];
  const inset = rowPx + 7;
  const pitch = (height - 2 * inset) / Math.max(1, nodes.length - 1);
  const xOf = (at: number): number => interpolate(at, times, places);
  const scale: Scale = { xOf, yOf: (id) => inset + nodes.indexOf(id) * pitch, pitch, bottom: height - rowPx };
  const spaceTime: SpaceTimeInput = {
    ...input,
    // A stub keeps a lost message from crossing the other lanes.
    messages: input.messages.map((each) => (each.lost ? { ...each, isLossUntimed: true } : each)),
    outline: { spans, marks: [], gaps: [] },
    operations: [],
    from,
    to,
    origin: from,
    end: to,
    colourOf: outcomeColour,
  };
  const place = (row: readonly Caption[], top: number): PlacedCaption[] => {
    const wanted = row.map((caption) => {
      const [label, value] = [measure(caption.label, fontSize), measure(caption.value, fontSize)];
      const room = (isStacked ? Math.max(label, value) : label + value + 12) + CAPTION_GAP_PX;
      const left = (xOf(caption.at) + xOf(caption.until ?? caption.at) - room) / 2;
      return { ...caption, box: { left, top, width: room, height: rowPx } };
    });
    return separate(wanted, width);
  };
  const captions = [...place(steps, 0), ...place(rounds, scale.bottom)].sort((a, b) => a.at - b.at);
  const { arrows } = placeArrows(spaceTime, scale);
  const names = shortNames(nodes.map(input.nameOf));
  const shapes = [
    ...captions.flatMap((caption) => pointerOf(caption, scale)),
    ...nodes
      .flatMap((id, lane) => nodeShapes(spaceTime, scale, id, names[lane] ?? ''))
      .map((shape) => (isLarge ? enlarged(shape) : shape)),
    ...arrows.flatMap((arrow) =>
      input.labelsLosses && arrow.message.lost ? lossLabel(arrow, scale) : arrowShapes(arrow),
    ),
  ];
  return { shapes, arrows, captions, isStacked, fontSize, xOf };
}

function lossLabel({ message, x1 }: Arrow, { yOf, pitch }: Scale): Shape {
  const y = yOf(message.to) + (pitch > 20 ? 9 : 0);
  return { kind: 'text', x: x1, y, text: '× not delivered', colour: 'dead', size: 12 };
}

function enlarged(shape: Shape): Shape {
  if (shape.kind === 'text') return { ...shape, size: shape.size + 2 };
  return shape.kind === 'line' && shape.width > 2 ? { ...shape, width: shape.width * 1.7 } : shape;
}

/** Labels a rejection so that it differs by more than its color. */
function arrowShapes({ message, shapes, x1, y1, x2, y2 }: Arrow): readonly Shape[] {
  if (message.lost || outcomeColour(message) !== 'bad') return shapes;
  const { x, y } = between({ x: x1, y: y1 }, { x: x2, y: y2 }, 0.35);
  return [...shapes, { kind: 'text', x: x - 6, y, text: 'no', colour: 'bad', size: 12 }];
}

function outcomeColour({ body }: TapeMessage): string {
  const isAccepted = body.voteGranted ?? body.success;
  if (isAccepted === undefined) return 'dim';
  return isAccepted ? 'text' : 'bad';
}

/** Returns the times of all events in ascending order, and the x coordinate of each. */
function timeAxis({ messages, steps, rounds, width }: ElectionInput): { times: number[]; places: number[] } {
  const events = [
    ...[...steps, ...rounds].map(({ at }) => at),
    ...messages.flatMap(({ sentAt, receivedAt }) => [sentAt, receivedAt]).filter((at) => at !== null),
  ];
  const edges = [Math.min(...events) - MARGIN_MS, Math.max(...events) + MARGIN_MS];
  const times = [...new Set([...events, ...edges])].sort((a, b) => a - b);
  let total = 0;
  const offsets = times.map((at, position) => {
    const waitMs = at - (times[position - 1] ?? at);
    total += Math.min(1, waitMs / STEP_MS) + Math.log10(1 + waitMs) / 2;
    if (rounds.some(({ isFailed, until }) => isFailed && until === at))
      total += times.length * FAILED_ROUND_STEPS;
    return total;
  });
  const room = Math.max(1, width - GUTTER_PX - RIGHT_PX);
  return { times, places: offsets.map((offset) => GUTTER_PX + (offset / total) * room) };
}

/** Maps `value` linearly between its neighbors in `domain`, and clamps it at both ends. */
function interpolate(value: number, domain: readonly number[], range: readonly number[]): number {
  const next = domain.findIndex((each) => each > value);
  if (next <= 0) return range.at(next) ?? 0;
  const [low = 0, high = 0] = domain.slice(next - 1, next + 1);
  const [start = 0, end = 0] = range.slice(next - 1, next + 1);
  return start + ((value - low) / (high - low)) * (end - start);
}

/** Moves the captions of a row apart, and omits those that do not fit. */
function separate(wanted: readonly PlacedCaption[], width: number): PlacedCaption[] {
  const row = wanted.toSorted((a, b) => a.at - b.at);
  while (row.reduce((sum, { box }) => sum + box.width, 0) > width) {
    const minor = row.findIndex(({ isMinor }) => isMinor);
    row.splice(Math.max(0, minor), 1);
  }
  let edge = 0;
  for (const { box } of row) {
    box.left = Math.max(box.left, edge);
    edge = box.left + box.width;
  }
  edge = width;
  for (const { box } of row.toReversed()) {
    box.left = Math.min(box.left, edge - box.width);
    edge = box.left;
  }
  return row;
}

/** Returns the line from a step to its lane, the bracket of a round, or the shade of a failed round. */
function pointerOf({ at, until = at, nodeId, isFailed, box }: PlacedCaption, { xOf, yOf }: Scale): Shape[] {
  if (nodeId === undefined && until === at) return [];
  const [x, end, y] = [xOf(at), xOf(until), box.top + 1];
  if (isFailed)
    return [
      {
        kind: 'area',
        points: rectangle(x, box.height, end - x - 3, y - box.height),
        colour: 'dim',
        opacity: 0.12,
      },
    ];
  const anchor = Math.min(box.left + box.width - 12, Math.max(box.left + 12, x));
  const points =
    nodeId === undefined
      ? [x + 1, y - 3, x + 1, y, end - 1, y, end - 1, y - 3]
      : [anchor, box.height - 2, x, box.height + 3, x, yOf(nodeId)];
  return [{ kind: 'line', points, colour: 'line-strong', width: 1 }];
}
