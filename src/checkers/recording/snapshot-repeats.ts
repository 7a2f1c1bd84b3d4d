// Detects a leader that keeps sending one snapshot to a follower that keeps replying.
import { integerIn } from '../../analysis/model/message-body.ts';
import type { NumberedLine } from '../../analysis/recording/reader.ts';
import { secondsOf } from '../messages/sentences.ts';
import { type Finding, nameOf } from './rules.ts';

/** Equal requests on one link. */
interface Series {
  /** The fields of the request. The chunks of one snapshot differ in them. */
  content: string;
  term: number;
  first: { line: number; t: number };
  /** The number of replies, each to a request that was sent after the previous reply. */
  rounds: number;
  /** The requests since the last of these replies. */
  open: Set<string | number>;
}

const ROUNDS_MIN = 10;
const DURATION_MIN_MS = 500;
const OPEN_MAX = 1000;

export class SnapshotRepeats {
  /** By leader and then by follower. */
  readonly #series = new Map<string, Map<string, Series>>();

  check({ number, line }: NumberedLine): Omit<Finding, 'rule'> | null {
    const { n: node, t, to, send, reply, body } = line;
    if (node === undefined) return null;
    if (reply !== undefined) this.#countReply(node, reply, integerIn(body, 'term') ?? 0);
    if (send === undefined || to === undefined || line.type !== 'InstallSnapshot') return null;
    const [term, index] = [integerIn(body, 'term'), integerIn(body, 'lastIncludedIndex')];
    if (term === undefined || index === undefined) return null;
    const links = this.#series.get(node) ?? new Map<string, Series>();
    const content = JSON.stringify([body, line.fields]);
    let series = links.get(to);
    if (series?.content !== content)
      series = { content, term, first: { line: number, t }, rounds: 0, open: new Set() };
    this.#series.set(node, links.set(to, series));
    const { first, rounds, open } = series;
    if (open.size < OPEN_MAX) open.add(send);
    if (rounds < ROUNDS_MIN || t - first.t < DURATION_MIN_MS) return null;
    return {
      node,
      index,
      at: t,
      witnesses: [first.line, number],
      message: `${nameOf(node)} sent the snapshot up to index ${index} to ${nameOf(to)} again after ${rounds} replies to it`,
      details: [
        `It first sent that snapshot at ${secondsOf(first)}. None of these replies had a later term.`,
      ],
    };
  }

  #countReply(leader: string, id: string | number, term: number): void {
    for (const series of this.#series.get(leader)?.values() ?? []) {
      if (!series.open.has(id) || term > series.term) continue;
      series.rounds += 1;
      series.open.clear();
    }
  }
}
