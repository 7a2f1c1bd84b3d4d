import { expect, test } from 'vitest';
import { RecoveryTracker } from '../../../../engine/replica/driver/recovery-tracker.ts';

test.each([
  [[], { replayedEntries: 0, skippedEntries: 700, replayMs: 0 }],
  [[250, 400], { replayedEntries: 300, skippedEntries: 400, replayMs: 10 }],
  [[400, 820], { replayedEntries: 700, replayMs: 10 }],
])('a snapshot that arrives after the entries up to %j leaves the measured times', (applied, replay) => {
  const raft = { role: 'follower', commitIndex: 800, lastApplied: 100, log: { lastIndex: 820 } };
  const recovered = { lastIncludedIndex: 100, entries: [], verdicts: [], hardState: { currentTerm: 1 } };
  const loadTimes = { snapshotMs: 3, logMs: 20 };
  const tracker = new RecoveryTracker({ raft, recovered, clock: { now: () => 5 }, loadTimes });
  for (const index of applied) {
    expect(tracker.status().times).toBeUndefined();
    raft.lastApplied = index;
    tracker.afterApply(0);
  }
  raft.lastApplied = 900;
  tracker.snapshotInstalled(900, 2);
  tracker.afterApply(0);
  expect(tracker.status().times).toEqual({ ...loadTimes, ...replay });
});
