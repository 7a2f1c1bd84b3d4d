// Changed rules, and the verdict that a search must reach for each. Without an expression, the rule is off.

import { SAFETY_RULES, type SafetyRule } from '../../../engine/protocol/control/stepping.ts';
import type { SearchResult } from '../../../src/sandbox/search/types.ts';

export type Variant = readonly [verdict: SearchResult['verdict'], rule: SafetyRule, expression?: string];

export const VARIANTS: readonly Variant[] = [
  ...SAFETY_RULES.map((rule): Variant => ['unsafe', rule]),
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
