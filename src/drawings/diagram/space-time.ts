// The space-time diagram: time to the right, a line for each node, an arrow for each message from where it was sent to
// where it arrived, and below them what clients asked for. Pure: returns shapes, which the window or a file draws.
import { durationsOf } from '../../../engine/protocol/control/durations.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { counted } from '../../analysis/model/counted.ts';
import type { OutlineSpan } from '../../analysis/timeline/outline.ts';
import { cross, rectangle, type Shape } from './drawing.ts';
import { type Arrow, placeArrows } from './message-arrows.ts';
import { LABEL_SIZE, placeLabels } from './message-labels.ts';
import { type Bar, placeBars } from './operation-bars.ts';
import { shortNames } from './short-names.ts';
import {
  AXIS_PX,
  GUTTER_PX,
  RIGHT_PX,
  ROLE_COLOURS,
  roleAt,
  type Scale,
  type SpaceTimeInput,
  scaleOf,
  shareAt,
} from './space-time-scale.ts';

export interface SpaceTime {
  shapes: readonly Shape[];
  /** What can be pointed at. */
  arrows: readonly Arrow[];
  bars: readonly Bar[];
  /** Distances show only the order of events. */
  isUnscaled?: true;
}

/** Of a diagram that is saved, in pixels. */
export const FILE_SIZE = { width: 1200, height: 480 };

export function drawSpaceTime(input: SpaceTimeInput): SpaceTime {
  const clients = placeBars(input);
  const scale = scaleOf(input, clients.height);
  const { arrows, omitted } = placeArrows(input, scale);
  const leftOut = omittedWords(input, { message: omitted, operation: clients.omitted });
  const names = shortNames(input.nodes.map(input.nameOf));
  const ground = [
    ...gapShapes(input, scale),
    ...axisShapes(input, scale, leftOut[0]?.x ?? input.width),
    ...input.nodes.flatMap((nodeId, place) => nodeShapes(input, scale, nodeId, names[place] ?? '')),
    ...(input.nodes.length === 0 ? faultShapes(input, scale) : []),
    ...untoldWords(input, scale, arrows),
    ...leftOut,
  ];
  const labels = placeLabels(arrows, ground, input, scale);
  const { bars, words } = clients;
  const shapes = [...ground, ...[...arrows, ...bars].flatMap((mark) => mark.shapes), ...words, ...labels];
  return { shapes, arrows, bars };
}

type Text = Extract<Shape, { kind: 'text' }>;

const SILENT: readonly OutlineSpan['role'][] = ['paused', 'dead', 'gone'];

/**
 * Each node tells of its messages only around what happens to it. Where a line is empty in between it was not silent: beside a node
 * that is cut off and asks for votes, the others go on.
 */
function untoldWords(input: SpaceTimeInput, scale: Scale, arrows: readonly Arrow[]): Text[] {
  if (arrows.length === 0) return [];
  const { measure, nodes, outline, from, to, end } = input;
  const text = 'not recorded';
  const room = measure(text, LABEL_SIZE);
  const { contactMs, nearMs } = durationsOf(outline.spans.findLast(({ at }) => at <= to)?.timing);
  // The pause between two heartbeats is not a gap in the recording.
  const emptyMsMin = Math.max(contactMs, 2 * nearMs);
  const emptyPxMin = Math.max(room + 16, scale.xOf(emptyMsMin) - scale.xOf(0));
  const begin = Math.max(from, outline.spans[0]?.at ?? from);
  const right = scale.xOf(Math.min(to, end));
  const timeAt = (x: number) => from + shareAt(x, input.width) * (to - from);
  const words = nodes.flatMap((nodeId) => {
    const told = arrows.flatMap(({ message, x1, x2 }) => [
      ...(message.from === nodeId && message.sentAt !== null ? [x1] : []),
      ...(message.to === nodeId && message.receivedAt !== null ? [x2] : []),
    ]);
    const edges = [scale.xOf(begin), ...told.sort((one, other) => one - other), right];
    return edges.slice(1).flatMap((next, position): Text[] => {
      const left = edges[position] ?? next;
      const middle = (left + next) / 2;
      if (next - left < emptyPxMin || SILENT.includes(roleAt(outline.spans, nodeId, timeAt(middle))))
        return [];
      const y = scale.yOf(nodeId) - Math.min(9, scale.pitch / 2);
      return [{ kind: 'text', x: middle - room / 2, y, text, colour: 'faint', size: LABEL_SIZE }];
    });
  });
  // Lines of many nodes are closer than a word is high.
  const placed: Text[] = [];
  for (const word of words)
    if (placed.every(({ x, y }) => Math.abs(x - word.x) >= room || Math.abs(y - word.y) >= LABEL_SIZE + 2))
      placed.push(word);
  return placed;
}

/** At the end of the axis, where no arrow goes. */
function omittedWords({ width, height, measure }: SpaceTimeInput, omitted: Record<string, number>): Text[] {
  const counts = Object.entries(omitted).filter(([, count]) => count > 0);
  if (counts.length === 0) return [];
  const words = counts.map(([name, count]) => counted(count, name));
  const text = `${words.join(' and ')} not shown`;
  const x = width - RIGHT_PX - measure(text, LABEL_SIZE);
  return [{ kind: 'text', x, y: height - 8, text, colour: 'dim', size: LABEL_SIZE }];
}

/** Lines differ by more than their colour. */
export const ROLE_LINES: Record<OutlineSpan['role'], { width: number; dash?: readonly number[] }> = {
  leader: { width: 4 },
  follower: { width: 2 },
  candidate: { width: 3 },
  preCandidate: { width: 3, dash: [6, 2] },
  starting: { width: 1, dash: [2, 3] },
  paused: { width: 2, dash: [2, 3] },
  dead: { width: 1, dash: [2, 5] },
  gone: { width: 0 },
};

const NAME_PX = 9;

function nodeShapes(input: SpaceTimeInput, scale: Scale, nodeId: NodeId, name: string): Shape[] {
  const { from, to, end, outline, measure } = input;
  const y = scale.yOf(nodeId);
  const spans = outline.spans.filter((span) => span.nodeId === nodeId && span.at <= to);
  const first = Math.max(
    0,
    spans.findLastIndex(({ at }) => at <= from),
  );
  // Among many nodes not every one has room for its name.
  const isNamed = input.nodes.indexOf(nodeId) % Math.ceil(NAME_PX / scale.pitch) === 0;
  const shapes: Shape[] = isNamed
    ? [{ kind: 'text', x: 12, y, text: name, colour: 'text', size: 11, isBold: true }]
    : [];
  for (const [position, span] of spans.slice(first).entries()) {
    const next = spans[first + position + 1]?.at ?? end;
    const left = scale.xOf(Math.max(from, span.at));
    const right = scale.xOf(Math.min(next, to));
    if (right <= left || span.role === 'gone') continue;
    shapes.push({
      kind: 'line',
      points: [left, y, right, y],
      colour: ROLE_COLOURS[span.role],
      ...ROLE_LINES[span.role],
    });
    // A node is stopped before its first start, and has not died.
    if (span.role !== 'dead' || span.at < from || span === spans[0]) continue;
    shapes.push(...cross(left, y, 'dead'));
    if (measure('down', LABEL_SIZE) + 16 > right - left) continue;
    shapes.push({ kind: 'text', x: left + 10, y, text: 'down', colour: 'dead', size: LABEL_SIZE });
  }
  return shapes;
}

/** The times in which clients could not write. */
function gapShapes({ outline, from, to, end, height, measure }: SpaceTimeInput, scale: Scale): Shape[] {
  return (outline.outages ?? outline.gaps).flatMap((gap): Shape[] => {
    if (gap.from > to || (gap.to ?? end) < from) return [];
    const left = scale.xOf(Math.max(from, gap.from));
    const width = scale.xOf(Math.min(to, gap.to ?? end)) - left;
    const text = 'writes unavailable';
    const room = measure(text, LABEL_SIZE);
    const y = scale.bottom - 6;
    const words: Shape = {
      kind: 'text',
      x: left + width - room - 6,
      y,
      text,
      colour: 'bad',
      size: LABEL_SIZE,
    };
    const points = rectangle(left, 0, width, height - AXIS_PX);
    return [
      { kind: 'area', points, colour: 'bad', opacity: 0.09 },
      ...(room + 12 > width || scale.pitch < 24 ? [] : [words]),
    ];
  });
}

/** What a history of clients alone tells of faults. */
function faultShapes({ outline, from, to, height, width, measure }: SpaceTimeInput, scale: Scale): Shape[] {
  const faults = outline.marks.flatMap((mark) =>
    mark.source === 'userAction' && from <= mark.at && mark.at <= to
      ? [{ x: scale.xOf(mark.at), text: mark.text }]
      : [],
  );
  return faults.flatMap(({ x, text }, position): Shape[] => {
    const end = faults[position + 1]?.x ?? width - RIGHT_PX;
    const words: Shape = { kind: 'text', x: x + 4, y: 10, text, colour: 'warn', size: LABEL_SIZE };
    return [
      { kind: 'line', points: [x, 0, x, height - AXIS_PX], colour: 'warn', width: 1, dash: [4, 3] },
      ...(x + measure(text, LABEL_SIZE) + 8 > end ? [] : [words]),
    ];
  });
}

const TICK_PX = 90;

/** `wordsEnd`: no time stands further right. */
function axisShapes(input: SpaceTimeInput, scale: Scale, wordsEnd: number): Shape[] {
  const { from, to, origin, width, height, measure } = input;
  if (input.isTimed === false) return [];
  const stepMs = roundStep(((to - from) * TICK_PX) / width);
  const shapes: Shape[] = [];
  for (let tick = Math.ceil((from - origin) / stepMs); origin + tick * stepMs <= to; tick++) {
    const x = scale.xOf(origin + tick * stepMs);
    shapes.push({ kind: 'line', points: [x, 0, x, height - AXIS_PX + 2], colour: 'line', width: 1 });
    const text = tickWords(tick * stepMs);
    const room = measure(text, 10);
    if (x - room / 2 < GUTTER_PX - 16 || x + room / 2 + 8 > wordsEnd) continue;
    shapes.push({ kind: 'text', x: x - room / 2, y: height - 8, text, colour: 'faint', size: 10 });
  }
  return shapes;
}

/** The next of 1, 2, 5, 10 and so on, down to a hundredth. */
function roundStep(wanted: number): number {
  const power = 10 ** Math.max(-2, Math.floor(Math.log10(wanted)));
  return ([1, 2, 5].find((digit) => digit * power >= wanted) ?? 10) * power;
}

function tickWords(ms: number): string {
  const size = Math.abs(ms);
  const number = Number((size >= 1000 ? size / 1000 : size).toFixed(3));
  return number === 0 ? '0' : `${ms < 0 ? '−' : '+'}${number} ${size >= 1000 ? 's' : 'ms'}`;
}
