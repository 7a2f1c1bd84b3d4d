// Log matching, committed entries, and equal states: Raft §5.3 and §5.4. [L] [C]

import { firstWhere } from '../../analysis/model/first-where.ts';
import type { LogRun } from '../../analysis/model/log-runs.ts';
import type { Stretch } from './node-log.ts';
import type { StateReport } from './node-states.ts';
import { type Finding, type Judge, nameOf } from './rules.ts';

/** Which node said something, and in which line. */
interface Source {
  node: string;
  line: number;
}

export class CommitGoesBack implements Judge {
  readonly rule = 'commitGoesBack';
  hasSeen = false;

  check({ number, node, stated, before }: StateReport): Omit<Finding, 'rule'> | null {
    const { commit: earlier, life } = before.state;
    if (stated.commit === undefined || earlier === undefined) return null;
    this.hasSeen = true;
    // On a tape that does not tell when nodes start, a commit index of 0 means a restart.
    if (stated.commit >= earlier || (stated.commit === 0 && life === undefined)) return null;
    const message = `the commit index of ${nameOf(node)} decreased from ${earlier} to ${stated.commit}`;
    return { witnesses: [before.lines.commit ?? number, number], message };
  }
}

/** When two logs share an entry, compares only the term before it: the rest follows by induction. */
export class LogsMatch implements Judge {
  readonly rule = 'logsMatch';
  readonly #stretches = new Map<number, Map<string, Stretch & Source>>();
  readonly #hashes = new Map<string, Source & { hash: unknown }>();
  readonly #nodes = new Set<string>();

  get hasSeen(): boolean {
    return this.#nodes.size > 1;
  }

  check({ number: line, node, stated, log }: StateReport): Omit<Finding, 'rule'> | null {
    const changedFrom = stated.log?.[0]?.[0] ?? stated.last;
    if (changedFrom === undefined) return null;
    for (const stretch of log.stretchesFrom(changedFrom)) {
      this.#nodes.add(node);
      const found = this.#compare(stretch, { node, line });
      if (found !== null) return found;
    }
    return this.#compareHashes(stated.log ?? [], { node, line });
  }

  #compare(stretch: Stretch, { node, line }: Source): Omit<Finding, 'rule'> | null {
    const { term } = stretch;
    const others = this.#stretches.get(term) ?? new Map<string, Stretch & Source>();
    this.#stretches.set(term, others);
    others.set(node, { ...stretch, node, line });
    for (const other of others.values()) {
      const common = Math.max(stretch.from, other.from);
      if (other.node === node || common > Math.min(stretch.end, other.end)) continue;
      const [own, theirs] = [termBefore(stretch, common), termBefore(other, common)];
      if (own === null || theirs === null || own === theirs) continue;
      const names = `${nameOf(other.node)} and ${nameOf(node)}`;
      const message = `${names} share entry ${common} of term ${term}, but their preceding entries have terms ${theirs} and ${own}`;
      return { witnesses: [other.line, line], message, index: common };
    }
    return null;
  }

  #compareHashes(log: readonly LogRun[], { node, line }: Source): Omit<Finding, 'rule'> | null {
    for (const [index, term, hash] of log) {
      if (hash === undefined) continue;
      const key = `${index} ${term}`;
      const other = this.#hashes.get(key);
      if (other === undefined) this.#hashes.set(key, { hash, node, line });
      else if (JSON.stringify(other.hash) !== JSON.stringify(hash)) {
        const message = `entry ${index} of term ${term} differs between ${nameOf(other.node)} and ${nameOf(node)}`;
        return { witnesses: [other.line, line], message };
      }
    }
    return null;
  }
}

/** Leaders have all committed entries (§5.4.3), nodes commit the same ones, and none loses what it has committed. */
export class CommittedEntryLost implements Judge {
  readonly rule = 'committedEntryLost';
  /** The highest index that was known to be committed, each time that it had risen: by term, and so by index. */
  readonly #commits: (Source & { term: number; index: number })[] = [];
  /** Committed entries in order, a stretch for each term. */
  readonly #committed: (Omit<Stretch, 'before'> & Source)[] = [];
  /** Up to where each node's committed entries were compared with those. */
  readonly #compared = new Map<string, number>();
  /** The leaders that were checked, as `term node`. */
  readonly #leaders = new Set<string>();
  #hasLogs = false;

  get hasSeen(): boolean {
    return this.#commits.length > 0 && (this.#leaders.size > 0 || this.#hasLogs);
  }

  check(report: StateReport): Omit<Finding, 'rule'> | null {
    return this.#letGo(report) ?? this.#leadsWithout(report) ?? this.#committedOtherwise(report);
  }

  /** A node has told a client that this entry is committed. It may die before any line says so. */
  checkAnswer(
    { index, term }: { index: number; term: number },
    source: Source,
  ): Omit<Finding, 'rule'> | null {
    return this.#compare({ from: index, end: index, term, ...source });
  }

  #letGo({ number, stated, node, before, now }: StateReport): Omit<Finding, 'rule'> | null {
    const { last } = now.state;
    if (last === undefined || !saysMore(stated)) return null;
    const isKnown = (before.state.commit ?? 0) > (stated.commit ?? 0);
    const { state, lines } = isKnown ? before : now;
    if (state.commit === undefined || last >= state.commit) return null;
    const witnesses = new Set([lines.commit ?? number, now.lines.last ?? number]);
    const message = `${nameOf(node)} had committed entry ${state.commit}, but its log ends at ${last}`;
    return { witnesses: [...witnesses].sort((a, b) => a - b), message, index: state.commit };
  }

  /** A leader has everything that was committed in earlier terms, from its first moment on. */
  #leadsWithout(report: StateReport): Omit<Finding, 'rule'> | null {
    const { number, node, stated, now, isAhead } = report;
    const { role, term, last } = now.state;
    if (role !== 'leader' || term === undefined || last === undefined) return null;
    const isTold = stated.last !== undefined || stated.log !== undefined;
    if (!isTold && (isAhead || stated.role === undefined)) return null;
    const missed = this.#commits[firstWhere(this.#commits, ({ index }) => index > last)];
    if (missed === undefined || missed.term >= term) return this.#leadsWithOthers(report, term);
    const message = `${nameOf(missed.node)} reported entry ${missed.index} as committed in term ${missed.term}, but ${nameOf(node)} is the leader of term ${term} with a log that ends at ${last}`;
    return { witnesses: [missed.line, number], message, index: missed.index };
  }

  /** Its log is long enough, and may still have other entries in their places. */
  #leadsWithOthers({ number, node, stated, log }: StateReport, term: number): Omit<Finding, 'rule'> | null {
    const leader = `${term} ${node}`;
    const from = this.#leaders.has(leader) ? Number.POSITIVE_INFINITY : (this.#compared.get(node) ?? 0) + 1;
    this.#leaders.add(leader);
    const upTo = this.#commits[firstWhere(this.#commits, (commit) => commit.term >= term) - 1]?.index ?? 0;
    for (const own of log.stretchesFrom(Math.min(from, stated.log?.[0]?.[0] ?? from))) {
      if (own.from > upTo) break;
      const other = this.#otherThan({ ...own, end: Math.min(own.end, upTo) });
      if (other === undefined) continue;
      const message = `${nameOf(other.node)} had committed entry ${Math.max(own.from, other.from)} of term ${other.term}, but ${nameOf(node)} is the leader of term ${term} with an entry of term ${own.term} at that index`;
      return { witnesses: [other.line, number], message, index: Math.max(own.from, other.from) };
    }
    return null;
  }

  #committedOtherwise({ number: line, node, stated, now, log }: StateReport): Omit<Finding, 'rule'> | null {
    if (!saysMore(stated)) return null;
    const { commit, term, last = 0 } = now.state;
    const changedFrom = stated.log?.[0]?.[0] ?? Number.POSITIVE_INFINITY;
    const keptTo = Math.min(changedFrom - 1, stated.last ?? Number.POSITIVE_INFINITY);
    const compared = Math.min(this.#compared.get(node) ?? 0, keptTo);
    this.#compared.set(node, Math.max(compared, Math.min(commit ?? 0, last)));
    if (commit === undefined) return null;
    if (term !== undefined) this.#knows({ term, index: commit, node, line });
    for (const { from, end, term: of } of log.stretchesFrom(compared + 1)) {
      if (from > commit) break;
      this.#hasLogs = true;
      const own = { from: Math.max(from, compared + 1), end: Math.min(end, commit), term: of };
      const found = this.#compare({ ...own, node, line });
      if (found !== null) return found;
    }
    return null;
  }

  #knows(commit: Source & { term: number; index: number }): void {
    const next = firstWhere(this.#commits, ({ term }) => term > commit.term);
    if (commit.index <= (this.#commits[next - 1]?.index ?? 0)) return;
    const begin = this.#commits[next - 1]?.term === commit.term ? next - 1 : next;
    const end = firstWhere(this.#commits, ({ index }) => index > commit.index);
    this.#commits.splice(begin, Math.max(0, end - begin), commit);
  }

  /** Committed entries of another term that stand where some of these do. */
  #otherThan(own: Omit<Stretch, 'before'>): (Omit<Stretch, 'before'> & Source) | undefined {
    return this.#committed.slice(...this.#placesOf(own)).find(({ term }) => term !== own.term);
  }

  #placesOf(own: Omit<Stretch, 'before'>): [begin: number, end: number] {
    const all = this.#committed;
    return [firstWhere(all, ({ end }) => end >= own.from), firstWhere(all, ({ from }) => from > own.end)];
  }

  #compare(own: Omit<Stretch, 'before'> & Source): Omit<Finding, 'rule'> | null {
    const other = this.#otherThan(own);
    if (other !== undefined) {
      const [theirs, mine] = [other, own].map(({ node, term }) => `term ${term} on ${nameOf(node)}`);
      return {
        witnesses: [other.line, own.line],
        index: Math.max(own.from, other.from),
        message: `two different entries were committed at index ${Math.max(own.from, other.from)}: ${theirs} and ${mine}`,
      };
    }
    const all = this.#committed;
    let [begin, end] = this.#placesOf(own);
    // What lies between two entries of one term is of that term.
    if (all[begin - 1]?.term === own.term) begin -= 1;
    if (all[end]?.term === own.term) end += 1;
    const known = all.slice(begin, end);
    const last = known.at(-1) ?? own;
    const from = Math.min(own.from, known[0]?.from ?? own.from);
    all.splice(begin, end - begin, { ...(own.end > last.end ? own : last), from });
    return null;
  }
}

export class StatesDiffer implements Judge {
  readonly rule = 'statesDiffer';
  readonly #states = new Map<number, Source & { state: string }>();
  hasSeen = false;

  check({ number: line, node, stated, now }: StateReport): Omit<Finding, 'rule'> | null {
    const { state } = stated;
    const { applied } = now.state;
    if (state === undefined || applied === undefined) return null;
    const other = this.#states.get(applied);
    if (other === undefined) this.#states.set(applied, { state, node, line });
    // A node may tell its next state before the entry that led to it.
    if (other === undefined || (other.node === node && stated.applied === undefined)) return null;
    this.hasSeen ||= other.node !== node;
    if (other.state === state) return null;
    const message =
      other.node === node
        ? `${nameOf(node)} reported two different states at applied index ${applied}`
        : `${nameOf(other.node)} and ${nameOf(node)} have different states at applied index ${applied}`;
    return { witnesses: [other.line, line], message };
  }
}

/** About its log, or what is committed of it. */
function saysMore({ last, log, commit }: StateReport['stated']): boolean {
  return last !== undefined || log !== undefined || commit !== undefined;
}

function termBefore({ from, term, before }: Stretch, index: number): number | null {
  return from < index ? term : before;
}
