// Restores the What if panel from a link to a counterexample.
import { DEFAULT_RULES, hasSwitch, SAFETY_RULES } from '../../../../engine/protocol/control/stepping.ts';
import { parseConsoleLine } from '../../../shared/console/grammar.ts';
import type { LinkSummary, SandboxLink } from '../../../shared/link-format.ts';
import { searchRequestOf } from '../../../shared/what-if/report.ts';
import { changedRules, initialDraft, type RuleSettings } from '../../model/rule-draft.ts';
import type { WhatIfState } from '../../store/what-if-store.ts';

/** The rules come from the link's moves, so the editor shows what the sandbox runs. */
export function linkedReport(
  link: string,
  { nodes, moves }: SandboxLink,
  summary: LinkSummary,
): Partial<WhatIfState> {
  const lines = moves.map(({ line }) => line);
  const base = lines.slice(0, summary.setupMoves).reduce(withLine, { rules: DEFAULT_RULES, edits: {} });
  const rule = SAFETY_RULES.find((each) => changedRules(base).includes(each)) ?? SAFETY_RULES[0];
  const request = searchRequestOf({ ...base, seed: 0 });
  return {
    isOpen: true,
    onMount: 'show',
    rule,
    drafts: { [rule]: initialDraft(base, rule) },
    loaded: { link, base },
    report: { ...summary, request, searchedMoves: 0, nodes, lines, link, divergence: null, isFromLink: true },
  };
}

function withLine({ rules, edits }: RuleSettings, line: string): RuleSettings {
  const parsed = parseConsoleLine(line);
  if (!parsed.ok || parsed.command?.type !== 'rule') return { rules, edits };
  const { rule, isOn, expression } = parsed.command;
  return {
    rules: hasSwitch(rule) ? { ...rules, [rule]: isOn } : rules,
    edits: expression === undefined ? edits : { ...edits, [rule]: expression },
  };
}
