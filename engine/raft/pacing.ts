// Batches replication to the followers that the quorum does not need. The driver divides time into intervals of a few
// milliseconds, and such a follower receives the entries of an interval in one message. This only delays messages, so
// safety does not depend on it. [L13]
import type { Core } from './core.ts';
import { resumeFollower } from './replication.ts';
import type { NodeId } from './types.ts';

/**
 * Leader: sends all deferred entries, and chooses the followers to defer in the next interval. A member keeps up if it
 * has the log up to `previousIndex`, the last index when the previous interval started, on disk.
 */
export function startPacingInterval(core: Core, previousIndex: number): void {
  stopPacing(core);
  if (!core.options.extensions.pipelining) return;
  const { log, configuration } = core;
  if (core.role !== 'leader' || log.stableIndex < previousIndex) return;
  if (core.isJoint || core.configurations.latestIndex > core.volatile.commitIndex) return;
  let needed = Math.floor(configuration.voters.length / 2);
  // The quorum has the lowest IDs: they campaign first after a failure, so they should have the longest logs. [E9]
  for (const id of configuration.voters) {
    const progress = core.leader.progress.get(id);
    if (progress?.state !== 'replicate' || progress.matchIndex < previousIndex) continue;
    if (needed > 0) needed--;
    else progress.isDeferred = progress.nextIndex > log.lastIndex;
  }
}

/** Leader: sends all deferred entries, and defers no follower until the next interval. */
export function stopPacing(core: Core): void {
  for (const progress of core.leader.progress.values()) resumeFollower(core, progress);
}

/** Leader: sends the deferred entries of a follower that has a read, which it serves only with every committed entry. */
export function resumeReader(core: Core, follower: NodeId): void {
  const progress = core.leader.progress.get(follower);
  if (progress !== undefined) resumeFollower(core, progress);
}
