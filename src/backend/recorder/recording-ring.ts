// The tape of the panel's cluster: the last two hours or 256 MiB, if nothing else is wanted, and the first broken promise.
// Each file of it begins with the whole picture, so that any moment is found by reading one of them.
import type { ClusterBatch, ClusterItem, ClusterView } from '../../analysis/model/cluster-view.ts';
import {
  CLOCKS_APART_MS,
  momentOf,
  TAPE_VERSION,
  type TapeHeader,
  type TapeLine,
  type UnderWay,
} from '../../analysis/model/recording-line.ts';
import { TapeWriter } from '../../analysis/recording/writer.ts';
import { type Outline, OutlineBuilder } from '../../analysis/timeline/outline.ts';
import type { TapeChunk } from '../../playback/trim-recording.ts';
import type { RecordingStorage } from './recording-storage.ts';

export interface TapeLimits {
  /** How far back it reaches. */
  durationMs: number;
  bytes: number;
  /** A new file is begun after so long, or so many bytes behind its picture. */
  fileMs: number;
  fileBytes: number;
  /** So much is kept of what the disk does not take. */
  memoryBytes: number;
}

const MIB = 1024 * 1024;
const LIMITS: TapeLimits = {
  durationMs: 2 * 3_600_000,
  bytes: 256 * MIB,
  fileMs: 60_000,
  // Whoever jumps to a moment waits until its file, and near an end the next one, is read and parsed. The picture is about as large.
  fileBytes: MIB / 4,
  memoryBytes: 32 * MIB,
};
/** So much before and after the witnesses of a broken promise is kept. */
const EVIDENCE_MS = 10_000;

interface TapeFile {
  name: string;
  /** Milliseconds since 1970. */
  from: number;
  /** Where the next one begins; null while it is being written. */
  to: number | null;
  /** Bytes on disk, compressed. While it has its `text`, the characters of that. */
  size: number;
  /** Of the picture with which it begins. */
  pictureSize: number;
  /** The lines as long as they are not on disk, and of the file that is being written. */
  text: string[] | null;
}

/** The lines about third-party nodes. They are stored instead of the items that were derived from them. */
interface ExternalLines {
  header: TapeHeader;
  /** Returns the lines since the last call. */
  take: () => readonly TapeLine[];
  underWay: () => readonly UnderWay[];
}

const DERIVED_FROM_LINES: ReadonlySet<ClusterItem['type']> = new Set([
  'status',
  'event',
  'process',
  'userAction',
]);

export interface TapeRingOptions {
  /** Holds the finished files. The ring clears it first. */
  storage: RecordingStorage;
  view: () => ClusterView;
  /** Milliseconds since 1970. */
  now: () => number;
  /** The disk takes no more: of what is recorded from now on, only the last minutes are kept. */
  onTrouble: (message: string) => void;
  /** Of everything that is recorded; `at`: milliseconds since 1970. */
  onLine?: (line: TapeLine, at: number) => void;
  limits?: Partial<TapeLimits> | undefined;
  external?: ExternalLines;
  /** The outline of another ring, which has the time before this one. */
  earlierOutline?: Outline;
}

export class TapeRing {
  readonly #options: TapeRingOptions;
  readonly #limits: TapeLimits;
  readonly #header: TapeHeader;
  readonly #writer: TapeWriter;
  #outline: OutlineBuilder;
  #files: TapeFile[] = [];
  /** Older files, which show how the first promise was broken. */
  #evidence: TapeFile[] = [];
  #number = 0;
  /** Work on the disk, one after the other. */
  #disk: Promise<void>;
  #hasTrouble = false;
  #lastBatchAt = Number.POSITIVE_INFINITY;
  #stallEndedAt = Number.NEGATIVE_INFINITY;

  constructor(options: TapeRingOptions) {
    this.#options = options;
    this.#limits = { ...LIMITS, ...options.limits };
    this.#limits.bytes = Math.min(this.#limits.bytes, options.storage.bytesMax ?? Number.POSITIVE_INFINITY);
    const view = options.view();
    const startedAt = options.external?.header.startedAt ?? options.now();
    const nodes = view.nodes.map(({ process }) => String(process.nodeId));
    this.#header = {
      tape: TAPE_VERSION,
      source: 'quorumlab',
      nodes,
      startedAt,
      ...options.external?.header,
      continues: true,
    };
    this.#writer = new TapeWriter(startedAt);
    const { earlierOutline } = options;
    this.#outline = earlierOutline
      ? new OutlineBuilder(earlierOutline)
      : OutlineBuilder.from(view, startedAt);
    this.#disk = options.storage.clear().catch((error: unknown) => this.#trouble(error));
    this.#begin(view);
  }

  /** A batch and the picture in which it is. */
  record(batch: ClusterBatch, view: ClusterView): void {
    const current = this.#files.at(-1);
    if (current === undefined) return;
    const { external } = this.#options;
    // A line must not precede the frame with which its file begins.
    const firstT = current.from - this.#header.startedAt;
    for (const line of external?.take() ?? []) this.#tell(current, { ...line, t: Math.max(firstT, line.t) });
    for (const item of batch.items) {
      if (external !== undefined && DERIVED_FROM_LINES.has(item.type)) {
        this.#outline.add(item, momentOf(item, batch.at));
        continue;
      }
      const line = this.#writer.line(item, batch.at);
      if (line === null) continue;
      this.#outline.add(item, this.#header.startedAt + line.t);
      this.#tell(current, line);
    }
    if (batch.dropped > 0 && external === undefined) {
      this.#tell(current, { t: Math.max(0, batch.at - this.#header.startedAt), dropped: batch.dropped });
    }
    const { fileMs, fileBytes } = this.#limits;
    if (batch.at - this.#lastBatchAt > CLOCKS_APART_MS) this.#stallEndedAt = batch.at;
    this.#lastBatchAt = batch.at;
    // The reports that a stall has delayed belong in the file that covers their time.
    const isDue = batch.at - current.from >= fileMs && batch.at - this.#stallEndedAt >= CLOCKS_APART_MS;
    if (current.size - current.pictureSize < fileBytes && !isDue) return;
    this.beginFile(view);
    this.#forget(batch.at, view);
  }

  /** Stores the current file and begins the next. Returns the Unix time in milliseconds at which that begins. */
  beginFile(view: ClusterView): number {
    // Also what the disk did not take before.
    for (const file of this.#all) if (file.text !== null) this.#store(file);
    return this.#begin(view).from;
  }

  outline(): Outline {
    return { ...this.#outline.outline(), to: this.#options.now() };
  }

  /** A tape that begins with the whole picture and holds `at`, or the next one where that is forgotten. */
  async chunk(at: number): Promise<TapeChunk> {
    const { from, to, name, text } = this.#all.find((file) => file.to === null || at < file.to) as TapeFile;
    if (text !== null) return { from, to, text: `${text.join('\n')}\n` };
    return { from, to, text: await this.#options.storage.read(name) };
  }

  /** To be called after a reset. Deletes everything that was recorded. */
  clear(): void {
    const view = this.#options.view();
    for (const { name } of this.#all) this.#later(() => this.#options.storage.remove(name));
    this.#evidence = [];
    this.#files = [];
    this.#outline = OutlineBuilder.from(view, this.#options.now());
    this.#begin(view);
  }

  /** The last file is on disk then. */
  async close(): Promise<void> {
    const current = this.#files.at(-1);
    if (current !== undefined) this.#store(current);
    await this.#disk;
  }

  /** In order of time. */
  get #all(): TapeFile[] {
    return [...this.#evidence, ...this.#files].sort((left, right) => left.from - right.from);
  }

  #begin(view: ClusterView): TapeFile {
    this.#number += 1;
    const name = `${String(this.#number).padStart(6, '0')}.tape.jsonl`;
    const from = this.#options.now();
    const before = this.#files.at(-1);
    if (before !== undefined) before.to = from;
    const file: TapeFile = {
      name,
      from,
      to: null,
      size: 0,
      pictureSize: 0,
      text: [JSON.stringify(this.#header)],
    };
    this.#files.push(file);
    const underWay = this.#options.external?.underWay();
    this.#add(file, { ...this.#writer.frame({ ...view, at: file.from }), ...(underWay && { underWay }) });
    file.pictureSize = file.size;
    return file;
  }

  #tell(file: TapeFile, line: TapeLine): void {
    this.#options.onLine?.(line, this.#header.startedAt + line.t);
    this.#add(file, line);
  }

  #add(file: TapeFile, line: TapeLine): void {
    const text = JSON.stringify(line);
    file.text?.push(text);
    file.size += text.length + 1;
  }

  #store(file: TapeFile): void {
    this.#later(async () => {
      if (file.text === null) return;
      const size = await this.#options.storage.write(file.name, `${file.text.join('\n')}\n`);
      if (file !== this.#files.at(-1)) Object.assign(file, { text: null, size });
      this.#hasTrouble &&= this.#files.slice(0, -1).some(({ text }) => text !== null);
    });
  }

  #forget(now: number, { judgement }: ClusterView): void {
    const { durationMs, bytes, memoryBytes } = this.#limits;
    const [first] = this.#files;
    while (this.#files.length > 1) {
      const [oldest, next] = this.#files as [TapeFile, TapeFile];
      if (sizeOf(this.#files) <= bytes && now - next.from <= durationMs) break;
      this.#drop(oldest, judgement);
    }
    // What is not on disk is in memory, and must be little. Older files that are on disk stay.
    const waiting = this.#files.slice(0, -1).filter(({ text }) => text !== null);
    let inMemory = sizeOf(waiting);
    for (const file of waiting) {
      if (inMemory <= memoryBytes) break;
      inMemory -= file.size;
      this.#drop(file, judgement);
    }
    // An earlier outline precedes the first file, and stays as long as that file.
    if (this.#files[0] !== first) this.#outline.forgetBefore(this.#files[0]?.from ?? now);
  }

  /** Unless it shows how the first promise was broken. */
  #drop(file: TapeFile, judgement: ClusterView['judgement']): void {
    this.#files = this.#files.filter((other) => other !== file);
    const { from = Number.NaN, to = Number.NaN } = judgement?.broken ?? {};
    const isNear = (at: number) =>
      file.from - EVIDENCE_MS <= at && at <= (file.to ?? file.from) + EVIDENCE_MS;
    if (isNear(from) || isNear(to)) {
      this.#evidence.push(file);
      return;
    }
    file.text = null;
    this.#later(() => this.#options.storage.remove(file.name));
  }

  #later(work: () => Promise<void>): void {
    this.#disk = this.#disk.then(work).catch((error: unknown) => this.#trouble(error));
  }

  #trouble(error: unknown): void {
    if (!this.#hasTrouble) this.#options.onTrouble(error instanceof Error ? error.message : String(error));
    this.#hasTrouble = true;
  }
}

function sizeOf(files: readonly TapeFile[]): number {
  return files.reduce((sum, { size }) => sum + size, 0);
}
