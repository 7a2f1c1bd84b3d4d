// Checks that the requests of one leader describe one log: Raft Figure 3, Leader Append-Only.

import { firstWhere } from '../../analysis/model/first-where.ts';
import type { TapeLine } from '../../analysis/model/recording-line.ts';
import { termAt } from './calls.ts';
import type { Call, ClusterFacts, EntryRun, MessageRules, Moment, TermFacts } from './facts.ts';
import { secondsOf } from './sentences.ts';

const HASHES_MAX = 100_000;

export class LeaderLogRules implements MessageRules {
  readonly #facts: ClusterFacts;
  /** By index and term. */
  readonly #hashes = new Map<string, { hash: string | number; sender: string; at: Moment }>();

  constructor(facts: ClusterFacts) {
    this.#facts = facts;
  }

  sent(call: Call, { entryHashes = [] }: TapeLine): void {
    const { index, indexTerm, runs = [] } = call;
    // Some programs do not fill in the previous entry of a heartbeat.
    const term = call.kind === 'append' && runs.length > 0 ? this.#facts.term(call.term) : null;
    if (term === null || term.leaders.size !== 1 || index === undefined) return;
    this.#facts.seen.add('leaderLogChanged');
    for (const run of [{ from: index, end: index, term: indexTerm ?? 0 }, ...runs])
      if (run.from >= 1 && run.term >= 1 && !this.#add(run, call, term)) return;
    for (const [at, hash] of entryHashes) this.#compareHash(call, at, hash);
  }

  /** Reports a violation and returns false if the entries contradict what the leader sent before. */
  #add(run: EntryRun, { from: leader, term, sent }: Call, { log }: TermFacts): boolean {
    const place = firstWhere(log, (known) => known.term >= run.term);
    const same = log[place]?.term === run.term ? log[place] : undefined;
    const [lower, higher] = [log[place - 1], log[same === undefined ? place : place + 1]];
    const other = lower && lower.end >= run.from ? lower : higher && higher.from <= run.end ? higher : null;
    if (other === null) {
      if (same === undefined) log.splice(place, 0, { ...run, fromAt: sent, endAt: sent });
      if (same !== undefined && run.from < same.from) Object.assign(same, { from: run.from, fromAt: sent });
      if (same !== undefined && run.end > same.end) Object.assign(same, { end: run.end, endAt: sent });
      return true;
    }
    const [old, at] = other === lower ? [other.end, other.endAt] : [other.from, other.fromAt];
    const now = Math.min(Math.max(old, run.from), run.end);
    this.#facts.report({
      rule: 'leaderLogChanged',
      node: leader,
      index: now,
      witnesses: [at, sent],
      message: `${leader.label}, the leader of term ${term}, sent entry ${old} with term ${other.term} and entry ${now} with term ${run.term}`,
      details: [
        `The requests were sent at ${secondsOf(at)} and at ${secondsOf(sent)}. One log cannot hold both entries.`,
      ],
    });
    log.length = 0;
    return false;
  }

  #compareHash(call: Call, index: number, hash: string | number): void {
    const term = index === call.index ? undefined : termAt(call, index);
    if (term === undefined || term < 1 || this.#facts.term(term)?.leaders.size !== 1) return;
    const key = `${index} ${term}`;
    const known = this.#hashes.get(key);
    if (known?.hash === hash) return;
    if (this.#hashes.size >= HASHES_MAX) this.#hashes.clear();
    this.#hashes.set(key, { hash, sender: call.from.label, at: call.sent });
    if (known === undefined) return;
    this.#facts.report({
      rule: 'leaderLogChanged',
      node: call.from,
      index,
      witnesses: [known.at, call.sent],
      message: `${call.from.label} sent entry ${index} of term ${term} with other contents than it had before`,
      details: [
        `${known.sender} sent the entry at ${secondsOf(known.at)}, and ${call.from.label} sent the changed entry at ${secondsOf(call.sent)}.`,
      ],
    });
  }
}
