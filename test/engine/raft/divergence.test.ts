// A node whose committed history is not its leader's.
import { describe, expect, test } from 'vitest';
import { ALL_EXTENSIONS } from '../../../engine/raft/extensions.ts';
import { DEFAULT_RAFT_OPTIONS } from '../../../engine/raft/options.ts';
import { entry, ofType, SingleNode } from './single-node.ts';

const leader = { from: 2, term: 2 } as const;
const append = { type: 'AppendEntries', ...leader, leaderCommit: 0 } as const;
const heartbeat = { type: 'Heartbeat', ...leader, leaderCommit: 0, readRound: 0 } as const;

const probe = {
  ...append,
  prevLogIndex: 4,
  prevLogTerm: 1,
  prevLogChecksum: 104,
  entries: [entry(5, 2)],
  leaderCommit: 5,
};
const response = { type: 'AppendEntriesResponse', prevLogIndex: 0, conflictIndex: 0, conflictTerm: 0 };
const checksumAt = (_log, index) => 100 + index;

/** A node with four entries, of which three are committed, that compares checksums. */
function comparing(start = {}): SingleNode {
  const hardState = { currentTerm: 1, commitIndex: 3 };
  return new SingleNode({ hardState, logTerms: [1, 1, 1, 1], ...start, raft: { checksumAt, ...start.raft } });
}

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

  test('requests no pre-vote while that leader sends heartbeats', () => {
    const node = diverged();
    for (let ticks = 0; ticks < 1000; ticks++) {
      node.raft.tick();
      expect(node.say(heartbeat)).toEqual([]);
    }
  });

  test.each([true, false])(
    'campaigns after any other node would, with a pre-vote (pre-vote: %s)',
    (preVote) => {
      const raft = { extensions: { ...ALL_EXTENSIONS, preVote } };
      const node = comparing({ divergedFrom: 2, raft });
      expect(node.tick(DEFAULT_RAFT_OPTIONS.electionTimeoutTicks[1])).toEqual([]);
      const [request] = node.tick(100).filter(({ to }) => to === 3);
      expect([request.type, node.raft.currentTerm]).toEqual(['PreVote', 1]);
      expect(comparing({ nodeId: 3 }).say(request)).toMatchObject([{ voteGranted: true }]);
    },
  );

  test('does not campaign as the only voter', () => {
    const node = comparing({ voters: [1], divergedFrom: 2 });
    node.tick(1000);
    expect([node.raft.role, node.raft.hasDiverged]).toEqual(['follower', true]);
  });

  test.each([
    ['it has reconnected', (node) => node.raft.peerConnected(2)],
    ['no leader was elected for a long time', (node) => node.tick(1000)],
  ])('votes for that leader again when %s', (_, wait) => {
    const node = diverged();
    wait(node);
    const responses = node.say({ type: 'PreVote', from: 2, term: 3, lastLogIndex: 9, lastLogTerm: 2 });
    expect(ofType(responses, 'PreVoteResponse')).toMatchObject([{ voteGranted: true }]);
  });

  test('withholds its vote from every leader that differed', () => {
    const node = diverged();
    node.say({ ...heartbeat, from: 3, term: 3 });
    node.raft.divergeFrom(3);
    const request = { type: 'PreVote', term: 4, lastLogIndex: 9, lastLogTerm: 3 };
    expect([2, 3].flatMap((from) => node.say({ ...request, from }))).toEqual([]);
  });

  test('lifts its fence as a leader when a majority has acknowledged its history', () => {
    const node = comparing({ divergedFrom: 2 });
    node.raft.campaign();
    node.say({ type: 'PreVoteResponse', from: 3, term: 2, voteGranted: true });
    node.say({ type: 'RequestVoteResponse', from: 3, term: 2, voteGranted: true });
    expect([node.raft.role, node.raft.hasDiverged]).toEqual(['leader', true]);
    node.say({ ...response, from: 3, term: 2, success: true, matchIndex: 5 });
    expect(node.raft.hasDiverged).toBe(false);
  });

  test('votes for another node, and lifts its fence only when a checksum matches', () => {
    const node = comparing({ divergedFrom: 2 });
    const request = { type: 'RequestVote', lastLogIndex: 9, lastLogTerm: 1, leadershipTransfer: false };
    expect(node.say({ ...request, from: 3, term: 2 })).toMatchObject([{ voteGranted: true }]);
    node.say({ ...heartbeat, from: 3 });
    expect([node.raft.divergedFrom, node.raft.hasLeader]).toEqual([2, false]);
    node.say({ ...probe, from: 3, prevLogChecksum: 1 });
    expect(node.raft.divergedFrom).toBe(3);
    node.raft.peerConnected(3);
    expect(node.raft.divergedFrom).toBe(3);
    node.say({ ...probe, from: 3 });
    expect([node.raft.divergedFrom, node.raft.hasLeader]).toEqual([0, true]);
  });
});

describe('[L12] the comparison with a leader', () => {
  test.each([
    ['another checksum', { prevLogChecksum: 1 }],
    [
      'other data under the same index and term',
      { prevLogIndex: 3, prevLogChecksum: 103, entries: [entry(4, 1, '1.x'), entry(5, 2)] },
    ],
  ])('fences a follower before it appends, commits or acknowledges: %s', (_, sent) => {
    const node = comparing();
    expect(node.say({ ...probe, ...sent })).toEqual([]);
    expect(node.raft.status()).toMatchObject({ lastIndex: 4, commitIndex: 3 });
    expect(node.raft.divergedFrom).toBe(2);
  });

  test.each([
    ['equal checksums', 104, checksumAt],
    ['no checksum on the leader', null, checksumAt],
    ['no checksum on the follower', 1, () => null],
  ])('accepts the first probe with %s', (_, prevLogChecksum, own) => {
    const node = comparing({ raft: { checksumAt: own } });
    expect(node.say({ ...probe, prevLogChecksum })).toMatchObject([{ success: true, matchIndex: 5 }]);
    expect(node.applied).toHaveLength(5);
  });

  test.each([
    ['entries without a checksum', { ...probe, prevLogChecksum: undefined }, 4],
    ['a probe below its commit index', { ...probe, prevLogIndex: 1, prevLogChecksum: 101, entries: [] }, 3],
    ['a heartbeat that relies on earlier acknowledgements', { ...heartbeat, leaderCommit: 4 }, 4],
    [
      'a snapshot that its log covers',
      { type: 'InstallSnapshot', ...leader, lastIncludedIndex: 4, lastIncludedTerm: 1 },
      4,
    ],
  ])('requests a probe at its own position after %s', (_, sent, index) => {
    const node = comparing();
    const [request] = node.say(sent);
    expect(node.raft.status()).toMatchObject({ lastIndex: 4, commitIndex: 3 });
    const other = comparing({ nodeId: 3 });
    other.becomeLeader();
    other.say({ ...response, from: 1, term: 2, success: true, matchIndex: 2 });
    expect(other.say({ ...request, to: 3 })).toMatchObject([
      { type: 'AppendEntries', to: 1, prevLogIndex: index, prevLogChecksum: 100 + index },
    ]);
  });

  test.each([
    [1, 2, 0],
    [2, 0, 1],
  ])(
    'checks that a snapshot of term %i can follow the committed entries',
    (lastIncludedTerm, fence, chunks) => {
      const node = comparing({ hardState: { currentTerm: 3, commitIndex: 2 }, logTerms: [1, 2, 3] });
      node.say({ type: 'InstallSnapshot', from: 2, term: 4, lastIncludedIndex: 9, lastIncludedTerm });
      expect(node.raft.divergedFrom).toBe(fence);
      expect(node.history.flatMap((each) => each.snapshotChunks)).toHaveLength(chunks);
    },
  );

  test.each([
    ['same', 0, 0],
    ['same', 3, 0],
    ['different', 0, 2],
    ['unknown', 0, 0],
    ['unknown', 3, 2],
  ])('a snapshot whose history is %s changes the fence from %i to %i', (comparison, divergedFrom, fence) => {
    const node = comparing({ divergedFrom, raft: { compareCommitted: () => comparison } });
    node.say({ type: 'InstallSnapshot', ...leader, lastIncludedIndex: 9, lastIncludedTerm: 2 });
    expect(node.raft.divergedFrom).toBe(fence);
    expect(node.history.flatMap((each) => each.snapshotChunks)).toHaveLength(fence === 0 ? 1 : 0);
  });

  test('also happens between two leaders of one term', () => {
    const node = comparing({ voters: [1] });
    node.tick(100);
    expect([node.raft.role, node.raft.currentTerm]).toEqual(['leader', 2]);
    node.say({ ...probe, prevLogIndex: 5, prevLogTerm: 1, entries: [] });
    expect([node.raft.role, node.raft.divergedFrom]).toEqual(['follower', 2]);
  });

  test('precedes the first read of a follower', () => {
    const node = comparing();
    node.raft.readIndex(7);
    expect(ofType(node.say(heartbeat), 'ReadIndex')).toEqual([]);
    node.raft.readIndex(8);
    expect(node.settle()).toEqual([]);
    expect(ofType(node.say(probe), 'ReadIndex')).toHaveLength(1);
  });
});
