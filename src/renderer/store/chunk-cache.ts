// Keeps the chunks of a tape that were read last, so that their moments can be shown at once.

import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { momentOf, type TimedItem } from '../../analysis/model/recording-line.ts';
import { readTape } from '../../analysis/recording/reader.ts';
import { reduceBatch } from '../../analysis/reducer/reduce.ts';
import type { Outline } from '../../analysis/timeline/outline.ts';
import { Playback } from '../../playback/playback.ts';
import type { TapeChunk } from '../../playback/trim-recording.ts';

/** Where a tape is read from: the host of the live cluster, or a file that was opened. */
export interface TapeSource {
  outline(): Promise<Outline>;
  chunk(at: number): Promise<TapeChunk>;
}

export interface CachedChunk {
  /** Nothing is recorded from there on to `from`. */
  since: number;
  from: number;
  /** What happens later is not in it. */
  to: number;
  /** More is still being written to it. */
  isOpen: boolean;
  playback: Playback;
}

/** Going back and forth reads nothing anew. Each takes about a megabyte, and holds eight seconds of a light load. */
const CHUNKS_MAX = 64;
/** Events may reach the tape so much later. */
const LATE_MS = 250;
/** What happened so shortly before and after a moment tells how far the logs had come. A status is never older, while its node runs. */
export const AROUND_MS = 1000;

export class ChunkCache {
  readonly #source: TapeSource;
  /** Of the source, in milliseconds since 1970. */
  readonly #now: () => number;
  #chunks: CachedChunk[] = [];

  constructor(source: TapeSource, now: () => number) {
    this.#source = source;
    this.#now = now;
  }

  /** To be called when the tape has begun anew. */
  forget(): void {
    this.#chunks = [];
  }

  /** Undefined when something has to be read before the moment can be shown. */
  known(at: number): Readonly<CachedChunk> | undefined {
    const chunk = this.#find(at);
    const isKnown = chunk !== undefined && neighbours(chunk, at).every((moment) => this.#find(moment));
    return isKnown ? chunk : undefined;
  }

  /** The picture at a moment of this chunk. What was told late is in the next one, such as a death that took a while. */
  viewAt({ playback, to }: Readonly<CachedChunk>, at: number): ClusterView {
    const view = playback.viewAt(at);
    const next = this.#find(to)?.playback;
    // There it has the time of the picture with which that begins.
    const first = next === undefined || next === playback ? [] : next.between(playback.from, next.from);
    const items = first.flatMap((told) => (momentOf(told.item, told.at) <= at ? told.item : []));
    if (items.length === 0) return view;
    return reduceBatch(view, { sequence: view.sequence + 1, at, dropped: 0, items });
  }

  /** What happened after `from` and up to `to`, as far as it was read. */
  between(from: number, to: number): TimedItem[] {
    return this.#chunks
      .toSorted((left, right) => left.from - right.from)
      .flatMap(({ playback }) => playback.between(from, to));
  }

  /** What happened between two moments, in order of time. Throws as `read` does. */
  async items(from: number, to: number): Promise<TimedItem[]> {
    const chunks = new Map<number, CachedChunk>();
    for (let at = from; at <= to; ) {
      const known = this.#find(at);
      const chunk = known ?? (await this.#read(at));
      chunks.set(chunk.from, chunk);
      // Nothing is recorded beyond it yet.
      if ((known === undefined && chunk.isOpen) || chunk.to <= at) break;
      at = chunk.to;
    }
    const isWanted = ({ at }: TimedItem) => from <= at && at <= to;
    return [...chunks.values()].flatMap(({ playback }) => playback.items.filter(isWanted));
  }

  #find(at: number): CachedChunk | undefined {
    return this.#chunks.find(({ since, to }) => since <= at && at < to);
  }

  /**
   * Begins after `at` where the tape does not reach back so far any more. Throws what the source throws, and a
   * TapeError for what is no tape.
   */
  async read(at: number): Promise<Readonly<CachedChunk>> {
    return this.#find(at) ?? (await this.#read(at));
  }

  /** Reads what tells more exactly how far the logs had come at `at`. False: that was known. Throws as `read` does. */
  async readAround(chunk: Readonly<CachedChunk>, at: number): Promise<boolean> {
    const missing = neighbours(chunk, Math.max(at, chunk.from)).filter((moment) => !this.#find(moment));
    for (const moment of missing) await this.#read(moment);
    return missing.length > 0;
  }

  async #read(at: number): Promise<CachedChunk> {
    const askedAt = this.#now();
    const { from, to, text } = await this.#source.chunk(at);
    const playback = new Playback(readTape(text));
    const known = this.#chunks.find((other) => other.from === from);
    const since = Math.min(at, from, known?.since ?? from);
    const chunk = { since, from, to: to ?? askedAt - LATE_MS, isOpen: to === null, playback };
    const others = this.#chunks.filter((other) => other.from !== from);
    this.#chunks = [...others, chunk].slice(-CHUNKS_MAX);
    return chunk;
  }
}

/** Moments of the chunks before and after, where one of them tells what happened around `at`. */
function neighbours({ from, to, isOpen }: CachedChunk, at: number): number[] {
  return [...(at - AROUND_MS < from ? [from - 1] : []), ...(at + AROUND_MS >= to && !isOpen ? [to] : [])];
}
