// Reduces the election that ended a failover to its recorded steps and their times.

import type { FailoverGap, FeedItem } from '../../../../engine/analysis/model/cluster-view.ts';
import type { TimedItem } from '../../../../engine/analysis/model/recording-line.ts';
import {
  type Answer,
  type Campaign,
  type ElectionFacts,
  electionFacts,
  winsIn,
} from '../../../../engine/analysis/timeline/election-facts.ts';
import { CLOCK_MS } from '../../../../engine/analysis/timeline/entry-timings.ts';
import type { Episode } from '../../../../engine/analysis/timeline/episodes.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { episodesIn } from '../../model/playback/feed-episodes.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { listed } from '../../model/text/format.ts';
import { electionSteps } from '../../model/why/election-steps.ts';

interface ElectionStep {
  label: string;
  /** A clause that the time completes. */
  detail: string;
  /** The Unix time in milliseconds. For votes, the time at which the last one was granted. */
  at: number;
}

export interface RecordedElection {
  episode: Episode;
  leaderId: NodeId;
  /** The time of the first step in Why?, from which both count. */
  originAt: number;
  electedAt: number;
  /** The first log index of the new term, if the leader reported it. */
  firstIndex: number | undefined;
  /** The winner's steps in causal order. Votes are those of the winning round. */
  steps: readonly ElectionStep[];
}

/** Returns the election that ended the gap, or null if the feed contains none. */
export function recordedElection(feed: readonly FeedItem[], gap: FailoverGap): RecordedElection | null {
  const episode = episodesIn(feed).findLast(({ after }) => after?.term === gap.toTerm);
  const [win] = episode === undefined || gap.toTerm === gap.fromTerm ? [] : winsIn(episode);
  if (episode === undefined || win === undefined) return null;
  const { leaderId, firstIndex, votes, at } = win;
  const leader = nodeName(leaderId);
  const facts = electionFacts(episode);
  const own = facts.campaigns.filter((each) => each.candidate === leaderId && each.at <= at);
  const [preVote, vote] = [true, false].map((is) =>
    own.findLast((each) => each.preVote === is && each.term === gap.toTerm),
  );
  const steps = [
    triggerOf(own[0], facts),
    grantsOf(
      'Pre-votes',
      leader,
      preVote?.answers.filter((answer) => answer.at <= (vote?.at ?? at)),
    ),
    grantsOf(
      'Votes',
      leader,
      vote?.answers.filter(({ voter }) => votes.includes(voter)),
    ),
    { label: `${leader} elected`, detail: `${leader} became the leader of term ${gap.toTerm}`, at },
  ].filter((step) => step !== null);
  const originAt = electionSteps(episode, facts)[0]?.at ?? at;
  return { episode, leaderId, originAt, electedAt: at, firstIndex, steps };
}

/** Returns the cause of the winner's first campaign, or null if it is unknown. */
function triggerOf(first: Campaign | undefined, { end }: ElectionFacts): ElectionStep | null {
  if (end?.how === 'handedOver' && !end.isInVain)
    return { label: 'Transfer started', detail: 'The leader started a leadership transfer', at: end.at };
  if (first?.cause === undefined) return null;
  const { at, candidate, cause } = first;
  const name = nodeName(candidate);
  if (cause.code === 'leaderConnectionClosed')
    return { label: 'Connection closed', detail: `${name} reacted to the leader's closed connection`, at };
  const isTimeout = ['electionTimeout', 'preVoteRoundTimeout', 'voteRoundTimeout'].includes(cause.code);
  return isTimeout
    ? { label: `${name} timed out`, detail: `The election timer of ${name} expired`, at }
    : null;
}

function grantsOf(label: string, leader: string, answers: readonly Answer[] = []): ElectionStep | null {
  const grants = answers.filter(
    ({ granted, isLost, voter }) => granted && !isLost && nodeName(voter) !== leader,
  );
  const voters = listed([...new Set(grants.map(({ voter }) => nodeName(voter)))]);
  const at = grants.at(-1)?.at;
  return at === undefined ? null : { label, detail: `${voters} had granted the request of ${leader}`, at };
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
