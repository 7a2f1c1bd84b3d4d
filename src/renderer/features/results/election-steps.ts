// Reduces the election that ended a failover to its recorded steps and their times.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { FailoverGap, FeedItem } from '../../../analysis/model/cluster-view.ts';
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

interface ElectionStep {
  label: string;
  nodeId: NodeId;
  /** The Unix time in milliseconds. */
  at: number;
}

/** The campaigns that competed for one term. A candidate that asks again begins another round. */
interface Round extends Pick<Campaign, 'at' | 'term' | 'preVote'> {
  candidates: NodeId[];
}

/** More rounds are not legible in one drawing. */
const ROUNDS_MAX = 6;

export interface RecordedElection {
  episode: Episode;
  leaderId: NodeId;
  /** The time of the first step in Why?, from which both count. */
  originAt: number;
  electedAt: number;
  /** The first log index of the new term, if the leader reported it. */
  firstIndex: number | undefined;
  term: number;
  /** The end of the failover. */
  endedAt: number;
  /** The time at which the old leader's process failed, or null if it did not. */
  downAt: number | null;
  /** The loss of the old leader, the start of the winner's first campaign, and its win. */
  steps: readonly ElectionStep[];
  /** The last ROUNDS_MAX rounds. */
  rounds: readonly Round[];
  omittedRounds: number;
  /** Messages from before this time are not drawn. */
  drawnFrom: number;
}

/** Returns the election that ended the gap, or null if the feed contains none. */
export function recordedElection(feed: readonly FeedItem[], gap: FailoverGap): RecordedElection | null {
  const episode = episodesIn(feed).findLast(({ after }) => after?.term === gap.toTerm);
  const [win] = episode === undefined || gap.toTerm === gap.fromTerm ? [] : winsIn(episode);
  if (!episode?.after || win === undefined) return null;
  const { leaderId, firstIndex, at } = win;
  const facts = electionFacts(episode);
  const campaigns = facts.campaigns.filter((each) => each.at <= at);
  const steps = [
    lossOf(episode, facts),
    triggerOf(campaigns.find(({ candidate }) => candidate === leaderId)),
    { label: `${nodeName(leaderId)} elected`, nodeId: leaderId, at },
  ].filter((step) => step !== null);
  const originAt = electionSteps(episode, facts)[0]?.at ?? at;
  const allRounds = roundsOf(campaigns, leaderId);
  const rounds = allRounds.slice(-ROUNDS_MAX);
  const omittedRounds = allRounds.length - rounds.length;
  return {
    episode,
    leaderId,
    term: episode.after.term,
    originAt,
    electedAt: at,
    endedAt: Math.max(at, gap.firstAcknowledgedAt ?? at),
    downAt: facts.end?.how === 'died' ? facts.end.at : null,
    firstIndex,
    steps,
    rounds,
    omittedRounds,
    drawnFrom: facts.end?.how === 'handedOver' && omittedRounds === 0 ? originAt : (rounds[0]?.at ?? at),
  };
}

/** The winner's round is the last, even if another node starts a campaign before the votes arrive. */
function roundsOf(campaigns: readonly Campaign[], winner: NodeId): Round[] {
  const rounds: Round[] = [];
  for (const { at, term, preVote, candidate } of campaigns) {
    const round = rounds.findLast((each) => each.term === term && each.preVote === preVote);
    if (round === undefined || round.candidates.includes(candidate))
      rounds.push({ at, term, preVote, candidates: [candidate] });
    else round.candidates.push(candidate);
  }
  const last = rounds.findLastIndex(({ candidates }) => candidates.includes(winner));
  return last < 0 ? rounds : rounds.slice(0, last + 1);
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
