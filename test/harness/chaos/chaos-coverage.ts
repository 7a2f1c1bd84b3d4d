// Counts the storage conditions that a chaos run reaches, from the nodes' reports and their segment files.
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeFaults } from '../../../engine/protocol/control/faults.ts';
import type { NodeEvent, NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { sequenceOfSegmentName } from '../../../engine/storage/log/segment-format.ts';
import type { ClusterItem } from '../../../src/analysis/model/cluster-view.ts';
import {
  DeferralDetector,
  STORAGE_CONDITIONS,
  type StorageCondition,
} from '../simulator/storage-coverage.ts';

export type StorageCoverage = Record<StorageCondition, number>;

/** The observations of one node process. */
interface Observed {
  deferrals: DeferralDetector;
  isFull: boolean;
  /** The term in the previous status, if the disk has been full since then. */
  termWhileFull: number | null;
  /** The sequence numbers of the newest segments that were counted. */
  sparseSequence: number;
  fullSparseSequence: number;
}

/** The unit of `Stats.blocks`. */
const STAT_BLOCK_BYTES = 512;

export class ChaosCoverage {
  readonly counts = Object.fromEntries(STORAGE_CONDITIONS.map((name) => [name, 0])) as StorageCoverage;
  readonly #snapshotLogBytes: number;
  readonly #nodes = new Map<number, Observed>();

  constructor(snapshotLogBytes: number) {
    this.#snapshotLogBytes = snapshotLogBytes;
  }

  add(item: ClusterItem): void {
    if (item.type === 'status') this.#addStatus(item.status);
    else if (item.type === 'event') this.#addEvent(item.event);
    else if (item.type === 'process' && item.process.exit !== null && item.process.state !== 'running')
      this.#nodes.delete(item.process.nodeId);
  }

  #observed(nodeId: number): Observed {
    const observed = this.#nodes.get(nodeId) ?? {
      deferrals: new DeferralDetector(this.#snapshotLogBytes),
      isFull: false,
      termWhileFull: null,
      sparseSequence: 0,
      fullSparseSequence: 0,
    };
    this.#nodes.set(nodeId, observed);
    return observed;
  }

  #addEvent({ nodeId, event }: NodeEvent): void {
    const node = this.#observed(nodeId);
    if (event.type === 'faultsChanged') node.isFull = hasFullDisk(event.faults);
    if (event.type !== 'snapshotFailed') return;
    node.deferrals.snapshotFailed();
    if (node.isFull) this.counts['full disk: snapshot'] += 1;
  }

  #addStatus(status: NodeStatus): void {
    const node = this.#observed(status.nodeId);
    if (node.deferrals.sample(status)) this.counts['snapshot deferred'] += 1;
    const isFull = hasFullDisk(status.faults);
    const { currentTerm } = status.raft;
    if (isFull && currentTerm > (node.termWhileFull ?? currentTerm)) this.counts['full disk: election'] += 1;
    node.termWhileFull = isFull ? currentTerm : null;

    const sequence = newestSparseSequence(status.process.dataDir);
    if (sequence > node.sparseSequence) {
      node.sparseSequence = sequence;
      this.counts['sparse segment'] += 1;
    }
    if (isFull && status.alarms.includes('noSpace') && sequence > node.fullSparseSequence) {
      node.fullSparseSequence = sequence;
      this.counts['full disk: sparse segment'] += 1;
    }
  }
}

function hasFullDisk({ disk }: NodeFaults): boolean {
  return disk.some(({ effect }) => effect.kind === 'error' && effect.code === 'ENOSPC');
}

/** Returns the sequence number of the newer of the last two segments that has unallocated blocks, or 0. */
function newestSparseSequence(dataDir: string): number {
  try {
    const names = readdirSync(dataDir).filter((name) => sequenceOfSegmentName(name) !== null);
    const isSparse = (name: string): boolean => {
      const { blocks, size } = statSync(join(dataDir, name));
      return blocks * STAT_BLOCK_BYTES < size;
    };
    return sequenceOfSegmentName(names.sort().slice(-2).findLast(isSparse) ?? '') ?? 0;
  } catch {
    // The node or a fault has just deleted the file. The next status repeats the check.
    return 0;
  }
}
