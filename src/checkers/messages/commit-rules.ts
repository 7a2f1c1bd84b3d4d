// Compares the commit index that a leader announces with what followers have acknowledged: Raft §5.3 and §5.4.2.

import { majorityOf } from '../../analysis/model/membership.ts';
import { endOf, termAt } from './calls.ts';
import type { Answer, Call, ClusterFacts, Match, MessageRules } from './facts.ts';
import { listed } from './sentences.ts';

export class CommitRules implements MessageRules {
  readonly #facts: ClusterFacts;
  /** Whether requests have their indexes, and commit indexes count like them; undefined before the first request. */
  #isComparable: boolean | undefined;
  /** The highest commit index that was reported. Later requests repeat it. */
  #reported = 0;

  constructor(facts: ClusterFacts) {
    this.#facts = facts;
  }

  sent(call: Call): void {
    const { commit, from, term: number } = call;
    const { voterCount, committable } = this.#facts;
    if (call.kind !== 'append' || voterCount === null) return;
    if (call.count !== 0 && endOf(call) === undefined) this.#isComparable = false;
    if (commit === undefined) return;
    this.#isComparable ??= commit <= Math.max(0, endOf(call) ?? 0);
    const term = this.#facts.term(number);
    if (!this.#isComparable || term === null) return;
    if (commit <= Math.max(committable, this.#reported)) return;
    this.#reported = commit;
    const matches = [...(term.matches.get(from.label) ?? [])];
    const holders = matches.filter(([, { index }]) => index >= commit);
    const copies = `${holders.length + 1} of ${voterCount} nodes (${listed([from.label, ...holders.map(([name]) => name)])})`;
    const witnesses = [...matches.map(([, { at }]) => at), call.sent];
    const entryTerm =
      term.log.find((run) => run.from <= commit && commit <= run.end)?.term ?? termAt(call, commit);
    if (holders.length + 1 < majorityOf(voterCount)) {
      this.#facts.report({
        rule: 'commitWithoutMajority',
        node: from,
        index: commit,
        witnesses,
        message: `${from.label} announced commit index ${commit} in term ${number} before a majority had acknowledged that entry`,
        details: [
          `The replies to ${from.label} in term ${number} show entry ${commit} on ${copies}. A majority is ${majorityOf(voterCount)}.`,
        ],
      });
      return;
    }
    this.#facts.report({
      rule: 'commitOfEarlierTerm',
      node: from,
      index: commit,
      witnesses,
      message: `${from.label} announced commit index ${commit} in term ${number}, although no entry of that term is on a majority`,
      details: [
        `${from.label} leads term ${number}. Entry ${commit} is of ${entryTerm === undefined ? 'an earlier term' : `term ${entryTerm}`} and on ${copies}.`,
        'A later leader can still replace such an entry, as Figure 8 of the paper shows.',
      ],
    });
  }

  /** In a recording without `reply` lines, any answer may have reached the leader. */
  answered(call: Call, answer: Answer): void {
    if (!this.#facts.hasReplies) this.replied(call, answer);
  }

  /** A reply that was not understood may be an acknowledgment. */
  replied(call: Call, { at, isYes }: Answer): void {
    const facts = this.#facts;
    const term = call.kind === 'append' && isYes !== false ? facts.term(call.term) : null;
    const { voterCount } = facts;
    if (term === null || voterCount === null) return;
    // A heartbeat without a previous entry acknowledges nothing.
    const end = endOf(call) ?? (call.count === 0 ? 0 : Number.POSITIVE_INFINITY);
    const endTerm = termAt(call, end);
    if (isYes && call.commit !== undefined && call.index !== undefined && this.#isComparable) {
      facts.seen.add('commitWithoutMajority');
      if (endTerm !== undefined) facts.seen.add('commitOfEarlierTerm');
    }
    const matches = term.matches.get(call.from.label) ?? new Map<string, Match>();
    term.matches.set(call.from.label, matches);
    const before = matches.get(call.to.label) ?? { index: 0, ownTermIndex: 0, at };
    const ownTermIndex = Math.max(before.ownTermIndex, (endTerm ?? call.term) >= call.term ? end : 0);
    if (end <= before.index && ownTermIndex === before.ownTermIndex) return;
    matches.set(call.to.label, { index: Math.max(end, before.index), ownTermIndex, at });
    const all = [...matches.values()];
    facts.committable = Math.max(
      facts.committable,
      reachedBy(
        majorityOf(voterCount),
        all.map((match) => match.ownTermIndex),
      ),
      // An entry that every node has cannot be replaced.
      reachedBy(
        voterCount,
        all.map((match) => match.index),
      ),
    );
  }
}

/** Returns the highest index that `count` nodes have, the leader among them. */
function reachedBy(count: number, followers: number[]): number {
  return count < 2
    ? Number.POSITIVE_INFINITY
    : (followers.sort((left, right) => right - left)[count - 2] ?? 0);
}
