// Divides the campaigns of an election into the rounds that failed and those of the best candidate.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Campaign } from '../timeline/election-facts.ts';
import type { Episode } from '../timeline/episodes.ts';
import type { ElectionRound, RoundFailure } from './election.ts';

/** More failed rounds than this are folded into one. */
const FAILED_ROUNDS_MAX = 2;
const CANDIDATES_MAX = 2;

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
  const failed = [...new Set(earlier.map(({ term }) => term))]
    .flatMap((term) => {
      const ofTerm = [...earlier, head].filter((each) => each.term === term);
      const isOver = term < head.term && !path.some((each) => each.term === term);
      return failedRounds(ofTerm, isOver, majority);
    })
    .sort((a, b) => a.at - b.at);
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

/** Returns the failed rounds of one term. A round that a majority granted has not failed, even if it was abandoned. */
function failedRounds(
  campaigns: readonly Campaign[],
  isOver: boolean,
  majority: number,
): (ElectionRound & { kind: 'failed' })[] {
  const round = ({ at, term }: Campaign, failure: RoundFailure) =>
    ({ kind: 'failed', failure, term, at, until: null }) as const;
  const lacksMajority = (each: Campaign): boolean => supportersOf([each]).length < majority;
  // Candidates repeat their pre-votes side by side, so only those of the most persistent one are counted.
  const [repeated = []] = [...new Set(campaigns.map(({ candidate }) => candidate))]
    .map((id) => campaigns.filter(({ candidate, preVote }) => preVote && candidate === id).slice(0, -1))
    .sort((a, b) => b.length - a.length);
  const rounds = repeated.filter(lacksMajority).map((each) => round(each, 'preVoteFailed'));
  const votes = campaigns.filter(({ preVote }) => !preVote);
  if (isOver && votes[0] && votes.every(lacksMajority))
    rounds.push(round(votes[0], votes.length > 1 ? 'splitVote' : 'noWinner'));
  return rounds;
}
