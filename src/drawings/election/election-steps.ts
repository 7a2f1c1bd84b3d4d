// Reduces an election to its recorded steps and their times.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { TimedItem } from '../../analysis/model/recording-line.ts';
import type { Campaign, LeaderEnd, Win } from '../../analysis/timeline/election-facts.ts';
import { CLOCK_MS } from '../../analysis/timeline/entry-timings.ts';
import type { Episode } from '../../analysis/timeline/episodes.ts';
import type { Election, ElectionStep } from './election.ts';

/** `first` is the first campaign of the winner, or of the best candidate so far. */
export function stepsOf(
  episode: Episode,
  end: LeaderEnd | null,
  first: Campaign | undefined,
  win: Win | null,
  occasion: Election['occasion'],
): ElectionStep[] {
  const deposal = deposalOf(episode, end);
  const loss = deposal ?? lossOf(episode, end);
  const steps: (ElectionStep | null)[] = [
    loss && occasion === 'timing' ? { ...loss, kind: 'stopped' } : loss,
    triggerOf(first),
    win && { kind: 'elected', nodeId: win.leaderId, at: win.at, votes: win.votes.length },
  ];
  const known = steps.filter((step) => step !== null);
  // The winner's own request can depose the leader.
  return deposal ? known.sort((a, b) => a.at - b.at) : known;
}

/** Returns the step in which a working leader received a higher term, with its sender, if that caused the election. */
export function deposalOf(
  { before, cause, to }: Episode,
  end: LeaderEnd | null,
): (ElectionStep & { from: NodeId }) | null {
  if (before === null || end?.how !== 'deposed' || end.cause?.code !== 'laterTerm') return null;
  const { at } = end;
  const wasImpaired = cause !== null && (cause.to === null || cause.to > at);
  if (wasImpaired || at > (to ?? at)) return null;
  return { kind: end.how, nodeId: before.leaderId, at, from: end.cause.from };
}

/** Returns what happened to the old leader, or null if it is unknown. */
function lossOf({ before, cause, causedAt }: Episode, end: LeaderEnd | null): ElectionStep | null {
  if (before === null) return null;
  const nodeId = before.leaderId;
  switch (end?.how) {
    case 'died':
      return { kind: end.how, exitCause: end.exitCause, nodeId, at: end.at };
    case 'paused':
      return { kind: end.isUnresponsive ? 'unresponsive' : end.how, nodeId, at: end.at };
    case 'stopped':
    case 'handedOver':
      return { kind: end.how, nodeId, at: end.at };
    default:
      if (cause?.kind === 'fault') return { kind: 'fault', nodeId, at: causedAt ?? cause.from };
      return end?.how === 'lostQuorum' ? { kind: end.how, nodeId, at: end.toldAt } : null;
  }
}

/** Returns the cause of a campaign, or null if it is unknown. */
function triggerOf(first: Campaign | undefined): ElectionStep | null {
  if (first?.cause === undefined) return null;
  const { at, candidate: nodeId, cause } = first;
  if (cause.code === 'leaderConnectionClosed') return { kind: 'connectionClosed', nodeId, at };
  if (cause.code === 'clusterStarted') return { kind: cause.code, nodeId, at };
  const isTimeout = ['electionTimeout', 'preVoteRoundTimeout', 'voteRoundTimeout'].includes(cause.code);
  return isTimeout ? { kind: 'timedOut', nodeId, at } : null;
}

/** Returns the time at which the new leader committed the first entry of its term, or null if none is recorded by `now`. */
export function firstCommitAt(items: readonly TimedItem[], win: Win, now: number): number | null {
  const { leaderId, firstIndex } = win;
  if (firstIndex === undefined) return null;
  const batches = items.flatMap(({ item }) =>
    item.type === 'event' && item.event.nodeId === leaderId && item.event.event.type === 'messages'
      ? (item.event.event.entries?.committed ?? [])
      : [],
  );
  const batch = batches.find(
    ([first, last, at]) => first <= firstIndex && firstIndex <= last && at >= win.at - CLOCK_MS && at <= now,
  );
  return batch?.[2] ?? null;
}
