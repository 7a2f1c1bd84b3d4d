// A tape that is being written: what the nodes of a cluster say, and lines of whoever else takes part. Nobody waits for
// it: a disk that cannot keep up costs lines, and the tape says how many.
import { constants, type FileHandle } from 'node:fs/promises';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterItem } from '../../analysis/model/cluster-view.ts';
import { TAPE_VERSION } from '../../analysis/model/recording-line.ts';
import { withoutClientNames } from '../../analysis/recording/client-names.ts';
import { TapeWriter } from '../../analysis/recording/writer.ts';
import { initialView } from '../../analysis/reducer/reduce.ts';
import { TimedSamples } from '../../analysis/reducer/timed-samples.ts';
import { openPrivateFile } from './private-file.ts';

const PENDING_BYTES_MAX = 64 * 1024 * 1024;

export interface TapeFileOptions {
  path: string;
  title: string;
  /** Milliseconds since 1970, to count from. */
  startedAt: number;
  /** Milliseconds since 1970. Without it, a clock that stands still while the machine sleeps. */
  now?: () => number;
  nodeIds: readonly NodeId[];
  /** The disk takes no more, and the tape ends here. Called once. */
  onFailure?: (error: Error) => void;
}

/** A piece of the file. */
export interface TapePiece {
  offset: number;
  bytes: number;
}

/** Milliseconds since 1970, whatever is done to the machine's clock meanwhile. */
export const steadyClock = () => performance.timeOrigin + performance.now();

export class TapeFile {
  readonly #file: FileHandle;
  readonly #startedAt: number;
  readonly #now: () => number;
  readonly #writer: TapeWriter;
  readonly #samples = new TimedSamples();
  readonly #onFailure: (error: Error) => void;
  #size = 0;
  #pendingBytes = 0;
  #dropped = 0;
  #failure: Error | null = null;
  /** Writes go one after another. */
  #last: Promise<void> = Promise.resolve();

  private constructor(
    file: FileHandle,
    { startedAt, now = steadyClock, onFailure = () => {} }: TapeFileOptions,
  ) {
    this.#file = file;
    this.#onFailure = onFailure;
    this.#startedAt = startedAt;
    this.#now = now;
    this.#writer = new TapeWriter(startedAt);
  }

  /** Begins the file anew; rejects where there can be none. */
  static async create(options: TapeFileOptions): Promise<TapeFile> {
    const { path, title, startedAt, nodeIds } = options;
    const tape = new TapeFile(await openPrivateFile(path, constants.O_RDWR), options);
    const header = { tape: TAPE_VERSION, title, source: 'quorumlab', nodes: nodeIds.map(String), startedAt };
    // Each node is in the picture from its first word on.
    const frame = tape.#writer.frame(initialView({ clusterId: title, at: startedAt, processes: [] }));
    tape.append([header, frame]);
    return tape;
  }

  /** What a node says, or is said to be. */
  add(item: ClusterItem): void {
    const now = this.#now();
    if (this.#pendingBytes > PENDING_BYTES_MAX) {
      this.#dropped += 1;
      return;
    }
    const line = this.#writer.line(item, now);
    if (line === null) return;
    const missing = this.#dropped === 0 ? [] : [{ t: now - this.#startedAt, dropped: this.#dropped }];
    this.#dropped = 0;
    this.append([...missing, line]);
    const sample = this.#samples.after(item, now);
    if (sample !== null) this.add(sample);
  }

  append(lines: readonly object[]): TapePiece {
    const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
    const bytes = Buffer.from(withoutClientNames(text));
    const piece = { offset: this.#size, bytes: bytes.length };
    this.#size += bytes.length;
    this.#pendingBytes += bytes.length;
    this.#last = this.#last.then(() => this.#write(bytes, piece.offset));
    return piece;
  }

  /** As it was written. Rejects when it could not be. */
  async read({ offset, bytes }: TapePiece): Promise<string> {
    await this.#settled();
    const buffer = Buffer.alloc(bytes);
    await this.#file.read(buffer, 0, bytes, offset);
    return buffer.toString('utf8');
  }

  /** Rejects when not all of it is in the file. */
  async close(): Promise<void> {
    try {
      await this.#settled();
    } finally {
      await this.#file.close();
    }
  }

  async #settled(): Promise<void> {
    await this.#last;
    if (this.#failure !== null) throw this.#failure;
  }

  async #write(bytes: Buffer, offset: number): Promise<void> {
    try {
      for (let at = 0; at < bytes.length && this.#failure === null; ) {
        const { bytesWritten } = await this.#file.write(bytes, at, bytes.length - at, offset + at);
        at += bytesWritten;
      }
    } catch (error) {
      this.#failure = error as Error;
      this.#onFailure(this.#failure);
    }
    this.#pendingBytes -= bytes.length;
  }
}
