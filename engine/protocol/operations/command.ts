// The catalogue of operations: what can be asked of the keys, how it stands in the log, and what it gives. What each does
// is replica/kv/operations.ts and replica/kv/read-operations.ts.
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

/** How the bytes of a value came in and go out again: text and bytes, or the text of a JSON value that is no string. */
export const ValueKind = { bytes: 0, json: 1 } as const;
export type ValueKind = (typeof ValueKind)[keyof typeof ValueKind];

export interface StoredValue {
  value: ByteString;
  kind: ValueKind;
}

export interface KeyValue extends StoredValue {
  key: ByteString;
}

/**
 * A session is named by the entry that opened it: its index, and the replicated time then, so that one of another
 * cluster, or of this one's former life, is never taken for it.
 */
export interface SessionId {
  index: number;
  openedAt: number;
}

/** A write's identity: applied once, however often it is proposed. */
export interface SessionWrite {
  session: SessionId;
  /** Below 2^48; no two writes of a session have the same. */
  sequence: number;
  /** The client asks for no reply to a lower sequence any more. 0: it does not say. */
  pendingFrom: number;
}

/** Identifies a write by an ID that the client chose. The client has one write in flight at a time. */
export interface ClientSequence {
  /** 16 bytes. */
  client: ByteString;
  /** A safe integer that increases with each write of the client. */
  sequence: number;
}

/**
 * When a key ends. `after` counts milliseconds from the replicated time of the entry, `at` is in milliseconds
 * since 1970; an end that has passed removes the key at once. `keep`: as it was before.
 */
export type Expiry = { type: 'none' | 'keep' } | { type: 'after' | 'at'; ms: number };

export interface ExpiringItem extends KeyValue {
  expiry: Expiry;
}

/** Whether the key must be there for a write to take place. */
export type Presence = 'always' | 'absent' | 'present';

/** When `expire` changes anything. A key without an end counts as one that ends never: later than any other. */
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
 * On one key, perhaps with texts and whole numbers as further arguments: JSON lines, command line and console offer it by
 * its name, in these words.
 */
interface KeyOperationEntry extends OperationEntry {
  layout: typeof key & Readonly<Record<string, typeof byteString | typeof signed>>;
  summary: string;
  example: string;
}

/** What a single command does to the keys; a transaction is made of these. */
export const OPERATIONS = {
  set: { code: 1, layout: item },
  delete: { code: 2, layout: key, summary: 'Delete one or more keys.', example: 'delete greeting' },
  /** All or nothing. A later item with the same key wins. */
  bulkSet: { code: 3, layout: { items: list(fields<KeyValue>(item), 3) } },
  /** A missing key counts as 0. Values are signed 64-bit integers in decimal; `by` is a decimal string. */
  incr: { code: 4, layout: { key: byteString, by: byteString } },
  /** `expected` null: the key must not exist. */
  cas: { code: 5, layout: { key: byteString, expected: optional(stored), kind, value: byteString } },
  /** A set with an end, a condition, or the old value asked for. */
  setWith: {
    code: 6,
    layout: {
      ...item,
      when: choice<Presence>(['always', 'absent', 'present']),
      expiry,
      returnsPrevious: flag,
    },
  },
  /** `ifAllAbsent`: nothing is set when one of the keys exists. */
  bulkSetWith: {
    code: 7,
    layout: { ifAllAbsent: flag, items: list(fields<ExpiringItem>({ ...item, expiry }), 4) },
  },
  deleteMany: { code: 8, layout: keys },
  /** `by`: a decimal number, with fraction and exponent if it likes. */
  incrbyfloat: { code: 9, layout: { key: byteString, by: byteString } },
  append: {
    code: 10,
    layout: { ...key, value: byteString },
    summary: 'Append to a value. Returns the new length in bytes.',
    example: "append greeting ', world'",
  },
  /** Overwrites from `offset` on, after zero bytes where there was nothing. An empty value creates no key. */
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
  /** The key's end goes with it; what was at `to` is gone. */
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
  /** Offsets of bytes, both inclusive; negative ones count from the end, -1 is the last. */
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
  /** How many of these exist; a key named twice counts twice. */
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
  /** Of the first 4,096; which one follows from `seed`, 32 bits that the proposer drew. */
  randomKey: { code: 27, layout: { seed: varint }, reads: true },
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

function namesWith(property: keyof KeyOperationEntry): ReadonlySet<unknown> {
  return new Set(Object.entries(OPERATIONS).flatMap(([name, entry]) => (property in entry ? [name] : [])));
}
const READS = namesWith('reads');
const OF_ONE_KEY = namesWith('summary');

export function isRead(name: unknown): name is ReadOperation['type'] {
  return READS.has(name);
}

export function isKeyOperation(name: unknown): name is KeyOperationName {
  return OF_ONE_KEY.has(name);
}

/** The fields of an operation on a key, without the key. */
export type ArgumentsOf<Name extends KeyOperationName> = Omit<FieldsOf<Entries[Name]['layout']>, 'key'>;

/** What an operation takes beside its key, in order. `range`: of a whole number; null for a text. */
export function argumentsOf(
  name: KeyOperationName,
): { name: string; range: readonly [number, number] | null }[] {
  const { key: _key, ...further } = OPERATIONS[name].layout;
  return Object.entries(further).map(([field, codec]) => {
    if (codec === byteString) return { name: field, range: null };
    const [min, max] =
      codec === varint ? [0, 2 ** 32 - 1] : [Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER];
    return { name: field, range: [min, max] };
  });
}

export type Relation = '=' | '!=' | '<' | '>';

/** A condition of a transaction. */
export type Guard =
  /**
   * Equality compares bytes and kind, null is an absent key. Order compares JSON numbers as numbers and all else
   * as bytes; an absent key is neither less nor greater.
   */
  | { type: 'value'; key: ByteString; relation: Relation; value: StoredValue | null }
  /** Index of the entry that last changed the key, its end included; 0 when it does not exist. */
  | { type: 'revision'; key: ByteString; relation: Relation; revision: number }
  | { type: 'exists'; key: ByteString; exists: boolean };

export interface Transaction {
  type: 'txn';
  /** All must hold for `success` to be done; else `failure` is. (The protocol's `then` would make a promise of it.) */
  compare: readonly Guard[];
  success: readonly Operation[];
  failure: readonly Operation[];
  /** An operation fails: `abort` undoes the whole transaction, `continue` puts the failure among the results. */
  onFailure: 'abort' | 'continue';
}

export type Command =
  | Operation
  | Transaction
  /** Nothing but its time: the leader's, when a key's end has come. Not for clients. */
  | { type: 'advanceTime' }
  /** Under no session itself. */
  | { type: 'openSession' };

/** Whether a transaction may hold it. */
export function isOperation(command: Command): command is Operation {
  return command.type !== 'txn' && command.type !== 'advanceTime' && command.type !== 'openSession';
}

const STORING_NOTHING: ReadonlySet<Command['type']> = new Set([
  ...(['delete', 'deleteMany', 'getdel', 'flush', 'expire', 'persist', 'getex'] as const),
  // Removing keys may take one.
  'openSession',
]);

/** Whether it may store a key or a value. */
export function needsRoom(command: Command): boolean {
  if (command.type === 'txn') return command.success.some(needsRoom) || command.failure.some(needsRoom);
  return !STORING_NOTHING.has(command.type) && !isRead(command.type);
}

export interface Proposal {
  command: Command;
  /** Null: applied as often as it is proposed. */
  session: SessionWrite | null;
  /** Deduplicates a write that has no `session`. */
  client?: ClientSequence;
  /** The entry was written by release d06619e and is applied by its rules: see replica/kv/legacy-rules.ts. */
  isLegacy?: true;
  /** The leader's time when it proposed it, in milliseconds since 1970. Absent in logs from before there was time. */
  time?: number;
}

/** The entry that a result comes from: of a repeated write, the entry of its first application. */
interface Applied {
  index: number;
  term: number;
}

/** What an operation gave. `revision` is the index of the entry that last changed the key; 0 when there is none. */
export type OperationResult =
  | { type: 'set'; revision: number }
  | { type: 'delete'; existed: boolean; revision: number }
  /** Of bulkSet and bulkSetWith; 0: a key existed, and nothing was set. */
  | { type: 'bulkSet'; count: number; revision: number }
  | { type: 'incr'; value: string; revision: number }
  | { type: 'cas'; swapped: boolean; current: StoredValue | null; revision: number }
  /** `previous` null: there was no such key, or it was not asked for. */
  | { type: 'setWith'; written: boolean; previous: StoredValue | null; revision: number }
  | { type: 'incrbyfloat'; value: string; revision: number }
  /** Bytes of the value, after append and setrange the new ones. */
  | { type: 'length'; length: number; revision: number }
  /** Of get, getrange, getdel, getex. */
  | { type: 'value'; value: StoredValue | null; revision: number }
  | { type: 'values'; values: readonly (StoredValue | null)[]; revision: number }
  /** Of expire, persist, rename, copy: false says that a condition did not hold or a key was missing. */
  | { type: 'changed'; changed: boolean; revision: number }
  /** Of deleteMany, exists, count, flush, and of advanceTime the keys that ended. */
  | { type: 'count'; count: number; revision: number }
  /** `expiresAt` null: no end, or no such key. `time`: the replicated time, with which to compare it. */
  | { type: 'expiry'; exists: boolean; expiresAt: number | null; time: number; revision: number }
  /** `next`: the key behind which a next page begins; null when nothing is left. */
  | { type: 'keys'; keys: readonly ByteString[]; next: ByteString | null; revision: number }
  /** `session`: its name, see session-name.ts. */
  | { type: 'sessionOpened'; session: string; revision: number }
  | FailedResult;

/** What applying a command gave. */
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

/** The command made no sense against the state (`incr` of text, overflow), or asked for too much, or was answered before. */
export interface FailedResult {
  type: 'failed';
  code: 'INVALID_ARGUMENT' | 'TOO_LARGE' | 'SESSION_UNKNOWN';
  message: string;
  /**
   * Absent: nothing changed. `unknown`: nothing changed now, but an earlier attempt of the same write may have been
   * applied. `applied`: one was, and its reply is forgotten.
   */
  outcome?: 'unknown' | 'applied';
  /** Absent when the entry as such made no sense. */
  reason?: FailureReason | 'transactionTooLarge' | 'replyForgotten';
  /** In a transaction that was undone: the operation that failed, from 0. */
  operation?: number;
}

/** Which keys: those with the prefix, from `start` on, before `end`, in byte order. */
export interface KeyRange {
  /** Empty for all. */
  prefix: ByteString;
  /** First key. Empty: from the beginning. */
  start: ByteString;
  /** First key that is not in the range. Null: to the end. */
  end: ByteString | null;
  /** Only keys behind this one: where the last page ended. Null on the first page. */
  after: ByteString | null;
  limit: number;
}
