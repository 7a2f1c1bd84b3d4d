// Places the held messages on their links, so that their labels cover neither a card nor each other.
import type { HeldMessage } from '../../../../engine/protocol/control/stepping.ts';
import {
  type Box,
  type LinkPath,
  overlaps,
  pointAt,
  type Size,
  type TopologyLayout,
} from '../../model/cluster/topology-layout.ts';
import { signSize, signWords } from './sign.ts';

/** The messages in one direction of a link. They wait in one place, where the oldest is visible. */
export interface Lane {
  messages: readonly HeldMessage[];
  /** Leads from the sender to the receiver. */
  path: LinkPath;
  /** The position along the path, from 0 to 1. */
  share: number;
  box: Box;
  /** The label has no room for its words. */
  isBrief: boolean;
}

const ICON_WIDTH = 14;
const ENTRIES_PADDING = 10;
const GAP = 3;
/** Badges and requests reach this far above and below a card. */
const CARD_OVERHANG = 10;
/** Positions along a link in order of preference. Most of the way is left for the delivery. */
const SHARES = [0.3, 0.36, 0.24, 0.42, 0.18, 0.48, 0.12, 0.54, 0.6, 0.66, 0.72, 0.8, 0.06];
/** Distances from the link in order of preference. */
const OFFSETS = [0, 13, -13, 26, -26];
const GRID_STEP = 5;
const GRID = Array.from({ length: 61 }, (_, step) => (step - 30) * GRID_STEP);
/** Displacements from the middle of a link that has no free place, nearest first. */
const DISPLACEMENTS = GRID.flatMap((x) => GRID.map((y) => ({ x, y }))).sort(
  (left, right) => Math.hypot(left.x, left.y) - Math.hypot(right.x, right.y),
);

interface LabelParts {
  words: string;
  /** The indexes of the entries, such as `entries 2–4`, and the term of the last one. */
  entries: { text: string; term: number } | null;
  /** The number of messages behind this one, such as `+2 messages`. A brief label has an icon for the noun. */
  later: string;
}

/** A label names entries by index. It has no bare number, which the logs use for a term. */
export function labelParts({ type, fields }: HeldMessage, laterCount: number, isBrief: boolean): LabelParts {
  const list = String(fields.entries ?? '');
  const first = /\d+/.exec(list)?.[0];
  const [, last, term] = [...list.matchAll(/(\d+)@(\d+)/g)].at(-1) ?? [];
  const [noun, range] =
    first === last
      ? ['entry', isBrief ? `${last}@${term}` : last]
      : ['entries', `${first}–${list.endsWith('…]') ? '…' : last}`];
  const isAck = type === 'AppendEntriesResponse' && fields.success === true;
  const ack = fields.matchIndex ? `ack to entry ${fields.matchIndex}` : 'ack';
  return {
    words: isBrief ? '' : isAck ? ack : signWords({ type, body: fields }),
    entries:
      range === undefined || term === undefined
        ? null
        : { text: isBrief ? range : `${noun} ${range}`, term: Number(term) },
    later:
      laterCount === 0 ? '' : ` +${laterCount}${isBrief ? '' : laterCount === 1 ? ' message' : ' messages'}`,
  };
}

/** A label for a reader who does not know the names of the messages. */
export function plainParts({ type, fields }: HeldMessage): LabelParts {
  const isRefusal = fields.voteGranted === false || fields.success === false;
  const request = type.includes('Vote')
    ? 'Vote for me'
    : /\d/.test(String(fields.entries))
      ? 'Copy'
      : 'I lead';
  return {
    words: type.endsWith('Response') ? (isRefusal ? 'No' : 'Yes') : request,
    entries: null,
    later: '',
  };
}

function sizeOf(message: HeldMessage, laterCount: number, isBrief: boolean): Size {
  const { words, entries, later } = labelParts(message, laterCount, isBrief);
  const { width, height } = signSize(`${words}${entries?.text ?? ''}${later}`);
  const icons = isBrief && laterCount > 0 ? 2 : 1;
  const extras = icons * ICON_WIDTH + (entries === null ? 0 : ENTRIES_PADDING) - (isBrief ? 9 : 0);
  return { width: width + extras + GAP, height: height + GAP };
}

/** `reserved` are the other labels on the stage. Older messages choose first, so they rarely have to move. */
export function placeHeld(
  held: readonly HeldMessage[],
  layout: TopologyLayout,
  stage: Size,
  reserved: readonly Box[],
): Lane[] {
  const groups = new Map<string, HeldMessage[]>();
  for (const message of held) {
    const key = `${message.from} ${message.to}`;
    groups.set(key, [...(groups.get(key) ?? []), message]);
  }
  const { width, height } = layout.card;
  const cards = layout.nodes.map(({ center }) => ({ ...center, width, height: height + 2 * CARD_OVERHANG }));
  const isFree = (box: Box, taken: readonly Box[]) =>
    Math.abs(box.x - stage.width / 2) <= (stage.width - box.width) / 2 &&
    Math.abs(box.y - stage.height / 2) <= (stage.height - box.height) / 2 &&
    !taken.some((other) => overlaps(box, other));

  const bareCards = cards.map((card) => ({ ...card, height }));
  /** Moves a label off its link. On a full stage, it overlaps another label rather than a card. */
  const displace = (lane: Lane, taken: readonly Box[]): Lane => {
    const middle = pointAt(lane.path, 0.5);
    // The grid includes the center line of the stage, which is free between two rows of cards.
    const gridY = middle.y - ((middle.y - stage.height / 2) % GRID_STEP);
    for (const obstacles of [taken, bareCards]) {
      for (const { x, y } of DISPLACEMENTS) {
        const box = { ...lane.box, x: Math.round(middle.x + x), y: Math.round(gridY + y) };
        if (isFree(box, obstacles)) return { ...lane, share: 0.5, box };
      }
    }
    return lane;
  };
  const attempt = (
    forms: readonly boolean[],
    obstacles: readonly Box[],
    mustPlace: boolean,
  ): Lane[] | null => {
    const lanes: Lane[] = [];
    const taken = [...obstacles];
    for (const messages of groups.values()) {
      const [oldest] = messages;
      const path = oldest && pathOf(layout, oldest);
      if (oldest === undefined || path === undefined) continue;
      const options = forms.flatMap((isBrief) => {
        const size = sizeOf(oldest, messages.length - 1, isBrief);
        return placesOn(path, size).map((place) => ({ ...place, messages, path, isBrief }));
      });
      const lane =
        options.find(({ box }) => isFree(box, taken)) ??
        (mustPlace && options[0] ? displace(options[0], taken) : undefined);
      if (lane === undefined) return null;
      lanes.push(lane);
      taken.push(lane.box);
    }
    return lanes;
  };
  const all = [...cards, ...reserved];
  const roomy = attempt([false, true], all, false);
  if (roomy !== null) return roomy;
  // On a very small stage, a label may cover a badge.
  const lanes = attempt([true], all, false) ?? attempt([true], [...bareCards, ...reserved], true) ?? [];
  // Every lane has a place now, so a label gets its words back if there is room.
  for (const [position, lane] of lanes.entries()) {
    const [oldest, ...later] = lane.messages;
    const taken = [...all, ...lanes.filter((other) => other !== lane).map(({ box }) => box)];
    const places = oldest === undefined ? [] : placesOn(lane.path, sizeOf(oldest, later.length, false));
    const place = places.find(({ box }) => isFree(box, taken));
    if (place !== undefined) lanes[position] = { ...lane, ...place, isBrief: false };
  }
  return lanes;
}

function pathOf({ links }: TopologyLayout, { from, to }: HeldMessage): LinkPath | undefined {
  const link = links.find(({ a, b }) => (a === from && b === to) || (a === to && b === from));
  if (link === undefined) return undefined;
  return link.a === from ? link.path : { ...link.path, start: link.path.end, end: link.path.start };
}

function placesOn(path: LinkPath, size: Size): Pick<Lane, 'share' | 'box'>[] {
  const angle = angleOf(path);
  return OFFSETS.flatMap((offset) =>
    SHARES.map((share) => {
      const { x, y } = pointAt(path, share);
      const center = {
        x: Math.round(x - offset * Math.sin(angle)),
        y: Math.round(y + offset * Math.cos(angle)),
      };
      return { share, box: { ...center, ...size } };
    }),
  );
}

export function angleOf({ start, end }: LinkPath): number {
  return Math.atan2(end.y - start.y, end.x - start.x);
}
