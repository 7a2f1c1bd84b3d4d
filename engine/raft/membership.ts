// How a leader changes the members: what it refuses, joint consensus, and how removed members leave, itself included.
// Raft paper §6; thesis §4.1 (one at a time), §4.2.1 (learners), §4.2.2 (removal). What every node does with a new
// configuration is in active-configuration.ts.
import type { Core } from './core.ts';
import { sendHeartbeat, sendHeartbeats } from './heartbeats.ts';
import { isVoter, members } from './quorum.ts';
import { appendAsLeader } from './replication.ts';
import { becomeFollower } from './roles.ts';
import { bestSuccessor } from './transfer.ts';
import { type Configuration, EntryKind, type MemberAddress, type NodeId } from './types.ts';

export type ConfigurationChange =
  /** Adds a learner, which receives the log but does not vote. */
  | { type: 'addLearner'; member: MemberAddress }
  /** Promotes a learner that has caught up to a voter. */
  | { type: 'promote'; id: NodeId }
  | { type: 'remove'; id: NodeId }
  /** Replaces a voter with a learner in one step, keeping the number of voters constant. */
  | { type: 'replace'; id: NodeId; by: NodeId }
  /** Changes a member's addresses. */
  | { type: 'relocate'; member: MemberAddress };

export type ChangeRefusal =
  | 'notLeader'
  | 'transferring'
  /** The leader has not committed an entry in its term [M3], or does not know yet which members are up [M8]. */
  | 'notReady'
  | 'changeUnderWay'
  | 'unknownMember'
  | 'alreadyMember'
  /** The ID belonged to a removed member and cannot be reused. [M9] */
  | 'formerMember'
  | 'addressTaken'
  | 'notLearner'
  | 'learnerBehind'
  | 'noVoters'
  | 'wouldLoseMajority';

export type ChangeResult =
  /** `index` is the first entry of the change. The change is complete when a non-joint configuration is committed. */
  | { accepted: true; index: number; term: number }
  /** `reason` is the error message. */
  | { accepted: false; why: ChangeRefusal; reason: string; rule: string };

type Refusal = Exclude<ChangeResult, { accepted: true }>;

function refuse(why: ChangeRefusal, reason: string, rule: string): Refusal {
  return { accepted: false, why, reason, rule };
}

/** Leader: starts the change, or returns the reason for rejecting it without changing anything. */
export function proposeConfiguration(core: Core, change: ConfigurationChange): ChangeResult {
  const refusal = refusalNow(core) ?? refusalOf(core, change);
  if (refusal !== null) return refusal;
  appendConfiguration(core, changed(core.configuration, change));
  return { accepted: true, index: core.log.lastIndex, term: core.persistent.currentTerm };
}

/** Why no change at all can begin now. One at a time: two uncommitted ones could have majorities without a common node. [M3] */
function refusalNow(core: Core): Refusal | null {
  const { log, configurations } = core;
  if (core.role !== 'leader') return refuse('notLeader', 'this node is not the leader', 'M3');
  if (core.transfer.target !== 0)
    return refuse('transferring', 'a leadership transfer is in progress; try again', 'E10');
  if (log.termAt(core.volatile.commitIndex) !== core.persistent.currentTerm) {
    return refuse(
      'notReady',
      `the leader has not committed an entry in term ${core.persistent.currentTerm} yet; try again`,
      'M3',
    );
  }
  if (core.isJoint || configurations.latestIndex > core.volatile.commitIndex) {
    return refuse(
      'changeUnderWay',
      `another membership change is in progress at index ${configurations.latestIndex}; try again`,
      'M3',
    );
  }
  return null;
}

function refusalOf(core: Core, change: ConfigurationChange): Refusal | null {
  const { configuration } = core;
  const known = members(configuration);
  const id = 'member' in change ? change.member.id : change.id;
  if (change.type === 'addLearner') {
    if (known.includes(id)) return refuse('alreadyMember', `n${id} is already a member`, 'M8');
    if (!configuration.former?.includes(id)) return refusalOfAddresses(configuration, change.member);
    // With an empty folder it would catch up through configurations in which it had a vote, and could elect itself; and
    // late answers of the old node would pass for those of the new one.
    const reason = `n${id} is a former member, and IDs cannot be reused; give the new node a new ID`;
    return refuse('formerMember', reason, 'M9');
  }
  if (!known.includes(id)) return refuse('unknownMember', `n${id} is not a member`, 'M8');
  if (change.type === 'relocate') return null;
  if (change.type === 'promote' || change.type === 'replace') {
    const refusal = refusalToPromote(core, change.type === 'promote' ? id : change.by);
    if (refusal !== null) return refusal;
  }
  if (change.type === 'replace' && !configuration.voters.includes(id)) {
    return refuse('unknownMember', `n${id} is not a voter`, 'M8');
  }
  return refusalOfVoters(core, changed(configuration, change).voters);
}

/** Nobody would ever answer there as the new member, and clients would be sent to another one. [M8] */
function refusalOfAddresses({ addresses = [] }: Configuration, added: MemberAddress): Refusal | null {
  for (const { id, client, peer } of addresses) {
    const taken = [client, peer].find((address) => address === added.client || address === added.peer);
    if (taken)
      return refuse(
        'addressTaken',
        `${taken} is already used by n${id}; give the new node a different address`,
        'M8',
      );
  }
  return null;
}

/**
 * Leader: returns whether the member responds, is able to vote and write, needs no snapshot, and stores every entry that
 * was committed an election timeout ago. [M5]
 */
export function isCaughtUp(core: Core, id: NodeId): boolean {
  const progress = core.leader.progress.get(id);
  if (progress?.state !== 'replicate' || !core.isActive(id) || progress.isAble === false) return false;
  // The configurations of compacted entries are unknown, so the test below would pass too early.
  if (progress.matchIndex < core.log.lastIncludedIndex) return false;
  // A node grants no vote before it stores the entry that added it, and an election may need that vote. [M9]
  const storesOwnEntry = members(core.configurations.at(progress.matchIndex)).includes(id);
  return storesOwnEntry && progress.matchIndex >= core.membership.catchUpIndex;
}

/** A voter that lacks much of the log would raise the majority without helping to reach it. [M5] */
function refusalToPromote(core: Core, id: NodeId): Refusal | null {
  if (!members(core.configuration).includes(id))
    return refuse('unknownMember', `n${id} is not a member`, 'M8');
  if (!core.configuration.learners.includes(id)) return refuse('notLearner', `n${id} is not a learner`, 'M8');
  if (isCaughtUp(core, id)) return null;
  const progress = core.leader.progress.get(id);
  const matchIndex = progress?.matchIndex ?? 0;
  const missing = Math.max(0, core.log.lastIndex - matchIndex);
  const unable = progress?.isAble === false ? ' and is disconnected or cannot store entries' : '';
  const how = core.isActive(id) ? unable : ' and is not responding';
  const reason = `n${id} has not caught up: it is at index ${matchIndex}, ${missing} behind the leader${how}`;
  return refuse('learnerBehind', reason, 'M5');
}

/** A change after which no majority is up could never be committed, nor could one that takes it back. [M8] */
function refusalOfVoters(core: Core, voters: readonly NodeId[]): Refusal | null {
  if (voters.length === 0) return refuse('noVoters', 'the last voter cannot be removed', 'M8');
  const { voters: today } = core.configuration;
  if (voters.length === today.length && voters.every((id) => today.includes(id))) return null;
  return refusalOfMajority(core, voters, voters);
}

/** Returns null if the nodes in `counted` that are reachable and able to vote and write form a majority of `voters`. [M8] */
export function refusalOfMajority(
  core: Core,
  voters: readonly NodeId[],
  counted: readonly NodeId[],
): Refusal | null {
  const isAble = (id: NodeId) =>
    id === core.id ? core.disk.isWritable : core.isActive(id) && core.leader.progress.get(id)?.isAble;
  const able = counted.filter((id) => isAble(id) === true);
  const needed = Math.floor(voters.length / 2) + 1;
  if (able.length >= needed) return null;
  const unheard = counted.filter((id) => isAble(id) === null);
  const named = (ids: readonly NodeId[]) => ids.map((id) => `n${id}`).join(', ') || 'none';
  if (able.length + unheard.length >= needed)
    return refuse('notReady', `the leader has not heard from ${named(unheard)} yet; try again`, 'M8');
  const reason = `the cluster would lose its quorum: it would need ${needed} healthy voters and have ${able.length} (${named(able)})`;
  return refuse('wouldLoseMajority', reason, 'M8');
}

/** The configuration that the change begins with: joint when voters change, otherwise already the final one. [M2] */
function changed(configuration: Configuration, change: ConfigurationChange): Configuration {
  const { voters, learners, addresses = [] } = configuration;
  const without = (ids: readonly NodeId[], ...gone: NodeId[]) => ids.filter((id) => !gone.includes(id));
  switch (change.type) {
    case 'addLearner':
      return withAddress(
        { ...configuration, learners: sorted([...learners, change.member.id]) },
        change.member,
      );
    case 'relocate':
      return withAddress(configuration, change.member);
    case 'remove': {
      const left = withFormer(configuration, change.id);
      if (voters.includes(change.id)) return joint(left, without(voters, change.id), learners);
      return onlyOfMembers({ ...left, learners: without(learners, change.id), addresses });
    }
    case 'promote':
      return joint(configuration, [...voters, change.id], without(learners, change.id));
    case 'replace':
      return joint(
        withFormer(configuration, change.id),
        [...without(voters, change.id), change.by],
        without(learners, change.by),
      );
  }
}

function joint(from: Configuration, voters: readonly NodeId[], learners: readonly NodeId[]): Configuration {
  return { ...from, voters: sorted(voters), votersOutgoing: from.voters, learners };
}

function withFormer(configuration: Configuration, id: NodeId): Configuration {
  return { ...configuration, former: sorted([...(configuration.former ?? []), id]) };
}

function withAddress(configuration: Configuration, member: MemberAddress): Configuration {
  const others = (configuration.addresses ?? []).filter(({ id }) => id !== member.id);
  return { ...configuration, addresses: [...others, member].sort((a, b) => a.id - b.id) };
}

function onlyOfMembers(configuration: Configuration): Configuration {
  const known = members(configuration);
  const addresses = (configuration.addresses ?? []).filter(({ id }) => known.includes(id));
  return { ...configuration, addresses };
}

function sorted(ids: readonly NodeId[]): NodeId[] {
  return [...ids].sort((a, b) => a - b);
}

function appendConfiguration(core: Core, configuration: Configuration): void {
  const data = core.options.configurationCodec.encode(configuration);
  appendAsLeader(core, [{ index: 0, term: 0, kind: EntryKind.configuration, data }]);
}

/** Leader: continues a change after a commit. Leaves a committed joint configuration, or releases the removed members. */
export function continueChange(core: Core): void {
  const { configurations } = core;
  if (configurations.latestIndex > core.volatile.commitIndex) return;
  if (core.isJoint) {
    // C_old,new is committed: from here on C_new can decide alone. Paper §6, figure 11. [M2]
    appendConfiguration(core, onlyOfMembers({ ...core.configuration, votersOutgoing: [] }));
    return;
  }
  // Counted, not listed: this runs with every commit.
  const peerCount = core.configuration.voters.length + core.configuration.learners.length - 1;
  if (!isVoter(core.configuration, core.id)) resign(core);
  else if (core.membership.dismissAtTick === 0 && core.leader.progress.size > peerCount) {
    core.membership.dismissAtTick = core.tickCount + core.options.electionTimeoutTicks[1];
    dismissDeparted(core);
  }
}

/** Leader that was removed: C_new is committed, so it steps down and asks the best of the others to take over. [M6] */
function resign(core: Core): void {
  const successor = bestSuccessor(core);
  // Tells all that C_new is committed: others that were removed by it then do not campaign.
  sendHeartbeats(core);
  if (successor !== 0) core.send({ type: 'TimeoutNow', to: successor });
  becomeFollower(core, 0, { cause: { code: 'removalCommitted' }, rule: 'M6' });
}

/** Records whether peers report that this node's removal is committed. If so, the node stops leading and campaigning. [M7] */
export function setReportedRemoved(core: Core, isRemoved: boolean): void {
  core.membership.isReportedRemoved = isRemoved;
  if (!isRemoved || core.role === 'follower') return;
  becomeFollower(core, 0, {
    cause: { code: 'removalCommitted' },
    rule: 'M7',
  });
}

/** Leader: stops sending to a removed member once it has the entry that removes it, or after an election timeout. [M7] */
export function dismissDeparted(core: Core): void {
  if (core.membership.dismissAtTick === 0 || core.role !== 'leader') return;
  const present = core.peers();
  const isLate = core.tickCount >= core.membership.dismissAtTick;
  for (const [id, progress] of core.leader.progress) {
    if (present.includes(id)) continue;
    const hasIt = progress.matchIndex >= core.configurations.latestIndex;
    if (!hasIt && !isLate) continue;
    sendHeartbeat(core, progress);
    core.leader.progress.delete(id);
  }
  if (core.leader.progress.size === present.length) core.membership.dismissAtTick = 0;
}
