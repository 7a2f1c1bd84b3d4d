// Opens the log and the snapshots in a node's folder, on a file system into which faults can be injected.

import type { Keyspace } from '../../kv/keyspace.ts';
import type { DiskFault } from '../../protocol/control/faults.ts';
import type { LoadTimes } from '../../protocol/control/recovery-report.ts';
import type { NodeId } from '../../raft/types.ts';
import { createFaultyFileSystem, type FaultyFileSystem } from '../../storage/files/faulty-file-system.ts';
import { forgetLoss } from '../../storage/log/memory-mark.ts';
import { createMarkerWriter } from '../../storage/number-marker.ts';
import { openStorage } from '../../storage/open-storage.ts';
import type { SnapshotStore } from '../../storage/snapshots/snapshot-store.ts';
import type { LogStore, LogStoreError, Recovered } from '../../storage/types.ts';
import { readKeyspace } from '../driver/snapshot-receiver.ts';
import { refuseForeignSnapshot } from './cluster-origin.ts';
import type { LostFile, NodePlatform } from './node-platform.ts';
import { SkippedSyncs } from './skipped-syncs.ts';

export interface NodeDisk extends Pick<FaultyFileSystem, 'injectedDamage' | 'injectedPlaces'> {
  store: LogStore;
  snapshots: SnapshotStore;
  recovered: Recovered;
  loadTimes: LoadTimes;
  /** Returns whether the entry was reported as durable without an fsync that wrote it. */
  isSyncSkipped(index: number): boolean;
  /** To be called when a node that had lost its data has caught up. */
  forgetLoss(): void;
  /** Stores the leader against which the node is fenced; 0 for none. Rejects with a FileSystemError. [L12] */
  saveFence(leaderId: NodeId): Promise<void>;
  /** Replaces all disk faults. */
  setFaults(faults: readonly DiskFault[]): void;
  /** Removes or damages what was not synced, and tells what it did. The process must end right after. */
  powerCut(seed: number | null): Promise<string>;
  close(): Promise<void>;
}

export interface NodeDiskOptions {
  folder: string;
  /** See NodeConfig.wasMember. */
  wasMember: boolean;
  segmentBytes: number;
  /** See FileLogOptions. */
  syncsEachEntry?: boolean | undefined;
  /** The injected faults with which the node starts. */
  faults?: readonly DiskFault[] | undefined;
  /** Is filled from the newest snapshot that is not damaged. */
  keyspace: Keyspace;
  /** The log has failed and cannot be used any more. Nothing after the failure was acknowledged. */
  onFatal: (error: LogStoreError) => void;
  /** An open log file was deleted or replaced, so later writes would not survive a restart. [W16] */
  onFileLost: (file: LostFile) => void;
  /** Called also when a fault ends by itself. */
  onFaultsChanged: (faults: readonly DiskFault[]) => void;
}

export async function openNodeDisk(platform: NodePlatform, options: NodeDiskOptions): Promise<NodeDisk> {
  const { folder, wasMember, segmentBytes, keyspace, onFatal, onFaultsChanged, faults = [] } = options;
  const { clock, markers } = platform;
  const directory = platform.openDirectory();
  const fs = createFaultyFileSystem(directory.fs, { clock, onFaultsChanged });
  // A delay begins after recovery, because a starting node cannot receive the request that removes it.
  fs.setFaults(faults.filter(({ effect }) => effect.kind !== 'delay'));
  const skipped = new SkippedSyncs(fs);
  const startedAt = clock.now();
  let snapshotMs = 0;
  const { log, snapshots, recovered } = await openStorage({
    fs,
    folder,
    wasMember,
    segmentBytes,
    syncsEachEntry: options.syncsEachEntry,
    clock,
    onFatal,
    onSynced: (first, last) => skipped.record(first, last),
    load: async ({ name }, reader) => {
      const state = await readKeyspace(reader);
      // Before the log is opened, which would give way to the snapshot.
      refuseForeignSnapshot(markers, directory.pathOf(name), state.origin);
      keyspace.restore(state);
      snapshotMs = clock.now() - startedAt;
    },
    reset: () => keyspace.reset(),
  });
  fs.setFaults(faults);
  const loadTimes = { snapshotMs, logMs: clock.now() - startedAt - snapshotMs };
  const stopWatch = directory.watchOpenFiles(options.onFileLost);
  const writeFence = createMarkerWriter(fs, folder, 'diverged-from');
  let fenceSaved: Promise<unknown> = Promise.resolve();
  return {
    store: log,
    snapshots,
    recovered,
    loadTimes,
    forgetLoss: () => void forgetLoss(fs, folder),
    saveFence: (leaderId) => {
      const saved = writeFence(leaderId);
      fenceSaved = Promise.allSettled([saved]);
      return saved;
    },
    setFaults: (faults) => fs.setFaults(faults),
    injectedDamage: () => fs.injectedDamage(),
    injectedPlaces: () => {
      const places = fs.injectedPlaces();
      return places.unsynced ? { ...places, unwritten: skipped.unwritten(log.status().syncedIndex) } : places;
    },
    isSyncSkipped: (index) => skipped.includes(index),
    powerCut: async (seed) => {
      // The power cut can delete an open segment, which must not end the process before the older files are restored.
      stopWatch();
      return JSON.stringify(await fs.powerCut(seed));
    },
    close: async () => {
      stopWatch();
      await Promise.all([fenceSaved, log.close()]);
    },
  };
}
