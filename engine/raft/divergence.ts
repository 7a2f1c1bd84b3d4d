// Keeps a node from mixing its history with a different one. Raft assumes that entries with the same index and term are
// equal, which is false after a disk has lost fsynced data or an old directory was restored. [L12]
//
// A leader's probe therefore carries the checksum of its commands up to `prevLogIndex`. A follower appends, acknowledges,
// commits and reads only as far as it has compared its log with that leader's, so a leader commits nothing unless a
// majority shares its history.
//
// Neither side of a mismatch knows which history is right, so the follower only fences itself: it ignores that leader,
// serves no reads and does not campaign. It votes for other nodes, and lifts the fence when a leader's history matches.
// If a majority is fenced, no leader can commit, so fenced nodes grant pre-votes to each other. A fenced node also requests
// the pre-vote of a candidate with the same history, because a candidate with a shorter log cannot get its vote.
import type { Core } from './core.ts';
import { becomeFollower } from './roles.ts';
import type { AppendEntries, Entry, Message, NodeId, PreVote, TransitionReason } from './types.ts';

/** Fences this node, whose history differs from that of its leader. */
export function divergeFrom(core: Core, leader: NodeId): void {
  if (core.role !== 'follower' || core.leaderId !== leader) return;
  if (!core.options.extensions.divergenceFence) {
    const message = `the committed entries of this node differ from those of leader n${leader}`;
    core.options.onViolation({ kind: 'divergence', message });
    return;
  }
  core.divergence.leaderId = leader;
  core.divergence.term = core.persistent.currentTerm;
  core.divergence.agreeingPeers.clear();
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
  divergence.leaderId = 0;
  divergence.noteMatch(from, term, position);
  return true;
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

/** Returns the fields with which a PreVote to `peer` describes this node's history. */
export function describeHistory(core: Core, peer: NodeId): Pick<PreVote, 'isFenced' | 'lastLogChecksum'> {
  const { divergence } = core;
  if (divergence.isFenced) return divergence.agreeingPeers.delete(peer) ? {} : { isFenced: true };
  const lastLogChecksum = core.comparesHistory ? core.checksumAt(core.log.lastIndex) : null;
  return lastLogChecksum === null ? {} : { lastLogChecksum };
}

/** Returns whether the candidate's whole log is known to be a prefix of this node's. */
function isPrefix(core: Core, { lastLogIndex, lastLogTerm, lastLogChecksum }: PreVote): boolean {
  return core.log.termAt(lastLogIndex) === lastLogTerm && core.checksumAt(lastLogIndex) === lastLogChecksum;
}

/** Applies the fence to a message. Returns true if the message needs no further processing. */
export function stepDiverged(core: Core, message: Message): boolean {
  const { type, from, term } = message;
  const { divergence } = core;
  if (type === 'PreVote' && message.isFenced && !divergence.isFenced) return true;
  if (type === 'PreVote' && divergence.isFenced && isPrefix(core, message))
    divergence.agreeingPeers.add(from);
  if (from !== divergence.leaderId) return false;
  if (type === 'PreVote' || type === 'RequestVote') return true;
  if (type !== 'AppendEntries' && type !== 'Heartbeat' && type !== 'InstallSnapshot') return false;
  if (term !== divergence.term || term < core.persistent.currentTerm) return false;
  // Restarts the election timer, because no election can succeed while that node leads.
  becomeFollower(core, 0, divergedFrom(from));
  return true;
}

function divergedFrom(leaderId: NodeId): TransitionReason {
  return { cause: { code: 'diverged', leaderId }, rule: 'L12' };
}
