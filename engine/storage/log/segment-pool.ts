// Prepares the next segment while the current one is written: fills it with zeros and syncs it. An fsync of the log then changes
// no file metadata, and a full disk is noticed while there is still room in the current segment. A segment for large batches is
// a sparse file instead, because writing every byte twice would cost more than the metadata. Both kinds read as zeros.
import { type FileHandle, type FileSystem, FileSystemError, joinPath } from '../files/file-system.ts';
import { type NotedSegment, noteNewest } from './newest-segments.ts';
import { segmentName } from './segment-format.ts';

export interface PreparedSegment {
  name: string;
  sequence: number;
  handle: FileHandle;
  sizeBytes: number;
}

export interface SegmentPoolOptions {
  fs: FileSystem;
  folder: string;
  segmentBytes: number;
  /** The average batch size above which segments are sparse. */
  largeBatchBytes: number;
  firstSequence: number;
  /** The segment that is written now. */
  written: NotedSegment;
  /** The next segment, if an earlier process has prepared and noted it. */
  ready: PreparedSegment | null;
  /** Work that found the disk full at the start, and must complete before a segment is prepared. */
  pendingCleanup: (() => Promise<void>) | null;
  /** True when there is no room for the next segment, false when there is again. */
  onNoSpace: (noSpace: boolean) => void;
  /** Another piece of the next segment is durable. */
  onFilled: () => void;
  /** Called for any error but a full disk. */
  onError: (error: FileSystemError) => void;
  /** Milliseconds between two attempts when the disk is full. */
  retryMs: number;
  wait: (ms: number) => Promise<void>;
}

/** Zeros are written in pieces of this size, so that the log's own writes never wait long for one. */
const FILL_BYTES = 256 * 1024;
/** The same while the log waits for this segment, and has no writes that could be delayed. */
const FILL_BYTES_AWAITED = 2 * 1024 * 1024;
const ZEROS = new Uint8Array(FILL_BYTES_AWAITED);

export class SegmentPool {
  readonly #options: SegmentPoolOptions;
  #nextSequence: number;
  #written: NotedSegment;
  /**
   * True when `#written` has its header on disk, false when the pool was closed before. It is noted only after that, so a
   * noted segment that is blank has lost something. [E14]
   */
  #begun = Promise.resolve(true);
  #markBegun: (hasBegun: boolean) => void = () => {};
  #ready: PreparedSegment | null;
  #pendingCleanup: (() => Promise<void>) | null;
  #preparing: Promise<PreparedSegment> | null = null;
  /** The next segment from its creation until it is handed out, whether or not it is ready. */
  #next: PreparedSegment | null;
  #closed = false;
  /** The log waits for the next segment. */
  #isAwaited = false;
  /** The amount that the log had written when it began its active segment. */
  #totals = { batches: 0, bytes: 0 };

  constructor(options: SegmentPoolOptions) {
    this.#options = options;
    this.#nextSequence = options.firstSequence;
    this.#written = options.written;
    this.#ready = this.#next = options.ready;
    this.#pendingCleanup = options.pendingCleanup;
  }

  /** The size of the next segment; 0 until the file has reached its full size. */
  get preparedBytes(): number {
    return this.#next?.sizeBytes ?? 0;
  }

  /**
   * Begins to prepare a segment, unless one is ready or being prepared. The segment is sparse if the batches that the log has
   * written since the previous `totals` were large.
   */
  prepare(totals = this.#totals): void {
    const batches = totals.batches - this.#totals.batches;
    const isSparse = totals.bytes - this.#totals.bytes > batches * this.#options.largeBatchBytes;
    this.#totals = totals;
    if (this.#ready !== null || this.#preparing !== null || this.#closed) return;
    const preparing = this.#prepareUntilDone(this.#nextSequence++, isSparse);
    this.#preparing = preparing;
    preparing.then(
      (segment) => {
        if (this.#preparing !== preparing) return;
        this.#preparing = null;
        this.#ready = segment;
      },
      (error: unknown) => {
        if (!this.#closed) this.#options.onError(error as FileSystemError);
      },
    );
  }

  /** The next segment if it is ready and large enough; else null. */
  takeReady(sizeBytesMin: number): PreparedSegment | null {
    const segment = this.#ready;
    if (segment === null || segment.sizeBytes < sizeBytesMin) return null;
    this.#ready = null;
    return this.#handOut(segment);
  }

  /** Waits for the next segment, and enlarges it if necessary. */
  async take(sizeBytesMin: number): Promise<PreparedSegment> {
    this.#isAwaited = true;
    this.prepare();
    const segment = this.#ready ?? (await this.#preparing);
    if (segment === null) throw new Error('a closed pool prepares nothing');
    this.#ready = null;
    if (segment.sizeBytes < sizeBytesMin) {
      await this.#untilRoom(() => this.#fill(segment, sizeBytesMin));
    }
    this.#isAwaited = false;
    return this.#handOut(segment);
  }

  #handOut(segment: PreparedSegment): PreparedSegment {
    this.#next = null;
    this.#written = segment;
    this.#begun = new Promise((resolve) => {
      this.#markBegun = resolve;
    });
    return segment;
  }

  /** The first write to the segment that was taken last is durable. */
  begun(): void {
    this.#markBegun(true);
  }

  /** Waits for a preparation that is running. A segment that is ready stays on disk, and is recognized as blank. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#markBegun(false);
    await this.#preparing?.catch(() => undefined);
    await this.#ready?.handle.close();
    this.#ready = null;
  }

  async #prepareUntilDone(sequence: number, isSparse: boolean): Promise<PreparedSegment> {
    const { fs, folder, segmentBytes } = this.#options;
    const name = segmentName(sequence);
    const path = joinPath(folder, name);
    if (this.#pendingCleanup !== null) await this.#untilRoom(this.#pendingCleanup);
    this.#pendingCleanup = null;
    const handle = await this.#untilRoom(() =>
      fs.open(path, 'create', { overZeros: true, durableWrites: true }),
    );
    const segment = { name, sequence, handle, sizeBytes: 0 };
    this.#next = segment;
    try {
      await this.#untilRoom(() =>
        isSparse ? this.#extend(segment, segmentBytes) : this.#fill(segment, segmentBytes),
      );
      await this.#untilRoom(() => fs.syncFolder(folder));
      if (!(await this.#begun)) throw closedError(folder);
      await this.#untilRoom(() => noteNewest(fs, folder, { written: this.#written, next: segment }));
      return segment;
    } catch (error) {
      await handle.close();
      throw error;
    }
  }

  /** Sets the size without allocating blocks. If the disk fills up later, the log retries its own write. [W12] */
  async #extend(segment: PreparedSegment, sizeBytes: number): Promise<void> {
    await segment.handle.truncate(sizeBytes);
    await segment.handle.sync();
    this.#options.onFilled();
    segment.sizeBytes = sizeBytes;
  }

  async #fill(segment: PreparedSegment, sizeBytes: number): Promise<void> {
    let at = segment.sizeBytes;
    while (at < sizeBytes) {
      if (this.#closed) throw closedError(this.#options.folder);
      const length = Math.min(this.#isAwaited ? FILL_BYTES_AWAITED : FILL_BYTES, sizeBytes - at);
      await segment.handle.write(ZEROS.subarray(0, length), at);
      at += length;
      // After each piece, because one large sync would delay the log's own writes.
      await segment.handle.sync();
      this.#options.onFilled();
    }
    segment.sizeBytes = sizeBytes;
  }

  /** Tries again while the disk is full. That is safe here: nothing relies on the segment before all of it is synced. */
  async #untilRoom<Value>(attempt: () => Promise<Value>): Promise<Value> {
    let full = false;
    for (;;) {
      try {
        const value = await attempt();
        if (full) this.#options.onNoSpace(false);
        return value;
      } catch (error) {
        if (!(error instanceof FileSystemError) || error.code !== 'ENOSPC') throw error;
        if (this.#closed) throw error;
        if (!full) this.#options.onNoSpace(true);
        full = true;
        await this.#options.wait(this.#options.retryMs);
      }
    }
  }
}

function closedError(path: string): FileSystemError {
  return new FileSystemError({ operation: 'close', code: 'ECANCELED', path });
}
