// What a node does whose committed history is not its leader's. Raft rules that out, unless disks lose what they have synced or
// people put back old files. Neither of the two can tell who is right, so the node only withholds itself: it follows that leader no
// further, answers it nothing and does not vote for it. A leader that keeps a majority goes on without the node. One that does not
// steps down [E8], and those who agree elect another. [L12]
import type { Core } from './core.ts';
import { adoptTerm, becomeFollower } from './roles.ts';
import type { AppendEntries, Message, NodeId, TransitionReason } from './types.ts';

/** Fences this node: it serves no writes or linearizable reads until a different leader is elected. */
export function divergeFrom(core: Core, leader: NodeId): void {
  if (core.role !== 'follower' || core.leaderId !== leader) return;
  if (!core.options.extensions.divergenceFence) {
    const message = `the committed entries of this node differ from those of leader n${leader}`;
    core.options.onViolation({ kind: 'divergence', message });
    return;
  }
  core.divergence.leaderId = leader;
  becomeFollower(core, 0, divergedFrom(leader));
}

/** Follower: compares an AppendEntries with the committed entries. Returns true if the message must be dropped. */
export function fenceIfDiverged(core: Core, message: AppendEntries): boolean {
  if (message.prevLogIndex > core.volatile.commitIndex || !contradictsCommitted(core, message)) return false;
  divergeFrom(core, message.from);
  return core.options.extensions.divergenceFence;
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

/** Handles a message on a fenced node. Returns true if the message needs no further processing. */
export function stepDiverged(core: Core, message: Message): boolean {
  const { type, from, term } = message;
  if (from !== core.divergence.leaderId) return false;
  if (type === 'PreVote' || type === 'RequestVote') return true;
  if (type !== 'AppendEntries' && type !== 'Heartbeat' && type !== 'InstallSnapshot') return false;
  if (term < core.persistent.currentTerm) return false;
  // While it leads, an election would come to nothing.
  if (term > core.persistent.currentTerm) adoptTerm(core, message, 0, divergedFrom(from));
  else becomeFollower(core, 0, divergedFrom(from));
  return true;
}

function divergedFrom(leaderId: NodeId): TransitionReason {
  return { cause: { code: 'diverged', leaderId }, rule: 'L12' };
}
