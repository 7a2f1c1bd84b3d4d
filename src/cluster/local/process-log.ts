// Writes what a node's process prints to a file, and keeps the last lines of its standard error for the exit reason.
import { createWriteStream, mkdirSync, renameSync, statSync, type WriteStream } from 'node:fs';
import { dirname } from 'node:path';
import { FOREGROUND_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { inTime } from '../../../engine/replica/runtime/with-timeout.ts';
import { lastErrorLine } from './exit-reason.ts';

const LOG_BYTES_MAX = 8 * 1024 * 1024;
const TAIL_CHARACTERS_MAX = 2000;
/** A child of the process can keep its output open. */
const DRAIN_MS_MAX = 2000;

export interface ProcessLog {
  /** The last lines of standard error, without colours. */
  tail(): string;
  /** Reads standard error to its end. Call it after the exit, which a busy parent can receive before the last lines. */
  drain(): Promise<void>;
  close(): void;
}

/**
 * Appends both streams to `path`. A file that has grown to 8 MiB is renamed to `path`.1. `onLine` gets the lines of standard
 * error.
 */
export function logProcess(
  path: string,
  streams: { out: NodeJS.ReadableStream | null; error: NodeJS.ReadableStream | null },
  onLine: (line: string) => void,
): ProcessLog {
  let bytes = prepare(path);
  let file = open(path);
  const write = (chunk: Buffer) => {
    if (bytes > LOG_BYTES_MAX) {
      file.end();
      try {
        renameSync(path, `${path}.1`);
      } catch {
        // Deleted, or on a disk that takes nothing: it goes on in the same file.
      }
      file = open(path);
      bytes = 0;
    }
    bytes += chunk.length;
    file.write(chunk);
  };
  let tail = '';
  let rest = '';
  streams.out?.on('data', write);
  const readError = (chunk: Buffer): void => {
    write(chunk);
    const text = chunk.toString('utf8');
    tail = (tail + text).slice(-TAIL_CHARACTERS_MAX);
    const lines = (rest + text).split('\n');
    rest = (lines.pop() ?? '').slice(-TAIL_CHARACTERS_MAX);
    for (const line of lines) onLine(lastErrorLine(line));
  };
  streams.error?.on('data', readError);
  return {
    async drain() {
      // Electron removes the stream's listeners right after its exit event.
      await Promise.resolve();
      if (!streams.error?.readable) return;
      const stream = streams.error.off('data', readError).on('data', readError);
      await inTime(
        new Promise((resolve) => stream.once('end', resolve).resume()),
        DRAIN_MS_MAX,
        FOREGROUND_CLOCK,
      );
    },
    tail: () => tail.trim(),
    close() {
      streams.out?.off('data', write);
      streams.error?.off('data', readError);
      file.end();
    },
  };
}

/** Makes the folder, and returns the size of the file. The process runs by now, and does so without a log if it must. */
function prepare(path: string): number {
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    return statSync(path).size;
  } catch {
    return 0;
  }
}

function open(path: string): WriteStream {
  const file = createWriteStream(path, { flags: 'a', mode: 0o600 });
  // An unhandled error, such as a full disk, would end this process. The node reports a full disk itself.
  file.on('error', () => undefined);
  return file;
}
