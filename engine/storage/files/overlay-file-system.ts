// A copy-on-write view of a file system. Changes and locks stay in memory, and the base is only read.
import {
  type FileHandle,
  type FileSystem,
  FileSystemError,
  type FolderLock,
  joinPath,
  type OpenMode,
} from './file-system.ts';
import { createMemoryFileSystem } from './memory-file-system.ts';

/** A directory becomes visible at its first `mkdir`, with the files that the base has at that time. */
export class OverlayFileSystem implements FileSystem {
  readonly emulation: FileSystem['emulation'];
  readonly #base: FileSystem;
  /** Holds every name. An unmodified file is an empty placeholder. */
  readonly #upper = createMemoryFileSystem();
  /** Maps the current path of each unmodified file to its path in the base. */
  readonly #basePaths = new Map<string, string>();
  readonly #folders = new Set<string>();

  constructor(base: FileSystem) {
    this.#base = base;
    this.emulation = base.emulation;
  }

  async mkdir(folder: string): Promise<void> {
    if (this.#folders.has(folder)) return;
    this.#folders.add(folder);
    await this.#upper.mkdir(folder);
    const names = await this.#base.readdir(folder).catch((error: unknown) => {
      if (error instanceof FileSystemError && error.code === 'ENOENT') return [];
      throw error;
    });
    for (const name of names) {
      const path = joinPath(folder, name);
      this.#upper.plant(path, new Uint8Array(0));
      this.#basePaths.set(path, path);
    }
  }

  async open(path: string, mode: OpenMode): Promise<FileHandle> {
    const basePath = this.#basePaths.get(path);
    if (basePath === undefined || mode === 'create') return this.#upper.open(path, mode);
    const original = await this.#base.open(basePath, 'read');
    if (mode === 'read') return original;
    try {
      const bytes = new Uint8Array((await this.#base.stat(basePath))?.sizeBytes ?? 0);
      this.#upper.plant(path, bytes.subarray(0, await original.read(bytes, 0)));
      this.#basePaths.delete(path);
    } finally {
      await original.close();
    }
    return this.#upper.open(path, mode);
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#upper.rename(from, to);
    const basePath = this.#basePaths.get(from);
    this.#basePaths.delete(from);
    if (basePath === undefined) this.#basePaths.delete(to);
    else this.#basePaths.set(to, basePath);
  }

  unlink(path: string): Promise<void> {
    this.#basePaths.delete(path);
    return this.#upper.unlink(path);
  }

  readdir(folder: string): Promise<string[]> {
    return this.#upper.readdir(folder);
  }

  stat(path: string): Promise<{ sizeBytes: number } | null> {
    const basePath = this.#basePaths.get(path);
    return basePath === undefined ? this.#upper.stat(path) : this.#base.stat(basePath);
  }

  syncFolder(folder: string): Promise<void> {
    return this.#upper.syncFolder(folder);
  }

  lockFolder(folder: string): Promise<FolderLock> {
    return this.#upper.lockFolder(folder);
  }
}
