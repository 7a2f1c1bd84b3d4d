// Looks for an election timer that is restarted by rejected requests for votes: Raft §5.2 and Figure 2.
import type { Answer, Breach, Call, MessageRules, Moment, NodeFacts } from './facts.ts';
import { secondsOf } from './sentences.ts';

const TIMEOUTS_MIN = 10;
/** How much longer than every undisturbed wait a wait must be. */
const FACTOR_MIN = 1.3;

/** The time since a node last had a reason to restart its timer. */
interface Wait {
  since: Moment;
  lastRejection: Moment | null;
}

export class TimerHint implements MessageRules {
  readonly #waits = new WeakMap<NodeFacts, Wait>();
  readonly #campaignTerms = new WeakMap<NodeFacts, number>();
  /** The number of waits without a rejected vote that ended in an election, and the longest such wait. */
  #timeouts = 0;
  #longestMs = 0;
  #suspect: { node: NodeFacts; wait: Wait; end: Moment; ms: number } | null = null;

  /** The hint for the lines so far. Later lines can show that the program's timeouts are longer, and withdraw it. */
  get breach(): Breach | null {
    if (this.#suspect === null || this.#timeouts < TIMEOUTS_MIN) return null;
    const { node, wait, end, ms } = this.#suspect;
    if (ms < this.#longestMs * FACTOR_MIN) return null;
    return {
      rule: 'electionTimerDelayed',
      node,
      witnesses: [wait.since, wait.lastRejection, end],
      message: `${node.label} waited ${Math.round(ms)} ms before it started an election, and rejected a candidate in that time`,
      details: [
        `From ${secondsOf(wait.since)} on, it granted no vote, heard from no current leader and learned of no higher term.`,
        `No node waited more than ${Math.round(this.#longestMs)} ms when it rejected no candidate. A busy machine can also cause such a delay.`,
      ],
    };
  }

  sent({ kind, from, term, sent }: Call): void {
    if (kind !== 'vote') this.#waits.delete(from);
    if (kind !== 'vote' || term <= (this.#campaignTerms.get(from) ?? -1)) return;
    this.#campaignTerms.set(from, term);
    const wait = this.#waits.get(from);
    const ms = sent.t - (wait?.since.t ?? sent.t);
    if (wait?.lastRejection === null) this.#timeouts += 1;
    else if (wait !== undefined && ms > (this.#suspect?.ms ?? 0))
      this.#suspect = { node: from, wait, end: sent, ms };
    this.#restart(from, sent);
  }

  answered({ kind, to, term, arrival }: Call, { at, isYes }: Answer): void {
    const own = arrival?.shown?.term ?? -1;
    const wait = this.#waits.get(to);
    if (kind === 'vote' ? isYes === true : term >= own) this.#restart(to, at);
    // A program may restart its timer when it steps down.
    else if (term > own || isYes === undefined) this.#waits.delete(to);
    else if (kind === 'vote' && wait !== undefined) wait.lastRejection = at;
  }

  replied({ from, term }: Call, reply: Answer): void {
    if ((reply.term ?? term) > term) this.#waits.delete(from);
  }

  interrupted(node: NodeFacts): void {
    this.#waits.delete(node);
  }

  #restart(node: NodeFacts, at: Moment): void {
    const wait = this.#waits.get(node);
    if (wait?.lastRejection === null) this.#longestMs = Math.max(this.#longestMs, at.t - wait.since.t);
    this.#waits.set(node, { since: at, lastRejection: null });
  }
}
