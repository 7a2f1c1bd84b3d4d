// Heartbeats tell a follower who leads and how far it may commit. All get one at intervals and with each round of reads,
// a single follower also when its clients wait for a commit.
import type { Core } from './core.ts';
import { noteHeartbeatRound } from './lease.ts';
import type { Progress } from './progress.ts';
import { replicationPolicy } from './replication-policy.ts';
import { askForPosition } from './send-append.ts';

/** A heartbeat is overdue when it is this many ticks late. */
const HEARTBEAT_LATE_TICKS = 2;

/** Leader: returns the heartbeat interval. The idle interval applies only while every follower is caught up and responds. */
export function heartbeatIntervalTicks(core: Core): number {
  const { heartbeatTicks, idleHeartbeatTicks } = core.options;
  if (!core.heartbeats.isIdle || idleHeartbeatTicks <= heartbeatTicks) return heartbeatTicks;
  for (const { matchIndex, heardAtTick } of core.leader.progress.values()) {
    const isSilent = core.tickCount - heardAtTick > idleHeartbeatTicks + heartbeatTicks;
    if (isSilent || matchIndex < core.log.lastIndex) return heartbeatTicks;
  }
  return idleHeartbeatTicks;
}

/**
 * Returns the ticks until a leader's next heartbeat, or until a follower's heartbeat is overdue or its election timer
 * expires. It is at most 0 without a leader.
 */
export function idleTicks(core: Core): number {
  if (core.role === 'leader') return heartbeatIntervalTicks(core) - core.heartbeats.elapsedTicks;
  if (core.leaderId === 0) return 0;
  const overdueTicks =
    Math.max(core.options.heartbeatTicks, core.options.idleHeartbeatTicks) + HEARTBEAT_LATE_TICKS;
  return Math.min(overdueTicks, core.campaignAfterTicks) - core.election.elapsedTicks;
}

/** Sends a heartbeat to every other member, including those being removed. */
export function sendHeartbeats(core: Core): void {
  core.heartbeats.elapsedTicks = 0;
  noteHeartbeatRound(core);
  for (const progress of core.leader.progress.values()) sendHeartbeat(core, progress);
}

export function sendHeartbeat(core: Core, progress: Progress): void {
  // A follower may commit only what the leader knows it to have: behind that, its log may differ. [C5]
  const leaderCommit = Math.min(progress.matchIndex, core.volatile.commitIndex);
  progress.toldCommitIndex = Math.max(progress.toldCommitIndex, leaderCommit);
  if (core.options.extensions.heartbeatMessages) {
    core.send({ type: 'Heartbeat', to: progress.id, leaderCommit, readRound: core.reads.round });
    return;
  }
  // An AppendEntries serves as the heartbeat, and also repeats a lost request.
  progress.probeSent = false;
  const policy = replicationPolicy(core);
  if (core.options.extensions.emptyHeartbeats) {
    askForPosition(core, progress);
    policy.sendEntries(core, progress);
  } else if (!policy.sendAppend(core, progress)) askForPosition(core, progress);
}

/** Leader: immediately sends the commit index to a follower whose clients are waiting for it. */
export function tellProposer(core: Core, progress: Progress): void {
  const known = Math.min(progress.matchIndex, core.volatile.commitIndex);
  if (progress.toldCommitIndex < Math.min(known, progress.proposedIndex)) sendHeartbeat(core, progress);
}
