// The disk of a sandbox node. While `fsync-before-reply` is off, entries go to a file that is never synced, in place of
// the log. Like the page cache, that file survives the end of the process but not a power cut. Terms and votes are
// always synced.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeDisk, NodeDiskOptions } from '../node/disk/node-disk.ts';
import { renameWithRetry } from '../node/disk/retry-busy.ts';
import type { Entry } from '../raft/types.ts';
import type { LogBatch, LogStore, LogStoreStatus } from '../replica/storage/types.ts';
import { enterSandbox, isRuleOn } from './switches.ts';

const UNSYNCED_FILE = 'unsynced.json';

export async function openSandboxDisk(
  open: (options: NodeDiskOptions) => Promise<NodeDisk>,
  options: NodeDiskOptions,
): Promise<NodeDisk> {
  enterSandbox(options.folder);
  const disk = await open(options);
  const { store, recovered } = disk;
  const path = join(options.folder, UNSYNCED_FILE);
  let unsynced = readEntries(path);

  const append: LogStore['append'] = (batch, onDurable) => {
    const hardState = withoutCommitIndex(batch);
    const entries = overwrite(unsynced, batch.entries);
    if (!isRuleOn('fsync-before-reply')) {
      unsynced = entries;
      writeEntries(path, unsynced);
      store.append({ hardState, entries: [] }, onDurable);
      return;
    }
    // An fsync also covers the earlier writes.
    const hadUnsynced = unsynced.length > 0;
    unsynced = [];
    store.append({ hardState, entries }, () => {
      if (hadUnsynced) writeEntries(path, unsynced);
      onDurable();
    });
  };
  const status = (): LogStoreStatus => {
    const synced = store.status();
    const [first] = unsynced;
    if (first === undefined) return synced;
    const syncedIndex = Math.min(synced.syncedIndex, first.index - 1);
    return { ...synced, syncedIndex, lastIndex: first.index + unsynced.length - 1 };
  };

  return {
    ...disk,
    recovered: { ...recovered, entries: overwrite(recovered.entries, unsynced) },
    store: {
      append,
      status,
      noteCommitted: () => {},
      compact: (index) => store.compact(index),
      restartAt: (point) => store.restartAt(point),
      markRefetched: () => store.markRefetched(),
      health: () => store.health(),
      close: () => store.close(),
    },
    powerCut: (seed) => {
      rmSync(path, { force: true });
      return disk.powerCut(seed);
    },
  };
}

/** In Figure 2 the commit index is volatile. */
function withoutCommitIndex({ hardState }: LogBatch): LogBatch['hardState'] {
  return hardState === null ? null : { ...hardState, commitIndex: 0 };
}

/** `newer` replaces everything from its first index on. */
function overwrite(older: readonly Entry[], newer: readonly Entry[]): Entry[] {
  const from = newer[0]?.index ?? Number.POSITIVE_INFINITY;
  return [...older.filter(({ index }) => index < from), ...newer];
}

function readEntries(path: string): Entry[] {
  if (!existsSync(path)) return [];
  const saved: (Omit<Entry, 'data'> & { data: string })[] = JSON.parse(readFileSync(path, 'utf8'));
  return saved.map((entry) => ({ ...entry, data: new Uint8Array(Buffer.from(entry.data, 'base64')) }));
}

function writeEntries(path: string, entries: readonly Entry[]): void {
  const saved = entries.map(({ index, term, kind, data }) => {
    return { index, term, kind, data: Buffer.from(data).toString('base64') };
  });
  writeFileSync(`${path}.new`, JSON.stringify(saved), { mode: 0o600 });
  renameWithRetry(`${path}.new`, path);
}
