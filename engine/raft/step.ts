// Takes one message from a peer: compares the terms (Raft paper §5.1), then calls the handler of its type. Messages may
// be lost, late or repeated; one that makes no sense is ignored.

import { handleAppendEntries, handleHeartbeat, hearLeader, rejectStaleLeader } from './append-entries.ts';
import { hasLiveLeader } from './check-quorum.ts';
import type { Core } from './core.ts';
import { stepDiverged } from './divergence.ts';
import { handleRequestVoteResponse } from './elections.ts';
import { isPromised, takePromise } from './lease.ts';
import { continueChange, dismissDeparted } from './membership.ts';
import { resumeReader } from './pacing.ts';
import { handlePreVote, handlePreVoteResponse } from './pre-vote.ts';
import { handlePropose } from './proposals.ts';
import { confirmReadRound, handleReadIndex, handleReadIndexResponse } from './reads.ts';
import { stepRejoin, tellMembers } from './rejoin.ts';
import {
  handleAppendEntriesResponse,
  handleHeartbeatResponse,
  handleInstallSnapshotResponse,
} from './replication.ts';
import { handleRequestVote } from './request-vote.ts';
import { adoptTerm } from './roles.ts';
import { handleInstallSnapshot } from './snapshots.ts';
import { continueTransfer, handleTimeoutNow } from './transfer.ts';
import type { Message } from './types.ts';

/** Terms have 48 bits on the wire and on disk. A peer with a term this high is faulty, and must not raise ours to it. */
const TERM_MAX = 2 ** 47;

export function step(core: Core, message: Message): void {
  if (message.to !== core.id || message.from === core.id || message.term > TERM_MAX) return;
  if (stepRejoin(core, message)) return;
  if (message.type === 'PreVote' && message.hasLostMemory === true) {
    tellMembers(core, message.from);
    return;
  }
  if (stepDiverged(core, message)) return;
  // A promise also forbids votes in the current term, which the checks of later terms below do not see. [R6]
  if (isElectionOf(message) && isPromised(core, message.from)) return;
  // Step 1 of both AppendEntries and RequestVote in Figure 2.
  if (!core.options.safetyRules.acceptsTerm(message.term, core.persistent.currentTerm, message.type)) {
    dispatchStale(core, message);
    return;
  }
  if (admit(core, message)) dispatch(core, message);
}

/** An ordinary election, not one that the leader itself asked for to hand over. [E10] */
function isElectionOf(message: Message): boolean {
  return message.type === 'RequestVote' && !message.leadershipTransfer;
}

/** Rejects a request of an earlier term, so that its sender learns the current one. Drops other messages. [E1] */
function dispatchStale(core: Core, message: Message): void {
  switch (message.type) {
    case 'AppendEntries':
      rejectStaleLeader(core, message.from, message.prevLogIndex);
      return;
    case 'RequestVote':
      core.send({ type: 'RequestVoteResponse', to: message.from, voteGranted: false });
      return;
    case 'Heartbeat':
    case 'InstallSnapshot':
      rejectStaleLeader(core, message.from, 0);
      return;
    case 'PreVote':
      core.send({ type: 'PreVoteResponse', to: message.from, voteGranted: false });
      return;
    default:
  }
}

/** Adopts the term of a message, unless a pre-vote only names it. Returns false to drop the message. [E1] */
function admit(core: Core, message: Message): boolean {
  if (message.type === 'PreVote') return true;
  if (message.type === 'PreVoteResponse' && message.voteGranted) return true;
  const { type, term, from } = message;
  const isLater = term > core.persistent.currentTerm;
  if (isLater && isElectionOf(message) && core.options.extensions.checkQuorum && hasLiveLeader(core))
    return false;
  const isFromLeader = type === 'AppendEntries' || type === 'Heartbeat' || type === 'InstallSnapshot';
  adoptTerm(core, message, isFromLeader ? from : 0, { cause: { code: 'laterTerm', term, from }, rule: 'E1' });
  return true;
}

function dispatch(core: Core, message: Message): void {
  switch (message.type) {
    case 'PreVote':
      handlePreVote(core, message);
      return;
    case 'PreVoteResponse':
      handlePreVoteResponse(core, message);
      return;
    case 'RequestVote':
      handleRequestVote(core, message);
      return;
    case 'RequestVoteResponse':
      handleRequestVoteResponse(core, message);
      return;
    case 'AppendEntries':
      handleAppendEntries(core, message);
      return;
    case 'Heartbeat':
      if (hearLeader(core, message)) handleHeartbeat(core, message);
      return;
    case 'AppendEntriesResponse':
      if (core.role !== 'leader') return;
      handleAppendEntriesResponse(core, message);
      if (message.rpc) confirmReadRound(core, { from: message.from, readRound: message.rpc.readRound });
      continueChange(core);
      dismissDeparted(core);
      continueTransfer(core, message.from);
      return;
    case 'HeartbeatResponse':
      if (core.role !== 'leader') return;
      handleHeartbeatResponse(core, message);
      confirmReadRound(core, message);
      takePromise(core, message);
      return;
    case 'TimeoutNow':
      if (message.from === core.leaderId) handleTimeoutNow(core);
      return;
    case 'ReadIndex':
      resumeReader(core, message.from);
      handleReadIndex(core, message);
      return;
    case 'ReadIndexResponse':
      handleReadIndexResponse(core, message);
      return;
    case 'Propose':
      handlePropose(core, message);
      return;
    case 'ProposeResponse':
      core.noteProposalPlace(message);
      return;
    case 'InstallSnapshot':
      if (hearLeader(core, message)) handleInstallSnapshot(core, message);
      return;
    case 'InstallSnapshotResponse':
      handleInstallSnapshotResponse(core, message);
      return;
  }
}
