// The disk of a sandbox node. While `fsync-before-reply` is off, entries go to a simulated page cache in place of the log.
// The cache survives the end of the process but not a power cut. It also holds the entries that `persistence` does not save.
import type { Entry, HardState } from '../../engine/raft/types.ts';
import type { NodeDisk } from '../../engine/replica/runtime/node-disk.ts';
import type { LogStore, LogStoreStatus, Recovered } from '../../engine/storage/types.ts';
import type { SavedParts } from './rules.ts';

/** What one data directory holds in addition to its files. */
export interface PageCache {
  /** The entries that were acknowledged without an fsync. */
  entries: readonly Entry[];
  /** A term or vote that an edited rule has taken back. The files can only advance, so it overrides them. */
  hardState: HardState | null;
  /** Where an edited rule has cut the log. The files lose entries only when others replace them. */
  lastIndex: number;
  /** Loses the entries, as a power cut does. */
  discard(): void;
}

/** `recovered` is the result of `restartState`. */
export function sandboxDisk(
  disk: NodeDisk,
  recovered: Recovered,
  cache: PageCache,
  syncsBeforeReply: () => boolean,
): NodeDisk {
  const { store } = disk;
  const snapshotIndex = disk.snapshots.snapshots[0]?.lastIncludedIndex ?? 0;
  let unsynced = cache.entries.filter(({ index }) => index > snapshotIndex);
  let stored = disk.recovered.hardState;

  const append: LogStore['append'] = (batch, onDurable) => {
    if (batch.hardState !== null) {
      // In Figure 2 the commit index is volatile.
      const state = { ...batch.hardState, commitIndex: 0 };
      cache.hardState = isTakenBack(state, stored) ? state : null;
      if (cache.hardState === null) stored = state;
    }
    const hardState = batch.hardState && stored;
    const entries = overwrite(
      unsynced.filter(({ index }) => index <= cache.lastIndex),
      batch.entries,
    );
    if (batch.entries.length > 0) cache.lastIndex = Number.POSITIVE_INFINITY;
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
    cache.lastIndex = Number.POSITIVE_INFINITY;
    return store.restartAt(point);
  };
  const status = (): LogStoreStatus => {
    const synced = store.status();
    const [first] = unsynced;
    const syncedIndex = Math.min(
      synced.syncedIndex,
      first ? first.index - 1 : Number.POSITIVE_INFINITY,
      cache.lastIndex,
    );
    return {
      ...synced,
      syncedIndex,
      lastIndex: Math.min(unsynced.at(-1)?.index ?? synced.lastIndex, cache.lastIndex),
    };
  };

  return {
    ...disk,
    recovered,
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
    isSyncSkipped: (index) => unsynced.some((entry) => entry.index === index) || disk.isSyncSkipped(index),
    powerCut: (seed) => {
      cache.discard();
      return disk.powerCut(seed);
    },
  };
}

/** Returns the state with which a node starts, given the contents of its files. */
export function restartState(recovered: Recovered, cache: PageCache, saved: SavedParts): Recovered {
  const cached = saved.log ? cache.entries.filter(({ index }) => index > recovered.lastIncludedIndex) : [];
  const { currentTerm, votedFor, commitIndex } = cache.hardState ?? recovered.hardState;
  return {
    ...recovered,
    // A node that has deleted entries must not treat them as lost.
    lastDurableIndexKnown: Math.min(recovered.lastDurableIndexKnown, cache.lastIndex),
    hardState: {
      currentTerm: saved.currentTerm ? currentTerm : 0,
      votedFor: saved.votedFor ? votedFor : 0,
      commitIndex,
    },
    entries: overwrite(recovered.entries, cached).filter(({ index }) => index <= cache.lastIndex),
  };
}

export function isTakenBack(state: HardState, earlier: HardState): boolean {
  if (state.currentTerm !== earlier.currentTerm) return state.currentTerm < earlier.currentTerm;
  return state.votedFor === 0 && earlier.votedFor !== 0;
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
