// @vitest-environment node
// Recordings of tests of other Raft implementations, as the window reads them.
import { afterEach, expect, test } from 'vitest';
import { updateCall } from '../../../../src/analysis/model/call.ts';
import { episodesOf } from '../../../../src/analysis/timeline/episodes.ts';
import { linkTroublesIn } from '../../../../src/analysis/timeline/link-faults.ts';
import { messagesIn } from '../../../../src/analysis/timeline/messages.ts';
import { drawSpaceTime } from '../../../../src/drawings/diagram/space-time.ts';
import { firstConflict, logsOf } from '../../../../src/drawings/logs/node-logs.ts';
import { matches, NO_FILTER } from '../../../../src/renderer/features/messages/call-filter.ts';
import { cutSpansIn } from '../../../../src/renderer/features/timeline/cut-spans.ts';
import { cardContent } from '../../../../src/renderer/features/topology/card-content.ts';
import { cutPairs, linkStates } from '../../../../src/renderer/model/cluster/links.ts';
import { nameNodes, nodeName } from '../../../../src/renderer/model/text/appearance.ts';
import { headlineOf } from '../../../../src/renderer/model/text/episodes.ts';
import { ClusterFeed } from '../../../../src/renderer/store/cluster-store.ts';
import { openRecording } from '../../../../src/renderer/store/recording.ts';
import { hostTape, TapeCursor } from '../../../../src/renderer/store/tape-cursor.ts';
import { HandTurnedHost, settled } from '../hand-turned-host.ts';
import { MemoryBridge } from '../memory-bridge.ts';
import { viewAfter } from '../sample-view.ts';

const NODES = ['S0', 'S1', 'S2'];
const START = 5000;
afterEach(() => nameNodes(new Map()));

async function open(...lines: object[]) {
  const up = NODES.map((n) => ({ t: 0, n, life: 'up', role: 'follower' }));
  const rows = [{ tape: 1, nodes: NODES, startedAt: START }, ...up, ...lines];
  const bridge = new MemoryBridge(viewAfter());
  const feed = new ClusterFeed(bridge, new HandTurnedHost());
  const tape = new TapeCursor(hostTape(bridge), feed);
  await settled();
  const recording = await openRecording(
    new Blob([rows.map((row) => JSON.stringify(row)).join('\n')]),
    'test',
  );
  await tape.open(recording);
  const viewAt = async (t: number) => {
    await tape.goTo(START + t);
    return feed.store.getState().view;
  };
  const openedAt = tape.store.getState().at - START;
  return { recording, openedAt, viewAt, items: () => tape.itemsBetween(START, START + 60_000) };
}

const append = (t: number, id: number, to: string, more = {}) => ({
  t,
  n: 'S0',
  send: id,
  to,
  type: 'AppendEntries',
  body: { term: 1, prevLogIndex: 0, prevLogTerm: 0, entries: 2, entryTerms: [[1, 1]] },
  ...more,
});

test('a recording opens at its first violation, with the calls that witness it', async () => {
  const vote = (t: number, from: string) => [
    { t, n: from, send: t, to: 'S1', type: 'RequestVote', body: { term: 1 }, fields: { CandidateTerm: 1 } },
    { t: t + 1, n: 'S1', recv: t },
    { t: t + 2, n: 'S1', answer: t, body: { term: 1, voteGranted: true }, term: 1, vote: from },
    { t: t + 9, lost: t },
  ];
  const { recording, openedAt } = await open(...vote(10, 'S0'), ...vote(30, 'S2'), {
    t: 90,
    outcome: { result: 'failed', message: 'no leader' },
  });
  expect(openedAt).toBe(32);
  const [finding] = recording.findings;
  expect(finding).toMatchObject({ rule: 'oneVoteATerm', section: '§5.2', nodeId: 2, isHint: false });
  expect(finding.witnesses.map(({ call }) => call)).toMatchObject([
    { from: 1, request: [['CandidateTerm', '1']], before: { vote: 0 }, after: { vote: 1 } },
    { from: 3, isAccepted: true, before: { vote: 1 }, after: { vote: 3 }, lostAt: START + 39 },
  ]);
  expect(recording.all.marks.filter(({ kind }) => kind === 'finding')).toMatchObject([{ at: START + 32 }]);
});

test.each([
  ['failed', 90],
  ['passed', 10],
])('a test that %s without a violation opens at %i ms', async (result, t) => {
  const outcome = { result, message: 'text' };
  const { recording, openedAt } = await open({ t: 10, n: 'S0', role: 'leader', term: 1 }, { t: 90, outcome });
  expect([openedAt, recording.findings, recording.outcome]).toEqual([t, [], outcome]);
});

test('a failed wait opens at the broken link, with its evidence and the applied indexes', async () => {
  const vote = (t: number, term: number, to: string) => [
    { t, n: 'S0', send: t, to, type: 'RequestVote', body: { term, lastLogIndex: 0, lastLogTerm: 0 } },
    { t: t + 1, n: to, recv: t },
  ];
  const { recording, openedAt, viewAt } = await open(
    { t: 1, n: 'S1', apply: { index: 1 }, applied: 1 },
    { t: 2, wait: { id: 1, for: 'leader' } },
    ...vote(100, 1, 'S1'),
    ...vote(110, 1, 'S2'),
    { t: 9000, wait: { id: 1, over: true, isMet: false } },
    { t: 9000, outcome: { result: 'failed', message: 'expected one leader, got none' } },
  );
  const { links } = recording.diagnosis;
  expect(links.map(({ rule, status }) => [rule, status])).toEqual([
    ['link:majority', 'held'],
    ['link:handlers', 'broken'],
  ]);
  expect(openedAt).toBe(links[1].at - START);
  expect(openedAt).toBeLessThan(9000);
  expect(links[1].witnesses[0].call).toMatchObject({ from: 1, type: 'RequestVote' });
  const view = await viewAt(openedAt);
  expect(view.nodes.map((node) => cardContent(view, node, true).stateMetrics[0])).toEqual(
    ['0', '1', '0'].map((value) => ({ label: 'Applied', value })),
  );
});

test('evidence shows a saved vote that the node kept in a new term', async () => {
  const { recording } = await open(
    {
      t: 1,
      cut: ['S1', 'S2'].flatMap((peer) => [
        ['S0', peer],
        [peer, 'S0'],
      ]),
    },
    ...[2, 3, 4, 5].flatMap((term) => [
      {
        t: 1000 * term,
        n: 'S1',
        send: term,
        to: 'S2',
        type: 'RequestVote',
        body: { term, lastLogIndex: 0, lastLogTerm: 0 },
      },
      { t: 1000 * term + 1, n: 'S2', recv: term },
      { t: 1000 * term + 2, n: 'S2', saved: { term, vote: 'S0', last: 0 }, term },
      { t: 1000 * term + 3, n: 'S2', answer: term, body: { term, voteGranted: false } },
      { t: 1000 * term + 4, n: 'S1', reply: term, body: { term, voteGranted: false } },
    ]),
    { t: 6000, outcome: { result: 'failed', message: 'expected one leader, got none' } },
  );
  const { rule, witnesses } = recording.diagnosis.links.at(-1);
  expect([rule, witnesses.find(({ call }) => call).call.after.vote]).toEqual(['link:election', 1]);
});

test('cut links last through a restart and into later parts of the file', async () => {
  const filler = Array.from({ length: 2600 }, () => ({ t: 35, n: 'S1', commit: 0 }));
  const isolated = ['S0', 'S1'].flatMap((peer) => [
    ['S2', peer],
    [peer, 'S2'],
  ]);
  const { recording, viewAt } = await open(
    { t: 10, cut: isolated },
    { t: 20, n: 'S2', life: 'dead' },
    ...filler,
    { t: 40, n: 'S2', life: 'up', role: 'follower' },
    { t: 50, cut: [] },
    { t: 60, n: 'S0', fault: 'disconnected' },
    append(200, 1, 'S1'),
    { t: 201, n: 'S1', recv: 1 },
  );
  const cutsAt = async (t: number) => cutPairs(linkStates((await viewAt(t)).nodes)).join(' ');
  expect([await cutsAt(5), await cutsAt(15), await cutsAt(45)]).toEqual(['', '1,3 2,3', '1,3 2,3']);
  // A delivered request shows that the node is no longer disconnected.
  expect([await cutsAt(55), await cutsAt(65), await cutsAt(201)]).toEqual(['', '1,2 1,3', '']);
  expect(
    cutSpansIn(recording.all.marks).map(({ nodeId, from, to }) => [nodeId, from - START, to - START]),
  ).toEqual([
    [3, 10, 20],
    [3, 40, 50],
    [1, 60, 201],
  ]);
  expect(episodesOf((await viewAt(15)).feed).map((episode) => headlineOf(episode).text)).toEqual([
    'S2 partitioned from S0 and S1',
  ]);
});

test('messages that are lost on a cut link share one short stub, however late the loss is reported', async () => {
  const { recording, items } = await open(
    { t: 1, cut: [['S0', 'S2']] },
    ...[10, 20, 30].map((t) => append(t, t, 'S2')),
    append(40, 40, 'S1'),
    ...[10, 20, 40].map((id) => ({ t: 7000, lost: id })),
  );
  const { arrows } = drawSpaceTime({
    messages: messagesIn(await items(), linkTroublesIn(recording.all.marks)),
    outline: recording.all,
    operations: [],
    nodes: [1, 2, 3],
    nameOf: nodeName,
    from: START,
    to: START + 100,
    origin: START,
    end: START + 7000,
    width: 1000,
    height: 300,
    measure: (text) => 6 * text.length,
  });
  expect(arrows.map(({ message, folded }) => [message.to, folded])).toEqual([
    [3, 3],
    [2, undefined],
  ]);
  for (const { x1, y1, x2, y2 } of arrows) expect(Math.hypot(x2 - x1, y2 - y1)).toBeLessThan(30);
});

test('calls can be filtered, and provide the commands of entries', async () => {
  const { recording, items } = await open(append(10, 1, 'S1', { commands: [[2, 'put x']] }));
  expect([recording.commands.textOf(2, 1), recording.commands.textOf(2, 2)]).toEqual(['put x', undefined]);
  const [call] = (await items()).flatMap(({ item }) =>
    item.type === 'call' ? updateCall(new Map(), item.call) : [],
  );
  const fits = (filter: object) => matches(call, { ...NO_FILTER, ...filter });
  expect([{ node: '2' }, { type: 'AppendEntries' }, { term: '1' }, { index: '2' }].map(fits)).not.toContain(
    false,
  );
  expect([{ node: '3' }, { type: 'RequestVote' }, { term: '2' }, { index: '3' }].map(fits)).not.toContain(
    true,
  );
});

test('a leader of an old term is dimmed, logs part at their first conflict, and faults name their nodes', async () => {
  const { viewAt } = await open(
    { t: 1, n: 'S0', role: 'leader', term: 1, log: [[1, 1]], last: 90 },
    {
      t: 2,
      n: 'S1',
      role: 'leader',
      term: 2,
      log: [
        [1, 1],
        [4, 2],
      ],
      last: 5,
    },
    { t: 3, n: 'S0', fault: 'slow disk' },
    { t: 3, n: 'S2', fault: 'slow disk' },
  );
  const view = await viewAt(3);
  expect(view.nodes.map((node) => cardContent(view, node).isSuperseded)).toEqual([true, false, false]);
  expect(firstConflict(logsOf(view))).toBe(4);
  expect(episodesOf(view.feed).map((episode) => headlineOf(episode).text)).toContain('S0 and S2: slow disk');
});
