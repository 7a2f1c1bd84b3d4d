// One connection that speaks JSON lines, as the request queue needs it, and the errors for requests that failed there.

import type {
  BackupRequest,
  GetRequest,
  ReadRequest,
  RequestId,
  ScanRequest,
} from '../../protocol/json-lines/line.ts';
import type { ConnectionHook } from '../requests/connection-hook.ts';
import type { OwedReplies } from '../requests/pending-replies.ts';
import { KEYSPACE_FULL, type Requester, type RequestFailure } from '../requests/requester.ts';
import type { WatchConnection } from './watches.ts';

/** What the reply repeats of its request. */
export interface Identified {
  readonly id: RequestId;
}

export interface JsonConnection extends WatchConnection {
  readonly isFull: boolean;
  readonly hook?: ConnectionHook | null;
  name?: string;
  markAsApp?(): void;
  reply(slot: number, reply: string | Uint8Array): void;
  hasRoomFor(slot: number): boolean;
  /** Called when the client has read enough replies that there is room for more. */
  onDrained: (() => void) | null;
}

/** Where the reply to one request goes. A plain object, because there is one for every request. */
export interface ReplyTo {
  id: RequestId;
  slot: number;
  connection: { reply(slot: number, line: string): void };
}

/** Once for each request. `line` is the whole reply with its `\n`. */
export function sendReply(to: ReplyTo, line: string): void {
  to.connection.reply(to.slot, line);
}

export type JsonRead = GetRequest | ReadRequest | ScanRequest | BackupRequest;

export interface JsonSessionHost {
  owed: OwedReplies<JsonRead>;
  refuse(to: ReplyTo, failure: RequestFailure): void;
  /** A held request may have its turn. */
  goOn(): void;
}

interface HeldRequest {
  isWrite: boolean;
  enqueue(): void;
}

export class JsonSession implements Requester {
  readonly sendsText = true;
  writesWaiting = 0;
  readsWaiting = 0;
  readsBehindWrites = 0;
  readonly owed: OwedReplies<JsonRead>;
  readonly held: HeldRequest[] = [];
  readonly #connection: JsonConnection;
  readonly #host: JsonSessionHost;

  constructor(connection: JsonConnection, host: JsonSessionHost) {
    this.#connection = connection;
    this.#host = host;
    this.owed = host.owed;
  }

  get closed(): boolean {
    return this.#connection.closed;
  }

  get hook(): ConnectionHook | null | undefined {
    return this.#connection.hook;
  }

  hasRoomFor(slot: number): boolean {
    return this.#connection.hasRoomFor(slot);
  }

  /** The request waits for replies to earlier ones, or for a request that does. */
  mustHold(isWrite: boolean): boolean {
    return this.held.length > 0 || this.#mustWait(isWrite);
  }

  #mustWait(isWrite: boolean): boolean {
    return isWrite && !this.closed && this.owed.isOver;
  }

  /** The client may have its large replies by now. */
  takeHeld(): void {
    for (let [next] = this.held; next !== undefined && !this.#mustWait(next.isWrite); [next] = this.held) {
      this.held.shift();
      next.enqueue();
    }
  }

  reply(slot: number, line: string | Uint8Array): void {
    this.owed.answered();
    this.#connection.reply(slot, line);
    if (this.held.length > 0) this.#host.goOn();
  }

  fail(slot: number, failure: RequestFailure, { id }: Identified): void {
    this.#host.refuse({ id, slot, connection: this }, failure);
  }
}

/** The error for each kind of failure. Null: the client is redirected to the leader instead. */
export type Refusals = Readonly<
  Record<RequestFailure, { code: 'UNAVAILABLE' | 'TIMEOUT' | 'NO_SPACE'; message: string } | null>
>;

export function refusalsOf(requestTimeoutMs: number): Refusals {
  const after = `in time (setting requestTimeoutMs: ${requestTimeoutMs} ms)`;
  const definite = (message: string) => ({ code: 'UNAVAILABLE', message }) as const;
  const unknown = (message: string) =>
    ({ code: 'TIMEOUT', message: `${message}; the write may have been applied` }) as const;
  return {
    notLeader: null,
    noSpace: {
      code: 'NO_SPACE',
      message: 'the disk of this node is full; free disk space or use another node',
    },
    keyspaceFull: {
      code: 'NO_SPACE',
      message: KEYSPACE_FULL,
    },
    queueFull: definite('the write queue is full; the write was not applied'),
    notBegun: definite(`the write could not be proposed ${after}; it was not applied`),
    writeLost: unknown('the leader changed or this node installed a snapshot while the write was pending'),
    writeLate: unknown(
      `this node could not confirm the write ${after}: a majority has not stored it, or this node is stalled`,
    ),
    readLost: null,
    readLate: definite(
      `this node could not confirm the read ${after}: a majority is not responding, or this node is stalled`,
    ),
  };
}
