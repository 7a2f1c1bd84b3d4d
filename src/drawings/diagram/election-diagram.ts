// Lays out the drawing of an election: one lane per node, with the steps above the lanes and the rounds below them.
import type { NodeId } from '../../../engine/raft/types.ts';
import { beginOf, endOf } from '../../analysis/timeline/messages.ts';
import type { ElectionContent, LaneSpan } from '../election/election.ts';
import type { DrawnMessage } from '../election/election-messages.ts';
import { rectangle, type Shape } from './drawing.ts';
import { electionAxis } from './election-axis.ts';
import { arrowLabels, arrowOf, type LaneArrow, type LaneScale } from './lane-arrows.ts';
import { shortNames } from './short-names.ts';
import { ROLE_COLOURS, type SpaceTimeInput } from './space-time-scale.ts';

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

export interface PlacedCaption extends Caption {
  box: { left: number; top: number; width: number; height: number };
}

export interface LaneFrame extends Pick<SpaceTimeInput, 'nameOf' | 'width' | 'height' | 'measure'> {
  /** The font size of the captions in pixels, from which all other sizes derive. */
  fontSize: number;
}

export interface LaneTimer {
  nodeId: NodeId;
  /** The remaining time, as a share of the longest timeout of all lanes. */
  share: number;
  label: string;
}

interface ElectionInput extends LaneFrame {
  content: ElectionContent;
  steps: readonly Caption[];
  rounds: readonly Caption[];
  labelOf: (message: DrawnMessage) => string;
  /** Whether more events are expected. The lanes then end at a "now" line. */
  isGrowing: boolean;
  timers?: readonly LaneTimer[];
}

interface ElectionArrow extends LaneArrow {
  message: DrawnMessage;
}

interface ElectionDiagram {
  shapes: readonly Shape[];
  arrows: readonly ElectionArrow[];
  /** In order of time. */
  captions: readonly PlacedCaption[];
  /** Whether each value is on a second line. */
  isStacked: boolean;
}

const STACKED_WIDTH_EM_MAX = 44;
const TIMER_LABEL_EM = 11;
const SCALE_NOTE = 'Not to scale';
const ROLE_NAMES: Partial<Record<LaneSpan['role'], string>> = { preCandidate: 'pre-candidate', dead: 'down' };

export function drawElection(input: ElectionInput): ElectionDiagram {
  const { content, width, height, measure, fontSize, isGrowing, timers = [] } = input;
  const isStacked = width < STACKED_WIDTH_EM_MAX * fontSize;
  const rowPx = fontSize * (isStacked ? 2.4 : 1.5);
  const names = shortNames(content.lanes.map(({ nodeId }) => input.nameOf(nodeId)));
  const scale = scaleOf(
    input,
    rowPx,
    2 * fontSize + Math.max(0, ...names.map((name) => measure(name, fontSize))),
  );
  const { xOf, yOf } = scale;
  const place = (row: readonly Caption[], top: number, start: number): PlacedCaption[] => {
    const wanted = row.map((caption) => {
      const [label, value] = [measure(caption.label, fontSize), measure(caption.value, fontSize)];
      const room = (isStacked ? Math.max(label, value) : label + value) + 1.4 * fontSize;
      const left = (xOf(caption.at) + xOf(caption.until ?? caption.at) - room) / 2;
      return { ...caption, box: { left, top, width: room, height: rowPx } };
    });
    return separate(wanted, start, width);
  };
  const size = 0.85 * fontSize;
  const note: Shape = {
    kind: 'text',
    x: fontSize,
    y: height - rowPx / 2,
    text: SCALE_NOTE,
    colour: 'dim',
    size,
  };
  const noteEnd = fontSize + measure(SCALE_NOTE, size);
  const captions = [...place(input.steps, 0, 0), ...place(input.rounds, height - rowPx, noteEnd)].sort(
    (a, b) => a.at - b.at,
  );
  const lanes = content.lanes.flatMap(({ nodeId, spans }, lane): Shape[] => [
    {
      kind: 'text',
      x: fontSize,
      y: yOf(nodeId),
      text: names[lane] ?? '',
      colour: 'text',
      size: Math.min(fontSize, scale.pitch),
      isBold: true,
    },
    ...laneShapes(spans, yOf(nodeId), scale),
  ]);
  if (isGrowing) lanes.push(...nowShapes(timers, rowPx, height - rowPx, scale));
  const arrows = content.messages.map((message) => electionArrow(message, input.labelOf(message), scale));
  const shapes = [
    ...captions.flatMap((caption) => pointerOf(caption, scale)),
    ...lanes.filter(({ kind }) => kind !== 'text'),
    ...arrows.flatMap((arrow) => arrow.shapes),
    ...lanes.filter(({ kind }) => kind === 'text'),
    ...arrowLabels(arrows, lanes, scale),
    note,
  ];
  return { shapes, arrows, captions, isStacked };
}

/** Draws the "now" line. The rest of each timer extends beyond it, so the shortest bar expires first. */
function nowShapes(timers: readonly LaneTimer[], top: number, bottom: number, scale: LaneScale): Shape[] {
  const { end, labelSize: size } = scale;
  const line: Shape = { kind: 'line', points: [end, top, end, bottom], colour: 'faint', width: 1 };
  if (timers.length === 0)
    return [line, { kind: 'text', x: end + 4, y: top + size * 0.8, text: 'now', colour: 'dim', size }];
  const room = Math.max(0, scale.width - end - TIMER_LABEL_EM * size);
  const bars = timers.flatMap(({ nodeId, share, label }): Shape[] => {
    const [x, y] = [end + share * room, scale.yOf(nodeId)];
    const width = Math.max(scale.barHeight, size / 2);
    return [
      { kind: 'line', points: [end, y, x, y], colour: ROLE_COLOURS.follower, width, opacity: 0.3 },
      { kind: 'text', x: x + size / 2, y, text: label, colour: 'text', size },
    ];
  });
  return [line, ...bars];
}

function electionArrow(message: DrawnMessage, label: string, scale: LaneScale): ElectionArrow {
  const { from, to, delivery, reply, isFaint = false } = message;
  const colour = isFaint ? 'dim' : delivery === 'lost' || reply?.isAccepted === false ? 'bad' : 'text';
  const route = {
    from,
    to,
    delivery,
    colour,
    label,
    isFaint,
    startAt: beginOf(message),
    endAt: endOf(message),
  };
  return { ...arrowOf(route, scale), message };
}

function scaleOf(input: ElectionInput, rowPx: number, left: number): LaneScale {
  const { content, width, height, fontSize, isGrowing, measure } = input;
  const inset = rowPx + fontSize * (content.lanes.length > 3 ? 0.6 : 0.9);
  const pitch = Math.max(1, height - 2 * inset) / Math.max(1, content.lanes.length - 1);
  // With more nodes, most arrows cross other lanes and need more space between them.
  const hasWideBars = pitch >= (content.lanes.length > 3 ? 3 : 2.2) * fontSize;
  return {
    ...electionAxis(content, isGrowing, left, width - fontSize * (isGrowing ? 3 : 1)),
    yOf: (id) => inset + content.lanes.findIndex(({ nodeId }) => nodeId === id) * pitch,
    pitch,
    barHeight: hasWideBars ? Math.min(1.4 * fontSize, pitch / 2) : fontSize / 6,
    labelSize: Math.min(fontSize * (hasWideBars ? 1 : 0.92), pitch),
    width,
    measure,
  };
}

/** Draws each role as a bar with its name. A thin bar, and the dashed line of a node without a role, start after the name. */
function laneShapes(spans: readonly LaneSpan[], y: number, scale: LaneScale): Shape[] {
  const { xOf, barHeight, labelSize: size } = scale;
  const changes = spans
    .filter(
      ({ at }, position) =>
        position === 0 || xOf(spans[position + 1]?.at ?? Number.POSITIVE_INFINITY) - xOf(at) > 1,
    )
    .filter(({ role }, position, visible) => role !== visible[position - 1]?.role);
  return changes.flatMap(({ role, isUnresponsive, at }, position): Shape[] => {
    const left = xOf(position === 0 ? 0 : at);
    const right = xOf(changes[position + 1]?.at ?? Number.POSITIVE_INFINITY) - 1;
    if (right <= left || role === 'gone') return [];
    const colour = role === 'unknown' ? 'paused' : ROLE_COLOURS[role];
    const isDashed = role === 'dead' || role === 'unknown';
    const stroke = isDashed ? { width: 1, dash: [4, 4] } : { width: barHeight };
    const barFrom = (x: number): Shape => ({ kind: 'line', points: [x, y, right, y], colour, ...stroke });
    const text = isUnresponsive ? 'unresponsive' : (ROLE_NAMES[role] ?? role);
    const textEnd = left + scale.measure(text, size) + size;
    // Between thin lanes, a repeated name would cover the messages.
    const isRepeated = barHeight < size && role === 'follower' && position > 0 && changes[0]?.role === role;
    if (textEnd > right || isRepeated) return [barFrom(left)];
    const name: Shape = { kind: 'text', x: left + size * 0.4, y, text, colour, size, isBold: true };
    if (isDashed || barHeight < size) return [barFrom(textEnd), name];
    return [barFrom(left), { ...name, colour: 'surface', background: colour }];
  });
}

/** Moves the captions of a row apart between `start` and `width`, and omits those that do not fit. */
function separate(wanted: readonly PlacedCaption[], start: number, width: number): PlacedCaption[] {
  const row = wanted.toSorted((a, b) => a.at - b.at);
  while (row.length > 0 && row.reduce((sum, { box }) => sum + box.width, start) > width) {
    const minor = row.findIndex(({ isMinor }) => isMinor);
    row.splice(Math.max(0, minor), 1);
  }
  let edge = start;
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
function pointerOf(
  { at, until = at, nodeId, isFailed, box }: PlacedCaption,
  { xOf, yOf }: LaneScale,
): Shape[] {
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
