// Puts the lines of several writers in order. Their clocks count whole milliseconds or differ a little, so by time alone a
// message may arrive before it is sent.
import type { TapeLine } from '../model/recording-line.ts';

/** How much later a message's earlier end may be dated, in milliseconds. */
const APART_MS = 5;

function eventOf({ send, recv }: TapeLine): string | null {
  if (send !== undefined) return `send ${send}`;
  return recv === undefined ? null : `recv ${recv}`;
}

function causeOf({ recv, reply }: TapeLine): string | null {
  if (recv !== undefined) return `send ${recv}`;
  return reply === undefined ? null : `recv ${reply}`;
}

/**
 * By time, but a `recv` comes after its `send` and a `reply` after its `recv`. The later lines of the same node wait with it,
 * and get the time at which they go on. Lines of clients keep theirs.
 */
export function inCausalOrder<Row extends { line: TapeLine }>(unsorted: readonly Row[]): Row[] {
  const rows = unsorted.toSorted((left, right) => left.line.t - right.line.t);
  const ordered: Row[] = [];
  /** Events of the next APART_MS that are not in `ordered` yet. */
  const coming = new Set<string | null>();
  const waiting = new Map<string, Row[]>();
  const add = (row: Row): void => {
    const t = Math.max(row.line.t, ordered.at(-1)?.line.t ?? row.line.t);
    ordered.push(t === row.line.t ? row : { ...row, line: { ...row.line, t } });
    coming.delete(eventOf(row.line));
  };
  // Ids that are used twice can make lines wait for each other.
  const mayGo = ({ line }: Row, now: number) => !coming.has(causeOf(line)) || line.t < now - 2 * APART_MS;
  const release = (now: number): void => {
    for (let before = -1; before < ordered.length; ) {
      before = ordered.length;
      for (const [name, queue] of waiting) {
        const stopsAt = queue.findIndex((row) => !mayGo(row, now));
        for (const row of queue.splice(0, stopsAt === -1 ? queue.length : stopsAt)) add(row);
        if (queue.length === 0) waiting.delete(name);
      }
    }
  };
  let reach = 0;
  for (const row of rows) {
    const { t, n, process } = row.line;
    release(t);
    for (let next = rows[reach]; next !== undefined && next.line.t <= t + APART_MS; next = rows[++reach]) {
      const event = eventOf(next.line);
      if (event !== null) coming.add(event);
    }
    if (n === undefined || process !== undefined) add(row);
    else if (waiting.has(n)) waiting.get(n)?.push(row);
    else if (mayGo(row, t)) add(row);
    else waiting.set(n, [row]);
  }
  release(Number.POSITIVE_INFINITY);
  return ordered;
}
