// How a message between two nodes is drawn on the stage.
import { messageWords } from '../../../../engine/analysis/diagram/message-text.ts';
import {
  type Point,
  pointAt,
  type Size,
  type TopologyLayout,
  wordsPath,
} from '../../model/cluster/topology-layout.ts';
import { textWidth } from '../messages/paint-shapes.ts';
import type { MessageUnderWay } from './messages-in-flight.ts';

/** What the message says; among many nodes or on a low stage only the first words of it, for which there is room. */
export function signWords(
  message: Parameters<typeof messageWords>[0],
  { nodes, card }: TopologyLayout,
): string {
  const words = messageWords(message);
  if (nodes.length <= 3 && card.isBare !== true) return words;
  return message.type === 'PreVote' ? 'may I?' : (words.split(', ')[0] ?? words);
}

/** `.flight` in topology.css decides it. */
export function signSize(words: string): Size {
  // Bold letters are a little wider.
  return { width: textWidth(words, 11) * 1.07 + 17, height: 18 };
}

/** Of the label of a link that is cut. */
const LABEL_WIDTH = 52;

export interface PlacedSign extends Point, Pick<MessageUnderWay, 'message'> {
  /** Empty where it is a dot. */
  words: string;
}

/**
 * Where words would cover each other, the message that has come further keeps them, and the other one passes as a dot. So
 * does one that would cover any of `labels`, the middles of links that have something to say.
 */
export function placeSigns(
  messages: readonly MessageUnderWay[],
  layout: TopologyLayout,
  labels: readonly Point[],
): PlacedSign[] {
  const placed: PlacedSign[] = [];
  const taken = labels.map((middle) => ({ ...middle, width: LABEL_WIDTH }));
  for (const { message, share } of [...messages].sort((left, right) => right.share - left.share)) {
    const words = `${message.lost ? '✕ ' : ''}${signWords(message, layout)}`;
    const size = signSize(words);
    const path = wordsPath(layout, message, size);
    if (path === null) continue;
    const { x, y } = pointAt(path, share);
    const isCovering = taken.some(
      (other) =>
        Math.abs(other.x - x) < (other.width + size.width) / 2 && Math.abs(other.y - y) < size.height,
    );
    if (!isCovering) taken.push({ x, y, width: size.width });
    placed.push({ message, x, y, words: isCovering ? '' : words });
  }
  return placed;
}
