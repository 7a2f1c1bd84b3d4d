// The FileSystem of the storage layer on the operating system's files.

import fs from 'node:fs';
import { constants } from 'node:os';
import {
  type Done,
  type FileHandle,
  type FileSystem,
  FileSystemError,
  type FileSystemOperation,
  type OpenMode,
} from '../../storage/files/file-system.ts';
import { lockFolder } from './folder-lock.ts';
import { makeFolder } from './make-folder.ts';
import type { OpenFilesWatch } from './open-files-watch.ts';
import { retryWhileBusy } from './retry-busy.ts';

export interface NodeFileSystemOptions {
  /**
   * `dsync`: one system call on a descriptor opened with O_DSYNC. `fdatasync`: a write, then a sync. Only the second is
   * safe on macOS, where O_DSYNC may leave data in the disk's cache, and on Windows, which does not have it.
   */
  durableWrite?: 'dsync' | 'fdatasync' | undefined;
  /** Receives the files that are open for durable writes. */
  watch?: OpenFilesWatch | undefined;
}

const FILE_MODE = 0o600;

export function createNodeFileSystem(options: NodeFileSystemOptions = {}): FileSystem {
  const durableWrite = options.durableWrite ?? (process.platform === 'linux' ? 'dsync' : 'fdatasync');
  const { watch } = options;
  return {
    open: async (path, mode, hints) => {
      if (hints?.durableWrites !== true) return openFile(path, mode, 'fdatasync');
      const handle = await openFile(path, mode, durableWrite);
      if (watch !== undefined) handle.addTo(watch);
      return handle;
    },
    rename: (from, to) => {
      watch?.remove(from);
      watch?.remove(to);
      return retryWhileBusy(() => settle('rename', from, (done) => fs.rename(from, to, done)));
    },
    unlink: (path) => {
      watch?.remove(path);
      return retryWhileBusy(() => settle('unlink', path, (done) => fs.unlink(path, done)));
    },
    readdir: (folder) => settle('readdir', folder, (done) => fs.readdir(folder, done)),
    mkdir: (folder) =>
      makeFolder(folder).catch((error: NodeJS.ErrnoException) => {
        throw wrap('mkdir', folder, error);
      }),
    stat,
    syncFolder,
    lockFolder,
  };
}

function wrap(operation: FileSystemOperation, path: string, error: NodeJS.ErrnoException): FileSystemError {
  // A used-up quota is treated like a full disk: there may be room again later. Node.js has no name for it, only the number.
  const isOverQuota = error.errno !== undefined && -error.errno === constants.errno.EDQUOT;
  const code = isOverQuota ? 'ENOSPC' : (error.code ?? 'UNKNOWN');
  return new FileSystemError({ operation, code, path }, { cause: error });
}

type NodeDone = (error: NodeJS.ErrnoException | null) => void;

function settle<Value = void>(
  operation: FileSystemOperation,
  path: string,
  run: (done: (error: NodeJS.ErrnoException | null, value: Value) => void) => void,
): Promise<Value> {
  return new Promise((resolve, reject) => {
    run((error, value) => (error ? reject(wrap(operation, path, error)) : resolve(value)));
  });
}

async function stat(path: string): Promise<{ sizeBytes: number } | null> {
  try {
    const stats = await settle<fs.Stats>('stat', path, (done) => fs.stat(path, done));
    return { sizeBytes: stats.size };
  } catch (error) {
    if (error instanceof FileSystemError && error.code === 'ENOENT') return null;
    throw error;
  }
}

async function syncFolder(folder: string): Promise<void> {
  // Windows cannot sync a folder, and does not need it: its file system keeps a journal of names.
  if (process.platform === 'win32') return;
  const fd = await settle<number>('syncFolder', folder, (done) => fs.open(folder, 'r', done));
  try {
    await settle('syncFolder', folder, (done) => fs.fsync(fd, done));
  } finally {
    await settle('close', folder, (done) => fs.close(fd, done));
  }
}

const FLAGS: Record<OpenMode, number> = {
  read: fs.constants.O_RDONLY,
  write: fs.constants.O_RDWR,
  create: fs.constants.O_RDWR | fs.constants.O_CREAT | fs.constants.O_EXCL,
};

async function openFile(
  path: string,
  mode: OpenMode,
  durableWrite: 'dsync' | 'fdatasync',
): Promise<NodeFileHandle> {
  const fd = await retryWhileBusy(() =>
    settle<number>('open', path, (done) => fs.open(path, FLAGS[mode], FILE_MODE, done)),
  );
  if (durableWrite === 'fdatasync') return new NodeFileHandle(path, fd, fd);
  // A second descriptor, so that writes that need not be durable do not wait for a sync.
  const flags = fs.constants.O_WRONLY | fs.constants.O_DSYNC;
  try {
    const durableFd = await settle<number>('open', path, (done) => fs.open(path, flags, done));
    return new NodeFileHandle(path, fd, durableFd);
  } catch (error) {
    await settle('close', path, (done) => fs.close(fd, done));
    throw error;
  }
}

class NodeFileHandle implements FileHandle {
  readonly path: string;
  readonly #fd: number;
  /** Opened with O_DSYNC; the same as `#fd` where a durable write is a write and a sync. */
  readonly #durableFd: number;
  #endWatch: (() => void) | null = null;

  constructor(path: string, fd: number, durableFd: number) {
    this.path = path;
    this.#fd = fd;
    this.#durableFd = durableFd;
  }

  addTo(watch: OpenFilesWatch): void {
    this.#endWatch = watch.add(this.path, this.#fd);
  }

  read(into: Uint8Array, position: number): Promise<number> {
    return new Promise((resolve, reject) => {
      let filled = 0;
      const readOn = (): void => {
        fs.read(this.#fd, into, filled, into.length - filled, position + filled, (error, bytes) => {
          if (error) return reject(wrap('read', this.path, error));
          filled += bytes;
          if (bytes === 0 || filled === into.length) return resolve(filled);
          readOn();
        });
      };
      readOn();
    });
  }

  write(bytes: Uint8Array, position: number): Promise<void> {
    return settle('write', this.path, (done) => writeAll(this.#fd, [bytes], position, done));
  }

  rewrite(bytes: Uint8Array, position: number): Promise<void> {
    return this.write(bytes, position);
  }

  writeDurable(buffers: readonly Uint8Array[], position: number, done: Done): void {
    writeAll(this.#durableFd, buffers, position, (error) => {
      if (error) return done(wrap('write', this.path, error));
      if (this.#durableFd !== this.#fd) return done(null);
      fs.fdatasync(this.#fd, (syncError) => done(syncError ? wrap('sync', this.path, syncError) : null));
    });
  }

  sync(): Promise<void> {
    return settle('sync', this.path, (done) => fs.fdatasync(this.#fd, done));
  }

  truncate(sizeBytes: number): Promise<void> {
    return settle('truncate', this.path, (done) => fs.ftruncate(this.#fd, sizeBytes, done));
  }

  async close(): Promise<void> {
    this.#endWatch?.();
    if (this.#durableFd !== this.#fd) {
      await settle('close', this.path, (done) => fs.close(this.#durableFd, done));
    }
    await settle('close', this.path, (done) => fs.close(this.#fd, done));
  }
}

/** After a short write, goes on with the rest, which then fails with the reason if there is one. */
function writeAll(fd: number, buffers: readonly Uint8Array[], position: number, done: NodeDone): void {
  let total = 0;
  for (const buffer of buffers) total += buffer.length;
  const step: (error: NodeJS.ErrnoException | null, written: number) => void = (error, written) => {
    if (error) return done(error);
    if (written === total) return done(null);
    if (written === 0) {
      return done(Object.assign(new Error('the write call wrote 0 bytes'), { code: 'EIO' }));
    }
    writeAll(fd, dropBytes(buffers, written), position + written, done);
  };
  const [first] = buffers;
  if (buffers.length === 1 && first !== undefined) fs.write(fd, first, 0, first.length, position, step);
  else fs.writev(fd, buffers as Uint8Array[], position, step);
}

function dropBytes(buffers: readonly Uint8Array[], count: number): Uint8Array[] {
  const left: Uint8Array[] = [];
  let skip = count;
  for (const buffer of buffers) {
    if (skip >= buffer.length) {
      skip -= buffer.length;
      continue;
    }
    left.push(skip === 0 ? buffer : buffer.subarray(skip));
    skip = 0;
  }
  return left;
}
