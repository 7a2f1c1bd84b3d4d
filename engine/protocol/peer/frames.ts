// The format of the messages of engine/raft/types.ts on a connection between nodes, and how they are written. decoder.ts
// reads them; handshake.ts has what comes before the first frame.
//
//   0  u32  CRC-32 of the bytes from 4 on, without the entry frames at the end, which have CRCs of their own
//   4  u32  length of the whole frame in bytes
//   8  u8   message code
//   9  u8   flags: 1 as below; 2: the sender's clocks (u48 time, u48 wall) stand before the message's numbers;
//           only in a HeartbeatResponse, 4: isUnable, and 8: hasBacklog
//  10  u32  from
//  14  u32  to
//  18  u48  term
//  24       the message's numbers, below; then what follows on them
//
//   code  message                  flag 1            numbers (u48 unless said otherwise)
//    1    PreVote                  hasLostMemory     lastLogIndex, lastLogTerm
//    2    PreVoteResponse          voteGranted       none; then nothing, or a committed index (u48) and the
//                                                    configuration as of there (configuration-codec.ts)
//    3    RequestVote              transfer          lastLogIndex, lastLogTerm
//    4    RequestVoteResponse      voteGranted       nothing, or lostIndex
//    5    AppendEntries            is a probe        prevLogIndex, prevLogTerm, leaderCommit, requestId and
//                                                    firstIndex of `placed` (0, 0: null), prevLogChecksum + 1
//                                                    (0: none), u32 count; then
//                                                    `count` entry frames (operations/entry-frame.ts)
//    6    AppendEntriesResponse    success           matchIndex, prevLogIndex, conflictIndex, conflictTerm
//    7    Heartbeat                applied           leaderCommit, readRound; index and checksum with the flag
//    8    HeartbeatResponse        promises          readRound; promiseMs with the flag
//    9    InstallSnapshot          done              lastIncludedIndex, lastIncludedTerm, offset, totalBytes,
//                                                    u16 voters, u16 outgoing, u16 learners, u32 data bytes,
//                                                    u16 spans; then the ids (u32 each), the term spans
//                                                    (operations/term-span-codec.ts) and the data
//   10    InstallSnapshotResponse  installed         lastIncludedIndex, offset
//   11    TimeoutNow
//   12    ReadIndex                wantsLastIndex    requestId
//   13    ReadIndexResponse                          requestId, readIndex
//   14    Propose                                    requestId, u32 count; then `count` entry frames, numbered from 1
//   15    ProposeResponse                            requestId, firstIndex
//
// All numbers are little endian. A frame with an unknown flag or code, or with a wrong length, is refused.

import type {
  AppendEntries,
  Clocks,
  InstallSnapshot,
  Message,
  PreVoteResponse,
  Propose,
} from '../../raft/types.ts';
import { crc32 } from '../bytes/crc32.ts';
import { writeU16, writeU32, writeU48 } from '../bytes/little-endian.ts';
import { encodeConfiguration } from '../operations/configuration-codec.ts';
import { appendFrames, FRAME_BYTES_MAX } from '../operations/entry-frame.ts';
import { encodeTermSpans } from '../operations/term-span-codec.ts';

export const PEER_PREFIX_BYTES = 24;
export const CLOCKS_FLAG = 2;
export const UNABLE_FLAG = 4;
export const BACKLOG_FLAG = 8;
/** Largest frame, entries included: a batch of entries, and one of the largest size at its end. */
export const PEER_FRAME_BYTES_MAX = FRAME_BYTES_MAX + 32 * 1024 * 1024;
export const APPEND_HEAD_BYTES = PEER_PREFIX_BYTES + 40;
export const PROPOSE_HEAD_BYTES = PEER_PREFIX_BYTES + 10;
export const SNAPSHOT_HEAD_BYTES = PEER_PREFIX_BYTES + 36;

/** The numbers stand on the wire. */
export const MessageCode = {
  PreVote: 1,
  PreVoteResponse: 2,
  RequestVote: 3,
  RequestVoteResponse: 4,
  AppendEntries: 5,
  AppendEntriesResponse: 6,
  Heartbeat: 7,
  HeartbeatResponse: 8,
  InstallSnapshot: 9,
  InstallSnapshotResponse: 10,
  TimeoutNow: 11,
  ReadIndex: 12,
  ReadIndexResponse: 13,
  Propose: 14,
  ProposeResponse: 15,
} as const;

function head(message: Message, flag: boolean, bytes: number): Uint8Array {
  const frame = new Uint8Array(bytes);
  frame[8] = MessageCode[message.type];
  frame[9] = flag ? 1 : 0;
  writeU32(frame, 10, message.from);
  writeU32(frame, 14, message.to);
  writeU48(frame, 18, message.term);
  return frame;
}

/** Writes length and CRC; `tail` is further bytes of the frame that the CRC covers. */
function seal(frame: Uint8Array, length: number, tail: Uint8Array | null = null): void {
  if (length > PEER_FRAME_BYTES_MAX) throw new RangeError(`a peer frame of ${length} bytes`);
  writeU32(frame, 4, length);
  const sum = crc32(frame, 4);
  writeU32(frame, 0, tail === null ? sum : crc32(tail, 0, tail.length, sum));
}

/** The frame of a message that holds nothing but numbers. */
function plain(message: Message, flag: boolean, numbers: readonly number[], clocks?: Clocks): Uint8Array {
  const all = clocks === undefined ? numbers : [clocks.time, clocks.wall, ...numbers];
  const frame = head(message, flag, PEER_PREFIX_BYTES + 6 * all.length);
  if (clocks !== undefined) frame[9] = (frame[9] as number) | CLOCKS_FLAG;
  if (message.type === 'HeartbeatResponse')
    frame[9] =
      (frame[9] as number) | (message.isUnable ? UNABLE_FLAG : 0) | (message.hasBacklog ? BACKLOG_FLAG : 0);
  let at = PEER_PREFIX_BYTES;
  for (const number of all) {
    writeU48(frame, at, number);
    at += 6;
  }
  seal(frame, frame.length);
  return frame;
}

function preVoteResponse(message: PreVoteResponse): Uint8Array {
  const { committed, voteGranted } = message;
  if (committed === undefined) return plain(message, voteGranted, []);
  const configuration = encodeConfiguration(committed.configuration);
  const frame = head(message, voteGranted, PEER_PREFIX_BYTES + 6 + configuration.length);
  writeU48(frame, PEER_PREFIX_BYTES, committed.index);
  frame.set(configuration, PEER_PREFIX_BYTES + 6);
  seal(frame, frame.length);
  return frame;
}

function encodeAppendEntries(message: AppendEntries, chunks: Uint8Array[]): number {
  const frame = head(message, message.prevLogChecksum !== undefined, APPEND_HEAD_BYTES);
  writeU48(frame, 24, message.prevLogIndex);
  writeU48(frame, 30, message.prevLogTerm);
  writeU48(frame, 36, message.leaderCommit);
  writeU48(frame, 42, message.placed?.requestId ?? 0);
  writeU48(frame, 48, message.placed?.firstIndex ?? 0);
  writeU48(frame, 54, (message.prevLogChecksum ?? -1) + 1);
  writeU32(frame, 60, message.entries.length);
  chunks.push(frame);
  const length = APPEND_HEAD_BYTES + appendFrames(message.entries, chunks);
  seal(frame, length);
  return length;
}

/** A frame needs an index, which proposed entries do not have yet: they are numbered from 1, and anew by the leader. */
function encodePropose(message: Propose, chunks: Uint8Array[]): number {
  const frame = head(message, false, PROPOSE_HEAD_BYTES);
  writeU48(frame, 24, message.requestId);
  writeU32(frame, 30, message.entries.length);
  chunks.push(frame);
  for (const [at, entry] of message.entries.entries()) {
    entry.index = at + 1;
    entry.term = 0;
  }
  const length = PROPOSE_HEAD_BYTES + appendFrames(message.entries, chunks);
  seal(frame, length);
  return length;
}

function encodeInstallSnapshot(message: InstallSnapshot, chunks: Uint8Array[]): number {
  const { voters, votersOutgoing, learners } = message.configuration;
  const ids = [...voters, ...votersOutgoing, ...learners];
  const spans = encodeTermSpans(message.termSpans);
  const frame = head(message, message.done, SNAPSHOT_HEAD_BYTES + 4 * ids.length + spans.length);
  writeU48(frame, 24, message.lastIncludedIndex);
  writeU48(frame, 30, message.lastIncludedTerm);
  writeU48(frame, 36, message.offset);
  writeU48(frame, 42, message.totalBytes);
  writeU16(frame, 48, voters.length);
  writeU16(frame, 50, votersOutgoing.length);
  writeU16(frame, 52, learners.length);
  writeU32(frame, 54, message.data.length);
  writeU16(frame, 58, message.termSpans.length);
  let at = SNAPSHOT_HEAD_BYTES;
  for (const id of ids) {
    writeU32(frame, at, id);
    at += 4;
  }
  frame.set(spans, at);
  const length = frame.length + message.data.length;
  seal(frame, length, message.data);
  chunks.push(frame);
  if (message.data.length > 0) chunks.push(message.data);
  return length;
}

function encodePlain(message: Exclude<Message, AppendEntries | InstallSnapshot | Propose>): Uint8Array {
  switch (message.type) {
    case 'PreVote':
      return plain(message, message.hasLostMemory === true, [message.lastLogIndex, message.lastLogTerm]);
    case 'PreVoteResponse':
      return preVoteResponse(message);
    case 'RequestVote':
      return plain(message, message.leadershipTransfer, [message.lastLogIndex, message.lastLogTerm]);
    case 'RequestVoteResponse': {
      const { voteGranted, lostIndex, clocks } = message;
      return plain(message, voteGranted, lostIndex === undefined ? [] : [lostIndex], clocks);
    }
    case 'AppendEntriesResponse': {
      const { matchIndex, prevLogIndex, conflictIndex, conflictTerm } = message;
      return plain(message, message.success, [matchIndex, prevLogIndex, conflictIndex, conflictTerm]);
    }
    case 'Heartbeat': {
      const { leaderCommit, readRound, applied, clocks } = message;
      const told = applied === undefined ? [] : [applied.index, applied.checksum];
      return plain(message, applied !== undefined, [leaderCommit, readRound, ...told], clocks);
    }
    case 'HeartbeatResponse':
      return message.promiseMs === undefined
        ? plain(message, false, [message.readRound], message.clocks)
        : plain(message, true, [message.readRound, message.promiseMs], message.clocks);
    case 'InstallSnapshotResponse':
      return plain(message, message.installed, [message.lastIncludedIndex, message.offset]);
    case 'TimeoutNow':
      return plain(message, false, []);
    case 'ReadIndex':
      return plain(message, message.wantsLastIndex === true, [message.requestId]);
    case 'ReadIndexResponse':
      return plain(message, false, [message.requestId, message.readIndex]);
    case 'ProposeResponse':
      return plain(message, false, [message.requestId, message.firstIndex]);
  }
}

/**
 * Adds the message's frame to `chunks`, without copying entries and snapshot data, and returns its length in bytes.
 * Throws RangeError for a number beyond 48 bits and a frame beyond PEER_FRAME_BYTES_MAX. Those are programmer errors:
 * the core limits both.
 */
export function encodeMessage(message: Message, chunks: Uint8Array[]): number {
  if (message.type === 'AppendEntries') return encodeAppendEntries(message, chunks);
  if (message.type === 'InstallSnapshot') return encodeInstallSnapshot(message, chunks);
  if (message.type === 'Propose') return encodePropose(message, chunks);
  const frame = encodePlain(message);
  chunks.push(frame);
  return frame.length;
}
