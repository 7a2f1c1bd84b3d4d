// Says why a term that was begun brought no leader.

import type { Campaign } from '../../../../engine/analysis/timeline/election-facts.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { nodeName } from '../text/appearance.ts';
import { listed } from '../text/format.ts';
import { many } from './clients-text.ts';

/**
 * The first term that was begun and brought no leader: candidates took votes from each other, or too few came back.
 * `votes`: those of the later winner.
 */
export function failedTerm(campaigns: readonly Campaign[], votes: readonly NodeId[]): string | null {
  const elections = campaigns.filter(({ preVote }) => !preVote);
  const terms = [...new Set(elections.map(({ term }) => term))].sort((left, right) => left - right);
  const [term] = terms;
  if (terms.length < 2) return null;
  const failed = elections.filter((other) => other.term === term);
  const first = `In term ${term} ${whyNobodyWon(failed, votes.length)}`;
  const more = terms.length - 2;
  return `${first}${more === 0 ? '' : `, and ${many(more, 'further term')} also ended without a leader`}.`;
}

/** `enough`: so many votes are a majority; 0 when that is unknown. */
function whyNobodyWon(ofOneTerm: readonly Campaign[], enough: number): string {
  const names = ofOneTerm.map(({ candidate }) => nodeName(candidate));
  const [only] = ofOneTerm;
  if (only === undefined || names.length > 1) {
    const chosen = ofOneTerm.find(
      ({ answers }) => answers.filter(({ granted }) => granted).length + 1 >= enough,
    );
    if (chosen === undefined || enough < 2) return `the votes were split between ${listed(names)}`;
    return `a majority voted for ${nodeName(chosen.candidate)}, but too few votes reached it in time`;
  }
  const refusers = only.answers.flatMap(({ voter, granted }) => (granted ? [] : nodeName(voter)));
  if (refusers.length > 0)
    return `${names[0]} did not reach a majority and was rejected by ${listed(refusers)}`;
  // Another program need not record the answers.
  return only.isForeign
    ? `${names[0]} did not reach a majority`
    : `too few votes reached ${names[0]} in time`;
}
