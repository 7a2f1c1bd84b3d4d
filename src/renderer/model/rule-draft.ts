// The rule in the editor of the What if panel, and the settings that result from it.
import {
  DEFAULT_RULES,
  EDITABLE_RULES,
  type EditableRule,
  hasSwitch,
  isRuleOn,
  type SafetyRule,
  type SandboxRule,
} from '../../../engine/protocol/control/stepping.ts';
import { RULE_DEFINITIONS } from '../../sandbox/rule-language/editable-rules.ts';
import { SANDBOX_RULES } from '../../shared/console/sandbox-limits.ts';
import type { WhatIfRequest } from '../../shared/what-if/report.ts';

export interface RuleSettings extends Pick<WhatIfRequest, 'rules'> {
  edits: Readonly<Partial<Record<SandboxRule, string>>>;
}

export interface RuleDraft {
  isOn: boolean;
  /** Empty for a rule that is not editable. */
  source: string;
}

export function isEditable(rule: SandboxRule): rule is EditableRule {
  return EDITABLE_RULES.some((each) => each === rule);
}

/** A rule that is not editable starts turned off, which is its only variation. */
export function initialDraft({ rules, edits }: RuleSettings, rule: SafetyRule): RuleDraft {
  if (!isEditable(rule)) return { isOn: false, source: '' };
  return { isOn: isRuleOn(rules, rule), source: edits[rule] ?? RULE_DEFINITIONS[rule].paper };
}

/** The paper's text does not count as an edit. */
export function withDraft(base: RuleSettings, rule: SafetyRule, { isOn, source }: RuleDraft): RuleSettings {
  const edits = { ...base.edits };
  if (isOn && isEditable(rule) && source.trim() !== RULE_DEFINITIONS[rule].paper) edits[rule] = source;
  else delete edits[rule];
  return { rules: hasSwitch(rule) ? { ...base.rules, [rule]: isOn } : base.rules, edits };
}

/** Equal settings have equal keys. */
export function settingsKey({ rules, edits }: RuleSettings): string {
  return JSON.stringify(SANDBOX_RULES.map((rule) => edits[rule] ?? isRuleOn(rules, rule)));
}

/** Returns the rules that differ from the paper's. */
export function changedRules({ rules, edits }: RuleSettings): SandboxRule[] {
  return SANDBOX_RULES.filter(
    (rule) => rule in edits || isRuleOn(rules, rule) !== isRuleOn(DEFAULT_RULES, rule),
  );
}
