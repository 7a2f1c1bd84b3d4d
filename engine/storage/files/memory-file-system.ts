// A file system in memory that can show what a power cut would leave behind: for tests and the simulator.
import {
  type Done,
  type FileHandle,
  type FileSystem,
  FileSystemError,
  type FileSystemOperation,
  type FolderLock,
  folderOf,
  joinBuffers,
  type OpenMode,
} from './file-system.ts';
import { type Random, tearMask } from './torn-write.ts';

interface UnsyncedWrite {
  position: number;
  bytes: Uint8Array;
}

const NO_BYTES = new Uint8Array(0);

/** The content of a file, independent of its names. */
class Inode {
  /** The content at the last sync. */
  durable = NO_BYTES;
  /** The present content, in the first `sizeBytes`. The rest is room to grow. */
  volatile = NO_BYTES;
  sizeBytes = 0;
  /** Changes since the last sync, oldest first. */
  unsynced: (UnsyncedWrite | { truncatedTo: number })[] = [];
  /** Copies of a file share each buffer until they change it. */
  #isDurableShared = false;
  #isVolatileShared = false;

  write(bytes: Uint8Array, position: number): void {
    const end = position + bytes.length;
    this.#reserve(end);
    this.volatile.set(bytes, position);
    this.sizeBytes = Math.max(this.sizeBytes, end);
    this.unsynced.push({ position, bytes: bytes.slice() });
  }

  truncate(sizeBytes: number): void {
    this.#reserve(sizeBytes);
    if (sizeBytes < this.sizeBytes) this.volatile.fill(0, sizeBytes, this.sizeBytes);
    this.sizeBytes = sizeBytes;
    this.unsynced.push({ truncatedTo: sizeBytes });
  }

  /** Applies only the pending changes, so bytes whose writeback failed remain volatile. */
  sync(): void {
    if (this.durable.length !== this.sizeBytes || (this.#isDurableShared && this.unsynced.length > 0)) {
      const resized = new Uint8Array(this.sizeBytes);
      resized.set(this.durable.subarray(0, this.sizeBytes));
      this.durable = resized;
      this.#isDurableShared = false;
    }
    for (const change of this.unsynced) {
      if ('truncatedTo' in change) this.durable.fill(0, change.truncatedTo);
      else if (change.position < this.sizeBytes)
        this.durable.set(change.bytes.subarray(0, this.sizeBytes - change.position), change.position);
    }
    this.unsynced = [];
  }

  /** The durable content, with the parts of later writes that `random` selects. */
  afterPowerCut(random: Random): Inode {
    const survivor = this.copy();
    survivor.volatile = this.durable;
    survivor.sizeBytes = this.durable.length;
    survivor.unsynced = [];
    for (const change of this.unsynced) {
      if ('truncatedTo' in change) {
        if (random() < 0.5) survivor.truncate(change.truncatedTo);
        continue;
      }
      const { position, bytes } = change;
      const keeps = tearMask({ position, length: bytes.length }, random);
      for (const range of keeps) {
        survivor.write(bytes.subarray(range.start - position, range.end - position), range.start);
      }
    }
    survivor.sync();
    return survivor;
  }

  copy(): Inode {
    const twin = new Inode();
    twin.durable = this.durable;
    twin.volatile = this.volatile;
    twin.sizeBytes = this.sizeBytes;
    twin.unsynced = [...this.unsynced];
    twin.#isDurableShared = this.#isDurableShared = true;
    twin.#isVolatileShared = this.#isVolatileShared = true;
    return twin;
  }

  /** Makes `volatile` writable up to `sizeBytes`. */
  #reserve(sizeBytes: number): void {
    const { length } = this.volatile;
    if (sizeBytes <= length && !this.#isVolatileShared) return;
    // At least doubles, so that many small writes do not copy the file each time.
    const room = sizeBytes <= length ? length : Math.max(sizeBytes, length * 2);
    const grown = new Uint8Array(room);
    grown.set(this.volatile.subarray(0, this.sizeBytes));
    this.volatile = grown;
    this.#isVolatileShared = false;
  }
}

/** The names of one folder. */
class Folder {
  durable = new Map<string, Inode>();
  volatile = new Map<string, Inode>();
  /** For each name that has changed since the last sync: its file after each change, null for none. */
  unsynced = new Map<string, (Inode | null)[]>();

  set(name: string, inode: Inode | null): void {
    if (inode === null) this.volatile.delete(name);
    else this.volatile.set(name, inode);
    const history = this.unsynced.get(name);
    if (history === undefined) this.unsynced.set(name, [inode]);
    else history.push(inode);
  }

  sync(): void {
    this.durable = new Map(this.volatile);
    this.unsynced.clear();
  }
}

export interface MemoryFileSystem extends FileSystem {
  /**
   * A copy as a power cut would leave it now: `random` decides whether each unsynced write is kept, lost or torn, and which
   * of its files an unsynced name has.
   */
  afterPowerCut(random: Random): MemoryFileSystem;
  /** A copy as another process finds it after this one was killed: everything written is there, and no lock. */
  afterKill(): MemoryFileSystem;
  /**
   * Imitates Linux after a device error: the file's unsynced writes stay readable, also after a kill, but no fsync makes
   * them durable until they are written again. [W17]
   */
  failWriteback(path: string): void;
  /** A copy of the file's content; null when there is no such file. */
  contentOf(path: string): Uint8Array | null;
  /** Creates or replaces a file, durably. For tests. */
  plant(path: string, bytes: Uint8Array): void;
  /** Paths of all files, sorted. */
  paths(): string[];
  /** Sets a function that is awaited after each change. A durable write is two: written, then synced. */
  onStep(afterStep: AfterStep | null): void;
}

export type AfterStep = (operation: FileSystemOperation, path: string) => void | Promise<void>;

export function createMemoryFileSystem({ emulation }: Pick<FileSystem, 'emulation'> = {}): MemoryFileSystem {
  return new InMemory(new Map(), emulation);
}

class InMemory implements MemoryFileSystem {
  readonly emulation: FileSystem['emulation'];
  #afterStep: AfterStep | null = null;
  readonly #folders: Map<string, Folder>;
  readonly #locked = new Set<string>();

  constructor(folders: Map<string, Folder>, emulation: FileSystem['emulation']) {
    this.#folders = folders;
    this.emulation = emulation;
  }

  async open(path: string, mode: OpenMode): Promise<FileHandle> {
    const folder = this.#folder(folderOf(path), 'open');
    const name = nameOf(path);
    let inode = folder.volatile.get(name);
    if (mode === 'create') {
      if (inode !== undefined) throw new FileSystemError({ operation: 'open', code: 'EEXIST', path });
      inode = new Inode();
      folder.set(name, inode);
      await this.#step('open', path);
    }
    if (inode === undefined) throw new FileSystemError({ operation: 'open', code: 'ENOENT', path });
    return new MemoryFileHandle(path, inode, (operation) => this.#step(operation, path));
  }

  onStep(afterStep: AfterStep | null): void {
    this.#afterStep = afterStep;
  }

  async rename(from: string, to: string): Promise<void> {
    const source = this.#folder(folderOf(from), 'rename');
    const target = this.#folder(folderOf(to), 'rename');
    const inode = source.volatile.get(nameOf(from));
    if (inode === undefined) throw new FileSystemError({ operation: 'rename', code: 'ENOENT', path: from });
    source.set(nameOf(from), null);
    target.set(nameOf(to), inode);
    await this.#step('rename', to);
  }

  async unlink(path: string): Promise<void> {
    const folder = this.#folder(folderOf(path), 'unlink');
    if (!folder.volatile.has(nameOf(path))) {
      throw new FileSystemError({ operation: 'unlink', code: 'ENOENT', path });
    }
    folder.set(nameOf(path), null);
    await this.#step('unlink', path);
  }

  async readdir(folder: string): Promise<string[]> {
    return [...this.#folder(folder, 'readdir').volatile.keys()];
  }

  async mkdir(folder: string): Promise<void> {
    // Folders are durable at once. Power cuts concern files and their names only.
    if (!this.#folders.has(folder)) this.#folders.set(folder, new Folder());
  }

  async stat(path: string): Promise<{ sizeBytes: number } | null> {
    const inode = this.#folders.get(folderOf(path))?.volatile.get(nameOf(path));
    return inode === undefined ? null : { sizeBytes: inode.sizeBytes };
  }

  async syncFolder(folder: string): Promise<void> {
    this.#folder(folder, 'syncFolder').sync();
    await this.#step('syncFolder', folder);
  }

  async lockFolder(folder: string): Promise<FolderLock> {
    if (this.#locked.has(folder)) {
      throw new FileSystemError({ operation: 'lock', code: 'ELOCKED', path: folder, detail: 'in use here' });
    }
    this.#locked.add(folder);
    return {
      release: async () => {
        this.#locked.delete(folder);
      },
    };
  }

  afterPowerCut(random: Random): MemoryFileSystem {
    return this.#copied(
      (folder, survive) => {
        const names = new Map(folder.durable);
        for (const [name, history] of folder.unsynced) {
          const choices = [folder.durable.get(name) ?? null, ...history];
          const chosen = choices[Math.floor(random() * choices.length)] ?? null;
          if (chosen === null) names.delete(name);
          else names.set(name, chosen);
        }
        return new Map([...names].map(([name, inode]) => [name, survive(inode)]));
      },
      (inode) => inode.afterPowerCut(random),
    );
  }

  afterKill(): MemoryFileSystem {
    return this.#copied(
      (folder, survive) => new Map([...folder.volatile].map(([name, inode]) => [name, survive(inode)])),
      (inode) => {
        const twin = inode.copy();
        twin.sync();
        return twin;
      },
    );
  }

  failWriteback(path: string): void {
    const inode = this.#folders.get(folderOf(path))?.volatile.get(nameOf(path));
    if (inode !== undefined) inode.unsynced = inode.unsynced.filter((change) => 'truncatedTo' in change);
  }

  contentOf(path: string): Uint8Array | null {
    const inode = this.#folders.get(folderOf(path))?.volatile.get(nameOf(path));
    return inode === undefined ? null : inode.volatile.slice(0, inode.sizeBytes);
  }

  plant(path: string, bytes: Uint8Array): void {
    let folder = this.#folders.get(folderOf(path));
    if (folder === undefined) {
      folder = new Folder();
      this.#folders.set(folderOf(path), folder);
    }
    const inode = new Inode();
    inode.write(bytes, 0);
    inode.sync();
    folder.volatile.set(nameOf(path), inode);
    folder.durable.set(nameOf(path), inode);
  }

  paths(): string[] {
    const paths: string[] = [];
    for (const [path, folder] of this.#folders) {
      for (const name of folder.volatile.keys()) paths.push(`${path}/${name}`);
    }
    return paths.sort();
  }

  /** `namesOf` selects the names of each folder. A file with two names is copied once. */
  #copied(
    namesOf: (folder: Folder, survive: (inode: Inode) => Inode) => Map<string, Inode>,
    copy: (inode: Inode) => Inode,
  ): MemoryFileSystem {
    const copies = new Map<Inode, Inode>();
    const survive = (inode: Inode): Inode => {
      const known = copies.get(inode);
      if (known !== undefined) return known;
      const made = copy(inode);
      copies.set(inode, made);
      return made;
    };
    const folders = new Map<string, Folder>();
    for (const [path, folder] of this.#folders) {
      const survivor = new Folder();
      survivor.volatile = namesOf(folder, survive);
      survivor.durable = new Map(survivor.volatile);
      folders.set(path, survivor);
    }
    return new InMemory(folders, this.emulation);
  }

  #folder(path: string, operation: FileSystemOperation): Folder {
    const folder = this.#folders.get(path);
    if (folder === undefined) throw new FileSystemError({ operation, code: 'ENOENT', path });
    return folder;
  }

  #step(operation: FileSystemOperation, path: string): void | Promise<void> {
    if (this.#afterStep !== null) return this.#afterStep(operation, path);
  }
}

class MemoryFileHandle implements FileHandle {
  readonly path: string;
  readonly #inode: Inode;
  readonly #step: (operation: FileSystemOperation) => void | Promise<void>;

  constructor(path: string, inode: Inode, step: (operation: FileSystemOperation) => void | Promise<void>) {
    this.path = path;
    this.#inode = inode;
    this.#step = step;
  }

  async read(into: Uint8Array, position: number): Promise<number> {
    const end = Math.min(position + into.length, this.#inode.sizeBytes);
    if (end <= position) return 0;
    into.set(this.#inode.volatile.subarray(position, end));
    return end - position;
  }

  async write(bytes: Uint8Array, position: number): Promise<void> {
    this.#inode.write(bytes, position);
    await this.#step('write');
  }

  async rewrite(bytes: Uint8Array, position: number): Promise<void> {
    const { durable } = this.#inode;
    if (bytes.some((byte, at) => byte !== durable[position + at])) await this.write(bytes, position);
  }

  writeDurable(buffers: readonly Uint8Array[], position: number, done: Done): void {
    void this.#writeDurable(buffers, position).then(() => done(null));
  }

  async #writeDurable(buffers: readonly Uint8Array[], position: number): Promise<void> {
    this.#inode.write(joinBuffers(buffers), position);
    await this.#step('write');
    this.#inode.sync();
    await this.#step('sync');
  }

  async sync(): Promise<void> {
    this.#inode.sync();
    await this.#step('sync');
  }

  async truncate(sizeBytes: number): Promise<void> {
    this.#inode.truncate(sizeBytes);
    await this.#step('truncate');
  }

  async close(): Promise<void> {}
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
