// Attributes a violation in a sandbox to the safety rules that were turned off.
import { SAFETY_RULES, type SafetyRule } from '../../../engine/protocol/control/stepping.ts';

/** Returns the rules whose absence has changed a decision and can cause the `violated` property to fail. */
export function allowedBy(violated: string, bypassed: ReadonlySet<SafetyRule>): SafetyRule[] {
  const isAboutVotes = violated === 'oneVoteATerm' || violated === 'oneLeaderATerm';
  if (isAboutVotes && bypassed.has('one-vote')) return ['one-vote'];
  // A read changes no node's state, so it can only return a stale value.
  return SAFETY_RULES.filter(
    (rule) => bypassed.has(rule) && (rule !== 'read-confirmation' || violated === 'linearizable'),
  );
}
