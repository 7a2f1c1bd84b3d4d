// The rules per message must never accuse a correct Raft, and must name the cause when the same Raft has a bug.
import { expect, test } from 'vitest';
import { judgeTape } from '../../../src/checkers/recording/check-recording.ts';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';
import { type Bug, runRaft } from './concurrent-raft.ts';

test.each(seedsFrom(SEED, 6 * VOLUME))('a correct Raft has no finding (QUORUMLAB_SEED=%i)', (seed) => {
  const tape = runRaft(seed, 10_000);
  const { findings, notSeen } = judgeTape(tape);
  expect(findings).toEqual([]);
  // The model reports no node state and has no clients. Every other rule was checked.
  expect(notSeen).toEqual([
    'termGoesBack',
    'commitGoesBack',
    'logsMatch',
    'committedEntryLost',
    'statesDiffer',
    'linearizable',
  ]);
});

test('a correct Raft has no finding when the start or the middle of its recording is missing', () => {
  const { header, lines } = runRaft(SEED, 3000);
  for (let cut = 7; cut < lines.length; cut += 301) {
    const rest = lines.slice(cut + 150);
    const gap = { number: 0, line: { t: rest[0]?.line.t ?? 0, dropped: 150 } };
    expect(judgeTape({ header: { ...header, continues: true }, lines: rest }).findings).toEqual([]);
    expect(judgeTape({ header, lines: [...lines.slice(0, cut), gap, ...rest] }).findings).toEqual([]);
  }
});

test.each<[Bug, string]>([
  ['ignoresLogInVote', 'voteForOlderLog'],
  ['countsStaleVotes', 'leaderWithoutMajority'],
  ['commitsEarlierTerms', 'commitOfEarlierTerm'],
  ['alwaysTruncates', 'acknowledgedEntryLost'],
  ['doesNotSaveVote', 'voteNotSaved'],
])('the earliest finding for the bug %s is %s', (bug, rule) => {
  expect(judgeTape(runRaft(2, 10_000, bug)).findings[0]?.rule).toBe(rule);
});
