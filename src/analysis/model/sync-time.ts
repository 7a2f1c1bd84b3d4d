// The fsync times of a node.
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';

/** A disk whose fsync takes longer than this counts as slow. */
export const SLOW_SYNC_MS = 100;

/** Returns how long the pending fsync has taken, or 0. On a full disk, a write waits for space and not for an fsync. */
export function pendingSyncMs({ alarms, disk }: NodeStatus): number {
  return alarms.includes('noSpace') ? 0 : disk.syncInFlightMs;
}

/** Returns the recent median, or the duration of a pending fsync that is both slow and longer. */
export function typicalSyncMs(status: NodeStatus): number {
  const pendingMs = pendingSyncMs(status);
  return Math.max(status.disk.syncP50Ms, pendingMs > SLOW_SYNC_MS ? pendingMs : 0);
}

export function hasSlowSync(status: NodeStatus): boolean {
  return typicalSyncMs(status) > SLOW_SYNC_MS;
}
