// Writes the keys of a backup into a cluster, batch by batch. Each batch is one transaction, which also tells which of its
// keys existed before.

import { JsonText } from '../protocol/bytes/json-text.ts';
import type { ClientKey } from '../protocol/json-lines/client-value.ts';
import type { BulkItem, Client } from './client-api.ts';
import { ClientError } from './client-error.ts';
import { withoutExpired } from './expired-items.ts';

/** Where a restore that ended early goes on, with the same file. */
export interface RestorePoint {
  /** So many keys of the file are done with. */
  done: number;
  /** The cluster's revision before the restore began: what is newer was not there before. */
  began: number;
}

/** Of a restore that goes on: without the part before. */
export interface RestoreProgress {
  /** Written so far. */
  keys: number;
  /** How many of them existed before. */
  replaced: number;
  /** The first few of them. */
  replacedFirst: readonly ClientKey[];
  /** The number of entries that were skipped because they had expired. */
  expired: number;
  /** What etcd does not take, such as an empty key or a large value, and why the first was refused. Absent: nothing. */
  leftOut?: { keys: number; first: ClientKey; why: string };
  reached: RestorePoint;
}

export interface RestoreOptions {
  from?: RestorePoint | null | undefined;
  /** Ends the restore after the batch that is under way. */
  signal?: AbortSignal | undefined;
  /** Reads the next batch while one is written. A caller that stops by withholding items would miss that write. */
  readsAhead?: boolean;
  onProgress?: ((progress: RestoreProgress) => void) | undefined;
}

const BATCH_KEYS_MAX = 1000;
const BATCH_BYTES_MAX = 1024 * 1024;
export const REPLACED_NAMED_MAX = 5;
/** etcd takes 128 operations in a request, or what it is set to, and 1.5 MiB. Our own nodes do not speak so. */
const OF_ETCD = /^(etcdserver|grpc): /;

/** Keys that are not in the backup stay as they are. After an error it can go on from what it had reached. */
export async function restoreItems(
  client: Pick<Client, 'txn' | 'run'>,
  items: AsyncIterable<BulkItem>,
  { from, signal, readsAhead = false, onProgress = () => {} }: RestoreOptions = {},
): Promise<RestoreProgress> {
  const replacedFirst: ClientKey[] = [];
  let done: RestoreProgress = {
    keys: 0,
    replaced: 0,
    replacedFirst,
    expired: 0,
    reached: from ?? { done: 0, began: Number.MAX_SAFE_INTEGER },
  };
  let batchKeysMax = BATCH_KEYS_MAX;
  const writeAll = async (items: readonly BulkItem[]): Promise<void> => {
    const goOn = (change: Partial<RestoreProgress>, began = done.reached.began) => {
      done = { ...done, ...change, reached: { began, done: done.reached.done + items.length } };
      onProgress(done);
    };
    const live = await withoutExpired(client, items);
    const expired = done.expired + items.length - live.length;
    if (live.length === 0) return goOn({ expired });
    try {
      const { present, revision } = await writeBatch(client, live);
      const began = Math.min(done.reached.began, revision - 1);
      // Only one that goes on can meet its own keys: in any other, what is newer was written by somebody else meanwhile.
      const older = present.flatMap(([key, written]) => (from == null || written <= began ? [key] : []));
      replacedFirst.push(...older.slice(0, REPLACED_NAMED_MAX - replacedFirst.length));
      goOn({ keys: done.keys + live.length, replaced: done.replaced + older.length, expired }, began);
    } catch (error) {
      // Of our own nodes, which count the values that are replaced too.
      const isTooMuch = items.length > 1 && error instanceof ClientError && error.code === 'TOO_LARGE';
      if (!isTooMuch && !isAboutKeys(error)) throw error;
      const [first] = items;
      if (first !== undefined && items.length === 1) {
        const { keys, ...reason } = done.leftOut ?? { keys: 0, first: first[0], why: error.message };
        return goOn({ leftOut: { keys: keys + 1, ...reason } });
      }
      const half = Math.ceil(items.length / 2);
      if (/too many operations/.test(error.message)) batchKeysMax = Math.min(batchKeysMax, half);
      await writeAll(items.slice(0, half));
      await writeAll(items.slice(half));
    }
  };
  let writing: Promise<void> = Promise.resolve();
  try {
    for await (const batch of batchesOf(items, done.reached.done, () => batchKeysMax)) {
      await writing;
      if (signal?.aborted) break;
      writing = writeAll(batch);
      // A failure is thrown when the write is awaited.
      writing.catch(() => {});
      if (!readsAhead) await writing;
    }
  } finally {
    await writing;
  }
  return done;
}

/** Yields the items after the first `skipped` in batches of bounded count and size. */
async function* batchesOf(
  items: AsyncIterable<BulkItem>,
  skipped: number,
  keysMax: () => number,
): AsyncGenerator<BulkItem[], void, undefined> {
  let batch: BulkItem[] = [];
  let bytes = 0;
  let position = 0;
  for await (const item of items) {
    if (position++ < skipped) continue;
    const size = sizeOf(item);
    if (batch.length >= keysMax() || (batch.length > 0 && bytes + size > BATCH_BYTES_MAX)) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(item);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}

/** True when etcd would take other keys, or fewer at a time. */
function isAboutKeys(error: unknown): error is ClientError {
  if (!(error instanceof ClientError) || !OF_ETCD.test(error.message)) return false;
  return error.code === 'INVALID_ARGUMENT' || error.code === 'TOO_LARGE';
}

/**
 * Returns the revision that it got, and the keys that were there, with theirs. One `set` for each key: a `bulk_set` would be a
 * transaction within another one to etcd, whose writes it does not count towards its quota.
 */
async function writeBatch(client: Pick<Client, 'txn'>, batch: readonly BulkItem[]) {
  const { results } = await client.txn({
    success: [
      ...batch.map(([key]) => ({ command: 'strlen', key }) as const),
      ...batch.map(([key, value, end]) => ({ command: 'set', key, value, ...end }) as const),
    ],
  });
  const present = batch.flatMap(([key], at): [ClientKey, number][] => {
    const revision = results[at]?.revision ?? null;
    return revision === null ? [] : [[key, revision]];
  });
  return { present, revision: results.at(-1)?.revision ?? Number.MAX_SAFE_INTEGER };
}

/** About how many bytes it takes in a request. */
function sizeOf([key, value]: BulkItem): number {
  if (typeof value === 'string' || value instanceof Uint8Array) return key.length + value.length;
  return key.length + (value instanceof JsonText ? value.text.length : 32);
}
