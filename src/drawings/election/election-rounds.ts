// Divides the campaigns of an election into the rounds that failed and those of the best candidate.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Campaign, ElectionFacts } from '../../analysis/timeline/election-facts.ts';
import type { Episode } from '../../analysis/timeline/episodes.ts';
import type { ElectionRound, FailedTerm, RoundFailure } from './election.ts';
import { deposalOf } from './election-steps.ts';

/** More failed rounds than this are folded into one. */
const FAILED_ROUNDS_MAX = 2;
const CANDIDATES_MAX = 2;

/** Returns the campaigns until the win. An isolated node's campaigns before it deposed the leader were no election yet. */
export function contestedCampaigns(episode: Episode, { campaigns, end, wonAt }: ElectionFacts): Campaign[] {
  const { before, after, to } = episode;
  const until = after && (wonAt ?? to);
  const deposedAt = deposalOf(episode, end)?.at;
  return campaigns
    .filter(({ at, term }) => at <= (until ?? at) && term > (before?.term ?? 0))
    .filter(({ at, term, answers }) => at >= (deposedAt ?? at) || answers.length > 0 || term === after?.term);
}

/** Returns the terms below `nextTerm` in which votes were requested, in ascending order. */
export function failedTermsOf(
  campaigns: readonly Campaign[],
  nextTerm: number,
  majority: number,
): FailedTerm[] {
  const votes = campaigns.filter(({ preVote, term }) => !preVote && term < nextTerm);
  return [...new Set(votes.map(({ term }) => term))]
    .sort((a, b) => a - b)
    .map((term) => {
      const ofTerm = votes.filter((each) => each.term === term);
      const chosen = ofTerm.find((each) => supportersOf([each]).length >= majority);
      return { term, campaigns: ofTerm, majorityFor: chosen?.candidate ?? null };
    });
}

/** Returns the candidate of the campaigns, and the voters that had granted one of them by `until`. */
export function supportersOf(own: readonly Campaign[], until = Number.POSITIVE_INFINITY): NodeId[] {
  const grants = own
    .flatMap(({ answers }) => answers)
    .filter(({ granted, isLost, at }) => granted && !isLost && at <= until);
  return [...new Set([...own.map(({ candidate }) => candidate), ...grants.map(({ voter }) => voter)])];
}

/**
 * Returns a candidate's decisive pre-vote and its vote for a term. A grant still counts if it arrives after the pre-vote was
 * repeated, so the successful pre-vote need not be the last one. Until the grants are reported, it may be either of the last two.
 */
export function winningCampaigns(
  campaigns: readonly Campaign[],
  { candidate, term }: Pick<Campaign, 'candidate' | 'term'>,
  majority: number,
): Campaign[] {
  const own = campaigns.filter((each) => each.candidate === candidate && each.term === term);
  const vote = own.findLast(({ preVote }) => !preVote);
  if (vote === undefined) return own.slice(-1);
  const preVotes = own.filter(({ preVote }) => preVote);
  const granted = preVotes.findLast(
    (_, position) => supportersOf(preVotes.slice(position), vote.at).length >= majority,
  );
  // A voter that seems to answer twice has answered the previous pre-vote first.
  const voters = granted?.answers.filter((each) => each.granted).map(({ voter }) => voter) ?? [];
  const previous =
    granted && new Set(voters).size < voters.length ? preVotes[preVotes.indexOf(granted) - 1] : undefined;
  return [previous ?? granted ?? preVotes.slice(-2)[0], vote].filter((each) => each !== undefined);
}

/** Returns the current campaigns of the candidates with the most votes, the best first. */
export function leadingCampaigns(campaigns: readonly Campaign[], majority: number): Campaign[] {
  const latest = [...new Map(campaigns.map((each) => [each.candidate, each])).values()];
  const active = latest.filter(({ gaveUp }) => gaveUp === null);
  const ranked = (active.length > 0 ? active : campaigns.slice(-1)).sort(
    (a, b) =>
      a.unreachable.length - b.unreachable.length ||
      b.term - a.term ||
      Number(a.preVote) - Number(b.preVote) ||
      supportersOf([b]).length - supportersOf([a]).length,
  );
  return ranked.slice(0, CANDIDATES_MAX).flatMap((each) => winningCampaigns(campaigns, each, majority));
}

/** Each round lasts until the next one starts. */
export function roundsOf(
  { items }: Episode,
  campaigns: readonly Campaign[],
  path: readonly Campaign[],
  majority: number,
  wonAt: number | null,
): ElectionRound[] {
  const [head] = path;
  if (head === undefined) return [];
  const earlier = campaigns.slice(0, campaigns.indexOf(head));
  const preVotes = [...new Set(earlier.map(({ term }) => term))]
    .flatMap((term) => repeatedPreVotes([...earlier, head], term))
    .filter((each) => supportersOf([each]).length < majority)
    .map((each) => failedRound(each, 'preVoteFailed'));
  // A round that a majority granted has not failed, even if it was abandoned.
  const votes = failedTermsOf(campaigns, head.term, majority)
    .filter(({ term, majorityFor }) => majorityFor === null && !path.some((each) => each.term === term))
    .flatMap(({ campaigns: [first, rival] }) =>
      first && earlier.includes(first) ? failedRound(first, rival ? 'splitVote' : 'noWinner') : [],
    );
  const failed = [...preVotes, ...votes].sort((a, b) => a.at - b.at);
  const folded: ElectionRound = {
    kind: 'folded',
    at: failed[0]?.at ?? head.at,
    until: null,
    attempts: failed.length,
    isLowerBound: items.some(({ isAfterGap }) => isAfterGap),
    isSplit: failed.every(({ failure }) => failure === 'splitVote'),
  };
  const current = path
    .filter(({ candidate }) => candidate === head.candidate)
    .map(({ at, term, preVote }) => ({ kind: preVote ? 'PreVote' : 'RequestVote', term, at }) as const);
  const rounds = [...(failed.length > FAILED_ROUNDS_MAX ? [folded] : failed), ...current];
  return rounds.map((round, position) => ({ ...round, until: rounds[position + 1]?.at ?? wonAt }));
}

function failedRound({ at, term }: Campaign, failure: RoundFailure): ElectionRound & { kind: 'failed' } {
  return { kind: 'failed', failure, term, at, until: null };
}

/** Candidates repeat their pre-votes side by side, so only those of the most persistent one are returned. */
function repeatedPreVotes(campaigns: readonly Campaign[], term: number): Campaign[] {
  const preVotes = campaigns.filter((each) => each.preVote && each.term === term);
  const [repeated = []] = [...new Set(preVotes.map(({ candidate }) => candidate))]
    .map((id) => preVotes.filter(({ candidate }) => candidate === id).slice(0, -1))
    .sort((a, b) => b.length - a.length);
  return repeated;
}
