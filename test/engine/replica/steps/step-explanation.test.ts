import { expect, test } from 'vitest';
import { withReasonText } from '../../../../engine/protocol/control/reason-text.ts';
import type { Message } from '../../../../engine/raft/types.ts';
import { explainDelivery } from '../../../../engine/replica/steps/step-explanation.ts';
import { entry, SingleNode } from '../../raft/single-node.ts';

/** Delivers a message of term 1 from n2 to n1, unless `fields` says otherwise, and returns the explanation. */
function deliver(node: SingleNode, fields: object): string {
  const message = { from: 2, to: 1, term: 1, ...fields } as Message;
  const before = node.raft.status();
  node.events.length = 0;
  const sent = node.say(message);
  const events = node.events.map(withReasonText);
  const after = node.raft.status();
  return explainDelivery(message, { nodeId: 1, before, after, events, sent, isWaitingForDisk: false }).text;
}

function preCandidate(voters = [1, 2, 3]): SingleNode {
  const node = new SingleNode({ voters });
  node.raft.campaign();
  node.settle();
  return node;
}

const REPLY = { type: 'AppendEntriesResponse', prevLogIndex: 1, conflictIndex: 0, conflictTerm: 0 };

test('late replies are explained by what the leader kept', () => {
  const node = preCandidate();
  deliver(node, { type: 'PreVoteResponse', voteGranted: true });
  deliver(node, { type: 'RequestVoteResponse', voteGranted: true });
  node.raft.propose([entry(0, 0)]);
  node.settle();
  expect(deliver(node, { ...REPLY, success: true, matchIndex: 2 })).toContain('stores the log up to index 2');
  expect(deliver(node, { ...REPLY, success: true, matchIndex: 1 })).toContain('kept matchIndex 2 for n2');
  expect(deliver(node, { ...REPLY, success: false, matchIndex: 0 })).toContain('kept nextIndex 3 for n2');
  expect(deliver(node, { ...REPLY, success: true, matchIndex: 9 })).toContain('did not record index 9');
});

test('two rejections among four voters end a campaign but are not called a majority', () => {
  const node = preCandidate([1, 2, 3, 4]);
  const rejection = { type: 'PreVoteResponse', term: 0, voteGranted: false };
  expect(deliver(node, { ...rejection, from: 9 })).toContain('n9 is not a voter');
  deliver(node, rejection);
  expect(deliver(node, { ...rejection, from: 3 })).toContain('n1 can no longer win a majority');
});

test('a node that lost its data does not attribute an ignored vote request to a lease', () => {
  const request = { type: 'RequestVote', lastLogIndex: 0, lastLogTerm: 0, leadershipTransfer: false };
  expect(deliver(new SingleNode({ hasLostMemory: true }), request)).toContain('recovering lost data');
});
