// How a session is called in requests and replies: `17-1797494400123`, the index and time of the entry that opened it.

import { U48_MAX } from '../bytes/little-endian.ts';
import type { SessionId } from './command.ts';

/**
 * Answers that a session keeps. Part of what the log means. A client has no write wait while this many later ones are
 * sent, or the answer to it may be gone.
 */
export const SESSION_REPLIES_MAX = 1024;

const NAME = /^([1-9][0-9]{0,14})-(0|[1-9][0-9]{0,14})$/;

export function sessionName({ index, openedAt }: SessionId): string {
  return `${index}-${openedAt}`;
}

/** Null for what is no such name. */
export function parseSessionName(name: string): SessionId | null {
  const match = NAME.exec(name);
  if (match === null) return null;
  const [index, openedAt] = [Number(match[1]), Number(match[2])];
  return index <= U48_MAX && openedAt <= U48_MAX ? { index, openedAt } : null;
}
