// Which values of a status count as reported, for each kind of node.
import { expect, test } from 'vitest';
import { foreignProcess, foreignStatus } from '../../../../src/analysis/model/external-nodes.ts';
import { reportedFigures } from '../../../../src/analysis/model/reported.ts';

const thirdParty = foreignStatus(1, foreignProcess(1, 0), [1]);
const own = { ...thirdParty, clusterId: 'c' };

test('zero is a value for a Quorumlab node', () => {
  expect(reportedFigures(own)).toEqual({
    votedFor: 0,
    lastIndex: 0,
    lastLogTerm: 0,
    commitIndex: 0,
    lastApplied: 0,
    storeBytes: 0,
  });
});

test('a third-party node reports only the values that its recording has set', () => {
  const raft = { ...thirdParty.raft, commitIndex: 4 };
  expect(reportedFigures({ ...thirdParty, raft })).toEqual({ commitIndex: 4 });
});

test('an etcd member reports the size of its store, but not its log or its vote', () => {
  const etcd = {
    version: '3.5.0',
    memberId: 'a',
    storeBytes: 20,
    storeBytesInUse: 10,
    quotaBytes: null,
    errors: [],
  };
  const raft = { ...own.raft, lastIndex: 7, commitIndex: 7 };
  expect(reportedFigures({ ...own, raft, etcd })).toEqual({ commitIndex: 7, lastApplied: 0, storeBytes: 20 });
});
