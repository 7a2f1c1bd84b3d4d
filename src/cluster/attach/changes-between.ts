// What happened in a member between two of its statuses. Members that somebody else has started tell no events.
import type { NodeEvent, NodeStatus } from '../../../engine/protocol/control/node-status.ts';

type Event = NodeEvent['event'];

/**
 * `before`: null at its first answer, of which only whom it follows is told: the next election needs a predecessor. `wasAway`: in
 * between it did not answer, or its process has ended.
 */
export function changesBetween(before: NodeStatus | null, now: NodeStatus, wasAway = false): Event[] {
  if (before === null) {
    const { role, currentTerm: term, leaderId } = now.raft;
    return role === 'follower' && leaderId !== 0 ? [{ type: 'leaderChanged', term, leaderId, rule: '' }] : [];
  }
  // It may have been killed: to say that it has stepped down would be a guess.
  const isReplaced =
    wasAway && (now.raft.role !== 'leader' || now.raft.currentTerm !== before.raft.currentTerm);
  const role = now.raft.role === 'leader' ? 'candidate' : now.raft.role;
  const led: NodeStatus = isReplaced ? { ...before, raft: { ...before.raft, role, leaderId: 0 } } : before;
  return [
    ...losses(before, now, wasAway),
    ...leadership(led, now),
    ...members(before, now),
    ...alarms(before, now),
  ];
}

/** Without it, the judges would hold against the member what it had said before. */
function losses({ raft: before }: NodeStatus, { nodeId, raft }: NodeStatus, wasAway: boolean): Event[] {
  const { refetching, currentTerm, votedFor } = raft;
  // It may have caught up before it was asked. Then this is left: it counts a vote that it has forgotten as its own. [E14]
  const hasOtherVote = currentTerm === before.currentTerm && ![0, nodeId].includes(before.votedFor);
  const hasRejoined = wasAway && hasOtherVote && votedFor === nodeId;
  if (before.refetching !== null || (refetching === null && !hasRejoined)) return [];
  const rule = refetching === null || refetching.from <= 1 || refetching.to === 0 ? 'E14' : 'W8';
  return [{ type: 'recovery', message: 'recovering lost data from the other members', lostBytes: 0, rule }];
}

function leadership({ raft: before }: NodeStatus, { nodeId, raft }: NodeStatus): Event[] {
  const { role, currentTerm: term, leaderId } = raft;
  const isNewLeader = role === 'leader' && (before.role !== 'leader' || before.currentTerm !== term);
  if (before.role !== role || isNewLeader) {
    const change = {
      type: 'roleChanged',
      term,
      from: before.role,
      to: role,
      leaderId,
      reason: '',
      rule: '',
    } as const;
    // Who voted for it is not known from outside.
    const elected = { type: 'leaderElected', term, leaderId: nodeId, votes: [], rule: '' } as const;
    return isNewLeader ? [change, elected] : [change];
  }
  return before.leaderId === leaderId ? [] : [{ type: 'leaderChanged', term, leaderId, rule: '' }];
}

/** Only from the leader's status, so that each change is told once. */
function members({ raft: before }: NodeStatus, { raft }: NodeStatus): Event[] {
  const { configuration, currentTerm: term, configurationIndex, commitIndex } = raft;
  const text = ({ voters, votersOutgoing, learners }: typeof configuration) =>
    JSON.stringify([voters, votersOutgoing, learners]);
  if (raft.role !== 'leader' || text(before.configuration) === text(configuration)) return [];
  // etcd does not tell in which entry it stands.
  const index = configurationIndex || commitIndex;
  const committed = configurationIndex <= commitIndex;
  return [{ type: 'configurationChanged', term, index, configuration, committed, reason: '', rule: '' }];
}

function alarms({ alarms: before }: NodeStatus, { alarms: now }: NodeStatus): Event[] {
  return [
    ...now
      .filter((alarm) => !before.includes(alarm))
      .map((alarm) => ({ type: 'alarmRaised', alarm, message: '' }) as const),
    ...before
      .filter((alarm) => !now.includes(alarm))
      .map((alarm) => ({ type: 'alarmCleared', alarm }) as const),
  ];
}
