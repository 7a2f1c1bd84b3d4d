// The stages of one write, derived from the times of the nodes and the client.
import { expect, test } from 'vitest';
import type { EntryLife } from '../../../../engine/protocol/control/entry-view.ts';
import { historyOf } from '../../../../src/analysis/write/entry-life.ts';
import { typedProgress } from '../../../../src/analysis/write/write-progress.ts';
import { type TimedEntry, writeStages } from '../../../../src/analysis/write/write-stages.ts';
import { writeTitle } from '../../../../src/renderer/features/write/write-text.ts';
import { viewAfter } from '../../renderer/sample-view.ts';

function followers(second: number, third?: number): EntryLife['followers'] {
  return [second, third].map((acknowledged, at) => ({ id: at + 2, sent: 101, acknowledged }));
}

/** n1 is the leader. */
function stagesOf(leader: Partial<EntryLife> = {}, facts: Partial<TimedEntry> = {}, skewMs = 0) {
  const life = { received: 101, synced: 103, committed: 106, applied: 107, followers: followers(106) };
  const history = historyOf([
    { nodeId: 1, life: { ...life, ...leader } },
    { nodeId: 2, life: { received: 102, synced: 104, followers: [] } },
    { nodeId: 3, life: { received: 102, synced: 105, followers: [] } },
  ]);
  const outcome = { type: 'acknowledged', nodeId: 1, at: 108 + skewMs } as const;
  return writeStages(
    { index: 9, history, leaderId: 1, voters: [1, 2, 3], fate: 'committed', ...facts },
    { id: 1, command: 'set', key: 'a', keyCount: 1, sentAt: 100 + skewMs, attempts: [], outcome },
  );
}

test.each<[string, Partial<EntryLife>, Partial<TimedEntry>, number[] | undefined]>([
  ['the leader and the first ack', { followers: followers(106, 109) }, {}, [1, 2]],
  ['two followers if the leader is slow', { synced: 200, followers: followers(105, 106) }, {}, [2, 3]],
  ['the earlier fsync of simultaneous acks', { followers: followers(106, 106) }, {}, [1, 2]],
  ['without learners', { followers: followers(106, 105) }, { voters: [1, 2] }, [1, 2]],
  ['unknown without the voters', {}, { voters: [] }, undefined],
  ['unknown without the time of an fsync', { received: null }, {}, undefined],
])('the majority is %s', (_name, leader, facts, disks) => {
  expect(stagesOf(leader, facts).commit?.disks).toEqual(disks);
});

test('an entry that was sent in a probe has no send stage', () => {
  const { stages } = stagesOf({ followers: [{ id: 2, sent: 106, acknowledged: 106 }] });
  expect(stages.filter(({ from, to }) => from === 2 || to === 2).map(({ kind }) => kind)).toEqual([
    'fsync',
    'ack',
  ]);
});

test("a client's clock that is ahead moves the stages, but keeps their measured durations", () => {
  const [request, fsync] = stagesOf({}, {}, 50).stages;
  expect(request).toMatchObject({ startAt: 150, durationMs: null });
  expect(fsync).toMatchObject({ startAt: request.endAt, durationMs: 2 });
});

test('the error of an untraced write does not imply that no node accepted it', () => {
  const outcome = { type: 'failed', at: 2, code: 'ERR' } as const;
  const write = { id: 1, command: 'incrbyfloat', key: 'a', keyCount: 1, sentAt: 1, attempts: [], outcome };
  expect(writeTitle(typedProgress(viewAfter(), { ...write, isUntraced: true }))).toBe(
    'incrbyfloat a failed: ERR.',
  );
});
