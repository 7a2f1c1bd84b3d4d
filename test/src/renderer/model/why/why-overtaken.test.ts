// @vitest-environment node
// Elections that are easily told wrongly: overtaken by the next term, after a failed hand-over, among logs of three lengths.
import { expect, test } from 'vitest';
import { episodesOf } from '../../../../../src/analysis/timeline/episodes.ts';
import { explain } from '../../../../../src/renderer/model/why/explain.ts';
import { asks, cardOf, died, happened, runs } from './why-cards.ts';

test('its term is not said to have brought no leader', () => {
  const starts = { type: 'electionStarted', preVote: false, reason: 'heard nobody', rule: 'E2' } as const;
  const logEnd = { index: 9, term: 2 };
  const elected = { type: 'leaderElected', rule: 'E4' } as const;
  const episodes = episodesOf([
    happened(1, 2, { ...elected, term: 2, leaderId: 2, votes: [1, 2] }),
    happened(9000, 3, { ...starts, term: 3, logEnd }),
    happened(9300, 1, { ...starts, term: 4, logEnd }),
    happened(9400, 3, { ...elected, term: 3, leaderId: 3, votes: [1, 3] }),
  ]);
  const context = { episodes, standstill: null, experiment: null, broken: null };
  const answers = episodes.map((episode) => explain({ episode, item: null }, context)?.answer);
  expect(answers.at(-1)).toBe('Both logs were equally up to date. n3 campaigned first.');
});

test('a successor that wins only a later term is compared with its rival, in question and answer', () => {
  const chosen = { type: 'electionStarted', term: 3, preVote: false, reason: 'asked', rule: 'E10' } as const;
  const { question, answer } = cardOf('election', [
    happened(9000, 1, { type: 'transferStarted', term: 2, target: 3, rule: 'E10' }),
    happened(9001, 3, { ...chosen, logEnd: { index: 9, term: 2 } }),
    asks(9200, 2, { term: 4, index: 8 }),
    asks(9300, 3, { term: 5, index: 9 }),
    happened(9310, 3, { type: 'leaderElected', term: 5, leaderId: 3, votes: [2, 3], rule: 'E4' }),
  ]);
  expect(question).toBe('Why is n3 the leader, and not n2?');
  expect(answer).toBe('n3 campaigned first. n3 had entry 9, which n2 lacked.');
});

test('of entries that a rival lacks the first may be committed, though the last is on the winner alone', () => {
  const votes = (at: number, voter: number, index: number) =>
    happened(at, voter, {
      ...{ type: 'voteCast', term: 3, candidate: 2, preVote: false, granted: true },
      ...{ reason: '', rule: 'E5', logEnd: { index, term: 2 }, candidateLogEnd: { index: 30, term: 2 } },
    });
  const { question, otherwise } = cardOf('election', [
    died(9000, 1),
    asks(9100, 2, { term: 3, index: 30 }),
    ...[votes(9105, 3, 10), votes(9106, 4, 20), votes(9107, 5, 20)],
    happened(9110, 2, { type: 'leaderElected', term: 3, leaderId: 2, votes: [2, 3, 4], rule: 'E4' }),
  ]);
  expect(question).toBe('Why is n2 the leader, and not n3?');
  expect(otherwise?.text).toContain('a client may have received an acknowledgement');
});

test('a leader that is back from its death, asks first and is refused, is the rival', () => {
  const answers = (at: number, voter: number, candidate: number, granted: boolean) =>
    happened(at, voter, {
      ...{ type: 'voteCast', term: 3, candidate, preVote: false, granted, reason: '', rule: 'E5' },
      logEnd: { index: voter === 1 ? 5 : 9, term: 2 },
      candidateLogEnd: { index: candidate === 1 ? 5 : 9, term: 2 },
    });
  const { question, answer } = cardOf('election', [
    ...[died(9000, 1), runs(9050, 1), asks(9100, 1, { term: 3, index: 5 })],
    ...[answers(9105, 2, 1, false), answers(9106, 3, 1, false)],
    ...[asks(9200, 3, { term: 3, index: 9 }), answers(9205, 2, 3, true)],
    happened(9210, 3, { type: 'leaderElected', term: 3, leaderId: 3, votes: [2, 3], rule: 'E4' }),
  ]);
  expect(question).toBe('Why is n3 the leader, and not n1?');
  expect(answer).toMatch(/^n3 had 4 entries, which n1 lacked/);
});
