// The replicated state machine: applies committed commands to keys, values and client sessions, and returns their results.
// Everything depends on the entries alone, so that all nodes have the same state. [K1]

import type { ByteString } from '../protocol/bytes/byte-string.ts';
import { DecodeError } from '../protocol/bytes/decode-error.ts';
import type { KeyspaceStatus } from '../protocol/control/node-status.ts';
import {
  type ClientSequence,
  type Command,
  type CommandResult,
  type FailedResult,
  type Guard,
  type KeyRange,
  needsRoom,
  type OperationResult,
  type Proposal,
  type ReadOperation,
  type SessionWrite,
} from '../protocol/operations/command.ts';
import {
  decodeProposal,
  type PlainWrite,
  readPlainItem,
  readPlainWrite,
} from '../protocol/operations/command-codec.ts';
import { SESSION_REPLIES_MAX, sessionName } from '../protocol/operations/session-name.ts';
import { type ChangedKeys, ChangeHistory } from './change-history.ts';
import { ClientTable } from './client-table.ts';
import { CommandChecksums } from './command-checksums.ts';
import type { KeyspaceState, KeyspaceView } from './keyspace-state.ts';
import { LEGACY_LIMITS, legacyValueHolds } from './legacy-rules.ts';
import type { OperationLimits } from './operation-limits.ts';
import { execute } from './operations.ts';
import { randomKey } from './random-key.ts';
import type { KeyRecord, ScanItem, ScanPage } from './records/key-record.ts';
import { KeyStore } from './records/key-store.ts';
import { emptyFields } from './records/record-bytes.ts';
import { Records } from './records/records.ts';
import { RemovedRevisions } from './records/removed-revisions.ts';
import { type KeyWalk, keysPage, type ScanVisitor, scanItemOf, scanPage, walkKeys } from './scan.ts';
import { type EntryPosition, Sessions } from './sessions.ts';
import {
  executeTransaction,
  holds,
  type OperationObserver,
  readTogether,
  type ValueComparison,
} from './transaction.ts';

export interface KeyspaceOptions {
  /** See SessionsOptions. All four must be the same on every node. */
  sessionsMax?: number;
  sessionRepliesMax?: number;
  repliesMax?: number;
  largeRepliesBytesMax?: number;
  /** A page of a scan holds at most so many bytes of keys and values, but always one item. */
  scanBytesMax?: number;
  /** Bytes of changes kept for watches; absent: none are kept. */
  historyBytesMax?: number;
  /** Of keys and values, with RECORD_OVERHEAD_BYTES for each key: above it, `isFull`. May differ between nodes. */
  bytesMax?: number | undefined;
  /** The same on every node. */
  operations?: OperationLimits;
}

const SESSIONS_MAX = 10_000;
/** Enough for thousands of clients with a hundred writes under way each. Small replies of this number fit the memory. */
const REPLIES_MAX = 256 * 1024;
const LARGE_REPLIES_BYTES_MAX = 64 * 1024 * 1024;
/** Roughly what a key takes besides its bytes and its value: the head of its record, and its places in index and order. */
const RECORD_OVERHEAD_BYTES = 64;
const SCAN_BYTES_MAX = 8 * 1024 * 1024;
/**
 * Every entry with a time removes a few keys whose end has come, `advanceTime` more of them. Both are limited, so that no
 * entry takes long. Never change them: all nodes must remove the same keys with the same entry.
 */
const REMOVED_BY_ANY_ENTRY_MAX = 16;
const REMOVED_BY_ADVANCE_TIME_MAX = 1024;

export class Keyspace {
  /** The latest changes; null without `historyBytesMax`. */
  readonly history: ChangeHistory | null;
  readonly checksums = new CommandChecksums();
  /** Observes the operations of the transactions that are applied while it is set. */
  observer: OperationObserver | null = null;
  readonly #store: KeyStore;
  readonly #sessions: Sessions;
  readonly #clients = new ClientTable();
  readonly #scanBytesMax: number;
  readonly #bytesMax: number;
  /** The plain write that is being applied. Used again for each, so that no objects are created. */
  readonly #plain = { write: noWrite(), item: emptyFields() };
  #lastApplied = 0;
  #workBytes = 0;

  constructor(options: KeyspaceOptions = {}) {
    const { historyBytesMax } = options;
    this.history = historyBytesMax === undefined ? null : new ChangeHistory(historyBytesMax);
    this.#store = new KeyStore(this.history, options.operations);
    this.#sessions = new Sessions({
      countMax: options.sessionsMax ?? SESSIONS_MAX,
      sessionRepliesMax: options.sessionRepliesMax ?? SESSION_REPLIES_MAX,
      repliesMax: options.repliesMax ?? REPLIES_MAX,
      largeBytesMax: options.largeRepliesBytesMax ?? LARGE_REPLIES_BYTES_MAX,
    });
    this.#scanBytesMax = options.scanBytesMax ?? SCAN_BYTES_MAX;
    this.#bytesMax = options.bytesMax ?? Number.POSITIVE_INFINITY;
  }

  get limits(): OperationLimits {
    return this.#store.limits;
  }

  /** Index of the last command that was applied. Entries of other kinds do not count. */
  get lastApplied(): number {
    return this.#lastApplied;
  }

  /** The replicated time: the latest that an applied entry carried, in milliseconds since 1970; 0 before the first. [K7] */
  get time(): number {
    return this.#store.time;
  }

  /** Bytes that entries have read and written beyond their own: a short one may copy a long value. Only rises. */
  get workBytes(): number {
    return this.#workBytes;
  }

  /** Above `bytesMax`, or see Records.isFull. Entries are applied all the same: it is for who proposes them. */
  get isFull(): boolean {
    return this.#store.records.isFull || this.freeBytes < 0;
  }

  /** The room below `bytesMax`; negative above it. */
  get freeBytes(): number {
    const { bytes, size } = this.#store.records;
    return this.#bytesMax - bytes - size * RECORD_OVERHEAD_BYTES;
  }

  /** Whether this encoded proposal should be made. When full, only those that store nothing, and repetitions, which get their reply. [X1] */
  hasRoomFor(entry: { readonly data: Uint8Array }): boolean {
    if (!this.isFull) return true;
    const { command, session, client } = decodeProposal(entry.data);
    if (client !== undefined && !this.#clients.isNew(client)) return true;
    return !needsRoom(command) || (session !== null && !this.#sessions.isNew(session));
  }

  /** The index of the last entry that changed a key, or of the end of an accepted loss. */
  get revision(): number {
    return this.#store.revision;
  }

  /** When the next key ends; null when none does. When that time has come, the leader proposes `advanceTime`. */
  get nextEnd(): number | null {
    return this.#store.nextEnd;
  }

  /**
   * Applies the command in `data[start, end)`, of a committed entry. Throws RangeError unless entries come in order, each
   * once [C6]. For bytes that are no command, the result is `failed`, on all nodes alike.
   */
  apply(index: number, term: number, data: Uint8Array, start = 0, end = data.length): CommandResult {
    if (index <= this.#lastApplied) throw new RangeError(`entry ${index} after ${this.#lastApplied}`);
    this.#lastApplied = index;
    this.checksums.add(index, term, data, start, end);
    if (readPlainWrite(data, start, end, this.#plain)) return this.#applyPlain({ index, term }, data, end);
    let proposal: Proposal;
    try {
      // A subarray, so that an error names the same offset on every node.
      proposal = decodeProposal(data.subarray(start, end));
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      return failed({ index, term }, `the entry is not a valid command: ${error.message}`);
    }
    return this.#applyProposal({ index, term }, proposal);
  }

  /** Applies a loss entry: raises the revision above the lost ones, and ends the watches that may have seen them. [W18] */
  applyLoss(lostIndex: number): void {
    this.#store.skipTo(lostIndex + 1);
  }

  #applyProposal(at: EntryPosition, proposal: Proposal): CommandResult {
    const { command, session, client, time, isLegacy } = proposal;
    if (time !== undefined) this.#passTime(time, at.index);
    const answer = session === null ? null : this.#sessions.answer(at, session);
    if (answer !== null) return answer;
    const duplicate = client === undefined ? null : this.#clients.answer(at, client, this.time);
    this.checksums.addMark(at.index, at.term, proposal, duplicate !== null);
    if (duplicate !== null) return duplicate;
    const workBefore = this.#store.workBytes;
    const result = isLegacy ? this.#executeLegacy(at, command) : this.#execute(at, command);
    this.#workBytes += this.#store.workBytes - workBefore;
    if (session !== null) this.#sessions.remember(session, result);
    if (client !== undefined) this.#clients.remember({ ...client, result, usedAt: this.time });
    return result;
  }

  /** For `set` and `bulkSet`, which most entries are: copies bytes into the store without creating objects. */
  #applyPlain({ index, term }: EntryPosition, data: Uint8Array, end: number): CommandResult {
    const { write, item } = this.#plain;
    const { command, time, session, count, itemsAt } = write;
    if (time !== 0) this.#passTime(time, index);
    const answer = session === null ? null : this.#sessions.answer({ index, term }, session);
    if (answer !== null) return answer;
    item.revision = index;
    // Nothing below can fail, so either all items are written or none. [K2]
    let at = itemsAt;
    for (let left = count; left > 0; left--) {
      at = readPlainItem(data, at, end, item);
      this.#store.putFields(item);
    }
    const result: CommandResult =
      command === 'set'
        ? { type: 'set', index, term, revision: index }
        : { type: 'bulkSet', index, term, count, revision: index };
    if (session !== null) this.#sessions.remember(session, result);
    return result;
  }

  /** The time never goes back, even if a new leader's clock is behind. [K7] */
  #passTime(time: number, index: number): void {
    const store = this.#store;
    if (time > store.time) {
      this.#clients.advanceTime(store.time, time);
      store.time = time;
    }
    const end = store.nextEnd;
    if (end !== null && end <= store.time) store.removeDue(index, REMOVED_BY_ANY_ENTRY_MAX);
  }

  get(key: ByteString): KeyRecord | null {
    return this.#store.find(key) ?? null;
  }

  /** Of the last change of the key; 0 when there is no such key. */
  revisionOf(key: ByteString): number {
    return this.#store.factsOf(key)?.revision ?? 0;
  }

  /** Returns the keys that an entry has changed. Call it before the history is trimmed. */
  keysChangedBy(index: number): ChangedKeys {
    return this.history?.keysChangedBy(index) ?? [];
  }

  /** Returns whether a condition of a transaction would hold now. */
  satisfies(guard: Guard): boolean {
    return holds(this.#store, guard) === true;
  }

  /** Size of the value; 0 when there is no such key. */
  valueBytesOf(key: ByteString): number {
    return this.#store.factsOf(key)?.valueBytes ?? 0;
  }

  /** Visits one page of records: see scanPage. The caller limits the number of items, `scanBytesMax` their bytes. */
  scanRecords(range: KeyRange, visitor: ScanVisitor): ByteString | null {
    const { records, time } = this.#store;
    return scanPage(records, range, { bytesMax: this.#scanBytesMax, time }, visitor);
  }

  /** Returns a copy of one page of records. */
  scan(range: KeyRange, accepts?: (key: ByteString) => boolean): ScanPage {
    const items: ScanItem[] = [];
    const next = this.scanRecords(range, { accepts, take: (fields) => items.push(scanItemOf(fields)) });
    return { items, next };
  }

  /** Like `scan`, without the values. */
  keys(range: KeyRange): { keys: ByteString[]; next: ByteString | null } {
    const { records, time } = this.#store;
    return keysPage(records, range, { bytesMax: this.#scanBytesMax, time });
  }

  /** Keys in the order of their hashes: see walkKeys. */
  walk(walk: KeyWalk): { keys: ByteString[]; next: number | null } {
    const { records, time } = this.#store;
    return walkKeys(records, walk, { bytesMax: this.#scanBytesMax, time });
  }

  /** Reads the present state without an entry. Fails when the reply would be too large. */
  read(operation: ReadOperation): OperationResult {
    const results = readTogether(this.#store, [operation]);
    return 'type' in results ? results : (results[0] as OperationResult);
  }

  /** Runs `read` as if the replicated time were at least `time`, which hides the keys that expire by then. Changes nothing. */
  readAt<Result>(time: number, read: () => Result): Result {
    const replicatedTime = this.#store.time;
    this.#store.time = Math.max(replicatedTime, time);
    try {
      return read();
    } finally {
      this.#store.time = replicatedTime;
    }
  }

  /** Like `read`, for several operations, whose results fit one reply together. */
  readTogether(operations: readonly ReadOperation[]): readonly OperationResult[] | FailedResult {
    return readTogether(this.#store, operations);
  }

  /** Null when there is no key. `random`: like Math.random. Not for entries, because each node would draw another key. */
  randomKey(random: () => number): ByteString | null {
    return randomKey(this.#store, random);
  }

  status(): KeyspaceStatus {
    const { count, bytes, revision } = this.#store;
    return { keys: count, bytes, revision };
  }

  /** Number of keys that have an end. */
  get expiringCount(): number {
    return this.#store.expiringCount;
  }

  /** Bytes of keys and values in the reply that a repeated write gets; 0 for a new one. */
  rememberedBytes(write: SessionWrite | ClientSequence): number {
    return 'client' in write ? this.#clients.rememberedBytes(write) : this.#sessions.rememberedBytes(write);
  }

  /** Number of open sessions. */
  get sessionCount(): number {
    return this.#sessions.count;
  }

  /**
   * The present state for dumpKeyspace. Later entries do not change it, because each keeps a copy of the records that it
   * changes, until the view has passed them or is released. [K6]
   */
  view(): KeyspaceView {
    return {
      records: this.#store.view(this.#lastApplied),
      revision: this.#store.revision,
      lastApplied: this.#lastApplied,
      checksum: this.checksums.latest,
      termSpans: this.checksums.termSpans,
      time: this.#store.time,
      sessions: this.#sessions.toArray(),
      clients: this.#clients.toArray(),
      removed: new Map(this.#store.removed.byBucket),
    };
  }

  /** Replaces the whole state, for instance by one that a KeyspaceRestorer has read. `state` must not be used afterwards. */
  restore(state: KeyspaceState): void {
    this.#store.restore(state.records, state.revision, new RemovedRevisions(state.removed));
    this.#store.time = state.time;
    this.#lastApplied = state.lastApplied;
    this.checksums.restore(state.lastApplied, state.checksum, state.termSpans);
    this.#sessions.restore(state.sessions);
    this.#clients.restore(state.clients);
  }

  /** Back to an empty keyspace. */
  reset(): void {
    this.restore({
      records: new Records(),
      revision: 0,
      lastApplied: 0,
      checksum: 0,
      time: 0,
      sessions: [],
      clients: [],
    });
  }

  #executeLegacy(at: EntryPosition, command: Command): CommandResult {
    const { limits } = this.#store;
    this.#store.limits = LEGACY_LIMITS;
    const result = this.#execute(at, command, legacyValueHolds);
    this.#store.limits = limits;
    return result;
  }

  #execute(at: EntryPosition, command: Command, compareValue?: ValueComparison): CommandResult {
    const { index, term } = at;
    switch (command.type) {
      case 'txn':
        return {
          index,
          term,
          ...executeTransaction(this.#store, index, command, this.observer, compareValue),
        };
      case 'advanceTime': {
        const count = this.#store.removeDue(index, REMOVED_BY_ADVANCE_TIME_MAX);
        return { type: 'count', index, term, count, revision: count === 0 ? 0 : index };
      }
      case 'openSession': {
        const id = { index, openedAt: this.#store.time };
        this.#sessions.open(id);
        return { type: 'sessionOpened', index, term, session: sessionName(id), revision: 0 };
      }
      default:
        return { index, term, ...execute(this.#store, index, command) };
    }
  }
}

function noWrite(): PlainWrite {
  return { command: 'set', time: 0, session: null, count: 0, itemsAt: 0 };
}

function failed({ index, term }: EntryPosition, message: string): CommandResult {
  return { type: 'failed', index, term, code: 'INVALID_ARGUMENT', message };
}
