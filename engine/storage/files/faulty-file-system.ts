// Wraps a file system to inject faults while it is in use: errors, delays, hangs, short writes, flipped bits, syncs that do
// nothing, and a power cut. It always notes what is not synced yet, which a power cut can take back.

import { type Clock, wait } from '../../platform/clock.ts';
import type { DiskPlace } from '../../protocol/control/disk-page.ts';
import { type DiskFault, type DiskOperation, INJECTED_DETAIL } from '../../protocol/control/faults.ts';
import type { InjectedPlaces, NodeStatus } from '../../protocol/control/node-status.ts';
import {
  BATCH_HEAD_BYTES,
  entriesEndOf,
  isEmptyBatch,
  readBatchHead,
  SEGMENT_HEADER_BYTES,
  trailerBytesOf,
} from '../log/segment-format.ts';
import { FaultInjector, type InjectedFault } from './fault-injector.ts';
import {
  type Done,
  type FileHandle,
  type FileSystem,
  FileSystemError,
  type FolderLock,
  joinBuffers,
  type OpenMode,
  type OpenOptions,
} from './file-system.ts';
import { seededRandom } from './seeded-random.ts';
import type { ByteRange, Random } from './torn-write.ts';
import { type PowerCutReport, UnsyncedWrites } from './unsynced-writes.ts';

export interface FaultyFileSystem extends FileSystem {
  /** Replaces the faults in force. Calls that hang because of a removed fault go on. */
  setFaults(faults: readonly DiskFault[]): void;
  /** The faults in force. One with a `countMax` removes itself. */
  faults(): readonly DiskFault[];
  injectedDamage(): NodeStatus['injectedDamage'];
  injectedPlaces(): InjectedPlaces;
  /** The number of log writes whose fsync succeeded without writing. */
  readonly skippedLogSyncs: number;
  /**
   * From now on no call returns, and a part of what is not synced is lost or torn; `seed` decides which. The process must
   * end right after. A deleted or replaced file returns only if an fsync was skipped before its deletion.
   * A null `seed` discards everything that is not synced.
   */
  powerCut(seed: number | null): Promise<PowerCutReport>;
}

export interface FaultyFileSystemOptions {
  /** `random` decides about faults with a probability, and which bit is flipped. */
  clock: Pick<Clock, 'after' | 'random'>;
  onFaultsChanged?: ((faults: readonly DiskFault[]) => void) | undefined;
}

export function createFaultyFileSystem(
  inner: FileSystem,
  options: FaultyFileSystemOptions,
): FaultyFileSystem {
  return new Faulty(inner, options);
}

/** A power cut waits for running calls, but no longer than this: the real disk may hang. */
const SETTLE_MS_MAX = 1000;

class Faulty implements FaultyFileSystem {
  readonly inner: FileSystem;
  readonly emulation: FileSystem['emulation'];
  readonly random: Random;
  readonly ledger = new UnsyncedWrites();
  hasFlippedBit = false;
  skippedLogSyncs = 0;
  readonly places: InjectedPlaces = {};
  /** The files that were opened for durable writes: the log's segments, oldest first. */
  readonly #logPaths = new Set<string>();
  readonly #injector: FaultInjector;
  readonly #wait: (ms: number) => Promise<void>;
  readonly #locks = new Set<FolderLock>();
  #cut = false;
  #running = 0;
  #settled: (() => void) | null = null;

  constructor(inner: FileSystem, options: FaultyFileSystemOptions) {
    this.inner = inner;
    this.emulation = inner.emulation;
    const { clock } = options;
    this.random = clock.random;
    this.#wait = (ms) => wait(clock, ms);
    this.#injector = new FaultInjector({
      random: clock.random,
      wait: this.#wait,
      onFaultsChanged: options.onFaultsChanged ?? (() => {}),
    });
  }

  get isCut(): boolean {
    return this.#cut;
  }

  get hasFaults(): boolean {
    return this.#injector.faults.length > 0;
  }

  setFaults(faults: readonly DiskFault[]): void {
    this.#injector.setFaults(faults);
  }

  faults(): readonly DiskFault[] {
    return this.#injector.faults;
  }

  injectedDamage(): NodeStatus['injectedDamage'] {
    if (this.hasFlippedBit) return 'bitFlip';
    return this.ledger.hasSkippedSync ? 'unsynced' : undefined;
  }

  injectedPlaces(): InjectedPlaces {
    for (const path of this.ledger.hasSkippedSync ? this.#logPaths : []) {
      const offset = this.ledger.firstSkippedOffset(path);
      if (offset !== null) return { ...this.places, unsynced: placeOf(path, offset) };
    }
    return { ...this.places };
  }

  async powerCut(seed: number | null): Promise<PowerCutReport> {
    this.#cut = true;
    if (this.#running > 0) {
      const settled = new Promise<void>((resolve) => {
        this.#settled = resolve;
      });
      await Promise.race([settled, this.#wait(SETTLE_MS_MAX)]);
    }
    const report = await this.ledger.cut(this.inner, seed === null ? null : seededRandom(seed));
    // The process is as good as dead, so another one may take the folder.
    for (const lock of this.#locks) await lock.release();
    return report;
  }

  /** Injects faults, then runs the real call. Never returns after a power cut. */
  async run<Value>(
    operations: readonly DiskOperation[],
    path: string,
    call: (injected: InjectedFault | null) => Promise<Value>,
    inPlace = false,
  ): Promise<Value> {
    if (this.#cut) return never();
    const injected = this.hasFaults ? await this.#injector.inject(operations, path, inPlace) : null;
    if (this.#cut) return never();
    this.started();
    try {
      if (
        injected !== null &&
        injected.error !== null &&
        !injected.shortWrite &&
        injected.failed !== 'sync'
      ) {
        throw failure(injected, path);
      }
      return await call(injected);
    } finally {
      this.finished();
      if (this.#cut) await never();
    }
  }

  started(): void {
    this.#running++;
  }

  finished(): void {
    this.#running--;
    if (this.#running === 0) this.#settled?.();
  }

  open(path: string, mode: OpenMode, options?: OpenOptions): Promise<FileHandle> {
    return this.run(['open'], path, async () => {
      const handle = await this.inner.open(path, mode, options);
      if (options?.durableWrites) this.#logPaths.add(path);
      if (mode === 'create') this.ledger.created(path);
      const sizeBytes = mode === 'write' ? ((await this.inner.stat(path))?.sizeBytes ?? 0) : 0;
      return new FaultyFileHandle(this, handle, { ...options, sizeBytes });
    });
  }

  rename(from: string, to: string): Promise<void> {
    return this.run(['rename'], to, async () => {
      const replaced = (await this.inner.stat(to)) !== null;
      if (replaced && this.ledger.hasSkippedSync) await this.ledger.remove(this.inner, to);
      await this.inner.rename(from, to);
      this.ledger.renamed(from, to, replaced);
    });
  }

  unlink(path: string): Promise<void> {
    return this.run(['unlink'], path, async () => {
      await this.ledger.remove(this.inner, path);
      this.#logPaths.delete(path);
    });
  }

  readdir(folder: string): Promise<string[]> {
    return this.run(['readdir'], folder, () => this.inner.readdir(folder));
  }

  mkdir(folder: string): Promise<void> {
    return this.run([], folder, () => this.inner.mkdir(folder));
  }

  stat(path: string): Promise<{ sizeBytes: number } | null> {
    return this.run([], path, () => this.inner.stat(path));
  }

  syncFolder(folder: string): Promise<void> {
    return this.run(['syncFolder'], folder, async (injected) => {
      if (injected?.lyingSync === true) return this.ledger.skippedSync(folder);
      await this.inner.syncFolder(folder);
      this.ledger.syncedFolder(folder);
    });
  }

  async lockFolder(folder: string): Promise<FolderLock> {
    const lock = await this.inner.lockFolder(folder);
    this.#locks.add(lock);
    return {
      release: async () => {
        this.#locks.delete(lock);
        await lock.release();
      },
    };
  }
}

class FaultyFileHandle implements FileHandle {
  readonly path: string;
  readonly #layer: Faulty;
  readonly #inner: FileHandle;
  readonly #overZeros: boolean;
  readonly #inPlace: boolean;
  #sizeBytes: number;
  /** Range of the durable write that is running: one at a time per handle. */
  #durable: { start: number; end: number } = { start: 0, end: 0 };
  #done: Done | null = null;

  constructor(layer: Faulty, inner: FileHandle, file: OpenOptions & { sizeBytes: number }) {
    this.path = inner.path;
    this.#layer = layer;
    this.#inner = inner;
    this.#overZeros = file.overZeros === true;
    this.#inPlace = file.inPlace === true;
    this.#sizeBytes = file.sizeBytes;
  }

  read(into: Uint8Array, position: number): Promise<number> {
    return this.#layer.run(['read'], this.path, async (injected) => {
      const length = await this.#inner.read(into, position);
      if (injected?.bitFlip === true) flipBit(into.subarray(0, length), this.#layer.random);
      return length;
    });
  }

  write(bytes: Uint8Array, position: number): Promise<void> {
    const write = (injected: InjectedFault | null) => this.#writePlain(bytes, position, injected);
    return this.#layer.run(['write'], this.path, write, this.#inPlace);
  }

  /** Leaves the content as it is, so a power cut has nothing to undo. Injected faults hit the fsync that follows. */
  rewrite(bytes: Uint8Array, position: number): Promise<void> {
    return this.#layer.run([], this.path, () => this.#inner.rewrite(bytes, position));
  }

  writeDurable(buffers: readonly Uint8Array[], position: number, done: Done): void {
    if (this.#layer.hasFaults || this.#layer.isCut || this.#layer.ledger.hasDependentChanges) {
      this.#writeDurableWithFaults(buffers, position).then(
        () => done(null),
        (error: FileSystemError) => {
          this.#layer.places.failed = placeOf(this.path, position);
          done(error);
        },
      );
      return;
    }
    let end = position;
    for (const buffer of buffers) end += buffer.length;
    this.#durable.start = position;
    this.#durable.end = end;
    this.#done = done;
    this.#layer.started();
    this.#inner.writeDurable(buffers, position, this.#onDurable);
  }

  readonly #onDurable: Done = (error) => {
    const done = this.#done;
    this.#done = null;
    this.#sizeBytes = Math.max(this.#sizeBytes, this.#durable.end);
    if (this.#layer.isCut) {
      // The caller will never hear that this write is durable, so the power cut may undo it.
      if (this.#overZeros) this.#layer.ledger.wrote(this.path, { ...this.#durable }, null);
      this.#layer.finished();
      return;
    }
    this.#layer.finished();
    done?.(error);
  };

  sync(): Promise<void> {
    return this.#layer.run(['sync'], this.path, async (injected) => {
      if (injected !== null && injected.error !== null) throw failure(injected, this.path);
      await this.#sync(injected);
    });
  }

  /** Returns a function that marks the synced ranges as unsynced again, or null if the fsync was skipped. */
  async #sync(injected: InjectedFault | null): Promise<(() => void) | null> {
    const { ledger, inner } = this.#layer;
    if (injected?.lyingSync === true) {
      ledger.skippedSync(this.path);
      return null;
    }
    if (ledger.hasDependentChanges) await ledger.flush(inner);
    const putBack = ledger.takeWritten(this.path);
    try {
      await this.#inner.sync();
      return putBack;
    } catch (error) {
      putBack();
      throw error;
    }
  }

  truncate(sizeBytes: number): Promise<void> {
    return this.#layer.run(['truncate'], this.path, async () => {
      await this.#inner.truncate(sizeBytes);
      this.#sizeBytes = sizeBytes;
    });
  }

  close(): Promise<void> {
    return this.#layer.run([], this.path, () => this.#inner.close());
  }

  /** Before it writes, notes the range and what was there, so that a power cut can undo it. */
  async #writePlain(bytes: Uint8Array, position: number, injected: InjectedFault | null): Promise<void> {
    let taken = bytes;
    if (injected?.bitFlip === true) {
      taken = bytes.slice();
      const { start, end } = flipRangeOf(taken, position);
      const offset = start + flipBit(taken.subarray(start, end), this.#layer.random);
      this.#layer.places.bitFlip = placeOf(this.path, position + offset);
      this.#layer.hasFlippedBit = true;
    }
    if (injected?.shortWrite === true) taken = taken.subarray(0, tornLengthOf(taken, position));
    const before = await this.#readBefore(taken.length, position);
    this.#layer.ledger.wrote(this.path, { start: position, end: position + taken.length }, before);
    await this.#inner.write(taken, position);
    this.#sizeBytes = Math.max(this.#sizeBytes, position + taken.length);
    if (injected !== null && injected.error !== null) throw failure(injected, this.path);
  }

  async #readBefore(length: number, position: number): Promise<Uint8Array | null> {
    if (this.#overZeros || position >= this.#sizeBytes) return null;
    const before = new Uint8Array(length);
    await this.#inner.read(before, position);
    return before;
  }

  /** A plain write, then a sync, each of which can be hit by a fault. */
  #writeDurableWithFaults(buffers: readonly Uint8Array[], position: number): Promise<void> {
    return this.#layer.run(['write', 'sync'], this.path, async (injected) => {
      await this.#writePlain(joinBuffers(buffers), position, injected);
      const putBack = await this.#sync(injected);
      if (putBack === null) this.#layer.skippedLogSyncs += 1;
      else if (this.#layer.isCut) putBack();
    });
  }
}

function failure(injected: InjectedFault, path: string): FileSystemError {
  const { failed, error } = injected;
  return new FileSystemError({ operation: failed, code: error ?? 'EIO', path, detail: INJECTED_DETAIL });
}

function placeOf(path: string, offsetBytes: number): DiskPlace {
  return { file: path.slice(path.lastIndexOf('/') + 1), offsetBytes };
}

/** Returns the entries of a batch with a trailer, because recovery tolerates a bit in its head or trailer, or else all bytes. */
function flipRangeOf(write: Uint8Array, position: number): ByteRange {
  const headAt = position === 0 ? SEGMENT_HEADER_BYTES : 0;
  const head = readBatchHead(write, headAt);
  if (head === null || trailerBytesOf(head) === 0 || isEmptyBatch(head))
    return { start: 0, end: write.length };
  return { start: headAt + BATCH_HEAD_BYTES, end: entriesEndOf(head, headAt) };
}

/** Returns half of the write without its trailer. Half of an empty batch would be a whole head, which is not torn. */
function tornLengthOf(write: Uint8Array, position: number): number {
  const head = readBatchHead(write, position === 0 ? SEGMENT_HEADER_BYTES : 0);
  return Math.floor((write.length - (head === null ? 0 : trailerBytesOf(head))) / 2);
}

/** Returns the offset of the changed byte. */
function flipBit(bytes: Uint8Array, random: Random): number {
  if (bytes.length === 0) return 0;
  const bit = Math.floor(random() * bytes.length * 8);
  const at = bit >> 3;
  bytes[at] = (bytes[at] as number) ^ (1 << (bit & 7));
  return at;
}

function never(): Promise<never> {
  return new Promise(() => {});
}
