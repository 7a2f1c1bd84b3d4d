// Says what is known of a mark in the diagram: a message between two nodes, or what a client asked for.

import type { ClientOperation } from '../../../analysis/model/cluster-view.ts';
import type { TapeMessage } from '../../../analysis/timeline/messages.ts';
import type { Arrow } from '../../../drawings/diagram/message-arrows.ts';
import { messageWords } from '../../../drawings/diagram/message-text.ts';
import type { Bar } from '../../../drawings/diagram/operation-bars.ts';
import { nodeName } from './appearance.ts';
import { clockTime, count, milliseconds } from './format.ts';

export type Mark = Arrow | Bar;

export interface MarkWords {
  title: string;
  /** What became of it. */
  fate: string;
  fields: readonly (readonly [name: string, value: string])[];
}

/** Whether two drawings show the same by them. They are made anew all the time, and more may be known of it by then. */
export function isSame(left: Mark, right: Mark): boolean {
  if ('message' in left) return 'message' in right && isSameMessage(left.message, right.message);
  if ('message' in right) return false;
  const [one, other] = [left.operation, right.operation];
  return one.client === other.client && one.from === other.from && one.words === other.words;
}

function isSameMessage(left: TapeMessage, right: TapeMessage): boolean {
  const contentOf = ({ from, to, type, term, body }: TapeMessage) =>
    JSON.stringify([from, to, type, term, body]);
  const isAtOnce =
    left.sentAt === null || right.sentAt === null
      ? left.receivedAt === right.receivedAt
      : left.sentAt === right.sentAt;
  return isAtOnce && contentOf(left) === contentOf(right);
}

/** `isTimed`: false where times tell only the order. */
export function wordsOf(mark: Mark, isTimed: boolean): MarkWords {
  if (!('message' in mark)) return ofOperation(mark.operation, isTimed);
  const words = ofMessage(mark.message);
  const { folded = 0 } = mark;
  return folded > 1
    ? { ...words, fate: `${words.fate} ${count(folded)} messages in this range were lost on it.` }
    : words;
}

/** Joins the title and the outcome into one line. */
export function lineOf({ title, fate }: MarkWords): string {
  return `${title}. ${fate}`;
}

function ofMessage(message: TapeMessage): MarkWords {
  const title = `${nodeName(message.from)} to ${nodeName(message.to)}: ${messageWords(message)}`;
  return { title, fate: wayWords(message), fields: fieldsOf(message) };
}

function wayWords(message: TapeMessage): string {
  const { from, to, sentAt, receivedAt, lost, delayMs } = message;
  if (message.cutSince !== undefined) return 'Lost: the link was cut.';
  if (lost)
    return receivedAt === null || message.isLossUntimed
      ? 'Lost: the message never arrived.'
      : `Lost: the message was dropped before ${nodeName(to)} read it.`;
  const slow = delayMs === 0 ? '' : ` The link had an injected delay of ${milliseconds(delayMs)}.`;
  if (sentAt === null) return `${nodeName(from)} did not record when it sent the message.${slow}`;
  if (receivedAt === null) return `${nodeName(to)} did not record whether the message arrived.${slow}`;
  return `Delivered in ${milliseconds(receivedAt - sentAt)}.`;
}

function fieldsOf({ type, term, body, sentAt, receivedAt, lost }: TapeMessage): MarkWords['fields'] {
  const fields = Object.entries(body).filter(([name]) => name !== 'wall' && name !== 'term');
  return [
    ['type', type],
    ['term', term === 0 ? 'unknown' : count(term)],
    ...fields.map(([name, value]): [string, string] => [
      name,
      typeof value === 'number' ? count(value) : value ? 'yes' : 'no',
    ]),
    ['sent', sentAt === null ? 'unknown' : clockTime(sentAt)],
    ['received', lost ? 'never' : receivedAt === null ? 'unknown' : clockTime(receivedAt)],
  ];
}

function ofOperation(operation: ClientOperation, isTimed: boolean): MarkWords {
  const { client, words, from, to, outcome, isWitness } = operation;
  const took = isTimed && to !== null ? `Completed in ${milliseconds(to - from)}` : 'Completed';
  const fate = { ok: took, failed: 'Failed without effect', unknown: 'Outcome unknown' }[outcome];
  return {
    title: `${client}: ${words}`,
    fate: `${fate}.${isWitness ? ' This operation is part of the linearizability violation.' : ''}`,
    fields: isTimed
      ? [
          ['invoked', clockTime(from)],
          [outcome === 'unknown' ? 'abandoned' : 'completed', to === null ? 'never' : clockTime(to)],
        ]
      : [],
  };
}
