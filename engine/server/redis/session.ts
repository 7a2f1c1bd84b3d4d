// The state of one connection that speaks RESP, and the types of the commands that run on it. A command is either an
// operation on keys with a function that makes its reply, or something that the node answers by itself.
import type { OperationObserver } from '../../kv/transaction.ts';
import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import { KeyNames } from '../../protocol/bytes/key-names.ts';
import type {
  Command,
  Guard,
  Operation,
  OperationResult,
  ReadOperation,
} from '../../protocol/operations/command.ts';
import { proposalBytes } from '../../protocol/operations/command-codec.ts';
import type { RespCommandSpec } from '../../protocol/redis/command-table.ts';
import { entryBytes } from '../../raft/log.ts';
import type { Entry } from '../../raft/types.ts';
import type { ClientConnection } from '../requests/client-connection.ts';
import type { ConnectionHook } from '../requests/connection-hook.ts';
import { OwedReplies } from '../requests/pending-replies.ts';
import { replyBytesOf, valueBytesWritten } from '../requests/reply-size.ts';
import type { ReadServe, Requester, RequestFailure, WriteReply } from '../requests/requester.ts';
import { amplifies, growthBytesOf } from './growth-gate.ts';
import type { RespHandler } from './handler.ts';
import type { RespNode } from './node.ts';
import { readReplyBytes } from './read-reply-bytes.ts';
import type { RespVersion } from './reply.ts';

/** Makes the reply to a read from the present state. */
export type RespServe = ReadServe<RespSession, readonly ByteString[], ByteString>;
/** Makes the reply to a write that was applied. */
export type RespWriteReply = WriteReply<RespSession, readonly ByteString[]>;

/** An error reply, encoded. */
export type Refusal = ByteString;

/** A command on keys. */
export interface DataCommand<Wanted extends Operation = Operation> {
  /** `argv` begins with the command's name. Its length has been checked. */
  operation(argv: readonly ByteString[], session: RespSession): Wanted | Refusal;
  /** Called only when the operation did not fail. */
  reply(result: OperationResult, argv: readonly ByteString[], session: RespSession): ByteString;
}

export interface ReadCommand extends DataCommand<ReadOperation> {
  kind: 'read';
  /** Outside of a transaction, replaces `operation` and `reply`. For commands that need more than one operation, or speed. */
  serve?: RespServe;
  /** `reply` reads the keyspace itself, so a transaction must call it at the command's position. */
  readsInReply?: true;
}

export interface WriteCommand extends DataCommand {
  kind: 'write';
}

export interface LocalCommand {
  kind: 'local';
  /** Returns the reply, or null when it comes later or there is none. */
  run(argv: readonly ByteString[], session: RespSession): ByteString | null;
  /** Runs at once even after MULTI, instead of being queued for EXEC. */
  runsInMulti?: boolean;
}

export type CommandBody = ReadCommand | WriteCommand | LocalCommand;

/** A command's entry in the table, together with its implementation. All connections share them. */
export interface BoundCommand {
  readonly spec: RespCommandSpec;
  readonly body: CommandBody;
  /** May run before AUTH. */
  readonly needsNoAuth: boolean;
  /** The command may be slow, so its time is measured. When it took long, other connections are served first. */
  readonly isMeasured: boolean;
  /** The command may change the protocol version of the replies after it. */
  readonly changesReplies: boolean;
  /** Its arguments may be patterns, which cost far more than their bytes. */
  readonly hasPatterns: boolean;
  /** True also for EXEC. */
  readonly isWrite: boolean;
  /** SET is encoded in a faster way: see set-entry.ts. */
  readonly isSet: boolean;
  /** Only commands on keys have `serve` and `reply`; those of the others throw. */
  readonly serve: RespServe;
  /** Replaces `serve` on a follower after READONLY. */
  readonly serveLocally: RespServe;
  readonly reply: RespWriteReply;
}

export interface Queued {
  bound: BoundCommand;
  argv: readonly ByteString[];
}

/** What a queued command takes in memory beside its bytes. */
const QUEUED_BYTES = 200;

export class RespTransaction {
  readonly queued: Queued[] = [];
  /** The first commands that were rejected instead of queued, each with the number of queued commands before it. */
  readonly rejected: { name: string; after: number }[] = [];
  /** Size of the queued requests. */
  bytes = 0;
  /** Of all queued commands. */
  arguments = 0;
  patternBytes = 0;
  /** A command had an error when it was queued. EXEC will fail. */
  hasError = false;

  get keptBytes(): number {
    return this.bytes + this.queued.length * QUEUED_BYTES;
  }

  add(bound: BoundCommand, argv: readonly ByteString[]): void {
    this.queued.push({ bound, argv });
  }
}

/** The keys that WATCH has named, each with the condition that it has not changed since. */
export class WatchedKeys {
  readonly guards: Guard[] = [];
  readonly #watched = new Set<string>();
  readonly #names = new KeyNames();
  /** Size of the keys. */
  bytes = 0;
  /** WATCH commands that have failed, as during an election. In Redis none does, so clients do not look: their EXEC must not run. */
  unanswered = 0;

  /** A key that is watched already keeps the older revision, so that changes since the first WATCH count. */
  add(guard: Guard): void {
    const { key } = guard;
    const name = this.#names.of(key);
    if (this.#watched.has(name)) return;
    this.#watched.add(name);
    this.guards.push(guard);
    this.bytes += key.length + WATCHED_KEY_BYTES;
  }
}

/** What a Set and a string take besides the characters. */
const WATCHED_KEY_BYTES = 100;

export class RespSession implements Requester {
  readonly node: RespNode;
  /** The sessions of all connections that speak RESP, this one included. */
  readonly all: ReadonlyMap<ClientConnection, RespSession>;
  readonly connection: ClientConnection;
  readonly handler: RespHandler;
  /** This and `lastCommandAt` are monotonic. */
  readonly connectedAt: number;
  version: RespVersion = 2;
  libraryName: ByteString = '';
  libraryVersion: ByteString = '';
  /** Set by READONLY: a follower answers reads from its own state, which may be stale. */
  readsLocally = false;
  /** Set by RAFT TRACE: the node reports each write of this connection in a `WriteAcceptedEvent`. */
  traceId: number | undefined;
  authenticated: boolean;
  replies: 'on' | 'off' | 'skipNext' | 'skip' = 'on';
  transaction: RespTransaction | null = null;
  watched: WatchedKeys | null = null;
  lastCommand = '';
  lastCommandAt: number;
  /** Counted by the queue. */
  writesWaiting = 0;
  readsWaiting = 0;
  readsBehindWrites = 0;
  /** Index of its last write that was applied, for WAIT. */
  lastWriteIndex = 0;
  /** An EXEC is running this command. It must reply at once. */
  isExecuting = false;
  /** Slot of the reply after which the next command may run. */
  #pausedUntil: number | null = null;
  /** The next command runs when the client has read enough of its replies. */
  #waitsForRoom = false;
  readonly owed: OwedReplies<readonly ByteString[]>;
  /** A command that waits for the replies to those before. */
  #held: (() => void) | null = null;
  /** Slots of replies that the client has turned off with CLIENT REPLY. */
  readonly #unwanted = new Set<number>();
  /** By slot: the transactions in flight that have an observer. */
  readonly #observers = new Map<number, OperationObserver>();
  /** By slot: the bytes that the writes in flight hold at the node's GrowthGate. */
  readonly #growthBytes = new Map<number, number>();
  #waitsAtGate = false;

  constructor(
    node: RespNode,
    connection: ClientConnection,
    handler: RespHandler,
    all: ReadonlyMap<ClientConnection, RespSession>,
  ) {
    this.node = node;
    this.all = all;
    this.connection = connection;
    this.handler = handler;
    this.connectedAt = node.clock.now();
    this.lastCommandAt = this.connectedAt;
    const bytesOf = (argv: readonly ByteString[], writtenBytes: number): number =>
      readReplyBytes(node.keyspace, argv, writtenBytes);
    this.owed = new OwedReplies(connection, node.replyBytesOwedMax, bytesOf);
    this.authenticated = node.password === null;
    handler.restrict(!this.authenticated);
  }

  get name(): ByteString {
    return this.connection.name;
  }

  set name(name: ByteString) {
    this.connection.name = name;
  }

  get closed(): boolean {
    return this.connection.closed;
  }

  get hook(): ConnectionHook | null {
    return this.connection.hook;
  }

  get inputEnded(): boolean {
    return this.connection.inputEnded;
  }

  hasRoomFor(slot: number): boolean {
    return this.connection.hasRoomFor(slot);
  }

  /**
   * Reserves the place of the next reply. Replies that are turned off need one too: commands without a reply count towards
   * the limits that stop reading from the client.
   */
  reserve(requestBytes: number): number {
    this.owed.asked();
    const slot = this.connection.reserve(requestBytes);
    if (this.replies !== 'on') this.#unwanted.add(slot);
    if (this.replies === 'skipNext') this.replies = 'on';
    return slot;
  }

  observerOf(slot: number): OperationObserver | undefined {
    return this.#observers.size === 0 ? undefined : this.#observers.get(slot);
  }

  reply(slot: number, reply: ByteString): void {
    if (this.#observers.size > 0) this.#observers.delete(slot);
    if (this.#growthBytes.size > 0) {
      this.node.growth.release(this.#growthBytes.get(slot) ?? 0);
      this.#growthBytes.delete(slot);
    }
    this.owed.answered();
    this.connection.reply(slot, this.#unwanted.size > 0 && this.#unwanted.delete(slot) ? '' : reply);
    if (slot === this.#pausedUntil) {
      this.#pausedUntil = null;
      // Not at once, because this is called while a turn's replies are being made.
      this.node.clock.soon(() => this.#goOn());
    }
    if (this.#held !== null && this.owed.isAnswered) this.node.clock.soon(() => this.#goOn());
  }

  fail(slot: number, failure: RequestFailure): void {
    this.node.counters.errorsTotal++;
    // It may still be applied, at this index or before: WAIT goes by that.
    if (failure === 'writeLate' || failure === 'writeLost')
      this.lastWriteIndex = this.node.raft.log.lastIndex;
    this.reply(slot, this.node.failures[failure]);
  }

  /** Calls `run` when all commands before have been answered and the client has read. Until then, no further command runs. */
  hold(run: () => void): void {
    this.#held = run;
    // No reply will come, only room.
    this.#waitsForRoom = this.owed.isAnswered;
    this.handler.pause();
  }

  /** Runs no further command before `reply` has been called for the slot. */
  pauseUntilReplied(slot: number): void {
    this.#pausedUntil = slot;
    this.handler.pause();
  }

  /** Replies to the present command at once. */
  answer(reply: ByteString): void {
    const slot = this.reserve(0);
    if (reply.charCodeAt(0) === 0x2d) this.node.counters.errorsTotal++;
    this.reply(slot, reply);
  }

  /** Reads no further command, and closes the connection after the replies to those before. */
  end(): void {
    this.handler.pause();
    this.connection.endInput();
  }

  /** Carries out RESET: the settings of a new connection. */
  reset(): void {
    this.transaction = null;
    this.watched = null;
    this.version = 2;
    this.name = '';
    this.readsLocally = false;
    this.traceId = undefined;
    this.replies = 'on';
    this.authenticated = this.node.password === null;
    this.handler.restrict(!this.authenticated);
  }

  /** The client has sent the password, or none is needed. */
  authenticate(): void {
    this.authenticated = true;
    this.handler.restrict(false);
  }

  /** Puts a write into the queue. Its reply is short, and it writes a value of `valueBytes`. */
  propose(entry: Entry, reply: RespWriteReply, argv: readonly ByteString[], valueBytes: number): void {
    const slot = this.reserve(entryBytes(entry));
    this.owed.wrote(valueBytes);
    this.node.queue.write(this, slot, entry, reply, argv, this.traceId);
  }

  /** The same for any write. */
  write(
    command: Command,
    reply: RespWriteReply,
    argv: readonly ByteString[],
    observer?: OperationObserver,
  ): void {
    const { keyspace, queue, growth } = this.node;
    const { writtenBytes } = this.owed;
    const encode = (): Entry => this.node.encode({ command, session: null });
    const isGated = amplifies(command);
    // A write that may wait is encoded afterwards, because its entry carries the time.
    const entry = isGated ? null : encode();
    const slot = this.reserve(entry === null ? proposalBytes({ command, session: null }) : entryBytes(entry));
    this.owed.wrote(valueBytesWritten(keyspace, command, writtenBytes));
    this.owed.add(replyBytesOf(keyspace, command, writtenBytes));
    if (observer !== undefined) this.#observers.set(slot, observer);
    const enqueue = (): void => {
      if (entry !== null || this.#admitGrowth(command, slot))
        queue.write(this, slot, entry ?? encode(), reply, argv, this.traceId);
    };
    if (!isGated || growth.isOpen) {
      enqueue();
      return;
    }
    this.#waitsAtGate = true;
    this.handler.pause();
    growth.wait(() => {
      this.#waitsAtGate = false;
      enqueue();
      this.#goOn();
    });
  }

  /** Counts a write at the GrowthGate. Rejects it if it alone would exceed the data set limit by more than a SET can. */
  #admitGrowth(command: Command, slot: number): boolean {
    const { keyspace, queue, growth, limits } = this.node;
    if (growthBytesOf(keyspace, command, 0) > Math.max(0, keyspace.freeBytes) + limits.valueBytesMax) {
      this.fail(slot, 'keyspaceFull');
      return false;
    }
    const growthBytes = growthBytesOf(keyspace, command, Math.max(queue.entryBytesMax, growth.largestBytes));
    growth.add(growthBytes);
    this.#growthBytes.set(slot, growthBytes);
    return true;
  }

  /** To be called when the client has read enough replies that there is room for more. */
  drained(): void {
    this.node.queue.reads.hasRoom(this);
    if (this.#waitsForRoom) this.#goOn();
  }

  /** Executes the command that waited for earlier replies, because those no longer need room. */
  disconnected(): void {
    const held = this.#held;
    this.#held = null;
    if (held !== null) this.node.clock.soon(held);
  }

  #goOn(): void {
    if (this.closed || this.#pausedUntil !== null || this.#waitsAtGate) return;
    this.#waitsForRoom = this.connection.isFull;
    if (this.#waitsForRoom) return;
    const held = this.#held;
    if (held !== null && !this.owed.isAnswered) return;
    this.#held = null;
    held?.();
    if (this.#pausedUntil === null && !this.#waitsAtGate) this.handler.resume();
  }
}
