// Typed writes, from the console to the view and the recording.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { withoutValue } from '../../../../src/analysis/model/typed-write.ts';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { TapeWriter } from '../../../../src/analysis/recording/writer.ts';
import { Playback } from '../../../../src/playback/playback.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { openMemoryBackend } from '../memory-launches.ts';
import { allUp, host, leaderId, nodeIds, run, view, watch } from '../watch-backend.ts';

const last = () => view.writes?.at(-1);
const entries = () => last()?.attempts.filter(({ type }) => type === 'accepted') ?? [];
const followers = () => nodeIds().filter((id) => id !== leaderId());
const appliedByAll = () =>
  waitUntil(
    'all nodes apply the entry, and its fate is recorded',
    () =>
      entries().at(-1)?.fate !== undefined &&
      entries()
        .at(-1)
        ?.lives.filter(({ life }) => life.applied).length === 3,
  );

async function type(line: string) {
  const reply = await host.call('console:execute', { line, confirmed: true });
  await host.call('cluster:view', undefined);
  return reply;
}

beforeEach(async () => {
  await watch(await openMemoryBackend());
  await allUp();
});
afterEach(() => host.close());

it('keeps the position and times of a write across a restart, until a reset', async () => {
  await run('load 500');
  const { receipt } = await type('set color blue');
  await appliedByAll();
  // A node can apply a committed entry before its own fsync ends.
  await waitUntil('all nodes sync the entry', () => entries()[0].lives.every(({ life }) => life.synced));
  const [{ nodeId, lives }] = entries();
  expect(last()).toMatchObject({
    id: receipt.writeId,
    key: 'color',
    value: 'blue',
    sessionWait: { endedAt: expect.any(Number) },
  });
  expect(entries()).toMatchObject([
    { nodeId: receipt.node, index: receipt.index, term: receipt.term, fate: 'committed' },
  ]);
  await run(`kill n${nodeId}`);
  await run(`restart n${nodeId}`);
  await allUp();
  const syncTimes = (all) => all.map(({ life }) => life.synced);
  expect(syncTimes(entries()[0].lives)).toEqual(syncTimes(lives));
  await type('reset');
  expect(view.writes).toBeUndefined();
});

it('describes each kind of write, and no read', async () => {
  const cases = [
    ['mset a x b y', { command: 'bulk-set', key: 'a', keyCount: 2 }],
    ['incr a', { outcome: { type: 'acknowledged', isUnchanged: true } }],
    ['txn if a missing then set c 1', { command: 'txn', outcome: { isUnchanged: true } }],
    ['delete a b', { command: 'delete', keyCount: 2 }],
    ['{"command":"set","key":"j","value":1}', { key: 'j' }],
    ['redis set r 1', { command: 'set', key: 'r', value: '1', attempts: [{ nodeId: leaderId() }] }],
    ['redis mset r 2 s 3', { keyCount: 2, outcome: { type: 'acknowledged' } }],
    ['copy r t', { command: 'copy', attempts: [{ fate: 'committed' }] }],
    ['rename t u', { command: 'rename', attempts: [{ fate: 'committed' }] }],
    ['rename missing v', { outcome: { type: 'acknowledged', isUnchanged: true } }],
    [`at n${followers()[0]} redis incr r`, { attempts: [{ forwarder: { nodeId: followers()[0] } }] }],
    [
      `at n${followers()[0]} set d 1`,
      {
        attempts: [{ nodeId: leaderId(), forwarder: { nodeId: followers()[0] } }],
        outcome: { nodeId: followers()[0] },
      },
    ],
  ] as const;
  for (const [line, expected] of cases) {
    await type(line);
    await appliedByAll();
    await waitUntil('the outcome is recorded', () => last().outcome !== null);
    expect(last(), line).toMatchObject(expected);
  }
  await type('get d e');
  expect(last()).toMatchObject({ command: 'set', key: 'd' });
  expect(view.writes).toHaveLength(5);
});

it('follows a retry after an isolated leader has accepted the write', async () => {
  await type('set a 1');
  const isolated = leaderId();
  await run(`partition n${isolated}`);
  const { receipt } = await type('set a 2');
  await waitUntil('both entries have a fate', () => entries().filter(({ fate }) => fate).length === 2);
  expect(entries()).toMatchObject([
    { nodeId: isolated, fate: 'replaced', lives: [{ nodeId: isolated }] },
    { index: receipt.index, fate: 'committed' },
  ]);
});

it('reports a rejection, and a commit after an unknown outcome', async () => {
  const [leader, others] = [leaderId(), followers()];
  for (const id of others) await type(`pause n${id}`);
  const { unknownWrite } = await type(`at n${leader} set a 1`);
  expect(unknownWrite).toEqual({ id: last().id, sentAt: last().sentAt });
  expect([last().outcome.type, entries()[0].fate]).toEqual(['unknown', undefined]);
  await type(`at n${leader} set b 1`);
  expect(last()).toMatchObject({
    attempts: [{ nodeId: leader, code: 'NOT_LEADER' }],
    outcome: { type: 'failed' },
  });
  await type(`resume n${others[0]}`);
  await waitUntil('the entry is committed', () => view.writes[0].attempts[0].fate === 'committed');
}, 20_000);

it('starts no outage with a write that is sent to an isolated node', async () => {
  const [isolated] = followers();
  await type('set a 1');
  await run(`partition n${isolated}`);
  const before = view.outages ?? [];
  expect(await type(`at n${isolated} set a 2`)).toMatchObject({ ok: false });
  await type('set a 3');
  expect(view.outages ?? []).toEqual(before);
}, 20_000);

it('records the attempt that received no reply', async () => {
  const leader = leaderId();
  await run('kill leader --at after-commit --key a');
  await type(`at n${leader} set a 1`);
  expect(last().outcome).toMatchObject({ type: 'unknown', unanswered: { nodeId: leader } });
});

it('follows a Redis write whose leader dies before the reply', async () => {
  const leader = leaderId();
  await run('kill leader --at after-commit --key sold');
  await type('redis incr sold');
  await waitUntil('the entry is committed', () => entries()[0]?.fate === 'committed');
  expect(last()).toMatchObject({
    attempts: [{ nodeId: leader, killPoint: 'after-commit' }],
    outcome: { type: 'unknown' },
  });
});

it('follows a write in step mode', async () => {
  await run('step on');
  await type('set a 1');
  await waitUntil('the leader has synced', () => Boolean(entries()[0]?.lives[0]?.life.synced));
  expect([last().outcome, entries()[0].lives.length]).toEqual([null, 1]);
  await run('settle');
  await waitUntil('the client has its reply', () => last().outcome?.type === 'acknowledged');
});

it('records a write without its value, in lines and in frames', async () => {
  await type('set color secret');
  await appliedByAll();
  const { writes, at } = await host.call('cluster:view', undefined);
  const { text } = await host.call('tape:chunk', { at });
  expect(new Playback(readTape(text)).viewAt(at + 1).writes).toEqual(writes.map(withoutValue));
  expect(text + JSON.stringify(new TapeWriter(0).frame(view))).not.toContain('secret');
});
