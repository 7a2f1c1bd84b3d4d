// The interface of the client library.

import type { JsonText } from '../protocol/bytes/json-text.ts';
import type { ReplyItem } from '../protocol/json-lines/client.ts';
import type {
  ExpireCommand,
  ExpiryOptions,
  SetOptions,
  TransactionOperation,
  TransactionRequest,
} from '../protocol/json-lines/client-operation.ts';
import type { TransactionResult } from '../protocol/json-lines/client-result.ts';
import type { ClientKey, ClientValue, ReplyValue } from '../protocol/json-lines/client-value.ts';
import type { CallOptions, Receipt } from './call.ts';
import type { Members } from './members.ts';
import type { ReadOptions, ScanOptions, WriteOptions } from './options.ts';
import type { LinesPage } from './reply-reader.ts';
import type { Watch, WatchOptions } from './watch.ts';

/** An item of `bulkSet`: a key, a value and an optional expiry. */
export type BulkItem = readonly [key: ClientKey, value: ClientValue, expiry?: ExpiryOptions | undefined];

/** The fields of a node's reply to `status`, unchanged. */
export type StatusFields = Readonly<Record<string, unknown>>;

/** One page of a backup. All pages of a backup have the same revision. */
export interface BackupPage {
  revision: number;
  /** Estimated number of keys in the whole backup. */
  count: number;
  /** The keys in this page. JSON values are returned as JsonText. */
  items: readonly ReplyItem[];
}

interface WithReceipt {
  receipt: Receipt;
}

/**
 * A client for one cluster. It finds the leader and retries requests when that is safe. Calls reject with a
 * ClientError. Concurrent calls are not ordered: to order two calls, await the first.
 */
export interface Client {
  /**
   * Sets a key. `written` is false if the `onlyIf` condition failed. With `returnPrevious`, `previous` holds the old
   * value.
   */
  set(
    key: ClientKey,
    value: ClientValue,
    options?: WriteOptions & SetOptions,
  ): Promise<WithReceipt & { written: boolean; previous: ReplyValue; revision: number | null }>;
  /** Reads a key. If the key does not exist, `found` is false and `value` is null. */
  get(
    key: ClientKey,
    options?: ReadOptions,
  ): Promise<WithReceipt & { found: boolean; value: ReplyValue; revision: number | null }>;
  /** Deletes a key. `existed` is false if the key did not exist. */
  delete(key: ClientKey, options?: WriteOptions): Promise<WithReceipt & { existed: boolean }>;
  /** Writes all items atomically. If a key appears more than once, the last item wins. */
  bulkSet(items: Iterable<BulkItem>, options?: WriteOptions): Promise<WithReceipt & { count: number }>;
  /**
   * Sends a `bulk_load` request with items that are already valid JSON.
   * @internal
   */
  bulkLoad(
    itemsJson: readonly string[],
    options?: WriteOptions & { baseRevision?: number },
  ): Promise<
    WithReceipt & { count: number; replaced: number; replacedAt: readonly number[]; revision: number | null }
  >;
  /** Adds `by` (default 1) to a signed 64-bit integer and returns the result. A missing key is treated as 0. */
  incr(
    key: ClientKey,
    by?: number | bigint,
    options?: WriteOptions,
  ): Promise<WithReceipt & { value: bigint }>;
  /** Sets a key if its value equals `expected` (compare-and-swap). An `expected` of null requires a missing key. */
  cas(
    key: ClientKey,
    expected: ClientValue,
    value: ClientValue,
    options?: WriteOptions,
  ): Promise<WithReceipt & { swapped: boolean; current: ReplyValue }>;
  /** Returns a key's remaining TTL and its expiry time. Both are null if the key does not expire. */
  ttl(
    key: ClientKey,
    options?: ReadOptions,
  ): Promise<WithReceipt & { exists: boolean; ttlMs: number | null; expiresAt: number | null }>;
  /** Returns the length of a value in bytes, or 0 for a missing key. */
  strlen(key: ClientKey, options?: ReadOptions): Promise<WithReceipt & { length: number }>;
  /** Appends to a value and returns the new length in bytes. A missing key is treated as empty. */
  append(
    key: ClientKey,
    value: ClientValue,
    options?: WriteOptions,
  ): Promise<WithReceipt & { length: number }>;
  /** Returns bytes `start` through `end` of a value, inclusive. Negative offsets count from the end. */
  getrange(
    key: ClientKey,
    start: number,
    end: number,
    options?: ReadOptions,
  ): Promise<WithReceipt & { value: ReplyValue }>;
  /**
   * Sets a key's expiry, as a TTL in milliseconds or as a Unix time in milliseconds. `changed` is false if the key
   * does not exist or the `onlyIf` condition failed.
   */
  expire(
    key: ClientKey,
    end: number | { expiresAt: number },
    options?: WriteOptions & Pick<ExpireCommand, 'onlyIf'>,
  ): Promise<WithReceipt & { changed: boolean }>;
  /** Removes a key's TTL so that the key does not expire. */
  persist(key: ClientKey, options?: WriteOptions): Promise<WithReceipt & { changed: boolean }>;
  /** Executes a single operation. The operation and its result have the same form as in a transaction. */
  run(
    operation: TransactionOperation,
    options?: ReadOptions & WriteOptions,
  ): Promise<WithReceipt & TransactionResult>;
  /**
   * Evaluates the `compare` conditions, then executes the `success` or `failure` operations atomically. A JsonText
   * request uses the transaction format of the JSON protocol.
   */
  txn(
    request: TransactionRequest | JsonText,
    options?: WriteOptions,
  ): Promise<WithReceipt & { succeeded: boolean; results: readonly TransactionResult[] }>;
  /**
   * Opens a session in which the caller assigns sequence numbers, for example to retry writes after a restart. Each
   * sequence number is applied at most once. The cluster retains the 10,000 most recently used sessions.
   */
  openSession(options?: CallOptions): Promise<WithReceipt & { id: string }>;
  /**
   * Streams changes to a key or prefix in order. If its node fails, the watch resumes on another node without a gap.
   */
  watch(options?: WatchOptions): Watch;
  /** Reads one page in key order. `cursor` is null on the last page. With `match`, earlier pages may be empty. */
  scanPage(
    options?: ScanOptions,
  ): Promise<WithReceipt & { items: readonly ReplyItem[]; cursor: string | null; digest?: string }>;
  /** Iterates over keys in order, one page at a time. The scan may observe writes made between pages. */
  scan(options?: ScanOptions): AsyncGenerator<ReplyItem, void, undefined>;
  /** Reads all keys at a single revision. A backup cannot resume after an error; start a new one. */
  backup(options?: CallOptions): AsyncGenerator<BackupPage, void, undefined>;
  /**
   * Like `scanPage`, without parsing the items.
   * @internal
   */
  scanLines(options: ScanOptions): Promise<LinesPage>;
  /**
   * Like `backup`, without parsing the items.
   * @internal
   */
  backupLines(): AsyncGenerator<LinesPage & Omit<BackupPage, 'items'>, void, undefined>;
  /** Returns the status of the node at `address`, or of any node. Fails immediately if `address` is unreachable. */
  status(
    options?: CallOptions & { address?: string | undefined },
  ): Promise<WithReceipt & { status: StatusFields }>;
  /** Lists and changes the members of the cluster. */
  readonly members: Members;
  /** Checks that the node at `address`, or any node, responds. */
  ping(options?: CallOptions & { address?: string | undefined }): Promise<WithReceipt>;
  /** Closes the connections. Pending calls reject with `CLOSED`. */
  close(): void;
}
