// Puts together what a node does with snapshots: snapshot-taker.ts takes them of its own state, snapshot-sender.ts sends
// them to followers, snapshot-receiver.ts installs one from the leader.

import type { Keyspace } from '../../kv/keyspace.ts';
import type { Clock } from '../../platform/clock.ts';
import type { NodeConfig } from '../../protocol/control/node-config.ts';
import type {
  CompactionStatus,
  DiskSnapshot,
  HostEvent,
  SnapshotStatus,
} from '../../protocol/control/node-status.ts';
import { snapshotIntervalOf } from '../../protocol/control/snapshot-settings.ts';
import type { Raft } from '../../raft/raft.ts';
import type { InstallSnapshot, InstallSnapshotResponse, Message, NodeId } from '../../raft/types.ts';
import { FileSystemError } from '../../storage/files/file-system.ts';
import type { SnapshotStore } from '../../storage/snapshots/snapshot-store.ts';
import type { LogStore } from '../../storage/types.ts';
import { SnapshotReceiver } from './snapshot-receiver.ts';
import { type SnapshotProgress, SnapshotSender } from './snapshot-sender.ts';
import { SnapshotTaker } from './snapshot-taker.ts';

export interface SnapshotSizes {
  /** Of the chunks in which a snapshot is sent. */
  chunkBytes: number;
  /** Of the parts in which the state is written. */
  stateBlockBytes: number;
}

export interface NodeSnapshotsOptions {
  clock: Clock;
  config: NodeConfig;
  raft: Raft;
  store: LogStore;
  snapshots: SnapshotStore;
  keyspace: Keyspace;
  origin?: { readonly value: number } | undefined;
  sizes?: SnapshotSizes | undefined;
  send: (messages: readonly Message[]) => void;
  /** The core was changed: runs a turn of the host loop. */
  wake: () => void;
  record: (event: HostEvent) => void;
}

const CHUNK_BYTES = 1024 * 1024;
const ANSWER_MS = 1000;

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

export class NodeSnapshots {
  readonly #store: SnapshotStore;
  readonly #taker: SnapshotTaker;
  readonly #sender: SnapshotSender;
  readonly #receiver: SnapshotReceiver;
  readonly #totals = { failedTotal: 0, sentTotal: 0, receivedTotal: 0, transfersFailedTotal: 0 };

  constructor(options: NodeSnapshotsOptions) {
    const { clock, config, raft, store, snapshots, keyspace, record, wake } = options;
    const { nodeId } = config;
    const send = (messages: readonly Message[]): void => options.send(messages);
    const failed = (
      total: 'failedTotal' | 'transfersFailedTotal',
      what: string,
      error: unknown,
      rule = 'S2',
    ): void => {
      this.#totals[total]++;
      record({ type: 'snapshotFailed', message: `${what}: ${reasonOf(error)}`, rule });
    };
    this.#store = snapshots;
    this.#taker = new SnapshotTaker({
      clock,
      raft,
      store,
      snapshots,
      keyspace,
      origin: options.origin,
      ...snapshotIntervalOf(config),
      trailingBytes: config.snapshotTrailingBytes,
      stateBlockBytes: options.sizes?.stateBlockBytes,
      isSuperseded: () => this.#receiver.isReceiving,
      onTaken: (taken) => record({ type: 'snapshotTaken', ...taken, rule: 'S1' }),
      onFailed: (error) => failed('failedTotal', 'could not take a snapshot', error),
    });
    this.#sender = new SnapshotSender({
      clock,
      nodeId,
      raft,
      snapshots,
      send,
      termSpans: () => keyspace.checksums.termSpans,
      chunkBytes: options.sizes?.chunkBytes ?? CHUNK_BYTES,
      answerMs: ANSWER_MS,
      onFailed: (follower, error) =>
        failed('transfersFailedTotal', `could not send the snapshot to n${follower}`, error),
      onUnusable: (error) => failed('transfersFailedTotal', 'could not send a snapshot', error, 'S3'),
      onSent: (sent) => {
        this.#totals.sentTotal++;
        record({ type: 'snapshotSent', ...sent, rule: 'S7' });
      },
      takeNew: () => this.#taker.take({ isAnew: true }),
    });
    this.#receiver = new SnapshotReceiver({
      nodeId,
      raft,
      store,
      snapshots,
      send,
      restore: (state) => keyspace.restore(state),
      onInstalled: (installed) => {
        this.#taker.logReplaced();
        this.#totals.receivedTotal++;
        record({ type: 'snapshotInstalled', ...installed, rule: 'S8' });
        wake();
      },
      onFailed: (error) =>
        failed('transfersFailedTotal', 'could not install the snapshot from the leader', error),
    });
  }

  get status(): SnapshotStatus {
    const { isReceiving, lastError } = this.#receiver;
    if (lastError === null) return { ...this.#totals, isReceiving };
    // /readyz shows this error without a password, so it omits the path.
    const path = lastError instanceof FileSystemError ? ` ${lastError.path}` : '';
    return { ...this.#totals, isReceiving, receiveError: reasonOf(lastError).replace(path, '') };
  }

  get compaction(): Pick<CompactionStatus, 'coveredBytes' | 'intervalBytes'> {
    return this.#taker.status;
  }

  get onDisk(): readonly DiskSnapshot[] {
    return this.#store.snapshots.map(({ lastIncludedIndex: index, lastIncludedTerm: term, sizeBytes }) => {
      return { index, term, sizeBytes };
    });
  }

  /** Bytes of the snapshot that is being written; null when none is. */
  get writtenBytes(): number | null {
    return this.#taker.writtenBytes;
  }

  /** A snapshot is being read for a follower or written for the leader, and a message will follow. */
  get isTransferBusy(): boolean {
    return this.#sender.isBusy || this.#receiver.isBusy;
  }

  progressOf(follower: NodeId): SnapshotProgress | null {
    return this.#sender.progressOf(follower);
  }

  /** Takes a snapshot of the present state. Resolves to null when it is durable, and to the error when it has failed. */
  take({ compact = false } = {}): Promise<unknown> {
    return compact ? this.#taker.takeAndCompact() : this.#taker.take();
  }

  /** `snapshotsWanted` and `snapshotChunks` of a Ready. */
  carryOut(wanted: readonly NodeId[], chunks: readonly InstallSnapshot[]): void {
    for (const follower of wanted) this.#sender.begin(follower);
    for (const chunk of chunks) this.#receiver.take(chunk);
  }

  answered(message: InstallSnapshotResponse): void {
    this.#sender.answered(message);
  }

  /** Called many times a second. */
  watch(now: number): void {
    this.#taker.watch();
    this.#sender.watch(now);
    this.#receiver.watch();
  }

  async close(): Promise<void> {
    this.#sender.close();
    await Promise.all([this.#receiver.close(), this.#taker.close()]);
  }
}
