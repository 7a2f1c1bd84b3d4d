// Notes which changes of a file system are not durable yet: ranges written since the last sync, and names changed since the
// last sync of their folder. A simulated power cut undoes some of them.
import { type FileSystem, FileSystemError, folderOf } from './file-system.ts';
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

  /** Whether a change that an fsync reported as durable is still unsynced. */
  get hasSkippedSync(): boolean {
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
    this.#names.push({ kind: 'created', path });
  }

  /** `replaced`: there was a file of that name, which is gone now, so the renaming cannot be undone. */
  renamed(from: string, to: string, replaced: boolean): void {
    const ranges = this.#ranges.get(from);
    this.#ranges.delete(from);
    if (ranges === undefined) this.#ranges.delete(to);
    else this.#ranges.set(to, ranges);
    if (!replaced) this.#names.push({ kind: 'renamed', from, to });
  }

  /** A removal cannot be undone, because the content is gone. */
  removed(path: string): void {
    this.#ranges.delete(path);
    this.#names = this.#names.filter((change) => pathOf(change) !== path);
  }

  syncedFolder(folder: string): void {
    this.#names = this.#names.filter((change) => folderOf(pathOf(change)) !== folder);
  }

  /** Undoes the changes on `fs` that `random` selects, or all if it is null. No other write may be in flight. */
  async cut(fs: FileSystem, random: Random | null): Promise<PowerCutReport> {
    const report: PowerCutReport = { bytesLost: 0, files: [], namesLost: [] };
    for (const [path, ranges] of this.#ranges) {
      const bytesLost = await undoWrites(fs, { path, ranges }, random);
      if (bytesLost > 0) report.files.push(path);
      report.bytesLost += bytesLost;
    }
    // Backwards, so that a file created and then renamed goes back step by step.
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
