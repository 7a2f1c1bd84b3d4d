import { expect, test } from 'vitest';
import { reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { electionContext } from '../../../../src/drawings/election/current-election.ts';
import { chooseSubject } from '../../../../src/drawings/overview/subject.ts';
import { episodesIn } from '../../../../src/renderer/model/playback/feed-episodes.ts';
import { recordRun } from '../election/recorded-run.ts';

test.each([
  ['set a 1; get a; load 20', 'write'],
  ['set a 1; kill leader; get a; heal', 'write election logs'],
  ['kill follower; set a 1; kill follower; heal', 'logs write election logs'],
  ['set a 1; partition leader; heal', 'write election logs'],
  ['partition follower; set a 1; heal', 'logs write logs'],
  ['fault follower sync-delay 50; set a 1; slow leader follower 20', 'logs write logs'],
  ['pause follower; set a 1; heal; step-down', 'logs write logs election'],
  ['set a 1; cut leader follower', 'write logs'],
  ['restart follower; restart leader', 'logs election'],
  ['member add; timing paper', 'logs election'],
  ['set a 1; corrupt follower', 'write logs'],
  ['fault leader sync-hangs; set a 1; get a; get a; get a', 'logs write election'],
])('after the launch, "%s" shows only: %s', async (script, expected) => {
  const run = await recordRun({ seed: 1, nodes: 3, pace: 1, isLate: false, lines: script.split('; ') });
  const subjects: string[] = [];
  let view = run.first;
  for (const batch of run.batches) {
    view = reduceBatch(view, batch);
    const { subject } = chooseSubject(view, episodesIn(view.feed), electionContext(view));
    if (subject !== subjects.at(-1)) subjects.push(subject);
  }
  expect(subjects.join(' ')).toBe(`election ${expected}`);
});

test('a partition decides the subject only when all of its cuts are in effect', async () => {
  const lines = ['set a 1', 'partition follower'];
  const run = await recordRun({ seed: 1, nodes: 3, pace: 1, isLate: false, lines });
  const all = run.batches.flatMap(({ items }) => items);
  const firstCut = all.findIndex(
    (item) => item.type === 'event' && item.event.event.type === 'faultsChanged',
  );
  const isDone = (item) => item.type === 'clusterAction' && item.action.outcome === 'done';
  const running = all.slice(0, firstCut + 1).filter((item) => !isDone(item));
  const subjectAfter = (items) => {
    const at = all[firstCut].event.at + 10_000;
    const view = reduceBatch(run.first, { sequence: run.first.sequence + 1, at, dropped: 0, items });
    return chooseSubject(view, episodesIn(view.feed), electionContext(view)).subject;
  };
  expect([running, [...running, ...all.filter(isDone)]].map(subjectAfter)).toEqual(['write', 'logs']);
});

test('an election does not replace a waiting write or the subject of a lesson', async () => {
  const run = await recordRun({ seed: 1, nodes: 3, pace: 1, isLate: false, lines: ['set a 1', 'step-down'] });
  const view = run.batches.reduce(reduceBatch, run.first);
  const subjectWith = (changes: Partial<typeof view>) =>
    chooseSubject({ ...view, ...changes }, episodesIn(view.feed), electionContext(view)).subject;
  expect(subjectWith({})).toBe('election');
  expect(subjectWith({ writes: view.writes?.map((write) => ({ ...write, outcome: null })) })).toBe('write');
  const show = { at: run.first.at, view: 'log' };
  const lesson = { title: '', about: '', step: 1, steps: 1, lines: [], waitsFor: null, ended: null, show };
  expect(subjectWith({ lesson })).toBe('logs');
});
