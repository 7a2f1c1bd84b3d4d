// Whom the cluster follows, and who sees it differently, from what members that can be reached say.

import { expect, test } from 'vitest';
import type { ClusterView } from '../../../../../src/analysis/model/cluster-view.ts';
import { otherLeaderOf } from '../../../../../src/analysis/model/disagreement.ts';
import { leaderOf } from '../../../../../src/analysis/model/leader.ts';
import { followedLeader } from '../../../../../src/analysis/model/membership.ts';
import { spareVoters } from '../../../../../src/analysis/model/quorum.ts';
import { healthOf } from '../../../../../src/renderer/model/cluster/health.ts';
import { processOf, statusItem, viewAfter } from '../../sample-view.ts';

const lost = (nodeId: number) =>
  ({ type: 'process', process: processOf(nodeId, { state: 'unreachable', isElsewhere: true }) }) as const;
const believed = (view: ClusterView) => view.nodes.map((node) => otherLeaderOf(view, node));

test('a member that follows another leader, none, or wrongly itself, disagrees', () => {
  expect(believed(viewAfter())).toEqual([null, null, null]);
  expect(believed(viewAfter(statusItem(2, { raft: { leaderId: 3 } })))).toEqual([null, 3, null]);
  expect(believed(viewAfter(statusItem(2, { raft: { leaderId: 0 } })))).toEqual([null, 0, null]);
  const deposed = viewAfter(
    statusItem(2, { raft: { role: 'leader', currentTerm: 5, leaderId: 2 } }),
    statusItem(3, { raft: { currentTerm: 5, leaderId: 2 } }),
  );
  expect(believed(deposed)).toEqual([1, null, null]);
});

test('in a cluster that runs elsewhere, a member that answers us alone cannot be spared', () => {
  const answers = [1, 2, 3].map((nodeId) => {
    return { type: 'process', process: processOf(nodeId, { isElsewhere: true }) } as const;
  });
  expect(spareVoters(viewAfter(...answers))).toBe(1);
  const cutOff = [statusItem(2, { raft: { leaderId: 0 } }), statusItem(3, { raft: { leaderId: 2 } })];
  expect(spareVoters(viewAfter(...answers, ...cutOff.slice(0, 1)))).toBe(0);
  const justElected = viewAfter(...answers, ...cutOff);
  expect(spareVoters(justElected)).toBe(0);
});

test('a leader that only its followers reach leads all the same', () => {
  const view = viewAfter(lost(1));
  expect(leaderOf(view)).toBeNull();
  expect(followedLeader(view)?.process.nodeId).toBe(1);
  expect(believed(view)).toEqual([null, null, null]);
  expect(spareVoters(view)).toBe(1);
  expect(healthOf(view).words).toBe('Degraded: n1 is unreachable');
  const alone = viewAfter(lost(1), lost(2));
  expect(followedLeader(alone)?.process.nodeId).toBe(1);
  expect(healthOf(alone).level).toBe('warn');
  expect(spareVoters(alone)).toBeNull();
});
