import { expect, test } from 'vitest';
import { Random } from '../../../../engine/platform/random.ts';
import {
  DEFAULT_RULES,
  EDITABLE_RULES,
  type EditableRule,
} from '../../../../engine/protocol/control/stepping.ts';
import { runSearch } from '../../../../src/backend/what-if/run-search.ts';
import { RULE_DEFINITIONS } from '../../../../src/sandbox/rule-language/editable-rules.ts';
import { searchRequestOf } from '../../../../src/shared/what-if/report.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';

/** Returns the paper's rule or a common mistake, with a random exception. */
function generateVariant(rule: EditableRule, random: Random): string {
  const { parameters, readsLog, returnsNumber, paper, mistakes } = RULE_DEFINITIONS[rule];
  const flags = parameters.filter((name) => /^(is|has)/.test(name));
  const numbers = parameters.filter((name) => !flags.includes(name));
  if (readsLog) numbers.push('myLastIndex', 'myLastTerm', `termAt(${random.pick(numbers)})`);
  const operand = (): string => random.pick(numbers) + random.pick(['', '', ' + 1', ' - 1', ' + 3', ' / 2']);
  const condition =
    numbers.length === 0 || (flags.length > 0 && random.chance(0.3))
      ? random.pick(['', '!']) + random.pick(flags)
      : `${operand()} ${random.pick(['<', '>', '>=', '==', '!='])} ${operand()}`;
  const base = random.chance(0.7) ? paper : random.pick(mistakes).expression;
  return `if (${condition}) return ${returnsNumber ? operand() : random.chance(0.6)}; ${base}`;
}

const GENERATED = seedsFrom(SEED, 2 * VOLUME).flatMap((seed) => {
  const random = new Random(seed);
  return EDITABLE_RULES.map((rule) => [seed, rule, generateVariant(rule, random)] as const);
});

test.each(GENERATED)(
  'seed %i: %s = %j has a verdict',
  async (seed, rule, expression) => {
    const request = searchRequestOf({ rules: DEFAULT_RULES, edits: { [rule]: expression }, seed });
    const { report, end } = await runSearch({ ...request, budgetMoves: 2_000 * VOLUME }, () => {});
    expect((end?.step?.violations.length ?? 0) > 0).toBe(report.verdict === 'unsafe');
  },
  60_000,
);

test('a truncation rule under which a write fails is unsafe', async () => {
  const edits = { truncation: 'hasConflict || myLastIndex > lastNewIndex + 3' };
  const { report } = await runSearch(searchRequestOf({ rules: DEFAULT_RULES, edits, seed: 1 }), () => {});
  expect(report.verdict).toBe('unsafe');
}, 60_000);
