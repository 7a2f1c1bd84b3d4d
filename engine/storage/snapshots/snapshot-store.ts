// The snapshots on a node's disk, of which the newest two are kept. A new one is written into a temporary file, which gets
// its name when it is complete and synced, so that a failure at any point changes nothing.
import { type FileSystem, FileSystemError, joinPath, readInto, removeIfThere } from '../files/file-system.ts';
import type { RecoveryVerdict } from '../types.ts';
import {
  BLOCK_DATA_BYTES,
  compareNewestFirst,
  isSnapshotName,
  PARTIAL_SUFFIX,
  pointOfName,
  type SnapshotIdentity,
  snapshotName,
  TEMPORARY_SUFFIX,
} from './snapshot-format.ts';
import { type IntakePoint, rewriteValidPrefix, SnapshotIntake } from './snapshot-intake.ts';
import { peekSnapshot, SnapshotCorruptError, SnapshotReader, verifySnapshot } from './snapshot-reader.ts';
import { SnapshotWriter } from './snapshot-writer.ts';

export interface SnapshotOnDisk extends SnapshotIdentity {
  name: string;
  sizeBytes: number;
  dataBytes: number;
}

export interface SnapshotStoreOptions {
  fs: FileSystem;
  /** The same as the log's. The caller has locked it. */
  folder: string;
  /** Number of snapshots that are kept. */
  keptMax?: number | undefined;
  /** Data in one block of a new snapshot. */
  blockBytes?: number | undefined;
}

const KEPT_MAX = 2;
const SET_ASIDE_SUFFIX = '.bad';

/** When the disk fails, promises reject with a FileSystemError, and the snapshots are as before. */
export class SnapshotStore {
  readonly verdicts: RecoveryVerdict[] = [];
  readonly #fs: FileSystem;
  readonly #folder: string;
  readonly #keptMax: number;
  readonly #blockBytes: number;
  /** Newest first. */
  #snapshots: SnapshotOnDisk[] = [];
  #newestCorrupt: { index: number; term: number } | null = null;
  /** How many times each snapshot is held: see `hold`. */
  readonly #holds = new Map<string, number>();
  #partialIndex: number | null = null;
  #writing = false;
  #receiving = false;

  private constructor(options: SnapshotStoreOptions) {
    this.#fs = options.fs;
    this.#folder = options.folder;
    this.#keptMax = options.keptMax ?? KEPT_MAX;
    this.#blockBytes = options.blockBytes ?? BLOCK_DATA_BYTES;
  }

  /** Finds the snapshots in the folder, and checks their headers and trailers. Their data is checked when it is read. */
  static async open(options: SnapshotStoreOptions): Promise<SnapshotStore> {
    const store = new SnapshotStore(options);
    const { fs, folder } = options;
    let changed = false;
    for (const name of await fs.readdir(folder)) {
      if (name.endsWith(TEMPORARY_SUFFIX) && isSnapshotName(name.slice(0, -TEMPORARY_SUFFIX.length))) {
        await fs.unlink(joinPath(folder, name));
        store.#say('leftover', name, 'removed an incomplete snapshot');
        changed = true;
      }
      if (name.endsWith(SET_ASIDE_SUFFIX)) store.#noteCorrupt(name.slice(0, -SET_ASIDE_SUFFIX.length));
      if (name.endsWith(PARTIAL_SUFFIX))
        store.#partialIndex = pointOfName(name.split('.', 2).join('.'))?.index ?? store.#partialIndex;
      if (!isSnapshotName(name)) continue;
      const peeked = await peekSnapshot(fs, joinPath(folder, name));
      if (peeked !== null && snapshotName(peeked.identity) === name) {
        const { identity, sizeBytes, dataBytes } = peeked;
        store.#snapshots.push({ ...identity, name, sizeBytes, dataBytes });
      } else {
        await store.#setAside(name, 'invalid header or trailer');
        changed = true;
      }
    }
    store.#snapshots.sort((left, right) => compareNewestFirst(left.name, right.name));
    if (changed) await fs.syncFolder(folder);
    return store;
  }

  /** Newest first. */
  get snapshots(): readonly SnapshotOnDisk[] {
    return this.#snapshots;
  }

  /** The last entry of the newest damaged snapshot in the folder; null when there is none. */
  get newestCorrupt(): { index: number; term: number } | null {
    return this.#newestCorrupt;
  }

  /**
   * Up to here the log on disk can be compacted: to the oldest snapshot that is kept, in case the newer ones are damaged. 0
   * without snapshots.
   */
  get compactableIndex(): number {
    return this.#snapshots.at(-1)?.lastIncludedIndex ?? 0;
  }

  /** The last index of a snapshot that may be on disk partly received, or null. */
  get partialIndex(): number | null {
    return this.#partialIndex;
  }

  /** Deletes partly received snapshots. No intake may be open. */
  async removePartial(): Promise<void> {
    this.#partialIndex = null;
    for (const name of await this.#fs.readdir(this.#folder)) {
      if (name.endsWith(PARTIAL_SUFFIX)) await removeIfThere(this.#fs, joinPath(this.#folder, name));
    }
  }

  /** Begins to write a new snapshot. Throws while another one is being written. */
  async begin(identity: SnapshotIdentity): Promise<SnapshotWriter> {
    if (this.#writing) throw new Error('one snapshot is written at a time');
    this.#writing = true;
    const name = snapshotName(identity);
    const path = joinPath(this.#folder, `${name}${TEMPORARY_SUFFIX}`);
    try {
      await this.removeOld();
      await removeIfThere(this.#fs, path);
      const handle = await this.#fs.open(path, 'create');
      return new SnapshotWriter({
        fs: this.#fs,
        path,
        handle,
        identity,
        blockBytes: this.#blockBytes,
        publish: (sizeBytes, dataBytes) => this.#publish(path, { ...identity, name, sizeBytes, dataBytes }),
        onEnd: () => {
          this.#writing = false;
        },
      });
    } catch (error) {
      this.#writing = false;
      throw error;
    }
  }

  /** Begins to receive a snapshot, or goes on with an unfinished file of the same one. Removes those of others. */
  async beginIntake(point: IntakePoint): Promise<SnapshotIntake> {
    if (this.#receiving) throw new Error('one snapshot is received at a time');
    this.#receiving = true;
    try {
      const name = snapshotName(point);
      const partName = `${name}.${point.totalBytes}${PARTIAL_SUFFIX}`;
      const path = joinPath(this.#folder, partName);
      const names = await this.#fs.readdir(this.#folder);
      for (const other of names) {
        if (other.endsWith(PARTIAL_SUFFIX) && other !== partName)
          await this.#fs.unlink(joinPath(this.#folder, other));
      }
      this.#partialIndex = point.lastIncludedIndex;
      const resumes = names.includes(partName);
      const offset = resumes ? await rewriteValidPrefix(this.#fs, path, point.totalBytes) : 0;
      const handle = await this.#fs.open(path, resumes ? 'write' : 'create');
      return new SnapshotIntake({
        fs: this.#fs,
        path,
        handle,
        point,
        offset,
        publish: () => this.#publishReceived(path, name),
        onEnd: () => {
          this.#receiving = false;
        },
      });
    } catch (error) {
      this.#receiving = false;
      throw error;
    }
  }

  /** Opens a snapshot. The caller closes the reader. Rejects with SnapshotCorruptError when the header is damaged. */
  read(snapshot: SnapshotOnDisk): Promise<SnapshotReader> {
    return SnapshotReader.open(this.#fs, joinPath(this.#folder, snapshot.name));
  }

  /** Up to `bytesMax` bytes of the file, for InstallSnapshot. */
  async readChunk(
    snapshot: SnapshotOnDisk,
    range: { offset: number; bytesMax: number },
  ): Promise<Uint8Array> {
    const { name, sizeBytes } = snapshot;
    const bytes = new Uint8Array(Math.max(0, Math.min(range.bytesMax, sizeBytes - range.offset)));
    return readInto(this.#fs, joinPath(this.#folder, name), bytes, range.offset);
  }

  /** Keeps a snapshot from being removed, for instance while it is sent. Call the returned function to release it. */
  hold({ name }: SnapshotOnDisk): () => void {
    this.#holds.set(name, (this.#holds.get(name) ?? 0) + 1);
    let held = true;
    return () => {
      if (!held) return;
      held = false;
      this.#holds.set(name, (this.#holds.get(name) ?? 1) - 1);
    };
  }

  /**
   * The newest snapshot that can be read to its end, and is not damaged; null when there is none. Damaged ones are put aside.
   * One that cannot be read stays: its bytes may be sound, and the next start may need it. Both are reported, and so are those
   * that somebody has deleted. [S3]
   */
  async newestSound(onUnusable: (error: Error) => void): Promise<SnapshotOnDisk | null> {
    const unreadable = new Set<SnapshotOnDisk>();
    for (;;) {
      const snapshot = this.#snapshots.find((each) => !unreadable.has(each));
      if (snapshot === undefined) return null;
      try {
        await verifySnapshot(this.#fs, joinPath(this.#folder, snapshot.name));
        // It may have been removed meanwhile, because there are newer ones.
        if (this.#snapshots.includes(snapshot)) return snapshot;
      } catch (error) {
        if (!this.#snapshots.includes(snapshot)) continue;
        if (error instanceof SnapshotCorruptError) await this.reject(snapshot, error.message);
        else if (error instanceof FileSystemError && error.code === 'EIO') unreadable.add(snapshot);
        else if (error instanceof FileSystemError && error.code === 'ENOENT') this.#forget(snapshot.name);
        else throw error;
        onUnusable(error);
      }
    }
  }

  /** Puts a snapshot aside that was found damaged. */
  async reject(snapshot: SnapshotOnDisk, reason: string): Promise<void> {
    this.#forget(snapshot.name);
    await this.#setAside(snapshot.name, reason);
    await this.#fs.syncFolder(this.#folder);
  }

  async #publishReceived(path: string, name: string): Promise<void> {
    const peeked = await peekSnapshot(this.#fs, path);
    if (peeked === null) throw new Error('a snapshot that was just verified has no header');
    const { identity, sizeBytes, dataBytes } = peeked;
    await this.#publish(path, { ...identity, name, sizeBytes, dataBytes });
    this.#partialIndex = null;
  }

  /** Gives a synced file its name, from which on it counts, and makes that durable. */
  async #publish(path: string, snapshot: SnapshotOnDisk): Promise<void> {
    await this.#fs.rename(path, joinPath(this.#folder, snapshot.name));
    await this.#fs.syncFolder(this.#folder);
    const others = this.#snapshots.filter((other) => other.name !== snapshot.name);
    this.#snapshots = [snapshot, ...others].sort((left, right) => compareNewestFirst(left.name, right.name));
    await this.removeOld();
  }

  /** Deletes the snapshots beyond the number that is kept, except those that are held. */
  async removeOld(): Promise<void> {
    const surplus = this.#snapshots
      .slice(this.#keptMax)
      .filter(({ name }) => (this.#holds.get(name) ?? 0) === 0);
    for (const { name } of surplus) {
      await removeIfThere(this.#fs, joinPath(this.#folder, name));
      this.#forget(name);
    }
    if (surplus.length > 0) await this.#fs.syncFolder(this.#folder);
  }

  #forget(name: string): void {
    this.#snapshots = this.#snapshots.filter((other) => other.name !== name);
  }

  async #setAside(name: string, reason: string): Promise<void> {
    await this.#fs.rename(joinPath(this.#folder, name), joinPath(this.#folder, `${name}${SET_ASIDE_SUFFIX}`));
    this.#noteCorrupt(name);
    this.#say('snapshotCorrupt', name, `${name} is corrupt (${reason}) and was set aside`);
  }

  #noteCorrupt(name: string): void {
    const point = pointOfName(name);
    if (point !== null && point.index > (this.#newestCorrupt?.index ?? 0)) this.#newestCorrupt = point;
  }

  #say(kind: RecoveryVerdict['kind'], file: string, message: string): void {
    this.verdicts.push({ kind, file, offsetBytes: 0, lostBytes: 0, message });
  }
}
