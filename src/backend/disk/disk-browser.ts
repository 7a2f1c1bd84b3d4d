// Serves the Disk tab from the nodes' files. It reads only on request, takes no lock and runs no timer.

import type {
  DiskAnchor,
  DiskPage,
  DiskPlace,
  RecordDetail,
} from '../../../engine/protocol/control/disk-page.ts';
import { PROFILES, supports } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { type ProcessView, WIPED } from '../../../engine/protocol/control/process-view.ts';
import type { RecoveryReport } from '../../../engine/protocol/control/recovery-report.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Action } from '../../analysis/model/action.ts';
import type { ClusterHost, DirectoryReader } from '../../cluster/local/cluster-host.ts';
import { settingsOf } from '../../cluster/local/node-settings.ts';
import type { DiskView } from '../../shared/disk-view.ts';
import { deriveDurablePosition } from './durable-position.ts';
import { LastRead } from './last-read.ts';

/** The reader and the prediction of one directory. Both are valid until its files change other than by an append. */
interface OpenDirectory {
  reader: DirectoryReader;
  /** Null while the node is alive. */
  version: string | null;
  invalidation: AbortController;
  lastPage: LastRead<DiskPage>;
  lastRecord: LastRead<RecordDetail | null>;
  prediction?: Promise<string>;
}

export class DiskBrowser {
  readonly #host: ClusterHost;
  readonly #processes: () => readonly ProcessView[];
  readonly #directories = new Map<NodeId, OpenDirectory>();
  readonly #statuses = new Map<NodeId, NodeStatus>();
  readonly #lyingDisks = new Set<NodeId>();
  #isClosed = false;

  constructor(host: ClusterHost, processes: () => readonly ProcessView[]) {
    this.#host = host;
    this.#processes = processes;
  }

  async readPage(nodeId: NodeId, anchor: DiskAnchor, limit: number): Promise<DiskView> {
    const page = await this.#read(nodeId, async ({ reader, lastPage }, isLive) =>
      lastPage.get(await this.#cacheKey(nodeId, reader, { anchor, limit, isLive }), () =>
        reader.log.page({ anchor, limit, isLive, bitFlip: this.#bitFlipOf(nodeId) }),
      ),
    );
    const process = this.#processOf(nodeId);
    const durable = deriveDurablePosition(page, {
      status: this.#statuses.get(nodeId) ?? null,
      exit: isDown(process) ? process.exit : null,
      mayLie: this.#lyingDisks.has(nodeId),
    });
    return { page, durable };
  }

  readRecord(nodeId: NodeId, place: DiskPlace): Promise<RecordDetail | null> {
    return this.#read(nodeId, async ({ reader, lastRecord }, isLive) =>
      lastRecord.get(await this.#cacheKey(nodeId, reader, { place, isLive }), () =>
        reader.log.record(place, isLive, this.#bitFlipOf(nodeId)),
      ),
    );
  }

  /** Runs as a node task, because recovery reads the entire log. Resolves to null unless the node is down. */
  predictRecovery(nodeId: NodeId): Promise<RecoveryReport | null> {
    return this.#read(nodeId, async (directory, isLive) => {
      if (isLive) return null;
      const { dataDir: folder, clusterId, wasMember } = settingsOf(this.#host.folder, nodeId);
      const task = ['--predict-recovery', JSON.stringify({ folder, clusterId, nodeId, wasMember })];
      // A failure is cached too, so that polling does not start one process after another.
      directory.prediction ??= this.#host.launcher.runTask(task, directory.invalidation.signal);
      return JSON.parse(await directory.prediction) as RecoveryReport;
    });
  }

  observeStatus(status: NodeStatus): void {
    this.#statuses.set(status.nodeId, status);
  }

  observeProcess(process: ProcessView): void {
    const isWiped = isDown(process) && process.exit?.reason === WIPED;
    if (process.state === 'starting' || isWiped) this.remove(process.nodeId);
    else this.#invalidate(process.nodeId);
  }

  observeAction(action: Action): void {
    const isLie = action.kind === 'disk' && action.fault.effect.kind === 'lyingSync';
    for (const nodeId of action.nodeIds) {
      if (isLie && action.outcome === 'running') this.#lyingDisks.add(nodeId);
      if (action.kind === 'corrupt' && action.outcome !== 'running') this.#invalidate(nodeId);
    }
  }

  remove(nodeId: NodeId): void {
    this.#invalidate(nodeId);
    this.#statuses.delete(nodeId);
    this.#lyingDisks.delete(nodeId);
  }

  reset(): void {
    for (const nodeId of [...this.#directories.keys(), ...this.#statuses.keys()]) this.remove(nodeId);
  }

  close(): void {
    this.#isClosed = true;
    this.reset();
  }

  /** Repeats the read if the node starts, exits or is damaged meanwhile. */
  async #read<Result>(
    nodeId: NodeId,
    read: (directory: OpenDirectory, isLive: boolean) => Promise<Result>,
  ): Promise<Result> {
    for (;;) {
      const isLive = !isDown(this.#processOf(nodeId));
      const directory = this.#open(nodeId);
      const { signal } = directory.invalidation;
      try {
        if (!isLive) await this.#checkVersion(nodeId, directory);
        if (signal.aborted) continue;
        const result = await read(directory, isLive);
        if (!signal.aborted) return result;
      } catch (error) {
        if (signal.aborted) continue;
        throw new Error(`Could not read the files of n${nodeId}: ${(error as Error).message}`, {
          cause: error,
        });
      }
    }
  }

  /** Includes the node's progress, because some systems update the times of an open file late. */
  async #cacheKey(nodeId: NodeId, reader: DirectoryReader, request: object): Promise<string | null> {
    const version = await reader.readVersion?.();
    if (version === undefined) return null;
    const { raft, disk } = this.#statuses.get(nodeId) ?? {};
    const progress = [raft?.lastIndex, raft?.lastLogTerm, raft?.commitIndex, disk?.syncedIndex];
    return JSON.stringify([request, version, progress, this.#bitFlipOf(nodeId)]);
  }

  /** Detects changes by other programs, such as `wal repair`. */
  async #checkVersion(nodeId: NodeId, directory: OpenDirectory): Promise<void> {
    const version = (await directory.reader.readVersion?.()) ?? null;
    directory.version ??= version;
    if (directory.version !== version && !directory.invalidation.signal.aborted) this.#invalidate(nodeId);
  }

  #open(nodeId: NodeId): OpenDirectory {
    const directory = this.#directories.get(nodeId) ?? {
      reader: this.#host.openReader(this.#host.folder.nodeDir(nodeId)),
      version: null,
      invalidation: new AbortController(),
      lastPage: new LastRead<DiskPage>(),
      lastRecord: new LastRead<RecordDetail | null>(),
    };
    this.#directories.set(nodeId, directory);
    return directory;
  }

  #invalidate(nodeId: NodeId): void {
    this.#directories.get(nodeId)?.invalidation.abort();
    this.#directories.delete(nodeId);
  }

  #bitFlipOf(nodeId: NodeId): DiskPlace | undefined {
    return this.#statuses.get(nodeId)?.injectedPlaces?.bitFlip;
  }

  #processOf(nodeId: NodeId): ProcessView {
    const { engine } = this.#host.folder;
    if (this.#isClosed) throw new Error('Quorumlab is closing.');
    if (!supports(PROFILES[engine], 'entries'))
      throw new Error(`The log format of ${PROFILES[engine].label} is not supported. Use Quorumlab nodes.`);
    const process = this.#processes().find((each) => each.nodeId === nodeId);
    if (process === undefined)
      throw new Error(
        `n${nodeId} is not managed by this app. Use "quorumlab wal dump" on its data directory.`,
      );
    return process;
  }
}

function isDown({ state }: ProcessView): boolean {
  return state === 'stopped' || state === 'crashed';
}
