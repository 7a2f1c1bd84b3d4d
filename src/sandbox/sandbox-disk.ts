// The disk of a sandbox node. While `fsync-before-reply` is off, entries go to a simulated page cache in place of the log.
// The cache survives the end of the process but not a power cut. Terms and votes are always synced.
import type { Entry } from '../../engine/raft/types.ts';
import type { NodeDisk } from '../../engine/replica/runtime/node-disk.ts';
import type { LogBatch, LogStore, LogStoreStatus, Recovered } from '../../engine/storage/types.ts';

/** The entries of one data directory that were acknowledged without an fsync. */
export interface PageCache {
  entries: readonly Entry[];
  /** Loses the entries, as a power cut does. */
  discard(): void;
}

export function sandboxDisk(disk: NodeDisk, cache: PageCache, syncsBeforeReply: () => boolean): NodeDisk {
  const { store, recovered } = disk;
  const snapshotIndex = disk.snapshots.snapshots[0]?.lastIncludedIndex ?? 0;
  let unsynced = cache.entries.filter(({ index }) => index > snapshotIndex);

  const append: LogStore['append'] = (batch, onDurable) => {
    const hardState = withoutCommitIndex(batch);
    const entries = overwrite(unsynced, batch.entries);
    if (!syncsBeforeReply()) {
      unsynced = entries;
      cache.entries = unsynced.map(copyOf);
      store.append({ hardState, entries: [] }, onDurable);
      return;
    }
    sync({ hardState, entries }, onDurable);
  };
  /** `batch` must include the unsynced entries, because an fsync also covers the earlier writes. */
  const sync: LogStore['append'] = (batch, onDurable) => {
    const hadUnsynced = unsynced.length > 0;
    unsynced = [];
    store.append(batch, () => {
      if (hadUnsynced) cache.entries = unsynced.map(copyOf);
      onDurable();
    });
  };
  /** The log on disk must reach the snapshot, so compaction syncs the cache. */
  const compact: LogStore['compact'] = async (index) => {
    const batch = { hardState: null, entries: unsynced };
    if (unsynced.length > 0) await new Promise<void>((resolve) => sync(batch, resolve));
    return store.compact(index);
  };
  const restartAt: LogStore['restartAt'] = (point) => {
    unsynced = [];
    cache.entries = [];
    return store.restartAt(point);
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
    recovered: withCachedEntries(recovered, cache),
    store: {
      append,
      status,
      noteCommitted: () => {},
      compact,
      restartAt,
      markRefetched: () => store.markRefetched(),
      health: () => store.health(),
      close: () => store.close(),
    },
    injectedPlaces: () => {
      const first = unsynced[0]?.index;
      const cached = first !== undefined && { first, last: first + unsynced.length - 1 };
      return { ...disk.injectedPlaces(), ...(cached && { cached }) };
    },
    powerCut: (seed) => {
      cache.discard();
      return disk.powerCut(seed);
    },
  };
}

/** Adds the cached entries to those recovered from the files. */
export function withCachedEntries(recovered: Recovered, cache: PageCache): Recovered {
  const cached = cache.entries.filter(({ index }) => index > recovered.lastIncludedIndex);
  return { ...recovered, entries: overwrite(recovered.entries, cached) };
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

/** The cache must not refer to the buffers of a process. */
function copyOf({ index, term, kind, data }: Entry): Entry {
  return { index, term, kind, data: data.slice() };
}
