// @vitest-environment node
// What is said about members: the majority in words, catching up, removal, and the events of a change.

import { expect, test } from 'vitest';
import type { ClusterItem } from '../../../../../src/analysis/model/cluster-view.ts';
import { nextNodeId } from '../../../../../src/analysis/model/membership.ts';
import { quorumState } from '../../../../../src/analysis/model/quorum.ts';
import {
  badgeOf,
  catchUpOf,
  quorumSentence,
  removalWords,
} from '../../../../../src/renderer/features/topology/member-text.ts';
import { healthOf } from '../../../../../src/renderer/model/cluster/health.ts';
import { appearanceOf } from '../../../../../src/renderer/model/text/appearance.ts';
import { sentenceOf } from '../../../../../src/renderer/model/text/events.ts';
import { killed, processOf, progressOf, statusItem, viewAfter } from '../../sample-view.ts';

const THREE = { voters: [1, 2, 3], votersOutgoing: [], learners: [] };
const LEARNING = { ...THREE, learners: [4] };
const JOINT = { voters: [1, 2, 3, 4], votersOutgoing: [1, 2, 3], learners: [] };

function says(configuration: typeof JOINT | typeof LEARNING, learner = {}): ClusterItem[] {
  const raft = { configuration, configurationIndex: 119 };
  const progress = [
    progressOf(2),
    progressOf(3),
    progressOf(4, { learner: configuration === LEARNING, ...learner }),
  ];
  return [
    { type: 'process', process: processOf(4) },
    statusItem(1, { raft: { ...raft, role: 'leader', progress } }),
    { type: 'status', status: { ...statusItemOf(4, raft) } },
  ];
}

function statusItemOf(nodeId: number, raft: object) {
  const item = statusItem(nodeId, { raft });
  if (item.type !== 'status') throw new Error('not a status');
  return item.status;
}

test('the next node has the lowest number that was never used', () => {
  expect([nextNodeId([1, 2, 3]), nextNodeId([1, 2, 3, 99]), nextNodeId([2, 1, 4, 3])]).toEqual([4, 4, 5]);
});

test('the majority is a sentence, and two of them while the members change', () => {
  expect(quorumSentence(viewAfter())).toMatchObject({
    majority: '2 of 3 votes',
    up: '3 up',
    spare: 'tolerates 1 failure',
    holds: true,
  });
  const joint = quorumSentence(viewAfter(...says(JOINT)));
  expect(joint).toMatchObject({
    majority: '2 of {n1, n2, n3} and 3 of {n1, n2, n3, n4}',
    up: '3 up and 4 up',
    isJoint: true,
  });
  expect(joint.why).toContain('[M2]');
  expect(healthOf(viewAfter(...says(JOINT))).words).toBe('Healthy: membership changing');
});

test('no majority stores what a node sends that is cut off, or whose others are dead', () => {
  const cut = (...peers: number[]) =>
    statusItem(1, {
      raft: { role: 'leader' },
      faults: {
        disk: [],
        links: peers.map((peer) => ({ id: `${peer}`, peer, direction: 'inbound', effect: { kind: 'cut' } })),
      },
    });
  const dead = (nodeId: number) => ({ type: 'process', process: killed(nodeId) }) as const;
  expect(quorumState(viewAfter()).withoutMajority).toEqual([]);
  expect(quorumState(viewAfter(cut(2))).withoutMajority).toEqual([]);
  expect(quorumState(viewAfter(cut(2, 3))).withoutMajority).toEqual([1]);
  expect(quorumState(viewAfter(cut(2), dead(3))).withoutMajority).toEqual([1, 2]);
  expect(quorumState(viewAfter(dead(2), dead(3))).withoutMajority).toEqual([1, 2, 3]);
});

test('a node that runs and follows nobody cannot take the place of another', () => {
  const cutOff = statusItem(3, { raft: { leaderId: 0, role: 'preCandidate' } });
  expect(quorumSentence(viewAfter(cutOff))).toMatchObject({
    spare: 'tolerates no further failure',
    holds: true,
  });
  const links = [2, 3].map(
    (peer) => ({ id: `cut-n${peer}`, peer, direction: 'both', effect: { kind: 'cut' } }) as const,
  );
  const alone = statusItem(1, { faults: { disk: [], links }, raft: { role: 'leader' } });
  expect(quorumSentence(viewAfter(alone))).toMatchObject({ spare: 'tolerates no further failure' });
  // Without n1, nobody would hear a majority.
  const apart = statusItem(2, { faults: { disk: [], links: links.slice(1) } });
  expect(quorumSentence(viewAfter(apart))).toMatchObject({ spare: 'tolerates no further failure' });
  // It has voted for the new leader, and is about to hear from it.
  const voter = statusItem(3, { raft: { leaderId: 0 } });
  expect(quorumSentence(viewAfter(voter))).toMatchObject({ spare: 'tolerates 1 failure' });
  for (const alarm of ['refetching', 'noSpace', 'diskHung'] as const) {
    const hindered = statusItem(3, { alarms: [alarm] });
    expect(quorumSentence(viewAfter(hindered))).toMatchObject({
      spare: 'tolerates no further failure',
      holds: true,
    });
    expect(quorumState(viewAfter(hindered), [1]).obstacle).toMatchObject({ nodeIds: [3] });
  }
});

test('a learner is drawn as one, does not count, and shows how far it is', () => {
  const view = viewAfter(...says(LEARNING, { matchIndex: 30, lagEntries: 90, lagMs: 9000 }));
  const n4 = view.nodes.find(({ process }) => process.nodeId === 4);
  expect(n4 && appearanceOf(n4)).toBe('learner');
  expect(n4 && badgeOf(view, n4)).toBe('non-voting');
  expect(quorumSentence(view)).toMatchObject({ majority: '2 of 3 votes', up: '3 up' });
  expect(healthOf(view).words).toBe('Healthy');
  expect(catchUpOf(view, 4)).toEqual({ share: 0.25, words: '30 of 120 entries' });
  expect(catchUpOf(view, 2)).toBeNull();
  const installing = viewAfter(...says(LEARNING, { snapshot: { sentBytes: 512, totalBytes: 2048 } }));
  expect(catchUpOf(installing, 4)).toEqual({ share: 0.25, words: 'snapshot 25% of 2.00 KiB' });
});

test('a removal says what it does to the majority, and refuses what would lose it', () => {
  const healthy = removalWords(viewAfter(), 1);
  expect(healthy.refusal).toBeNull();
  expect(healthy.details).toEqual([
    'The quorum changes from 2 of 3 votes to 2 of 2: no node may fail instead of one.',
    'n1 is the leader and transfers leadership first.',
  ]);
  const short = viewAfter({ type: 'process', process: killed(3) });
  expect(removalWords(short, 2).refusal).toMatch(/need 2 of \d for a quorum, but only n1 is up/);
  expect(removalWords(short, 3).refusal).toBeNull();
});

test('changes of the members are told in words, with their rule', () => {
  const told = (configuration: typeof JOINT | typeof LEARNING, committed: boolean, rule: string) =>
    sentenceOf({
      id: 1,
      at: 0,
      source: 'node',
      nodeId: 1,
      event: {
        type: 'configurationChanged',
        term: 4,
        index: 119,
        configuration,
        committed,
        reason: 'r',
        rule,
      },
    });
  expect(told(JOINT, false, 'M2')).toMatchObject({
    text: 'Entered joint consensus: needs a majority of n1, n2 and n3 and a majority of n1, n2, n3 and n4 (entry 119)',
    kind: 'members',
    rule: 'M2',
  });
  expect(told(LEARNING, true, 'M1').text).toBe(
    'Configuration committed: voters n1, n2 and n3; learner n4 (entry 119)',
  );
});

test('a node that has left is gone from the picture, with what was being done about it', () => {
  const change = { nodeId: 4, kind: 'remove', stage: 'stopping', since: 0, failure: null } as const;
  const leaving = viewAfter({ type: 'process', process: processOf(4) }, { type: 'memberChange', change });
  expect(leaving.changes).toEqual([change]);
  const gone = viewAfter(
    { type: 'process', process: processOf(4) },
    { type: 'memberChange', change },
    { type: 'nodeGone', nodeId: 4 },
  );
  expect(gone.nodes.map(({ process }) => process.nodeId)).toEqual([1, 2, 3]);
  expect(gone.changes).toEqual([]);
});

test('the last node of the panel stays, though one that was started by hand could go on', () => {
  const outsiders = [2, 3].map(
    (id) => ({ type: 'process', process: processOf(id, { isElsewhere: true }) }) as const,
  );
  expect(removalWords(viewAfter(...outsiders), 1).refusal).toContain('the last node that this app manages');
});

test('a member started by hand that is cut off is missed once, and the others go on', () => {
  const configuration = { ...THREE, voters: [1, 2, 3, 4] };
  const cut = { id: 'cut-n4', peer: 4, direction: 'both', effect: { kind: 'cut' } } as const;
  const faults = { disk: [], links: [cut] };
  const view = viewAfter(
    { type: 'process', process: processOf(4, { isElsewhere: true }) },
    statusItem(1, { faults, raft: { configuration, role: 'leader' } }),
    ...[2, 3].map((id) => statusItem(id, { faults, raft: { configuration, role: 'follower', leaderId: 1 } })),
    statusItem(4, { raft: { configuration, role: 'preCandidate', leaderId: 0 } }),
  );
  expect(healthOf(view).words).toBe('Partitioned: n4 isolated');
});

test('a node whose log has diverged stores nothing, and cannot take the place of another', () => {
  const view = viewAfter(statusItem(2, { alarms: ['diverged'] }), { type: 'process', process: killed(3) });
  expect(healthOf(view).words).toBe('Writes blocked: n2 diverged');
});
