// The data of a command entry: a Proposal as bytes and back. These bytes stand in logs and on the wire.
//
//   0  u8   format version (see below): odd without a time, even with one
//   1  u8   command code; bit 7 set: a session or a client ID follows
//   2       with a time: u48, of the proposer, milliseconds since 1970, not 0
//   …       with a session: u48 index and u48 time of the entry that opened it, u48 sequence, u48 pending from
//   …       with a client ID: 16 bytes ID, u64 sequence
//   …       set      kind, key, value
//           delete   key
//           bulkSet  varint count, then `count` times: kind, key, value
//           incr     key, by (decimal digits)
//           cas      key, expected value (see `operand` in command.ts), kind, value
//           others   see operation-codec.ts
//
// A kind is a u8 (ValueKind). Keys, values and digits are a varint length (LEB128, shortest form) and as many
// bytes. Nothing follows the command. One proposal has exactly one encoding.
//
//   Version  Bit 7  Identity   Rules
//   1, 2     clear  none       current
//   1, 2     set    client ID  legacy (release d06619e)
//   3, 4     set    session    current
//   5, 6     set    client ID  current
//   7, 8     clear  none       legacy; see storage/log/legacy-log.ts
//
// The meaning of a version never changes. A change to what a command does needs a new command code or version.

import { EntryKind } from '../../raft/types.ts';
import { ByteReader, varintBytes, writeVarint } from '../bytes/byte-reader.ts';
import { type ByteString, writeByteString } from '../bytes/byte-string.ts';
import { readU48, writeU48, writeU53 } from '../bytes/little-endian.ts';
import {
  type ClientSequence,
  type Command,
  type KeyValue,
  OPERATIONS,
  operand,
  type Proposal,
  type SessionWrite,
  type StoredValue,
  ValueKind,
} from './command.ts';
import { allocateEntry, FRAME_BYTES_MAX, FRAME_HEADER_BYTES, type FramedEntry } from './entry-frame.ts';
import { commandCodec, TXN_CODE } from './operation-codec.ts';

const Version = { plain: 1, time: 2, session: 3, timeAndSession: 4, client: 5, legacy: 7, max: 8 } as const;
export const CLIENT_ID_BYTES = 16;
const TIME_BYTES = 6;
/** Largest encoded proposal, a time not counted. The edges refuse what is larger, with an error for the client. */
export const PROPOSAL_BYTES_MAX = FRAME_BYTES_MAX - FRAME_HEADER_BYTES - TIME_BYTES;

const Code = { set: 1, delete: 2, bulkSet: 3, incr: 4, cas: 5 } as const;
const SESSION_FLAG = 0x80;
const HEADER_BYTES = 2;
const SESSION_BYTES = 24;
/** The least that an item of a bulkSet takes: kind and two empty lengths. */
const ITEM_BYTES_MIN = 3;
const INCREMENT_BYTES_MAX = 20;

function stringBytes(value: ByteString): number {
  return varintBytes(value.length) + value.length;
}

function commandBytes(command: Command): number {
  switch (command.type) {
    case 'set':
      return 1 + stringBytes(command.key) + stringBytes(command.value);
    case 'delete':
      return stringBytes(command.key);
    case 'bulkSet': {
      let bytes = varintBytes(command.items.length);
      for (const item of command.items) bytes += 1 + stringBytes(item.key) + stringBytes(item.value);
      return bytes;
    }
    case 'incr':
      return stringBytes(command.key) + stringBytes(command.by);
    case 'cas':
      return stringBytes(command.key) + operand.bytes(command.expected) + 1 + stringBytes(command.value);
    default:
      return commandCodec.fieldBytes(command);
  }
}

/** Bytes of the proposal once encoded, without its time; more than PROPOSAL_BYTES_MAX cannot be. */
export function proposalBytes(proposal: Proposal): number {
  return HEADER_BYTES + (hasIdentity(proposal) ? SESSION_BYTES : 0) + commandBytes(proposal.command);
}

function hasIdentity({ session, client }: Proposal): boolean {
  return session !== null || client !== undefined;
}

/** Returns the version of the proposal without a time. */
function versionOf({ session, client, isLegacy }: Proposal): number {
  if (session !== null) return Version.session;
  if (client !== undefined) return isLegacy ? Version.plain : Version.client;
  return isLegacy ? Version.legacy : Version.plain;
}

/** Returns true if the header of an encoded proposal rules out both a client ID and the legacy rules. */
export function hasPlainOrSessionVersion(data: Uint8Array): boolean {
  const version = data[0] ?? 0;
  const code = data[1] ?? 0;
  return version < Version.session ? (code & SESSION_FLAG) === 0 : version < Version.client;
}

function writeString(bytes: Uint8Array, offset: number, value: ByteString): number {
  return writeByteString(bytes, writeVarint(bytes, offset, value.length), value);
}

function writeStored(bytes: Uint8Array, offset: number, stored: StoredValue): number {
  bytes[offset] = stored.kind;
  return writeString(bytes, offset + 1, stored.value);
}

function writeItem(bytes: Uint8Array, offset: number, item: KeyValue): number {
  bytes[offset] = item.kind;
  return writeString(bytes, writeString(bytes, offset + 1, item.key), item.value);
}

function writeSession(bytes: Uint8Array, offset: number, write: SessionWrite): number {
  writeU48(bytes, offset, write.session.index);
  writeU48(bytes, offset + 6, write.session.openedAt);
  writeU48(bytes, offset + 12, write.sequence);
  writeU48(bytes, offset + 18, write.pendingFrom);
  return offset + SESSION_BYTES;
}

function readSession(bytes: Uint8Array, at: number): SessionWrite {
  return {
    session: { index: readU48(bytes, at), openedAt: readU48(bytes, at + 6) },
    sequence: readU48(bytes, at + 12),
    pendingFrom: readU48(bytes, at + 18),
  };
}

function writeClient(bytes: Uint8Array, offset: number, { client, sequence }: ClientSequence): number {
  if (client.length !== CLIENT_ID_BYTES)
    throw new RangeError(`invalid client ID length of ${client.length} bytes`);
  writeU53(bytes, writeByteString(bytes, offset, client), sequence);
  return offset + SESSION_BYTES;
}

function readClient(reader: ByteReader): ClientSequence {
  return { client: reader.byteString(CLIENT_ID_BYTES), sequence: reader.u53() };
}

function writeCommand(bytes: Uint8Array, offset: number, command: Command): number {
  switch (command.type) {
    case 'set':
      return writeItem(bytes, offset, command);
    case 'delete':
      return writeString(bytes, offset, command.key);
    case 'bulkSet': {
      let at = writeVarint(bytes, offset, command.items.length);
      for (const item of command.items) at = writeItem(bytes, at, item);
      return at;
    }
    case 'incr':
      return writeString(bytes, writeString(bytes, offset, command.key), command.by);
    case 'cas': {
      const at = operand.write(bytes, writeString(bytes, offset, command.key), command.expected);
      return writeStored(bytes, at, command);
    }
    default:
      return commandCodec.writeFields(bytes, offset, command);
  }
}

function codeOf(command: Command): number {
  switch (command.type) {
    case 'set':
      return Code.set;
    case 'delete':
      return Code.delete;
    case 'bulkSet':
      return Code.bulkSet;
    case 'incr':
      return Code.incr;
    case 'cas':
      return Code.cas;
    default:
      return commandCodec.codeOf(command);
  }
}

/**
 * The proposal as an entry without index and term, encoded once, with room for its frame's header. `time`: of the
 * proposer, milliseconds since 1970; 0 for none.
 * Throws RangeError past PROPOSAL_BYTES_MAX and for numbers past 48 bits: programmer errors.
 */
export function encodeProposal(proposal: Proposal, time: number = proposal.time ?? 0): FramedEntry {
  const { command, session, client } = proposal;
  const timeBytes = time === 0 ? 0 : TIME_BYTES;
  const entry = allocateEntry(EntryKind.command, timeBytes + proposalBytes(proposal));
  const { bytes, dataStart } = entry;
  bytes[dataStart] = versionOf(proposal) + (time === 0 ? 0 : 1);
  bytes[dataStart + 1] = codeOf(command) | (hasIdentity(proposal) ? SESSION_FLAG : 0);
  if (time !== 0) writeU48(bytes, dataStart + HEADER_BYTES, time);
  let at = dataStart + HEADER_BYTES + timeBytes;
  if (session !== null) at = writeSession(bytes, at, session);
  else if (client !== undefined) at = writeClient(bytes, at, client);
  const end = writeCommand(bytes, at, command);
  if (end !== entry.end) throw new RangeError(`${end - entry.end} bytes more written than planned`);
  return entry;
}

/** The session and sequence of an encoded proposal, without reading its command; null when it has none. */
export function sessionWriteOf(data: Uint8Array): SessionWrite | null {
  if (data[0] !== Version.session && data[0] !== Version.timeAndSession) return null;
  const at = HEADER_BYTES + (data[0] === Version.session ? 0 : TIME_BYTES);
  return data.length < at + SESSION_BYTES ? null : readSession(data, at);
}

/** Replaces the time that an encoded proposal carries. False when it has none: nothing was changed. */
export function restamp(data: Uint8Array, time: number): boolean {
  if (!hasTimeIn(data[0] ?? 0)) return false;
  writeU48(data, HEADER_BYTES, time);
  return true;
}

/** Commands whose effect differs between the legacy rules and the current ones. */
const CHANGED_SINCE_LEGACY: ReadonlySet<number> = new Set([
  OPERATIONS.append.code,
  OPERATIONS.setrange.code,
  TXN_CODE,
]);

/** Returns a copy of an encoded proposal that selects the legacy rules, or null if the proposal needs no change. */
export function asLegacyProposal(data: Uint8Array): Uint8Array | null {
  const [version = 0, code = 0] = data;
  if ((version !== Version.plain && version !== Version.time) || !CHANGED_SINCE_LEGACY.has(code)) return null;
  const copy = new Uint8Array(data);
  copy[0] = version - Version.plain + Version.legacy;
  return copy;
}

/** Returns whether an encoded proposal has a version that release d06619e did not write. */
export function isLaterThanLegacy(data: Uint8Array): boolean {
  return (data[0] ?? 0) > Version.time;
}

function hasTimeIn(version: number): boolean {
  return version >= Version.time && version <= Version.max && version % 2 === 0;
}

function readKind(reader: ByteReader): ValueKind {
  const kind = reader.u8();
  if (kind !== ValueKind.bytes && kind !== ValueKind.json) reader.fail(`unknown kind of value ${kind}`);
  return kind as ValueKind;
}

function readItem(reader: ByteReader): KeyValue {
  const kind = readKind(reader);
  const key = reader.lengthAndByteString();
  return { key, value: reader.lengthAndByteString(), kind };
}

function readStored(reader: ByteReader): StoredValue {
  const kind = readKind(reader);
  return { value: reader.lengthAndByteString(), kind };
}

function readBulkSet(reader: ByteReader): Command {
  const count = reader.varint();
  // Before allocating for `count`: so many items cannot be in what is left.
  if (count * ITEM_BYTES_MIN > reader.left) reader.fail(`${count} items do not fit in ${reader.left} bytes`);
  const items: KeyValue[] = [];
  for (let at = 0; at < count; at++) items.push(readItem(reader));
  return { type: 'bulkSet', items };
}

function readCommand(reader: ByteReader, code: number): Command {
  switch (code) {
    case Code.set: {
      const kind = readKind(reader);
      const key = reader.lengthAndByteString();
      return { type: 'set', key, value: reader.lengthAndByteString(), kind };
    }
    case Code.delete:
      return { type: 'delete', key: reader.lengthAndByteString() };
    case Code.bulkSet:
      return readBulkSet(reader);
    case Code.incr: {
      const key = reader.lengthAndByteString();
      const digits = reader.varint();
      if (digits > INCREMENT_BYTES_MAX) reader.fail(`an increment of ${digits} digits is too long`);
      return { type: 'incr', key, by: reader.byteString(digits) };
    }
    case Code.cas: {
      const key = reader.lengthAndByteString();
      const expected = operand.read(reader);
      const { value, kind } = readStored(reader);
      return { type: 'cas', key, expected, value, kind };
    }
    default:
      return commandCodec.readFields(reader, code);
  }
}

/**
 * The proposal in `data[start, end)`. Throws DecodeError, and nothing else, for bytes that encodeProposal did not
 * write. Keeps no view of them.
 */
export function decodeProposal(data: Uint8Array, start = 0, end = data.length): Proposal {
  const reader = new ByteReader(data, start, end);
  const version = reader.u8();
  if (version < Version.plain || version > Version.max) {
    reader.fail(`unknown version ${version} of a command`);
  }
  const code = reader.u8();
  const hasTime = hasTimeIn(version);
  const time = hasTime ? reader.u48() : 0;
  if (hasTime && time === 0) reader.fail('invalid timestamp 0');
  const base = hasTime ? version - 1 : version;
  const isFlagged = code >= SESSION_FLAG;
  if (!isFlagged && (base === Version.session || base === Version.client))
    reader.fail('a session is missing');
  if (isFlagged && base === Version.legacy) reader.fail(`version ${version} has no session`);
  const session = base === Version.session ? readSession(data, reader.skip(SESSION_BYTES)) : null;
  const client = isFlagged && session === null ? readClient(reader) : null;
  const proposal: Proposal = { command: readCommand(reader, code & ~SESSION_FLAG), session };
  reader.finish();
  if (hasTime) proposal.time = time;
  if (client !== null) proposal.client = client;
  if (base === Version.legacy || (base === Version.plain && isFlagged)) proposal.isLegacy = true;
  return proposal;
}

/** Where an item of a plain write lies in its entry's bytes. */
export interface PlainItem {
  bytes: Uint8Array;
  kind: number;
  /** Where the length of the key begins; then come the key, the length of the value and the value. */
  lengthsStart: number;
  keyStart: number;
  keyEnd: number;
  valueStart: number;
  valueEnd: number;
}

/** Where the next item of a plain write is to be looked for. */
export interface PlainWrite {
  command: 'set' | 'bulkSet';
  /** 0: without one. */
  time: number;
  session: SessionWrite | null;
  count: number;
  /** Of the first item. */
  itemsAt: number;
}

/**
 * Finds the items when `data[start, end)` is a set or a bulkSet: most entries are, and need no Proposal. False
 * for everything else, sound or not: then decodeProposal says what it is, and `write` and `item` hold anything.
 * When it is true, readPlainItem finds `write.count` items, the first at `write.itemsAt`.
 */
export function readPlainWrite(
  data: Uint8Array,
  start: number,
  end: number,
  into: { write: PlainWrite; item: PlainItem },
): boolean {
  const { write, item } = into;
  if (end - start < HEADER_BYTES) return false;
  const version = data[start];
  const flags = data[start + 1] as number;
  const code = flags & ~SESSION_FLAG;
  if (code !== Code.set && code !== Code.bulkSet) return false;
  const hasTime = version === Version.time || version === Version.timeAndSession;
  const hasSession = version === Version.session || version === Version.timeAndSession;
  if (!hasTime && !hasSession && version !== Version.plain) return false;
  if (hasSession !== flags >= SESSION_FLAG) return false;
  const timeAt = start + HEADER_BYTES;
  const sessionAt = hasTime ? timeAt + TIME_BYTES : timeAt;
  let at = hasSession ? sessionAt + SESSION_BYTES : sessionAt;
  if (at >= end) return false;
  write.command = code === Code.set ? 'set' : 'bulkSet';
  write.time = hasTime ? readU48(data, timeAt) : 0;
  if (hasTime && write.time === 0) return false;
  write.session = hasSession ? readSession(data, sessionAt) : null;
  write.count = 1;
  if (code === Code.bulkSet) {
    write.count = readLength(data, at, end);
    if (write.count < 0) return false;
    at += varintBytes(write.count);
  }
  write.itemsAt = at;
  for (let left = write.count; left > 0; left--) {
    at = readPlainItem(data, at, end, item);
    if (at < 0) return false;
  }
  return at === end;
}

/** Returns the offset behind the item at `at`; negative when there is none before `end`. */
export function readPlainItem(data: Uint8Array, at: number, end: number, into: PlainItem): number {
  if (at >= end) return -1;
  const kind = data[at] as number;
  if (kind > ValueKind.json) return -1;
  const keyLength = readLength(data, at + 1, end);
  if (keyLength < 0) return -1;
  into.lengthsStart = at + 1;
  into.keyStart = at + 1 + varintBytes(keyLength);
  into.keyEnd = into.keyStart + keyLength;
  const valueLength = readLength(data, into.keyEnd, end);
  if (valueLength < 0) return -1;
  into.valueStart = into.keyEnd + varintBytes(valueLength);
  into.valueEnd = into.valueStart + valueLength;
  into.bytes = data;
  into.kind = kind;
  return into.valueEnd <= end ? into.valueEnd : -1;
}

/** Reads a varint of up to four bytes. Returns -1 if it is longer, truncated or not in its shortest form. */
function readLength(data: Uint8Array, at: number, end: number): number {
  let length = 0;
  for (let count = 0; count < 4 && at + count < end; count++) {
    const byte = data[at + count] as number;
    length |= (byte & 0x7f) << (7 * count);
    if (byte < 0x80) return byte === 0 && count > 0 ? -1 : length;
  }
  return -1;
}
