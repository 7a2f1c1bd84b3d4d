// How a session is called in requests and replies: `17-1797494400123`, the index and time of the entry that opened it.

import { U48_MAX } from '../bytes/little-endian.ts';
import type { SessionId } from './command.ts';

/**
 * The number of replies that a session retains, which is part of the log format. A client must not send this many
 * writes after a pending one, or the pending write's reply may be discarded.
 */
export const SESSION_REPLIES_MAX = 1024;

const NAME = /^([1-9][0-9]{0,14})-(0|[1-9][0-9]{0,14})$/;

export function sessionName({ index, openedAt }: SessionId): string {
  return `${index}-${openedAt}`;
}

/** Parses a session ID. Returns null if it is invalid. */
export function parseSessionName(name: string): SessionId | null {
  const match = NAME.exec(name);
  if (match === null) return null;
  const [index, openedAt] = [Number(match[1]), Number(match[2])];
  return index <= U48_MAX && openedAt <= U48_MAX ? { index, openedAt } : null;
}
