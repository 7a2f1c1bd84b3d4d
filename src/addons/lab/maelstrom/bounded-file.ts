// A new file that stops growing at a size limit or at the first write error.
import { closeSync, openSync, writeFileSync } from 'node:fs';

export class BoundedFile {
  readonly path: string;
  readonly #onEnd: (error: Error | null) => void;
  #descriptor: number | null;
  #bytesLeft: number;
  #pending: Buffer[] = [];
  #hasEnded = false;

  /** Throws if the file exists. `onEnd` is called at most once: with null at the limit, or with a write error. */
  constructor(path: string, bytesMax: number, onEnd: (error: Error | null) => void) {
    this.path = path;
    this.#descriptor = openSync(path, 'wx', 0o600);
    this.#bytesLeft = bytesMax;
    this.#onEnd = onEnd;
  }

  /** Appends all of `bytes` or nothing. The writes of one event-loop iteration are combined. */
  append(bytes: Buffer): boolean {
    if (this.#hasEnded || this.#descriptor === null) return false;
    if (bytes.length > this.#bytesLeft) {
      this.#end(null);
      return false;
    }
    this.#bytesLeft -= bytes.length;
    if (this.#pending.push(bytes) === 1) setImmediate(() => this.#flush());
    return true;
  }

  /** Writes what is pending, followed by `trailer`, which may exceed the limit. */
  close(trailer?: Buffer): void {
    if (this.#descriptor === null) return;
    if (trailer !== undefined) this.#pending.push(trailer);
    this.#flush();
    closeSync(this.#descriptor);
    this.#descriptor = null;
  }

  #flush(): void {
    if (this.#descriptor === null || this.#pending.length === 0) return;
    const bytes = Buffer.concat(this.#pending);
    this.#pending = [];
    try {
      writeFileSync(this.#descriptor, bytes);
    } catch (error) {
      this.#end(error as Error);
    }
  }

  #end(error: Error | null): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#onEnd(error);
  }
}
