// The storage conditions that the simulator and the chaos test count, so that tests can require them.
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';

export const STORAGE_CONDITIONS = [
  'snapshot deferred',
  'sparse segment',
  'full disk: sparse segment',
  'full disk: snapshot',
  'full disk: election',
] as const;
export type StorageCondition = (typeof STORAGE_CONDITIONS)[number];

/** A node may notice a due snapshot only after one or two samples. */
const OVERDUE_SAMPLES = 3;

/**
 * Detects deferred snapshots of one process: its log has grown by `snapshotLogBytes`, but by less than its newest snapshot,
 * and it begins no snapshot. [S10]
 */
export class DeferralDetector {
  readonly #snapshotLogBytes: number;
  #baseline = { snapshotIndex: 0, logBytes: 0 };
  #overdueSamples = 0;
  #failedAfterIndex = -1;

  constructor(snapshotLogBytes: number) {
    this.#snapshotLogBytes = snapshotLogBytes;
  }

  /** Ignores samples until the next snapshot, because the wait after a failure is not a deferral. */
  snapshotFailed(): void {
    this.#failedAfterIndex = this.#baseline.snapshotIndex;
  }

  /** Returns true once for each deferred snapshot. Samples must be at least 50 ms apart. */
  sample({ raft, disk }: NodeStatus): boolean {
    const { index = 0, sizeBytes = 0 } = disk.snapshots[0] ?? {};
    if (index !== this.#baseline.snapshotIndex || disk.snapshotWrittenBytes !== null) {
      this.#baseline = { snapshotIndex: index, logBytes: raft.logBytes };
      this.#overdueSamples = 0;
      return false;
    }
    if (index === this.#failedAfterIndex || raft.lastApplied <= index) return false;
    const grownBytes = raft.logBytes - this.#baseline.logBytes;
    if (grownBytes < this.#snapshotLogBytes || grownBytes >= sizeBytes) return false;
    this.#overdueSamples += 1;
    return this.#overdueSamples === OVERDUE_SAMPLES;
  }
}
