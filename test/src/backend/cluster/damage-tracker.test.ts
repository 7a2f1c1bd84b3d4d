// Who may be wiped.
import { expect, test } from 'vitest';
import { DamageTracker } from '../../../../src/backend/cluster/damage-tracker.ts';
import { sampleStatus } from '../sample-values.ts';

const ALL = [1, 2, 3];
const placeIn = (number) => ({ file: `segment-00000000000${number}.log`, offsetBytes: 500 });
const record = (index, segment = 1) => ({ ...placeIn(segment), bit: 0, index, batchEnd: index + 2 });

test('damage counts from when it is done until its node has fetched what it lost, whether that runs or not', () => {
  const voters = new DamageTracker(() => {});
  const steps = [
    () => voters.corrupted(2, record(1)),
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

test.each([
  ['unsynced', null, false],
  ['unsynced', { lastIndex: 1, bytes: 0, isLossless: true }, true],
  [undefined, null, true],
])(
  'after a power cut with damage %s and report %j, a wipe is allowed: %s',
  (injectedDamage, report, isAllowed) => {
    const voters = new DamageTracker(() => {});
    voters.observe({ ...sampleStatus(2), injectedDamage });
    voters.powerCut(2, report);
    expect(voters.canDoWithout(3, ALL)).toBe(isAllowed);
  },
);

test('a learner is no voter', () => {
  const voters = new DamageTracker(() => {});
  const status = sampleStatus(1);
  const configuration = { voters: [1, 2], votersOutgoing: [], learners: [3] };
  voters.observe({ ...status, raft: { ...status.raft, configuration } });
  expect([2, 3].map((id) => voters.canDoWithout(id, ALL))).toEqual([false, true]);
});

test('damage ends when compaction has deleted every damaged segment', () => {
  const voters = new DamageTracker(() => {});
  const indexAfter = (number) => {
    const status = sampleStatus(2);
    voters.observe({ ...status, disk: { ...status.disk, oldestSegment: placeIn(number).file } });
    return voters.of(2)?.index;
  };
  voters.corrupted(2, record(90, 2));
  voters.corrupted(2, record(5));
  expect([1, 2, 3].map(indexAfter)).toEqual([5, 90, undefined]);
});

test.each([
  { when: 'the snapshot ends inside the batch', index: 6, remains: true },
  { when: 'the snapshot includes the batch', index: 7, remains: false },
  { when: 'fsync did not write the snapshot', index: 7, unsynced: placeIn(1), remains: true },
])('corruption remains if $when: $remains', ({ index, unsynced, remains }) => {
  const voters = new DamageTracker(() => {});
  const status = sampleStatus(2);
  voters.corrupted(2, record(5));
  voters.observe({
    ...status,
    injectedPlaces: { unsynced },
    disk: { ...status.disk, snapshots: [{ index }] },
  });
  expect(voters.of(2)?.cause).toBe(remains ? 'corruption' : undefined);
});

test('a snapshot with a flipped bit covers nothing, and a newer snapshot covers it', () => {
  const voters = new DamageTracker(() => {});
  const status = sampleStatus(2);
  const bitFlip = { file: 'snapshot-000000000009-000000000001.snap.tmp', offsetBytes: 3 };
  const causeWith = (...snapshots) => {
    voters.observe({ ...status, injectedPlaces: { bitFlip }, disk: { ...status.disk, snapshots } });
    return voters.of(2)?.cause;
  };
  voters.corrupted(2, record(5));
  expect(causeWith({ index: 9 })).toBe('corruption');
  expect(causeWith({ index: 12 }, { index: 9 })).toBeUndefined();
});
