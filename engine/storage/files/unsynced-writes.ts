// Notes which changes of a file system are not durable yet: ranges written since the last sync, and names changed since the
// last sync of their folder. A simulated power cut undoes some of them.
import { type FileSystem, FileSystemError, folderOf, removeIfThere, UNDO_SUFFIX } from './file-system.ts';
import { type ByteRange, type Random, rangesOutside, tearMask } from './torn-write.ts';

interface UnsyncedRange extends ByteRange {
  /** The former bytes; null for zeros or the end of the file. */
  before: Uint8Array | null;
}

type NameChange = { kind: 'created'; path: string } | { kind: 'renamed'; from: string; to: string };

/** What was lost in a power cut, for people and tests. */
export interface PowerCutReport {
  /** Bytes written and lost. */
  bytesLost: number;
  /** Files that lost something. */
  files: string[];
  /** Names whose creation or renaming was undone. */
  namesLost: string[];
}

export class UnsyncedWrites {
  readonly #ranges = new Map<string, UnsyncedRange[]>();
  #names: NameChange[] = [];
  readonly #skipped = new WeakSet<UnsyncedRange | NameChange>();
  /**
   * For each file that was created, renamed or deleted after a skipped fsync, its path before that fsync; null for a new file.
   * These changes rely on the skipped data, as compaction relies on a snapshot, so they are lost or kept together with it.
   */
  readonly #formerPaths = new Map<string, string | null>();

  get hasDependentChanges(): boolean {
    return this.#formerPaths.size > 0;
  }

  /** Whether a change that an fsync reported as durable is still unsynced. */
  get hasSkippedSync(): boolean {
    if (this.hasDependentChanges) return true;
    const lists = [...this.#ranges.values(), this.#names];
    return lists.some((changes) => changes.some((change) => this.#skipped.has(change)));
  }

  /** Returns the first offset of the file that a skipped fsync left unsynced, or null. An unsynced name counts as offset 0. */
  firstSkippedOffset(path: string): number | null {
    if (this.#names.some((change) => pathOf(change) === path && this.#skipped.has(change))) return 0;
    const skipped = (this.#ranges.get(path) ?? []).filter((range) => this.#skipped.has(range));
    return skipped.length === 0
      ? null
      : skipped.reduce((first, { start }) => Math.min(first, start), Infinity);
  }

  /** Records that an fsync of this file or directory succeeded without writing. */
  skippedSync(path: string): void {
    for (const range of this.#ranges.get(path) ?? []) this.#skipped.add(range);
    for (const change of this.#names) if (folderOf(pathOf(change)) === path) this.#skipped.add(change);
  }

  wrote(path: string, range: ByteRange, before: Uint8Array | null): void {
    if (range.end === range.start) return;
    const ranges = this.#ranges.get(path);
    if (ranges === undefined) {
      this.#ranges.set(path, [{ ...range, before }]);
      return;
    }
    const last = ranges.at(-1);
    // Writes one after the other are noted as one range.
    if (last !== undefined && last.before === null && before === null && last.end === range.start) {
      last.end = range.end;
    } else {
      ranges.push({ ...range, before });
    }
  }

  /** A sync begins: forgets the file's ranges. Returns a function that puts them back if it fails. */
  takeWritten(path: string): () => void {
    const taken = this.#ranges.get(path) ?? [];
    this.#ranges.delete(path);
    return () => {
      this.#ranges.set(path, [...taken, ...(this.#ranges.get(path) ?? [])]);
    };
  }

  created(path: string): void {
    if (this.hasSkippedSync) this.#formerPaths.set(path, null);
    else this.#names.push({ kind: 'created', path });
  }

  /** `replaced`: there was a file of that name, which is gone now, so the renaming cannot be undone. */
  renamed(from: string, to: string, replaced: boolean): void {
    const ranges = this.#ranges.get(from);
    this.#ranges.delete(from);
    if (ranges === undefined) this.#ranges.delete(to);
    else this.#ranges.set(to, ranges);
    if (this.hasSkippedSync) {
      this.#formerPaths.set(to, this.#formerPathOf(from));
      this.#formerPaths.delete(from);
    } else if (!replaced) this.#names.push({ kind: 'renamed', from, to });
  }

  #formerPathOf(path: string): string | null {
    const former = this.#formerPaths.get(path);
    return former === undefined ? path : former;
  }

  /** Deletes a file. A file from before a skipped fsync is only renamed, so the space that is held does not grow with time. */
  async remove(fs: FileSystem, path: string): Promise<void> {
    const former = this.hasSkippedSync ? this.#formerPathOf(path) : null;
    if (former !== null) {
      await fs.rename(path, former + UNDO_SUFFIX);
      return this.renamed(path, former + UNDO_SUFFIX, false);
    }
    await fs.unlink(path);
    this.#formerPaths.delete(path);
    this.#ranges.delete(path);
    this.#names = this.#names.filter((change) => pathOf(change) !== path);
  }

  syncedFolder(folder: string): void {
    this.#names = this.#names.filter((change) => folderOf(pathOf(change)) !== folder);
  }

  /** Treats all changes as durable. Call it before a working fsync, whose data the undoing of dependent changes would lose. */
  async flush(fs: FileSystem): Promise<void> {
    const deleted = [...this.#formerPaths.keys()].filter((path) => path.endsWith(UNDO_SUFFIX));
    this.#formerPaths.clear();
    this.#ranges.clear();
    this.#names = [];
    for (const path of deleted) await removeIfThere(fs, path);
  }

  /** Undoes the changes on `fs` that `selector` selects, or all if it is null. No other write may be in flight. */
  async cut(fs: FileSystem, selector: Random | null): Promise<PowerCutReport> {
    const random = this.hasDependentChanges ? null : selector;
    const report: PowerCutReport = { bytesLost: 0, files: [], namesLost: [] };
    for (const [path, ranges] of this.#ranges) {
      const bytesLost = await undoWrites(fs, { path, ranges }, random);
      if (bytesLost > 0) report.files.push(this.#formerPathOf(path) ?? path);
      report.bytesLost += bytesLost;
    }
    // Backwards, so that a file created and then renamed goes back step by step.
    for (const [path, former] of [...this.#formerPaths].reverse()) {
      if (former === null) await removeIfThere(fs, path);
      else if ((await fs.stat(path)) !== null) await fs.rename(path, former);
      if (!path.endsWith(UNDO_SUFFIX)) report.namesLost.push(path);
    }
    for (const change of this.#names.reverse()) {
      if (random !== null && random() < 0.5) continue;
      try {
        if (change.kind === 'created') await fs.unlink(change.path);
        else await fs.rename(change.to, change.from);
        report.namesLost.push(pathOf(change));
      } catch (error) {
        // A later change of the same name was kept, so there is nothing to undo here.
        if (!(error instanceof FileSystemError && error.code === 'ENOENT')) throw error;
      }
    }
    return report;
  }
}

function pathOf(change: NameChange): string {
  return change.kind === 'created' ? change.path : change.to;
}

async function undoWrites(
  fs: FileSystem,
  { path, ranges }: { path: string; ranges: readonly UnsyncedRange[] },
  random: Random | null,
): Promise<number> {
  if ((await fs.stat(path)) === null) return 0;
  let bytesLost = 0;
  const handle = await fs.open(path, 'write');
  try {
    for (const range of ranges.toReversed()) {
      const kept =
        random === null ? [] : tearMask({ position: range.start, length: range.end - range.start }, random);
      for (const lost of rangesOutside(range, kept)) {
        bytesLost += lost.end - lost.start;
        await handle.write(bytesBefore(range, lost), lost.start);
      }
    }
  } finally {
    await handle.close();
  }
  return bytesLost;
}

function bytesBefore(range: UnsyncedRange, lost: ByteRange): Uint8Array {
  const bytes = new Uint8Array(lost.end - lost.start);
  if (range.before !== null) {
    bytes.set(range.before.subarray(lost.start - range.start, lost.end - range.start));
  }
  return bytes;
}
