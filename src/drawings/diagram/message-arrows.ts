// Places an arrow in the space-time diagram for each message.
import type { MessageType, NodeId } from '../../../engine/raft/types.ts';
import { beginOf, endOf, isLostOnWay, type TapeMessage } from '../../analysis/timeline/messages.ts';
import { cross, type Shape } from './drawing.ts';
import {
  GUTTER_PX,
  RIGHT_PX,
  ROLE_COLOURS,
  roleAt,
  type Scale,
  type SpaceTimeInput,
  spread,
} from './space-time-scale.ts';

/** From where the message was sent to where it arrived, or to where a lost one ends. Pixels. */
export interface Arrow {
  message: TapeMessage;
  x1: number;
  y1: number;
  x2: number;
  y2: number;
  shapes: readonly Shape[];
  /** The number of messages that were lost on a cut link and that this stub stands for. */
  folded?: number | undefined;
}

/** The messages that explain most have the lowest rank. They are drawn and labelled before the others. */
const RANKS: Record<MessageType, number> = {
  ...{ PreVote: 0, PreVoteResponse: 0, RequestVote: 0, RequestVoteResponse: 0, TimeoutNow: 0 },
  ...{ InstallSnapshot: 1, InstallSnapshotResponse: 2, AppendEntries: 1, AppendEntriesResponse: 2 },
  ...{ Propose: 3, ProposeResponse: 3, ReadIndex: 3, ReadIndexResponse: 3 },
  ...{ Heartbeat: 4, HeartbeatResponse: 5 },
};

/** More cannot be told apart, and drawing them would hold up the window. */
const ARROWS_MAX = 1500;
/** The arrow of a lost message ends so far before its receiver, as a share of the distance between two lines. */
const LOST_SHORT = 0.25;
const STUB_PX_MAX = 16;
/** So that its arrow has the colour of what the sender was. */
const BEFORE_DEATH_MS = 0.01;

/** `omitted`: how many messages are left out, here and by the nodes. */
export function placeArrows(input: SpaceTimeInput, scale: Scale): { arrows: Arrow[]; omitted: number } {
  const { messages, from, to, nodes } = input;
  const { inside, folds } = foldCutLinks(
    messages.filter((message) => {
      const isShown = nodes.includes(message.from) && nodes.includes(message.to);
      const end = isLostOnWay(message) ? beginOf(message) : endOf(message);
      return isShown && beginOf(message) <= to && end >= from;
    }),
  );
  const shown = inside.length <= ARROWS_MAX ? inside : mostTelling(inside);
  const takesMs = typicalMs(inside.filter((message) => !isLostOnWay(message)));
  const untold = inside.reduce((sum, message) => sum + message.untold, 0);
  return {
    arrows: shown.map((message) =>
      isLostOnWay(message)
        ? { ...stubOf(message, scale), folded: folds.get(message) }
        : arrowOf(message, { input, scale, takesMs }),
    ),
    omitted: inside.length - shown.length + Math.round(untold),
  };
}

/** Keeps the first of the messages that one sender lost during one cut, and counts the messages that it stands for. */
function foldCutLinks(messages: readonly TapeMessage[]): {
  inside: TapeMessage[];
  folds: Map<TapeMessage, number>;
} {
  const firsts = new Map<string, TapeMessage>();
  const folds = new Map<TapeMessage, number>();
  const inside = messages.filter((message) => {
    if (message.cutSince === undefined) return true;
    const cut = `${message.from} ${message.to} ${message.cutSince}`;
    const first = firsts.get(cut) ?? message;
    firsts.set(cut, first);
    folds.set(first, (folds.get(first) ?? 0) + 1);
    return first === message;
  });
  return { inside, folds };
}

/** Draws a lost message as a short line towards its receiver, because the time of the loss is unknown. */
function stubOf(message: TapeMessage, scale: Scale): Arrow {
  const [x1, y1] = [scale.xOf(beginOf(message)), scale.yOf(message.from)];
  const rows = (scale.yOf(message.to) - y1) / scale.pitch;
  // Stubs to different receivers fan out.
  const x2 = x1 + Math.min(28, 7 * Math.abs(rows)) - 4;
  const y2 = y1 + Math.sign(rows) * Math.min(STUB_PX_MAX, scale.pitch * 0.35);
  const line: Shape = { kind: 'line', points: [x1, y1, x2, y2], colour: 'dead', width: 1 };
  return { message, x1, y1, x2, y2, shapes: [line, ...cross(x2, y2, 'dead', 2.5)] };
}

/** The kinds that explain most, and of the last one an even selection. In order of time. */
function mostTelling(messages: readonly TapeMessage[]): TapeMessage[] {
  const place = (message: TapeMessage) => spread(beginOf(message));
  const ranked = [...messages].sort((left, right) => byRank(left, right) || place(left) - place(right));
  return ranked.slice(0, ARROWS_MAX).sort((left, right) => beginOf(left) - beginOf(right));
}

/** How long a message usually takes on a sound link, for those of which only one end is known. */
function typicalMs(messages: readonly TapeMessage[]): number {
  const known = messages.flatMap(({ sentAt, receivedAt, delayMs }) =>
    sentAt === null || receivedAt === null || delayMs > 0 ? [] : receivedAt - sentAt,
  );
  return known.sort((left, right) => left - right)[known.length >> 1] ?? 0;
}

export function byRank(left: TapeMessage, right: TapeMessage): number {
  return RANKS[left.type] - RANKS[right.type];
}

function arrowOf(
  message: TapeMessage,
  { input, scale, takesMs }: { input: SpaceTimeInput; scale: Scale; takesMs: number },
): Arrow {
  const { from, to } = message;
  const sentAt = message.sentAt ?? whileAlive(input, from, beginOf(message) - takesMs);
  const receivedAt = message.receivedAt ?? endOf(message) + takesMs;
  // Its receiver may have died while it was on a slow link.
  const lost =
    message.lost || (message.receivedAt === null && roleAt(input.outline.spans, to, receivedAt) === 'dead');
  const first = { x: scale.xOf(sentAt), y: scale.yOf(from) };
  const target = { x: scale.xOf(receivedAt), y: scale.yOf(to) };
  const end = between(
    first,
    target,
    lost ? 1 - (LOST_SHORT * scale.pitch) / Math.abs(target.y - first.y || 1) : 1,
  );
  // Nothing is drawn over the names.
  const edges = { left: GUTTER_PX, right: input.width - RIGHT_PX };
  const [start, last] = [clipped(first, end, edges), clipped(end, first, edges)];
  const colour = lost ? 'dead' : ROLE_COLOURS[roleAt(input.outline.spans, from, sentAt)];
  // The line is solid when both nodes have reported the message.
  const isSolid = message.sentAt !== null && message.receivedAt !== null && !lost;
  const line: Shape = {
    ...{ kind: 'line', points: [start.x, start.y, last.x, last.y], colour },
    ...(isSolid ? { width: 1.4 } : { width: 1, dash: [3, 3] }),
  };
  const tip =
    last !== end
      ? []
      : lost
        ? cross(last.x, last.y, 'dead', 3)
        : [head(start, last, colour, Math.min(7, 3 + scale.pitch / 8))];
  return { message, x1: start.x, y1: start.y, x2: last.x, y2: last.y, shapes: [line, ...tip] };
}

/** `at`, or the node's death if it was dead then: what it had sent may be read much later. */
function whileAlive({ outline }: SpaceTimeInput, nodeId: NodeId, at: number): number {
  const span = outline.spans.findLast((each) => each.nodeId === nodeId && each.at <= at);
  return span?.role === 'dead' ? span.at - BEFORE_DEATH_MS : at;
}

export function between(from: Point, to: Point, share: number): Point {
  return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
}

/** `point`, or where the line from it to `other` comes within the edges. */
function clipped(point: Point, other: Point, { left, right }: { left: number; right: number }): Point {
  const edge = Math.min(right, Math.max(left, point.x));
  return edge === point.x ? point : between(point, other, (edge - point.x) / (other.x - point.x || 1));
}

interface Point {
  x: number;
  y: number;
}

export function head(from: Point, to: Point, colour: string, along: number): Shape {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const unit = { x: (to.x - from.x) / length, y: (to.y - from.y) / length };
  const base = { x: to.x - unit.x * along, y: to.y - unit.y * along };
  const side = { x: (-unit.y * along) / 2.3, y: (unit.x * along) / 2.3 };
  const points = [to.x, to.y, base.x + side.x, base.y + side.y, base.x - side.x, base.y - side.y];
  return { kind: 'area', points, colour };
}

/** The arrow or bar nearest to a point, within so many pixels. */
export function nearestOf<Mark extends Pick<Arrow, 'x1' | 'y1' | 'x2' | 'y2'>>(
  marks: readonly Mark[],
  x: number,
  y: number,
  withinPx = 7,
): Mark | null {
  let [nearest, least] = [null as Mark | null, withinPx];
  for (const mark of marks) {
    const { x1, y1, x2, y2 } = mark;
    const [width, height] = [x2 - x1, y2 - y1];
    const along = ((x - x1) * width + (y - y1) * height) / (width ** 2 + height ** 2 || 1);
    const share = Math.min(1, Math.max(0, along));
    const distance = Math.hypot(x1 + width * share - x, y1 + height * share - y);
    if (distance < least) [nearest, least] = [mark, distance];
  }
  return nearest;
}
