// A stretch of tape, and the picture at any moment of it. Pictures on the way are kept, so that going back costs no
// more than going on.
import type { ClusterView } from '../analysis/model/cluster-view.ts';
import { firstWhere } from '../analysis/model/first-where.ts';
import { measuredMoment, type TimedItem } from '../analysis/model/recording-line.ts';
import { type Tape, TapeReader } from '../analysis/recording/reader.ts';
import { reduceBatch } from '../analysis/reducer/reduce.ts';

/** After so many items, another picture is kept. Reducing them takes a few milliseconds. */
const ITEMS_A_FRAME = 200;

interface Frame {
  /** Items that are in the view. */
  items: number;
  view: ClusterView;
}

/** Moves a result to the time of the report that has caused it. The results before it in `results` must not follow it. */
function placeResult(result: TimedItem, results: TimedItem[], frameAt: number): void {
  const { item } = result;
  if (item.type !== 'faultResult') return;
  const faultAt = item.faultResult?.faults.at(-1)?.at ?? result.at;
  result.at = Math.min(result.at, Math.max(item.reportedAt ?? result.at, faultAt, frameAt));
  for (const earlier of results.slice(results.findLastIndex(({ at }) => at <= result.at) + 1))
    earlier.at = result.at;
  results.push(result);
}

export class Playback {
  /** In order of time. */
  readonly items: readonly TimedItem[];
  /** Milliseconds since 1970: of the first line and of the last. */
  readonly from: number;
  readonly to: number;
  /** The time from which each line of the recording is part of the view. */
  readonly lineTimes: readonly number[];
  /** By their number of items; the first one has none. */
  readonly #frames: Frame[];

  constructor(tape: Tape) {
    const reader = new TapeReader(tape.header);
    const items: TimedItem[] = [];
    const beginning = reader.begin();
    let first: ClusterView | null = null;
    const nodeTimes = new Map<string | undefined, number>();
    const results: TimedItem[] = [];
    const firsts: { at: number }[] = [];
    let frameAt = Number.NEGATIVE_INFINITY;
    for (const { line } of tape.lines) {
      // Later frames only repeat what the items have told.
      if (line.frame !== undefined && first === null && items.length === 0) first = line.frame;
      const recordedAt = reader.timeOf(line);
      const lineItems = reader.items(line);
      if (line.frame !== undefined) frameAt = recordedAt;
      // A late report returns to its own time, but stays after the frame and its node's earlier lines.
      const ownAt = measuredMoment(lineItems[0], recordedAt) ?? recordedAt;
      const at = Math.max(ownAt, frameAt, nodeTimes.get(line.n) ?? ownAt);
      nodeTimes.set(line.n, at);
      const timed = lineItems.map((item) => ({ at, item }));
      for (const each of timed) placeResult(each, results, frameAt);
      items.push(...timed);
      firsts.push(timed[0] ?? { at });
    }
    this.lineTimes = firsts.map(({ at }) => at);
    this.items = items.sort((left, right) => left.at - right.at);
    this.#frames = [{ items: 0, view: first ?? beginning }];
    const last = tape.lines.at(-1);
    this.from = first?.at ?? tape.header.startedAt;
    this.to = last === undefined ? this.from : reader.timeOf(last.line);
  }

  /** The picture after everything that happened up to `at`. */
  viewAt(at: number): ClusterView {
    const count = this.#countUpTo(at);
    let frame = this.#frames[Math.min(Math.floor(count / ITEMS_A_FRAME), this.#frames.length - 1)] as Frame;
    while (frame.items + ITEMS_A_FRAME <= count) {
      frame = { items: frame.items + ITEMS_A_FRAME, view: this.#reduce(frame, frame.items + ITEMS_A_FRAME) };
      this.#frames.push(frame);
    }
    return { ...this.#reduce(frame, count), at };
  }

  /** What happened after `from` and up to `to`, in order. */
  between(from: number, to: number): readonly TimedItem[] {
    return this.items.slice(this.#countUpTo(from), this.#countUpTo(to));
  }

  #reduce({ items: done, view }: Frame, count: number): ClusterView {
    if (count === done) return view;
    const items = this.items.slice(done, count);
    const at = items.at(-1)?.at ?? view.at;
    const batch = { sequence: view.sequence + 1, at, dropped: 0, items: items.map(({ item }) => item) };
    return reduceBatch(view, batch);
  }

  #countUpTo(at: number): number {
    return firstWhere(this.items, (item) => item.at > at);
  }
}
