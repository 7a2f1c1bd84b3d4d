// Holds a node to the entries that it was sent and has acknowledged: Raft §5.3 and §5.4.1.
import { endOf, termAt } from './calls.ts';
import type {
  Acknowledgment,
  Answer,
  Call,
  ClusterFacts,
  EntryRun,
  MessageRules,
  Moment,
  NodeFacts,
} from './facts.ts';
import { acknowledgmentStory, entryName, secondsOf } from './sentences.ts';

const RANGES_MAX = 32;

/** Adds entries to disjoint ranges. Too many ranges are joined into one, which can only hide a violation. */
function withRun(ranges: EntryRun[], run: EntryRun): EntryRun[] {
  if (ranges.some(({ from, end }) => from <= run.from && run.end <= end)) return ranges;
  const apart = ranges.length < RANGES_MAX ? ranges : [];
  const before = apart.filter(({ end }) => end + 1 < run.from);
  const after = apart.filter(({ from }) => from - 1 > run.end);
  const touched = ranges.slice(before.length, ranges.length - after.length);
  const from = Math.min(run.from, touched[0]?.from ?? run.from);
  return [
    ...before,
    { from, end: Math.max(run.end, touched.at(-1)?.end ?? run.end), term: run.term },
    ...after,
  ];
}

/** Reports a lost entry once: the node's later votes and answers are consequences. */
export function reportLostEntry(
  facts: ClusterFacts,
  acknowledged: Acknowledgment,
  evidence: { phrase: string; detail?: string; witnesses: readonly Moment[] },
): void {
  const node = acknowledged.call.to;
  const story = acknowledgmentStory(node, acknowledged);
  facts.report({
    rule: 'acknowledgedEntryLost',
    node,
    index: acknowledged.index,
    witnesses: [...story.witnesses, ...evidence.witnesses],
    message: `${node.label} acknowledged entry ${acknowledged.index} and later ${evidence.phrase}`,
    details: [...story.details, ...(evidence.detail === undefined ? [] : [evidence.detail])],
  });
  node.acknowledged = null;
}

export class FollowerRules implements MessageRules {
  readonly #facts: ClusterFacts;
  /** Nodes that have led. They may have committed and compacted entries without announcing it. */
  readonly #formerLeaders = new WeakSet<NodeFacts>();

  constructor(facts: ClusterFacts) {
    this.#facts = facts;
  }

  sent({ kind, from, term, index, sent }: Call): void {
    const { acknowledged } = from;
    const { gaps } = this.#facts;
    gaps.describesLogs ||= kind === 'vote' && (index ?? 0) > 0;
    if (kind !== 'vote') this.#formerLeaders.add(from);
    if (kind !== 'vote' || index === undefined || acknowledged === null || index >= acknowledged.index)
      return;
    // A request of an earlier term may have been built before the acknowledgment.
    if (term <= Math.max(acknowledged.call.term, from.wipedInTerm)) return;
    if (!this.#facts.isBinding(from, acknowledged)) return;
    const hasRestarted = from.incarnation !== acknowledged.call.arrival?.incarnation;
    if (!gaps.describesLogs && !hasRestarted) {
      gaps.hasUndescribedLog = true;
      return;
    }
    reportLostEntry(this.#facts, acknowledged, {
      phrase: `asked for votes in term ${term} with a log that ends at ${index}`,
      ...(!gaps.describesLogs && {
        detail: 'No earlier RequestVote had another last index, so the requests may not describe the log.',
      }),
      witnesses: [sent],
    });
  }

  arrived({ kind, to, runs }: Call): void {
    if (kind !== 'append') return;
    if (runs === undefined) to.hasUnknownEntries = true;
    for (const run of runs ?? []) {
      const reached = this.#facts.term(run.term)?.entriesReached;
      reached?.set(to.label, withRun(reached.get(to.label) ?? [], run));
    }
  }

  answered(call: Call, answer: Answer): void {
    if (call.arrival?.incarnation !== call.to.incarnation || !this.#facts.isComplete) return;
    if (call.kind === 'vote' && answer.isYes) this.#checkVote(call, answer);
    if (call.kind !== 'append' || answer.isYes === undefined) return;
    if (answer.isYes) this.#checkExcuse(call, answer);
    if (!answer.isYes) this.#checkRejection(call, answer);
    else if (this.#hasPreviousEntry(call, answer)) this.#acknowledge(call, answer);
  }

  #acknowledge(call: Call, { at }: Answer): void {
    const [index, before] = [endOf(call), call.to.acknowledged];
    if (index === undefined || call.index === undefined || call.index < 0) return;
    this.#facts.seen.add('acknowledgedEntryLost');
    const entryTerm = termAt(call, index);
    if (before !== null && call.term <= before.call.term) {
      if (call.term < before.call.term || index === before.index) return;
      if (index < before.index) {
        if (index > 0) before.shorter = call;
        return;
      }
    }
    // Some programs accept every heartbeat, so a heartbeat only renews an acknowledgment under a new leader.
    if (call.count === 0 && (index !== before?.index || entryTerm !== before.entryTerm)) return;
    call.to.acknowledged = { call, at, index, entryTerm, shorter: null };
  }

  #checkVote({ from, to, term, index, indexTerm, arrival, sent }: Call, { at }: Answer): void {
    if (index === undefined || indexTerm === undefined) return;
    this.#facts.seen.add('voteForOlderLog');
    const acknowledged = arrival?.acknowledged;
    // In the leader's own term, the node may be repeating a vote from before the acknowledgment.
    if (!this.#facts.isBinding(to, acknowledged) || term <= acknowledged.call.term) return;
    const { entryTerm } = acknowledged;
    if (entryTerm === undefined || indexTerm > entryTerm) return;
    if (indexTerm === entryTerm && index >= acknowledged.index) return;
    const story = acknowledgmentStory(to, acknowledged);
    const log = index > 0 ? `log ends with ${entryName(index, indexTerm)}` : 'request showed an empty log';
    this.#facts.report({
      rule: 'voteForOlderLog',
      node: to,
      index: acknowledged.index,
      witnesses: [...story.witnesses, sent, at],
      message: `${to.label} voted in term ${term} for ${from.label}, whose ${log}, after it had acknowledged ${entryName(acknowledged.index, entryTerm)}`,
      details: story.details,
    });
  }

  #checkRejection(call: Call, answer: Answer): void {
    const { to, term, index, indexTerm, sent } = call;
    const acknowledged = call.arrival?.acknowledged;
    if (!this.#facts.isBinding(to, acknowledged) || acknowledged.call.term !== term) return;
    // The node may have rejected the term, or a request that was overtaken.
    if (answer.term !== term || Math.max(to.termReached, to.shown?.term ?? term) > term) return;
    if (sent.order < acknowledged.call.sent.order || (endOf(call) ?? 0) < acknowledged.index) return;
    // The previous entry may be inside a snapshot, which cannot result from the rejected request itself.
    const isLast = to.lastRequest?.call === call && call.commit !== undefined;
    const heard = (isLast ? to.lastRequest?.commitBefore : undefined) ?? to.commitReached;
    const committed = Math.max(heard, this.#formerLeaders.has(to) ? this.#facts.committable : 0);
    if (index === undefined || index < 1 || index > acknowledged.index) return;
    const { excused } = acknowledged;
    if (excused !== undefined && index < (excused.first.index ?? 0)) excused.lower = call;
    if (indexTerm === undefined || indexTerm !== termAt(acknowledged.call, index)) return;
    if (index <= committed) {
      acknowledged.excused ??= { first: call, lower: null };
      return;
    }
    reportLostEntry(this.#facts, acknowledged, {
      phrase: `rejected a request from the same leader whose previous entry is ${index}`,
      detail: `At ${secondsOf(answer.at)}, it rejected the request although it was still in term ${term}.`,
      witnesses: [sent, answer.at],
    });
  }

  /** A snapshot covers a prefix of the log. It cannot explain rejections if the node then accepts a lower previous entry. */
  #checkExcuse(call: Call, { at }: Answer): void {
    const { to, index = 0, arrival } = call;
    const { acknowledged } = to;
    const { first, lower } = acknowledged?.excused ?? {};
    if (first?.answer == null || lower?.answer == null || !this.#facts.isBinding(to, acknowledged)) return;
    if (call.term !== first.term || (arrival?.at.order ?? 0) < lower.answer.at.order) return;
    if (index < 1 || index >= (lower.index ?? 0) || to.snapshotReached > 0) return;
    // Some programs accept a request that starts inside their snapshot, depending on where it ends.
    const [end = 0, rejectedEnd = 0] = [endOf(call), endOf(lower)];
    if (
      end !== rejectedEnd &&
      Math.min(end, rejectedEnd) <= Math.max(to.commitReached, this.#facts.committable)
    )
      return;
    reportLostEntry(this.#facts, acknowledged, {
      phrase: `rejected a request from the same leader whose previous entry is ${first.index}`,
      detail: `From ${secondsOf(first.answer.at)} on, it rejected the previous entries ${first.index} and ${lower.index}. A snapshot does not explain this, because it then accepted the previous entry ${index}.`,
      witnesses: [first.sent, first.answer.at, call.sent, at],
    });
  }

  /** Reports a violation and returns false if the node cannot have the entry before those that it accepted. */
  #hasPreviousEntry({ from, to, term, index, indexTerm, sent }: Call, { at }: Answer): boolean {
    if (index === undefined || indexTerm === undefined || to.hasUnknownEntries) return true;
    this.#facts.seen.add('acceptedWithoutPreviousEntry');
    if (index <= to.snapshotReached || indexTerm < 1 || indexTerm > term) return true;
    const origin = this.#facts.term(indexTerm);
    // A candidate of that term may have won and created the entry.
    if (origin === null || origin.campaigns.has(to.label) || origin.leaders.has(to)) return true;
    const reached = origin.entriesReached.get(to.label)?.findLast((run) => run.from <= index)?.end ?? 0;
    if (reached >= index) return true;
    this.#facts.report({
      rule: 'acceptedWithoutPreviousEntry',
      node: to,
      index,
      witnesses: [sent, at],
      message: `${to.label} accepted a request from ${from.label} whose previous entry is ${entryName(index, indexTerm)}, which it never received`,
      details: [
        reached === 0
          ? `No entry of term ${indexTerm} up to that index had reached ${to.label}, and it did not lead that term.`
          : `The last earlier entry of term ${indexTerm} that had reached ${to.label} is entry ${reached}.`,
      ],
    });
    return false;
  }
}
