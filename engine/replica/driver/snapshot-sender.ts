// A leader's side of InstallSnapshot: sends the file of its newest snapshot in chunks, each after the answer to the one
// before. When the answer is late, the follower is asked how far it is, and only a chunk that was lost is sent again: a slow
// link has no room for copies. Before a snapshot is sent, its file is checked. [S7] [S3]

import type { Clock } from '../../platform/clock.ts';
import type { Raft } from '../../raft/raft.ts';
import type { InstallSnapshotResponse, Message, NodeId, TermSpan } from '../../raft/types.ts';
import type { SnapshotOnDisk, SnapshotStore } from '../../storage/snapshots/snapshot-store.ts';

export interface SnapshotSenderOptions {
  clock: Clock;
  nodeId: NodeId;
  raft: Raft;
  snapshots: SnapshotStore;
  /** See InstallSnapshot. */
  termSpans: () => readonly TermSpan[];
  send: (messages: readonly Message[]) => void;
  /** The size of the first chunk. Later ones are up to `CHUNK_GROWTH_MAX` times as large. */
  chunkBytes: number;
  /** After so many milliseconds without an answer, the follower is asked how far it is. */
  answerMs: number;
  /** A follower has received the whole snapshot and installed it. */
  onSent: (sent: { index: number; sizeBytes: number; to: NodeId }) => void;
  onFailed: (follower: NodeId, error: unknown) => void;
  /** One of this node's own snapshots is damaged or cannot be read. */
  onUnusable: (error: Error) => void;
  /** Takes a new snapshot, because none of those on disk can be sent. Resolves when that is done or has failed. */
  takeNew: () => Promise<unknown>;
}

/** Unanswered, one after the other. Then the follower is given up. */
const QUESTIONS_MAX = 20;
/** When not even a new snapshot can be sent, the next try comes after so long, and twice as late each time. */
const RETRY_MS_MIN = 2000;
const RETRY_MS_MAX = 60_000;
/** Each chunk costs a busy leader several event-loop iterations, so with small chunks its log outgrows the transfer. */
const CHUNK_GROWTH_MAX = 8;
const NOTHING = new Uint8Array(0);

interface Transfer {
  snapshot: SnapshotOnDisk;
  release: () => void;
  term: number;
  /** Where the chunk that is under way begins. */
  offset: number;
  chunkBytes: number;
  sentAt: number;
  /** Asked since the last answer. */
  questions: number;
  reading: boolean;
  isLastChunkSent: boolean;
}

export interface SnapshotProgress {
  sentBytes: number;
  totalBytes: number;
}

export class SnapshotSender {
  readonly #options: SnapshotSenderOptions;
  readonly #transfers = new Map<NodeId, Transfer>();
  #closed = false;
  /** Transfers whose snapshot is still being checked or taken. */
  #preparing = 0;
  /** New snapshots taken since one could last be sent. */
  #takenInVain = 0;
  #retryAt = Number.NEGATIVE_INFINITY;

  constructor(options: SnapshotSenderOptions) {
    this.#options = options;
  }

  get isBusy(): boolean {
    return this.#preparing > 0 || [...this.#transfers.values()].some(({ reading }) => reading);
  }

  progressOf(follower: NodeId): SnapshotProgress | null {
    const transfer = this.#transfers.get(follower);
    return transfer === undefined
      ? null
      : { sentBytes: transfer.offset, totalBytes: transfer.snapshot.sizeBytes };
  }

  /** The core has found that the follower needs a snapshot. */
  begin(follower: NodeId): void {
    const { clock, snapshots, raft, onUnusable } = this.#options;
    const term = raft.currentTerm;
    const takenInVain = this.#takenInVain;
    this.#end(follower);
    if (clock.now() < this.#retryAt) {
      raft.snapshotFailed(follower);
      return;
    }
    this.#preparing++;
    snapshots
      .newestSound(onUnusable)
      .then(async (snapshot) => {
        if (raft.currentTerm !== term || this.#closed) return;
        // The log in memory must go on where the snapshot ends, or the follower would need another one.
        const isUsable = snapshot !== null && snapshot.lastIncludedIndex >= raft.status().lastIncludedIndex;
        if (isUsable) return this.#send(follower, snapshot);
        await this.#renew(takenInVain);
        raft.snapshotFailed(follower);
      })
      .catch((error: unknown) => this.#giveUp(follower, error))
      .finally(() => this.#preparing--);
  }

  /** None can be sent. If that holds for a new one too, this disk is at fault, and another leader's may do better. */
  async #renew(takenInVain: number): Promise<void> {
    const { clock, raft, takeNew } = this.#options;
    if (takenInVain > 0) raft.transferLeadership(0);
    await takeNew();
    this.#takenInVain = takenInVain + 1;
    if (takenInVain > 0)
      this.#retryAt = clock.now() + Math.min(RETRY_MS_MAX, RETRY_MS_MIN * 2 ** (takenInVain - 1));
  }

  #send(follower: NodeId, snapshot: SnapshotOnDisk): void {
    this.#takenInVain = 0;
    this.#end(follower);
    const transfer: Transfer = {
      snapshot,
      release: this.#options.snapshots.hold(snapshot),
      term: this.#options.raft.currentTerm,
      offset: 0,
      chunkBytes: this.#options.chunkBytes,
      sentAt: 0,
      questions: 0,
      reading: false,
      isLastChunkSent: false,
    };
    this.#transfers.set(follower, transfer);
    this.#sendChunk(follower, transfer);
  }

  answered({ from, lastIncludedIndex, offset, installed }: InstallSnapshotResponse): void {
    const transfer = this.#transfers.get(from);
    if (transfer === undefined || transfer.snapshot.lastIncludedIndex !== lastIncludedIndex) return;
    if (installed) {
      this.#complete(from, transfer);
      return;
    }
    // The follower found the file damaged and dropped it. Begin again, with a new check of this node's file.
    if (offset === 0 && transfer.offset > 0) {
      this.begin(from);
      return;
    }
    // A link keeps the order: who was asked behind a chunk and still lacks it will not get it. Unasked, this is the answer
    // to a question behind the chunk before.
    const isUnderWay = transfer.reading || (offset === transfer.offset && transfer.questions === 0);
    const { clock, answerMs, chunkBytes } = this.#options;
    const isPrompt = transfer.questions === 0 && clock.now() - transfer.sentAt < answerMs / 4;
    transfer.questions = 0;
    if (isUnderWay) return;
    transfer.chunkBytes = isPrompt
      ? Math.min(2 * transfer.chunkBytes, CHUNK_GROWTH_MAX * chunkBytes)
      : Math.max(Math.floor(transfer.chunkBytes / 2), chunkBytes);
    transfer.offset = Math.min(offset, transfer.snapshot.sizeBytes);
    this.#sendChunk(from, transfer);
  }

  /** Asks where answers are late, and ends transfers that are no longer needed. Called many times a second. */
  watch(now: number): void {
    if (this.#transfers.size === 0) return;
    const { raft, answerMs } = this.#options;
    const { progress } = raft.status();
    for (const [follower, transfer] of this.#transfers) {
      const { state, matchIndex = 0 } = progress.find(({ id }) => id === follower) ?? {};
      if (state !== 'snapshot' && matchIndex >= transfer.snapshot.lastIncludedIndex) {
        // The follower's AppendEntriesResponse can arrive before its response to the last chunk.
        this.#complete(follower, transfer);
      } else if (state !== 'snapshot' || raft.currentTerm !== transfer.term) {
        this.#end(follower);
      } else if (!transfer.reading && now - transfer.sentAt > answerMs) {
        transfer.questions++;
        if (transfer.questions > QUESTIONS_MAX)
          this.#giveUp(follower, new Error('the follower did not acknowledge its chunks'));
        else this.#sendData(follower, transfer, NOTHING);
      }
    }
  }

  close(): void {
    this.#closed = true;
    for (const follower of this.#transfers.keys()) this.#end(follower);
  }

  #sendChunk(follower: NodeId, transfer: Transfer): void {
    const { snapshots } = this.#options;
    transfer.reading = true;
    snapshots.readChunk(transfer.snapshot, { offset: transfer.offset, bytesMax: transfer.chunkBytes }).then(
      (data) => {
        transfer.reading = false;
        if (this.#transfers.get(follower) === transfer) this.#sendData(follower, transfer, data);
      },
      (error: unknown) => {
        if (this.#transfers.get(follower) === transfer) this.#giveUp(follower, error);
      },
    );
  }

  #sendData(follower: NodeId, transfer: Transfer, data: Uint8Array): void {
    const { snapshot, offset } = transfer;
    const done = offset + data.length === snapshot.sizeBytes;
    transfer.isLastChunkSent ||= done;
    transfer.sentAt = this.#options.clock.now();
    this.#options.send([
      {
        type: 'InstallSnapshot',
        from: this.#options.nodeId,
        to: follower,
        term: transfer.term,
        lastIncludedIndex: snapshot.lastIncludedIndex,
        lastIncludedTerm: snapshot.lastIncludedTerm,
        configuration: snapshot.configuration,
        offset,
        data,
        done,
        totalBytes: snapshot.sizeBytes,
        termSpans: this.#options.termSpans(),
      },
    ]);
  }

  /** Ends the transfer to a follower that has the snapshot's entries, which it may also have had in its log. */
  #complete(follower: NodeId, { snapshot, isLastChunkSent }: Transfer): void {
    this.#end(follower);
    if (isLastChunkSent)
      this.#options.onSent({
        index: snapshot.lastIncludedIndex,
        sizeBytes: snapshot.sizeBytes,
        to: follower,
      });
  }

  #giveUp(follower: NodeId, error: unknown): void {
    this.#end(follower);
    this.#options.raft.snapshotFailed(follower);
    this.#options.onFailed(follower, error);
  }

  #end(follower: NodeId): void {
    this.#transfers.get(follower)?.release();
    this.#transfers.delete(follower);
  }
}
