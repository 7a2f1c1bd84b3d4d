// Maelstrom's wire format: one JSON object per line, with `src`, `dest` and `body`.

import { printable, shortened } from '../../../../engine/protocol/bytes/printable.ts';
import { isRecord } from '../../../analysis/model/message-body.ts';

/** Code that reads a message may recurse into it. */
const DEPTH_MAX = 64;
const EXCERPT_LENGTH = 120;

/** Stands for the `type` of a body that has none. Maelstrom delivers such messages between nodes. */
export const UNTYPED = 'untyped message';

export type Body = Readonly<Record<string, unknown>> & { readonly type: string };

export interface Message {
  src: string;
  dest: string;
  body: Body;
}

/** Returns the message, or what is wrong with the line, such as `is not JSON`. */
export function parseMessage(text: string): Message | string {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return 'is not JSON';
  }
  if (!isRecord(value)) return 'is not a JSON object';
  const { src, dest, body } = value;
  if (typeof src !== 'string') return 'has no "src" string';
  if (typeof dest !== 'string') return 'has no "dest" string';
  if (!isRecord(body)) return 'has no "body" object';
  if (isDeeperThan(body, DEPTH_MAX)) return `is nested more than ${DEPTH_MAX} levels deep`;
  return { src, dest, body: (typeof body.type === 'string' ? body : { ...body, type: UNTYPED }) as Body };
}

/** Adds Maelstrom's `id` field to a valid message that has none. The rest of the text stays as the sender wrote it. */
export function withId(text: string, id: number): string {
  if (text.includes('"id"') && 'id' in JSON.parse(text)) return text;
  return text.replace('{', `{"id":${id},`);
}

/** Returns a `msg_id` or `in_reply_to` as text, or null if it is absent. 0 is a valid ID. */
export function idText(id: unknown): string | null {
  return typeof id === 'number' || typeof id === 'string' ? String(id).slice(0, EXCERPT_LENGTH) : null;
}

/** Shortens a program's text and makes it safe for a terminal. */
export function excerpt(text: string, length = EXCERPT_LENGTH): string {
  return printable(shortened(text, length));
}

function isDeeperThan(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return levels === 0 || Object.values(value).some((part) => isDeeperThan(part, levels - 1));
}
