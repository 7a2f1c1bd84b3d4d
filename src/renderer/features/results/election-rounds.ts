// Divides the campaigns of an election into the rounds that failed and the winner's rounds.
import type { Caption } from '../../../analysis/diagram/election-diagram.ts';
import type { Campaign } from '../../../analysis/timeline/election-facts.ts';
import { count } from '../../model/text/format.ts';

/** More failed terms than this share one caption. */
const FAILED_TERMS_MAX = 2;

/**
 * Returns the successful pre-vote and vote among the winner's campaigns for its term. A grant still counts if it arrives after
 * the pre-vote was repeated, so the successful pre-vote need not be the last one.
 */
export function winningCampaigns(own: readonly Campaign[], majority: number): Campaign[] {
  const vote = own.findLast(({ preVote }) => !preVote);
  const preVotes = own.filter(({ preVote }) => preVote);
  const granted = preVotes.findLast((_, position) => {
    const grants = preVotes
      .slice(position)
      .flatMap(({ answers }) => answers)
      .filter((each) => each.granted && !each.isLost && each.at <= (vote?.at ?? each.at));
    return new Set(grants.map(({ voter }) => voter)).size + 1 >= majority;
  });
  return [granted ?? preVotes.at(-1), vote].filter((each) => each !== undefined);
}

/** `path` holds the winner's successful pre-vote and vote. Each round lasts until the next one starts. */
export function roundsOf(
  campaigns: readonly Campaign[],
  path: readonly Campaign[],
  electedAt: number,
): Caption[] {
  const won = path.map(
    ({ at, term, preVote }): Caption =>
      preVote
        ? { label: 'PreVote', value: '', at, isMinor: true }
        : { label: 'RequestVote', value: `term ${count(term)}`, at },
  );
  const rounds = [...(path[0] ? failedRounds(campaigns, path[0]) : []), ...won];
  return rounds.map((round, position) => ({ ...round, until: rounds[position + 1]?.at ?? electedAt }));
}

function failedRounds(campaigns: readonly Campaign[], winning: Campaign): Caption[] {
  const earlier = campaigns.slice(0, campaigns.indexOf(winning));
  const failed = [...new Set(earlier.map(({ term }) => term))].flatMap((term) => {
    const ofTerm = earlier.filter((each) => each.term === term);
    const outcome = failureOf(term === winning.term ? [...ofTerm, winning] : ofTerm, term < winning.term);
    return outcome === null ? [] : { term, outcome, at: ofTerm[0]?.at ?? winning.at };
  });
  const caption = (label: string, at = winning.at): Caption => ({ label, value: '', at, isFailed: true });
  if (failed.length <= FAILED_TERMS_MAX)
    return failed.map(({ term, outcome, at }) => caption(`term ${count(term)}: ${outcome}`, at));
  const terms = failed.map(({ term }) => term);
  const outcome = failed.every((each) => each.outcome === 'split vote') ? 'split votes' : 'failed rounds';
  return [
    caption(`terms ${count(Math.min(...terms))}–${count(Math.max(...terms))}: ${outcome}`, failed[0]?.at),
  ];
}

/** Returns how the campaigns of one term failed, or null if they only competed with the winner's. */
function failureOf(campaigns: readonly Campaign[], isEarlierTerm: boolean): string | null {
  const askers = campaigns.filter(({ preVote }) => preVote).map(({ candidate }) => candidate);
  const candidates = campaigns.length - askers.length;
  if (isEarlierTerm && candidates > 0) return candidates > 1 ? 'split vote' : 'no winner';
  return new Set(askers).size < askers.length ? 'pre-vote failed' : null;
}
