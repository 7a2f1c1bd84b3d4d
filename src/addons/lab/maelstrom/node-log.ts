// The standard error of one node, across its incarnations. A long log keeps its beginning and its end.
import { BoundedFile } from './bounded-file.ts';
import { excerpt } from './message.ts';
import type { Report } from './types.ts';

const LOG_MIB = 16;
const TAIL_BYTES = 64 * 1024;
const QUOTED_BYTES = 4096;
const QUOTED_LINES = 5;

export class NodeLog {
  readonly #file: BoundedFile;
  #tail: Buffer = Buffer.alloc(0);
  #omittedBytes = 0;
  #recent: Buffer = Buffer.alloc(0);

  constructor(name: string, path: string, report: Report) {
    this.#file = new BoundedFile(path, LOG_MIB * 1024 * 1024, (error) =>
      report(
        'logLimit',
        error === null
          ? `${name} wrote more than ${LOG_MIB} MiB to standard error, so ${path} has only the beginning and the end. Log less or use a shorter run to keep all of it.`
          : `Cannot write ${path}: ${error.message}. Free some disk space to keep the logs.`,
      ),
    );
  }

  get path(): string {
    return this.#file.path;
  }

  /** The last lines that the node wrote, indented and safe for a terminal. */
  get lastLines(): string[] {
    const lines = this.#recent.toString().split(/\r?\n/);
    const written = lines.filter((line) => line.trim() !== '');
    return written.slice(-QUOTED_LINES).map((line) => `  ${excerpt(line.replaceAll('\t', '  '), 200)}`);
  }

  write(chunk: Buffer): void {
    this.#recent = lastBytes(this.#recent, chunk, QUOTED_BYTES);
    if (this.#file.append(chunk)) return;
    this.#omittedBytes += chunk.length;
    this.#tail = lastBytes(this.#tail, chunk, TAIL_BYTES);
  }

  close(): void {
    const omitted = this.#omittedBytes - this.#tail.length;
    const gap = omitted > 0 ? `\n[quorumlab omitted ${omitted} bytes]\n` : '';
    this.#file.close(Buffer.concat([Buffer.from(gap), this.#tail]));
  }
}

function lastBytes(earlier: Buffer, later: Buffer, count: number): Buffer {
  return (later.length >= count ? later : Buffer.concat([earlier, later])).subarray(-count);
}
