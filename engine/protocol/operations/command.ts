// The catalogue of operations: what can be asked of the keys, how it stands in the log, and what it gives. What each does
// is kv/operations.ts and kv/read-operations.ts.
//
// Keys and values are *byte strings*: JavaScript strings whose every char code is a byte (0 to 255). They
// are binary safe, compare in byte order and take one byte a character. Text enters as its UTF-8 bytes.
import type { ByteString } from '../bytes/byte-string.ts';
import {
  byteString,
  choice,
  type FieldCodec,
  fields,
  flag,
  list,
  optional,
  signed,
  u48,
  varint,
} from './field-codec.ts';

/** The encoding of a stored value: raw text or bytes, or the JSON text of a non-string value. */
export const ValueKind = { bytes: 0, json: 1 } as const;
export type ValueKind = (typeof ValueKind)[keyof typeof ValueKind];

export interface StoredValue {
  value: ByteString;
  kind: ValueKind;
}

/** The value that a `cas` or a condition compares with. */
export interface Operand extends StoredValue {
  /**
   * Present if `value` is text that may also stand for JSON, as a typed word does. Holds the stored form of that JSON
   * value, or an empty string if the text is not JSON. [K5]
   */
  json?: ByteString;
  /** Compares JSON by its value, with numbers as exact decimals. Otherwise the stored text must match. */
  byValue?: true;
  /** The JSON that a `cas` stores in place of its text if the key held JSON. Requires `json` and `byValue`. */
  newJson?: ByteString;
}

export interface KeyValue extends StoredValue {
  key: ByteString;
}

/**
 * Identifies a session by the index and cluster time of the entry that opened it, so that it cannot match a session of
 * another or a reset cluster.
 */
export interface SessionId {
  index: number;
  openedAt: number;
}

/** Identifies a write, which is applied at most once however often it is proposed. */
export interface SessionWrite {
  session: SessionId;
  /** A number below 2^48 that increases with each new write in the session. */
  sequence: number;
  /** The lowest sequence number whose reply the client still needs, or 0 if unspecified. */
  pendingFrom: number;
}

/** Identifies a write by an ID that the client chose. The client has one write in flight at a time. */
export interface ClientSequence {
  /** The client ID, 16 bytes long. */
  client: ByteString;
  /** A safe integer that increases with each write of the client. */
  sequence: number;
}

/**
 * A key's expiry. `after` is in milliseconds from the entry's cluster time, and `at` is a Unix time in milliseconds. An
 * expiry in the past deletes the key immediately. `keep` leaves the TTL unchanged.
 */
export type Expiry = { type: 'none' | 'keep' } | { type: 'after' | 'at'; ms: number };

export interface ExpiringItem extends KeyValue {
  expiry: Expiry;
}

/** Whether a write requires the key to be absent or present. */
export type Presence = 'always' | 'absent' | 'present';

/** The condition of an `expire`. A key without a TTL counts as expiring later than any time. */
export type ExpireCondition = 'always' | 'ifNone' | 'ifSome' | 'ifLater' | 'ifEarlier' | 'ifSomeAndEarlier';

const kind: FieldCodec<ValueKind> = {
  bytes: () => 1,
  write(bytes, offset, value) {
    bytes[offset] = value;
    return offset + 1;
  },
  read(reader) {
    const byte = reader.u8();
    if (byte === ValueKind.bytes || byte === ValueKind.json) return byte;
    return reader.fail(`unknown kind of value ${byte}`);
  },
};
export const stored: FieldCodec<StoredValue> = fields<StoredValue>({ kind, value: byteString });

const OperandForm = {
  missing: 0,
  stored: 1,
  textOrJson: 2,
  jsonByValue: 3,
  textOrJsonByValue: 4,
  withNewJson: 5,
} as const;
const textOrJson = fields<{ value: ByteString; json: ByteString }>({ value: byteString, json: byteString });
const withNewJson = fields<{ value: ByteString; json: ByteString; newJson: ByteString }>({
  value: byteString,
  json: byteString,
  newJson: byteString,
});

/** Encodes an operand, or null for a missing key, after a u8 that gives its form. */
export const operand: FieldCodec<Operand | null> = {
  bytes(given) {
    if (given === null) return 1;
    const { value, json, newJson } = given;
    if (json === undefined) return 1 + stored.bytes(given);
    if (newJson === undefined) return 1 + textOrJson.bytes({ value, json });
    return 1 + withNewJson.bytes({ value, json, newJson });
  },
  write(bytes, offset, given) {
    if (given === null) {
      bytes[offset] = OperandForm.missing;
      return offset + 1;
    }
    const { value, json, newJson } = given;
    if (json === undefined) {
      bytes[offset] = given.byValue ? OperandForm.jsonByValue : OperandForm.stored;
      return stored.write(bytes, offset + 1, given);
    }
    if (newJson !== undefined) {
      bytes[offset] = OperandForm.withNewJson;
      return withNewJson.write(bytes, offset + 1, { value, json, newJson });
    }
    bytes[offset] = given.byValue ? OperandForm.textOrJsonByValue : OperandForm.textOrJson;
    return textOrJson.write(bytes, offset + 1, { value, json });
  },
  read(reader) {
    const form = reader.u8();
    if (form === OperandForm.missing) return null;
    if (form === OperandForm.stored) return stored.read(reader);
    if (form === OperandForm.textOrJson) return { ...textOrJson.read(reader), kind: ValueKind.bytes };
    if (form === OperandForm.jsonByValue) return { ...stored.read(reader), byValue: true };
    if (form === OperandForm.textOrJsonByValue)
      return { ...textOrJson.read(reader), kind: ValueKind.bytes, byValue: true };
    if (form === OperandForm.withNewJson)
      return { ...withNewJson.read(reader), kind: ValueKind.bytes, byValue: true };
    return reader.fail(`invalid presence flag ${form}`);
  },
};

const item = { kind, key: byteString, value: byteString };

const expiryType = choice(['none', 'keep', 'after', 'at']);
const expiry: FieldCodec<Expiry> = {
  bytes: (value) => ('ms' in value ? 7 : 1),
  write(bytes, offset, value) {
    const at = expiryType.write(bytes, offset, value.type);
    return 'ms' in value ? u48.write(bytes, at, value.ms) : at;
  },
  read(reader) {
    const type = expiryType.read(reader);
    return type === 'after' || type === 'at' ? { type, ms: reader.u48() } : { type };
  },
};

const range = fields<KeyRange>({
  prefix: byteString,
  start: byteString,
  end: optional(byteString),
  after: optional(byteString),
  limit: varint,
});

const key = { key: byteString };
const keys = { keys: list(byteString, 1) };

interface OperationEntry {
  /** Stands in logs, so it never changes. 28 to 30 are taken by operation-codec.ts: after 27 comes 31. */
  code: number;
  /** Its fields, in the order in which they stand in logs; see field-codec.ts for their bytes. */
  layout: object;
  /** Changes nothing: worth an entry only inside a transaction. */
  reads?: true;
}

/**
 * A key command: the JSON protocol, the client, the CLI and the console offer it under its name. After the key, it can take
 * texts and integers, and last a duration, as the field `expiry`.
 */
interface KeyOperationEntry extends OperationEntry {
  layout: typeof key & Readonly<Record<string, typeof byteString | typeof signed | typeof expiry>>;
  summary: string;
  example: string;
}

/** The operations on keys, which are also the parts of a transaction. */
export const OPERATIONS = {
  set: { code: 1, layout: item },
  delete: { code: 2, layout: key, summary: 'Delete one or more keys.', example: 'delete greeting' },
  /** Sets several keys atomically. For a duplicate key, the last item wins. */
  bulkSet: { code: 3, layout: { items: list(fields<KeyValue>(item), 3) } },
  /** A missing key counts as 0. Values are signed 64-bit integers in decimal; `by` is a decimal string. */
  incr: { code: 4, layout: { key: byteString, by: byteString } },
  /** Compare-and-swap. If `expected` is null, the key must not exist. */
  cas: { code: 5, layout: { key: byteString, expected: operand, kind, value: byteString } },
  /** A set with a TTL, a condition, or a request for the previous value. */
  setWith: {
    code: 6,
    layout: {
      ...item,
      when: choice<Presence>(['always', 'absent', 'present']),
      expiry,
      returnsPrevious: flag,
    },
  },
  /** With `ifAllAbsent`, no key is set if any of them exists. */
  bulkSetWith: {
    code: 7,
    layout: { ifAllAbsent: flag, items: list(fields<ExpiringItem>({ ...item, expiry }), 4) },
  },
  deleteMany: { code: 8, layout: keys },
  /** `by` is a decimal number with an optional fraction and exponent. */
  incrbyfloat: { code: 9, layout: { key: byteString, by: byteString } },
  append: {
    code: 10,
    layout: { ...key, value: byteString },
    summary: 'Append to a value. Returns the new length in bytes.',
    example: "append greeting ', world'",
  },
  /** Overwrites the value from `offset`, padding with zero bytes if needed. An empty value does not create the key. */
  setrange: { code: 11, layout: { key: byteString, offset: varint, value: byteString } },
  getdel: { code: 12, layout: key },
  getex: { code: 13, layout: { key: byteString, expiry } },
  expire: {
    code: 14,
    layout: {
      key: byteString,
      expiry,
      when: choice<ExpireCondition>([
        'always',
        'ifNone',
        'ifSome',
        'ifLater',
        'ifEarlier',
        'ifSomeAndEarlier',
      ]),
    },
  },
  persist: {
    code: 15,
    layout: key,
    summary: "Remove a key's TTL so that it does not expire.",
    example: 'persist session:7',
  },
  /** Moves the value and its TTL, replacing any value at `to`. */
  rename: { code: 16, layout: { from: byteString, to: byteString, ifAbsent: flag } },
  copy: { code: 17, layout: { from: byteString, to: byteString, replace: flag } },
  flush: { code: 18, layout: {} },
  get: {
    code: 19,
    layout: key,
    reads: true,
    summary:
      'Read the value of a key. The read is linearizable: it reflects every write acknowledged before it.',
    example: 'get greeting',
  },
  getMany: { code: 20, layout: keys, reads: true },
  /** Both byte offsets are inclusive. A negative offset counts from the end: -1 is the last byte. */
  getrange: {
    code: 21,
    layout: { ...key, start: signed, end: signed },
    reads: true,
    summary: 'Read a byte range of a value. Both offsets are inclusive, and -1 is the last byte.',
    example: 'getrange greeting 0 4',
  },
  strlen: {
    code: 22,
    layout: key,
    reads: true,
    summary: 'Show the length of a value in bytes. A missing key has length 0.',
    example: 'strlen greeting',
  },
  /** Counts the keys that exist. A key that is listed twice counts twice. */
  exists: { code: 23, layout: keys, reads: true },
  ttl: {
    code: 24,
    layout: key,
    reads: true,
    summary: 'Show the remaining TTL of a key.',
    example: 'ttl session:7',
  },
  count: { code: 25, layout: {}, reads: true },
  keys: { code: 26, layout: { range }, reads: true },
  /** Returns one of the first 4,096 keys, selected by `seed`, a 32-bit random number from the proposer. */
  randomKey: { code: 27, layout: { seed: varint }, reads: true },
  /**
   * Sets several keys, but leaves a key unchanged if its last item has expired. It counts the replaced keys whose revision
   * was at most `baseRevision`.
   */
  bulkLoad: {
    code: 31,
    layout: { baseRevision: u48, items: list(fields<ExpiringItem>({ ...item, expiry }), 4) },
  },
} as const satisfies Record<string, OperationEntry | KeyOperationEntry>;

type Entries = typeof OPERATIONS;
type FieldsOf<Codecs> = {
  -readonly [Name in keyof Codecs]: Codecs[Name] extends FieldCodec<infer Value> ? Value : never;
};
type NamesOf<Entry> = { [Name in keyof Entries]: Entries[Name] extends Entry ? Name : never }[keyof Entries];

export type Operation = {
  [Name in keyof Entries]: { type: Name } & FieldsOf<Entries[Name]['layout']>;
}[keyof Entries];
export type ReadOperation = Extract<Operation, { type: NamesOf<{ reads: true }> }>;
export type KeyOperationName = NamesOf<{ summary: string }>;
/** In a `default` branch, `satisfies` with this type makes the compiler reject a new key command. */
export type OtherCommandName = Exclude<Command['type'], KeyOperationName>;

function namesWith(property: keyof KeyOperationEntry): ReadonlySet<string> {
  return new Set(Object.entries(OPERATIONS).flatMap(([name, entry]) => (property in entry ? [name] : [])));
}
const READS = namesWith('reads');
export const KEY_OPERATION_NAMES: ReadonlySet<string> = namesWith('summary');

export function isRead(name: unknown): name is ReadOperation['type'] {
  return typeof name === 'string' && READS.has(name);
}

export function isKeyOperation(name: unknown): name is KeyOperationName {
  return typeof name === 'string' && KEY_OPERATION_NAMES.has(name);
}

/** The fields of an operation on a key, without the key. */
export type ArgumentsOf<Name extends KeyOperationName> = Omit<FieldsOf<Entries[Name]['layout']>, 'key'>;

/** The range of an integer argument, for error messages. */
export const SAFE_INTEGER: string = `an integer from ${Number.MIN_SAFE_INTEGER} to ${Number.MAX_SAFE_INTEGER}`;

/** Returns an operation's arguments after the key, in order. */
export function argumentsOf(
  name: KeyOperationName,
): { name: string; type: 'text' | 'integer' | 'duration' }[] {
  const { key: _key, ...further } = OPERATIONS[name].layout;
  return Object.entries<unknown>(further).map(([field, codec]) => ({
    name: field,
    type: codec === byteString ? 'text' : codec === expiry ? 'duration' : 'integer',
  }));
}

export type Relation = '=' | '!=' | '<' | '>';

/** A condition of a transaction. */
export type Guard =
  /**
   * Compares a value; null stands for a missing key, which is neither less nor greater than any value. A JSON number is
   * compared numerically with a stored value that has the form of a number. Otherwise equality is that of `cas`,
   * and ordering compares bytes.
   */
  | { type: 'value'; key: ByteString; relation: Relation; value: Operand | null }
  /** Orders a value as `value` does, but fails the transaction instead of ordering a number against other bytes. */
  | { type: 'order'; key: ByteString; relation: '<' | '>'; value: Operand | null }
  /** Compares the index of the entry that last changed the key or its TTL; 0 for a missing key. */
  | { type: 'revision'; key: ByteString; relation: Relation; revision: number }
  /** Holds if the key is missing and has not been written after `revision`. Only Redis's WATCH creates it. [K14] */
  | { type: 'missingSince'; key: ByteString; revision: number }
  | { type: 'exists'; key: ByteString; exists: boolean };

export interface Transaction {
  type: 'txn';
  /**
   * The conditions. `success` runs if all hold, and otherwise `failure`. (A field named `then` would make this a
   * thenable.)
   */
  compare: readonly Guard[];
  success: readonly Operation[];
  failure: readonly Operation[];
  /**
   * How a failed operation is handled. `abort` rolls back the transaction; `continue` includes the failure in the
   * results.
   */
  onFailure: 'abort' | 'continue';
}

export type Command =
  | Operation
  | Transaction
  /** Advances the cluster time. The leader proposes it when a key expires; clients cannot send it. */
  | { type: 'advanceTime' }
  /** Opens a session. This command does not belong to a session itself. */
  | { type: 'openSession' };

/** Returns whether the command can be part of a transaction. */
export function isOperation(command: Command): command is Operation {
  return command.type !== 'txn' && command.type !== 'advanceTime' && command.type !== 'openSession';
}

const STORING_NOTHING: ReadonlySet<Command['type']> = new Set([
  ...(['delete', 'deleteMany', 'getdel', 'flush', 'expire', 'persist', 'getex'] as const),
  // Removing keys may take one.
  'openSession',
]);

/** Returns whether the command may store a key or a value. */
export function needsRoom(command: Command): boolean {
  if (command.type === 'txn') return command.success.some(needsRoom) || command.failure.some(needsRoom);
  return !STORING_NOTHING.has(command.type) && !isRead(command.type);
}

export interface Proposal {
  command: Command;
  /** The write's session, or null if it has none. */
  session: SessionWrite | null;
  /** Deduplicates a write that has no `session`. */
  client?: ClientSequence;
  /** The entry was written by release d06619e and is applied by its rules: see kv/legacy-rules.ts. */
  isLegacy?: true;
  /** The leader's cluster time at proposal, as a Unix time in milliseconds. Absent in logs that predate cluster time. */
  time?: number;
}

/** The entry that produced a result. For a retried write, this is the entry of the first application. */
interface Applied {
  index: number;
  term: number;
}

/** The result of an operation. `revision` is the index of the entry that last changed the key, or 0 if there is none. */
export type OperationResult =
  | { type: 'set'; revision: number }
  | { type: 'delete'; existed: boolean; revision: number }
  /** The result of bulkSet and bulkSetWith. `count` is 0 if an existing key prevented the write. */
  | { type: 'bulkSet'; count: number; revision: number }
  /** `count` excludes the skipped items. `replacedAt` has the positions of the first items that `replaced` counts. */
  | { type: 'bulkLoad'; count: number; replaced: number; replacedAt: readonly number[]; revision: number }
  | { type: 'incr'; value: string; revision: number }
  | { type: 'cas'; swapped: boolean; current: StoredValue | null; revision: number }
  /** `previous` is null if the key did not exist or its value was not requested. */
  | { type: 'setWith'; written: boolean; previous: StoredValue | null; revision: number }
  | { type: 'incrbyfloat'; value: string; revision: number }
  /** The length of the value in bytes; for append and setrange, the new length. */
  | { type: 'length'; length: number; revision: number }
  /** The result of get, getrange, getdel and getex. */
  | { type: 'value'; value: StoredValue | null; revision: number }
  | { type: 'values'; values: readonly (StoredValue | null)[]; revision: number }
  /** The result of expire, persist, rename and copy. `changed` is false if a condition failed or a key was missing. */
  | { type: 'changed'; changed: boolean; revision: number }
  /** The result of deleteMany, exists, count and flush. For advanceTime, the number of expired keys. */
  | { type: 'count'; count: number; revision: number }
  /** `expiresAt` is null if the key is missing or has no TTL. `time` is the current cluster time. */
  | { type: 'expiry'; exists: boolean; expiresAt: number | null; time: number; revision: number }
  /** `next` is the key after which the next page starts, or null on the last page. */
  | { type: 'keys'; keys: readonly ByteString[]; next: ByteString | null; revision: number }
  /** `session` is the session ID as a string; see session-name.ts. */
  | { type: 'sessionOpened'; session: string; revision: number }
  | FailedResult;

/** The result of applying a command. */
export type CommandResult = Applied &
  (
    | OperationResult
    | { type: 'txn'; succeeded: boolean; results: readonly OperationResult[]; revision: number }
  );

export type FailureReason =
  | 'notInteger'
  | 'incrementNotInteger'
  | 'overflow'
  | 'notFloat'
  | 'incrementNotFloat'
  | 'notFinite'
  | 'tooLong'
  | 'noSuchKey';

/**
 * A command that was invalid for the current state (such as an `incr` that overflows), exceeded a limit, or is a retry
 * whose reply was discarded.
 */
export interface FailedResult {
  type: 'failed';
  code: 'INVALID_ARGUMENT' | 'TOO_LARGE' | 'SESSION_UNKNOWN';
  message: string;
  /**
   * Absent if nothing changed. `unknown`: an earlier attempt of this write may have been applied. `applied`: an earlier
   * attempt was applied, and its reply was discarded.
   */
  outcome?: 'unknown' | 'applied';
  /** The cause of the failure. Absent if the entry itself was invalid. */
  reason?: FailureReason | 'transactionTooLarge' | 'replyForgotten' | 'notComparable';
  /** The zero-based position of the operation that aborted the transaction. */
  operation?: number;
}

/** Selects the keys that have the prefix and are in `[start, end)`, in byte order. */
export interface KeyRange {
  /** The key prefix, or an empty string for all keys. */
  prefix: ByteString;
  /** The inclusive lower bound, or an empty string for none. */
  start: ByteString;
  /** The exclusive upper bound, or null for none. */
  end: ByteString | null;
  /** The last key of the previous page, or null on the first page. */
  after: ByteString | null;
  limit: number;
}
