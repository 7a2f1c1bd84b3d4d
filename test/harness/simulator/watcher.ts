// A client that watches the keys of all the others, at one node after the other: it must hear every change once and in
// order, or be told that it cannot. [K10]

import type { Random } from '../../../engine/platform/random.ts';
import { JsonLineSplitter } from '../../../engine/protocol/bytes/json-line-splitter.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { SimulatedStream } from '../../../src/sandbox/memory/stream.ts';
import { type KeyChange, WATCHED_PREFIX } from './checkers/changes.ts';
import { Violation } from './checkers/checker.ts';
import { TIME_PER_TICK } from './plan.ts';

export interface WatcherWorld {
  readonly schedule: (delay: number, kind: string, run: () => void) => void;
  readonly dial: (node: NodeId) => SimulatedStream;
  readonly nodeIds: () => readonly NodeId[];
  /** What has happened, in order. */
  readonly changes: readonly KeyChange[];
  readonly count: (what: string) => void;
}

interface Line {
  status?: string;
  code?: string;
  event?: string;
  revision?: number;
  lowest_revision?: number;
  key?: string;
  value?: string | null;
}

export class Watcher {
  readonly #world: WatcherWorld;
  readonly #random: Random;
  #stream: SimulatedStream | null = null;
  /** The next change that it has not been told. */
  #next = 0;
  /** Changes before this revision are forgotten by the cluster, and will not come. */
  #from = 0;

  constructor(world: WatcherWorld, random: Random) {
    this.#world = world;
    this.#random = random;
  }

  /** It has been told everything. */
  get isLevel(): boolean {
    return this.#next === this.#world.changes.length;
  }

  start(): void {
    const { dial, nodeIds, schedule, changes } = this.#world;
    const stream = dial(this.#random.pick(nodeIds()));
    this.#stream = stream;
    const splitter = new JsonLineSplitter(1024 * 1024);
    stream.on('data', (bytes) => {
      for (const text of splitter.push(bytes)) this.#hear(JSON.parse(text as string) as Line);
    });
    stream.on('close', () => {
      if (this.#stream === stream) schedule(TIME_PER_TICK * 5, 'watcher', () => this.start());
    });
    // When the connection broke in the middle of an entry, its changes come again from the first one.
    while (this.#next > 0 && changes[this.#next - 1]?.revision === changes[this.#next]?.revision)
      this.#next--;
    const from = Math.max(this.#from, (changes[this.#next - 1]?.revision ?? 0) + 1);
    stream.write(`{"command":"watch","prefix":"${WATCHED_PREFIX}","from_revision":${from}}\n`, 'utf8');
  }

  /** Goes on at another node. */
  move(): void {
    this.#stream?.destroy();
  }

  #hear(line: Line): void {
    if (line.code === 'COMPACTED') this.#skipTo(line.lowest_revision ?? 0);
    else if (line.event === 'put' || line.event === 'delete') this.#compare(line);
  }

  /** What is forgotten is not told. */
  #skipTo(revision: number): void {
    const { changes, count } = this.#world;
    count('watch: too far behind');
    this.#from = revision;
    while ((changes[this.#next]?.revision ?? revision) < revision) this.#next++;
    this.move();
  }

  #compare({ revision, key, value = null }: Line): void {
    const expected = this.#world.changes[this.#next];
    if (
      expected !== undefined &&
      expected.revision === revision &&
      expected.key === key &&
      expected.value === value
    ) {
      this.#next++;
      this.#world.count('watch: change told');
      return;
    }
    const told = `${key} = ${value} at ${revision}`;
    const due =
      expected === undefined ? 'nothing' : `${expected.key} = ${expected.value} at ${expected.revision}`;
    throw new Violation('watch', 'K10', `a watch tells ${told}, and ${due} comes next`);
  }
}
