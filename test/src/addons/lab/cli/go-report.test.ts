import { stripVTControlCharacters } from 'node:util';
import { expect, it } from 'vitest';
import { describeReport, safeOutput } from '../../../../../src/addons/lab/cli/go-report.ts';
import { explainTest } from '../../../../../src/addons/lab/go/explain-test.ts';
import { Summary } from '../../../../../src/addons/lab/go/summary.ts';
import type { TapeVerdict } from '../../../../../src/checkers/recording/check-recording.ts';

const passed = { result: 'passed' } as const;
const ok: TapeVerdict = {
  verdict: 'ok',
  findings: [],
  hints: [],
  notSeen: [],
  operations: 0,
  dropped: 0,
  reason: null,
  hasAnswers: true,
};
const violation: TapeVerdict = {
  ...ok,
  verdict: 'violation',
  findings: [
    { rule: 'voteNotSaved', witnesses: [2], message: 'S1 granted a vote', at: 2305, count: 7 },
    { rule: 'oneVoteATerm', witnesses: [3], message: 'S1 voted twice' },
  ],
};
const textOf = (summary: Summary) => describeReport(summary.report(false), 'out').join('\n');

it('groups tests by their earliest violation and keeps three examples', () => {
  const summary = new Summary();
  const examples = [1, 2, 3, 4, 5].flatMap((run) => summary.addTest('TestA', run, passed, violation));
  for (const example of examples) example.recording = `out/run-${example.run}/TestA.tape.jsonl`;
  expect(examples).toHaveLength(3);
  expect(summary.report(false)).toMatchObject({
    verdict: 'violation',
    findings: [{ rule: 'voteNotSaved', tests: 5 }],
  });
  const text = stripVTControlCharacters(textOf(summary));
  expect(text).toContain('5 tests: 5 passed. 5 of them violated a rule of Raft.');
  expect(text).toContain(
    '(Figure 2)\n  TestA, which passed, at 2.305 s; 7 times in all\n  S1 granted a vote.',
  );
  expect(text).toContain('quorumlab recording open out/run-1/TestA.tape.jsonl');
});

it('is ok only after a complete check', () => {
  const summary = new Summary();
  expect(summary.report(false).verdict).toBe('undecided');
  summary.addTest('TestB', 1, passed, ok);
  expect([summary.report(false).verdict, summary.report(true).verdict]).toEqual(['ok', 'undecided']);
  summary.addProblem('The trace reached its limit.');
  expect(summary.report(false).verdict).toBe('undecided');
  summary.addTest('TestC', 1, { result: 'failed' }, ok);
  expect(summary.report(false).verdict).toBe('failed');
});

it('begins with a test that was not checked, and does not pass', () => {
  const summary = new Summary();
  summary.addTest('TestA', 1, passed, ok);
  summary.addTest('TestB', 1, passed, null);
  summary.addUnchecked('TestB', 'noCalls');
  expect(summary.report(false).verdict).toBe('undecided');
  expect(stripVTControlCharacters(textOf(summary))).toMatch(/^TestB was not checked, because no Raft server/);
  expect(textOf(summary)).not.toContain('No violation was found');
});

it('reports a failed test as failed although nothing was checked', () => {
  const summary = new Summary();
  summary.addTest('TestA', 1, { result: 'failed' }, null);
  expect(summary.report(false).verdict).toBe('failed');
});

it('groups failures by their broken link, and separates the cause from other findings', () => {
  const summary = new Summary();
  const [cause, other] = violation.findings;
  const outcome = { result: 'failed', message: 'no agreement' } as const;
  for (const [run, link] of ['commit', 'apply', 'apply'].entries()) {
    const broken = { link, evidence: {} };
    const diagnosis = { wait: { isRecorded: false }, links: [], broken, cause, others: [other] };
    const explanation = { ...explainTest(null, outcome), diagnosis, alsoFound: [other], isChecked: true };
    summary.addTest('TestA', run, outcome, violation);
    summary.addExplanation('TestA', run, outcome, explanation);
  }
  expect(summary.report(false).explanations.map(({ tests }) => tests)).toEqual([2, 1]);
  const text = stripVTControlCharacters(textOf(summary));
  expect(text).toMatch(
    /TestA failed: no agreement\n {2}Cause: .*\n {4}S1 granted a vote.\n {2}Also found: .*\n {4}S1 voted twice.\n.*1 more time/,
  );
  expect(text.match(/S1 granted a vote/g)).toHaveLength(2);
});

it('lists a rule as not checked only if no test had the data', () => {
  const summary = new Summary();
  summary.addTest('TestA', 1, passed, { ...ok, notSeen: ['voteNotSaved', 'noProgress'] });
  summary.addTest('TestB', 1, passed, { ...ok, notSeen: ['voteNotSaved'] });
  expect(summary.report(false).notSeen).toEqual(['voteNotSaved']);
  expect(textOf(summary)).toContain('Not checked for lack of data: saved votes.');
});

it('counts the passing runs of the same test that have each finding of a failure', () => {
  const summary = new Summary();
  const outcome = { result: 'failed' } as const;
  summary.addExplanation('TestA', 1, outcome, {
    ...explainTest(null, outcome),
    alsoFound: violation.findings,
    isChecked: true,
  });
  summary.addTest('TestA', 1, outcome, violation);
  summary.addTest('TestB', 1, passed, violation);
  summary.addTest('TestA', 2, passed, { ...violation, findings: violation.findings.slice(1) });
  summary.addTest('TestA', 3, passed, ok);
  expect(textOf(summary)).toMatch(
    /; in 0 of 2 passing runs\n +S1 granted.*\n.*; also in 1 of 2 passing runs\n +S1 voted/,
  );
});

it("does not let a program's text control the terminal", () => {
  const summary = new Summary();
  const outcome = { result: 'failed', message: 'no leader\u001b[2J' } as const;
  summary.addExplanation('TestA', 1, outcome, { ...explainTest(null, outcome), isChecked: true });
  expect(textOf(summary)).toContain('no leader\\u001b[2J');
  expect(safeOutput(['\u001b[31mred\u001b[0m\tx\u001b]0;title\u0007\r'])).toBe(
    'red\tx\\u001b]0;title\\u0007\n',
  );
});
