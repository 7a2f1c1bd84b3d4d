// Terms, votes and leaders as messages show them: Raft §5.1 and §5.2.

import { majorityOf } from '../../analysis/model/membership.ts';
import type { SavedState } from '../../analysis/model/recording-line.ts';
import type {
  Answer,
  Call,
  ClusterFacts,
  MessageRules,
  Moment,
  NodeFacts,
  TermFacts,
  Vote,
} from './facts.ts';
import { listed, secondsOf } from './sentences.ts';

export class ElectionRules implements MessageRules {
  readonly #facts: ClusterFacts;

  /** By the label of a candidate: the last granted vote that reached it. */
  readonly #lastVotes = new Map<string, { call: Call; at: Moment }>();

  constructor(facts: ClusterFacts) {
    this.#facts = facts;
  }

  sent(call: Call): void {
    const { from, sent } = call;
    const term = this.#facts.term(call.term);
    if (term === null) return;
    if (call.kind === 'vote') {
      if (term.campaigns.has(from.label)) return;
      term.campaigns.set(from.label, { at: sent, granted: new Set(), received: new Map() });
      if (call.term > from.wipedInTerm)
        this.#vote(from, call.term, { candidate: from, at: sent, call: null, incarnation: from.incarnation });
    } else if (!term.leaders.has(from)) {
      this.#checkMajority(call, term);
      this.#checkOneLeader(call, term);
      term.leaders.set(from, sent);
    }
  }

  answered(call: Call, { at, isYes }: Answer): void {
    const { from, to, term, arrival } = call;
    if (call.kind === 'vote' && isYes !== false)
      this.#facts.term(term)?.campaigns.get(from.label)?.granted.add(to.label);
    if (isYes !== true || arrival?.incarnation !== to.incarnation) return;
    this.#facts.seen.add('oldTermAccepted');
    const { shown } = arrival;
    if (shown !== null && term < shown.term) {
      this.#facts.report({
        rule: 'oldTermAccepted',
        node: to,
        witnesses: [shown.at, call.sent, arrival.at, at],
        message: `${to.label} accepted a request of term ${term} from ${from.label} after it had reached term ${shown.term}`,
        details: [
          `${to.label} showed term ${shown.term} at ${secondsOf(shown.at)}, and the request arrived at ${secondsOf(arrival.at)}.`,
        ],
      });
    }
    if (call.kind === 'vote')
      this.#vote(to, term, { candidate: from, at, call, incarnation: to.incarnation });
  }

  replied(call: Call, { at, isYes }: Answer): void {
    if (call.kind !== 'vote' || isYes === false) return;
    // A reply that was not understood may be a vote.
    this.#facts.term(call.term)?.campaigns.get(call.from.label)?.received.set(call.to.label, at);
    if (isYes) this.#lastVotes.set(call.from.label, { call, at });
  }

  /** A save alone does not prove a vote: some programs save a new term before they clear the old vote. */
  saved(node: NodeFacts, { term, vote }: SavedState, at: Moment): void {
    const before = node.saved;
    if (term === undefined || vote !== null || before?.term !== term || before.vote == null) return;
    const cast = this.#facts.term(term)?.votes.get(node);
    if (cast === undefined) return;
    this.#facts.report({
      rule: 'oneVoteATerm',
      node,
      witnesses: [cast.at, before.at, at],
      message: `${node.label} voted for ${cast.candidate.label} in term ${term} and later lost that vote`,
      details: [
        describeVote(node, cast),
        `At ${secondsOf(at)}, it saved term ${term} without a vote, so it can vote again in that term.`,
      ],
    });
  }

  #vote(voter: NodeFacts, number: number, vote: Vote): void {
    const term = this.#facts.term(number);
    if (term === null) return;
    this.#facts.seen.add('oneVoteATerm');
    const first = term.votes.get(voter);
    if (first?.candidate.label === vote.candidate.label) return;
    term.votes.set(voter, vote);
    if (first === undefined) return;
    // A candidate may ask before it saves. If it crashes then, its own vote has elected no leader.
    if (first.call === null && first.incarnation !== voter.incarnation && !term.leaders.has(voter)) return;
    const restart = first.incarnation === voter.incarnation ? null : voter.restartedAt;
    this.#facts.report({
      rule: 'oneVoteATerm',
      node: voter,
      witnesses: [first.call?.sent, first.at, restart, vote.call?.sent, vote.at],
      message: `${voter.label} voted for ${first.candidate.label} and for ${vote.candidate.label} in term ${number}`,
      details: [
        describeVote(voter, first),
        ...(restart === null ? [] : [`It restarted at ${secondsOf(restart)}.`]),
        describeVote(voter, vote),
      ],
    });
  }

  #checkMajority({ from, sent, term: number }: Call, term: TermFacts): void {
    const { voterCount } = this.#facts;
    if (voterCount === null) return;
    const last = this.#lastVotes.get(from.label);
    if (last !== undefined) this.#facts.seen.add('leaderWithoutMajority');
    const campaign = term.campaigns.get(from.label);
    const others = [...((this.#facts.hasReplies ? campaign?.received.keys() : campaign?.granted) ?? [])];
    if (others.length + 1 >= majorityOf(voterCount)) return;
    const stale = last && last.call.term < number && last.at.order > (campaign?.at.order ?? 0) ? last : null;
    const details = [
      campaign === undefined
        ? `${from.label} had not asked for votes in term ${number}.`
        : `A majority is ${majorityOf(voterCount)}. ${from.label} had its own vote and ${others.length === 0 ? 'no other' : `had received a vote from ${listed(others)}`}.`,
    ];
    if (stale !== null)
      details.push(
        `At ${secondsOf(stale.at)}, it received a vote from ${stale.call.to.label} for its request of term ${stale.call.term}.`,
      );
    this.#facts.report({
      rule: 'leaderWithoutMajority',
      node: from,
      witnesses: [campaign?.at, ...(campaign?.received.values() ?? []), stale?.call.sent, stale?.at, sent],
      message: `${from.label} sent a request as the leader of term ${number} with ${campaign === undefined ? 0 : others.length + 1} of ${voterCount} votes`,
      details,
    });
  }

  #checkOneLeader({ from, sent, term: number }: Call, term: TermFacts): void {
    this.#facts.seen.add('oneLeaderATerm');
    const [first] = term.leaders;
    // A node that lost its disk may have voted twice.
    if (first === undefined || number <= this.#facts.wipedInTerm) return;
    const [other, at] = first;
    this.#facts.report({
      rule: 'oneLeaderATerm',
      node: from,
      witnesses: [at, sent],
      message: `${other.label} and ${from.label} are both leaders in term ${number}`,
      details: [
        `${other.label} first sent as leader at ${secondsOf(at)}, and ${from.label} at ${secondsOf(sent)}.`,
      ],
    });
  }
}

function describeVote(voter: NodeFacts, { candidate, at, call }: Vote): string {
  const action = call === null ? 'asked for votes as a candidate' : `granted its vote to ${candidate.label}`;
  return `At ${secondsOf(at)}, ${voter.label} ${action}.`;
}
