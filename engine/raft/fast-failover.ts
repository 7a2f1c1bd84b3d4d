// Fast failover: elections react to connections that close and open, without waiting for a timeout. [E9]
import type { Core } from './core.ts';
import { requestVote, startPreVote } from './elections.ts';
import { isVoter, members } from './quorum.ts';
import { becomeFollower } from './roles.ts';
import type { NodeId, TransitionReason } from './types.ts';

/**
 * Shortens the election timer when the connection to the leader closes, which usually means that its process exited.
 * Voters campaign in ID order, spaced so that the first wins before the next starts. [E9]
 */
export function leaderConnectionLost(core: Core): void {
  if (!core.options.extensions.fastFailover) return;
  const voters = members(core.configuration).filter((id) => isVoter(core.configuration, id));
  const survivors = voters.filter((id) => id !== core.leaderId);
  const place = Math.max(0, survivors.indexOf(core.id));
  const lost = core.leaderId;
  const why: TransitionReason = { cause: { code: 'leaderConnectionClosed', leaderId: lost }, rule: 'E9' };
  becomeFollower(core, 0, why);
  // A promise to the leader holds even when the connection is gone. [R6]
  const promisedTicks = Math.max(0, core.lease.promisedUntilTick - core.tickCount);
  core.election.timeoutTicks = promisedTicks + place * core.options.leaderLostStaggerTicks;
  core.fastFailover.lostLeaderId = lost;
  if (core.campaignAfterTicks === 0) {
    startPreVote(core, why);
  }
}

/** Requests the vote of a peer that connected after the campaign started. [E9] */
export function askWhenConnected(core: Core, peer: NodeId): void {
  if (core.role !== 'preCandidate' && core.role !== 'candidate') return;
  if (isVoter(core.configuration, peer) && !core.election.votes.has(peer)) requestVote(core, peer);
}
