// Reduces an election to its recorded steps and their times.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { Caption } from '../../../analysis/diagram/election-diagram.ts';
import type { FeedItem } from '../../../analysis/model/cluster-view.ts';
import type { TimedItem } from '../../../analysis/model/recording-line.ts';
import {
  type Campaign,
  type ElectionFacts,
  electionFacts,
  winsIn,
} from '../../../analysis/timeline/election-facts.ts';
import { CLOCK_MS } from '../../../analysis/timeline/entry-timings.ts';
import type { Episode } from '../../../analysis/timeline/episodes.ts';
import type { OutlineSpan } from '../../../analysis/timeline/outline.ts';
import { episodesIn } from '../../model/playback/feed-episodes.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { electionSteps } from '../../model/why/election-steps.ts';
import { roundsOf, winningCampaigns } from './election-rounds.ts';

interface ElectionStep {
  label: string;
  nodeId: NodeId;
  /** The Unix time in milliseconds. */
  at: number;
}

/** The messages of more campaigns are not legible in one drawing. */
const CAMPAIGNS_MAX = 20;

export interface RecordedElection {
  episode: Episode;
  leaderId: NodeId;
  /** The time of the first step in Why?, from which both count. */
  originAt: number;
  electedAt: number;
  /** The first log index of the new term, if the leader reported it. */
  firstIndex: number | undefined;
  term: number;
  /** The voters that formed the majority. Empty if the winner did not report them. */
  votes: readonly NodeId[];
  /** The end of the failover. */
  endedAt: number;
  /** The time at which the old leader's process failed, or null if it did not. */
  downAt: number | null;
  /** The loss of the old leader, the start of the winner's first campaign, and its win. */
  steps: readonly ElectionStep[];
  rounds: readonly Caption[];
  /** The winner's successful pre-vote and vote, if they were recorded. */
  path: readonly Campaign[];
  /** Whether there were campaigns before `drawnFrom`. */
  isTruncated: boolean;
  /** Messages from before this time are not drawn. */
  drawnFrom: number;
}

/** Returns the election of `wonTerm`, by default the latest one, or null if the feed does not contain it. */
export function recordedElection(feed: readonly FeedItem[], wonTerm?: number): RecordedElection | null {
  const episode = episodesIn(feed).findLast(
    (each) => each.after && (wonTerm === undefined || each.after.term === wonTerm) && winsIn(each).length > 0,
  );
  const [win] = episode === undefined ? [] : winsIn(episode);
  if (!episode?.after || win === undefined) return null;
  const { leaderId, firstIndex, at, votes } = win;
  const { term } = episode.after;
  const tally = votes.length > 1 ? ` with ${votes.length} votes` : '';
  const facts = electionFacts(episode);
  const campaigns = facts.campaigns.filter(
    (each) => each.at <= at && each.term > (episode.before?.term ?? 0),
  );
  const steps = [
    lossOf(episode, facts),
    triggerOf(campaigns.find(({ candidate }) => candidate === leaderId)),
    { label: `${nodeName(leaderId)} elected${tally}`, nodeId: leaderId, at },
  ].filter((step) => step !== null);
  const originAt = electionSteps(episode, facts)[0]?.at ?? at;
  const own = campaigns.filter((each) => each.candidate === leaderId && each.term === term);
  const path = winningCampaigns(own, votes.length);
  const isTruncated = campaigns.length > CAMPAIGNS_MAX;
  const campaignsFrom = Math.min(campaigns.slice(-CAMPAIGNS_MAX)[0]?.at ?? at, path[0]?.at ?? at);
  return {
    episode,
    leaderId,
    term,
    originAt,
    electedAt: at,
    endedAt: Math.max(at, facts.failover?.firstAcknowledgedAt ?? at),
    downAt: facts.end?.how === 'died' ? facts.end.at : null,
    firstIndex,
    votes,
    steps,
    rounds: roundsOf(campaigns, path, at),
    path,
    isTruncated,
    drawnFrom: facts.end?.how === 'handedOver' && !isTruncated ? originAt : campaignsFrom,
  };
}

/** Returns what happened to the old leader, or null if it is unknown. */
function lossOf({ before, cause }: Episode, { end }: ElectionFacts): ElectionStep | null {
  if (before === null || end === null) return null;
  const nodeId = before.leaderId;
  const name = nodeName(nodeId);
  switch (end.how) {
    case 'died':
      return { label: `${name} ${end.isKilled ? 'killed' : 'crashed'}`, nodeId, at: end.at };
    case 'stopped':
    case 'paused':
      return { label: `${name} ${end.how}`, nodeId, at: end.at };
    case 'handedOver':
      return { label: 'Transfer started', nodeId, at: end.at };
    case 'lostQuorum':
      return cause?.kind === 'fault'
        ? { label: 'Fault injected', nodeId, at: cause.from }
        : { label: `${name} stepped down`, nodeId, at: end.toldAt };
    default:
      return null;
  }
}

/** Returns the cause of the winner's first campaign, or null if it is unknown. */
function triggerOf(first: Campaign | undefined): ElectionStep | null {
  if (first?.cause === undefined) return null;
  const { at, candidate: nodeId, cause } = first;
  if (cause.code === 'leaderConnectionClosed') return { label: 'Connection closed', nodeId, at };
  const isTimeout = ['electionTimeout', 'preVoteRoundTimeout', 'voteRoundTimeout'].includes(cause.code);
  return isTimeout ? { label: `${nodeName(nodeId)} timed out`, nodeId, at } : null;
}

/** Ends the old leader's role at its failure, because its exit may be reported only after the election. */
export function withLeaderDown(
  spans: readonly OutlineSpan[],
  { episode, downAt }: RecordedElection,
): readonly OutlineSpan[] {
  if (downAt === null) return spans;
  const next = spans.find(({ nodeId, at }) => nodeId === episode.before?.leaderId && at >= downAt);
  return spans.map((span) => (span === next && span.role === 'dead' ? { ...span, at: downAt } : span));
}

/** Returns the time at which the new leader committed the first entry of its term, or null if it was not recorded. */
export function firstCommitAt(items: readonly TimedItem[], election: RecordedElection): number | null {
  const { leaderId, firstIndex, electedAt } = election;
  if (firstIndex === undefined) return null;
  const batches = items.flatMap(({ item }) =>
    item.type === 'event' && item.event.nodeId === leaderId && item.event.event.type === 'messages'
      ? (item.event.event.entries?.committed ?? [])
      : [],
  );
  const batch = batches.find(
    ([first, last, at]) => first <= firstIndex && firstIndex <= last && at >= electedAt - CLOCK_MS,
  );
  return batch?.[2] ?? null;
}
