// What the request queue needs of a client's connection, and the functions that make the replies.

import type { Keyspace } from '../../kv/keyspace.ts';
import type { OperationObserver } from '../../kv/transaction.ts';
import type { CommandResult } from '../../protocol/operations/command.ts';
import type { ConnectionHook } from './connection-hook.ts';

/** Why a request failed. After `writeLost` and `writeLate`, the write may have been applied or may be applied later. */
export type RequestFailure =
  | 'notLeader'
  | 'noSpace'
  | 'keyspaceFull'
  | 'queueFull'
  | 'notBegun'
  | 'writeLost'
  | 'writeLate'
  | 'readLost'
  | 'readLate';

/** One connection. The `context` of a request is what its reply needs to know about it. */
export interface Requester {
  readonly closed: boolean;
  readonly hook?: Pick<ConnectionHook, 'progressOf'> | null | undefined;
  /** False: the client reads its replies too slowly, or many wait for an earlier one. The read is postponed then. */
  hasRoomFor(slot: number): boolean;
  /** Unanswered writes. This and the next two are counted by the queue. */
  writesWaiting: number;
  /** Unanswered reads that wait for a read round. */
  readsWaiting: number;
  /** Unanswered reads that wait for a write, of this or another client. */
  readsBehindWrites: number;
  /** The replies that are strings are text, which is sent as UTF-8. Otherwise they are byte strings. */
  readonly sendsText?: true;
  /** Returns the observer for the transaction in this slot, if it has one. */
  observerOf?(slot: number): OperationObserver | undefined;
  reply(slot: number, reply: string | Uint8Array): void;
  fail(slot: number, failure: RequestFailure, context: unknown): void;
}

/** Makes the reply to a write. One function for each command, not for each request. */
export type WriteReply<Client, Context> = (result: CommandResult, client: Client, context: Context) => string;

/** Makes the reply to a read from the present state. */
export type ReadServe<Client, Context, Reply = string | Uint8Array> = (
  keyspace: Keyspace,
  client: Client,
  context: Context,
) => Reply;

/** The same without types: the queue holds requests of several protocols, and calls each function with its own client. */
export type AnyServe = ReadServe<Requester, unknown>;

export type AnyReply = (result: CommandResult, client: Requester, context: unknown) => string;

/** For `keyspaceFull`, in every protocol. */
export const KEYSPACE_FULL =
  'the keyspace has reached its memory limit (setting keyspaceBytesMax, by default 1/16 of system memory); delete keys or raise the limit';
