// Attributes a violation in a sandbox to the safety rules that were turned off or edited.

import { SAFETY_RULES, type SafetyRule } from '../../../engine/protocol/control/stepping.ts';
import type { BypassedRules } from '../../cluster/local/cluster-host.ts';

export function attributeViolation(
  violated: string,
  bypassed: BypassedRules,
): { allowedBy: SafetyRule[]; edited?: SafetyRule[] } {
  const rules = allowedBy(violated, bypassed);
  const edited = rules.filter((rule) => bypassed.get(rule) === 'edited');
  return { allowedBy: rules, ...(edited.length > 0 && { edited }) };
}

/** Returns the rules that have changed a decision and can cause the `violated` property to fail. */
function allowedBy(violated: string, bypassed: BypassedRules): SafetyRule[] {
  const isAboutVotes = violated === 'oneVoteATerm' || violated === 'oneLeaderATerm';
  if (isAboutVotes && bypassed.has('one-vote')) return ['one-vote'];
  // A read changes no node's state, so it can only return a stale value.
  return SAFETY_RULES.filter(
    (rule) => bypassed.has(rule) && (rule !== 'read-confirmation' || violated === 'linearizable'),
  );
}
