// Types of the JSON line protocol: error codes, limits, and requests after parsing.
// Parsing is in request.ts, replies in reply.ts, the client's side in client.ts.

import type { ByteString } from '../bytes/byte-string.ts';
import type { Glob } from '../bytes/glob.ts';
import type { KeyRange, Operation, Proposal, ReadOperation } from '../operations/command.ts';

/** After `TIMEOUT` the write may have been applied, or may be applied later. Every other code: this request did nothing. */
export type ErrorCode =
  | 'INVALID_JSON'
  | 'UNKNOWN_COMMAND'
  | 'INVALID_ARGUMENT'
  | 'TOO_LARGE'
  | 'NO_SPACE'
  | 'UNAVAILABLE'
  /** The present members do not allow this change, or the backup is not under way. */
  | 'REFUSED'
  | 'TIMEOUT'
  /** The node has forgotten the changes that a watch asks for. */
  | 'COMPACTED'
  | 'UNAUTHENTICATED'
  /** The cluster does not know the session. `outcome` says whether an earlier try of the write may have been applied. */
  | 'SESSION_UNKNOWN';

export type JsonValue = string | number | boolean | null | JsonValue[] | { [name: string]: JsonValue };

export type Consistency = 'linearizable' | 'stale';

/** Repeated in the reply. Null: the request has none. */
export type RequestId = string | number | null;

/** Each is a setting of the node by the same name; errors name it. */
export interface JsonLimits {
  keyBytesMax: number;
  valueBytesMax: number;
  bulkItemsMax: number;
  /** Without the line end. */
  lineBytesMax: number;
  scanItemsMax: number;
}

export const DEFAULT_JSON_LIMITS: JsonLimits = {
  keyBytesMax: 64 * 1024,
  valueBytesMax: 8 * 1024 * 1024,
  bulkItemsMax: 10_000,
  // The longest value with every byte escaped, as a restore may send it, and its key.
  lineBytesMax: 17 * 1024 * 1024,
  scanItemsMax: 10_000,
};

/** Items of a page when the request names no limit. */
export const SCAN_ITEMS_DEFAULT = 100;

interface Routed {
  id: RequestId;
  /** A node that does not lead passes the request on instead of answering with a redirect. */
  forward: boolean;
}

/**
 * A `cas` with `"encoding":"base64"` and no `"expected_encoding"`, whose `expected` is valid base64. Some clients mean the
 * decoded bytes, which `operation` holds, and others mean `text` itself.
 */
export interface AmbiguousCas {
  operation: Extract<Operation, { type: 'cas' }>;
  text: ByteString;
}

export interface WriteRequest extends Routed {
  type: 'write';
  proposal: Proposal;
  /** Operations of `proposal` that must expect their `text` if the key holds that text. */
  ambiguous?: readonly AmbiguousCas[];
}

/** Apart from ReadRequest because it is the most frequent read, and needs no operation object. */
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

export interface ScanRequest extends Routed {
  type: 'scan';
  range: KeyRange;
  /** Only keys that match. Null: all of the range. */
  match: Glob | null;
  consistency: Consistency;
}

/** Reads all keys as of one revision, page by page, from one node. */
export interface BackupRequest extends Routed {
  type: 'backup';
  /** From the reply with the page before. Null begins a backup. */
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
}

/** Asks for every change of some keys, from now on or from a revision on, each as a line. Any node can serve it. */
export interface WatchRequest {
  type: 'watch';
  id: RequestId;
  /** Names the watch in each of its events. Null: the node chooses a number. */
  watch: string | number | null;
  /** The key, or the prefix of the keys. */
  bytes: ByteString;
  isPrefix: boolean;
  /** The first revision whose changes are sent. Null: the next one. */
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
