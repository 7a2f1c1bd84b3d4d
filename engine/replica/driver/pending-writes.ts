// Submits the batch of each Ready to the log, and holds its messages until the batch and all earlier ones are durable.
// Memory use stays bounded while a write is stalled, and on a full disk the term and vote bypass the log. [L8] [W12]

import type { Raft } from '../../raft/raft.ts';
import type { Ready } from '../../raft/ready.ts';
import type { HardState, Message } from '../../raft/types.ts';
import type { LogStore } from '../../storage/types.ts';
import type { EntryTimes } from './entry-times.ts';

/** Above this many messages for one batch, only the newest of each type and recipient is kept. Raft tolerates the loss. */
const MESSAGES_MAX = 64;
/** Behind this many batches, those without entries are merged into one. */
const BATCHES_MAX = 256;

interface Batch {
  ready: Ready;
  /** The `messagesAfterSync` of `ready`, and of later Readys that had nothing to write. */
  messages: readonly Message[];
}

export class PendingWrites {
  readonly #raft: Raft;
  readonly #store: LogStore;
  readonly #entryTimes: Pick<EntryTimes, 'noteSynced'>;
  readonly #send: (messages: readonly Message[]) => void;
  readonly #onAdvanced: () => void;
  /** The batches that were submitted and are not durable yet, oldest first. */
  #batches: Batch[] = [];
  /** The newest batch, if it has no entries and was not submitted because of `BATCHES_MAX`. */
  #deferred: Batch | null = null;
  /** The hard state of the newest Ready that had one. */
  #hardState: HardState | null = null;
  /** The last hard state whose term and vote `LogStore.saveVote` made durable. */
  #savedVote: HardState | null = null;
  #isSavingVote = false;
  #isStopped = false;

  /** `onAdvanced` is called after the core has learned of a completed write. */
  constructor(
    parts: { raft: Raft; store: LogStore; entryTimes: Pick<EntryTimes, 'noteSynced'> },
    send: (messages: readonly Message[]) => void,
    onAdvanced: () => void,
  ) {
    this.#raft = parts.raft;
    this.#store = parts.store;
    this.#entryTimes = parts.entryTimes;
    this.#send = send;
    this.#onAdvanced = onAdvanced;
  }

  get isEmpty(): boolean {
    return this.#batches.length === 0;
  }

  add(ready: Ready): void {
    if (this.#isStopped) return;
    const hasBatch = ready.hardState !== null || ready.entries.length > 0;
    const newest = this.#deferred ?? this.#batches.at(-1);
    this.#hardState = ready.hardState ?? this.#hardState;
    const messages = this.#isVoteSaved ? this.#release(ready.messagesAfterSync) : ready.messagesAfterSync;
    if (!hasBatch) {
      if (newest === undefined) this.#settle({ ready, messages });
      else if (messages.length > 0) newest.messages = merge(newest.messages, messages);
      return;
    }
    // Every batch has a hard state, which supersedes the deferred one.
    const batch = { ready, messages: this.#deferred ? merge(this.#deferred.messages, messages) : messages };
    this.#deferred = null;
    if (ready.entries.length === 0 && this.#batches.length >= BATCHES_MAX) this.#deferred = batch;
    else this.#submit(batch);
  }

  /**
   * Stores the term and vote outside the log if the log waits for space, so that the node can still answer heartbeats and
   * vote. A candidate's own vote and the state of a node under repair wait for the log, because they also depend on it.
   */
  saveVoteIfFull(): void {
    const hardState = this.#hardState;
    if (hardState === null || this.isEmpty || this.#isSavingVote || this.#isVoteSaved) return;
    const ready = this.#batches[0]?.ready;
    if (ready === undefined || hardState.votedFor === this.#raft.id || this.#raft.isRefetching) return;
    if (this.#store.saveVote === undefined || !this.#store.health().noSpace) return;
    this.#isSavingVote = true;
    this.#store.saveVote(hardState, () => {
      this.#isSavingVote = false;
      this.#savedVote = hardState;
      if (this.#isStopped) return;
      if (!this.#isVoteSaved) this.saveVoteIfFull();
      else if (!this.isEmpty) this.#voteSaved(ready, hardState);
    });
  }

  /** Discards the held messages. Nothing is sent afterwards. */
  stop(): void {
    this.#isStopped = true;
    this.#batches = [];
    this.#deferred = null;
  }

  get #isVoteSaved(): boolean {
    const saved = this.#savedVote;
    return (
      saved !== null &&
      saved.currentTerm === this.#hardState?.currentTerm &&
      saved.votedFor === this.#hardState.votedFor
    );
  }

  #voteSaved(ready: Ready, hardState: HardState): void {
    for (const batch of this.#batches) batch.messages = this.#release(batch.messages);
    if (this.#deferred !== null) this.#deferred.messages = this.#release(this.#deferred.messages);
    // No entry has become durable, and neither has the commit index. [C7]
    this.#raft.advance({ ...ready, entries: [], hardState: { ...hardState, commitIndex: 0 } });
    this.#onAdvanced();
  }

  /** Sends the messages that only need a durable term and vote, and returns the others. */
  #release(messages: readonly Message[]): readonly Message[] {
    const released = messages.filter((message) => !needsDurableLog(message));
    if (released.length === 0) return messages;
    this.#send(released);
    return messages.filter(needsDurableLog);
  }

  #submit(batch: Batch): void {
    const { hardState, entries } = batch.ready;
    this.#batches.push(batch);
    this.#store.append({ hardState, entries }, this.#durable);
  }

  readonly #durable = (): void => {
    const batch = this.#batches.shift();
    if (batch === undefined) return;
    const last = batch.ready.entries.at(-1);
    if (last !== undefined && batch.messages.length > 0) this.#entryTimes.noteSynced(last);
    const deferred = this.#deferred;
    this.#deferred = null;
    if (deferred !== null) this.#submit(deferred);
    this.#settle(batch);
    this.#onAdvanced();
  };

  #settle({ ready, messages }: Batch): void {
    if (messages.length > 0) this.#send(messages);
    this.#raft.advance(ready);
  }
}

function needsDurableLog(message: Message): boolean {
  return message.type === 'RequestVote' || (message.type === 'AppendEntriesResponse' && message.success);
}

function merge(older: readonly Message[], newer: readonly Message[]): readonly Message[] {
  const all = [...older, ...newer];
  if (all.length <= MESSAGES_MAX) return all;
  return all.filter(
    (message, position) =>
      all.findLastIndex(({ type, to }) => type === message.type && to === message.to) === position,
  );
}
