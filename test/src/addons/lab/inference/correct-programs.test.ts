import { expect, test } from 'vitest';
import { LiveTranslator, translateRun } from '../../../../../src/addons/lab/inference/translate.ts';
import type { TapeLine } from '../../../../../src/analysis/model/recording-line.ts';
import { readTape } from '../../../../../src/analysis/recording/reader.ts';
import { judgeTape } from '../../../../../src/checkers/recording/check-recording.ts';
import { SEED, seedsFrom, VOLUME } from '../../../../support/randomised.ts';
import { compact, type Dialect, runRaft, type Server } from './reordered-raft.ts';

const STEPS = 2500;
const SEEDS = seedsFrom(SEED, 2 * VOLUME);

function expectNoAccusation(lines: readonly TapeLine[], seed: number | undefined) {
  const rows = [{ tape: 1, nodes: ['S0', 'S1', 'S2'] }, ...lines].map((row) => JSON.stringify(row));
  const { verdict, findings, hints } = judgeTape(readTape(rows.join('\n')));
  const conflicts = hints.filter(({ rule }) => rule === 'inferredStateConflict');
  expect({ verdict, findings, conflicts }, `QUORUMLAB_SEED=${seed}`).toEqual({
    verdict: 'ok',
    findings: [],
    conflicts: [],
  });
  expect(lines.some(({ commit = 0 }) => commit > 0)).toBe(true);
}

const withoutIndexes = (entries: Server['log']) =>
  compact(entries.map(({ Term, Command }) => ({ Term, Command })));

const SAVING: Record<string, Dialect> = {
  'entries with indexes and an offset': {
    save: (s) => [s.term, s.vote, compact(s.log.slice(s.snapshot + 1)), s.snapshot],
  },
  'entries with indexes': { save: (s) => [s.term, s.vote, compact(s.log.slice(s.snapshot))] },
  'an offset and a placeholder entry': {
    save: (s) => [
      s.vote,
      s.log[s.snapshot]?.Term,
      withoutIndexes(s.log.slice(s.snapshot)),
      s.snapshot,
      s.term,
    ],
  },
  'one structure without a placeholder entry': {
    emptyIndexes: [1, 0],
    save: (s) => [
      { Log: withoutIndexes(s.log.slice(s.snapshot + 1)), Base: s.snapshot, Vote: s.vote, Term: s.term },
    ],
  },
};

test.each(Object.entries(SAVING))('a program that saves %s is read exactly', (_name, dialect) => {
  const runs = SEEDS.map((seed) => runRaft(seed, STEPS, dialect));
  const { tests, interpretation } = translateRun(runs.map(({ seen }) => seen));
  expect(interpretation.summary).toBe('Read as: the field names of the Raft paper; saved: term, vote, log');
  expect([interpretation.notices, interpretation.problems]).toEqual([[], []]);
  for (const [at, lines] of tests.entries()) {
    expectNoAccusation(lines, SEEDS[at]);
    for (const { id, term, vote, log } of runs[at]?.servers ?? []) {
      const saved = lines.findLast((line) => line.n === `S${id}` && line.saved)?.saved;
      expect(saved).toEqual({ term, vote: vote < 0 ? null : `S${vote}`, last: log.length - 1 });
    }
  }
});

test.each([
  ['no indexes', (s: Server) => withoutIndexes(s.log.slice(s.snapshot))],
  ['no placeholder entry', (s: Server) => compact(s.log.slice(s.snapshot + 1))],
])('a log with %s and no saved offset is inferred from messages', (_name, logOf) => {
  const save = (s: Server) => [s.term, s.vote, logOf(s)];
  const { tests, interpretation } = translateRun(SEEDS.map((seed) => runRaft(seed, STEPS, { save }).seen));
  expect(interpretation.problems).toEqual([expect.stringContaining('saved entries were not checked')]);
  for (const [at, lines] of tests.entries()) expectNoAccusation(lines, SEEDS[at]);
});

test('the index of an empty log does not change the inferred state', () => {
  const statesOf = (lines: readonly TapeLine[]) =>
    JSON.stringify(lines.map(({ fields: _fields, ...line }) => line));
  for (const seed of SEEDS) {
    const [expected = []] = translateRun([runRaft(seed, STEPS, {}).seen]).tests;
    expectNoAccusation(expected, seed);
    const [fromZero = []] = translateRun([runRaft(seed, STEPS, { emptyIndexes: [-1, -1] }).seen]).tests;
    expect(statesOf(fromZero) === statesOf(expected)).toBe(true);
    const translator = new LiveTranslator();
    const live = runRaft(seed, STEPS, { emptyIndexes: [1, 1] }).seen.flatMap((seen) =>
      translator.translate(seen),
    );
    expect(statesOf(live) === statesOf(expected)).toBe(true);
  }
});
