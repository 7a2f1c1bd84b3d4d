// Types of the JSON line protocol: error codes, limits, and requests after parsing.
// Parsing is in request.ts, replies in reply.ts, the client's side in client.ts.

import type { ByteString } from '../bytes/byte-string.ts';
import type { Glob } from '../bytes/glob.ts';
import type { KeyRange, Proposal, ReadOperation } from '../operations/command.ts';

/**
 * An error code. After `TIMEOUT`, the write may have been applied or may be applied later. With any other code, only
 * the reply's `outcome` can indicate that the write was applied.
 */
export type ErrorCode =
  | 'INVALID_JSON'
  | 'UNKNOWN_COMMAND'
  | 'INVALID_ARGUMENT'
  | 'TOO_LARGE'
  | 'NO_SPACE'
  | 'UNAVAILABLE'
  /** The membership change is not allowed, or the backup cursor is invalid. */
  | 'REFUSED'
  | 'TIMEOUT'
  /** The changes that a watch requested have been compacted. */
  | 'COMPACTED'
  | 'UNAUTHENTICATED'
  /** The session does not exist. `outcome` reports whether an earlier attempt may have been applied. */
  | 'SESSION_UNKNOWN';

export type JsonValue = string | number | boolean | null | JsonValue[] | { [name: string]: JsonValue };

export type Consistency = 'linearizable' | 'stale';

/** A request ID, which the reply repeats. Null if the request has none. */
export type RequestId = string | number | null;

/** The limits of a request. Each is a node setting of the same name. */
export interface JsonLimits {
  keyBytesMax: number;
  valueBytesMax: number;
  bulkItemsMax: number;
  /** The maximum line length, excluding the line ending. */
  lineBytesMax: number;
  scanItemsMax: number;
}

/** The limits that decide whether a node accepts the items of a write. */
export type ItemLimits = Omit<JsonLimits, 'scanItemsMax'>;

export const DEFAULT_JSON_LIMITS: JsonLimits = {
  keyBytesMax: 64 * 1024,
  valueBytesMax: 8 * 1024 * 1024,
  bulkItemsMax: 10_000,
  // The longest value with every byte escaped, as a restore may send it, and its key.
  lineBytesMax: 17 * 1024 * 1024,
  scanItemsMax: 10_000,
};

/** The default number of items in a page of a scan. */
export const SCAN_ITEMS_DEFAULT = 100;

interface Routed {
  id: RequestId;
  /** Makes a follower forward the request instead of returning a redirect. */
  forward: boolean;
}

export interface WriteRequest extends Routed {
  type: 'write';
  proposal: Proposal;
  /** See WriteAcceptedEvent. */
  traceId?: number;
}

/** A `get`. It is separate from ReadRequest so that the most frequent read needs no operation object. */
export interface GetRequest extends Routed {
  type: 'get';
  key: ByteString;
  consistency: Consistency;
}

export interface ReadRequest extends Routed {
  type: 'read';
  operation: ReadOperation;
  consistency: Consistency;
}

/** The options that shorten the reply to a scan. */
export interface ScanPreview {
  /** Longer values are truncated. */
  valueBytesMax: number;
  /** The digest of the items that the client already has, or null. */
  knownDigest: string | null;
}

/** How a page is sent: as an array of items in the reply, or as lines of a backup file after it. */
export type PageForm = 'items' | 'lines';

export interface ScanRequest extends Routed {
  type: 'scan';
  form: PageForm;
  range: KeyRange;
  /** The pattern that keys must match, or null for all keys in the range. */
  match: Glob | null;
  preview?: ScanPreview | undefined;
  consistency: Consistency;
}

/** Reads all keys as of one revision, page by page, from one node. */
export interface BackupRequest extends Routed {
  type: 'backup';
  /** A node uses the form of the first page for all pages. */
  form: PageForm;
  /** The cursor from the previous page, or null to start a backup. */
  cursor: string | null;
  consistency: 'linearizable';
}

export interface StatusRequest {
  type: 'status';
  id: RequestId;
}

export interface PingRequest {
  type: 'ping';
  id: RequestId;
  /** Set if the connection belongs to the app that manages the node. */
  isFromApp?: true;
  /** Names the connection. */
  clientName?: string;
}

/** Subscribes to the changes of a key or prefix, from now or from a revision. Any node can serve it. */
export interface WatchRequest {
  type: 'watch';
  id: RequestId;
  /** The name of the watch, repeated in each event. If null, the node assigns a number. */
  watch: string | number | null;
  /** The key, or the prefix of the keys. */
  bytes: ByteString;
  isPrefix: boolean;
  /** The first revision to report, or null for the next revision. */
  fromRevision: number | null;
}

export interface UnwatchRequest {
  type: 'unwatch';
  id: RequestId;
  watch: string | number;
}

export interface AuthRequest {
  type: 'auth';
  id: RequestId;
  password: string;
}

/** A line that is not a valid request. `reply` is the line to send; the connection stays open. */
export interface RefusedRequest {
  type: 'refused';
  id: RequestId;
  code: ErrorCode;
  reply: string;
}

export type Request =
  | WriteRequest
  | GetRequest
  | ReadRequest
  | ScanRequest
  | BackupRequest
  | StatusRequest
  | PingRequest
  | WatchRequest
  | UnwatchRequest
  | AuthRequest;
