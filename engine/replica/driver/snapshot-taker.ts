// Takes snapshots while the node works: writes an unchanging view of the state, a little at a time, and then removes the
// entries that the snapshot covers from the log. If it fails, everything stays as it was. [S1] [S9]

import type { Raft } from '../../raft/raft.ts';
import type { Keyspace } from '../kv/keyspace.ts';
import { dumpKeyspace } from '../kv/keyspace-dump.ts';
import type { KeyspaceView } from '../kv/keyspace-state.ts';
import { type Clock, wait } from '../platform/clock.ts';
import type { SnapshotStore } from '../storage/snapshots/snapshot-store.ts';
import type { SnapshotWriter } from '../storage/snapshots/snapshot-writer.ts';
import type { LogStore } from '../storage/types.ts';

export interface SnapshotTakerOptions {
  clock: Clock;
  raft: Raft;
  store: LogStore;
  snapshots: SnapshotStore;
  keyspace: Pick<Keyspace, 'view' | 'workBytes' | 'status'>;
  /** Of the cluster, to be noted in each snapshot. */
  origin?: { readonly value: number } | undefined;
  /** A snapshot is due when the log has grown by so many bytes since the last one. 0: only on demand. */
  logBytes: number;
  /** Beyond `logBytes`, the log may grow by the size of the newest snapshot, up to this many bytes. */
  logBytesMax: number;
  /** So many bytes of entries stay in memory, so that a follower that is a little behind needs no snapshot. */
  trailingBytes: number;
  /** Size of the parts in which the state is written. */
  stateBlockBytes?: number | undefined;
  onTaken: (taken: { index: number; sizeBytes: number; elapsedMs: number }) => void;
  onFailed: (error: unknown) => void;
}

/** Work on a snapshot pauses after so long. Clients wait meanwhile, and a write waits for several nodes. */
const SLICE_MS_MAX = 1;
/** The log stays in memory until the snapshot is done. When it has grown by so much meanwhile, the snapshot goes before clients. */
const OUTRUN_BYTES = 32 * 1024 * 1024;
const HURRIED_SLICE_MS_MAX = 20;
/** So many times `trailingBytes` stay for a follower that is catching up. */
const CATCHING_UP_FACTOR = 8;
/** Length of the pause. Nodes often take their snapshots at the same time, so it is longer than the work. */
const PAUSE_MS = 5;
/** A start applies all entries behind the snapshot again, and so much of their work takes it a second or two. */
const WORK_BYTES_MAX = 1024 ** 3;

export class SnapshotTaker {
  readonly #options: SnapshotTakerOptions;
  #running: Promise<unknown> | null = null;
  #closed = false;
  /** Size of the log in memory after the last snapshot. */
  #bytesAtLast = 0;
  #workAtLast = 0;
  #writtenBytes = 0;

  constructor(options: SnapshotTakerOptions) {
    this.#options = options;
  }

  /** Bytes of the snapshot that is being written; null when none is. */
  get writtenBytes(): number | null {
    return this.#running === null ? null : this.#writtenBytes;
  }

  /** Takes a snapshot when one is due. Called many times a second. */
  watch(): void {
    const { logBytes, raft, keyspace } = this.#options;
    if (logBytes === 0 || this.#running !== null || this.#closed) return;
    const workBytes = keyspace.workBytes - this.#workAtLast;
    // Unless the snapshot would be more work than it saves.
    const isCostly = workBytes >= WORK_BYTES_MAX && workBytes >= keyspace.status().bytes;
    if (isCostly || this.#isDue(raft.logBytes - this.#bytesAtLast)) void this.take();
  }

  /** Rewriting a large data set for a smaller amount of log would multiply the cost of each write. [S10] */
  #isDue(grownBytes: number): boolean {
    const { logBytes, logBytesMax, snapshots } = this.#options;
    if (grownBytes < logBytes) return false;
    return grownBytes >= Math.min(logBytesMax, snapshots.snapshots[0]?.sizeBytes ?? 0);
  }

  /**
   * Resolves to null when the snapshot is durable and the log compacted, and after `onFailed` to its error. While one is being
   * taken, returns the promise of that one. `isAnew`: also when the newest one has the present state.
   */
  take({ isAnew } = { isAnew: false }): Promise<unknown> {
    this.#running ??= this.#take(isAnew).finally(() => {
      this.#running = null;
    });
    return this.#running;
  }

  /** Gives up the snapshot that is being written. Resolves when nothing is written any more. */
  async close(): Promise<void> {
    this.#closed = true;
    await this.#running;
  }

  async #take(isAnew: boolean): Promise<unknown> {
    const { clock, raft, snapshots, onTaken, onFailed } = this.#options;
    const startedAt = clock.now();
    const point = raft.appliedPoint();
    this.#workAtLast = this.#options.keyspace.workBytes;
    if (point.index === 0 || (!isAnew && snapshots.snapshots[0]?.lastIncludedIndex === point.index))
      return null;
    this.#writtenBytes = 0;
    const view = { ...this.#options.keyspace.view(), origin: this.#options.origin?.value ?? 0 };
    try {
      const { index: lastIncludedIndex, term: lastIncludedTerm, configuration } = point;
      const writer = await snapshots.begin({ lastIncludedIndex, lastIncludedTerm, configuration });
      try {
        await this.#write(view, writer);
        view.records.release();
        await writer.finish();
      } catch (error) {
        await writer.abort();
        throw error;
      }
      await this.#compactLog();
      const sizeBytes = snapshots.snapshots[0]?.sizeBytes ?? 0;
      onTaken({ index: lastIncludedIndex, sizeBytes, elapsedMs: clock.now() - startedAt });
      return null;
    } catch (error) {
      if (!this.#closed) onFailed(error);
      return error;
    } finally {
      view.records.release();
      this.#bytesAtLast = raft.logBytes;
    }
  }

  async #write(view: KeyspaceView, writer: SnapshotWriter): Promise<void> {
    const { clock, raft, logBytes, stateBlockBytes } = this.#options;
    const logBytesBefore = raft.logBytes;
    let sliceStartedAt = clock.now();
    for (const block of dumpKeyspace(view, stateBlockBytes)) {
      if (this.#closed) throw new Error('the node is stopping');
      this.#writtenBytes += block.length;
      const isOutrun = raft.logBytes - logBytesBefore >= OUTRUN_BYTES;
      if (isOutrun) writer.hurry();
      await writer.write(block);
      if (clock.now() - sliceStartedAt < (isOutrun ? HURRIED_SLICE_MS_MAX : SLICE_MS_MAX)) continue;
      // No pause when the log grows faster than the snapshot is written, or it would fill the memory.
      await wait(clock, raft.logBytes < logBytesBefore + logBytes ? PAUSE_MS : 0);
      sliceStartedAt = clock.now();
    }
  }

  /**
   * In memory, the log keeps what follows on the newest snapshot, and `trailingBytes` before that; or some times as much, when
   * a follower needs it. Without that, one that has just got a snapshot would need the next one, for as long as there are
   * many writes. On disk the log keeps what follows on the oldest snapshot, in case the newer one is damaged. [S1] [S10]
   */
  async #compactLog(): Promise<void> {
    const { raft, store, snapshots, trailingBytes } = this.#options;
    const newestIndex = snapshots.snapshots[0]?.lastIncludedIndex ?? 0;
    const index = Math.min(newestIndex, raft.indexBeforeNewest(trailingBytes));
    const indexMin = raft.indexBeforeNewest(CATCHING_UP_FACTOR * trailingBytes);
    raft.compact(Math.min(index, Math.max(indexMin, raft.matchedByAll)));
    if (snapshots.compactableIndex > 0) await store.compact(snapshots.compactableIndex);
  }
}
