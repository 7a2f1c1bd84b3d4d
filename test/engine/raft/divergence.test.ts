// A node whose committed history is not its leader's.
import { describe, expect, test } from 'vitest';
import { entry, ofType, SingleNode } from './single-node.ts';

const leader = { from: 2, term: 2 } as const;
const append = { type: 'AppendEntries', ...leader, leaderCommit: 0 } as const;
const heartbeat = { type: 'Heartbeat', ...leader, leaderCommit: 0, readRound: 0 } as const;

function committedUpTo3(): SingleNode {
  return new SingleNode({ hardState: { currentTerm: 1, commitIndex: 3 }, logTerms: [1, 1, 1, 1] });
}

function diverged(): SingleNode {
  const node = committedUpTo3();
  node.say(heartbeat);
  node.raft.divergeFrom(2);
  return node;
}

describe('[L12] a follower', () => {
  test.each([
    ['before its entries', { prevLogIndex: 3, prevLogTerm: 2, entries: [] }, true],
    ['among its entries', { prevLogIndex: 1, prevLogTerm: 1, entries: [entry(2, 2)] }, true],
    ['nowhere', { prevLogIndex: 1, prevLogTerm: 1, entries: [entry(2, 1), entry(3, 1), entry(4, 2)] }, false],
  ])('knows whether its leader contradicts what is committed here: %s', (_, sent, hasDiverged) => {
    const node = committedUpTo3();
    node.say({ ...append, ...sent });
    expect(node.raft.hasDiverged).toBe(hasDiverged);
    expect(node.raft.status()).toMatchObject({ commitIndex: 3, lastLogTerm: 1 });
  });

  test('is told when it has committed more than its leader has', () => {
    const short = new SingleNode();
    short.becomeLeader();
    const answer = { success: true, matchIndex: 3, prevLogIndex: 0, conflictIndex: 0, conflictTerm: 0 };
    const said = short.say({ type: 'AppendEntriesResponse', from: 2, term: 1, ...answer });
    const node = committedUpTo3();
    for (const told of ofType(said, 'AppendEntries')) node.say({ ...told, from: 2, to: 1 });
    expect(node.raft.hasDiverged).toBe(true);
  });
});

describe('[L12] a node that has diverged', () => {
  test('answers that leader nothing, gives it no vote and asks it for no read', () => {
    const node = diverged();
    const log = { lastLogIndex: 9, lastLogTerm: 2 };
    node.raft.readIndex(7);
    expect([
      ...node.say(heartbeat),
      ...node.say({ ...append, prevLogIndex: 1, prevLogTerm: 1, entries: [] }),
      ...node.say({ type: 'PreVote', from: 2, term: 3, ...log }),
      ...node.say({ type: 'RequestVote', from: 2, term: 3, ...log, leadershipTransfer: false }),
    ]).toEqual([]);
    expect(node.history.flatMap(({ reads }) => reads)).toEqual([{ token: 7, index: 0 }]);
  });

  test('campaigns only when that leader has fallen silent', () => {
    const node = diverged();
    for (let ticks = 0; ticks < 1000; ticks++) {
      node.raft.tick();
      expect(node.say(heartbeat)).toEqual([]);
    }
    for (let ticks = 0; ticks < 1000; ticks++) node.raft.tick();
    expect(node.raft.role).toBe('preCandidate');
  });

  test('follows another leader, and the same one when it may have other files', () => {
    const [first, second] = [diverged(), diverged()];
    first.say({ ...heartbeat, from: 3, term: 3 });
    second.raft.peerConnected(2);
    second.say(heartbeat);
    expect([first, second].map(({ raft }) => [raft.hasDiverged, raft.leaderId])).toEqual([
      [false, 3],
      [false, 2],
    ]);
  });
});
