// Checks how a leader reacts to rejections: Raft §5.3 for the previous entry, and §5.1 for a higher term.
import type { Answer, Call, ClusterFacts, MessageRules, Moment, NodeFacts } from './facts.ts';
import { entryName, secondsOf } from './sentences.ts';

/** A leader may ignore some late replies, and a follower may be busy with a snapshot for a moment. */
const REPEATS_MIN = 15;
const REPEATS_MS_MIN = 500;
/** Requests that were built before a reply was read may leave after it. */
const LATE_REQUESTS_MIN = 3;
const LATE_MS_MIN = 250;

/** The requests of one leader to one follower since the previous entry last changed. */
interface Repetition {
  first: Call;
  /** Rejections that reached the leader, each for a request that was sent after the rejection before. */
  rejections: number;
  firstRejection: Moment | null;
  lastRejection: Moment | null;
}

export class ProgressRules implements MessageRules {
  readonly #facts: ClusterFacts;
  readonly #repetitions = new WeakMap<NodeFacts, Map<string, Repetition>>();
  /** The first reply with a higher term that reached a leader, and the requests that it sent long afterwards. */
  readonly #deposed = new WeakMap<NodeFacts, { call: Call; reply: Answer; lateRequests: number }>();

  constructor(facts: ClusterFacts) {
    this.#facts = facts;
  }

  sent(call: Call): void {
    if (call.kind === 'vote') return;
    this.#checkDeposed(call);
    if (isBareHeartbeat(call)) return;
    const repetitions = this.#repetitions.get(call.from) ?? new Map<string, Repetition>();
    this.#repetitions.set(call.from, repetitions);
    const known = repetitions.get(call.to.label);
    if (known === undefined || !isRepeat(call, known.first))
      repetitions.set(call.to.label, {
        first: call,
        rejections: 0,
        firstRejection: null,
        lastRejection: null,
      });
  }

  replied(call: Call, reply: Answer): void {
    const { from, to, term, index } = call;
    if (call.kind === 'vote') return;
    if ((reply.term ?? term) > term) {
      if (term > (this.#deposed.get(from)?.call.term ?? -1))
        this.#deposed.set(from, { call, reply, lateRequests: 0 });
      return;
    }
    if (call.kind !== 'append' || index === undefined || reply.isYes === undefined || isBareHeartbeat(call))
      return;
    if (this.#facts.isComplete) this.#facts.seen.add('noProgress');
    if (reply.isYes) this.#repetitions.get(from)?.delete(to.label);
    const known = this.#repetitions.get(from)?.get(to.label);
    if (known === undefined || !isRepeat(call, known.first) || !this.#facts.isComplete) return;
    // A follower in a later term may reply without its term.
    if ((to.shown?.term ?? term) > term || call.sent.order < (known.lastRejection?.order ?? 0)) return;
    known.rejections += 1;
    known.firstRejection ??= reply.at;
    known.lastRejection = reply.at;
    if (known.rejections < REPEATS_MIN || reply.at.t - known.firstRejection.t < REPEATS_MS_MIN) return;
    this.#facts.report({
      rule: 'noProgress',
      node: from,
      index,
      witnesses: [known.first.sent, known.firstRejection, call.sent, reply.at],
      message: `${from.label} sent ${to.label} ${known.rejections} requests in a row with the same previous entry (${entryName(index, call.indexTerm)}), and ${to.label} rejected each of them`,
      details: [
        `The rejections reached ${from.label} between ${secondsOf(known.firstRejection)} and ${secondsOf(reply.at)}, and none had a term above ${term}.`,
        `${from.label} sent neither another previous entry nor a snapshot in that time, so ${to.label} could not catch up.`,
      ],
    });
    // One repetition is reported once, however long it lasts.
    known.rejections = Number.NEGATIVE_INFINITY;
  }

  interrupted(node: NodeFacts): void {
    this.#deposed.delete(node);
    this.#repetitions.delete(node);
  }

  #checkDeposed({ from, term, sent }: Call): void {
    const deposed = this.#deposed.get(from);
    if (deposed?.call.term !== term || sent.t - deposed.reply.at.t < LATE_MS_MIN) return;
    if (++deposed.lateRequests !== LATE_REQUESTS_MIN) return;
    const { call, reply } = deposed;
    this.#facts.report({
      rule: 'leaderAfterHigherTerm',
      node: from,
      witnesses: [call.sent, reply.at, sent],
      message: `${from.label} was still sending as the leader of term ${term} when ${Math.round(sent.t - reply.at.t)} ms had passed since a reply with term ${reply.term} reached it`,
      details: [
        `The reply came from ${call.to.label} at ${secondsOf(reply.at)}. The recording does not show whether ${from.label} read it.`,
      ],
    });
  }
}

/** Whether a request says nothing about the log. */
function isBareHeartbeat({ kind, index = 0, count = 0 }: Call): boolean {
  return kind === 'append' && index <= 0 && count === 0;
}

function isRepeat(call: Call, first: Call): boolean {
  return (
    call.kind === first.kind &&
    call.term === first.term &&
    call.index === first.index &&
    call.indexTerm === first.indexTerm
  );
}
