// Terms, votes and leaders: Raft §5.2. [E]

import type { RecordedMessage } from '../../../engine/protocol/control/recorded-message.ts';
import { fieldOf, hasPreVoteFlag } from '../../analysis/model/message-body.ts';
import type { TapeLine } from '../../analysis/model/recording-line.ts';
import type { NumberedLine } from '../../analysis/recording/reader.ts';
import type { StateReport } from './node-states.ts';
import { type Finding, type Judge, nameOf } from './rules.ts';

export class OneLeaderATerm implements Judge {
  readonly rule = 'oneLeaderATerm';
  readonly #leaders = new Map<number, { node: string; line: number }>();

  get hasSeen(): boolean {
    return this.#leaders.size > 0;
  }

  check({ number, node, stated, now }: StateReport): Omit<Finding, 'rule'> | null {
    const { term } = now.state;
    // When only the term has changed, the node may not lead any more.
    if (stated.role !== 'leader' || term === undefined) return null;
    const known = this.#leaders.get(term);
    if (known === undefined) this.#leaders.set(term, { node, line: number });
    if (known === undefined || known.node === node) return null;
    const message = `${nameOf(known.node)} and ${nameOf(node)} are both leaders in term ${term}`;
    return { witnesses: [known.line, number], message };
  }
}

interface Question {
  voter: string;
  candidate: string;
  term: number;
}

/** Looks at the votes in the states of the nodes, and at their answers to candidates. */
export class OneVoteATerm implements Judge {
  readonly rule = 'oneVoteATerm';
  /** By voter, term and how often the voter lost its disk. */
  readonly #votes = new Map<string, { candidate: string; line: number }>();
  /** How often each node lost its disk. */
  readonly #wiped = new Map<string, number>();
  /** `RequestVote` messages without an answer, by the id of the message. */
  readonly #asked = new Map<unknown, readonly Question[]>();

  get hasSeen(): boolean {
    return this.#votes.size > 0;
  }

  check({ number, node, stated, now }: StateReport): Omit<Finding, 'rule'> | null {
    const { term } = now.state;
    if (stated.life === 'wiped') this.#wiped.set(node, (this.#wiped.get(node) ?? 0) + 1);
    if (stated.vote === undefined || term === undefined) return null;
    if (stated.vote !== null)
      return this.#voted({ voter: node, candidate: plain(stated.vote), term }, number);
    // The node says that it has not voted in this term. If it had, it could vote again.
    const forgotten = this.#votes.get(this.#keyOf(node, term));
    if (forgotten === undefined) return null;
    const message = `${nameOf(node)} voted for ${nameOf(forgotten.candidate)} in term ${term} and later lost that vote`;
    return { witnesses: [forgotten.line, number], message };
  }

  checkMessage({ number, line }: NumberedLine): Omit<Finding, 'rule'> | null {
    if (line.event?.type === 'messages') return this.#checkOwnReports(line.event.messages, { number, line });
    const { send, to, type, reply, lost, body } = line as TapeLine & Record<string, unknown>;
    if (hasPreVoteFlag(body)) return null;
    if (send !== undefined && typeof to === 'string' && line.n !== undefined) {
      const [from, term] = [plain(line.n), fieldOf(body, 'term')];
      if (typeof term !== 'number') return null;
      if (type === 'RequestVote')
        this.#asked.set(send, [
          ...this.#askedByOthers(send, from),
          { voter: plain(to), candidate: from, term },
        ]);
      const isVote = type === 'RequestVoteResponse' && fieldOf(body, 'voteGranted') === true;
      return isVote ? this.#voted({ voter: from, candidate: plain(to), term }, number) : null;
    }
    const asked = this.#take(reply ?? lost, line.n);
    if (reply === undefined) return null;
    if (asked === undefined || fieldOf(body, 'voteGranted') !== true) return null;
    return this.#voted(asked, number);
  }

  #askedByOthers(id: unknown, candidate: string): Question[] {
    return this.#asked.get(id)?.filter((question) => question.candidate !== candidate) ?? [];
  }

  /** Nodes may count their messages each by itself, so an answer belongs to the question of the node that reports it. */
  #take(id: unknown, node: string | undefined): Question | undefined {
    const named = this.#asked.get(id) ?? [];
    const question = named.findLast(({ candidate }) => node === undefined || candidate === plain(node));
    if (question === undefined) return undefined;
    if (named.length === 1) this.#asked.delete(id);
    else this.#asked.set(id, this.#askedByOthers(id, question.candidate));
    return question;
  }

  /** Quorumlab's own nodes report many messages in one event. */
  #checkOwnReports(
    messages: readonly RecordedMessage[],
    { number, line: { n = '' } }: NumberedLine,
  ): Omit<Finding, 'rule'> | null {
    for (const { direction, type, peer, term, body } of messages) {
      if (direction !== 'sent' || type !== 'RequestVoteResponse' || body.voteGranted !== true) continue;
      const found = this.#voted({ voter: plain(n), candidate: String(peer), term }, number);
      if (found !== null) return found;
    }
    return null;
  }

  #keyOf(voter: string, term: number): string {
    return `${term} ${voter} ${this.#wiped.get(voter) ?? 0}`;
  }

  #voted(
    { voter, candidate, term }: { voter: string; candidate: string; term: number },
    line: number,
  ): Omit<Finding, 'rule'> | null {
    const key = this.#keyOf(voter, term);
    const known = this.#votes.get(key);
    if (known === undefined) this.#votes.set(key, { candidate, line });
    if (known === undefined || known.candidate === candidate) return null;
    const both = `for ${nameOf(known.candidate)} and for ${nameOf(candidate)}`;
    return {
      witnesses: [known.line, line],
      node: voter,
      message: `${nameOf(voter)} voted ${both} in term ${term}`,
    };
  }
}

export class TermGoesBack implements Judge {
  readonly rule = 'termGoesBack';
  hasSeen = false;

  check({ number, node, stated, before }: StateReport): Omit<Finding, 'rule'> | null {
    const earlier = before.state.term;
    if (stated.term === undefined || earlier === undefined) return null;
    this.hasSeen = true;
    if (stated.term >= earlier) return null;
    const message = `the term of ${nameOf(node)} decreased from ${earlier} to ${stated.term}`;
    return { witnesses: [before.lines.term ?? number, number], message };
  }
}

function plain(name: string): string {
  return name.replace(/^n(?=\d+$)/, '');
}
