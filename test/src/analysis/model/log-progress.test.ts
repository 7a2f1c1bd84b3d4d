// @vitest-environment node
// What the view concludes about a new leader from the statuses of its followers.

import { expect, test } from 'vitest';
import { progressOf, statusItem, viewAfter } from '../../renderer/sample-view.ts';

/** n1 has won term 5, and entry 121 is its first. All nodes store that entry, and n1's last status shows no reply. */
function leaderInView(leaderCommit, followerCommit) {
  const log = {
    currentTerm: 5,
    lastIndex: 121,
    lastLogTerm: 5,
    logTerms: [
      [1, 4],
      [121, 5],
    ],
  };
  const progress = [2, 3].map((id) => progressOf(id, { state: 'probe', matchIndex: 0 }));
  const status = (nodeId, commitIndex, raft = {}) =>
    statusItem(nodeId, {
      raft: { ...log, commitIndex, lastApplied: commitIndex, ...raft },
      disk: { syncedIndex: 121 },
    });
  const { raft } = viewAfter(
    status(1, leaderCommit, { role: 'leader', progress }),
    status(2, leaderCommit),
    status(3, followerCommit),
  ).nodes[0].status;
  return { commitIndex: raft.commitIndex, matches: raft.progress.map(({ matchIndex }) => matchIndex) };
}

const EARLIER_COMMITS = [0, 118, 119, 120];

test.each(EARLIER_COMMITS.flatMap((leader) => EARLIER_COMMITS.map((follower) => [leader, follower])))(
  'a new leader with commit index %i gains nothing from commit index %i of an earlier term',
  (leaderCommit, followerCommit) => {
    expect(leaderInView(leaderCommit, followerCommit)).toEqual({
      commitIndex: leaderCommit,
      matches: [0, 0],
    });
  },
);

test('a committed entry of its own term shows that the status of the leader is out of date', () => {
  expect(leaderInView(118, 121)).toEqual({ commitIndex: 121, matches: [121, 121] });
});
