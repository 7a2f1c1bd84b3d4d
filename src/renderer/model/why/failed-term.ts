// Describes the terms of an election for which no leader was recorded.

import type { Campaign } from '../../../analysis/timeline/election-facts.ts';
import { counted } from '../../../shared/console/counted.ts';
import { nodeName } from '../text/appearance.ts';
import { listed } from '../text/format.ts';
import type { ElectionClaims } from './explanation.ts';

/** Describes the first such term and counts the others. Returns null if there was none. */
export function failedTerm({ failedTerms }: ElectionClaims, campaigns: readonly Campaign[]): string | null {
  const [first, ...more] = failedTerms;
  if (first === undefined) return null;
  const { term, majorityFor } = first;
  const outcome =
    majorityFor === null
      ? whyNobodyWon(campaigns.filter((other) => !other.preVote && other.term === term))
      : `a majority voted for ${nodeName(majorityFor)}, but no win was recorded`;
  const others =
    more.length === 0 ? '' : `, and no leader was recorded in ${counted(more.length, 'further term')}`;
  return `In term ${term} ${outcome}${others}.`;
}

function whyNobodyWon(ofOneTerm: readonly Campaign[]): string {
  const names = [...new Set(ofOneTerm.map(({ candidate }) => nodeName(candidate)))];
  if (names.length > 1) return `the votes were split between ${listed(names)}`;
  const answers = ofOneTerm.at(-1)?.answers ?? [];
  const refusers = answers.flatMap(({ voter, granted }) => (granted ? [] : nodeName(voter)));
  return refusers.length > 0
    ? `${names[0]} did not reach a majority and was rejected by ${listed(refusers)}`
    : `${names[0]} did not receive a majority of the votes`;
}
