// A node that has entries on its disk which it has not applied yet.
import { describe, expect, test } from 'vitest';
import { DEFAULT_RAFT_OPTIONS } from '../../../engine/raft/options.ts';
import { entry, ofType, SingleNode } from './single-node.ts';

const [MIN_TICKS, MAX_TICKS] = DEFAULT_RAFT_OPTIONS.electionTimeoutTicks;
const heartbeat = { type: 'Heartbeat', from: 2, to: 1, term: 1, leaderCommit: 0, readRound: 0 } as const;

/** It follows n2, and its host has applied nothing yet. */
function started(commitIndex: number): SingleNode {
  const node = new SingleNode({ hardState: { currentTerm: 1, commitIndex }, logTerms: [1, 1, 1] });
  node.raft.step(heartbeat);
  return node;
}

function ticksUntilItCampaigns({ raft }: SingleNode): number {
  raft.peerLost(2);
  let ticks = 0;
  for (; raft.role === 'follower'; ticks++) raft.tick();
  return ticks;
}

describe('[E15] a backlog', () => {
  test('is there from the start until all is applied, and the leader hears of it', () => {
    const node = started(3);
    expect(ofType(node.settle(), 'HeartbeatResponse')).toMatchObject([{ hasBacklog: true }]);
    expect(node.raft.hasBacklog).toBe(false);
  });

  test('is not what was committed just now', () => {
    const { raft } = started(0);
    const sent = { prevLogIndex: 3, prevLogTerm: 1, entries: [entry(4, 1)], leaderCommit: 4 };
    raft.step({ type: 'AppendEntries', from: 2, to: 1, term: 1, ...sent });
    for (let ticks = 0; ticks < MIN_TICKS; ticks++) raft.tick();
    expect(raft.hasBacklog).toBe(false);
    raft.tick();
    expect(raft.hasBacklog).toBe(true);
  });

  test('lets the others campaign first, but not for ever', () => {
    expect([started(0), started(3)].map(ticksUntilItCampaigns)).toEqual([0, MAX_TICKS]);
  });

  test.each([
    [2, 3],
    [3, 2],
  ])('on n%i makes n%i the successor', (burdened, successor) => {
    const node = new SingleNode();
    node.becomeLeader();
    const level = { success: true, matchIndex: 1, prevLogIndex: 0, conflictIndex: 0, conflictTerm: 0 };
    for (const from of [2, 3]) node.say({ type: 'AppendEntriesResponse', from, term: 1, ...level });
    node.say({ type: 'HeartbeatResponse', from: burdened, term: 1, readRound: 0, hasBacklog: true });
    node.raft.transferLeadership(0);
    expect(ofType(node.settle(), 'TimeoutNow')).toMatchObject([{ to: successor }]);
  });
});
