// The keys of the cluster for the tab Keys. The window asks for one page or one batch at a time, so it sees how far long work
// is, and ends it by not going on.

import type { Client } from '../../../engine/client/client-api.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import type { ScanOptions } from '../../../engine/client/options.ts';
import {
  type ByteString,
  byteStringFromText,
  bytesFromByteString,
  readByteString,
  textFromByteString,
  truncateBytes,
} from '../../../engine/protocol/bytes/byte-string.ts';
import { JsonText } from '../../../engine/protocol/bytes/json-text.ts';
import type { ReplyItem } from '../../../engine/protocol/json-lines/client.ts';
import type { TransactionOperation } from '../../../engine/protocol/json-lines/client-operation.ts';
import type { ReplyValue } from '../../../engine/protocol/json-lines/client-value.ts';
import { decodeCursor, encodeCursor } from '../../../engine/protocol/json-lines/scan-cursor.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { CallArgument, CallResult } from '../../shared/contract.ts';
import {
  type KeyCopies,
  type KeyCopy,
  type KeyRecord,
  type KeyRow,
  PATTERN_CHARACTERS,
  PREVIEW_BYTES_MAX,
  SHOWN_BYTES_MAX,
  type StoredBytes,
} from '../../shared/key-view.ts';
import type { CardCopies } from './expiry-tracker.ts';
import { CopyReader, type CopyReaderOptions } from './key-copies.ts';
import { KeyPattern } from './key-pattern.ts';

const PREVIEW_CHARACTERS_MAX = 160;
/** The user would not wait longer for a list. */
const DEADLINE_MS = 3_000;
/** Few enough for a busy node to go on with its other work between two batches. */
const BATCH_KEYS = 2000;
/** A UTF-16 code unit takes at most three bytes in UTF-8. */
const ROW_BYTES_MAX = 3 * PREVIEW_CHARACTERS_MAX;
const CACHED_PAGES_MAX = 32;

type ScanPage = Awaited<ReturnType<Client['scanPage']>>;

export interface KeyBrowserOptions extends CopyReaderOptions {
  /** Gives JSON values as text. */
  client: () => Client;
  /** Receives the copies of the key that the cards show, or null when that key is replaced or cleared. */
  onCardCopies?: (copies: CardCopies | null) => void;
}

export class KeyBrowser {
  readonly #options: KeyBrowserOptions;
  /** The latest page of each scan, least recently used first. */
  readonly #pages = new Map<string, ScanPage>();
  readonly #nodes: CopyReader;
  /** The last key that the user wrote. */
  #writtenKey: ByteString | null = null;
  /** Whether that key was part of a console command. */
  #isKeyTyped = false;

  constructor(options: KeyBrowserOptions) {
    this.#options = options;
    this.#nodes = new CopyReader(options);
  }

  /** Answers the calls of src/shared/contract.ts that are about keys. */
  handlers() {
    return {
      'keys:list': (asked: CallArgument<'keys:list'>) => this.list(asked).catch(explainRead),
      'keys:read': (asked: CallArgument<'keys:read'>) => this.read(asked).catch(explainRead),
      'keys:copies': (asked: CallArgument<'keys:copies'>) => this.copies(asked.key ?? this.#writtenKey),
      'keys:write': (asked: CallArgument<'keys:write'>) => this.write(asked),
      'keys:count': (asked: CallArgument<'keys:count'>) => this.count(asked).catch(explainRead),
      'keys:delete': (asked: CallArgument<'keys:delete'>) => this.deleteBatch(asked),
    };
  }

  async list({ filter, after, limit }: CallArgument<'keys:list'>): Promise<CallResult<'keys:list'>> {
    const { items, next } = await this.#page(filter, after, limit, ROW_BYTES_MAX);
    return { rows: items.map(rowOf), next };
  }

  async read({ key, nodeId }: CallArgument<'keys:read'>): Promise<KeyRecord | null> {
    return (await this.#record(key, nodeId)).record;
  }

  async copies(key: ByteString | null): Promise<KeyCopies | null> {
    if (key === null) return null;
    const copies = await this.#nodes.readAll(async (nodeId) => ({
      nodeId,
      ...(await this.#record(key, nodeId)),
    }));
    if (key === this.#writtenKey) this.#options.onCardCopies?.({ key, copies, isTyped: this.#isKeyTyped });
    return { key, copies };
  }

  /** Sets the key that the cards show. */
  noteWrite(key: ReplyItem['key']): void {
    this.#showOnCards(keyBytes(key));
    this.#isKeyTyped = true;
  }

  /** Closes the connections to single nodes, and clears the key that the cards show. */
  reset(): void {
    this.#nodes.close();
    this.#showOnCards(null);
  }

  #showOnCards(key: ByteString | null): void {
    if (key === this.#writtenKey) return;
    this.#options.onCardCopies?.(null);
    this.#writtenKey = key;
    this.#isKeyTyped = false;
  }

  async write(asked: CallArgument<'keys:write'>): Promise<CallResult<'keys:write'>> {
    const { key, revision } = asked;
    const name = bytesFromByteString(key);
    const condition = revision === null ? { key: name, exists: true } : { key: name, revision };
    const { succeeded } = await this.#options
      .client()
      .txn({ compare: [condition], success: [operationOf(name, asked)] });
    if (succeeded) this.#showOnCards(key);
    return { written: succeeded };
  }

  async count({ filter, after }: CallArgument<'keys:count'>): Promise<CallResult<'keys:count'>> {
    if (filter === '' && after === null) {
      const { index, node } = await this.#page(filter, after, 1);
      // Our nodes know how many there are without a look at each; etcd says null. A node that is cut off may know another number.
      const { status } = await this.#options.client().status({ address: node });
      if (typeof status.keys === 'number') return { count: status.keys, next: null, revision: index };
    }
    const { items, next, index } = await this.#page(filter, after, BATCH_KEYS);
    return { count: items.length, next, revision: index };
  }

  /** Keys that changed after `revision` stay, because the user has not seen them in this state. */
  async deleteBatch(asked: CallArgument<'keys:delete'>): Promise<CallResult<'keys:delete'>> {
    const { items, next } = await this.#page(asked.filter, asked.after, BATCH_KEYS);
    const deleted = await this.#deleteUnchanged(items.filter(({ revision }) => revision <= asked.revision));
    return { deleted, kept: items.length - deleted, next };
  }

  /** Goes on by halves when one of them has changed since it was read, or when etcd takes fewer at a time. */
  async #deleteUnchanged(items: readonly ReplyItem[]): Promise<number> {
    if (items.length === 0) return 0;
    const compare = items.map(({ key, revision }) => ({ key, revision }));
    const success = items.map(({ key }) => ({ command: 'delete', key }) as const);
    try {
      const { succeeded } = await this.#options.client().txn({ compare, success });
      if (succeeded) return items.length;
    } catch (error) {
      if (!(error instanceof ClientError) || error.code !== 'TOO_LARGE' || items.length === 1) throw error;
    }
    if (items.length === 1) return 0;
    const half = Math.ceil(items.length / 2);
    return (
      (await this.#deleteUnchanged(items.slice(0, half))) + (await this.#deleteUnchanged(items.slice(half)))
    );
  }

  async #page(filter: string, after: ByteString | null, limit: number, valueBytesMax = 0) {
    const pattern = PATTERN_CHARACTERS.test(filter) ? new KeyPattern(filter) : null;
    const chosen = pattern === null ? { prefix: filter } : { match: pattern.glob };
    const cursor = after === null ? undefined : encodeCursor(after);
    const page = await this.#scan(this.#options.client(), { ...chosen, cursor, valueBytesMax, limit }, null);
    const next = page.cursor === null ? null : decodeCursor(page.cursor);
    const items = pattern === null ? page.items : page.items.filter(({ key }) => pattern.matches(key));
    return { items, next, index: page.receipt.index ?? 0, node: page.receipt.node };
  }

  /** Reads a page. The node sends the items only if they differ from the previous result of the same scan. */
  async #scan(client: Client, options: ScanOptions, nodeId: NodeId | null): Promise<ScanPage> {
    const id = JSON.stringify([nodeId, options]);
    const known = this.#pages.get(id);
    const reply = await client.scanPage({ ...options, knownDigest: known?.digest, deadlineMs: DEADLINE_MS });
    const page =
      known !== undefined && reply.digest === known.digest ? { ...reply, items: known.items } : reply;
    this.#pages.delete(id);
    this.#pages.set(id, page);
    for (const oldest of [...this.#pages.keys()].slice(0, -CACHED_PAGES_MAX)) this.#pages.delete(oldest);
    return page;
  }

  async #record(key: ByteString, nodeId: NodeId | null): Promise<Omit<KeyCopy, 'nodeId'>> {
    const consistency = nodeId === null ? 'linearizable' : 'stale';
    const valueBytesMax = nodeId === null ? SHOWN_BYTES_MAX : PREVIEW_BYTES_MAX;
    const prefix = textFromByteString(key);
    const reads = prefix === null ? 2 : 1;
    const client = nodeId === null ? this.#options.client() : this.#nodes.clientFor(nodeId);
    // A key sorts before all other keys that start with it.
    const read: Promise<Pick<ScanPage, 'items' | 'receipt'>> =
      prefix === null
        ? readBinaryKey(client, key, consistency)
        : this.#scan(client, { prefix, limit: 1, consistency, valueBytesMax }, nodeId);
    const { items, receipt } = await (nodeId === null ? read : this.#options.recorder.ownRead(read, reads));
    const [item] = items;
    const index = receipt.index ?? 0;
    if (item === undefined || keyBytes(item.key) !== key) return { index, record: null };
    const stored = storedBytes(item.value);
    const { valueBytes = stored.bytes.length, revision, expiresAt } = item;
    const isJson = stored.isJson && valueBytes <= valueBytesMax;
    const bytes = truncateBytes(stored.bytes, valueBytesMax);
    return { index, record: { bytes, isJson, valueBytes, revision, expiresAt } };
  }
}

/** Replaces the client's diagnostics for an unavailable cluster, which list addresses and roles, with the possible causes. */
function explainRead(error: unknown): never {
  const code = error instanceof Error && 'code' in error ? error.code : null;
  if (code !== 'UNAVAILABLE' && code !== 'TIMEOUT') throw error;
  throw new Error(
    `The read timed out after ${DEADLINE_MS / 1000} s. The cluster may be unavailable, or the connection too slow. Check the nodes and retry.`,
    { cause: error },
  );
}

/** Reads the whole value of a key that is not UTF-8, which the client does not accept as the prefix of a scan. */
async function readBinaryKey(
  client: Client,
  key: ByteString,
  consistency: ScanOptions['consistency'],
): Promise<Pick<ScanPage, 'items' | 'receipt'>> {
  const name = bytesFromByteString(key);
  const how = { consistency, deadlineMs: DEADLINE_MS };
  const [{ found, value, revision, receipt }, { expiresAt }] = await Promise.all([
    client.get(name, how),
    client.ttl(name, how),
  ]);
  return { items: found ? [{ key: name, value, revision: revision ?? 0, expiresAt }] : [], receipt };
}

function operationOf(key: Uint8Array, { value, ttlMs }: CallArgument<'keys:write'>): TransactionOperation {
  if (value === null) return { command: 'delete', key };
  if (value === undefined)
    return ttlMs === null ? { command: 'persist', key } : { command: 'expire', key, ttlMs };
  const expiry = ttlMs === undefined ? { keepTtl: true } : { ttlMs: ttlMs ?? undefined };
  return { command: 'set', key, value: clientValue(value), ...expiry };
}

function keyBytes(key: ReplyItem['key']): ByteString {
  return typeof key === 'string' ? byteStringFromText(key) : readByteString(key);
}

function storedBytes(value: ReplyValue): StoredBytes {
  if (value instanceof Uint8Array) return { bytes: readByteString(value), isJson: false };
  if (typeof value === 'string') return { bytes: byteStringFromText(value), isJson: false };
  return { bytes: byteStringFromText(String(value)), isJson: true };
}

function clientValue({ bytes, isJson }: StoredBytes): Uint8Array | JsonText {
  const text = isJson ? textFromByteString(bytes) : null;
  return text === null ? bytesFromByteString(bytes) : new JsonText(text);
}

function rowOf({ key, value, valueBytes, revision, expiresAt }: ReplyItem): KeyRow {
  const { bytes, isJson } = storedBytes(value);
  const preview = value instanceof Uint8Array ? hexOf(bytes) : String(value).slice(0, PREVIEW_CHARACTERS_MAX);
  return { key: keyBytes(key), preview, isJson, valueBytes: valueBytes ?? bytes.length, revision, expiresAt };
}

function hexOf(bytes: ByteString): string {
  const first = Array.from(bytes.slice(0, PREVIEW_CHARACTERS_MAX / 4), (byte) =>
    byte.charCodeAt(0).toString(16).padStart(2, '0'),
  );
  return first.join(' ');
}
