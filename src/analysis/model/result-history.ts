// The results of the incidents since the launch, reduced to the values that a comparison needs.
import { electionsOf, type FaultResult, type IncidentSetup } from './fault-result.ts';

const RESULTS_MAX = 100;

export interface ResultSummary extends Pick<FaultResult, 'id' | 'faults' | 'verdict'> {
  setup: IncidentSetup;
  /** How far the term advanced from the first fault to the last election that was won; null if none was won. */
  terms: number | null;
}

/** Adds or updates the summary of `result`. A result without a setup is omitted. */
export function withResult(
  history: readonly ResultSummary[],
  result: FaultResult | null,
): readonly ResultSummary[] {
  if (result?.setup === undefined) return history;
  const { id, faults, verdict, setup } = result;
  const election = electionsOf(result).at(-1);
  const terms = election === undefined ? null : election.term - setup.term;
  const others = history.filter((each) => each.id !== id);
  return [...others, { id, faults, verdict, setup, terms }].slice(-RESULTS_MAX);
}
