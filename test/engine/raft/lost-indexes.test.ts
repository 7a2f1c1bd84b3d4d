// The indexes of an accepted loss. [W18]
import { expect, test } from 'vitest';
import { lostIndexOf } from '../../../engine/raft/loss-entry.ts';
import { entry, ofType, SingleNode } from './single-node.ts';

const START = { hardState: { currentTerm: 1, commitIndex: 3 }, logTerms: [1, 1, 1, 1] };
const response = {
  type: 'AppendEntriesResponse',
  success: true,
  prevLogIndex: 0,
  conflictIndex: 0,
  conflictTerm: 0,
};

function electedBy(voter: SingleNode): SingleNode {
  const candidate = new SingleNode(START);
  candidate.raft.campaign();
  candidate.settle();
  const [request] = candidate.say({ type: 'PreVoteResponse', from: 2, term: 2, voteGranted: true });
  candidate.say(voter.say(request)[0]);
  return candidate;
}

/** Acknowledges the log until the leader accepts a proposal. Returns its index and the most entries that were uncommitted. */
function replicate(leader: SingleNode) {
  const { raft } = leader;
  for (let pendingMax = 0; ; ) {
    const result = raft.propose([entry(0, 0)]);
    if (result.accepted) return { index: result.firstIndex, pendingMax };
    pendingMax = Math.max(pendingMax, raft.log.lastIndex - raft.commitIndex);
    leader.say({ ...response, from: 2, term: raft.currentTerm, matchIndex: raft.log.lastIndex });
  }
}

test('a leader skips the lost indexes in bounded batches before it accepts a proposal', () => {
  const leader = electedBy(new SingleNode({ ...START, nodeId: 2, lostIndex: 50_000 }));
  expect(replicate(leader)).toEqual({ index: 50_002, pendingMax: 16_384 });
});

test('a leader whose log reaches the lost index also announces the loss', () => {
  const leader = electedBy(new SingleNode({ ...START, logTerms: [1], nodeId: 2, lostIndex: 3 }));
  expect(lostIndexOf(leader.raft.log.entryAt(5))).toBe(5);
  expect(replicate(leader).index).toBe(7);
});

test('a marker that the log has passed has no effect', () => {
  const leader = electedBy(new SingleNode({ ...START, nodeId: 2, lostIndex: 4 }));
  expect(replicate(leader).index).toBe(6);
});

test('a rejection of an earlier campaign, with a shorter log, announces no loss', () => {
  const candidate = new SingleNode(START);
  candidate.raft.campaign();
  candidate.settle();
  candidate.say({ type: 'PreVoteResponse', from: 2, term: 2, voteGranted: true });
  candidate.say({ type: 'RequestVoteResponse', from: 3, term: 2, voteGranted: false, lostIndex: 2 });
  candidate.say({ type: 'RequestVoteResponse', from: 2, term: 2, voteGranted: true });
  expect(replicate(candidate).index).toBe(6);
});

test('the next leader continues, even without the vote of the repaired node', () => {
  const first = electedBy(new SingleNode({ ...START, nodeId: 2, lostIndex: 90 }));
  const sent = ofType(
    first.history.flatMap(({ messages }) => messages),
    'AppendEntries',
  );
  const next = new SingleNode({ ...START, nodeId: 3 });
  next.say(sent.find(({ to }) => to === 3));
  next.becomeLeader();
  expect(replicate(next).index).toBe(92);
});
