// A simulated disk, and the file system of a process on it. The files are in memory. Each call takes a random time, so that
// calls may overtake each other, and fails or hangs when the disk does.

import type { Random } from '../../../engine/platform/random.ts';
import type { Configuration } from '../../../engine/raft/types.ts';
import type { MembersStorage } from '../../../engine/replica/driver/members-record.ts';
import {
  type Done,
  type FileHandle,
  type FileSystem,
  FileSystemError,
  type FileSystemOperation,
  type FolderLock,
  joinBuffers,
  type OpenMode,
} from '../../../engine/storage/files/file-system.ts';
import { createMemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import type { SimulatedProcess } from '../../../src/sandbox/memory/process.ts';
import type { World } from '../../../src/sandbox/memory/world.ts';
import { FileHoles } from './file-holes.ts';
import type { StorageCondition } from './storage-coverage.ts';

/** Stays when a process ends. */
export class SimulatedDisk {
  files = createMemoryFileSystem();
  /** Syncs take this many times as long. */
  slowness = 1;
  /** The holes of each file, by path. They outlast the process. */
  readonly holes = new Map<string, FileHoles>();
  /** No file can be created, and no write can extend a file or fill a hole. */
  isFull = false;
  /** Writes and syncs return no earlier. */
  hungUntil = 0;
  /** The next write or sync fails. */
  isFailing = false;
  /** The record that a real node keeps in node.json. [M11] */
  members: Configuration | null = null;
  readonly membersStorage: MembersStorage = {
    read: () => this.members,
    write: (configuration) => {
      this.members = configuration;
    },
  };

  get fileNames(): string[] {
    return this.files.paths().map((path) => path.slice(path.lastIndexOf('/') + 1));
  }
}

export interface FilesOptions {
  world: World;
  process: SimulatedProcess;
  disk: SimulatedDisk;
  random: Random;
  /** Time that a sync takes when nothing is wrong. */
  syncTime: readonly [min: number, max: number];
  count: (condition: StorageCondition) => void;
  /** Called when the file of a snapshot has been created. */
  onSnapshotBegun: () => void;
}

const CALL_TIME_MAX = 3;
const SYNCING: ReadonlySet<FileSystemOperation> = new Set(['sync', 'syncFolder']);

export class SimulatedFiles implements FileSystem {
  readonly #options: FilesOptions;
  /** The files of this process. The next process gets a copy. */
  readonly #files: SimulatedDisk['files'];

  constructor(options: FilesOptions) {
    this.#options = options;
    this.#files = options.disk.files;
  }

  /** Runs the call after a random time. Resolves or rejects as the call does. */
  call<Value>(operation: FileSystemOperation, path: string, run: () => Promise<Value>): Promise<Value> {
    return new Promise((resolve, reject) => {
      this.begin(operation, path, (error) => {
        this.#options.world.promiseResolves();
        if (error === null) run().then(resolve, reject);
        else reject(error);
      });
    });
  }

  begin(operation: FileSystemOperation, path: string, run: (error: FileSystemError | null) => void): void {
    const { process, disk, random, syncTime } = this.#options;
    const time = SYNCING.has(operation)
      ? Math.ceil(random.within(syncTime) * disk.slowness)
      : 1 + random.below(CALL_TIME_MAX);
    process.later(time, 'disk', () => this.#run(operation, path, run));
  }

  #run(operation: FileSystemOperation, path: string, run: (error: FileSystemError | null) => void): void {
    const { world, process, disk } = this.#options;
    const isWriting = operation === 'write' || SYNCING.has(operation);
    const hungFor = isWriting ? disk.hungUntil - world.now() : 0;
    if (hungFor > 0) {
      process.later(hungFor, 'disk', () => this.#run(operation, path, run));
      return;
    }
    const fails = isWriting && disk.isFailing;
    if (fails) disk.isFailing = false;
    run(fails ? new FileSystemError({ operation, code: 'EIO', path, detail: 'simulated' }) : null);
  }

  count(condition: StorageCondition): void {
    this.#options.count(condition);
  }

  noRoom(operation: FileSystemOperation, path: string): FileSystemError | null {
    if (!this.#options.disk.isFull) return null;
    return new FileSystemError({ operation, code: 'ENOSPC', path, detail: 'simulated' });
  }

  open(path: string, mode: OpenMode): Promise<FileHandle> {
    return this.call('open', path, async () => {
      const full = mode === 'create' ? this.noRoom('open', path) : null;
      if (full !== null) throw full;
      const sizeBytes = (await this.#files.stat(path))?.sizeBytes ?? 0;
      const inner = await this.#files.open(path, mode);
      const { disk, onSnapshotBegun } = this.#options;
      const holes = (mode === 'create' ? undefined : disk.holes.get(path)) ?? new FileHoles();
      disk.holes.set(path, holes);
      if (mode === 'create' && isSnapshotPath(path)) onSnapshotBegun();
      return new SimulatedFile(this, inner, sizeBytes, holes);
    });
  }

  rename(from: string, to: string): Promise<void> {
    return this.call('rename', to, () => {
      const { holes } = this.#options.disk;
      holes.set(to, holes.get(from) ?? new FileHoles());
      return this.#files.rename(from, to);
    });
  }

  unlink(path: string): Promise<void> {
    return this.call('unlink', path, () => this.#files.unlink(path));
  }

  readdir(folder: string): Promise<string[]> {
    return this.call('readdir', folder, () => this.#files.readdir(folder));
  }

  mkdir(folder: string): Promise<void> {
    return this.call('mkdir', folder, () => this.#files.mkdir(folder));
  }

  stat(path: string): Promise<{ sizeBytes: number } | null> {
    return this.call('stat', path, () => this.#files.stat(path));
  }

  syncFolder(folder: string): Promise<void> {
    return this.call('syncFolder', folder, () => this.#files.syncFolder(folder));
  }

  lockFolder(folder: string): Promise<FolderLock> {
    return this.call('lock', folder, () => this.#files.lockFolder(folder));
  }
}

function isSnapshotPath(path: string): boolean {
  return path.includes('.snap');
}

class SimulatedFile implements FileHandle {
  readonly path: string;
  readonly #files: SimulatedFiles;
  readonly #inner: FileHandle;
  readonly #holes: FileHoles;
  #sizeBytes: number;

  constructor(files: SimulatedFiles, inner: FileHandle, sizeBytes: number, holes: FileHoles) {
    this.#holes = holes;
    this.path = inner.path;
    this.#files = files;
    this.#inner = inner;
    this.#sizeBytes = sizeBytes;
  }

  /** Allocates the space for a write. On a full disk, writes only the bytes before the first hole and returns the error. */
  #allocate(buffers: readonly Uint8Array[], position: number): FileSystemError | null {
    const end = buffers.reduce((sum, buffer) => sum + buffer.length, position);
    const hole = this.#holes.firstIn(position, end);
    const full = hole !== null || end > this.#sizeBytes ? this.#files.noRoom('write', this.path) : null;
    if (full === null) {
      this.#holes.allocate(position, end);
      this.#sizeBytes = Math.max(this.#sizeBytes, end);
    } else if (hole !== null) {
      this.#files.count('full disk: sparse segment');
      if (hole > position)
        void this.#inner.write(joinBuffers(buffers).subarray(0, hole - position), position);
    } else if (isSnapshotPath(this.path)) {
      this.#files.count('full disk: snapshot');
    }
    return full;
  }

  read(into: Uint8Array, position: number): Promise<number> {
    return this.#files.call('read', this.path, () => this.#inner.read(into, position));
  }

  write(bytes: Uint8Array, position: number): Promise<void> {
    return this.#files.call('write', this.path, async () => {
      const full = this.#allocate([bytes], position);
      if (full !== null) throw full;
      await this.#inner.write(bytes, position);
    });
  }

  /** Takes no time of its own: the fsync that follows accounts for it. */
  rewrite(bytes: Uint8Array, position: number): Promise<void> {
    return this.#inner.rewrite(bytes, position);
  }

  /** Writes, and syncs a moment later. A power cut between the two tears the write. */
  writeDurable(buffers: readonly Uint8Array[], position: number, done: Done): void {
    this.#files.begin('write', this.path, (error) => {
      const failure = error ?? this.#allocate(buffers, position);
      if (failure !== null) {
        done(failure);
        return;
      }
      let at = position;
      for (const buffer of buffers) {
        void this.#inner.write(buffer, at);
        at += buffer.length;
      }
      this.#files.begin('sync', this.path, (syncError) => {
        if (syncError === null) void this.#inner.sync();
        done(syncError);
      });
    });
  }

  sync(): Promise<void> {
    return this.#files.call('sync', this.path, () => this.#inner.sync());
  }

  truncate(sizeBytes: number): Promise<void> {
    return this.#files.call('truncate', this.path, () => {
      if (sizeBytes > this.#sizeBytes) this.#files.count('sparse segment');
      this.#holes.resize(this.#sizeBytes, sizeBytes);
      this.#sizeBytes = sizeBytes;
      return this.#inner.truncate(sizeBytes);
    });
  }

  close(): Promise<void> {
    return this.#files.call('close', this.path, () => this.#inner.close());
  }
}
