// The data directory of a node in memory. It outlives the node's processes.
import type { DirectoryMarkers, NodeOwner } from '../../../engine/replica/runtime/directory-markers.ts';
import type { FileHandle, FileSystem } from '../../../engine/storage/files/file-system.ts';
import {
  createMemoryFileSystem,
  type MemoryFileSystem,
} from '../../../engine/storage/files/memory-file-system.ts';
import type { MemoryProcess } from './memory-process.ts';

export class MemoryDirectory implements DirectoryMarkers {
  readonly fs: MemoryFileSystem;
  #owner: NodeOwner | null = null;

  constructor(disk: Pick<FileSystem, 'emulation'> = {}) {
    this.fs = createMemoryFileSystem(disk);
  }

  readOwner(): NodeOwner | null {
    return this.#owner;
  }

  writeOwner(owner: NodeOwner): void {
    this.#owner = owner;
  }

  fileNames(): string[] {
    return this.fs.paths().map((path) => path.slice(path.lastIndexOf('/') + 1));
  }

  /** Returns the files as `process` sees them: its calls wait while it is paused, and never run after it has ended. */
  openedBy(process: MemoryProcess): FileSystem {
    const { fs } = this;
    const call = <Result>(operation: () => Promise<Result>): Promise<Result> =>
      new Promise((resolve, reject) => process.post(() => void operation().then(resolve, reject)));
    const guarded = (file: FileHandle): FileHandle => ({
      path: file.path,
      read: (into, position) => call(() => file.read(into, position)),
      write: (bytes, position) => call(() => file.write(bytes, position)),
      rewrite: (bytes, position) => file.rewrite(bytes, position),
      writeDurable: (buffers, position, done) =>
        process.post(() => file.writeDurable(buffers, position, (error) => process.post(() => done(error)))),
      sync: () => call(() => file.sync()),
      truncate: (sizeBytes) => call(() => file.truncate(sizeBytes)),
      close: () => call(() => file.close()),
    });
    return {
      emulation: fs.emulation,
      open: (path, mode, options) => call(() => fs.open(path, mode, options).then(guarded)),
      rename: (from, to) => call(() => fs.rename(from, to)),
      unlink: (path) => call(() => fs.unlink(path)),
      readdir: (folder) => call(() => fs.readdir(folder)),
      mkdir: (folder) => call(() => fs.mkdir(folder)),
      stat: (path) => call(() => fs.stat(path)),
      syncFolder: (folder) => call(() => fs.syncFolder(folder)),
      lockFolder: async (folder) => {
        const lock = await call(() => fs.lockFolder(folder));
        const cancel = process.onEnd(() => void lock.release());
        return {
          release: () =>
            call(() => {
              cancel();
              return lock.release();
            }),
        };
      },
    };
  }
}
