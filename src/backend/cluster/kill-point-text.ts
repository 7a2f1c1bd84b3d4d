// Describes an armed kill, and the writes that the leaders appended while it was armed.

import { printable } from '../../../engine/protocol/bytes/printable.ts';
import type { KillPoint, SeenWrite, SeenWrites } from '../../../engine/protocol/control/kill-point.ts';
import { shownKey } from '../../shared/console/quoting.ts';

/** Selects the writes of one key, or of the keys with a prefix. With neither, it selects all writes but the app's own. */
export interface WriteSelection {
  key?: string | null | undefined;
  prefix?: string | undefined;
}

export interface KillRequest extends WriteSelection {
  point: KillPoint;
  /** The position of the write among the selected ones. Default: 1. */
  nth?: number | undefined;
}

const MOMENTS: Record<KillPoint, string> = {
  'before-replication': 'before it replicates',
  'after-commit': 'after it commits',
};

function keysText({ key = null, prefix }: WriteSelection): string | null {
  if (key !== null) return shownKey(key);
  return prefix === undefined ? null : `a key that starts with ${shownKey(prefix)}`;
}

function writeText({ nth = 1, ...selection }: KillRequest): string {
  const keys = keysText(selection);
  if (nth > 1) return `write ${nth} of ${keys ?? 'any key'}`;
  return keys === null ? 'your next write' : `the next write of ${keys}`;
}

export function armedText(request: KillRequest): string {
  return `The leader will be killed ${MOMENTS[request.point]} ${writeText(request)}`;
}

/** Contains nothing that another program wrote, so it may be recorded. */
export function disarmedText(request: KillRequest, reason: string, { count }: SeenWrites): string {
  const awaited = `to kill the leader ${MOMENTS[request.point]} ${writeText(request)}`;
  return `The kill never fired, and was disarmed because ${reason}. It waited ${awaited}. Matching writes: ${count}`;
}

/** Lists the selected writes and then the others, each on a line that follows the preceding text. */
export function seenWritesText({ count, listed }: SeenWrites): string {
  const line = ({ nth, text }: SeenWrite): string =>
    `\n  ${nth === null ? '' : `${nth}. `}${printable(text)}`;
  const selected = listed.filter(({ nth }) => nth !== null).map(line);
  const others = listed.filter(({ nth }) => nth === null).map(line);
  if (count > selected.length) selected.push(`\n  and ${count - selected.length} more`);
  return `${selected.join('')}${others.length > 0 ? `\nOther writes include:${others.join('')}` : ''}`;
}
