// The waiting requests of one turn. Each field is an array with one place per request, so that no object has to be
// created for each of them.
import type { Entry } from '../../raft/types.ts';
import type { AnyReply, AnyServe, Requester } from './requester.ts';

/** A batch of this size gets no further writes, because it travels in one message. */
export const BATCH_BYTES_WANTED = 1024 * 1024;

export interface ReadColumns {
  clients: Requester[];
  slots: number[];
  serves: AnyServe[];
  contexts: unknown[];
}

export interface ReadBatch extends ReadColumns {
  token: number;
  arrivedAt: number;
  /** The reads may be served when this entry is applied; 0 until a majority has confirmed them. */
  index: number;
  /** They also wait for this entry: an earlier write of their connections, or one that ends keys. */
  indexMin: number;
  done: boolean;
}

export interface WriteBatch {
  firstIndex: number;
  term: number;
  arrivedAt: number;
  passedOnAt: number;
  /** Size of the entries. */
  bytes: number;
  /** Size of the largest entry. */
  entryBytesMax: number;
  entries: Entry[];
  clients: Requester[];
  slots: number[];
  replies: AnyReply[];
  contexts: unknown[];
  /** This node led when the entries were encoded, so they carry the leader's time already. */
  isStamped: boolean;
  /** Number of entries that have been applied. */
  applied: number;
  /** One of the clients had unanswered reads when it sent its write. */
  isBehindReads: boolean;
  /** Read batches up to this token are served before the first entry is applied. 0: none has to be. [R8] */
  readsFirst: number;
  /** Reads to be served right after the entry at their offset is applied. Offsets rise. [R7] */
  reads: (ReadColumns & { offsets: number[]; served: number }) | null;
  /** The writes whose log positions are reported: those with a trace ID, and those whose progress a hook receives. */
  traced: { traceId: number | undefined; offset: number }[] | null;
}

export function newWrites(arrivedAt: number): WriteBatch {
  return {
    arrivedAt,
    firstIndex: 0,
    term: 0,
    passedOnAt: 0,
    bytes: 0,
    entryBytesMax: 0,
    applied: 0,
    entries: [],
    clients: [],
    slots: [],
    replies: [],
    contexts: [],
    reads: null,
    traced: null,
    isStamped: true,
    isBehindReads: false,
    readsFirst: 0,
  };
}

export function newReads(arrivedAt: number): ReadBatch {
  return {
    arrivedAt,
    token: 0,
    index: 0,
    indexMin: 0,
    done: false,
    clients: [],
    slots: [],
    serves: [],
    contexts: [],
  };
}

export function push(
  columns: ReadColumns,
  client: Requester,
  slot: number,
  serve: AnyServe,
  context: unknown,
): void {
  columns.clients.push(client);
  columns.slots.push(slot);
  columns.serves.push(serve);
  columns.contexts.push(context);
}

export function pushBehind(
  batch: WriteBatch,
  client: Requester,
  slot: number,
  serve: AnyServe,
  context: unknown,
): void {
  batch.reads ??= { offsets: [], clients: [], slots: [], serves: [], contexts: [], served: 0 };
  batch.reads.offsets.push(batch.entries.length - 1);
  push(batch.reads, client, slot, serve, context);
}
