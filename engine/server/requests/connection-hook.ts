// The optional hook of a client's connection. It observes the connection's requests, and can defer their execution.

import type { ChangedKeys } from '../../kv/change-history.ts';
import type { ByteStream } from '../../platform/byte-stream.ts';
import type { Entry } from '../../raft/types.ts';
import type { Reply } from './reply-ring.ts';

export interface ConnectionHook {
  /** The stream that the connection uses in place of its socket. */
  readonly stream: ByteStream;
  /** The memory that the hook holds for the connection. */
  readonly heldBytes: number;
  /** Called before the protocol receives bytes. */
  readBegins(): void;
  /** If `isPutOff`, the connection has put back a part of the bytes, and receives them in a later turn. */
  readEnds(isPutOff: boolean): void;
  /** Returns true if the hook has deferred the request. Otherwise the protocol executes it. */
  received(request: ReceivedRequest): boolean;
  /** Called before the error reply to a Redis command that is not executed. */
  rejected(request: HookedRequest): void;
  /** Returns the receiver of a request's progress, if it has one. */
  progressOf(slot: number): RequestProgress | undefined;
  /** Called with each encoded reply before it is written, and also after the close. */
  replied(slot: number, reply: Reply): void;
  /** The connection has written all replies that were ready. */
  flushed(): void;
  /** The client has closed its side of the connection. */
  clientEnded(): void;
  closed(): void;
  /** The connection no longer calls the hook, but keeps its stream. */
  detached(): void;
}

/** A request that is not answered yet. Its protocol adds the content, as `ReceivedJson` and `ReceivedResp` do. */
export interface HookedRequest {
  protocol: 'jsonLines' | 'resp';
  /** The slot of its reply. */
  slot: number;
}

/** A request that is about to be executed. */
export interface ReceivedRequest extends HookedRequest {
  bytes: number;
  /**
   * Makes the request and the later ones of its connection wait. The caller accounts for the request's memory until it
   * executes it. Valid only during `received`.
   */
  defer(): DeferredRequest;
}

export interface DeferredRequest {
  /** Executes the request, even if its connection has closed. */
  execute(): void;
  /** Lets the later requests of the connection continue. */
  resume(): void;
}

export type EntryPosition = Pick<Entry, 'index' | 'term'>;

export interface AppliedWrite {
  /** The index of the entry whose result is returned. It is an earlier entry's if the write repeats that one. */
  resultIndex: number;
  changedKeys: ChangedKeys;
}

export interface RequestProgress {
  /** This follower has sent the write to the leader, at this offset in its message. */
  forwarded(offset: number): void;
  appended(entry: EntryPosition): void;
  /** Called before the reply is made. */
  applied(write: AppliedWrite): void;
  /** The read is served from the state after this entry. */
  served(entry: EntryPosition): void;
}
