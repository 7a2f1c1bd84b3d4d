// The cells of a failover that is shown slowly: how far the logs were, and of which terms.
import { expect, test } from 'vitest';
import type { ClusterItem, NodeView } from '../../../../../src/analysis/model/cluster-view.ts';
import { nodesAt } from '../../../../../src/renderer/model/playback/logs-at.ts';
import { killed, processOf, START, statusItem, viewAfter } from '../../sample-view.ts';

const told = (at: number, event: object, nodeId = 2) => ({
  at: START + at,
  item: { type: 'event', event: { nodeId, sequence: at, at: START + at, event } } as ClusterItem,
});
const entries = {
  received: [
    [121, 130, START + 10],
    [131, 131, START + 20],
  ],
  followers: [],
};
const ITEMS = [told(40, { type: 'messages', messages: [], dropped: 0, entries })];

function logOfN2(nodes: readonly NodeView[], at: number) {
  const raft = nodesAt(nodes, ITEMS, START + at).find(({ process }) => process.nodeId === 2)?.status?.raft;
  return { lastIndex: raft?.lastIndex, lastRun: raft?.logTerms.at(-1) };
}

test('entries stay when their leader dies, and keep its term under the next one', () => {
  const leaderless = viewAfter({ type: 'process', process: killed(1) });
  const before = leaderless.nodes[1]?.status?.raft.logTerms.at(-1);
  expect(before?.[1]).toBe(4);
  expect(logOfN2(leaderless.nodes, 15)).toEqual({ lastIndex: 130, lastRun: before });
  const logTerms = [
    [1, 4],
    [131, 5],
  ] as const;
  const elected = viewAfter(
    { type: 'process', process: killed(1) },
    statusItem(2, { at: START, raft: { currentTerm: 5 } }),
    statusItem(3, { at: START, raft: { role: 'leader', currentTerm: 5, lastIndex: 131, logTerms } }),
  );
  expect(logOfN2(elected.nodes, 25)).toEqual({ lastIndex: 131, lastRun: [131, 5] });
});

test('a leader that has died keeps what its followers have of it', () => {
  const view = viewAfter({ type: 'process', process: killed(1) });
  expect(view.nodes[0]?.lastWords?.raft.lastIndex).toBe(120);
  const [dead] = nodesAt(view.nodes, ITEMS, START + 15);
  expect(dead?.lastWords?.raft).toMatchObject({ lastIndex: 130, logTerms: [[1, 4]] });
});

test('the first entry of a new leader is not taken for one of the term before, while it is still shown as a candidate', () => {
  const view = viewAfter(
    { type: 'process', process: killed(1) },
    statusItem(2, { at: START + 15, raft: { role: 'candidate', currentTerm: 5, lastIndex: 130 } }),
  );
  const [dead, candidate] = nodesAt(view.nodes, ITEMS, START + 25);
  expect([dead?.lastWords?.raft.lastIndex, candidate?.status?.raft.lastIndex]).toEqual([130, 130]);
});

test('no follower is ahead of its leader, and all figures of a node are of one moment', () => {
  const synced = [[121, 130, START + 11]];
  const items = [
    told(40, {
      type: 'messages',
      messages: [],
      dropped: 0,
      entries: { ...entries, synced, committed: [[119, 128, START + 12]] },
    }),
  ];
  const [leader, follower] = nodesAt(viewAfter().nodes, items, START + 15);
  for (const node of [leader, follower]) {
    expect(node?.status?.raft).toMatchObject({ lastIndex: 130, commitIndex: 128, lastLogTerm: 4 });
  }
  expect(follower?.status?.disk.syncedIndex).toBe(130);
});

test('a former leader gets the entries of the next term', () => {
  const runs = [
    [1, 4],
    [101, 5],
  ] as const;
  const view = viewAfter(
    statusItem(1, {
      at: START + 10,
      raft: { currentTerm: 5, lastIndex: 100, commitIndex: 100, logTerms: [[1, 4]] },
    }),
    ...[2, 3].map((id) =>
      statusItem(id, {
        at: START,
        raft: {
          ...{ role: id === 2 ? ('leader' as const) : ('follower' as const), currentTerm: 5 },
          ...{ lastIndex: 150, commitIndex: 150, logTerms: runs },
        },
      }),
    ),
  );
  const caughtUp = { received: [[101, 150, START + 12]], committed: [[101, 150, START + 14]], followers: [] };
  const items = [told(40, { type: 'messages', messages: [], dropped: 0, entries: caughtUp }, 1)];
  const n1 = (at: number) => nodesAt(view.nodes, items, START + at)[0]?.status?.raft;
  expect(n1(11)).toMatchObject({ lastIndex: 100, commitIndex: 100, logTerms: [[1, 4]] });
  expect(n1(20)).toMatchObject({ lastIndex: 150, commitIndex: 150, logTerms: runs });
});

test('a commit is shown once a majority is seen to hold it, and stays when a majority has lost it', () => {
  const configuration = { voters: [1, 2, 3, 4, 5], votersOutgoing: [], learners: [] };
  const says = (nodeId: number, at: number, raft = {}) =>
    statusItem(nodeId, { at: START + at, raft: { configuration, ...raft } });
  const further = { lastIndex: 140, commitIndex: 136, lastApplied: 136 };
  const commits = (...items: ClusterItem[]) => {
    const { nodes } = viewAfter(
      ...[4, 5].map((id) => ({ type: 'process', process: processOf(id) }) as const),
      ...[says(1, 0, { role: 'leader' }), says(3, 0), says(4, 0), says(5, 0), says(2, 100, further)],
      ...items,
    );
    return nodesAt(nodes, [], START + 110).map(({ status }) => status?.raft.commitIndex);
  };
  expect(commits()).toEqual([120, 120, 118, 118, 118]);
  expect(commits(says(3, 101, { lastIndex: 130 }), says(2, 102, further))).toEqual([130, 130, 118, 118, 118]);
  expect(commits(says(3, 101, further))).toEqual([136, 136, 136, 118, 118]);
  const refetching = { refetching: { untilIndex: 136 } };
  expect(commits(...[3, 4, 5].map((id) => says(id, 101, refetching)))).toEqual([136, 136, 118, 118, 118]);
});

test('what was committed in an earlier term stays so while its other holder is dead', () => {
  const logTerms = [
    [1, 4],
    [121, 5],
  ] as const;
  const { nodes } = viewAfter(
    { type: 'process', process: killed(3) },
    statusItem(2, { raft: { currentTerm: 5, lastIndex: 100, commitIndex: 100 } }),
    statusItem(1, { raft: { role: 'leader', currentTerm: 5, lastIndex: 121, logTerms } }),
  );
  expect(nodesAt(nodes, [], START)[0]?.status?.raft.commitIndex).toBe(118);
});
