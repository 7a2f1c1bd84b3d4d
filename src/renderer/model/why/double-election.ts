// Explains an election that produced more than one leader in one term.

import { winsIn } from '../../../analysis/timeline/election-facts.ts';
import type { Episode } from '../../../analysis/timeline/episodes.ts';
import { nodeName } from '../text/appearance.ts';
import { leadersWords } from '../text/episodes.ts';
import { listed } from '../text/format.ts';
import type { Explanation } from './explanation.ts';

/** Returns null if the election produced at most one leader. */
export function explainDoubleElection(episode: Episode): Omit<Explanation, 'steps' | 'clients'> | null {
  const wins = winsIn(episode);
  if (wins.length < 2 || episode.after === null) return null;
  const { term } = episode.after;
  const voters = [...new Set(wins.flatMap(({ votes }) => votes))].sort((left, right) => left - right);
  const doubleVotes = voters.flatMap((voter) => {
    const chosen = wins.flatMap(({ leaderId, votes }) => (votes.includes(voter) ? nodeName(leaderId) : []));
    return chosen.length < 2 ? [] : `The vote of ${nodeName(voter)} was counted by ${listed(chosen)}.`;
  });
  const cause =
    doubleVotes.length > 0
      ? `${doubleVotes.join(' ')} Raft allows each node only one vote per term.`
      : 'The leaders reported no vote in common, and the cause is unknown.';
  return {
    question: `Why were ${leadersWords(wins)} elected in term ${term}?`,
    answer: `This is a safety violation: a term must have at most one leader. ${cause}`,
    otherwise: null,
  };
}
