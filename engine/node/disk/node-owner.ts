// A note in a node's folder: which node of which cluster has its log there, and with which nodes that cluster began.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Configuration } from '../../raft/types.ts';
import type { DirectoryMarkers, NodeOwner } from '../../replica/runtime/directory-markers.ts';
import { checkedText, parseChecked } from './checked-json.ts';
import { renameDurably } from './durable-rename.ts';
import { readError } from './read-error.ts';
import { retryWhileBusySync } from './retry-busy.ts';

export type { NodeOwner };

const FILE = 'node.json';

interface StoredOwner extends Partial<Omit<NodeOwner, 'members'>> {
  /** Null if unknown. Absent up to release 0.11.0. */
  members?: Configuration | null;
  /** Up to release 0.11.0, the voters of a cluster that began with one node and has had others. */
  grownTo?: readonly number[];
}

function membersOf({ members, grownTo }: StoredOwner, founders: readonly number[]): Configuration | null {
  if (members !== undefined) return members;
  return founders.length === 1 ? { voters: grownTo ?? founders, votersOutgoing: [], learners: [] } : null;
}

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
    const note = parseChecked(text) as StoredOwner;
    const { clusterId, nodeId = Number.NaN, founders, origin, met, promiseMs = 0, clockAheadMs = 0 } = note;
    const isNote = typeof clusterId === 'string' && Number.isInteger(nodeId) && Array.isArray(founders);
    const members = isNote ? membersOf(note, founders) : null;
    return isNote
      ? {
          clusterId,
          nodeId,
          founders,
          promiseMs,
          ...(origin && { origin, met: met ?? [] }),
          ...(members && { members }),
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
  writeFileSync(`${path}.new`, checkedText({ members: null, ...owner }), { mode: 0o600, flush: true });
  renameDurably(`${path}.new`, path);
}

export function markersOf(folder: string): DirectoryMarkers {
  return {
    readOwner: () => readNodeOwner(folder),
    writeOwner: (owner) => writeNodeOwner(folder, owner),
    fileNames: () => readdirSync(folder),
  };
}
