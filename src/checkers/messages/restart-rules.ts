// Detects a node that restarts as a new one: Raft Figure 2, persistent state.
import type { Answer, Call, ClusterFacts, MessageRules, Moment, NodeFacts } from './facts.ts';
import { secondsOf } from './sentences.ts';

/** An action that requires the node to have saved its term. */
interface Commitment {
  call: Call;
  at: Moment;
  incarnation: number;
}

export class RestartRules implements MessageRules {
  readonly #facts: ClusterFacts;
  readonly #commitments = new WeakMap<NodeFacts, Commitment>();

  constructor(facts: ClusterFacts) {
    this.#facts = facts;
  }

  answered(call: Call, { at, isYes }: Answer): void {
    const { to, kind, count = 0, arrival } = call;
    if (isYes && arrival?.incarnation === to.incarnation && (kind === 'vote' || count > 0))
      this.#commitments.set(to, { call, at, incarnation: to.incarnation });
  }

  sent(call: Call): void {
    const { from, kind, term, index, sent } = call;
    const { label, incarnation, restartedAt } = from;
    if (from.life === 'dead' || term <= from.wipedInTerm) return;
    if (kind !== 'vote') this.#commitments.set(from, { call, at: sent, incarnation });
    const before = this.#commitments.get(from);
    if (term !== 1 || index !== 0 || before === undefined || restartedAt === null) return;
    if (before.incarnation === incarnation || before.call.term < 1) return;
    this.#commitments.delete(from);
    const answer = before.call.kind === 'vote' ? 'granted a vote' : 'acknowledged entries';
    const action = before.call.from === from ? 'was the leader' : answer;
    this.#facts.seen.add('termGoesBack');
    this.#facts.report({
      rule: 'termGoesBack',
      node: from,
      witnesses: [before.at, restartedAt, sent],
      message: `${label} restarted without saved state: it asked for votes in term 1 with an empty log, as a new node does`,
      details: [
        `At ${secondsOf(before.at)}, it ${action} in term ${before.call.term}. It restarted at ${secondsOf(restartedAt)}.`,
        ...(this.#facts.gaps.hasSaves ? [] : ['The recording shows no earlier save by any node.']),
      ],
    });
  }
}
