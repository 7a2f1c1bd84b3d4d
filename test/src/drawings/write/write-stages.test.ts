// The stages of one write, derived from the times of the nodes and the client.
import { expect, test } from 'vitest';
import type { EntryLife } from '../../../../engine/protocol/control/entry-view.ts';
import type { AcceptedAttempt, WriteOutcome } from '../../../../src/analysis/model/typed-write.ts';
import { historyOf } from '../../../../src/drawings/write/entry-life.ts';
import { writeOfRequest } from '../../../../src/drawings/write/request-write.ts';
import { typedProgress } from '../../../../src/drawings/write/write-progress.ts';
import { type TimedEntry, writeStages } from '../../../../src/drawings/write/write-stages.ts';
import {
  writeLabels,
  writeNotes,
  writeTitle,
} from '../../../../src/renderer/features/sequences/write-text.ts';
import { lateResultLine } from '../../../../src/renderer/model/console/late-result.ts';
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
    { index: 9, term: 4, history, leaderId: 1, voters: [1, 2, 3], fate: 'committed', ...facts },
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

test("a client's clock that is ahead moves only the client's stages", () => {
  const [request, fsync] = stagesOf({}, {}, 50).stages;
  expect(request).toMatchObject({ endAt: 101, durationMs: null });
  expect(fsync).toMatchObject({ startAt: 101, endAt: 103, durationMs: 2 });
});

test("a follower's clock that is behind does not move the leader's commit", () => {
  const { committed } = historyOf([
    { nodeId: 1, life: { received: 101, synced: 103, committed: 106, followers: followers(106) } },
    { nodeId: 2, life: { received: 86, synced: 88, committed: 91, followers: [] } },
  ]);
  expect(committed).toBe(106);
});

/** A write that n1 accepted in `term` and that n2 applied after learning of the commit at 109. */
function progressOf(attempt: Partial<AcceptedAttempt>, outcome: WriteOutcome) {
  const lives = [
    {
      nodeId: 1,
      life: { received: 101, synced: 103, committed: 106, applied: 107, followers: followers(106) },
    },
    { nodeId: 2, life: { received: 102, synced: 104, committed: 109, applied: 110, followers: [] } },
  ];
  const accepted = { type: 'accepted', nodeId: 1, at: 101, index: 9, term: 4, voters: [1, 2, 3], lives };
  const attempts = [{ ...accepted, fate: 'committed', ...attempt }];
  return typedProgress(viewAfter(), {
    id: 1,
    command: 'set',
    key: 'a',
    keyCount: 1,
    sentAt: 100,
    attempts,
    outcome,
  });
}

test.each<[string, AcceptedAttempt['forwarder'], string[]]>([
  ['reported by the follower', { nodeId: 2, commitTerm: 4 }, ['commit 1 2']],
  ['known only from its reply', undefined, ['commit 1 2']],
  ['whose commit a later leader announced', { nodeId: 2, commitTerm: 5 }, []],
])('a forwarded write %s goes through the follower', (_name, forwarder, notice) => {
  const { stages } = progressOf({ forwarder }, { type: 'acknowledged', nodeId: 2, at: 111 });
  const path = stages.filter(({ kind }) => !['send', 'fsync', 'ack'].includes(kind));
  expect(path.map(({ kind, from, to }) => `${kind} ${from} ${to}`)).toEqual([
    'request -1 2',
    'forward 2 1',
    ...notice,
    'apply 2 2',
    'reply 2 -1',
  ]);
  expect(path.at(-2)).toMatchObject({ startAt: 109, endAt: 110 });
});

test("the lanes are ordered by ID, and a deposed leader's lane names its term", () => {
  const progress = progressOf({ nodeId: 2, term: 3 }, { type: 'acknowledged', nodeId: 2, at: 111 });
  expect(progress.lanes.map(writeLabels(progress, 0).role).slice(0, 2)).toEqual([
    'follower',
    'leader in term 3',
  ]);
});

test.each<[AcceptedAttempt['fate'], string | undefined]>([
  ['committed', 'Timed out, but committed as entry 9.'],
  ['replaced', 'Timed out, and entry 9 was replaced.'],
  [undefined, undefined],
])('after a timeout, the fate %s is reported as %s', (fate, text) => {
  const progress = progressOf({ fate }, { type: 'unknown', code: 'TIMEOUT', at: 105 });
  expect(lateResultLine(progress.write)?.text).toBe(text);
  expect(writeNotes(progress).includes('stopped waiting')).toBe(fate !== undefined);
});

test('the error of an untraced write does not imply that no node accepted it', () => {
  const outcome = { type: 'failed', at: 2, code: 'ERR' } as const;
  const write = { id: 1, command: 'incrbyfloat', key: 'a', keyCount: 1, sentAt: 1, attempts: [], outcome };
  expect(writeTitle(typedProgress(viewAfter(), { ...write, isUntraced: true }))).toBe(
    'incrbyfloat a failed: ERR.',
  );
});

test.each<[string, WriteOutcome, string[], string]>([
  ['a rejection', { type: 'failed', at: 200, code: 'UNAVAILABLE' }, ['request 3', 'rejection -1'], 'No node'],
  [
    'a retry without a reply',
    { type: 'unknown', at: 200, code: 'TIMEOUT', unanswered: { nodeId: 2, sentAt: 190 } },
    ['request 2'],
    'A retry of set a received no reply',
  ],
  ['an unknown last attempt', { type: 'unknown', at: 200, code: 'TIMEOUT' }, [], 'The outcome of set a'],
])('a write that ends with %s shows only its last attempt', (_name, outcome, expected, title) => {
  const attempts = [{ type: 'rejected', nodeId: 3, at: 110, code: 'NOT_LEADER' }] as const;
  const write = { id: 1, command: 'set', key: 'a', keyCount: 1, sentAt: 100, attempts, outcome };
  const progress = typedProgress({ nodes: [] }, write);
  expect(progress.stages.map(({ kind, to }) => `${kind} ${to}`)).toEqual(expected);
  expect(writeTitle(progress)).toContain(title);
});

test("another program's write has no reply if its client had already closed the connection", () => {
  const reply = { at: 110, kind: 'ok', text: 'OK', isAfterClose: true };
  const write = writeOfRequest({ id: 1, at: 100, node: 1, command: 'set', keys: ['a'], reply });
  expect(write.outcome).toMatchObject({ type: 'unknown' });
});
