// Backups through the window, in the format of `quorumlab backup`. The window takes or gives one piece after the other, so it
// knows how far the work is, and ends it by not going on. Several pages of a browser may do so at the same time.

import {
  type BackupProgress,
  type BackupSummary,
  checkBackup,
  itemsOf,
  takeBackup,
} from '../../../engine/client/backup-file.ts';
import { type LoadProgress, loadItems } from '../../../engine/client/bulk-loader.ts';
import type { Client } from '../../../engine/client/client-api.ts';
import type { PositionStore } from '../../../engine/client/repeated-keys.ts';
import { byteStringFromText, readByteString } from '../../../engine/protocol/bytes/byte-string.ts';
import type { CallArgument, CallResult } from '../../shared/contract.ts';
import { lineBatchesOf } from '../../shared/text/formats.ts';
import type { LineBatches } from '../../shared/text/read-text.ts';

/** As many as there can be pages. */
const TRANSFERS_MAX = 32;
/** The result of a check holds a filter of 16 MiB. */
const CHECKS_MAX = 4;

/** The backend may have no disk. A backup that a cluster wrote repeats no key. */
const NO_OVERFLOW: PositionStore = {
  setAll: () => {
    throw new Error(
      'The file repeats too many keys that have "expires_at". Load it with "quorumlab restore".',
    );
  },
  get: () => undefined,
};

export class KeyTransfers {
  readonly #client: () => Client;
  readonly #backups = new Transfers<{ pieces: AsyncGenerator<Uint8Array>; progress: BackupProgress }>(
    TRANSFERS_MAX,
  );
  readonly #checks = new Transfers<SentFile<BackupSummary>>(CHECKS_MAX);
  readonly #restores = new Transfers<SentFile<LoadProgress>>(TRANSFERS_MAX);

  constructor(client: () => Client) {
    this.#client = client;
  }

  /** Of its calls in src/shared/contract.ts. */
  handlers() {
    return {
      'backup:next': (asked: CallArgument<'backup:next'>) => this.#next(asked),
      'restore:check': (asked: CallArgument<'restore:check'>) => this.#check(asked),
      'restore:write': (asked: CallArgument<'restore:write'>) => this.#write(asked),
    };
  }

  async #next({ id }: CallArgument<'backup:next'>): Promise<CallResult<'backup:next'>> {
    const { pieces, progress } = this.#backups.of(id, () => {
      const begun = { keys: 0, keysTotal: 0 };
      return { pieces: takeBackup(this.#client(), (now) => Object.assign(begun, now)), progress: begun };
    });
    const { value, done } = await pieces.next();
    return { text: done === true ? null : new TextDecoder().decode(value), ...progress };
  }

  async #check({ id, text }: CallArgument<'restore:check'>): Promise<CallResult<'restore:check'>> {
    const summary = await this.#checks
      .of(id, () => new SentFile<BackupSummary>((lines) => checkBackup(lines, NO_OVERFLOW)))
      .send(text);
    return summary && { keys: summary.keys, revision: summary.revision, takenAt: summary.takenAt };
  }

  async #write({
    id,
    checkId = '',
    text,
    from,
  }: CallArgument<'restore:write'>): Promise<CallResult<'restore:write'>> {
    const begin = () =>
      new SentFile<LoadProgress>(async (lines, onProgress) => {
        const checked = await this.#checks.of(checkId, requireCheck).result;
        return loadItems(this.#client(), itemsOf(lines), {
          ...checked,
          from,
          onProgress,
          isSequential: true,
        });
      });
    const restore = this.#restores.of(id, begin);
    // What was written before an error is told with it: the restore goes on from there.
    const [end, more] = await restore.send(text).then(
      (result) => [result, {}] as const,
      (error: Error) => [null, { trouble: error.message }] as const,
    );
    const done = end ?? restore.progress;
    if (done === null) return { keys: 0, replaced: 0, replacedFirst: [], reached: from, ...more };
    const replacedFirst = done.replacedFirst.map((key) =>
      typeof key === 'string' ? byteStringFromText(key) : readByteString(key),
    );
    return { ...done, replacedFirst, ...more };
  }
}

function requireCheck(): never {
  throw new Error('The file must be checked again. Close this message, and select the file.');
}

/** Those under way, by their ids. */
class Transfers<T> {
  readonly #all = new Map<string, T>();
  readonly #sizeMax: number;

  constructor(sizeMax: number) {
    this.#sizeMax = sizeMax;
  }

  of(id: string, begin: () => T): T {
    const found = this.#all.get(id) ?? begin();
    this.#all.delete(id);
    this.#all.set(id, found);
    // What nobody has asked for longest was stopped.
    const [oldest] = this.#all.keys();
    if (this.#all.size > this.#sizeMax && oldest !== undefined) this.#all.delete(oldest);
    return found;
  }
}

/** Work on the lines of a file that comes in pieces. */
class SentFile<T> {
  progress: T | null = null;
  #give: (text: string | null) => void = () => {};
  #onAsked: () => void = () => {};
  #piece = this.#nextPiece();
  readonly result: Promise<T>;

  constructor(work: (lines: LineBatches, show: (progress: T) => void) => Promise<T>) {
    // The window sends text that it has already decompressed.
    const lines = lineBatchesOf(this.#pieces(), 'backup', (chunks) => chunks);
    this.result = work(lines, (progress) => {
      this.progress = progress;
    });
    // `send` reports the error.
    this.result.catch(() => undefined);
  }

  /**
   * Resolves when the work is done with the piece, so that nothing goes on behind the back of a window that stops. `text` null
   * is the end of the file, and gives the result.
   */
  async send(text: string | null): Promise<T | null> {
    const asked = new Promise<void>((resolve) => {
      this.#onAsked = resolve;
    });
    this.#give(text);
    if (text === null) return await this.result;
    await Promise.race([asked, this.result]);
    return null;
  }

  #nextPiece(): Promise<string | null> {
    return new Promise((resolve) => {
      this.#give = resolve;
    });
  }

  async *#pieces(): AsyncGenerator<Uint8Array, void, undefined> {
    for (let text = await this.#piece; text !== null; text = await this.#piece) {
      this.#piece = this.#nextPiece();
      yield new TextEncoder().encode(text);
      this.#onAsked();
    }
  }
}
