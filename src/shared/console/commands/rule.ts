// The `rule` command.

import {
  EDITABLE_RULES,
  type EditableRule,
  hasSwitch,
  type SandboxRule,
  type StepCommand,
} from '../../../../engine/protocol/control/stepping.ts';
import { findRuleError } from '../../../sandbox/rule-language/compile-rule.ts';
import { RULE_DEFINITIONS } from '../../../sandbox/rule-language/editable-rules.ts';
import { checkCount, refuse, switchOf, textOf, wrongArguments } from '../arguments.ts';
import { ON_OR_OFF } from '../command-help.ts';
import type { Word } from '../line.ts';
import { shownValue } from '../quoting.ts';
import { SANDBOX_RULES } from '../sandbox-limits.ts';
import { defineCommand, defineVariant } from './definition.ts';
import { OPEN_ONE } from './traits.ts';

type RuleCommand = Extract<StepCommand, { type: 'rule' }>;

const RULES = {
  isStepping: true,
  needsSandbox: `Rules can be changed only in a sandbox. ${OPEN_ONE}`,
} as const;

export const RULE = defineCommand('rule', {
  schema: ({ oneOf, boolean, string }) => ({
    rule: oneOf(SANDBOX_RULES),
    isOn: boolean(),
    expression: string().exactOptional(),
  }),
  checks: [
    {
      message: 'An edited rule must be on',
      holds: ({ isOn, expression }) => isOn || expression === undefined,
    },
    { message: 'This rule cannot be turned off', holds: ({ rule, isOn }) => isOn || hasSwitch(rule) },
  ],
  traits: { ...RULES, isMove: true, isLockedInChallenge: true },
  variants: [defineVariant('ruleList', { traits: { ...RULES, readsOnly: true, isUndrafted: true } })],
  aliases: ['rules'],
  arguments: [
    { name: 'name', kind: 'choice', choices: SANDBOX_RULES, optional: true },
    { ...ON_OR_OFF, optional: true },
  ],
  summary: 'Turn a rule of Raft on or off in a sandbox, edit it with = "expression", or list the rules.',
  examples: [
    'rule one-vote off',
    'rule pre-vote on',
    'rule election-restriction = "lastLogIndex >= myLastIndex"',
    'rule',
  ],
  isFreeForm: true,
  parse(help, words) {
    if (words.length === 0) return { type: 'ruleList' };
    const [name, attached] = textOf(help, words[0]).toLowerCase().split('=');
    const rule =
      SANDBOX_RULES.find((known) => known === name) ??
      wrongArguments(help, `Unknown rule "${name}". Available rules: ${SANDBOX_RULES.join(', ')}.`);
    if (attached !== undefined || words[1]?.text.startsWith('=')) return parseEdit(rule, words);
    checkCount(help, words, 2, 2);
    const isOn = switchOf(help, words[1]);
    if (!isOn && !hasSwitch(rule))
      refuse(`The rule ${rule} cannot be turned off. Edit it: ${exampleEdit(rule)}`);
    return { type: 'rule', rule, isOn };
  },
  print: (command) => ruleLine(command),
});

function parseEdit(name: SandboxRule, [, equals, source, extra]: readonly Word[]): RuleCommand {
  const rule =
    EDITABLE_RULES.find((known) => known === name) ??
    refuse(`The rule ${name} can only be turned on or off. Editable rules: ${EDITABLE_RULES.join(', ')}.`);
  if (equals?.text !== '=' || source === undefined || extra !== undefined)
    return refuse(`Put spaces around = and the expression in quotes: rule ${rule} = "EXPRESSION"`);
  const error = findRuleError(rule, source.text);
  return error === null ? { type: 'rule', rule, isOn: true, expression: source.text } : refuse(error.message);
}

function exampleEdit(rule: EditableRule): string {
  return ruleLine({ rule, isOn: true, expression: RULE_DEFINITIONS[rule].mistakes[0]?.expression ?? '' });
}

/** Returns the console line that switches or edits a rule. */
export function ruleLine({ rule, isOn, expression }: Omit<RuleCommand, 'type'>): string {
  if (expression === undefined) return `rule ${rule} ${isOn ? 'on' : 'off'}`;
  return `rule ${rule} = ${shownValue(expression)}`;
}
