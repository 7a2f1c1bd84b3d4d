// Reads what a connection between nodes delivers, in chunks of any size: a handshake, then messages. Every length is
// checked before memory is taken for it, every byte is covered by a CRC, every field is checked. Anything wrong is a
// PeerFrameError, after which the caller closes the connection.
//
// What is returned never refers to a chunk: the caller may reuse its read buffer, and entries, which stay in the log for
// long, do not keep whole chunks in memory. The entries of one AppendEntries share one buffer.

import {
  type AppendEntries,
  EntryKind,
  type InstallSnapshot,
  type Message,
  type Propose,
} from '../../raft/types.ts';
import { ByteReader } from '../bytes/byte-reader.ts';
import { crc32 } from '../bytes/crc32.ts';
import { DecodeError } from '../bytes/decode-error.ts';
import { readU16, readU32, readU48 } from '../bytes/little-endian.ts';
import { decodeConfiguration } from '../operations/configuration-codec.ts';
import { copyFrames, FRAME_HEADER_BYTES, type FramedEntry, readEntry } from '../operations/entry-frame.ts';
import { readTermSpan } from '../operations/term-span-codec.ts';
import {
  APPEND_HEAD_BYTES,
  BACKLOG_FLAG,
  CLOCKS_FLAG,
  MessageCode,
  PEER_FRAME_BYTES_MAX,
  PEER_PREFIX_BYTES,
  PROPOSE_HEAD_BYTES,
  UNABLE_FLAG,
} from './frames.ts';
import { HANDSHAKE_BYTES_MAX, type Handshake, readHandshake } from './handshake.ts';

export type PeerFrameErrorCode =
  /** The first bytes are no handshake: the other side is no node. */
  | 'magic'
  /** Another version of the protocol. */
  | 'version'
  /** A CRC, a length, a code or a field is wrong. */
  | 'corrupt'
  /** A frame beyond the limit. */
  | 'tooLarge';

export class PeerFrameError extends Error {
  override readonly name = 'PeerFrameError';
  readonly code: PeerFrameErrorCode;
  /** With the code `version`, the ID that the other side claims; otherwise 0. */
  readonly from: number;

  constructor(code: PeerFrameErrorCode, message: string, from = 0) {
    super(message);
    this.from = from;
    this.code = code;
  }
}

/** CRC and length: with so many bytes, a frame's length is known. */
const LENGTH_BYTES = 8;
const EMPTY = new Uint8Array(0);

export class PeerDecoder {
  /** The other side's handshake, once it has arrived whole. Set before any message is returned. */
  handshake: Handshake | null = null;
  readonly #frameBytesMax: number;
  /** An unfinished frame or handshake, of which `#filled` bytes have arrived. */
  #pending: Uint8Array = EMPTY;
  #filled = 0;
  /** `#pending` has the length of the whole frame; before that, it has room for LENGTH_BYTES. */
  #sized = false;
  #failure: PeerFrameError | null = null;

  constructor(options: { frameBytesMax?: number } = {}) {
    this.#frameBytesMax = options.frameBytesMax ?? PEER_FRAME_BYTES_MAX;
  }

  /**
   * Takes what the connection delivered and returns the messages that are now complete, in order. Throws PeerFrameError
   * when anything is wrong, and again at every later call.
   */
  push(chunk: Uint8Array): Message[] {
    if (this.#failure !== null) throw this.#failure;
    try {
      return this.#push(chunk);
    } catch (error) {
      this.#failure =
        error instanceof PeerFrameError
          ? error
          : new PeerFrameError('corrupt', error instanceof DecodeError ? error.message : String(error));
      this.#pending = EMPTY;
      if (error instanceof PeerFrameError || error instanceof DecodeError) throw this.#failure;
      throw error;
    }
  }

  #push(chunk: Uint8Array): Message[] {
    const messages: Message[] = [];
    let at = this.handshake === null ? this.#takeHandshake(chunk) : 0;
    while (at < chunk.length) {
      if (this.#filled === 0) {
        // The usual case: the whole frame is in this chunk and is read there.
        const left = chunk.length - at;
        const length = left >= LENGTH_BYTES ? this.#lengthAt(chunk, at) : 0;
        if (length > 0 && length <= left) {
          messages.push(decodeFrame(chunk, at, at + length, true));
          at += length;
          continue;
        }
      }
      at = this.#gather(chunk, at);
      if (this.#sized && this.#filled === this.#pending.length) {
        messages.push(decodeFrame(this.#pending, 0, this.#filled, false));
        this.#release();
      }
    }
    return messages;
  }

  /** Collects the handshake and returns the offset in `chunk` behind it. */
  #takeHandshake(chunk: Uint8Array): number {
    const before = this.#filled;
    const taken = Math.min(chunk.length, HANDSHAKE_BYTES_MAX - before);
    const gathered = new Uint8Array(before + taken);
    gathered.set(this.#pending);
    gathered.set(chunk.subarray(0, taken), before);
    const reading = readHandshake(gathered);
    if (reading.status === 'refused') throw new PeerFrameError(reading.code, reading.message, reading.from);
    if (reading.status === 'incomplete') {
      this.#pending = gathered;
      this.#filled = gathered.length;
      return chunk.length;
    }
    this.handshake = reading.handshake;
    this.#release();
    return reading.bytes - before;
  }

  /** Copies bytes of `chunk` into the unfinished frame; returns the offset behind them. */
  #gather(chunk: Uint8Array, start: number): number {
    let at = start;
    if (!this.#sized) {
      if (this.#filled === 0) this.#pending = new Uint8Array(LENGTH_BYTES);
      while (this.#filled < LENGTH_BYTES && at < chunk.length) {
        this.#pending[this.#filled++] = chunk[at++] as number;
      }
      if (this.#filled < LENGTH_BYTES) return at;
      const frame = new Uint8Array(this.#lengthAt(this.#pending, 0));
      frame.set(this.#pending);
      this.#pending = frame;
      this.#sized = true;
    }
    const taken = Math.min(chunk.length - at, this.#pending.length - this.#filled);
    this.#pending.set(chunk.subarray(at, at + taken), this.#filled);
    this.#filled += taken;
    return at + taken;
  }

  #release(): void {
    this.#pending = EMPTY;
    this.#filled = 0;
    this.#sized = false;
  }

  #lengthAt(bytes: Uint8Array, at: number): number {
    const length = readU32(bytes, at + 4);
    if (length < PEER_PREFIX_BYTES)
      throw new PeerFrameError('corrupt', `peer frame of ${length} bytes is too short`);
    if (length > this.#frameBytesMax) {
      throw new PeerFrameError(
        'tooLarge',
        `peer frame of ${length} bytes exceeds the limit of ${this.#frameBytesMax}`,
      );
    }
    return length;
  }
}

interface Prefix {
  from: number;
  to: number;
  term: number;
}

const HEAD_BYTES_BEFORE_ENTRIES: ReadonlyMap<number, number> = new Map([
  [MessageCode.AppendEntries, APPEND_HEAD_BYTES],
  [MessageCode.Propose, PROPOSE_HEAD_BYTES],
]);

/** Messages that may carry the sender's clocks. */
const CLOCKED: ReadonlySet<number> = new Set([
  MessageCode.Heartbeat,
  MessageCode.HeartbeatResponse,
  MessageCode.RequestVoteResponse,
]);

/**
 * Decodes one whole frame of `encodeMessage`. The message does not refer to `frame`. Without `checksTermOrder`, the terms
 * of entries may decrease.
 */
export function decodeMessage(frame: Uint8Array, checksTermOrder = true): Message {
  return decodeFrame(frame, 0, frame.length, true, checksTermOrder);
}

/** The message in `bytes[start, end)`. `shared`: the bytes belong to the caller, so what the message keeps is copied. */
function decodeFrame(
  bytes: Uint8Array,
  start: number,
  end: number,
  shared: boolean,
  checksTermOrder = true,
): Message {
  const code = bytes[start + 8] as number;
  // The entries at the end have CRCs of their own.
  const summed = Math.min(end, start + (HEAD_BYTES_BEFORE_ENTRIES.get(code) ?? end - start));
  if (crc32(bytes, start + 4, summed) !== readU32(bytes, start)) {
    throw new PeerFrameError('corrupt', 'CRC mismatch in a peer frame');
  }
  const conditionFlags = code === MessageCode.HeartbeatResponse ? UNABLE_FLAG | BACKLOG_FLAG : 0;
  const condition = (bytes[start + 9] as number) & conditionFlags;
  const flags = (bytes[start + 9] as number) - condition;
  const hasClocks = flags >= CLOCKS_FLAG && CLOCKED.has(code);
  if (flags > (hasClocks ? 3 : 1)) throw new DecodeError(`unknown flags ${flags}`, start + 9);
  const prefix = {
    from: readU32(bytes, start + 10),
    to: readU32(bytes, start + 14),
    term: readU48(bytes, start + 18),
  };
  if (prefix.from === 0 || prefix.to === 0)
    throw new DecodeError('message has no sender or recipient', start + 10);
  const reader = new ByteReader(bytes, start + PEER_PREFIX_BYTES, end);
  if (code === MessageCode.AppendEntries)
    return decodeAppendEntries(prefix, flags === 1, reader, shared, checksTermOrder);
  if (code === MessageCode.Propose) {
    if (flags !== 0) throw new DecodeError('unexpected flag on Propose', start + 9);
    return decodePropose(prefix, reader, shared);
  }
  if (code === MessageCode.InstallSnapshot) return decodeInstallSnapshot(prefix, flags === 1, reader, shared);
  const clocks = hasClocks ? { clocks: { time: reader.u48(), wall: reader.u48() } } : null;
  const message = decodePlain(prefix, code, (flags & 1) === 1, reader);
  reader.finish();
  if (clocks === null && condition === 0) return message;
  return Object.assign(
    message,
    clocks,
    condition & UNABLE_FLAG ? { isUnable: true } : null,
    condition & BACKLOG_FLAG ? { hasBacklog: true } : null,
  );
}

/** For messages without a flag: refuses one that has it, so that each message has one encoding. */
function unflagged(flag: boolean, reader: ByteReader): void {
  if (flag) reader.fail('unexpected flag for this message type');
}

function decodePlain({ from, to, term }: Prefix, code: number, flag: boolean, reader: ByteReader): Message {
  switch (code) {
    case MessageCode.PreVote: {
      const last = { lastLogIndex: reader.u48(), lastLogTerm: reader.u48() };
      return { type: 'PreVote', from, to, term, ...last, ...(flag && { hasLostMemory: true }) };
    }
    case MessageCode.PreVoteResponse: {
      if (reader.left === 0) return { type: 'PreVoteResponse', from, to, term, voteGranted: flag };
      const committed = { index: reader.u48(), configuration: decodeConfiguration(readRest(reader)) };
      return { type: 'PreVoteResponse', from, to, term, voteGranted: flag, committed };
    }
    case MessageCode.RequestVote: {
      const lastLogIndex = reader.u48();
      const lastLogTerm = reader.u48();
      return { type: 'RequestVote', from, to, term, lastLogIndex, lastLogTerm, leadershipTransfer: flag };
    }
    case MessageCode.RequestVoteResponse: {
      const loss = reader.left > 0 && { lostIndex: reader.u48() };
      return { type: 'RequestVoteResponse', from, to, term, voteGranted: flag, ...loss };
    }
    case MessageCode.AppendEntriesResponse: {
      return {
        type: 'AppendEntriesResponse',
        from,
        to,
        term,
        success: flag,
        matchIndex: reader.u48(),
        prevLogIndex: reader.u48(),
        conflictIndex: reader.u48(),
        conflictTerm: reader.u48(),
      };
    }
    case MessageCode.Heartbeat: {
      const numbers = { leaderCommit: reader.u48(), readRound: reader.u48() };
      const told = flag && { applied: { index: reader.u48(), checksum: reader.u48() } };
      return { type: 'Heartbeat', from, to, term, ...numbers, ...told };
    }
    case MessageCode.HeartbeatResponse:
      return {
        type: 'HeartbeatResponse',
        from,
        to,
        term,
        readRound: reader.u48(),
        ...(flag && { promiseMs: reader.u48() }),
      };
    case MessageCode.InstallSnapshotResponse: {
      const lastIncludedIndex = reader.u48();
      const offset = reader.u48();
      return { type: 'InstallSnapshotResponse', from, to, term, lastIncludedIndex, offset, installed: flag };
    }
    case MessageCode.TimeoutNow:
      unflagged(flag, reader);
      return { type: 'TimeoutNow', from, to, term };
    case MessageCode.ReadIndex:
      return {
        type: 'ReadIndex',
        from,
        to,
        term,
        requestId: reader.u48(),
        ...(flag && { wantsLastIndex: true }),
      };
    case MessageCode.ReadIndexResponse:
      unflagged(flag, reader);
      return { type: 'ReadIndexResponse', from, to, term, requestId: reader.u48(), readIndex: reader.u48() };
    case MessageCode.ProposeResponse:
      unflagged(flag, reader);
      return { type: 'ProposeResponse', from, to, term, requestId: reader.u48(), firstIndex: reader.u48() };
    default:
      return reader.fail(`unknown message code ${code}`);
  }
}

function readRest(reader: ByteReader): Uint8Array {
  const start = reader.skip(reader.left);
  return reader.bytes.subarray(start, reader.end);
}

function decodeAppendEntries(
  { from, to, term }: Prefix,
  isProbe: boolean,
  reader: ByteReader,
  shared: boolean,
  checksTermOrder: boolean,
): AppendEntries {
  const prevLogIndex = reader.u48();
  const prevLogTerm = reader.u48();
  const leaderCommit = reader.u48();
  const place = { requestId: reader.u48(), firstIndex: reader.u48() };
  const checksumField = reader.u48();
  if (!isProbe && checksumField !== 0) reader.fail('a checksum in an AppendEntries that is not a probe');
  const entries = decodeEntries(reader, prevLogIndex, shared);
  let lastTerm = prevLogTerm;
  for (const { index, term: termThere } of entries) {
    // Terms rise along every log, and no leader has an entry of a later term than its own (paper §5.3).
    if ((termThere < lastTerm && checksTermOrder) || termThere > term) {
      reader.fail(
        `entry ${index} has term ${termThere}, outside the range from the previous term ${lastTerm} to the leader's term ${term}`,
      );
    }
    lastTerm = termThere;
  }
  const placed = place.requestId === 0 ? null : place;
  const message: AppendEntries = {
    type: 'AppendEntries',
    from,
    to,
    term,
    prevLogIndex,
    prevLogTerm,
    entries,
    leaderCommit,
    placed,
  };
  if (isProbe) message.prevLogChecksum = checksumField === 0 ? null : checksumField - 1;
  return message;
}

/** All entries up to the end of the frame. The first one has the index after `indexBefore`. */
function decodeEntries(reader: ByteReader, indexBefore: number, shared: boolean): FramedEntry[] {
  const count = reader.u32();
  // A faulty count must not make this loop for long.
  if (count * FRAME_HEADER_BYTES > reader.left)
    reader.fail(`${count} entries do not fit in ${reader.left} bytes`);
  const frames = readRest(reader);
  const bytes = shared ? copyFrames(frames) : frames;
  const entries: FramedEntry[] = [];
  let offset = 0;
  for (let index = indexBefore + 1; index <= indexBefore + count; index++) {
    const entry = readEntry(bytes, offset);
    if (typeof entry === 'string') throw new DecodeError(entry, offset);
    if (entry.index !== index) throw new DecodeError(`expected entry ${index}, found ${entry.index}`, offset);
    entries.push(entry);
    offset = entry.end;
  }
  if (offset !== bytes.length) throw new DecodeError(`${bytes.length - offset} trailing bytes`, offset);
  return entries;
}

function decodePropose(prefix: Prefix, reader: ByteReader, shared: boolean): Propose {
  const requestId = reader.u48();
  const entries = decodeEntries(reader, 0, shared);
  for (const entry of entries) {
    if (entry.term !== 0 || entry.kind !== EntryKind.command)
      reader.fail('a proposed entry must be a command without a term');
    entry.index = 0;
  }
  return { type: 'Propose', ...prefix, requestId, entries };
}

function readIds(reader: ByteReader, count: number): number[] {
  const ids: number[] = [];
  for (let at = 0; at < count; at++) {
    const id = reader.u32();
    if (id === 0) reader.fail('member has no ID');
    ids.push(id);
  }
  return ids;
}

function decodeInstallSnapshot(
  prefix: Prefix,
  done: boolean,
  reader: ByteReader,
  shared: boolean,
): InstallSnapshot {
  const lastIncludedIndex = reader.u48();
  const lastIncludedTerm = reader.u48();
  const offset = reader.u48();
  const totalBytes = reader.u48();
  const countsAt = reader.skip(6);
  const dataBytes = reader.u32();
  const spanCount = readU16(reader.bytes, reader.skip(2));
  const configuration = {
    voters: readIds(reader, readU16(reader.bytes, countsAt)),
    votersOutgoing: readIds(reader, readU16(reader.bytes, countsAt + 2)),
    learners: readIds(reader, readU16(reader.bytes, countsAt + 4)),
  };
  const termSpans = Array.from({ length: spanCount }, () => readTermSpan(reader));
  const start = reader.skip(dataBytes);
  reader.finish();
  const view = reader.bytes.subarray(start, start + dataBytes);
  const data = shared ? new Uint8Array(view) : view;
  return {
    type: 'InstallSnapshot',
    ...prefix,
    lastIncludedIndex,
    lastIncludedTerm,
    configuration,
    offset,
    data,
    done,
    totalBytes,
    termSpans,
  };
}
