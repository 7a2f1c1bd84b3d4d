// Finds the elections on tapes of other programs: from their messages and states, the events that Quorumlab's own nodes report.

import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { RecordedMessage } from '../../../engine/protocol/control/recorded-message.ts';
import type { LogEnd, NodeId, RaftEvent } from '../../../engine/raft/types.ts';
import type { FeedItem } from '../model/cluster-view.ts';
import { hasPreVoteFlag } from '../model/message-body.ts';

type Raft = NodeStatus['raft'];

export interface ToldEvent {
  nodeId: NodeId;
  event: RaftEvent;
}

/** The last time that a node asked for votes. */
interface Round {
  term: number;
  preVote: boolean;
  /** Of the candidate. */
  logEnd: LogEnd | undefined;
  /** With the state of each when the question was sent, or when it arrived, if the tape tells that. */
  asked: Map<NodeId, { raft: Raft | undefined; hasArrived: boolean }>;
  /** Who has answered, and whether with yes. */
  answers: Map<NodeId, boolean>;
  /** Whose yes has reached the candidate. */
  heard: Set<NodeId>;
}

export class ForeignVotes {
  readonly #rounds = new Map<NodeId, Round>();
  readonly #raftOf: (nodeId: NodeId) => Raft | undefined;

  /** `raftOf`: what the tape has told of a node so far. */
  constructor(raftOf: (nodeId: NodeId) => Raft | undefined) {
    this.#raftOf = raftOf;
  }

  /** Goes on with the elections that another reader has found. */
  continueFrom(feed: readonly FeedItem[]): void {
    for (const item of feed) {
      if (item.source !== 'node') continue;
      const { nodeId, event } = item;
      if (event.type === 'electionStarted') this.#round(nodeId, event);
      if (event.type === 'voteCast') this.#rounds.get(event.candidate)?.answers.set(nodeId, event.granted);
    }
  }

  /** What a message tells that `nodeId` has sent or received. */
  message(nodeId: NodeId, message: RecordedMessage): ToldEvent[] {
    const { type, direction } = message;
    if (type === 'RequestVoteResponse' || type === 'PreVoteResponse') return this.#answer(nodeId, message);
    if (type !== 'RequestVote' && type !== 'PreVote') return [];
    const { peer, term, body } = message;
    if (direction === 'received') {
      const round = this.#rounds.get(peer);
      const isOfRound = round?.preVote === isPreVote(message) && (term === 0 || term === round.term);
      if (isOfRound && !message.lost)
        round.asked.set(nodeId, { raft: this.#raftOf(nodeId), hasArrived: true });
      return [];
    }
    const { lastLogIndex: index, lastLogTerm } = body;
    const preVote = isPreVote(message);
    // Only a pre-vote can be asked for twice in a term.
    if (preVote && this.#rounds.get(nodeId)?.asked.has(peer)) this.#rounds.delete(nodeId);
    const logEnd =
      typeof index === 'number' && typeof lastLogTerm === 'number'
        ? { index, term: lastLogTerm }
        : logEndOf(this.#raftOf(nodeId));
    const [round, told] = this.#round(nodeId, { term: term || this.#termOf(nodeId), preVote, logEnd });
    if (!round.asked.has(peer)) round.asked.set(peer, { raft: this.#raftOf(peer), hasArrived: false });
    return told;
  }

  /** A node says whom it has voted for in a term that has no leader yet. */
  voted(voter: NodeId, { votedFor: candidate, currentTerm: term }: Raft): ToldEvent[] {
    if (candidate === 0 || candidate === voter || term < (this.#rounds.get(candidate)?.term ?? 0)) return [];
    // A node that is only looked at now and then may have got entries since it was last seen.
    const state = this.#raftOf(candidate);
    const logEnd = state?.currentTerm === term ? logBefore(term, state) : undefined;
    const [round, told] = this.#round(candidate, { term, preVote: false, logEnd });
    return [
      ...told,
      ...this.#cast(round, { voter, candidate, granted: true, voterTerm: term }, this.#raftOf(voter)),
    ];
  }

  /** The nodes that made it leader, with itself. Empty unless the tape shows a majority of `voters`. */
  votesFor(leaderId: NodeId, term: number, voters: number): readonly NodeId[] {
    const round = this.#rounds.get(leaderId);
    if (round?.term !== term || round.preVote) return [];
    const granted = [...round.answers].flatMap(([voter, isYes]) => (isYes ? voter : []));
    const others = [[...round.heard], granted].find(({ length }) => (length + 1) * 2 > voters);
    return others === undefined ? [] : [leaderId, ...others];
  }

  #round(candidate: NodeId, asked: Pick<Round, 'term' | 'preVote' | 'logEnd'>): [Round, ToldEvent[]] {
    const { term, preVote, logEnd } = asked;
    const known = this.#rounds.get(candidate);
    if (known?.term === term && known.preVote === preVote) return [known, []];
    const round: Round = { term, preVote, logEnd, asked: new Map(), answers: new Map(), heard: new Set() };
    this.#rounds.set(candidate, round);
    const event = { type: 'electionStarted', term, preVote, logEnd, reason: '', rule: '' } as const;
    return [round, [{ nodeId: candidate, event }]];
  }

  #answer(nodeId: NodeId, message: RecordedMessage): ToldEvent[] {
    const { direction, peer, term, body, lost } = message;
    const [voter, candidate] = direction === 'sent' ? [nodeId, peer] : [peer, nodeId];
    const round = this.#rounds.get(candidate);
    const granted = body.voteGranted;
    if (round === undefined || typeof granted !== 'boolean') return [];
    // It answers an earlier question.
    if (!round.preVote && (isPreVote(message) || (term !== 0 && term < round.term))) return [];
    if (granted && direction === 'received' && !lost) round.heard.add(voter);
    const raft = direction === 'sent' ? this.#raftOf(voter) : this.#whenItVoted(round, voter);
    return this.#cast(round, { voter, candidate, granted, voterTerm: term }, raft);
  }

  /** Its answer arrives only now, and its log may have changed since it voted. Then it is unknown which one it compared. */
  #whenItVoted(round: Round, voter: NodeId): Raft | undefined {
    const now = this.#raftOf(voter);
    const { raft: then = now, hasArrived = false } = round.asked.get(voter) ?? {};
    if (hasArrived || then === undefined) return then;
    if (then.lastIndex !== now?.lastIndex || logEndOf(then)?.term !== logEndOf(now)?.term)
      return { ...then, logTerms: [] };
    return isAhead(then, round) ? then : now;
  }

  #cast(round: Round, vote: Vote, raft: Raft | undefined): ToldEvent[] {
    const { voter, candidate, granted } = vote;
    if (round.answers.get(voter) === granted) return [];
    round.answers.set(voter, granted);
    const { term, preVote, logEnd: candidateLogEnd } = round;
    const why = granted ? { reason: '', rule: '' } : whyRefused(round, vote, raft);
    const logEnd = granted && !preVote ? logBefore(term, raft) : logEndOf(raft);
    const about = { term, candidate, preVote, granted, logEnd, candidateLogEnd };
    return [{ nodeId: voter, event: { type: 'voteCast', ...about, ...why } }];
  }

  #termOf(nodeId: NodeId): number {
    return this.#raftOf(nodeId)?.currentTerm ?? 0;
  }
}

interface Vote {
  voter: NodeId;
  candidate: NodeId;
  granted: boolean;
  /** As its answer says; 0 where it does not. */
  voterTerm: number;
}

function isPreVote({ type, body }: RecordedMessage): boolean {
  return type.startsWith('PreVote') || hasPreVoteFlag(body);
}

/** Undefined where the tape does not tell the terms of the log. */
function logEndOf(raft: Raft | undefined): LogEnd | undefined {
  const term = raft?.logTerms.at(-1)?.[1];
  return raft === undefined || term === undefined ? undefined : { index: raft.lastIndex, term };
}

/** Its end when a term began; undefined when it has entries of that term already. */
function logBefore(term: number, raft: Raft | undefined): LogEnd | undefined {
  const logEnd = logEndOf(raft);
  return logEnd !== undefined && logEnd.term < term ? logEnd : undefined;
}

function isAhead(voter: Raft | undefined, { logEnd }: Round): boolean {
  const own = logEndOf(voter);
  return (
    own !== undefined && logEnd !== undefined && (own.term - logEnd.term || own.index - logEnd.index) > 0
  );
}

/** The rule by which the voter had to refuse, as far as the tape shows one. */
function whyRefused(round: Round, { candidate, voterTerm }: Vote, voter: Raft | undefined) {
  const { term } = round;
  if (voterTerm > term) return { reason: `the voter had already reached term ${voterTerm}`, rule: 'E1' };
  if (voter?.currentTerm === term && voter.votedFor !== 0 && voter.votedFor !== candidate)
    return { reason: 'it had already voted for another candidate in this term', rule: 'E3' };
  return isAhead(voter, round)
    ? { reason: 'its own log is more up to date', rule: 'E5' }
    : { reason: 'the recording does not contain the reason', rule: '' };
}
