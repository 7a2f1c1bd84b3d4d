// Changed rules, and the verdict that a search must reach for each. Without an expression, the rule is off.

import {
  EDIT_ONLY_RULES,
  SAFETY_SWITCHES,
  type SafetyRule,
} from '../../../engine/protocol/control/stepping.ts';
import { RULE_DEFINITIONS } from '../../../src/sandbox/rule-language/editable-rules.ts';
import type { SearchResult } from '../../../src/sandbox/search/types.ts';

export type Variant = readonly [verdict: SearchResult['verdict'], rule: SafetyRule, expression?: string];

const STUCK = ['quorum count - 1 > clusterSize / 2', 'vote-reset false'];

export const VARIANTS: readonly Variant[] = [
  ...SAFETY_SWITCHES.map((rule): Variant => ['unsafe', rule]),
  ...EDIT_ONLY_RULES.flatMap((rule): Variant[] => [
    ['nothingFound', rule, RULE_DEFINITIONS[rule].paper],
    ...RULE_DEFINITIONS[rule].mistakes.map(
      ({ expression }): Variant => [
        STUCK.includes(`${rule} ${expression}`) ? 'stuck' : 'unsafe',
        rule,
        expression,
      ],
    ),
  ]),
  ['unsafe', 'election-restriction', 'lastLogTerm * 10 + lastLogIndex >= myLastTerm * 10 + myLastIndex'],
  ['unsafe', 'election-restriction', 'lastLogIndex >= myLastIndex'],
  ['unsafe', 'election-restriction', 'lastLogTerm >= myLastTerm'],
  ['unsafe', 'election-restriction', 'lastLogTerm > myLastTerm || lastLogIndex >= myLastIndex'],
  [
    'unsafe',
    'election-restriction',
    'if (lastLogIndex != myLastIndex) return lastLogIndex > myLastIndex; return lastLogTerm >= myLastTerm',
  ],
  ['unsafe', 'current-term-commit', 'myLastTerm == currentTerm'],
  ['unsafe', 'current-term-commit', 'termAt(N) == myLastTerm'],
  ['unsafe', 'consistency-check', 'prevLogIndex <= myLastIndex'],
  ['unsafe', 'consistency-check', 'termAt(prevLogIndex) <= prevLogTerm'],
  [
    'stuck',
    'election-restriction',
    'lastLogTerm > myLastTerm || lastLogTerm == myLastTerm && lastLogIndex > myLastIndex',
  ],
  ['stuck', 'election-restriction', 'lastLogTerm >= myLastTerm && lastLogIndex >= myLastIndex'],
  ['stuck', 'consistency-check', 'prevLogIndex == myLastIndex && prevLogTerm == myLastTerm'],
  ['stuck', 'current-term-commit', 'termAt(N) > currentTerm'],
  [
    'nothingFound',
    'election-restriction',
    'lastLogTerm > myLastTerm || lastLogTerm == myLastTerm && lastLogIndex >= myLastIndex',
  ],
  ['nothingFound', 'current-term-commit', 'termAt(N) >= currentTerm - 1'],
  ['nothingFound', 'current-term-commit', 'termAt(N - 1) == currentTerm'],
];
