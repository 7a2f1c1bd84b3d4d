// Who may be wiped.
import { expect, test } from 'vitest';
import { DamageTracker } from '../../../../src/backend/cluster/damage-tracker.ts';
import { sampleStatus } from '../sample-values.ts';

const ALL = [1, 2, 3];

test('damage counts from when it is done until its node has fetched what it lost, whether that runs or not', () => {
  const voters = new DamageTracker(() => {});
  const steps = [
    () => voters.corrupted(2, 1),
    () => voters.observe(sampleStatus(2)),
    () => voters.starting(2),
    () => voters.observe({ ...sampleStatus(2), alarms: ['refetching'] }),
    () => voters.starting(2),
    () => voters.observe(sampleStatus(2)),
  ];
  const allowed = steps.map((step) => {
    step();
    return voters.canDoWithout(3, ALL);
  });
  expect(allowed).toEqual([false, false, false, false, false, true]);
});

test('a learner is no voter', () => {
  const voters = new DamageTracker(() => {});
  const status = sampleStatus(1);
  const configuration = { voters: [1, 2], votersOutgoing: [], learners: [3] };
  voters.observe({ ...status, raft: { ...status.raft, configuration } });
  expect([2, 3].map((id) => voters.canDoWithout(id, ALL))).toEqual([false, true]);
});

test('damage ends when compaction has deleted every damaged segment', () => {
  const voters = new DamageTracker(() => {});
  const placeIn = (number) => ({ file: `segment-00000000000${number}.log`, offsetBytes: 0 });
  const indexAfter = (number) => {
    const status = sampleStatus(2);
    voters.observe({ ...status, disk: { ...status.disk, oldestSegment: placeIn(number).file } });
    return voters.of(2)?.index;
  };
  voters.corrupted(2, 90, placeIn(2));
  voters.corrupted(2, 5, placeIn(1));
  expect([1, 2, 3].map(indexAfter)).toEqual([5, 90, undefined]);
});
