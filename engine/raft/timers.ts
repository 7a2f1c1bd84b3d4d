// Advances the election timer, the heartbeat timer and the timers of the extensions.
import { checkQuorum } from './check-quorum.ts';
import type { Core } from './core.ts';
import { tickElection } from './elections.ts';
import { heartbeatIntervalTicks, sendHeartbeats } from './heartbeats.ts';
import { tickRepair } from './log-repair.ts';
import { dismissDeparted } from './membership.ts';
import { tickPreVoteRetry } from './pre-vote.ts';
import { tickPassedOn } from './proposals.ts';
import { repeatForwardedReads } from './reads.ts';
import { tickRejoin } from './rejoin.ts';
import { tickTransfer } from './transfer.ts';

export function tick(core: Core): void {
  core.tickCount += 1;
  core.backlog.tick();
  repeatForwardedReads(core);
  tickRejoin(core);
  tickRepair(core);
  tickPassedOn(core);
  if (core.role === 'leader') tickLeader(core);
  else tickElection(core);
  tickPreVoteRetry(core);
}

function tickLeader(core: Core): void {
  core.election.elapsedTicks += 1;
  core.heartbeats.elapsedTicks += 1;
  tickTransfer(core);
  if (core.election.elapsedTicks >= core.options.electionTimeoutTicks[0]) {
    core.election.elapsedTicks = 0;
    checkQuorum(core);
    if (core.role !== 'leader') return;
    core.membership.catchUpIndex = core.membership.catchUpIndexNext;
    core.membership.catchUpIndexNext = core.volatile.commitIndex;
  }
  dismissDeparted(core);
  if (core.heartbeats.elapsedTicks < heartbeatIntervalTicks(core)) return;
  // Each round has its own number, so that an answer tells which heartbeat it promises to. [R5]
  if (core.options.leaseClock !== null) core.reads.round += 1;
  sendHeartbeats(core);
}

/** See Raft.fireTimer. */
export function fireTimer(core: Core): void {
  const { heartbeatTicks, electionTimeoutTicks } = core.options;
  if (core.role === 'leader') {
    for (let done = 0; done < heartbeatTicks && core.role === 'leader'; done++) tick(core);
    return;
  }
  core.tickCount = Math.max(core.tickCount, core.lease.promisedUntilTick);
  core.election.elapsedTicks = Math.max(core.campaignAfterTicks, core.silenceTicksMax);
  // A node that cannot campaign needs real ticks to repeat its requests. [E14]
  const ticks = core.mayCampaign ? 1 : electionTimeoutTicks[0];
  for (let done = 0; done < ticks; done++) tick(core);
}
