// Keys and values between the window and its host. Both are byte strings, one character a byte, because they may hold any bytes
// and are sent as JSON to a browser.
import type { ByteString } from '../../engine/protocol/bytes/byte-string.ts';
import type { NodeId } from '../../engine/raft/types.ts';

/**
 * The characters that make a filter a pattern instead of a prefix. All others, including `\` and `[`, are literal. Because a
 * wildcard also matches itself, every key is found by its own name.
 */
export const PATTERN_CHARACTERS = /[*?]/;

/** Items of one page of `keys:list`. */
export const KEYS_PAGE_MAX = 1000;

/**
 * The window gets no more than this of a value, and edits none that is longer: at 256 KiB, one line that often changes its
 * script takes seconds to lay out.
 */
export const SHOWN_BYTES_MAX = 32 * 1024;

/** The same of what one node alone has. */
export const PREVIEW_BYTES_MAX = 200;

export interface KeyRow {
  key: ByteString;
  /** The beginning of the value, for people. */
  preview: string;
  isJson: boolean;
  valueBytes: number;
  revision: number;
  /** Milliseconds since 1970; null for never. */
  expiresAt: number | null;
}

export interface KeyPage {
  rows: readonly KeyRow[];
  /** The next page begins after this key. Null: there is none. A page may be empty without being the last. */
  next: ByteString | null;
}

export interface StoredBytes {
  bytes: ByteString;
  /** It is the text of a JSON value other than a string. */
  isJson: boolean;
}

/** Of a long value, `bytes` is only the beginning, and no JSON. */
export interface KeyRecord extends StoredBytes {
  /** Of the whole value. */
  valueBytes: number;
  revision: number;
  expiresAt: number | null;
}

/** One node's reply to a stale read of a key. */
export interface KeyCopy {
  nodeId: NodeId;
  /** The last log index that the read observed. On etcd, the store's revision. */
  index: number;
  /** Null if the key does not exist on this node. */
  record: KeyRecord | null;
}

export interface KeyCopies {
  key: ByteString;
  /** Omits the nodes that are not running or did not reply in time. */
  copies: readonly KeyCopy[];
}
