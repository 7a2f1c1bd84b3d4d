import { runInNewContext } from 'node:vm';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  DEFAULT_RULES,
  EDITABLE_RULES,
  type RuleCondition,
} from '../../../engine/protocol/control/stepping.ts';
import { type LogTerms, RAFT_SAFETY_RULES } from '../../../engine/raft/safety-rules.ts';
import {
  compileEdits,
  compileRule,
  editWarnings,
  findRuleError,
} from '../../../src/sandbox/rule-language/compile-rule.ts';
import { RULE_DEFINITIONS } from '../../../src/sandbox/rule-language/editable-rules.ts';
import { switchedSafetyRules } from '../../../src/sandbox/rules.ts';
import { property } from '../../support/property.ts';

const RULE = 'current-term-commit';
const RUNS = { runs: 200 };
const logOf = (terms: number[]): LogTerms => ({
  lastIndex: terms.length,
  lastTerm: terms.at(-1) ?? 0,
  termAt: (index) => [0, ...terms][index] ?? null,
});
const INPUTS = { log: logOf([1, 2]), values: [1, 3] };
const inputs = fc.record({
  log: fc.array(fc.nat(3), { maxLength: 4 }).map(logOf),
  first: fc.nat(4),
  second: fc.nat(4),
});

const join = (...parts: (string | fc.Arbitrary<string>)[]): fc.Arbitrary<string> =>
  fc
    .tuple(...parts.map((part) => (typeof part === 'string' ? fc.constantFrom(...part.split(' ')) : part)))
    .map((words) => words.join(' '));
const atom = join('0 1 2 N currentTerm myLastIndex myLastTerm');
const operand = fc.oneof(
  atom,
  join('-', atom),
  join('termAt(', atom, '+ -', atom, ')'),
  join(atom, '+ - *', atom),
);
const comparison = join(operand, '< <= > >= == != === !==', operand);
const condition = fc.oneof(
  comparison,
  join(comparison, '&& ||', '( !(', comparison, ')'),
  join(comparison, '?', 'true false', ':', comparison),
);
const program = join('if(', condition, '){return', condition, '} }else', 'return', condition).filter(
  ({ length }) => length <= 500,
);

it('agrees with JavaScript, in the result and in the values that it shows', () => {
  property(
    fc.tuple(program, inputs),
    ([source, given]) => {
      const { log, first, second } = given;
      const trace: RuleCondition[] = [];
      const result = compileRule(RULE, source)({ log, values: [first, second] }, trace);
      const names = {
        N: first,
        currentTerm: second,
        myLastIndex: log.lastIndex,
        myLastTerm: log.lastTerm,
        termAt: (index: number) => log.termAt(index) ?? -1,
      };
      const expected = runInNewContext(
        `[(() => {${source}})(), ${trace.map(({ values }) => values)}]`,
        names,
      );
      expect([result, trace[0]?.result, result]).toEqual([...expected]);
    },
    RUNS,
  );
});

it('either locates an error in damaged text or returns a boolean', () => {
  property(
    fc.tuple(program, fc.nat(150), fc.nat(5), fc.string({ maxLength: 3 })),
    ([valid, at, removed, inserted]) => {
      const source = valid.slice(0, at) + inserted + valid.slice(at + removed);
      const error = findRuleError(RULE, source);
      if (error === null) expect(compileRule(RULE, source)(INPUTS, [])).toBeTypeOf('boolean');
      else expect(0 <= error.start && error.start <= error.end && error.end <= source.length).toBe(true);
    },
    RUNS,
  );
});

it("has the paper's version of each rule, and mistakes that compile", () => {
  const edits = compileEdits(
    Object.fromEntries(EDITABLE_RULES.map((rule) => [rule, RULE_DEFINITIONS[rule].paper])),
  );
  const edited = switchedSafetyRules(
    () => DEFAULT_RULES,
    () => {},
    { edits: () => edits },
  );
  property(
    inputs,
    ({ log, first, second }) => {
      expect(edited.mayVoteFor(first, second)).toBe(RAFT_SAFETY_RULES.mayVoteFor(first, second));
      for (const name of ['acceptsTerm', 'clearsVote'] as const)
        expect(edited[name](first, second, 'RequestVote')).toBe(
          RAFT_SAFETY_RULES[name](first, second, 'RequestVote'),
        );
      expect(edited.isQuorum(first, second, true)).toBe(RAFT_SAFETY_RULES.isQuorum(first, second, true));
      expect(edited.mustTruncate(log, first > 1, 0, second)).toBe(first > 1);
      expect(edited.followerCommitIndex(log, first, 0, second)).toBe(Math.min(first, second));
      for (const name of ['logMatches', 'isCandidateUpToDate', 'mayCommit'] as const)
        expect(edited[name](log, first, second, 0)).toBe(RAFT_SAFETY_RULES[name](log, first, second, 0));
    },
    RUNS,
  );
  for (const rule of EDITABLE_RULES)
    for (const { expression } of RULE_DEFINITIONS[rule].mistakes)
      expect(findRuleError(rule, expression)).toBeNull();
});

it.each([
  ['division', '7 / 2 == 3 && -7 / 2 == -3 && 7 % 4 == 3 && N / 0 == 0 && N % 0 == 0'],
  ['missing entries', 'termAt(0) == 0 && termAt(-1) == -1 && termAt(99) == -1'],
  ['min and max', 'min(N, 5, 0) == 0 && max(N, currentTerm) == 3'],
  ["the paper's notation", 'log[N + 1].term ≥ 2 ∧ log[N].Term ≤ 1 ∧ N ≠ 2'],
  ["Python's operators", 'False or N is 1 and N is not 2'],
  ['overflow', '9007199254740991 * 5 == 9007199254740991'],
  ['deep parentheses', `${'('.repeat(248)}true${')'.repeat(248)}`],
  ['many branches', `${'if(N>0){}'.repeat(54)}true`],
])('defines %s', (_name, source) => {
  expect(compileRule(RULE, source)(INPUTS)).toBe(true);
});

it.each([
  ['N > constructor', 'column 5: "constructor" is not an input'],
  ['N > 0 &&\n  N', 'line 2, column 3: "N" must be true or false'],
  ['N = 1', 'Use == to compare'],
  ['N >', 'incomplete'],
  ['N > 1.5', 'must be an integer'],
  ['N ≥ 1 and N ≥ x', 'column 15: "x" is not an input'],
  ['termAt(N) = currentTerm', 'Use == to compare'],
  ['if N > 1 { return true }; return false', 'if (A > B)'],
  ['if N > 1:\n  return True', 'without a colon'],
  ['True if N > 1 else False', 'CONDITION ? A : B'],
  ['not N > 1', '!(A)'],
  ['rf.currentTerm > 1', 'Write currentTerm'],
  ['current_term > 1', 'Write currentTerm'],
  ['rf.log[N].Term > 1', 'log[N].term'],
  ['len(log) > 1', 'myLastIndex for the length'],
  ['Math.min(N, 1) > 0', 'Write min'],
  ['N.x > 1', '"N.x" is not allowed'],
  ['N == "1"', 'is not allowed'],
  ['eval(1)', '"eval" is not a function'],
  ['while (true) {}', 'is not allowed'],
  ['const a = 1; a > N', '"const a = 1;" is not allowed'],
  ['if (N > 1) return true', 'Every path'],
  ['N > 1; N > 2', 'has no effect'],
  ['// nothing', 'empty'],
  ['true // \u001b', 'invisible'],
  ['true'.padEnd(501), 'the limit is 500'],
])('rejects invalid rule %#', (source, problem) => {
  const message = findRuleError(RULE, source)?.message;
  expect(message).toContain(problem);
  expect(message).toContain('Inputs: N, currentTerm, commitIndex, myLastIndex, myLastTerm, termAt(i).');
});

it.each(['null', 'nil', 'None'])('reads %s as no vote', (none) => {
  const rule = compileRule('one-vote', `votedFor == ${none}`);
  expect([0, 2].map((votedFor) => rule({ ...INPUTS, values: [votedFor, 1] }))).toEqual([true, false]);
});

it.each([
  ['count > clusterSize // 2', 'Write / to divide'],
  ['count >= clusterSize / 2.0', 'is an integer here'],
  ['count > clusterSize / 2 // as in 5.0 of the notes', undefined],
])('does not misread the division in %s', (source, problem) => {
  expect(findRuleError('quorum', source)?.problem).toEqual(problem && expect.stringContaining(problem));
});

it('requires a number from follower-commit', () => {
  expect(findRuleError('follower-commit', 'leaderCommit > 1')?.problem).toContain('must be a number');
});

it.each([
  ['return true; return false', '"return false" never runs'],
  ['if (votedFor > 0); return false', 'its body is empty'],
  ['votedFor > candidateId // 2', 'starts a comment'],
  ['votedFor == -1', 'votedFor is 0, or null'],
])('accepts %s with a warning', (source, warning) => {
  expect(editWarnings({ 'one-vote': source })).toEqual([expect.stringContaining(warning)]);
});

it('has no warning for a built-in rule', () => {
  for (const rule of EDITABLE_RULES)
    expect(editWarnings({ [rule]: RULE_DEFINITIONS[rule].paper })).toEqual([]);
});
