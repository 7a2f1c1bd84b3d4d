// A note in a node's folder: which node of which cluster has its log there, and with which nodes that cluster began.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DirectoryMarkers, NodeOwner } from '../../replica/runtime/directory-markers.ts';
import { checkedText, parseChecked } from './checked-json.ts';
import { renameDurably } from './durable-rename.ts';
import { readError } from './read-error.ts';
import { retryWhileBusySync } from './retry-busy.ts';

export type { NodeOwner };

const FILE = 'node.json';

/** Returns null if the file is missing or corrupt. Throws if it cannot be read, so that an intact file is not replaced. */
export function readNodeOwner(folder: string): NodeOwner | null {
  let text: string;
  try {
    text = retryWhileBusySync(() => readFileSync(join(folder, FILE), 'utf8'));
  } catch (cause) {
    const error = readError(join(folder, FILE), cause);
    if (error === null) return null;
    throw error;
  }
  try {
    const note = parseChecked(text) as Partial<NodeOwner>;
    const {
      clusterId,
      nodeId = Number.NaN,
      founders,
      grownTo,
      origin,
      met,
      promiseMs = 0,
      clockAheadMs = 0,
    } = note;
    const isNote = typeof clusterId === 'string' && Number.isInteger(nodeId) && Array.isArray(founders);
    return isNote
      ? {
          clusterId,
          nodeId,
          founders,
          promiseMs,
          ...(origin && { origin, met: met ?? [] }),
          ...(grownTo && { grownTo }),
          ...(clockAheadMs > 0 && { clockAheadMs }),
        }
      : null;
  } catch {
    return null;
  }
}

/** Replaces the file atomically. The new content is durable when this returns. [R6] */
export function writeNodeOwner(folder: string, owner: NodeOwner): void {
  const path = join(folder, FILE);
  writeFileSync(`${path}.new`, checkedText(owner), { mode: 0o600, flush: true });
  renameDurably(`${path}.new`, path);
}

export function markersOf(folder: string): DirectoryMarkers {
  return {
    readOwner: () => readNodeOwner(folder),
    writeOwner: (owner) => writeNodeOwner(folder, owner),
    fileNames: () => readdirSync(folder),
  };
}
