// The requests of all clients of this node, whatever their protocol. The writes of a turn become one proposal, its reads
// share one read round. A node that does not lead passes writes on to the leader, and answers them when it has applied
// them itself.
//
// Clients that send several requests without waiting for replies rely on their order within a connection:
//   - A read that follows a write of the same turn is served right after that write is applied. It needs no read round:
//     the write was proposed after the read had arrived, so its commit proves that the leader still led then. [R7]
//   - A read that follows a write of an earlier turn waits for that write and for the read round of its own turn. [R7]
//   - A write that follows an unanswered read is applied after that read was served. [R8]
//   - All other reads only wait for the read round of their turn.

import type { Keyspace } from '../../kv/keyspace.ts';
import type { WriteAcceptedEvent } from '../../protocol/control/node-status.ts';
import type { CommandResult } from '../../protocol/operations/command.ts';
import { discardEntry, FramedEntry } from '../../protocol/operations/entry-frame.ts';
import { entryBytes } from '../../raft/log.ts';
import { lostIndexOf } from '../../raft/loss-entry.ts';
import type { Raft } from '../../raft/raft.ts';
import type { ProposedState, ReadState } from '../../raft/ready.ts';
import { type Entry, EntryKind } from '../../raft/types.ts';
import type { ClientCounters } from './client-counters.ts';
import type { ClusterTime } from './cluster-time.ts';
import type { RequestProgress } from './connection-hook.ts';
import { ReadRounds, serveAt } from './read-rounds.ts';
import { ReadServer } from './read-server.ts';
import {
  BATCH_BYTES_WANTED,
  newReads,
  newWrites,
  push,
  pushBehind,
  type ReadBatch,
  type WriteBatch,
} from './request-batches.ts';
import type { AnyReply, AnyServe, ReadServe, Requester, RequestFailure, WriteReply } from './requester.ts';
import { StallDetector } from './stall-detector.ts';

export interface RequestQueueOptions {
  raft: Raft;
  keyspace: Keyspace;
  counters: ClientCounters;
  requestTimeoutMs: number;
  /** See ClientLimits. */
  replyBytesPerTurnMax: number;
  syncInFlightMs(): number;
  isDiskFull(): boolean;
  /** Requests wait in sockets that are not read: see input-gate.ts. */
  isInputHeld(): boolean;
  time: ClusterTime;
  /** Milliseconds, monotonic. */
  now(): number;
  /** Asks for another turn. */
  wake(): void;
  /** Called when the leader has appended a write that has a trace ID. */
  onTraced(event: WriteAcceptedEvent): void;
}

/**
 * Of writes that are not proposed yet. Clients are held back in their sockets long before; but each of thousands may bring one
 * request of up to 64 KiB, and the writes of one that has reset its connection count for no connection any more. [L7]
 */
const PENDING_BYTES_MAX = 128 * 1024 * 1024;

function progressAt({ clients, slots }: WriteBatch, offset: number): RequestProgress | undefined {
  return clients[offset]?.hook?.progressOf(slots[offset] as number);
}

export class RequestQueue {
  readonly reads: ReadServer;
  readonly #options: RequestQueueOptions;
  /** Writes that are not proposed yet. */
  readonly #pending: WriteBatch[] = [];
  #pendingReads: ReadBatch | null = null;
  /** Reads of this turn that follow writes of earlier turns. */
  #pendingLateReads: ReadBatch | null = null;
  /** Sent to the leader, which has not answered yet where the entries stand. */
  #passedOn: WriteBatch | null = null;
  /** Writes in the log, in index order. */
  #writes: WriteBatch[] = [];
  readonly #rounds: ReadRounds;
  readonly #stallDetector: StallDetector;
  /** The term at the end of the last turn. */
  #term = 0;
  /** This node led at the end of the last turn. */
  #isLeading = false;

  constructor(options: RequestQueueOptions) {
    this.#options = options;
    this.#stallDetector = new StallDetector(options);
    this.reads = new ReadServer(options);
    this.#rounds = new ReadRounds(options, this.reads);
  }

  /** Whether any write is waiting to be proposed or forwarded. */
  get hasPendingWrites(): boolean {
    return this.#pending.length > 0;
  }

  /** The size of the largest write that this node has accepted and not yet applied. */
  get entryBytesMax(): number {
    const batches = [...this.#pending, ...this.#writes];
    return batches.reduce(
      (max, batch) => Math.max(max, batch.entryBytesMax),
      this.#passedOn?.entryBytesMax ?? 0,
    );
  }

  /** Takes an encoded write, whose reply goes into the slot. The caller must not use the entry again. */
  write<Client extends Requester, Context>(
    client: Client,
    slot: number,
    entry: Entry,
    reply: WriteReply<Client, Context>,
    context: Context,
    traceId?: number,
  ): void {
    if (!this.#options.keyspace.hasRoomFor(entry)) {
      discardEntry(entry);
      client.fail(slot, 'keyspaceFull', context);
      return;
    }
    let batch = this.#pending[this.#pending.length - 1];
    if (batch === undefined || batch.bytes >= BATCH_BYTES_WANTED) {
      if (this.#pending.reduce((sum, { bytes }) => sum + bytes, 0) >= PENDING_BYTES_MAX) {
        discardEntry(entry);
        client.fail(slot, 'queueFull', context);
        return;
      }
      batch = newWrites(this.#options.now());
      this.#pending.push(batch);
      this.#options.wake();
    }
    const bytes = entryBytes(entry);
    batch.bytes += bytes;
    if (bytes > batch.entryBytesMax) batch.entryBytesMax = bytes;
    batch.isStamped &&= this.#options.raft.role === 'leader';
    batch.isBehindReads ||= client.readsWaiting > 0;
    if (traceId !== undefined || client.hook?.progressOf(slot) !== undefined) {
      batch.traced ??= [];
      batch.traced.push({ traceId, offset: batch.entries.length });
    }
    batch.entries.push(entry);
    batch.clients.push(client);
    batch.slots.push(slot);
    batch.replies.push(reply as unknown as AnyReply);
    batch.contexts.push(context);
    client.writesWaiting++;
  }

  /** Takes a linearizable read, whose reply goes into the slot. */
  read<Client extends Requester, Context>(
    client: Client,
    slot: number,
    serve: ReadServe<Client, Context>,
    context: Context,
  ): void {
    const any = serve as unknown as AnyServe;
    const last = this.#pending[this.#pending.length - 1];
    const followsWrite = client.writesWaiting + client.readsBehindWrites > 0;
    if (followsWrite && last !== undefined) {
      last.isBehindReads ||= client.readsWaiting > 0;
      this.#putBehind(last, client, slot, any, context);
      return;
    }
    let batch: ReadBatch;
    if (followsWrite || (this.#pendingLateReads !== null && client.readsWaiting > 0)) {
      // The writes were proposed before this read arrived, so their commit does not prove who leads now.
      this.#pendingLateReads ??= this.#newReads();
      batch = this.#pendingLateReads;
    } else {
      this.#pendingReads ??= this.#newReads();
      batch = this.#pendingReads;
    }
    push(batch, client, slot, any, context);
    client.readsWaiting++;
  }

  /** A read of this node's present state, which may be stale. Answered at once, or when the client has room for the reply. */
  serve<Client extends Requester, Context>(
    client: Client,
    slot: number,
    serve: ReadServe<Client, Context>,
    context: Context,
  ): void {
    this.reads.serve(client, slot, serve as unknown as AnyServe, context);
  }

  /** The read is served right after the last write that the batch has now. */
  #putBehind(batch: WriteBatch, client: Requester, slot: number, serve: AnyServe, context: unknown): void {
    pushBehind(batch, client, slot, serve, context);
    client.readsBehindWrites++;
  }

  #newReads(): ReadBatch {
    this.#options.wake();
    return newReads(this.#options.now());
  }

  /** Once a turn, before the core's Ready: proposes the turn's writes and begins its read round. */
  submit(): void {
    this.#giveUpBefore(this.#options.raft.lastApplied + 1);
    this.reads.turnBegins();
    if (this.#pendingReads !== null) this.#rounds.ask(this.#pendingReads, 0);
    this.#pendingReads = null;
    // If they follow writes that were passed on, they wait until the leader has told the index of those.
    if (this.#pendingLateReads !== null && this.#passedOn === null) {
      const last = this.#writes[this.#writes.length - 1];
      this.#rounds.ask(
        this.#pendingLateReads,
        last === undefined ? 0 : last.firstIndex + last.entries.length - 1,
      );
      this.#pendingLateReads = null;
    }
    while (this.#passedOn === null && this.#proposeNext());
    this.#rounds.serveConfirmed();
  }

  /** False when there is nothing to propose, or it cannot be proposed now. */
  #proposeNext(): boolean {
    const [batch] = this.#pending;
    if (batch === undefined) return false;
    const { raft, time, isDiskFull } = this.#options;
    const { entries } = batch;
    if (batch.isBehindReads) batch.readsFirst = this.#rounds.token;
    if (isDiskFull()) {
      // On a follower too: it would not learn for a long time whether the write was applied.
      this.#failWrites(batch, 'noSpace');
    } else if (raft.role !== 'leader') {
      // Behind a disk that hangs they would pile up without a limit, and be sent when their clients are long gone. [L11]
      if (raft.hasLeader && !raft.isTermDurable) return false;
      batch.term = raft.currentTerm;
      batch.passedOnAt = this.#options.now();
      if (raft.passOn(entries)) this.#forwarded(batch);
      else this.#failWrites(batch, 'notLeader');
    } else {
      const isClogged = this.#stallDetector.isStuck && raft.uncommittedBytes >= BATCH_BYTES_WANTED;
      // The translated entries are not kept: if they are refused now, they are translated anew later.
      const isReady = batch.isStamped && time.datesAhead === 0;
      const result = isClogged ? null : raft.propose(isReady ? entries : time.admit(entries));
      // Too much is uncommitted, a transfer is in progress or lost indexes are skipped, so the writes wait. [L7] [E10] [W18]
      if (!result?.accepted) {
        // The time that they were encoded with is over when they are proposed. [K8]
        for (const waiting of this.#pending) waiting.isStamped = false;
        return false;
      }
      this.#place(batch, result);
    }
    this.#pending.shift();
    return true;
  }

  #forwarded(batch: WriteBatch): void {
    this.#passedOn = batch;
    for (const { offset } of batch.traced ?? []) progressAt(batch, offset)?.forwarded(offset);
  }

  /** The entries of the batch are in the log, from `firstIndex` on. */
  #place(batch: WriteBatch, at: { firstIndex: number; term: number }): void {
    this.#options.counters.proposalsTotal += batch.entries.length;
    batch.firstIndex = at.firstIndex;
    batch.term = at.term;
    this.#writes.push(batch);
    if (batch.traced === null) return;
    const { raft, onTraced } = this.#options;
    const { voters } = raft.configuration;
    for (const { traceId, offset } of batch.traced) {
      const entry = { index: at.firstIndex + offset, term: at.term };
      progressAt(batch, offset)?.appended(entry);
      if (traceId !== undefined)
        onTraced({ type: 'writeAccepted', traceId, ...entry, leaderId: raft.leaderId, voters });
    }
  }

  /** The leader has answered what was passed on to it. */
  proposed({ firstIndex, term }: ProposedState): void {
    const batch = this.#passedOn;
    this.#passedOn = null;
    if (batch === null) return;
    if (firstIndex === 0) {
      // The leader did not take the entries. They are passed on again in a later turn, because the answer would be the
      // same now.
      this.#pending.unshift(batch);
      this.#putLateReadsBehind(batch);
      return;
    }
    this.#place(batch, { firstIndex, term });
    if (this.#pending.length > 0 || this.#pendingLateReads !== null) this.#options.wake();
  }

  /** The batch will be proposed anew, and so after these reads have arrived: its commit will do for them as well. [R7] */
  #putLateReadsBehind(batch: WriteBatch): void {
    const late = this.#pendingLateReads;
    this.#pendingLateReads = null;
    if (late === null) return;
    const { clients, slots, serves, contexts } = late;
    for (const [at, client] of clients.entries()) {
      client.readsWaiting--;
      this.#putBehind(batch, client, slots[at] as number, serves[at] as AnyServe, contexts[at]);
    }
  }

  /** Applies committed entries and answers their clients. At `until`, by `now`, it leaves the rest for later. */
  apply(entries: readonly Entry[], until = Number.POSITIVE_INFINITY): void {
    const { raft, keyspace, counters, now } = this.#options;
    for (const entry of entries) {
      const { index, term } = entry;
      if (entry.kind === EntryKind.command) {
        // Reads that are served in between say which index they have seen.
        raft.appliedUpTo(index - 1);
        this.#beforeApply(index, term);
        const result =
          entry instanceof FramedEntry
            ? keyspace.apply(index, term, entry.bytes, entry.dataStart, entry.end)
            : keyspace.apply(index, term, entry.data);
        keyspace.observer = null;
        raft.appliedUpTo(index);
        this.#applied(entry, result);
        counters.entriesAppliedTotal++;
        // A few bytes of an entry can mean work on many MiB, so only the clock tells.
        if (now() >= until) break;
      } else {
        const lostIndex = lostIndexOf(entry);
        if (lostIndex > 0) keyspace.applyLoss(lostIndex);
        raft.appliedUpTo(index);
        counters.entriesAppliedTotal++;
      }
    }
    this.reads.entriesApplied();
    this.#rounds.serveConfirmed();
    // Less is uncommitted now, so waiting writes may be proposed. [L7]
    if (this.#pending.length > 0) this.#options.wake();
  }

  /** The entry is about to be applied: serves the reads that must not see it. [R8] */
  #beforeApply(index: number, term: number): void {
    this.#giveUpBefore(index);
    const batch = this.#writes[0];
    if (batch === undefined || batch.term !== term || index < batch.firstIndex) return;
    if (batch.firstIndex === index && batch.readsFirst > 0) this.#rounds.serveUpTo(batch.readsFirst);
    const offset = index - batch.firstIndex;
    const client = batch.clients[offset];
    if (client === undefined) return;
    const slot = batch.slots[offset] as number;
    this.reads.serveBefore(client, slot);
    this.#options.keyspace.observer = client.observerOf?.(slot) ?? null;
  }

  /**
   * `index` is the next entry to be applied. If writes before it are still unanswered, a snapshot has replaced their
   * entries: their effect is there, but their results are not known.
   */
  #giveUpBefore(index: number): void {
    for (;;) {
      const [batch] = this.#writes;
      if (batch === undefined || index <= batch.firstIndex + batch.applied) return;
      this.#writes.shift();
      this.#failWrites(batch, 'writeLost');
    }
  }

  /**
   * The entry has been applied: answers its client, if it is one of this node's. The index is the entry's own, because
   * the result of a repeated write names the entry of the first one. [X1]
   */
  #applied({ index, term }: Entry, result: CommandResult): void {
    const batch = this.#writes[0];
    if (batch === undefined || index < batch.firstIndex) return;
    const offset = index - batch.firstIndex;
    if (term !== batch.term || offset >= batch.entries.length) return;
    const client = batch.clients[offset] as Requester;
    batch.applied = offset + 1;
    client.writesWaiting--;
    progressAt(batch, offset)?.applied({
      resultIndex: result.index,
      changedKeys: this.#options.keyspace.keysChangedBy(index),
    });
    this.#acknowledge(batch, offset, client, result);
    if (batch.reads !== null) this.#serveBehind(batch.reads, offset);
    if (offset === batch.entries.length - 1) this.#writes.shift();
  }

  #acknowledge(batch: WriteBatch, offset: number, client: Requester, result: CommandResult): void {
    const { counters, now } = this.#options;
    if (result.type === 'failed') counters.errorsTotal++;
    else counters.writesTotal++;
    // Once for the whole batch, whose writes arrived and were applied together.
    if (offset === 0) counters.writeLatency.record(now() - batch.arrivedAt);
    const reply = batch.replies[offset] as AnyReply;
    client.reply(batch.slots[offset] as number, reply(result, client, batch.contexts[offset]));
  }

  #serveBehind(reads: NonNullable<WriteBatch['reads']>, offset: number): void {
    while (reads.served < reads.offsets.length && (reads.offsets[reads.served] as number) <= offset) {
      (reads.clients[reads.served] as Requester).readsBehindWrites--;
      serveAt(this.reads, reads, reads.served++);
    }
  }

  /** A majority has confirmed these reads, or, with index 0, could not. */
  confirmReads(states: readonly ReadState[]): void {
    this.#rounds.confirm(states);
  }

  /**
   * After a turn. When the term has changed, writes of the old term that are still unanswered may or may not be applied
   * some day: their clients are told that the outcome is unknown.
   */
  turnEnds(): void {
    const { currentTerm, leaderId, hasLeader, role, commitIndex } = this.#options.raft;
    if (leaderId !== 0 && !hasLeader) this.#leave();
    // A leader that has stepped down does not lead the same term again, so its writes of that term are unknown too.
    const termOver = this.#isLeading && role !== 'leader' ? this.#term : 0;
    this.#isLeading = role === 'leader';
    if (this.#term === currentTerm && termOver === 0) return;
    this.#term = currentTerm;
    this.#lose(({ term }) => term !== currentTerm || term === termOver);
    // The entry of the old term for which they wait may never be committed.
    this.#rounds.failWhere(({ indexMin }) => indexMin > commitIndex, 'readLost');
    if (this.#pending.length > 0) this.#options.wake();
  }

  /** This node was removed, and will not learn what becomes of its clients' requests. [M7] */
  #leave(): void {
    this.#lose(() => true);
    this.#rounds.failWhere(() => true, 'readLost');
  }

  /** Fails the batches for which it is unknown whether they will be applied. */
  #lose(isLost: (batch: WriteBatch) => boolean): void {
    const passedOn = this.#passedOn === null ? [] : [this.#passedOn];
    const lost = [...this.#writes, ...passedOn].filter(isLost);
    this.#writes = this.#writes.filter((batch) => !isLost(batch));
    if (passedOn.some(isLost)) this.#passedOn = null;
    for (const batch of lost) this.#failWrites(batch, 'writeLost');
  }

  /** Fails requests that have waited too long, but not while the cluster works and they only wait for their turn. [L7] */
  expire(): void {
    const now = this.#options.now();
    const arrivedBefore = now - this.#stallDetector.patienceMs(this.#writes, this.#passedOn, now);
    this.#expireWrites(this.#stallDetector.isBackedUp(now) ? Number.POSITIVE_INFINITY : arrivedBefore);
    this.#rounds.failWhere(({ arrivedAt }) => arrivedAt < arrivedBefore, 'readLate');
    this.reads.expire();
  }

  #expireWrites(arrivedBefore: number): void {
    while ((this.#writes[0]?.arrivedAt ?? arrivedBefore) < arrivedBefore) {
      const batch = this.#writes.shift();
      if (batch !== undefined) this.#failWrites(batch, 'writeLate');
    }
    const passedOn = this.#passedOn;
    if (passedOn !== null && passedOn.arrivedAt < arrivedBefore) {
      this.#passedOn = null;
      this.#failWrites(passedOn, 'writeLate');
    }
    while ((this.#pending[0]?.arrivedAt ?? arrivedBefore) < arrivedBefore) {
      this.#failWrites(this.#pending.shift() as WriteBatch, 'notBegun');
    }
  }

  /** Fails the writes of the batch that were not applied yet, and the reads that wait for them. */
  #failWrites(batch: WriteBatch, failure: RequestFailure): void {
    if (failure === 'writeLate' || failure === 'notBegun') this.#stallDetector.timedOut(this.#options.now());
    if (failure === 'writeLost' || failure === 'writeLate') this.#failReadsBefore(batch);
    for (let offset = batch.applied; offset < batch.clients.length; offset++) {
      this.#options.counters.proposalsFailedTotal++;
      const client = batch.clients[offset] as Requester;
      client.writesWaiting--;
      client.fail(batch.slots[offset] as number, failure, batch.contexts[offset]);
    }
    const { reads } = batch;
    for (let at = reads?.served ?? 0; reads !== null && at < reads.clients.length; at++) {
      const client = reads.clients[at] as Requester;
      client.readsBehindWrites--;
      client.fail(reads.slots[at] as number, 'readLost', reads.contexts[at]);
    }
  }

  /** The writes may be applied at any time now without this queue's noticing, and earlier reads must not see them. [R8] */
  #failReadsBefore(batch: WriteBatch): void {
    this.#rounds.failWhere(({ token }) => token <= batch.readsFirst, 'readLost');
    for (const client of batch.clients.slice(batch.applied)) this.reads.failAllOf(client);
  }
}
