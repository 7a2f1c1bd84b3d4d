// A follower's side of InstallSnapshot: writes the chunks into a file, checks it, builds the state from it, and then
// replaces core, log and keyspace in one step. One snapshot at a time. [S8]

import { KeyspaceRestorer } from '../../kv/keyspace-dump.ts';
import type { KeyspaceState } from '../../kv/keyspace-state.ts';
import { lostIndexAt } from '../../raft/loss-entry.ts';
import type { Raft } from '../../raft/raft.ts';
import type { InstallSnapshot, Message, NodeId } from '../../raft/types.ts';
import type { SnapshotIntake } from '../../storage/snapshots/snapshot-intake.ts';
import type { SnapshotReader } from '../../storage/snapshots/snapshot-reader.ts';
import type { SnapshotStore } from '../../storage/snapshots/snapshot-store.ts';
import type { LogStore } from '../../storage/types.ts';

export interface SnapshotReceiverOptions {
  nodeId: NodeId;
  raft: Raft;
  store: LogStore;
  snapshots: SnapshotStore;
  restore: (state: KeyspaceState) => void;
  send: (messages: readonly Message[]) => void;
  onInstalled: (installed: { index: number; sizeBytes: number; from: NodeId }) => void;
  onFailed: (error: unknown) => void;
}

/** Builds a state from a snapshot's data, block by block. */
export async function readKeyspace(reader: SnapshotReader): Promise<KeyspaceState> {
  const restorer = new KeyspaceRestorer();
  for (let block = await reader.read(); block !== null; block = await reader.read()) restorer.push(block);
  return restorer.finish();
}

export class SnapshotReceiver {
  readonly #options: SnapshotReceiverOptions;
  #intake: SnapshotIntake | null = null;
  /** Resolves when all chunks so far are dealt with, one after the other. */
  #queue: Promise<void> = Promise.resolve();
  #queued = 0;
  /** The last index of the snapshot that the most recent chunk belonged to. */
  #offeredIndex = 0;
  #lastError: unknown = null;

  constructor(options: SnapshotReceiverOptions) {
    this.#options = options;
  }

  get isBusy(): boolean {
    return this.#queued > 0;
  }

  /** True from the first chunk until the commit index reaches the snapshot, by its installation or through the log. */
  get isReceiving(): boolean {
    return this.#offeredIndex > this.#options.raft.commitIndex;
  }

  /** The error of the last failed attempt to receive a snapshot, while the node still needs one. Otherwise null. */
  get lastError(): unknown {
    return this.isReceiving ? this.#lastError : null;
  }

  /** A leader sends one chunk at a time. If several wait already, this one is a repetition and is dropped. */
  take(chunk: InstallSnapshot): void {
    if (!this.isReceiving) this.#lastError = null;
    this.#offeredIndex = chunk.lastIncludedIndex;
    if (this.#queued >= 4) return;
    this.#enqueue(() => this.#take(chunk));
  }

  /** Deletes a partial snapshot that the log has overtaken, also one from before a restart. Called many times a second. */
  watch(): void {
    const { raft, snapshots } = this.#options;
    const { partialIndex } = snapshots;
    if (this.isBusy || partialIndex === null || partialIndex > raft.commitIndex) return;
    this.#enqueue(async () => {
      const intake = this.#intake;
      this.#intake = null;
      await intake?.pause();
      await snapshots.removePartial();
    });
  }

  #enqueue(task: () => Promise<void>): void {
    this.#queued++;
    this.#queue = this.#queue
      .then(task)
      .catch((error: unknown) => {
        this.#lastError = error;
        this.#options.onFailed(error);
      })
      .finally(() => {
        this.#queued--;
      });
  }

  async close(): Promise<void> {
    await this.#queue;
    await this.#intake?.pause();
    this.#intake = null;
  }

  async #take(chunk: InstallSnapshot): Promise<void> {
    const { lastIncludedIndex, lastIncludedTerm, totalBytes } = chunk;
    if (lastIncludedIndex <= this.#options.raft.commitIndex) {
      this.#answer(chunk, { offset: totalBytes, installed: true });
      return;
    }
    const intake = await this.#intakeOf({ lastIncludedIndex, lastIncludedTerm, totalBytes });
    const offset = await intake.take(chunk.offset, chunk.data);
    if (!intake.isComplete) {
      this.#answer(chunk, { offset, installed: false });
      return;
    }
    this.#intake = null;
    await intake.finish();
    await this.#install(chunk);
    this.#answer(chunk, { offset: totalBytes, installed: true });
  }

  async #intakeOf(point: SnapshotIntake['point']): Promise<SnapshotIntake> {
    const current = this.#intake;
    if (
      current?.hasEnded === false &&
      current.point.lastIncludedIndex === point.lastIncludedIndex &&
      current.point.lastIncludedTerm === point.lastIncludedTerm &&
      current.point.totalBytes === point.totalBytes
    ) {
      return current;
    }
    this.#intake = null;
    await current?.drop();
    this.#intake = await this.#options.snapshots.beginIntake(point);
    return this.#intake;
  }

  async #install(chunk: InstallSnapshot): Promise<void> {
    const { raft, store, snapshots, restore, onInstalled } = this.#options;
    const snapshot = snapshots.snapshots.find((each) => each.lastIncludedIndex === chunk.lastIncludedIndex);
    if (snapshot === undefined) return;
    const reader = await snapshots.read(snapshot);
    let state: KeyspaceState;
    try {
      state = await readKeyspace(reader);
    } finally {
      await reader.close();
    }
    const point = { index: snapshot.lastIncludedIndex, term: snapshot.lastIncludedTerm };
    const installed = {
      ...point,
      configuration: snapshot.configuration,
      lostIndex: lostIndexAt(state.revision),
    };
    // No `await` from here to the call of restartAt: core, state and log must change together.
    if (!raft.installSnapshot(installed, chunk.term)) return;
    restore(state);
    const restarted = store.restartAt(point);
    onInstalled({ index: point.index, sizeBytes: snapshot.sizeBytes, from: chunk.from });
    await restarted;
  }

  #answer(chunk: InstallSnapshot, answer: { offset: number; installed: boolean }): void {
    const { nodeId, raft, send } = this.#options;
    send([
      {
        type: 'InstallSnapshotResponse',
        from: nodeId,
        to: chunk.from,
        term: raft.currentTerm,
        lastIncludedIndex: chunk.lastIncludedIndex,
        ...answer,
      },
    ]);
  }
}
