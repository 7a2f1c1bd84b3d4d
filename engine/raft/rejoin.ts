// How a member comes back whose folder was emptied. It may have voted in a term that it no longer knows, and entries may
// be committed only because it once had them. So before it votes or acknowledges anything, it asks every other member for
// its term; and before it has a vote again, it fetches all that was committed. docs/internals/rules.md tells it in full. [E14]

import type { Core } from './core.ts';
import { hasLeft, members } from './quorum.ts';
import type { Rejoin } from './state/rejoin.ts';
import type { CommittedMembers, Message, NodeId, PreVoteResponse } from './types.ts';

/**
 * Returns true if the message needs no further processing. Until the term is known, only responses to the term query
 * count.
 */
export function stepRejoin(core: Core, message: Message): boolean {
  const { rejoin } = core;
  if (rejoin === null || rejoin.isTermKnown) return false;
  if (message.type === 'PreVoteResponse') hearTerm(core, rejoin, message);
  else if (isFromLeaderOrCandidate(message)) rejoin.contacts.add(message.from);
  return true;
}

function isFromLeaderOrCandidate(message: Message): boolean {
  if (message.type === 'PreVote') return message.hasLostMemory !== true;
  return message.type === 'RequestVote' || message.type === 'Heartbeat' || message.type === 'AppendEntries';
}

function hearTerm(core: Core, rejoin: Rejoin, { from, term: termThere, committed }: PreVoteResponse): void {
  if (!othersNamed(core, rejoin).includes(from)) return;
  rejoin.termsHeard.set(from, Math.max(termThere, rejoin.termsHeard.get(from) ?? 0));
  if (committed !== undefined) rejoin.membersTold.set(from, committed);
  if (!isEverybodyHeard(core, rejoin)) return;
  rejoin.isTermKnown = true;
  // Every candidate that this node voted for, and every leader that it answered, has told this term or an earlier one.
  const term = Math.max(core.persistent.currentTerm, ...rejoin.termsHeard.values());
  // It may have voted in this term already. Counted as a vote for itself, no other candidate can get it. [E3]
  if (term > core.persistent.currentTerm || core.persistent.votedFor === 0)
    core.persistent.votedFor = core.id;
  // The leader that was known is that of an earlier term.
  if (term > core.persistent.currentTerm) core.leaderId = 0;
  core.persistent.currentTerm = term;
  core.disk.hardStateDirty = true;
  core.resetElectionTimer();
}

/** Returns every other node that is a member according to this node's log, to any answer or to its own messages. */
function othersNamed(core: Core, { membersTold, contacts }: Rejoin): NodeId[] {
  const named = new Set([...core.peers(), ...contacts]);
  for (const { configuration } of membersTold.values())
    for (const id of members(configuration)) named.add(id);
  named.delete(core.id);
  return [...named];
}

/**
 * Every present member has told its term. Nodes that left the cluster, or never got in, need not answer: their machines
 * may be gone for good. But one of them may still hold a vote that this node gave before the loss, and must not win with
 * it. So every present member must also have told that it knows such a node to be out, and thus never votes for it. [M7]
 */
function isEverybodyHeard(core: Core, rejoin: Rejoin): boolean {
  const { termsHeard, membersTold } = rejoin;
  const told = [...membersTold.values()];
  const named = othersNamed(core, rejoin);
  const present = named.filter((id) => !isOut(core, told, id));
  if (present.length === 0 || !present.every((id) => termsHeard.has(id))) return false;
  const silent = named.filter((id) => !termsHeard.has(id));
  return present.every((id) => {
    const known = membersTold.get(id);
    return silent.every((gone) => known !== undefined && isKnownOut(core, known, gone));
  });
}

/** According to any answer, the node is no member. */
function isOut(core: Core, told: readonly CommittedMembers[], id: NodeId): boolean {
  if (told.some(({ configuration }) => hasLeft(configuration, id))) return true;
  const isMember = told.some(({ configuration }) => members(configuration).includes(id));
  return !isMember && told.some((known) => isKnownOut(core, known, id));
}

/**
 * According to this answer, the node is no member: it was removed; or only an entry in this node's own log ever took it
 * in, and the answer knows what was committed at that index without that node.
 */
function isKnownOut(core: Core, { index, configuration }: CommittedMembers, id: NodeId): boolean {
  if (hasLeft(configuration, id)) return true;
  if (members(configuration).includes(id)) return false;
  const namedAt = core.configurations.firstNaming(id) ?? (core.rejoin?.contacts.has(id) ? 0 : null);
  return namedAt !== null && namedAt <= index;
}

/**
 * Queries members newly found in the log. This node may have voted for one in a term that no other node knows, so it
 * stops participating until they report their terms.
 */
export function askNewMembers(core: Core): void {
  const { rejoin } = core;
  if (rejoin === null || isEverybodyHeard(core, rejoin)) return;
  rejoin.isTermKnown = false;
  askTerms(core, rejoin);
}

/**
 * Reports the term and committed membership to a member that lost its data. Only durable state is reported, because it
 * must hold after a restart. Newer state is written first and reported on the next query. [E14]
 */
export function tellMembers(core: Core, to: NodeId): void {
  const { log, configurations } = core;
  const index = core.disk.stableCommitIndex;
  // The configurations of compacted entries are forgotten.
  const isKnown = index >= log.lastIncludedIndex;
  if (!isKnown || configurations.at(index) !== core.committedConfiguration) core.disk.hardStateDirty = true;
  const committed = isKnown ? { committed: { index, configuration: configurations.at(index) } } : {};
  core.send({ type: 'PreVoteResponse', to, voteGranted: false, ...committed });
}

/** Returns whether this node must withhold acknowledgements because it does not know in which terms it voted. [E14] */
export function isSilenced(core: Core): boolean {
  return core.rejoin !== null && !core.rejoin.isTermKnown;
}

/** Advances recovery by one tick. Queries are resent every heartbeat interval, in case of message loss. */
export function tickRejoin(core: Core): void {
  const { rejoin } = core;
  if (rejoin === null || core.tickCount % core.options.heartbeatTicks !== 0) return;
  if (!rejoin.isTermKnown) {
    askTerms(core, rejoin);
  } else if (
    rejoin.goalIndex === 0 &&
    rejoin.awareTerm === core.persistent.currentTerm &&
    core.leaderId !== 0
  ) {
    askGoal(core, rejoin);
  }
  checkRejoined(core);
}

/** Asks again also who has answered: by now it may know of a new member, or that one has left. */
function askTerms(core: Core, rejoin: Rejoin): void {
  for (const id of othersNamed(core, rejoin)) askTerm(core, id);
}

/** Queries a peer that has just connected. */
export function askWhenReachable(core: Core, peer: NodeId): void {
  const { rejoin } = core;
  if (rejoin !== null && !rejoin.isTermKnown && othersNamed(core, rejoin).includes(peer)) askTerm(core, peer);
}

/** Asks by a pre-vote, which changes nothing where it arrives. */
function askTerm(core: Core, to: NodeId): void {
  const term = Math.max(1, core.persistent.currentTerm);
  core.send({ type: 'PreVote', to, term, lastLogIndex: 0, lastLogTerm: 0, hasLostMemory: true });
}

/** Asks for the leader's commit index, which a majority confirms after the question. [R2] */
function askGoal(core: Core, rejoin: Rejoin): void {
  // Repeated with the same id, so that an answer may take longer than a heartbeat interval. An answer from an earlier
  // term, whose leader may not have noticed the loss, never gets here: see step.ts.
  if (rejoin.requestId === 0) rejoin.requestId = core.drawRequestId();
  core.send({ type: 'ReadIndex', to: core.leaderId, requestId: rejoin.requestId });
}

/** Returns true if the response belongs to `askGoal` and not to a client's read. */
export function takeGoal(core: Core, answer: { requestId: number; readIndex: number }): boolean {
  const { rejoin } = core;
  if (rejoin === null || answer.requestId !== rejoin.requestId) return false;
  rejoin.goalIndex = answer.readIndex;
  checkRejoined(core);
  return true;
}

/**
 * Records that a message from the leader matched this log. The leader has therefore detected the loss and lowered
 * `matchIndex`, and counts this node only for entries that it has. [L10]
 */
export function leaderIsAware(core: Core): void {
  if (core.rejoin !== null) core.rejoin.awareTerm = core.persistent.currentTerm;
}

export function checkRejoined(core: Core): void {
  const { rejoin, log } = core;
  if (rejoin === null || rejoin.goalIndex === 0 || core.disk.stableTerm < core.persistent.currentTerm) return;
  if (Math.min(core.volatile.commitIndex, log.stableIndex) < rejoin.goalIndex) return;
  rejoin.votersInstead = votersInstead(core, rejoin);
  if (rejoin.votersInstead === null) core.rejoin = null;
}

/**
 * A log whose members never changed does not name them, so this node knows them only from its start. If it was started with
 * others, it would count majorities among those: it gets no vote. [E14]
 */
function votersInstead({ configurations }: Core, { membersTold }: Rejoin): readonly NodeId[] | null {
  const told = [...membersTold.values()].filter(({ configuration }) => configuration.voters.length > 0);
  const newest = told.sort((left, right) => right.index - left.index)[0];
  if (newest === undefined || configurations.latestIndex > newest.index) return null;
  const [own, { voters }] = [configurations.latest.voters, newest.configuration];
  return own.length === voters.length && own.every((id) => voters.includes(id)) ? null : voters;
}
