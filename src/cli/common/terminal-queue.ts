// Queues output while a terminal is paused, as by Ctrl-S. Node.js writes to a terminal synchronously, which would stop a node.
import { constants, openSync, writeSync } from 'node:fs';

const QUEUED_BYTES_MAX = 1024 * 1024;
const RETRY_MS = 100;

export interface Terminal {
  /** A non-blocking descriptor. */
  descriptor: number;
  /** The blocking stream of the same terminal. */
  stream: { write(bytes: Uint8Array): unknown };
}

/** Opens the terminal again, so that the shell's descriptor stays blocking. Returns null where that is not possible. */
export function reopenTerminal(stream: NodeJS.WriteStream & { fd: number }): Terminal | null {
  if (process.platform !== 'linux' || !stream.isTTY) return null;
  const flags = constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY;
  try {
    return { descriptor: openSync(`/proc/self/fd/${stream.fd}`, flags), stream };
  } catch {
    // The terminal belongs to another user, or /proc is not mounted.
    return null;
  }
}

export class TerminalQueue {
  readonly #queued: { terminal: Terminal; bytes: Uint8Array }[] = [];
  #queuedBytes = 0;
  /** Set from an overflow until the queue is empty, so that the output has one gap and the notice marks its place. */
  #dropped: { terminal: Terminal; lines: number } | null = null;

  /** Writes or queues the text. A fatal message is never dropped, because it is the reason for the exit. */
  write(terminal: Terminal, text: string, isFatal: boolean = false): void {
    const isWaiting = this.#queued.length > 0;
    if (isFatal) this.#reportDropped();
    const overflows = !isFatal && this.#queuedBytes + Buffer.byteLength(text) > QUEUED_BYTES_MAX;
    if (this.#dropped === null && !overflows) {
      this.#push(terminal, text);
    } else {
      this.#dropped ??= { terminal, lines: 0 };
      this.#dropped.lines += text.trimEnd().split('\n').length;
    }
    if (!isWaiting) this.#flush();
  }

  /** Writes the remaining output, and blocks until the terminal has accepted it. */
  drain(): void {
    this.#reportDropped();
    for (const { terminal, bytes } of this.#queued.splice(0)) terminal.stream.write(bytes);
    this.#queuedBytes = 0;
  }

  #push(terminal: Terminal, text: string): void {
    const bytes = Buffer.from(text);
    this.#queued.push({ terminal, bytes });
    this.#queuedBytes += bytes.length;
  }

  #reportDropped(): void {
    if (this.#dropped === null) return;
    const { terminal, lines } = this.#dropped;
    this.#dropped = null;
    this.#push(terminal, `the terminal did not accept output; lines dropped: ${lines}\n`);
  }

  #flush(): void {
    for (;;) {
      if (this.#queued.length === 0) this.#reportDropped();
      const [first] = this.#queued;
      if (first === undefined) return;
      const writtenBytes = writeAvailable(first.terminal, first.bytes);
      if (writtenBytes === 0 && first.bytes.length > 0) break;
      this.#queuedBytes -= writtenBytes;
      first.bytes = first.bytes.subarray(writtenBytes);
      if (first.bytes.length === 0) this.#queued.shift();
    }
    setTimeout(() => this.#flush(), RETRY_MS).unref();
  }
}

/** Returns the number of bytes consumed: 0 if the terminal is paused, and all of them if it was closed. */
function writeAvailable({ descriptor }: Terminal, bytes: Uint8Array): number {
  try {
    return writeSync(descriptor, bytes);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EAGAIN' ? 0 : bytes.length;
  }
}
