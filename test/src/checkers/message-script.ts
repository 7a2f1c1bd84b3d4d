// Writes small recordings of calls between the nodes A, B and C. Lines are a millisecond apart unless `wait` is called.

import { readTape } from '../../../src/analysis/recording/reader.ts';
import { judgeTape } from '../../../src/checkers/recording/check-recording.ts';

interface Sent {
  id: number;
  from: string;
  to: string;
  term: number;
  flag: string;
}

export class Script {
  readonly lines: object[] = [];
  #t = 0;
  #ids = 0;

  add(...lines: object[]) {
    for (const line of lines) this.lines.push({ t: ++this.#t, ...line });
    return this;
  }

  wait(ms: number) {
    this.#t += ms;
    return this;
  }

  send(
    from: string,
    to: string,
    type: string,
    body: { term: number; [name: string]: unknown },
    more = {},
  ): Sent {
    this.add({ n: from, send: ++this.#ids, to, type, body, ...more });
    return {
      id: this.#ids,
      from,
      to,
      term: body.term,
      flag: type === 'RequestVote' ? 'voteGranted' : 'success',
    };
  }

  ask(from: string, to: string, term: number, [lastLogIndex, lastLogTerm] = [0, 0]) {
    return this.send(from, to, 'RequestVote', { term, lastLogIndex, lastLogTerm });
  }

  /** `entries` lists the terms of the entries after `previous`, which is an index and a term. */
  append(
    from: string,
    to: string,
    term: number,
    previous = [0, 0],
    entries: number[] = [],
    leaderCommit = 0,
    more = {},
  ) {
    const [prevLogIndex = 0, prevLogTerm] = previous;
    const entryTerms = entries.map((of, at) => [prevLogIndex + 1 + at, of]);
    const body = { term, prevLogIndex, prevLogTerm, entries: entries.length, entryTerms, leaderCommit };
    return this.send(from, to, 'AppendEntries', body, more);
  }

  arrive({ id, to }: Sent) {
    return this.add({ n: to, recv: id });
  }

  answer(call: Sent, isYes = true, term = call.term) {
    return this.add({ n: call.to, answer: call.id, body: { term, [call.flag]: isYes } });
  }

  reply(call: Sent, isYes = true, term = call.term) {
    return this.add({ n: call.from, reply: call.id, body: { term, [call.flag]: isYes } });
  }

  finish(call: Sent, isYes = true, term = call.term) {
    return this.arrive(call).answer(call, isYes, term).reply(call, isYes, term);
  }

  /** `voter` elects `leader`; the request to the third node is lost. */
  elect(leader: string, voter: string, term: number, last?: [number, number]) {
    for (const to of 'ABC')
      if (to !== leader && to !== voter) this.add({ lost: this.ask(leader, to, term, last).id });
    return this.finish(this.ask(leader, voter, term, last));
  }

  save(n: string, term: number, vote: string | null, last = 0) {
    return this.add({ n, saved: { term, vote, last } });
  }

  restart(n: string, life = 'dead') {
    return this.add({ n, life }, { n, life: 'up' });
  }

  text(header = {}) {
    return [{ tape: 1, nodes: ['A', 'B', 'C'], ...header }, ...this.lines]
      .map((row) => JSON.stringify(row))
      .join('\n');
  }

  judge(header = {}) {
    return judgeTape(readTape(this.text(header)));
  }
}
