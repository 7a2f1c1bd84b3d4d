// Says what a node did in one step and which rule decided it. The sentences follow from what was observed, not from what
// the rules prescribe, so they stay true in a sandbox that has turned a rule off.
import { decisionText } from '../../protocol/control/decision-text.ts';
import { eventReasonText } from '../../protocol/control/reason-text.ts';
import type { Explanation } from '../../protocol/control/step-request.ts';
import type {
  InstallSnapshot,
  Message,
  PreVote,
  PreVoteResponse,
  RequestVote,
  RequestVoteResponse,
} from '../../raft/types.ts';
import { decisionOf, type StepFacts } from './step-facts.ts';
import { acknowledgementResult, appendResult, range } from './step-replication.ts';
import { byEdit, despite, RULES, say } from './step-rules.ts';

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
  const acceptance = decisionOf(facts, 'stale-term');
  if (acceptance?.result === false) {
    return withSequel(byEdit(`n${nodeId} did not accept the ${message.type}.`, 'staleTerm'), facts);
  }
  if (message.term < before.currentTerm && acceptance !== undefined) {
    const terms = `it is from term ${message.term} and n${nodeId} is in term ${before.currentTerm}`;
    const { text } = messageResult(message, facts);
    return withSequel(
      byEdit(`n${nodeId} processed the ${message.type}, although ${terms}. ${text}`, 'staleTerm'),
      facts,
    );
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
  if (after.currentTerm === before.currentTerm && before.votedFor !== 0 && after.votedFor === 0)
    sentences.push(`n${nodeId} cleared its vote for n${before.votedFor} in term ${after.currentTerm}.`);
  if (after.commitIndex > before.commitIndex)
    sentences.push(`n${nodeId} advanced its commitIndex to ${after.commitIndex}.`);
  if (isWaitingForDisk) sentences.push(`n${nodeId} is still waiting for its disk.`);
  const alarm = facts.events.find((event) => event.type === 'alarmRaised' && event.alarm === 'diverged');
  return {
    text: sentences.join(' '),
    rule,
    ...(decisions.length > 0 && { decisions }),
    ...(alarm?.type === 'alarmRaised' && { assertion: alarm.message }),
  };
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

function voteResult(message: PreVote | RequestVote, facts: StepFacts): Explanation {
  const { before, after, events } = facts;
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
      // With this edit, the vote can be from an earlier term.
      if (decisionOf(facts, 'vote-reset'))
        return say(`${refused}, because it still holds a vote for ${whom}.`, 'oneVote');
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

function countResult(message: PreVoteResponse | RequestVoteResponse, facts: StepFacts): Explanation {
  const { before, after } = facts;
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
  const [tell, quorum] = decisionOf(facts, 'quorum') ? [byEdit, 'a quorum'] : [say, 'a majority'];
  const majority = votersOutgoing.length === 0 ? quorum : `${quorum} of both configurations`;
  if (after.role === 'leader')
    return tell(`${name} has ${tally} and became the leader of term ${after.currentTerm}.`, rule);
  if (after.role === 'follower')
    return say(`${name} can no longer win ${majority}, so it became a follower again.`, rule);
  if (after.role !== before.role)
    return say(`${name} has ${tally} and became a candidate in term ${after.currentTerm}.`, rule);
  const answer = message.voteGranted ? vote : 'rejection';
  return tell(`${name} counted the ${answer} of ${peer}. It has ${tally}, which is not ${majority}.`, rule);
}
