// Check quorum: an isolated leader steps down (thesis §6.2), so a node with a live leader can ignore candidates (§4.2.3).
import type { Core } from './core.ts';
import { voteResult } from './quorum.ts';
import { becomeFollower } from './roles.ts';

/** Returns whether this node is the leader or has heard from one recently, in which case it ignores elections. [E7] */
export function hasLiveLeader(core: Core): boolean {
  if (core.leaderId === 0) return false;
  return core.role === 'leader' || core.election.elapsedTicks < core.silenceTicksMax;
}

/** A leader that has not heard from a majority for an election timeout steps down. [E8] */
export function checkQuorum(core: Core): void {
  if (!core.options.extensions.checkQuorum) return;
  if (voteResult(core.configuration, (id) => core.isActive(id)) === 'won') return;
  const active = [core.id, ...core.leader.progress.keys()].filter((id) => core.isActive(id));
  core.emit({ type: 'quorumLost', term: core.persistent.currentTerm, active, rule: 'E8' });
  becomeFollower(core, 0, { cause: { code: 'quorumLost' }, rule: 'E8' });
}
