// Places labels beside the arrows of the space-time diagram, as many as there is room for. None covers another label, a
// node's line or an arrow.

import { wonElections } from '../../analysis/timeline/outline.ts';
import type { Shape } from './drawing.ts';
import { type Arrow, byRank } from './message-arrows.ts';
import { messageWords } from './message-text.ts';
import { GUTTER_PX, RIGHT_PX, type Scale, type SpaceTimeInput } from './space-time-scale.ts';

interface Box {
  left: number;
  right: number;
  top: number;
  bottom: number;
}

export const LABEL_SIZE = 10.5;
const LABEL_HEIGHT = 13;
/** Pairs of an arrow and a label that are looked at: the window is drawn anew while it is moved. */
const PAIRS_MAX = 20_000;
/** Where along its arrow a label may stand, the best place first. */
const SHARES = [0.5, 0.4, 0.6, 0.3, 0.7, 0.22, 0.78];

/** `words`: text that is there already. */
export function placeLabels(
  arrows: readonly Arrow[],
  words: readonly Shape[],
  input: SpaceTimeInput,
  scale: Scale,
): Shape[] {
  const { measure, width } = input;
  const lines = input.nodes.map((nodeId) => scale.yOf(nodeId));
  const taken = [
    ...lines.map((y) => ({ left: 0, right: width, top: y - 3, bottom: y + 3 })),
    ...words.flatMap((shape) => (shape.kind === 'text' ? boxOf(shape, measure) : [])),
  ];
  const labels: Shape[] = [];
  const place = (text: string, colour: string, boxes: readonly Box[]): boolean => {
    const isFree = (box: Box) =>
      box.left > GUTTER_PX - 4 &&
      box.right <= width - RIGHT_PX &&
      box.top >= 0 &&
      box.bottom <= scale.bottom + 2 &&
      taken.every((other) => !overlap(box, other)) &&
      arrows.every((arrow) => !crosses(arrow, box));
    const box = boxes.find(isFree);
    if (box === undefined) return false;
    taken.push(box);
    const [x, y] = [box.left + 2, (box.top + box.bottom) / 2];
    labels.push({ kind: 'text', x, y, text, colour, size: LABEL_SIZE });
    return true;
  };
  for (const { text, x, xMax, y } of leaderLabels(input, scale)) {
    // Further on it would stand where the node does not lead any more.
    const boxes = boxesAlong(x, y, measure(text, LABEL_SIZE)).filter(
      ({ left }) => left <= Math.max(x + 4, xMax),
    );
    place(text, 'leader', boxes);
  }
  // The same message to several nodes at once gets one label.
  const said = new Set<string>();
  const ranked = [...arrows].sort((left, right) => byRank(left.message, right.message));
  for (const arrow of ranked.slice(0, Math.ceil(PAIRS_MAX / Math.max(1, arrows.length)))) {
    const { folded = 0 } = arrow;
    const text = folded > 1 ? `${folded} lost, link cut` : messageWords(arrow.message);
    const [name = text] = text.split(', ');
    const once = `${arrow.message.from} ${Math.round(arrow.x1 / 4)} ${text}`;
    if (said.has(once)) continue;
    const placeBeside = (label: string) =>
      place(label, 'dim', boxesBeside(arrow, measure(label, LABEL_SIZE)));
    if (placeBeside(text) || (name !== text && placeBeside(name))) said.add(once);
  }
  return labels;
}

/** A label at each moment at which a node becomes leader. */
function leaderLabels(
  { outline, from, to }: SpaceTimeInput,
  scale: Scale,
): { text: string; x: number; xMax: number; y: number }[] {
  return wonElections(outline.spans)
    .filter(({ at }) => from <= at && at <= to)
    .map(({ nodeId, term, at }) => {
      const end = outline.spans.find((span) => span.nodeId === nodeId && span.at > at)?.at ?? to;
      return { text: `leader, term ${term}`, x: scale.xOf(at), xMax: scale.xOf(end), y: scale.yOf(nodeId) };
    });
}

/** Above and below a node's line, from `x` on. */
function boxesAlong(x: number, y: number, width: number): Box[] {
  return [4, 14, 28, 48, 80, 120].flatMap((away) =>
    [y - LABEL_HEIGHT - 4, y + 4].map((top) => ({
      ...{ left: x + away, right: x + away + width + 4 },
      ...{ top, bottom: top + LABEL_HEIGHT },
    })),
  );
}

function boxesBeside({ x1, y1, x2, y2 }: Arrow, width: number): Box[] {
  // How far the arrow moves sideways within the height of a label.
  const lean = Math.min(40, Math.abs((x2 - x1) / (y2 - y1 || 1)) * (LABEL_HEIGHT / 2));
  return SHARES.flatMap((share) => {
    const x = x1 + (x2 - x1) * share;
    const top = y1 + (y2 - y1) * share - LABEL_HEIGHT / 2;
    const away = lean + 3;
    const box = (left: number) => ({ left, right: left + width + 4, top, bottom: top + LABEL_HEIGHT });
    return [box(x + away), box(x - away - width - 4)];
  });
}

function boxOf(
  { x, y, text, size }: Extract<Shape, { kind: 'text' }>,
  measure: SpaceTimeInput['measure'],
): Box {
  return { left: x - 2, right: x + measure(text, size) + 2, top: y - size / 2, bottom: y + size / 2 };
}

function overlap(one: Box, other: Box): boolean {
  return one.left < other.right && other.left < one.right && one.top < other.bottom && other.top < one.bottom;
}

/** Whether the arrow runs through the box. */
function crosses({ x1, y1, x2, y2 }: Arrow, box: Box): boolean {
  if (Math.max(x1, x2) < box.left || Math.min(x1, x2) > box.right) return false;
  if (Math.max(y1, y2) < box.top || Math.min(y1, y2) > box.bottom) return false;
  // Its part within the rows of the box.
  const xAt = (y: number) => (y2 === y1 ? x1 : x1 + ((x2 - x1) * (y - y1)) / (y2 - y1));
  const [low, high] = [Math.max(Math.min(y1, y2), box.top), Math.min(Math.max(y1, y2), box.bottom)];
  const [left, right] = [xAt(low), xAt(high)].sort((a, b) => a - b) as [number, number];
  return right > box.left && left < box.right;
}
