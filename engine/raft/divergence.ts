// Keeps a node from mixing its history with a different one. Raft assumes that entries with the same index and term are
// equal, which is false after a disk has lost fsynced data or an old directory was restored. [L12]
//
// A leader's probe therefore carries the checksum of its commands up to `prevLogIndex`. A follower appends, acknowledges,
// commits and reads only as far as it has compared its log with that leader's. A snapshot carries the checksums of the
// leader's recent terms instead, so a follower whose history ends before the oldest of them cannot be compared.
//
// Neither side of a mismatch knows which history is right, so the follower only fences itself: it ignores that leader and
// serves no reads until a leader's history matches. The comparison alone keeps histories apart. Elections need no rule for
// safety, and have two that help a majority with one history to win:
//
// - A fenced node campaigns later than other nodes, because it is more likely to be in the minority.
// - It withholds its vote from the leaders that differed, which would otherwise win again and again with their newer
//   logs. That expires, because their logs can change.
import type { Core } from './core.ts';
import { becomeFollower } from './roles.ts';
import type { AppendEntries, Entry, InstallSnapshot, Message, NodeId, TransitionReason } from './types.ts';

/** A fenced node withholds its vote for this many of its longest election timeouts after the last differing leader. */
const WITHHOLDING_TIMEOUTS = 4;

/** Fences this node, whose history differs from that of its leader. */
export function divergeFrom(core: Core, leader: NodeId): void {
  if (core.role !== 'follower' || core.leaderId !== leader) return;
  if (!core.options.extensions.divergenceFence) {
    const message = `the committed entries of this node differ from those of leader n${leader}`;
    core.options.onViolation({ kind: 'divergence', message });
    return;
  }
  core.divergence.leaderId = leader;
  core.divergence.differingTerms.set(leader, core.persistent.currentTerm);
  core.divergence.heardAtTick = core.tickCount;
  // Saves the commit index, so that no later leader replaces committed entries after a restart.
  core.disk.hardStateDirty = true;
  becomeFollower(core, 0, divergedFrom(leader));
}

/** Follower: compares an AppendEntries with the log. Returns false if the message must be dropped. */
export function compareHistory(core: Core, message: AppendEntries): boolean {
  const { from, term, prevLogIndex, prevLogTerm, prevLogChecksum, entries } = message;
  const { log, divergence } = core;
  if (prevLogIndex <= log.commitIndex && contradictsCommitted(core, message)) {
    divergeFrom(core, from);
    return !core.options.extensions.divergenceFence;
  }
  // The consistency check rejects a message that does not continue the log.
  if (!core.comparesHistory || (prevLogIndex > log.commitIndex && log.termAt(prevLogIndex) !== prevLogTerm))
    return true;

  const position = Math.max(prevLogIndex, log.commitIndex);
  const needsChecksum = position > core.comparedIndex;
  if (needsChecksum && (prevLogChecksum === undefined || prevLogIndex < position)) {
    requestProbe(core, position);
    return false;
  }
  if (
    (needsChecksum && checksumDiffers(core, message)) ||
    entries.some((entry) => dataDiffers(core, entry))
  ) {
    divergeFrom(core, from);
    return false;
  }
  divergence.lift();
  divergence.noteMatch(from, term, position);
  return true;
}

/**
 * Follower: compares a snapshot with the committed entries that it would replace, which may be the only copy of
 * acknowledged writes. Returns false if the message must be dropped.
 */
export function compareSnapshot(core: Core, { from, lastIncludedTerm, termSpans }: InstallSnapshot): boolean {
  const { log, divergence, options } = core;
  if (!core.comparesHistory) return true;
  // Within one history, a later entry never has an earlier term.
  const hasLaterCommit = (log.termAt(log.commitIndex) ?? 0) > lastIncludedTerm;
  const comparison = hasLaterCommit ? 'different' : options.compareCommitted?.(log, termSpans);
  if (comparison === 'same') divergence.lift();
  else if (comparison === 'different' || divergence.isFenced) divergeFrom(core, from);
  return !divergence.isFenced;
}

/** Follower: asks the leader for a probe at `index`, which must not be below the commit index. */
export function requestProbe(core: Core, index: number): void {
  core.send({
    type: 'AppendEntriesResponse',
    to: core.leaderId,
    success: false,
    matchIndex: index,
    prevLogIndex: 0,
    conflictIndex: 0,
    conflictTerm: 0,
  });
}

/** Compares the last entry that the message describes and that is committed on this node. */
function contradictsCommitted(
  { log, volatile }: Core,
  { prevLogIndex, prevLogTerm, entries }: AppendEntries,
): boolean {
  const index = Math.min(volatile.commitIndex, prevLogIndex + entries.length);
  const term = entries[index - prevLogIndex - 1]?.term ?? prevLogTerm;
  return (log.termAt(index) ?? term) !== term;
}

/** A state without a checksum matches any other. */
function checksumDiffers(core: Core, { prevLogIndex, prevLogChecksum = null }: AppendEntries): boolean {
  return prevLogChecksum !== null && (core.checksumAt(prevLogIndex) ?? prevLogChecksum) !== prevLogChecksum;
}

/** Returns whether the log has different data under the entry's index and term. */
function dataDiffers({ log }: Core, entry: Entry): boolean {
  const own = entry.index > log.lastIndex ? undefined : log.entryAt(entry.index);
  if (own?.term !== entry.term) return false;
  const ours = own.data;
  const theirs = entry.data;
  if (ours.length !== theirs.length) return true;
  for (let at = 0; at < ours.length; at++) if (ours[at] !== theirs[at]) return true;
  return false;
}

/** Applies the fence to a message. Returns true if the message needs no further processing. */
export function stepDiverged(core: Core, message: Message): boolean {
  const { type, from, term } = message;
  const { divergence, persistent } = core;
  if (type === 'PreVote' || type === 'RequestVote') return withholdsVote(core, from);
  if (type !== 'AppendEntries' && type !== 'Heartbeat' && type !== 'InstallSnapshot') return false;
  if (term !== persistent.currentTerm) return false;
  // An old directory can count majorities among outdated members, so two leaders of one term must compare histories too.
  if (core.role === 'leader' && core.comparesHistory)
    becomeFollower(core, from, { cause: { code: 'leaderDiscovered', leaderId: from, term }, rule: 'L12' });
  if (divergence.differingTerms.get(from) !== term) return false;
  divergence.heardAtTick = core.tickCount;
  // Restarts the election timer, because no election can succeed while that node leads.
  becomeFollower(core, 0, divergedFrom(from));
  return true;
}

function withholdsVote(core: Core, candidate: NodeId): boolean {
  const { differingTerms, heardAtTick } = core.divergence;
  const timeoutTicks = core.options.electionTimeoutTicks[1] + core.fenceDelayTicks;
  if (core.tickCount - heardAtTick > WITHHOLDING_TIMEOUTS * timeoutTicks) differingTerms.clear();
  return differingTerms.has(candidate);
}

function divergedFrom(leaderId: NodeId): TransitionReason {
  return { cause: { code: 'diverged', leaderId }, rule: 'L12' };
}
