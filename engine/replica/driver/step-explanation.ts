// Says what a node did in one step and which rule decided it. The sentences follow from what was observed, not from what
// the rules prescribe, so they stay true in a sandbox that has turned a rule off.
import { decisionText } from '../../protocol/control/decision-text.ts';
import type { NodeEvent } from '../../protocol/control/node-status.ts';
import { eventReasonText } from '../../protocol/control/reason-text.ts';
import type { Explanation } from '../../protocol/control/step-request.ts';
import type { RuleDecision } from '../../protocol/control/stepping.ts';
import { quorumValue } from '../../raft/quorum.ts';
import type { CoreStatus } from '../../raft/status.ts';
import type {
  AppendEntries,
  AppendEntriesResponse,
  InstallSnapshot,
  Message,
  NodeId,
  PreVote,
  PreVoteResponse,
  RequestVote,
  RequestVoteResponse,
} from '../../raft/types.ts';
import { byEdit, despite, RULES, say } from './step-rules.ts';

export interface StepFacts {
  nodeId: NodeId;
  before: CoreStatus;
  after: CoreStatus;
  events: readonly NodeEvent['event'][];
  sent: readonly Message[];
  /** The evaluations of edited rules, which only a sandbox has. */
  decisions?: readonly RuleDecision[];
  isWaitingForDisk: boolean;
}

export function explainTimeout(facts: StepFacts): Explanation {
  return withSequel(timerResult(facts), facts);
}

export function explainDelivery(message: Message, facts: StepFacts): Explanation {
  const { nodeId, before, after } = facts;
  // The query of a node that lost its data, and the reply to it, are exempt from the comparison of terms.
  if (message.type === 'PreVote' && message.hasLostMemory && facts.sent.length > 0)
    return say(`n${nodeId} reported its term to n${message.from}, which lost its data.`);
  if (message.type === 'PreVoteResponse' && before.refetching !== null) {
    const sequel = after.currentTerm > before.currentTerm ? ` It advanced to term ${after.currentTerm}.` : '';
    return say(`n${nodeId} received the term of n${message.from}.${sequel}`);
  }
  if (message.term < before.currentTerm) {
    const verb = facts.sent.length > 0 ? 'rejected' : 'ignored';
    const terms = `it is from term ${message.term} and n${nodeId} is in term ${before.currentTerm}`;
    return say(`n${nodeId} ${verb} the ${message.type}, because ${terms}.`, 'staleTerm');
  }
  const isPreVoteGrant = message.type === 'PreVoteResponse' && message.voteGranted;
  if (isPreVoteGrant || message.term === before.currentTerm || after.currentTerm === before.currentTerm)
    return withSequel(messageResult(message, facts), facts);
  const change = before.role === 'follower' ? 'advanced to' : 'became a follower in';
  const adopted = `n${nodeId} ${change} term ${message.term}.`;
  if (message.type.endsWith('Response')) return say(`The reply has a later term, so ${adopted}`, 'laterTerm');
  const { text, rule } = messageResult(message, facts);
  return withSequel({ text: `${adopted} ${text}`, rule: rule ?? RULES.laterTerm }, facts);
}

function withSequel({ text, rule }: Explanation, facts: StepFacts): Explanation {
  const { nodeId, before, after, isWaitingForDisk, decisions = [] } = facts;
  const sentences = [text, ...new Set(decisions.map(decisionText))];
  if (after.commitIndex > before.commitIndex)
    sentences.push(`n${nodeId} advanced its commitIndex to ${after.commitIndex}.`);
  if (isWaitingForDisk) sentences.push(`n${nodeId} is still waiting for its disk.`);
  return { text: sentences.join(' '), rule, ...(decisions.length > 0 && { decisions }) };
}

function timerResult({ nodeId, before, after, events, sent }: StepFacts): Explanation {
  const [name, term] = [`n${nodeId}`, after.currentTerm];
  if (before.role === 'leader') {
    const change = events.find((event) => event.type === 'roleChanged');
    if (change?.cause?.code === 'quorumLost')
      return say(`${name} stepped down, because it has not heard from a majority.`, 'checkQuorum');
    if (change !== undefined) return say(`${name} stepped down: ${eventReasonText(change)}.`);
    const elapsed = `The heartbeat interval of ${name} elapsed, and it sent`;
    const types = new Set(sent.map(({ type }) => type));
    if (types.has('Heartbeat')) return say(`${elapsed} heartbeats.`, 'heartbeat');
    const requests = (['AppendEntries', 'InstallSnapshot'] as const).filter((type) => types.has(type));
    return requests.length > 0
      ? say(`${elapsed} ${requests.join(' and ')}.`, 'heartbeat')
      : say(`${elapsed} no heartbeat.`);
  }
  if (!events.some(({ type }) => type === 'electionStarted'))
    return say(
      `${name} timed out but cannot start an election: it is not a voter, is recovering lost entries, or cannot write to its disk.`,
    );
  if (after.role === 'leader')
    return say(`${name} timed out and elected itself in term ${term}.`, 'majority');
  if (after.role === 'preCandidate')
    return say(
      `${name} timed out and requested pre-votes for term ${term + 1}. It stays in term ${term}.`,
      'preVote',
    );
  return say(
    `${name} timed out, became a candidate in term ${term} and voted for itself.`,
    'electionTimeout',
  );
}

function messageResult(message: Message, facts: StepFacts): Explanation {
  const { before, after, sent } = facts;
  const [name, peer] = [`n${message.to}`, `n${message.from}`];
  const ignored = (why: string) => `${name} ignored the ${message.type}, because ${why}.`;
  const { type } = message;
  if (type === 'AppendEntries' || type === 'Heartbeat' || type === 'InstallSnapshot') {
    if (after.leaderId === 0 && after.refetching !== null)
      return say(ignored('it lost its data and must first learn the terms of the other nodes'));
    if (after.leaderId === 0) return say(ignored(`its committed log differs from that of ${peer}`));
    if (after.leaderId !== message.from)
      return say(ignored(`n${after.leaderId} is the leader of term ${after.currentTerm}`), 'oneLeader');
  }
  const isForLeader = ['AppendEntriesResponse', 'HeartbeatResponse', 'InstallSnapshotResponse', 'Propose'];
  if (isForLeader.includes(type) && before.role !== 'leader')
    return sent.some((reply) => reply.type === 'ProposeResponse')
      ? say(`${name} rejected the ${type}, because it is not the leader.`)
      : say(ignored('it is not the leader'));
  if (
    isForLeader.includes(type) &&
    type !== 'Propose' &&
    !before.progress.some(({ id }) => id === message.from)
  )
    return say(ignored(`${peer} is not a member`));
  switch (message.type) {
    case 'PreVote':
    case 'RequestVote':
      return voteResult(message, facts);
    case 'PreVoteResponse':
    case 'RequestVoteResponse':
      return countResult(message, facts);
    case 'AppendEntries':
      return appendResult(message, facts);
    case 'AppendEntriesResponse':
      return acknowledgementResult(message, facts);
    case 'Heartbeat':
      return say(`${name} accepted ${peer} as the leader and reset its election timer.`, 'heartbeat');
    case 'HeartbeatResponse': {
      const resends = sent.some((each) => each.type === 'AppendEntries' || each.type === 'InstallSnapshot');
      const sequel = resends ? ` ${peer} may be behind, so ${name} resumed replication to it.` : '';
      return say(`${name} recorded that ${peer} accepts it as the leader.${sequel}`);
    }
    case 'InstallSnapshot':
      return snapshotResult(message, facts);
    case 'InstallSnapshotResponse': {
      const has = message.installed ? 'installed' : `${message.offset} bytes of`;
      return say(`${peer} reported to ${name} that it has ${has} the snapshot.`, 'snapshot');
    }
    case 'TimeoutNow':
      return after.currentTerm > message.term
        ? say(`${name} started an election in term ${after.currentTerm}, as ${peer} asked.`, 'transfer')
        : say(ignored(`it does not follow ${peer} or cannot start an election`), 'transfer');
    case 'ReadIndex':
      return after.role === 'leader'
        ? say(`${name} accepted the request of ${peer} for a read index.`, 'read')
        : say(`${name} rejected the request for a read index, because it is not the leader.`, 'read');
    case 'ReadIndexResponse':
      return message.readIndex === 0
        ? say(`${name} learned that ${peer} could not confirm the read.`, 'read')
        : say(
            `${name} may serve a read that is waiting for this reply once it has applied index ${message.readIndex}.`,
            'read',
          );
    case 'Propose':
      return after.lastIndex > before.lastIndex
        ? say(`${name} appended ${range(before.lastIndex + 1, after.lastIndex)}, which ${peer} forwarded.`)
        : say(`${name} appended nothing: the proposal is a repetition, or ${name} cannot accept writes now.`);
    case 'ProposeResponse':
      return message.firstIndex === 0
        ? say(`${name} learned that ${peer} did not accept the forwarded write.`)
        : say(`${name} learned that the forwarded write has index ${message.firstIndex}.`);
  }
}

function snapshotResult(message: InstallSnapshot, { after, events }: StepFacts): Explanation {
  const name = `n${message.to}`;
  const isInstalled = events.some((event) => event.type === 'snapshotInstalled');
  if (!isInstalled && after.commitIndex >= message.lastIncludedIndex)
    return say(
      `${name} does not need the snapshot, because it already has the entries up to index ${message.lastIncludedIndex}.`,
      'snapshot',
    );
  const verb = isInstalled ? 'installed' : 'received a chunk of';
  return say(`${name} ${verb} the snapshot up to index ${message.lastIncludedIndex}.`, 'snapshot');
}

function voteResult(message: PreVote | RequestVote, { before, after, events }: StepFacts): Explanation {
  const [name, peer] = [`n${message.to}`, `n${message.from}`];
  const vote = events.find((event) => event.type === 'voteCast');
  const isPreVote = message.type === 'PreVote';
  const knows =
    before.role === 'leader'
      ? 'it is the leader'
      : `it knows a leader, n${before.leaderId}. It will do so until its own timer fires ("timeout ${name}")`;
  if (vote === undefined) {
    if (before.refetching !== null)
      return say(
        `${name} ignored the ${message.type} of ${peer}. It is recovering lost data and cannot vote.`,
      );
    const why = before.leaderId === 0 ? `it has granted a lease or its log has diverged` : knows;
    return say(`${name} ignored the ${message.type} of ${peer}, because ${why}.`, 'stickiness');
  }
  const [theirs, own] = [
    `${message.lastLogIndex}@${message.lastLogTerm}`,
    `${before.lastIndex}@${before.lastLogTerm}`,
  ];
  const behind = `the log of ${peer} (last entry ${theirs}) is less up-to-date than its own (${own})`;
  if (vote.granted) {
    const allowed = vote.cause?.code === 'editAllowed' ? byEdit : despite;
    const isBehind =
      (message.lastLogTerm - before.lastLogTerm || message.lastLogIndex - before.lastIndex) < 0;
    if (isPreVote) {
      const would = `${name} would vote for ${peer} in term ${message.term}`;
      const yielded = after.role === before.role ? '' : ` It ended its own campaign in favor of ${peer}.`;
      return isBehind
        ? allowed(`${would}, although ${behind}.${yielded}`, 'restriction')
        : say(`${would}. Its own term is unchanged.${yielded}`, 'preVote');
    }
    const voted = `${name} voted for ${peer} in term ${message.term}`;
    const earlier = before.currentTerm === message.term ? before.votedFor : 0;
    if (earlier !== 0 && earlier !== message.from)
      return allowed(`${voted}, although it had already voted for n${earlier}.`, 'oneVote');
    if (isBehind) return allowed(`${voted}, although ${behind}.`, 'restriction');
    return say(
      earlier === 0 ? `${voted}.` : `${name} repeated its vote for ${peer} in term ${message.term}.`,
      'oneVote',
    );
  }
  const refused = `${name} rejected the ${isPreVote ? 'pre-vote' : 'vote'} request of ${peer}`;
  switch (vote.cause?.code) {
    case 'editRejected':
      return byEdit(`${refused}.`, vote.rule === 'E3' ? 'oneVote' : 'restriction');
    case 'alreadyVoted': {
      const whom = vote.cause.votedFor === message.to ? 'itself' : `n${vote.cause.votedFor}`;
      return say(`${refused}, because it has already voted for ${whom} in term ${message.term}.`, 'oneVote');
    }
    case 'termHasLeader':
      return say(
        `${refused}, because n${vote.cause.leaderId} is the leader of term ${message.term}.`,
        'oneLeader',
      );
    case 'logBehind':
      return say(`${refused}, because ${behind}.`, 'restriction');
    case 'staleTerm':
      return say(`${refused}, because it is already in term ${before.currentTerm}.`, 'preVote');
    case 'stillLeader':
    case 'leaderActive':
      return say(`${refused}, because ${knows}.`, 'stickiness');
    default:
      return say(`${refused}: ${eventReasonText(vote)}.`);
  }
}

function countResult(
  message: PreVoteResponse | RequestVoteResponse,
  { before, after }: StepFacts,
): Explanation {
  const [name, peer] = [`n${message.to}`, `n${message.from}`];
  const isPreVote = message.type === 'PreVoteResponse';
  const [vote, rule] = isPreVote ? (['pre-vote', 'preVote'] as const) : (['vote', 'majority'] as const);
  const isEarlier = isPreVote && message.voteGranted && message.term !== before.currentTerm + 1;
  if (isEarlier || before.role !== (isPreVote ? 'preCandidate' : 'candidate'))
    return say(`${name} ignored the reply, because it is no longer collecting these ${vote}s.`);
  const [counted, countedNow] = [before, after].map(
    ({ votes }) => votes.find(({ id }) => id === message.from)?.granted,
  );
  if (counted !== undefined && counted === countedNow)
    return say(`${name} ignored the reply, because it has already counted the answer of ${peer}.`, rule);
  if (after.role === before.role && !after.votes.some(({ id }) => id === message.from))
    return say(`${name} ignored the reply, because ${peer} is not a voter.`, rule);
  const granted = before.votes.filter((each) => each.granted).length + Number(message.voteGranted);
  const { voters, votersOutgoing } = before.configuration;
  const tally = `${granted} of ${new Set([...voters, ...votersOutgoing]).size} ${vote}s`;
  const majority = votersOutgoing.length === 0 ? 'a majority' : 'a majority of both configurations';
  if (after.role === 'leader')
    return say(`${name} has ${tally} and became the leader of term ${after.currentTerm}.`, rule);
  if (after.role === 'follower')
    return say(`${name} can no longer win ${majority}, so it became a follower again.`, rule);
  if (after.role !== before.role)
    return say(`${name} has ${tally} and became a candidate in term ${after.currentTerm}.`, rule);
  const answer = message.voteGranted ? vote : 'rejection';
  return say(`${name} counted the ${answer} of ${peer}. It has ${tally}, which is not ${majority}.`, rule);
}

function appendResult(message: AppendEntries, facts: StepFacts): Explanation {
  const { before, after, events, sent, decisions: [decision] = [] } = facts;
  const name = `n${message.to}`;
  const { prevLogIndex, prevLogTerm, entries } = message;
  const ownTerm = termAt(before, prevLogIndex);
  const mismatch =
    prevLogIndex > before.lastIndex
      ? `it has no entry at index ${prevLogIndex}`
      : `its entry at index ${prevLogIndex} ${ownTerm === null ? 'does not have term' : `has term ${ownTerm}, not`} ${prevLogTerm}`;
  if (decision?.result === false) return byEdit(`${name} rejected the AppendEntries.`, 'consistency');
  if (sent.some((reply) => reply.type === 'AppendEntriesResponse' && !reply.success))
    return say(`${name} rejected the AppendEntries, because ${mismatch}.`, 'consistency');
  if (entries.length > 0 && prevLogIndex + entries.length > after.lastIndex)
    return say(`${name} appended nothing. Its log still ends at index ${after.lastIndex}.`);
  const cut = events.find((event) => event.type === 'logTruncated');
  const firstNew = cut?.fromIndex ?? before.lastIndex + 1;
  const deleted =
    cut === undefined ? '' : `deleted its conflicting ${range(cut.fromIndex, cut.toIndex)} and `;
  const did =
    after.lastIndex >= firstNew
      ? `${name} ${deleted}appended ${range(firstNew, after.lastIndex)}`
      : `${name} accepted the AppendEntries, which has no ${entries.length > 0 ? 'new ' : ''}entries`;
  if (ownTerm !== null && ownTerm !== prevLogTerm)
    return (decision ? byEdit : despite)(`${did}, although ${mismatch}.`, 'consistency');
  if (entries.length === 0) return say(`${did}, and reset its election timer.`, 'heartbeat');
  return say(`${did}.`, cut === undefined ? 'consistency' : 'conflict');
}

function acknowledgementResult(message: AppendEntriesResponse, facts: StepFacts): Explanation {
  const { nodeId, before, after } = facts;
  const [name, peer] = [`n${nodeId}`, `n${message.from}`];
  const progressOf = (id: NodeId) => after.progress.find((each) => each.id === id);
  if (!message.success) {
    const retry = facts.sent.find((each) => each.type === 'AppendEntries');
    const nextIndexBefore = before.progress.find(({ id }) => id === message.from)?.nextIndex;
    if (facts.sent.length === 0 && progressOf(message.from)?.nextIndex === nextIndexBefore)
      return say(
        `${name} received a rejection at index ${message.prevLogIndex} and kept nextIndex ${nextIndexBefore} for ${peer}.`,
      );
    // An edited rule can reject a request although the logs match.
    const isMatch =
      message.conflictIndex === message.prevLogIndex &&
      message.conflictTerm === (termAt(before, message.prevLogIndex) ?? 0);
    const finding = isMatch ? `${peer} rejected the request` : `the log of ${peer} does not match`;
    const learned = `${name} learned that ${finding} at index ${message.prevLogIndex}`;
    return say(
      `${learned}${retry ? `, and retried from index ${retry.prevLogIndex + 1}` : ''}.`,
      'consistency',
    );
  }
  if (message.matchIndex > before.lastIndex)
    return say(
      `${name} did not record index ${message.matchIndex} for ${peer}, because its own log ends at index ${before.lastIndex}.`,
    );
  // A leader that stepped down in this step no longer tracks its followers.
  const kept = progressOf(message.from)?.matchIndex ?? message.matchIndex;
  if (kept > message.matchIndex)
    return say(
      `${name} kept matchIndex ${kept} for ${peer}, because this late reply confirms only index ${message.matchIndex}.`,
    );
  const recorded =
    message.matchIndex === 0
      ? `${name} recorded that ${peer} accepts it as the leader.`
      : `${name} recorded that ${peer} stores the log up to index ${message.matchIndex}.`;
  const isJoint = before.configuration.votersOutgoing.length > 0;
  const [majority, rule] = isJoint
    ? (['majority of each configuration', 'joint'] as const)
    : (['majority', 'commit'] as const);
  const isCommitted = after.commitIndex > before.commitIndex;
  const index = isCommitted
    ? after.commitIndex
    : quorumValue(after.configuration, (id) =>
        id === nodeId ? after.stableIndex : (progressOf(id)?.matchIndex ?? 0),
      );
  if (index <= before.commitIndex)
    return message.matchIndex > after.commitIndex
      ? say(`${recorded} Entry ${after.commitIndex + 1} still needs the confirmation of a ${majority}.`, rule)
      : say(recorded);
  const stored = `${recorded} A ${majority} stores entry ${index}`;
  const term = termAt(after, index);
  if (facts.decisions?.length)
    return byEdit(
      `${stored}, ${isCommitted ? `and ${name} committed` : `but ${name} did not commit`} it.`,
      'currentTerm',
    );
  if (term === null || term === after.currentTerm) return say(`${stored}.`, rule);
  return isCommitted
    ? despite(`${stored}, and ${name} committed it although it is from term ${term}.`, 'currentTerm')
    : say(`${stored}, but it is from term ${term}, so ${name} cannot commit it yet.`, 'currentTerm');
}

function range(from: number, to: number): string {
  return from === to ? `entry ${from}` : `entries ${from} to ${to}`;
}

/** Null if the status does not tell. */
function termAt({ logTerms, lastIndex }: CoreStatus, index: number): number | null {
  return index > lastIndex ? null : (logTerms.findLast(([first]) => first <= index)?.[1] ?? null);
}
