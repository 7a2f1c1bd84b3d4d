// Derives the progress of one log entry from the reports of a node.

import type { EntryLife, EntryMoment, EntryView } from '../../../engine/protocol/control/entry-view.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import { termAt } from '../../analysis/incident/commit-mark.ts';
import type { AcceptedAttempt } from '../../analysis/model/typed-write.ts';

/** Returns whether the status is that of a later leader whose log ends before a committed entry. */
export function isLostIn({ nodeId, raft }: NodeStatus, attempt: AcceptedAttempt): boolean {
  const { index, term, fate, lives, missingOn = [] } = attempt;
  if (fate !== 'committed' || raft.role !== 'leader' || raft.lastIndex >= index) return false;
  if (raft.currentTerm > term || missingOn.includes(nodeId)) return true;
  // A leader without a higher term is either stale or, after a lying fsync, uses a lost term again.
  return lives.length > 0 && lives.every((holder) => missingOn.includes(holder.nodeId));
}

/** Returns a text that changes whenever the node has a new time for the entry at `index`. */
export function progressKey(status: NodeStatus, index: number): string {
  const { raft, disk } = status;
  const followers = raft.progress.flatMap(({ nextIndex, matchIndex }) => [nextIndex - 1, matchIndex]);
  const reached = [raft.lastIndex, disk.syncedIndex, raft.commitIndex, raft.lastApplied, ...followers];
  return [
    status.process.pid,
    raft.role,
    termAt(status, index),
    ...reached.map((last) => last >= index),
  ].join();
}

/** Identifies an entry by its command. It is not recorded, because a checksum can reveal a short value. */
export function contentsOf({ kind, checksum, sizeBytes }: EntryView): string {
  return `${kind} ${checksum ?? sizeBytes}`;
}

/** Returns false if the entry cannot be a write of `key`. Long and binary keys are not reported in full. */
export function mayWrite({ kind, fields }: EntryView, key: string | Uint8Array | undefined): boolean {
  const isComparable =
    typeof key === 'string' && /^[ -~]{1,100}$/.test(key) && typeof fields.key === 'string';
  return kind === 'command' && (!isComparable || fields.key === key);
}

/** Adds reported times. Known times remain, because a restart loses them and a new clock offset would move them. */
export function mergeLife(known: EntryLife | undefined, reported: EntryLife): EntryLife {
  const merge = (before: EntryMoment | undefined, now: EntryMoment | undefined): EntryMoment | undefined =>
    before === undefined ? now : before;
  const followers = new Map(known?.followers.map((follower) => [follower.id, follower]));
  for (const { id, sent, acknowledged } of reported.followers) {
    // A later leader lists every follower without times, whether or not it has the entry.
    if (typeof sent !== 'number' && typeof acknowledged !== 'number') continue;
    const before = followers.get(id);
    followers.set(id, {
      id,
      sent: merge(before?.sent, sent),
      acknowledged: merge(before?.acknowledged, acknowledged),
    });
  }
  return {
    received: merge(known?.received, reported.received),
    synced: merge(known?.synced, reported.synced),
    isSyncSkipped: known?.isSyncSkipped ?? reported.isSyncSkipped,
    committed: merge(known?.committed, reported.committed),
    applied: merge(known?.applied, reported.applied),
    followers: [...followers.values()],
  };
}
