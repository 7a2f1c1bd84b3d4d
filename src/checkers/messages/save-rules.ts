// Compares what a node promises in its answers with what it has saved: Raft Figure 2, persistent state.
import type { SavedState } from '../../analysis/model/recording-line.ts';
import { nameOf } from '../recording/rules.ts';
import { endOf } from './calls.ts';
import type { Answer, Call, ClusterFacts, MessageRules, Moment, NodeFacts } from './facts.ts';
import { reportLostEntry } from './follower-rules.ts';
import { secondsOf } from './sentences.ts';

export class SaveRules implements MessageRules {
  readonly #facts: ClusterFacts;
  #savesVotes = false;
  #savesLogs = false;
  /** False once a saved log has shrunk without a cause: `last` then seems to omit the entries in a snapshot. */
  #isLastReliable = true;

  constructor(facts: ClusterFacts) {
    this.#facts = facts;
  }

  saved(node: NodeFacts, { term, vote, last }: SavedState, at: Moment): void {
    this.#savesVotes ||= term !== undefined && vote !== undefined;
    this.#facts.gaps.hasSaves = true;
    this.#facts.gaps.hasSavedVotes ||= this.#savesVotes;
    this.#savesLogs ||= last !== undefined;
    const before = node.saved?.last;
    if (last === undefined || before === undefined || last >= before) return;
    const handling = [...node.handling].filter(({ kind }) => kind !== 'vote');
    const isExplained = handling.some(({ index }) => index !== undefined && index - 1 <= last);
    if (!isExplained && (last === 0 || last !== node.snapshotReached)) this.#isLastReliable = false;
    const { acknowledged } = node;
    if (!this.#isLastReliable || !this.#facts.isBinding(node, acknowledged)) return;
    if (last >= acknowledged.index || before < acknowledged.index) return;
    const cause = handling.findLast((call) => call.index === last || endOf(call) === last);
    if (cause === undefined) return;
    const request = cause.kind === 'snapshot' ? 'a snapshot' : 'a request';
    reportLostEntry(this.#facts, acknowledged, {
      phrase: `saved a log that ends at ${last}`,
      detail: `It saved the shorter log while it handled ${request} that was sent at ${secondsOf(cause.sent)} and ends at entry ${endOf(cause) ?? last}.`,
      witnesses: [cause.sent, at],
    });
  }

  answered(call: Call, answer: Answer): void {
    const { to, arrival } = call;
    this.#facts.gaps.hasGrants ||= call.kind === 'vote' && answer.isYes === true;
    if (!answer.isYes || !this.#facts.isComplete || arrival?.incarnation !== to.incarnation) return;
    // The last save before a crash may be missing from the recording.
    if (to.saved === null && to.restartedAt !== null) return;
    if (call.kind === 'vote') this.#checkVote(call, answer);
    else if (call.kind === 'append' && to.handling.has(call))
      this.#checkEntries(call, answer, arrival.savedLast);
  }

  #checkVote({ from, to, term, sent }: Call, { at }: Answer): void {
    const { saved } = to;
    if (!this.#savesVotes || (saved !== null && (saved.term === undefined || saved.vote === undefined)))
      return;
    this.#facts.seen.add('voteNotSaved');
    // A later term makes the vote obsolete.
    if ((saved?.term ?? -1) > term || (saved?.term === term && to.savedVotes.has(from.label))) return;
    const vote = saved?.vote == null ? 'no vote' : `a vote for ${nameOf(saved.vote)}`;
    this.#facts.report({
      rule: 'voteNotSaved',
      node: to,
      witnesses: [saved?.at, sent, at],
      message: `${to.label} granted its vote to ${from.label} in term ${term} before it had saved that vote`,
      details: [
        saved === null
          ? `${to.label} had not saved anything.`
          : `Its last save, at ${secondsOf(saved.at)}, holds term ${saved.term} and ${vote}.`,
        `After a crash, ${to.label} could vote again in term ${term}.`,
      ],
    });
  }

  #checkEntries(call: Call, { at }: Answer, savedLast: number): void {
    const { from, to, count = 0, sent } = call;
    const [end, { saved }] = [endOf(call), to];
    if (!this.#savesLogs || !this.#isLastReliable || end === undefined || !Number.isFinite(savedLast)) return;
    this.#facts.seen.add('entriesNotSaved');
    if (count < 1 || end <= Math.max(savedLast, to.snapshotReached)) return;
    this.#facts.report({
      rule: 'entriesNotSaved',
      node: to,
      index: end,
      witnesses: [saved?.at, sent, at],
      message: `${to.label} acknowledged entry ${end} to ${from.label} before it had saved that entry`,
      details: [
        saved === null
          ? `${to.label} had not saved anything.`
          : `Its last save, at ${secondsOf(saved.at)}, holds a log that ends at ${saved.last}.`,
        `After a crash, ${to.label} would lack an entry that the leader may have committed.`,
      ],
    });
  }
}
