// Turns the state of a keyspace into a stream of bytes and back: the content of a snapshot file, which adds checksums.
//
// The stream is a sequence of blocks, each `u32 length of the content, u8 type, content`; little endian:
//   1 header    8 bytes magic, u8 version, u48 last applied, u48 revision, u53 keys, u53 bytes, u53 sessions,
//               u48 time, u53 keys with a TTL, u53 clients, u8 flag, and if the flag is 1: u32 checksum of the
//               commands, u48 origin of the cluster
//   2 keys      records (record-bytes.ts) up to the end of the block, by rising key
//   3 sessions  up to the end of the block, either a session: u8 1, u48 index and u48 time of its opening, u48 pending
//               from; or a reply in the session before it: u8 2, u48 sequence, result (result-codec.ts)
//   4 end       nothing
//   5 clients   up to the end of the block: 16 bytes client ID, u53 sequence, u48 time of last use, result
//   6 removed   up to the end of the block, by rising bucket: u32 bucket, u48 revision (removed-revisions.ts); before
//               the end, and only if a key has been removed
//   7 terms     up to the end of the block, oldest first: term spans (term-span-codec.ts); before the end
// The writer uses version 7. Earlier versions are only read:
//   6  has no block 7.
//   5  has no block 6.
//   4  has no clients, and its header has neither the clients nor the u8.
//   3  is version 4 without checksum and origin.
// Versions 1 and 2 store clients in block 3. Version 1 has no times and no TTLs.
// Equal states give equal bytes, but perhaps in other blocks.
import { ByteReader } from '../protocol/bytes/byte-reader.ts';
import { ByteWriter } from '../protocol/bytes/byte-writer.ts';
import { DecodeError } from '../protocol/bytes/decode-error.ts';
import { readU32, writeU32 } from '../protocol/bytes/little-endian.ts';
import { ValueKind } from '../protocol/operations/command.ts';
import { CLIENT_ID_BYTES } from '../protocol/operations/command-codec.ts';
import { flag } from '../protocol/operations/field-codec.ts';
import { readResult, writeResult } from '../protocol/operations/result-codec.ts';
import { readTermSpan, writeTermSpan } from '../protocol/operations/term-span-codec.ts';
import type { TermSpan } from '../raft/types.ts';
import type { ClientWrite } from './client-table.ts';
import type { KeyspaceState, KeyspaceView } from './keyspace-state.ts';
import { END_FLAG, emptyFields } from './records/record-bytes.ts';
import { Records } from './records/records.ts';
import type { Session } from './sessions.ts';

const Block = { header: 1, keys: 2, sessions: 3, end: 4, clients: 5, removed: 6, terms: 7 } as const;
type BlockType = (typeof Block)[keyof typeof Block];

const MAGIC = 'QLKEYS\r\n';
const VERSION_WITHOUT_TIME = 1;
const VERSION_WITHOUT_CHECKSUM = 3;
const VERSION_WITHOUT_CLIENTS = 4;
const VERSION = 7;
const SessionPart = { session: 1, reply: 2 } as const;
const PREFIX_BYTES = 5;
const NOTHING = new Uint8Array(0);
const BLOCK_BYTES_DEFAULT = 64 * 1024;
/** Room for a record or reply of the largest size. */
const BLOCK_BYTES_MAX = 128 * 1024 * 1024;

/** Writes one block after the other into the same memory. `close` fills in length and type. */
class BlockWriter extends ByteWriter {
  constructor(blockBytes: number) {
    super(Math.ceil(blockBytes * 1.25));
    this.open();
  }

  open(): void {
    this.clear();
    this.u32(0);
    this.u8(0);
  }

  close(type: BlockType): Uint8Array {
    const bytes = this.take();
    writeU32(bytes, 0, bytes.length - PREFIX_BYTES);
    bytes[4] = type;
    return bytes;
  }
}

function writeHeader(block: BlockWriter, view: KeyspaceView): void {
  const { counts } = view.records;
  block.byteString(MAGIC);
  block.u8(VERSION);
  block.u48(view.lastApplied);
  block.u48(view.revision);
  block.u53(counts.size);
  block.u53(counts.bytes);
  block.u53(view.sessions.length);
  block.u48(view.time);
  block.u53(counts.expiring);
  block.u53(view.clients.length);
  block.u8(view.checksum === null ? 0 : 1);
  if (view.checksum !== null) {
    block.u32(view.checksum);
    block.u48(view.origin ?? 0);
  }
}

/**
 * The stream, block by block, so that the caller can do other work in between. A block has about `blockBytes`, more if a
 * single record has more; some are empty. It is valid until the next one is taken. The state may change meanwhile, the
 * view does not. A view can be dumped once, and the caller releases it.
 */
export function* dumpKeyspace(
  view: KeyspaceView,
  blockBytes = BLOCK_BYTES_DEFAULT,
): Generator<Uint8Array, void, undefined> {
  const block = new BlockWriter(blockBytes);
  writeHeader(block, view);
  yield block.close(Block.header);

  block.open();
  while (view.records.fill(block, blockBytes)) {
    // `fill` has only skipped records that are newer than the view: let the caller do other work.
    if (block.length === PREFIX_BYTES || block.length < blockBytes) {
      yield NOTHING;
      continue;
    }
    yield block.close(Block.keys);
    block.open();
  }
  if (block.length > PREFIX_BYTES) yield block.close(Block.keys);

  block.open();
  for (const { id, pendingFrom, replies } of view.sessions) {
    block.u8(SessionPart.session);
    block.u48(id.index);
    block.u48(id.openedAt);
    block.u48(pendingFrom);
    for (const { sequence, result } of replies) {
      block.u8(SessionPart.reply);
      block.u48(sequence);
      writeResult(block, result);
      if (block.length < blockBytes) continue;
      yield block.close(Block.sessions);
      block.open();
    }
    if (block.length < blockBytes) continue;
    yield block.close(Block.sessions);
    block.open();
  }
  if (block.length > PREFIX_BYTES) yield block.close(Block.sessions);

  block.open();
  for (const { client, sequence, usedAt, result } of view.clients) {
    block.byteString(client);
    block.u53(sequence);
    block.u48(usedAt);
    writeResult(block, result);
    if (block.length < blockBytes) continue;
    yield block.close(Block.clients);
    block.open();
  }
  if (block.length > PREFIX_BYTES) yield block.close(Block.clients);

  block.open();
  for (const [bucket, revision] of [...(view.removed ?? [])].sort(([left], [right]) => left - right)) {
    block.u32(bucket);
    block.u48(revision);
  }
  if (block.length > PREFIX_BYTES) yield block.close(Block.removed);

  block.open();
  for (const span of view.termSpans ?? []) writeTermSpan(block, span);
  if (block.length > PREFIX_BYTES) yield block.close(Block.terms);
  block.open();
  yield block.close(Block.end);
}

interface DumpHeader {
  version: number;
  lastApplied: number;
  revision: number;
  keys: number;
  bytes: number;
  sessions: number;
  clients: number;
  time: number;
  expiring: number;
  checksum: number | null;
  origin: number;
}

/** Reads the stream in pieces of any size. Throws DecodeError when it is damaged. */
export class KeyspaceRestorer {
  readonly #records = new Records();
  readonly #fields = emptyFields();
  readonly #sessions: Session[] = [];
  readonly #clients: ClientWrite[] = [];
  readonly #removed = new Map<number, number>();
  readonly #termSpans: TermSpan[] = [];
  #header: DumpHeader | null = null;
  #ended = false;
  /** An unfinished block, of which `#filled` bytes have arrived. */
  #pending = new Uint8Array(0);
  #filled = 0;
  /** Where the unfinished block begins in the stream, for error messages. */
  #offset = 0;

  push(chunk: Uint8Array): void {
    let at = 0;
    while (at < chunk.length) {
      if (this.#ended) throw new DecodeError('unexpected data after the end of the keyspace', this.#offset);
      at = this.#fill(chunk, at, PREFIX_BYTES);
      if (this.#filled < PREFIX_BYTES) return;
      const length = readU32(this.#pending, 0);
      if (length > BLOCK_BYTES_MAX)
        throw new DecodeError(`block of ${length} bytes is too large`, this.#offset);
      at = this.#fill(chunk, at, PREFIX_BYTES + length);
      if (this.#filled < PREFIX_BYTES + length) return;
      this.#read(this.#pending[4] as number, new ByteReader(this.#pending, PREFIX_BYTES, this.#filled));
      this.#offset += this.#filled;
      this.#filled = 0;
    }
  }

  /** The state. Throws DecodeError when the stream is incomplete or its counts are wrong. */
  finish(): KeyspaceState {
    const header = this.#header;
    if (header === null || !this.#ended) throw new DecodeError('truncated keyspace', this.#offset);
    const [records, sessions, clients] = [this.#records, this.#sessions, this.#clients];
    if (
      header.keys !== records.size ||
      header.bytes !== records.bytes ||
      header.expiring !== records.ends.size ||
      header.sessions !== sessions.length ||
      header.clients !== clients.length
    ) {
      throw new DecodeError('keyspace counts do not match its contents', this.#offset);
    }
    const { lastApplied, revision, time, checksum, origin } = header;
    return {
      records,
      revision,
      lastApplied,
      checksum,
      origin,
      time,
      sessions,
      clients,
      removed: this.#removed,
      termSpans: this.#termSpans,
    };
  }

  /** Copies bytes of `chunk` from `at` on until `#filled` is `target`; returns the offset behind them. */
  #fill(chunk: Uint8Array, at: number, target: number): number {
    const taken = Math.min(Math.max(0, target - this.#filled), chunk.length - at);
    const length = this.#filled + taken;
    if (length > this.#pending.length) {
      // Grows with the bytes that have arrived, because a damaged length may announce too many.
      const grown = new Uint8Array(Math.max(length, Math.min(target, 2 * this.#pending.length)));
      grown.set(this.#pending.subarray(0, this.#filled));
      this.#pending = grown;
    }
    this.#pending.set(chunk.subarray(at, at + taken), this.#filled);
    this.#filled = length;
    return at + taken;
  }

  #read(type: number, reader: ByteReader): void {
    if ((type === Block.header) !== (this.#header === null)) reader.fail('missing or duplicate header');
    switch (type) {
      case Block.header:
        this.#readHeader(reader);
        return;
      case Block.keys:
        if (this.#sessions.length > 0) reader.fail('key block after a session block');
        while (reader.left > 0) this.#readKey(reader);
        return;
      case Block.sessions:
        while (reader.left > 0) this.#readSession(reader);
        return;
      case Block.clients:
        while (reader.left > 0) this.#readClient(reader);
        return;
      case Block.removed:
        while (reader.left > 0) this.#removed.set(reader.u32(), reader.u48());
        return;
      case Block.terms:
        while (reader.left > 0) this.#termSpans.push(readTermSpan(reader));
        return;
      case Block.end:
        reader.finish();
        this.#ended = true;
        return;
      default:
        reader.fail(`unknown block type ${type}`);
    }
  }

  #readHeader(reader: ByteReader): void {
    if (reader.byteString(MAGIC.length) !== MAGIC) reader.fail('invalid keyspace magic number');
    const version = reader.u8();
    if (version < VERSION_WITHOUT_TIME || version > VERSION) {
      reader.fail(`unknown keyspace version ${version}`);
    }
    const hasTime = version > VERSION_WITHOUT_TIME;
    const header: DumpHeader = {
      version,
      lastApplied: reader.u48(),
      revision: reader.u48(),
      keys: reader.u53(),
      bytes: reader.u53(),
      sessions: reader.u53(),
      time: hasTime ? reader.u48() : 0,
      expiring: hasTime ? reader.u53() : 0,
      clients: version > VERSION_WITHOUT_CLIENTS ? reader.u53() : 0,
      checksum: null,
      origin: 0,
    };
    if (version < VERSION_WITHOUT_CHECKSUM) {
      header.clients = header.sessions;
      header.sessions = 0;
    }
    if (version > VERSION_WITHOUT_CLIENTS ? flag.read(reader) : version === VERSION_WITHOUT_CLIENTS) {
      header.checksum = reader.u32();
      header.origin = reader.u48();
    }
    this.#header = header;
    reader.finish();
  }

  #readKey(reader: ByteReader): void {
    const start = reader.offset;
    const first = reader.u8();
    const hasEnd = first >= END_FLAG;
    const kind = first & ~END_FLAG;
    if (kind !== ValueKind.bytes && kind !== ValueKind.json) reader.fail(`unknown value kind ${kind}`);
    if (hasEnd && this.#header?.version === VERSION_WITHOUT_TIME)
      reader.fail('expiry time in a keyspace without a cluster time');
    const fields = this.#fields;
    fields.bytes = reader.bytes;
    fields.kind = kind;
    fields.revision = reader.u48();
    if (fields.revision > (this.#header?.lastApplied ?? 0))
      reader.fail('record revision exceeds the last applied index');
    fields.expiresAt = hasEnd ? reader.u48() : 0;
    if (hasEnd && fields.expiresAt === 0) reader.fail('expiry time is 0');
    fields.lengthsStart = reader.offset;
    const keyLength = reader.varint();
    fields.keyStart = reader.skip(keyLength);
    fields.keyEnd = fields.keyStart + keyLength;
    const valueLength = reader.varint();
    fields.valueStart = reader.skip(valueLength);
    fields.valueEnd = fields.valueStart + valueLength;
    if (!this.#records.append(start, fields)) reader.fail('keys are out of order');
  }

  #readClient(reader: ByteReader): void {
    const client = reader.byteString(CLIENT_ID_BYTES);
    const sequence = reader.u53();
    const usedAt = this.#header?.version === VERSION_WITHOUT_TIME ? 0 : reader.u48();
    this.#clients.push({ client, sequence, usedAt, result: readResult(reader) });
  }

  #readSession(reader: ByteReader): void {
    const { version = VERSION, lastApplied = 0 } = this.#header ?? {};
    if (version < VERSION_WITHOUT_CHECKSUM) {
      this.#readClient(reader);
      return;
    }
    const part = reader.u8();
    if (part === SessionPart.session) {
      const id = { index: reader.u48(), openedAt: reader.u48() };
      if (id.index > lastApplied) reader.fail('session index exceeds the last applied index');
      this.#sessions.push({ id, pendingFrom: reader.u48(), replies: [] });
      return;
    }
    const session = this.#sessions.at(-1);
    if (part !== SessionPart.reply || session === undefined) reader.fail('a reply without a session');
    const sequence = reader.u48();
    const before = session.replies.at(-1)?.sequence ?? session.pendingFrom - 1;
    if (sequence <= before) reader.fail('replies are out of order');
    session.replies.push({ sequence, result: readResult(reader) });
  }
}
