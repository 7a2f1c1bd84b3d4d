// What a card says: a question of this case, the answer, what happened with its figures, and the rules at work.

import type { LogEnd, NodeId } from '../../../../engine/raft/types.ts';
import type { CatchUpForecast } from '../../../analysis/model/catch-up.ts';
import type { ClusterView, FeedItem, Judgement } from '../../../analysis/model/cluster-view.ts';
import { endsLeadership } from '../../../analysis/timeline/episode-draft.ts';
import { type Episode, latestWon } from '../../../analysis/timeline/episodes.ts';
import type { FailedTerm } from '../../../drawings/election/election.ts';
import type { ObstacleText } from '../text/obstacle.ts';

/** The user asks why: about a whole episode, or one event of it. */
export interface Question {
  episode: Episode;
  item: FeedItem | null;
}

export interface Step {
  /** Milliseconds since 1970. */
  at: number;
  /** Who did it; null where the text names them. */
  nodeId: NodeId | null;
  text: string;
  /** Of docs/internals/rules.md */
  rules: readonly string[];
  /** What it tells of, where that has a card of its own. */
  about?: Episode;
  /** It began before the first step, and stands behind that. */
  isOlder?: boolean;
}

/** Which of the winner and its rival requested votes or pre-votes first. Third-party nodes may not record every campaign. */
export type CampaignOrder = 'winnerFirst' | 'rivalFirst' | 'winnerOnly' | 'rivalNotRecorded' | 'unknown';

export interface ElectionClaims {
  winner: NodeId;
  term: number;
  /** The nodes whose votes elected the winner, including itself. Empty if they were not reported. */
  voters: readonly NodeId[];
  /** The node with which the explanation compares the winner. */
  rival: NodeId | null;
  /** The time of the election's first campaign. `order` covers the period from then until the win. */
  since: number;
  order: CampaignOrder;
  /** The log ends that both nodes last reported before the win. `newer` is null if they are equal. */
  logs: { winner: LogEnd; rival: LogEnd; newer: NodeId | null } | null;
  failedTerms: readonly FailedTerm[];
}

export interface Explanation {
  /** The values from which the answer is made. Present for an election with one winner. */
  claims?: ElectionClaims;
  question: string;
  /** One or two sentences; null where the steps say it all. */
  answer: string | null;
  /** Replaces an answer that repeats rows of Events, where those rows are shown beside it. */
  ownAnswer?: string;
  steps: readonly Step[];
  /** What would have come of something else, as far as it follows from the facts. */
  otherwise: { title: string; text: string } | null;
  /** What clients noticed. */
  clients: string | null;
}

/**
 * What an explanation may look up beside the episode: the others, what keeps the cluster from writing now,
 * and the promise that the judges have found broken.
 */
export interface Context {
  /** Set if the nodes are simulated, so that no command-line tool applies to them. */
  isSimulated?: boolean;
  /** See `timingKnownSince`. */
  timingKnownSince?: number | undefined;
  /** The nodes that are down and will need a snapshot. */
  snapshotNeeds?: readonly CatchUpForecast[];
  episodes: readonly Episode[];
  standstill: ObstacleText | null;
  broken: Judgement['broken'];
}

/** Returns the start of the current incident if it recorded the timing. Lessons and other programs use their own timeouts. */
export function timingKnownSince({ faultResult }: ClusterView): number | undefined {
  return faultResult?.setup?.timing ? faultResult.startedAt : undefined;
}

/** An election is wanted from its leader's end on, though nobody may be able to ask for votes then. */
export function beginOf({ from, cause }: Episode): number {
  return cause?.kind === 'outage' ? Math.min(from, cause.from) : from;
}

/** The others that went on at some time during this one. */
export function episodesDuring(episode: Episode, { episodes }: Context): readonly Episode[] {
  const endOf = ({ to }: Episode) => to ?? Number.POSITIVE_INFINITY;
  return episodes.filter(
    (other) => other.id !== episode.id && beginOf(other) < endOf(episode) && beginOf(episode) < endOf(other),
  );
}

/** Whether the winner of this election has no successor, and has neither stepped down nor died since. */
export function leadsStill({ id, after, to }: Episode, { episodes }: Context): boolean {
  if (after === null || latestWon(episodes)?.id !== id) return false;
  const isEnd = (item: FeedItem) =>
    item.nodeId === after.leaderId && item.at >= (to ?? 0) && endsLeadership(item);
  return !episodes.some((other) => other.items.some(isEnd));
}
