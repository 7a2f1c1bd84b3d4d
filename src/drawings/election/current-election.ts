// Derives the current election from the events so far.
import { exitedForTiming } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView, FeedItem, NodeView } from '../../analysis/model/cluster-view.ts';
import { electionsOf } from '../../analysis/model/fault-result.ts';
import { latestClaimant } from '../../analysis/model/leader.ts';
import { votingSides } from '../../analysis/model/membership.ts';
import { isResponsive, isSuspended } from '../../analysis/model/process-state.ts';
import { type Obstacle, quorumState } from '../../analysis/model/quorum.ts';
import {
  type Campaign,
  type ElectionFacts,
  electionFacts,
  winsIn,
} from '../../analysis/timeline/election-facts.ts';
import type { Leadership } from '../../analysis/timeline/episode-draft.ts';
import { type Episode, latestWon } from '../../analysis/timeline/episodes.ts';
import type { Election, ElectionState } from './election.ts';
import {
  contestedCampaigns,
  leadingCampaigns,
  roundsOf,
  supportersOf,
  winningCampaigns,
} from './election-rounds.ts';
import { stepsOf } from './election-steps.ts';

/** The messages of more campaigns are not legible in one drawing. */
const CAMPAIGNS_MAX = 20;
/** The first commit is searched for at most this long after the win, unless a client measured the failover. */
const COMMIT_MS_MAX = 60_000;

/** The part of a view on which an election depends. It changes much less often than the view. */
export interface ElectionContext extends Pick<Election, 'majority' | 'polledIds'> {
  leader: Leadership | null;
  /** Whether no leader reaches a majority, or a candidate does. */
  isContested: boolean;
  obstacle: Obstacle | null;
  downIds: readonly NodeId[];
  incident: { startedAt: number; hasElection: boolean } | null;
}

export function electionContext(view: Pick<ClusterView, 'nodes' | 'faultResult'>): ElectionContext {
  const { nodes, faultResult } = view;
  const { obstacle, withoutMajority } = quorumState(view);
  const idsOf = (test: (node: NodeView) => unknown) =>
    nodes.filter(test).map(({ process }) => process.nodeId);
  const leader = latestClaimant(view)?.status;
  const candidates = idsOf(
    ({ process, status }) => process.state === 'running' && status?.raft.role === 'candidate',
  );
  const hasElection = faultResult !== undefined && electionsOf(faultResult).length > 0;
  return {
    leader: leader ? { leaderId: leader.nodeId, term: leader.raft.currentTerm } : null,
    isContested:
      !leader ||
      withoutMajority.includes(leader.nodeId) ||
      candidates.some((id) => !withoutMajority.includes(id)),
    // A node that is starting may complete the majority.
    obstacle: nodes.some(({ process }) => process.state === 'starting') ? null : obstacle,
    majority: votingSides(view).at(-1)?.needed ?? 1,
    downIds: idsOf(({ process }) => process.state !== 'running' && process.state !== 'starting'),
    polledIds: idsOf(({ process }) => process.isElsewhere),
    incident: faultResult ? { startedAt: faultResult.startedAt, hasElection } : null,
  };
}

/** Returns the undecided election, or else the latest that was won, or null if the episodes contain neither. */
export function currentElection(episodes: readonly Episode[], context: ElectionContext): Election | null {
  const won = latestWon(episodes);
  const episode = undecidedEpisode(episodes, context, won?.after ?? null) ?? won;
  return episode === undefined ? null : electionOf(episode, episodes, context);
}

function undecidedEpisode(
  episodes: readonly Episode[],
  { leader, isContested, obstacle, downIds }: ElectionContext,
  winner: Leadership | null,
): Episode | undefined {
  const open = episodes.filter(({ to }) => to === null);
  const election = open.findLast(
    ({ kind, isLost, before }) =>
      kind === 'election' && (isContested || (isLost && (leader?.term ?? 0) <= (before?.term ?? 0))),
  );
  if (election || !isContested) return election;
  if (winner !== null && downIds.includes(winner.leaderId) && (leader?.term ?? 0) <= winner.term) {
    // Until a follower notices, the leader's outage is the only episode.
    const outage = open.findLast(({ kind, nodes }) => kind === 'outage' && nodes.includes(winner.leaderId));
    if (outage) return { ...outage, before: winner, cause: outage };
  }
  if (leader === null || leader.term < (winner?.term ?? 0) || obstacle?.kind === 'down') return undefined;
  // Until a partitioned leader steps down or is replaced, the campaigns belong to the episode of the fault.
  const fault = open.findLast(({ faults }) => faults.some(({ links }) => links.length > 0));
  return fault && { ...fault, before: leader, cause: fault };
}

function electionOf(episode: Episode, episodes: readonly Episode[], context: ElectionContext): Election {
  const { before, after, from, to } = episode;
  const facts = electionFacts(episode);
  // A node reports its new role before the votes that it won.
  const win =
    after &&
    (winsIn(episode)[0] ?? { at: to ?? from, leaderId: after.leaderId, firstIndex: undefined, votes: [] });
  const majority = win && win.votes.length > 1 ? win.votes.length : context.majority;
  const all = contestedCampaigns(episode, facts);
  const campaigns = all.slice(-CAMPAIGNS_MAX);
  const isTruncated = all.length > CAMPAIGNS_MAX;
  const path = after
    ? winningCampaigns(all, { candidate: after.leaderId, term: after.term }, majority)
    : leadingCampaigns(
        campaigns.filter(({ candidate }) => !context.downIds.includes(candidate)),
        majority,
      );
  const occasion = occasionOf(episode, episodes);
  const first = all.find(({ candidate }) => candidate === path[0]?.candidate);
  const steps = stepsOf(episode, facts.end, first, win, occasion);
  const isDeposed = steps.some(({ kind }) => kind === 'deposed');
  const starts = [...steps, ...(isDeposed ? all : facts.campaigns).slice(0, 1)].map(({ at }) => at);
  const originAt = starts.length > 0 ? Math.min(...starts) : from;
  const endedAt = win && Math.max(win.at, facts.failover?.firstAcknowledgedAt ?? 0);
  // No event marks the first commit. It takes about as long as the votes did, at any pace and in step mode.
  const commitMs = win ? Math.min(COMMIT_MS_MAX, 3 * (win.at - (path[0] ?? win).at)) : 0;
  const drawnTo = win && Math.max(endedAt ?? 0, win.at + commitMs);
  const drawn = (win ? [...campaigns, ...path, win] : path).map(({ at }) => at);
  if (facts.end?.how === 'handedOver' && !isTruncated) drawn.push(originAt);
  return {
    episode,
    state: win ? { kind: 'won', ...win } : undecidedState(path, facts, occasion, context),
    term: after?.term ?? (path[0] ?? all.at(-1))?.term ?? (before?.term ?? 0) + 1,
    majority,
    polledIds: context.polledIds,
    occasion,
    isEarlier: win !== null && hasLaterFault(episode, win.at, episodes, context),
    originAt,
    endedAt,
    steps,
    rounds: roundsOf(episode, all, path, majority, win?.at ?? null),
    campaigns,
    isTruncated,
    path,
    range: drawn.length > 0 ? { from: Math.min(...drawn), to: drawnTo } : { from: originAt, to: originAt },
  };
}

function undecidedState(
  path: readonly Campaign[],
  { campaigns, candidates }: ElectionFacts,
  occasion: Election['occasion'],
  { obstacle, downIds }: ElectionContext,
): ElectionState {
  const best = path.findLast(({ candidate }) => candidate === path[0]?.candidate);
  // A planned start ends by itself, and a disk that rejects entries may still store a vote.
  const mayPass =
    (occasion !== null || obstacle?.kind === 'disks') && !campaigns.some(({ isRepeated }) => isRepeated);
  const hasCandidate = candidates.some((id) => !downIds.includes(id));
  if (obstacle === null || mayPass) return { kind: hasCandidate ? 'campaigning' : 'waiting' };
  const votes = best ? supportersOf([best]).filter((id) => !downIds.includes(id)).length : 0;
  return { kind: 'blocked', obstacle, votes };
}

function occasionOf(
  { before, after, cause, from, to }: Episode,
  episodes: readonly Episode[],
): Election['occasion'] {
  const exits = cause?.items.filter((item) => item.source === 'process' && item.process.exit !== null) ?? [];
  if (exits.length > 0 && !exits.some(isFailure)) return 'timing';
  if (before !== null) return null;
  const starts = episodes.filter(
    (each) => each.kind === 'outage' && each.from <= (to ?? each.from) && (each.to ?? from) >= from,
  );
  const hasFailure = starts.some(({ items }) =>
    items.some((item) => isFailure(item) && item.at <= (to ?? item.at)),
  );
  return (starts.length > 0 || after?.term === 1) && !hasFailure ? 'launch' : null;
}

function isFailure(item: FeedItem): boolean {
  if (item.source !== 'process') return false;
  const { state, exit } = item.process;
  if (state === 'starting' || isResponsive(item)) return false;
  // A new node is reported as stopped before its first start.
  return isSuspended(item) || !(exitedForTiming(item.process) || (state === 'stopped' && exit === null));
}

function isTimingExit(item: FeedItem): boolean {
  return item.source === 'process' && item.process.state === 'crashed' && exitedForTiming(item.process);
}

function hasLaterFault(
  { before, cause }: Episode,
  wonAt: number,
  episodes: readonly Episode[],
  { incident }: ElectionContext,
): boolean {
  if (incident && incident.startedAt > wonAt && !incident.hasElection) return true;
  // A leader that shuts down can exit after the election that its transfer has started.
  const stop = episodes
    .flatMap(({ items }) => items.filter(({ nodeId, at }) => nodeId === before?.leaderId && at <= wonAt))
    .findLast((item) => item.source === 'node' && item.event.type === 'stopping');
  const exit = episodes.find(
    ({ kind, from, nodes }) =>
      stop && kind === 'outage' && from >= stop.at && nodes.every((id) => id === stop.nodeId),
  );
  return episodes.some(
    (each) =>
      each !== cause &&
      each !== exit &&
      ((each.kind === 'fault' && each.from > wonAt) ||
        each.items.some((item) => item.at > wonAt && (isFailure(item) || isTimingExit(item)))),
  );
}
