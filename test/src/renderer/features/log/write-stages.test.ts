// @vitest-environment node
// The stages of one write, derived from the times of the nodes and the client.
import { expect, test } from 'vitest';
import type { EntryLife } from '../../../../../engine/protocol/control/entry-view.ts';
import { historyOf } from '../../../../../src/renderer/features/log/entry-life.ts';
import { type WriteFacts, writeStages } from '../../../../../src/renderer/features/log/write-stages.ts';

function followers(second: number, third?: number): EntryLife['followers'] {
  return [second, third].map((acknowledged, at) => ({ id: at + 2, sent: 101, acknowledged }));
}

/** n1 is the leader, and n3 does not report its times. */
function stagesOf(leader: Partial<EntryLife> = {}, facts: Partial<WriteFacts> = {}) {
  const life = { received: 101, synced: 103, committed: 106, applied: 107, followers: followers(106) };
  const history = historyOf([
    { nodeId: 1, life: { ...life, ...leader } },
    { nodeId: 2, life: { received: 102, synced: 104, followers: [] } },
  ]);
  const client = { nodeId: 1, sentAt: 100, repliedAt: 108 };
  const nodeIds = [3, 2, 1];
  return writeStages({ history, firstAt: 101, leaderId: 1, nodeIds, voters: nodeIds, client, ...facts });
}

test('includes only stages whose start and end were measured', () => {
  const write = stagesOf();
  expect(write.stages.map((it) => `${it.kind} n${it.nodeId} ${it.startMs}-${it.endMs}`).join(', ')).toBe(
    'request n1 0-1, fsync n1 1-3, send n2 1-2, fsync n2 2-4, ack n2 4-6, apply n1 6-7, reply n1 7-8',
  );
  expect(write).toMatchObject({ commitMs: 6, axisMs: 8, gaps: [{ kind: 'pending', nodeId: 3 }] });
  expect(stagesOf({ followers: followers(106, 109) }).gaps).toEqual([{ kind: 'untimed', nodeId: 3 }]);
});

test.each<[string, Partial<EntryLife>, Partial<WriteFacts>, number[]]>([
  ['the first ack', { followers: followers(106, 109) }, {}, [2]],
  ["the leader's fsync", { synced: 106, followers: followers(105) }, {}, [1]],
  ['the second ack if the leader is slow', { synced: 200, followers: followers(105, 106) }, {}, [3]],
  ['simultaneous acks', { followers: followers(106, 106) }, {}, [3, 2]],
  ['a voter, not a learner', { followers: followers(106, 104) }, { voters: [1, 2] }, [2]],
  ['an unknown node if the voters are unknown', {}, { voters: null }, []],
  ['no node before the commit', { committed: undefined }, {}, []],
])('the majority is completed by %s', (_name, leader, facts, decisive) => {
  expect(stagesOf(leader, facts).decisive).toEqual(decisive);
});

test('an entry that was sent in a probe has no send stage', () => {
  const { stages } = stagesOf({ followers: [{ id: 2, sent: 106, acknowledged: 106 }] });
  expect(stages.filter(({ nodeId }) => nodeId === 2).map(({ kind }) => kind)).toEqual(['fsync', 'ack']);
});

test('a slow node does not stretch the axis', () => {
  expect(stagesOf({ synced: 5000 }).axisMs).toBe(16);
});

test.each([-50, 50])("omits the client's stages if its clock differs by %i ms", (skewMs) => {
  const write = stagesOf({}, { client: { nodeId: 1, sentAt: 100 + skewMs, repliedAt: 108 + skewMs } });
  expect(write).toMatchObject({ hasClientConflict: true, commitMs: 5 });
  expect(write.stages.map(({ kind }) => kind)).toEqual(['fsync', 'send', 'fsync', 'ack', 'apply']);
});

test("shows no request or commit without the leader's times", () => {
  const write = stagesOf({ received: null, synced: null, followers: [] }, { leaderId: null, firstAt: 102 });
  expect(write).toMatchObject({ commitMs: null, decisive: [], stages: [{ kind: 'fsync', startMs: 0 }] });
});
