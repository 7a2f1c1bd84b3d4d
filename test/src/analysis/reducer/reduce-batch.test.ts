import { describe, expect, it } from 'vitest';
import type { FollowerProgress, NodeStatus } from '../../../../engine/protocol/control/node-status.ts';
import type {
  ClusterItem,
  ClusterView,
  FailoverGap,
  RateSample,
} from '../../../../src/analysis/model/cluster-view.ts';
import { FAILOVERS_MAX, FEED_MAX, SAMPLES_MAX } from '../../../../src/analysis/model/cluster-view.ts';
import { leaderOf } from '../../../../src/analysis/model/leader.ts';
import { follows, initialView, reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { batchOf, roleEvent, sampleProcess, sampleStatus } from '../../../src/backend/sample-values.ts';

function viewOf(...items: ClusterItem[]): ClusterView {
  const processes = [1, 2, 3].map((id) => sampleProcess(id));
  const view = initialView({ clusterId: 'c', at: 0, processes });
  return reduceBatch(view, batchOf(1, items));
}

function next(view: ClusterView, ...items: ClusterItem[]): ClusterView {
  return reduceBatch(view, batchOf(view.sequence + 1, items));
}

const leads = (nodeId: number, term: number, changes = {}): ClusterItem => ({
  type: 'status',
  status: sampleStatus(nodeId, { role: 'leader', term, leaderId: nodeId, ...changes }),
});
const sampleAt = (at: number): ClusterItem => ({
  type: 'sample',
  sample: { at, writesPerSecond: 0 } as RateSample,
});
const remark = (text: string): ClusterItem => ({ type: 'userAction', at: 1, text, nodeId: null });
const gap = (id: number, gapMs: number | null = null): ClusterItem => ({
  type: 'failover',
  failover: { id, gapMs, firstAcknowledgedAt: gapMs } as FailoverGap,
});

describe('who leads', () => {
  it('a leader is the running node that says so, in the highest term', () => {
    const view = viewOf(leads(1, 3), leads(2, 4));
    expect(leaderOf(view)?.process.nodeId).toBe(2);
  });

  it('a vote is for one term', () => {
    const n2 = (view: ClusterView) => view.nodes[1]?.status?.raft;
    const said = (event: object): ClusterItem =>
      ({ type: 'event', event: { nodeId: 2, sequence: 1, at: 1, event } }) as ClusterItem;
    const view = viewOf(leads(1, 3), { type: 'status', status: sampleStatus(2, { term: 3 }) });
    const campaigns = { type: 'roleChanged', from: 'follower', to: 'candidate', term: 4, leaderId: 0 };
    expect(n2(next(view, said(campaigns)))).toMatchObject({ currentTerm: 4, votedFor: 2 });
    const votes = { type: 'voteCast', term: 4, candidate: 3, preVote: false, granted: true };
    const voted = next(view, said(votes));
    expect(n2(voted)).toMatchObject({ currentTerm: 4, votedFor: 3 });
    const follows = { type: 'leaderChanged', term: 5, leaderId: 1 };
    expect(n2(next(voted, said(follows)))).toMatchObject({ currentTerm: 5, votedFor: 0 });
  });

  it('of a former leader keep what was known of them when the others left its term', () => {
    const says = (term: number, commitIndex: number): ClusterItem => {
      const status = sampleStatus(2, { term, leaderId: 0 });
      return { type: 'status', status: { ...status, raft: { ...status.raft, commitIndex, lastIndex: 9 } } };
    };
    const view = viewOf(leads(1, 3), says(3, 9), says(4, 9));
    expect(view.nodes[0]?.status?.raft).toMatchObject({ commitIndex: 9, lastIndex: 9 });
  });

  it('entries that a node removes are gone from its log at once', () => {
    const event = { type: 'logTruncated', term: 4, fromIndex: 4, toIndex: 5, rule: 'L4' };
    const item = { type: 'event', event: { nodeId: 2, sequence: 2, at: 1, event } } as ClusterItem;
    const raft = next(viewOf({ type: 'status', status: sampleStatus(2) }), item).nodes[1]?.status?.raft;
    expect(raft).toMatchObject({ lastIndex: 3, logTerms: [[1, 1]], lastLogTerm: 1 });
  });

  it('a node that last spoke in a former cluster says nothing about this one', () => {
    const former = sampleStatus(3, { term: 1 });
    const dead: ClusterItem = { type: 'process', process: sampleProcess(3, 'crashed') };
    const long = { ...former.raft, lastIndex: 5000, commitIndex: 5000 };
    const view = viewOf(
      { type: 'status', status: { ...former, clusterId: 'former', raft: long } },
      dead,
      leads(1, 1),
    );
    expect(view.nodes[0]?.status?.raft.lastIndex).toBe(5);
  });

  it('of a program that breaks the rules, the picture is as it says', () => {
    const says = (nodeId: number, role: 'leader' | 'follower', commitIndex: number): ClusterItem => {
      const status = sampleStatus(nodeId, { role });
      return { type: 'status', status: { ...status, clusterId: '', raft: { ...status.raft, commitIndex } } };
    };
    const view = viewOf(says(1, 'leader', 5), says(2, 'follower', 5));
    expect(next(view, says(1, 'leader', 2)).nodes[0]?.status?.raft.commitIndex).toBe(2);
  });

  it('a dead node is never a leader, and what it said last is kept apart', () => {
    const view = next(viewOf(leads(1, 3)), { type: 'process', process: sampleProcess(1, 'crashed') });
    expect(leaderOf(view)).toBeNull();
    expect(view.nodes[0]?.status).toBeNull();
    expect(view.nodes[0]?.lastWords?.raft.currentTerm).toBe(3);
  });

  it('a status that was under way when its process died changes nothing', () => {
    const dead = next(viewOf(leads(1, 3)), { type: 'process', process: sampleProcess(1, 'crashed') });
    expect(leaderOf(next(dead, leads(1, 3, { at: 9999 })))).toBeNull();
  });

  it('a restarted node keeps its last status apart until the new process reports', () => {
    const started = next(viewOf(leads(1, 3)), {
      type: 'process',
      process: sampleProcess(1, 'starting', { pid: 555 }),
    });
    expect(started.nodes[0]).toMatchObject({ status: null, lastWords: { raft: { currentTerm: 3 } } });
    expect(next(started, leads(1, 3, { at: 9999 })).nodes[0]?.status).toBeNull();
    expect(next(started, leads(1, 4, { pid: 555 })).nodes[0]).toMatchObject({
      status: { raft: { currentTerm: 4 } },
      lastWords: null,
    });
  });

  it('a paused leader keeps its words but is not called the leader', () => {
    const view = next(viewOf(leads(1, 3)), { type: 'process', process: sampleProcess(1, 'paused') });
    expect(view.nodes[0]?.status?.raft.role).toBe('leader');
    expect(leaderOf(view)).toBeNull();
  });

  it('a role event counts at once, and an older status does not take it back', () => {
    const event = roleEvent(2, { from: 'candidate', to: 'leader', term: 5, sequence: 8 });
    let view = viewOf({ type: 'status', status: sampleStatus(2, { sequence: 7 }) });
    view = next(view, { type: 'event', event });
    expect(leaderOf(view)?.status?.raft).toMatchObject({ role: 'leader', currentTerm: 5, leaderId: 2 });
    view = next(view, { type: 'status', status: sampleStatus(2, { sequence: 7, term: 4 }) });
    expect(leaderOf(view)?.status?.raft.currentTerm).toBe(5);
  });

  it('has the first entry of its term from its election on', () => {
    const elected = {
      type: 'leaderElected',
      term: 5,
      leaderId: 2,
      votes: [2, 3],
      firstIndex: 41,
      rule: 'E4',
    } as const;
    const view = next(
      viewOf({ type: 'status', status: sampleStatus(2) }),
      { type: 'event', event: roleEvent(2, { from: 'candidate', to: 'leader', term: 5 }) },
      { type: 'event', event: { nodeId: 2, sequence: 9, at: 1, event: elected } },
    );
    const raft = leaderOf(view)?.status?.raft;
    expect(raft).toMatchObject({ lastIndex: 41, lastLogTerm: 5 });
    expect(raft?.logTerms.at(-1)).toEqual([41, 5]);
  });

  it('an event of an older term does not change the role', () => {
    const event = roleEvent(1, { from: 'follower', to: 'leader', term: 2 });
    const view = next(viewOf({ type: 'status', status: sampleStatus(1, { term: 3 }) }), {
      type: 'event',
      event,
    });
    expect(view.nodes[0]?.status?.raft.role).toBe('follower');
  });
});

describe('figures of one process', () => {
  it('are in its own order, wherever its clock is set', () => {
    const at = (clock: number, writesTotal: number): ClusterItem => ({
      type: 'status',
      status: sampleStatus(1, { at: clock, writesTotal }),
    });
    const view = next(viewOf(at(3_600_000, 1)), at(0, 2));
    expect(view.nodes[0]?.status).toMatchObject({ at: 0, clients: { writesTotal: 2 } });
  });

  it('of a leader are never behind what its followers know to be committed [C3]', () => {
    const committed = (nodeId: number, commitIndex: number): ClusterItem => {
      const status = sampleStatus(nodeId, { role: nodeId === 1 ? 'leader' : 'follower' });
      return { type: 'status', status: { ...status, raft: { ...status.raft, commitIndex } } };
    };
    const commitOf = (view: ClusterView) => view.nodes[0]?.status?.raft.commitIndex;
    const view = viewOf(committed(1, 100), committed(2, 140));
    expect(commitOf(view)).toBe(140);
    expect(view.nodes[0]?.status?.raft.lastIndex).toBe(140);
    expect(commitOf(next(view, committed(1, 120)))).toBe(140);
    expect(commitOf(next(view, committed(1, 150)))).toBe(150);
  });

  it('of a follower are never behind what its leader has heard of it', () => {
    const heard = [{ id: 2, matchIndex: 9 } as FollowerProgress];
    const status = sampleStatus(2, { term: 3 });
    const lastOf = (view: ClusterView) => view.nodes[1]?.status?.raft.lastIndex;
    const leader = leads(1, 3, { progress: heard });
    expect(lastOf(viewOf({ type: 'status', status }, leader))).toBe(9);
    // One that has lost its folder.
    const raft = { ...status.raft, refetching: { from: 1, to: 0 } };
    expect(lastOf(viewOf({ type: 'status', status: { ...status, raft } }, leader))).toBe(5);
  });

  it('nor are those of a dead one, also when that leader has stepped down since', () => {
    const view = viewOf(
      { type: 'status', status: sampleStatus(2, { term: 3 }) },
      { type: 'process', process: { ...sampleProcess(2), state: 'crashed' } },
      leads(1, 3, { progress: [{ id: 2, matchIndex: 9 } as FollowerProgress] }),
      { type: 'status', status: sampleStatus(1, { term: 3, leaderId: 0 }) },
    );
    expect(view.nodes[1]?.lastWords?.raft.lastIndex).toBe(9);
  });
});

describe('faults', () => {
  const disk = [{ id: 'f', operations: ['sync' as const], effect: { kind: 'hang' as const } }];

  it('are known from the event at once and end with their process', () => {
    const event = {
      nodeId: 2,
      sequence: 1,
      at: 1,
      event: { type: 'faultsChanged', faults: { disk, links: [] } },
    };
    const view = next(viewOf(), { type: 'event', event } as ClusterItem);
    expect(view.nodes[1]?.disk).toEqual(disk);
    const dead = next(view, { type: 'process', process: sampleProcess(2, 'crashed') });
    expect(dead.nodes[1]?.disk).toEqual([]);
  });

  it('keep their identity while statuses repeat them', () => {
    const status = (at: number) =>
      sampleStatus(2, { at, faults: { disk: structuredClone(disk), links: [] } });
    const view = viewOf({ type: 'status', status: status(1) });
    const after = next(view, { type: 'status', status: status(2) });
    expect(after.nodes[1]?.status).not.toBe(view.nodes[1]?.status);
    expect(after.nodes[1]?.disk).toBe(view.nodes[1]?.disk);
  });
});

describe('sharing and bounds', () => {
  it('what a batch does not touch stays the same object', () => {
    const view = viewOf(leads(1, 3), sampleAt(1), remark('a'), gap(1, 5));
    const after = next(view, { type: 'status', status: sampleStatus(2) });
    expect(after.nodes[0]).toBe(view.nodes[0]);
    expect(after.nodes[1]).not.toBe(view.nodes[1]);
    for (const part of ['samples', 'feed', 'failovers', 'workload'] as const)
      expect(after[part]).toBe(view[part]);
    expect(next(after, sampleAt(2)).nodes).toBe(after.nodes);
  });

  it('never changes the view it was given', () => {
    const view = viewOf(leads(1, 3), remark('a'));
    const before = structuredClone(view);
    next(view, leads(2, 4), remark('b'), gap(1), sampleAt(1), {
      type: 'process',
      process: sampleProcess(1, 'crashed'),
    });
    expect(view).toEqual(before);
  });

  it('keeps the newest of feed, samples and failovers, with feed ids that rise', () => {
    const many = (count: number, make: (position: number) => ClusterItem) =>
      Array.from({ length: count }, (_, i) => make(i));
    let view = viewOf(...many(FEED_MAX + 10, (i) => remark(`${i}`)), ...many(SAMPLES_MAX + 10, sampleAt));
    view = next(view, ...many(FAILOVERS_MAX + 10, (i) => gap(i + 1)));
    expect(view.feed.length).toBeGreaterThan(FEED_MAX / 2);
    expect(view.feed.length).toBeLessThanOrEqual(FEED_MAX);
    expect(view.samples.length).toBe(SAMPLES_MAX);
    expect(view.samples.at(-1)?.at).toBe(SAMPLES_MAX + 9);
    expect(view.failovers.length).toBe(FAILOVERS_MAX);
    expect(view.failovers.at(-1)?.id).toBe(FAILOVERS_MAX + 10);
    const ids = view.feed.map(({ id }) => id);
    expect(ids).toEqual([...ids].sort((a, b) => a - b));
    expect(new Set(ids).size).toBe(ids.length);
  });

  it('a batch that is in the view already changes nothing; a hole is noticed', () => {
    const view = viewOf(remark('a'));
    expect(reduceBatch(view, batchOf(1, [remark('again')]))).toBe(view);
    expect(follows(view, batchOf(2, []))).toBe(true);
    expect(follows(view, batchOf(3, []))).toBe(false);
  });

  it('counts what was dropped', () => {
    const view = reduceBatch(viewOf(), batchOf(2, [], { dropped: 7 }));
    expect(reduceBatch(view, batchOf(3, [], { dropped: 2 })).dropped).toBe(9);
  });
});

it('a failover is one entry that closes, and two lines in the feed', () => {
  const view = next(viewOf(gap(1)), gap(1, 180));
  expect(view.failovers.map(({ gapMs }) => gapMs)).toEqual([180]);
  expect(view.feed.filter(({ source }) => source === 'failover').length).toBe(2);
});

it('a process is fed once a state, however often its other fields change', () => {
  const view = next(
    viewOf(),
    { type: 'process', process: sampleProcess(1, 'starting', { pid: 0 }) },
    { type: 'process', process: sampleProcess(1, 'starting', { pid: 9 }) },
    { type: 'process', process: sampleProcess(1, 'running', { pid: 9 }) },
  );
  expect(view.feed.map((item) => item.source === 'process' && item.process.state)).toEqual([
    'starting',
    'running',
  ]);
});

it('a new cluster begins with nothing of the old one but the word that ended it', () => {
  const dies: ClusterItem = { type: 'process', process: sampleProcess(1, 'crashed') };
  const old = viewOf(leads(1, 3), sampleAt(1), gap(1), remark('a'), remark('Reset'), dies);
  expect(old.nodes[0]?.lastWords).not.toBeNull();
  const view = next({ ...old, dropped: 7 }, { type: 'cluster', clusterId: 'd', at: 1 });
  expect(view).toMatchObject({ clusterId: 'd', samples: [], failovers: [], dropped: 0 });
  expect(view.feed).toMatchObject([{ text: 'Reset' }]);
  expect(view.nodes[0]).toMatchObject({ process: { state: 'crashed' }, lastWords: null });
});

it('a change of members that a node passes through while it catches up is no news', () => {
  const leader = sampleStatus(1, { role: 'leader', term: 3, leaderId: 1 });
  const configuration = { voters: [1, 2, 3], votersOutgoing: [], learners: [4] };
  const change = {
    type: 'configurationChanged',
    term: 3,
    configuration,
    committed: true,
    reason: '',
    rule: 'M1',
  } as const;
  const told = (nodeId: number, index: number): ClusterItem => ({
    type: 'event',
    event: { nodeId, sequence: 99, at: 5, event: { ...change, index } },
  });
  const committed = (commitIndex: number): ClusterItem => ({
    type: 'status',
    status: { ...leader, raft: { ...leader.raft, commitIndex } },
  });
  const view = viewOf(committed(50), told(2, 20), told(1, 51), committed(51), told(2, 51));
  expect(view.feed.map(({ nodeId }) => nodeId)).toEqual([1, 2]);
});

it('a leader is not given entries because a node has committed more under an earlier one', () => {
  const said = (nodeId: number, raft: Partial<NodeStatus['raft']>): ClusterItem => {
    const status = sampleStatus(nodeId, { role: nodeId === 2 ? 'leader' : 'follower', term: 2, leaderId: 2 });
    return { type: 'status', status: { ...status, raft: { ...status.raft, ...raft } } };
  };
  const view = viewOf(
    said(2, {
      lastIndex: 12,
      commitIndex: 12,
      lastLogTerm: 2,
      logTerms: [
        [1, 1],
        [12, 2],
      ],
    }),
    said(1, { lastIndex: 81, commitIndex: 81, lastLogTerm: 1, logTerms: [[1, 1]] }),
  );
  expect(leaderOf(view)?.status?.raft).toMatchObject({ lastIndex: 12, commitIndex: 12 });
});

it('a vote is not called on disk before that is known, and is when it has been counted', () => {
  const synced = (view: ClusterView) => view.nodes[1]?.status?.raft.hardStateSynced;
  const asks = roleEvent(2, { from: 'follower', to: 'candidate', term: 2 });
  const asking = viewOf({ type: 'status', status: sampleStatus(2) }, { type: 'event', event: asks });
  expect(synced(asking)).toBeNull();
  const event = { type: 'leaderElected', term: 2, leaderId: 2, votes: [2, 3], rule: 'E4' } as const;
  expect(synced(next(asking, { type: 'event', event: { ...asks, sequence: 9, event } }))).toBe(true);
});
