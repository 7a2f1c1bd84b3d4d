// Writes the items of a validated file into a cluster, in batches of which several are in flight. It sends each item as the
// JSON that it gets. Keys that are not in the file stay unchanged.

import { U48_MAX } from '../protocol/bytes/little-endian.ts';
import type { ClientKey } from '../protocol/json-lines/client-value.ts';
import { REPLACED_LISTED_MAX } from '../protocol/operations/bulk-load.ts';
import type { BulkItem, Client } from './client-api.ts';
import { ClientError, refusedLocally } from './client-error.ts';
import { describeKey, readItem, requestJson } from './item-line.ts';
import type { ItemSizes } from './item-sizes.ts';
import { describeTarget } from './load-target.ts';
import type { RepeatedKeys } from './repeated-keys.ts';

/** The position at which an interrupted load of the same file resumes. */
export interface LoadPoint {
  /** The number of leading items whose batches were all acknowledged. */
  done: number;
  /** The cluster's revision before the first batch. A key with a later revision may be the load's own. */
  began: number;
}

/** For a resumed load, the counts exclude the earlier part. */
export interface LoadProgress {
  /** The number of items that were written. */
  keys: number;
  /** How many of their keys existed before. */
  replaced: number;
  /** The first few of those keys. */
  replacedFirst: readonly ClientKey[];
  /** The number of items that were skipped because they had expired. */
  expired: number;
  /** The items that etcd rejected, such as an empty key or a large value, with the first one's reason. */
  leftOut?: { keys: number; first: ClientKey; why: string };
  reached: LoadPoint;
}

/** The result of validating a file. */
export interface CheckedItems {
  repeats: RepeatedKeys;
  sizes: ItemSizes;
}

export interface LoadOptions extends CheckedItems {
  from?: LoadPoint | null | undefined;
  /** Ends the load after the batches that are in flight. */
  signal?: AbortSignal | undefined;
  /** Acknowledges each batch before it reads further items, for a caller that stops by withholding them. */
  isSequential?: boolean;
  onProgress?: ((progress: LoadProgress) => void) | undefined;
}

const BATCH_ITEMS_MAX = 1000;
const IN_FLIGHT_MAX = 4;
/** A batch's deadline includes the transfer of the batches before it, so their total must suit a slow link. */
const BATCH_CHARACTERS_MAX = (1024 * 1024) / IN_FLIGHT_MAX;

/** Consecutive items of the file. Null stands for an item that a later one supersedes. */
type Batch = readonly (string | null)[];

/** Adds an acknowledged part of a batch to the progress. */
type Update = (progress: LoadProgress) => LoadProgress;

/**
 * Resolves when all items are written or the signal has aborted. If an item exceeds the node's limits, it rejects before
 * the first write. After an error, no batch remains in flight.
 */
export async function loadItems(
  client: Pick<Client, 'bulkLoad' | 'status'>,
  chunks: AsyncIterable<readonly string[]>,
  options: LoadOptions,
): Promise<LoadProgress> {
  const { isAdapter, limits } = await describeTarget(client);
  const refusal = limits && options.sizes.refusal(limits);
  if (refusal !== null) throw refusedLocally('TOO_LARGE', `${refusal}. Nothing was written`);
  return new BulkLoader(client, options, isAdapter).run(chunks);
}

class BulkLoader {
  readonly #client: Pick<Client, 'bulkLoad'>;
  readonly #options: LoadOptions;
  /** An adapter does not report its store's limits, so the items that it rejects are left out. */
  readonly #isAdapter: boolean;
  /** In the order of the file. A batch that was split has an update for each part that was acknowledged. */
  readonly #inFlight: Promise<{ updates: Update[]; failure?: { error: unknown } }>[] = [];
  #progress: LoadProgress;
  #batchItemsMax = BATCH_ITEMS_MAX;

  constructor(client: Pick<Client, 'bulkLoad'>, options: LoadOptions, isAdapter: boolean) {
    this.#client = client;
    this.#isAdapter = isAdapter;
    this.#options = options;
    const reached = options.from ?? { done: 0, began: U48_MAX };
    this.#progress = { keys: 0, replaced: 0, replacedFirst: [], expired: 0, reached };
  }

  async run(chunks: AsyncIterable<readonly string[]>): Promise<LoadProgress> {
    const { repeats, from, signal, isSequential } = this.#options;
    let start = this.#progress.reached.done;
    try {
      for await (const batch of this.#batchesOf(chunks)) {
        // Retries can reorder concurrent batches. The first write finds the revision at which the load began.
        const mayRepeat = repeats.mayRepeat(start, start + batch.length);
        const mustWait = mayRepeat || this.#progress.keys === 0;
        const isLarge = (batch[0]?.length ?? 0) > BATCH_CHARACTERS_MAX;
        await this.#settle(mustWait || isLarge ? 0 : IN_FLIGHT_MAX - 1);
        if (signal?.aborted) break;
        // Unless the batch can overwrite the load's own keys, a newer key is another client's, and counts as replaced.
        this.#send(batch, mayRepeat || from ? this.#progress.reached.began : U48_MAX);
        start += batch.length;
        if (isSequential) await this.#settle(0);
      }
    } finally {
      await this.#settle(0);
    }
    return this.#progress;
  }

  /** Yields the items after the resumed position, in batches of bounded count and size. */
  async *#batchesOf(chunks: AsyncIterable<readonly string[]>): AsyncGenerator<Batch, void, undefined> {
    const { repeats, from } = this.#options;
    let batch: (string | null)[] = [];
    let [characters, position] = [0, -1];
    for await (const chunk of reread(chunks)) {
      for (const json of chunk) {
        if (++position >= repeats.count) throw changedFile('it has more items');
        if (position < (from?.done ?? 0)) continue;
        const isFull = batch.length >= this.#batchItemsMax || characters + json.length > BATCH_CHARACTERS_MAX;
        if (isFull && batch.length > 0) {
          yield batch;
          [batch, characters] = [[], 0];
        }
        if (repeats.isSuperseded(position, () => parsed(json)[0])) batch.push(null);
        else batch.push(requestJson(json, () => parsed(json)));
        characters += json.length;
      }
    }
    if (position + 1 < repeats.count) throw changedFile('it has fewer items');
    if (batch.length > 0) yield batch;
  }

  #send(batch: Batch, baseRevision: number): void {
    const updates: Update[] = [];
    this.#inFlight.push(
      this.#write(batch, baseRevision, updates).then(
        () => ({ updates }),
        (error: unknown) => ({ updates, failure: { error } }),
      ),
    );
  }

  /** Waits until `remaining` batches are in flight. The progress never passes a batch that was not acknowledged. */
  async #settle(remaining: number): Promise<void> {
    while (this.#inFlight.length > remaining) {
      const { updates = [], failure } = (await this.#inFlight.shift()) ?? {};
      for (const update of updates) {
        this.#progress = update(this.#progress);
        this.#options.onProgress?.(this.#progress);
      }
      if (failure === undefined) continue;
      await this.#countLaterReplacements();
      throw failure.error;
    }
  }

  /** A resumed load repeats the batches after a failed one, but can no longer see which keys they have replaced. */
  async #countLaterReplacements(): Promise<void> {
    const later = await Promise.all(this.#inFlight.splice(0));
    for (const update of later.flatMap(({ updates }) => updates)) {
      const { replaced, replacedFirst } = update(this.#progress);
      this.#progress = { ...this.#progress, replaced, replacedFirst };
      this.#options.onProgress?.(this.#progress);
    }
  }

  /** Writes the batch, or else its halves in order. */
  async #write(batch: Batch, baseRevision: number, updates: Update[]): Promise<void> {
    const items = batch.filter((json) => json !== null);
    const advance = ({ done, began }: LoadPoint, revision = Infinity): LoadPoint => ({
      done: done + batch.length,
      began: Math.min(began, revision - 1),
    });
    if (items.length === 0) {
      updates.push((before) => ({ ...before, reached: advance(before.reached) }));
      return;
    }
    try {
      const result = await this.#client.bulkLoad(items, { baseRevision });
      const replaced = result.replacedAt.map((at) => parsed(items[at] ?? '')[0]);
      updates.push((before) => ({
        ...before,
        keys: before.keys + result.count,
        expired: before.expired + items.length - result.count,
        replaced: before.replaced + result.replaced,
        replacedFirst: [...before.replacedFirst, ...replaced].slice(0, REPLACED_LISTED_MAX),
        reached: advance(before.reached, result.revision ?? undefined),
      }));
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      const isTooLarge = error.code === 'TOO_LARGE';
      if (!isTooLarge && !(this.#isAdapter && error.code === 'INVALID_ARGUMENT')) throw error;
      if (items.length === 1) {
        const [key] = parsed(items[0] ?? '');
        if (!this.#isAdapter)
          throw new ClientError(`cannot write ${describeKey(key)}: ${error.message}`, error);
        const first = { keys: 0, first: key, why: error.message };
        updates.push(({ leftOut = first, ...before }) => ({
          ...before,
          leftOut: { ...leftOut, keys: leftOut.keys + 1 },
          reached: advance(before.reached),
        }));
        return;
      }
      const half = Math.ceil(batch.length / 2);
      if (isTooLarge) this.#batchItemsMax = Math.min(this.#batchItemsMax, half);
      await this.#write(batch.slice(0, half), baseRevision, updates);
      await this.#write(batch.slice(half), baseRevision, updates);
    }
  }
}

function parsed(json: string): BulkItem {
  const item = readItem(json);
  if (typeof item === 'string') throw changedFile(item);
  return item;
}

/** Turns a failure of the second pass into a ClientError, for which the callers report what was already written. */
async function* reread<Chunk>(chunks: AsyncIterable<Chunk>): AsyncGenerator<Chunk, void, undefined> {
  try {
    yield* chunks;
  } catch (error) {
    throw refusedLocally('INVALID_ARGUMENT', `cannot read the file again: ${(error as Error).message}`);
  }
}

function changedFile(reason: string): ClientError {
  return refusedLocally('INVALID_ARGUMENT', `the file has changed since it was checked: ${reason}`);
}
