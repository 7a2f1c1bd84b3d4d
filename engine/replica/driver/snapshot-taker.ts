// Takes snapshots while the node works: writes an unchanging view of the state, a little at a time, and then removes the
// entries that the snapshot covers from the log. If it fails, everything stays as it was. [S1] [S9]

import type { Keyspace } from '../../kv/keyspace.ts';
import { dumpKeyspace } from '../../kv/keyspace-dump.ts';
import type { KeyspaceView } from '../../kv/keyspace-state.ts';
import { type Clock, wait } from '../../platform/clock.ts';
import type { CompactionStatus } from '../../protocol/control/node-status.ts';
import type { Raft } from '../../raft/raft.ts';
import type { SnapshotStore } from '../../storage/snapshots/snapshot-store.ts';
import type { SnapshotWriter } from '../../storage/snapshots/snapshot-writer.ts';
import type { LogStore } from '../../storage/types.ts';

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
  /** Whether a snapshot from the leader is about to replace the state, which makes an automatic one useless. */
  isSuperseded?: () => boolean;
  onTaken: (taken: { index: number; sizeBytes: number; elapsedMs: number }) => void;
  onFailed: (error: unknown) => void;
}

/** Work on a snapshot pauses after so long. Clients wait meanwhile, and a write waits for several nodes. */
const SLICE_MS_MAX = 1;
/** The log stays in memory until the snapshot is done. When it has grown by so much meanwhile, the snapshot goes before clients. */
const OUTRUN_BYTES = 32 * 1024 * 1024;
const HURRIED_SLICE_MS_MAX = 20;
/** A follower that is catching up keeps up to this multiple of `trailingBytes` in memory, plus one snapshot interval. */
const CATCHING_UP_FACTOR = 8;
/** Length of the pause. Nodes often take their snapshots at the same time, so it is longer than the work. */
const PAUSE_MS = 5;
/** A start applies all entries behind the snapshot again, and so much of their work takes it a second or two. */
const WORK_BYTES_MAX = 1024 ** 3;
/** The delay before a failed snapshot is retried. It doubles with each consecutive failure. */
const RETRY_MS_MIN = 1000;
const RETRY_MS_MAX = 8000;

/** Aborts a snapshot without counting as a failure. */
class SupersededError extends Error {}

export class SnapshotTaker {
  readonly #options: SnapshotTakerOptions;
  #running: Promise<unknown> | null = null;
  #closed = false;
  /** The size of the entries in memory that the newest snapshot covers. */
  #coveredBytes = 0;
  /** The last index of the log when a snapshot became due, or null if none is due. */
  #dueIndex: number | null = null;
  /** Whether a caller of `take` waits for the running snapshot. */
  #isRequested = false;
  #retryAt = Number.NEGATIVE_INFINITY;
  #retryMs = RETRY_MS_MIN;
  #workAtLast = 0;
  #writtenBytes = 0;

  constructor(options: SnapshotTakerOptions) {
    this.#options = options;
  }

  /** Bytes of the snapshot that is being written; null when none is. */
  get writtenBytes(): number | null {
    return this.#running === null ? null : this.#writtenBytes;
  }

  get status(): Pick<CompactionStatus, 'coveredBytes' | 'intervalBytes'> {
    return { coveredBytes: this.#coveredBytes, intervalBytes: this.#intervalBytes };
  }

  /** Takes a snapshot when one is due. Called many times a second. */
  watch(): void {
    const { clock, logBytes, raft, keyspace, isSuperseded } = this.#options;
    if (logBytes === 0 || this.#running !== null || this.#closed) return;
    if (clock.now() < this.#retryAt || isSuperseded?.()) return;
    const workBytes = keyspace.workBytes - this.#workAtLast;
    // Unless the snapshot would be more work than it saves.
    const isCostly = workBytes >= WORK_BYTES_MAX && workBytes >= keyspace.status().bytes;
    if (isCostly || this.#isDue(raft.logBytes - this.#coveredBytes)) void this.#start(false);
  }

  /** Restarts the count of log growth, because a snapshot from the leader has replaced the log. */
  logReplaced(): void {
    this.#coveredBytes = 0;
    this.#dueIndex = null;
    this.#workAtLast = this.#options.keyspace.workBytes;
  }

  /** Waits until the entries that made the snapshot due are applied. During a replay, it would cover few of them. */
  #isDue(grownBytes: number): boolean {
    const { raft, logBytes } = this.#options;
    if (grownBytes < logBytes || grownBytes < this.#intervalBytes) return false;
    this.#dueIndex = Math.min(this.#dueIndex ?? Number.POSITIVE_INFINITY, raft.log.lastIndex);
    return raft.log.lastApplied >= this.#dueIndex;
  }

  /** The log growth between snapshots. Rewriting a large data set for less would multiply the cost of each write. [S10] */
  get #intervalBytes(): number {
    const { logBytes, logBytesMax, snapshots } = this.#options;
    if (logBytes === 0) return 0;
    return Math.max(logBytes, Math.min(logBytesMax, snapshots.snapshots[0]?.sizeBytes ?? 0));
  }

  /**
   * Resolves to null when the snapshot is durable and the log compacted, and after `onFailed` to its error. While one is being
   * taken, returns the promise of that one. `isAnew`: also when the newest one has the present state.
   */
  take({ isAnew } = { isAnew: false }): Promise<unknown> {
    this.#isRequested = true;
    return this.#start(isAnew);
  }

  /**
   * Like `take`, but the log in memory then keeps no entry that the snapshot covers, as in Figure 12 of the Raft paper.
   * The files keep the same entries as after any other snapshot. [S1]
   */
  async takeAndCompact(): Promise<unknown> {
    // A snapshot that is in progress may lack entries that were applied before this call.
    await this.#running;
    const error = await this.take();
    if (error !== null) return error;
    // Otherwise a follower whose entries are merely deferred would need the snapshot. [L13]
    this.#options.raft.stopPacing();
    // A snapshot from the leader is on disk before it replaces the log.
    this.#compactMemory(Math.min(this.#newestIndex, this.#options.raft.log.lastApplied));
    return null;
  }

  #start(isAnew: boolean): Promise<unknown> {
    this.#running ??= this.#take(isAnew).finally(() => {
      this.#running = null;
      this.#isRequested = false;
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
    const { workBytes } = this.#options.keyspace;
    if (point.index === 0 || (!isAnew && snapshots.snapshots[0]?.lastIncludedIndex === point.index)) {
      this.#workAtLast = workBytes;
      return null;
    }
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
      this.#workAtLast = workBytes;
      this.#dueIndex = null;
      this.#retryMs = RETRY_MS_MIN;
      await this.#compactLog();
      const sizeBytes = snapshots.snapshots[0]?.sizeBytes ?? 0;
      onTaken({ index: lastIncludedIndex, sizeBytes, elapsedMs: clock.now() - startedAt });
      return null;
    } catch (error) {
      if (this.#closed || error instanceof SupersededError) return error;
      this.#retryAt = clock.now() + this.#retryMs;
      this.#retryMs = Math.min(RETRY_MS_MAX, 2 * this.#retryMs);
      onFailed(error);
      return error;
    } finally {
      view.records.release();
    }
  }

  async #write(view: KeyspaceView, writer: SnapshotWriter): Promise<void> {
    const { clock, raft, logBytes, stateBlockBytes, isSuperseded } = this.#options;
    const logBytesBefore = raft.logBytes;
    let sliceStartedAt = clock.now();
    for (const block of dumpKeyspace(view, stateBlockBytes)) {
      if (this.#closed) throw new Error('the node is stopping');
      if (!this.#isRequested && isSuperseded?.())
        throw new SupersededError('a snapshot from the leader is arriving');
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
   * In memory, the log keeps what follows on the newest snapshot, and `trailingBytes` before that. A follower that is
   * catching up keeps more, including a whole interval: the snapshot that it receives may be the previous one, and without
   * the entries since then it would need snapshot after snapshot for as long as writes continue.
   * On disk the log keeps what follows on the oldest snapshot, in case the newer one is damaged. [S1] [S10]
   */
  async #compactLog(): Promise<void> {
    const { raft, store, snapshots, trailingBytes } = this.#options;
    const index = Math.min(this.#newestIndex, raft.indexBeforeNewest(trailingBytes));
    const indexMin = raft.indexBeforeNewest(CATCHING_UP_FACTOR * trailingBytes + this.#intervalBytes);
    this.#compactMemory(Math.min(index, Math.max(indexMin, raft.matchedByAll)));
    if (snapshots.compactableIndex > 0) await store.compact(snapshots.compactableIndex);
  }

  #compactMemory(index: number): void {
    const { raft } = this.#options;
    raft.compact(index);
    this.#coveredBytes = raft.logBytes - raft.log.bytesAfter(this.#newestIndex);
  }

  get #newestIndex(): number {
    return this.#options.snapshots.snapshots[0]?.lastIncludedIndex ?? 0;
  }
}
