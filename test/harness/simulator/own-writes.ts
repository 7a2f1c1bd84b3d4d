// A client that writes a key of its own and reads it back without waiting for an answer, again and again: what it reads
// is what it has just written, whoever it asks. [R7] [R8]

import type { Random } from '../../../engine/platform/random.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { Violation } from './checkers/checker.ts';
import { TIME_PER_TICK } from './plan.ts';
import type { ClientReply, Protocol, Wire } from './wire.ts';

export interface OwnWritesWorld {
  readonly schedule: (delay: number, kind: string, run: () => void) => void;
  readonly connect: (protocol: Protocol) => Wire;
  readonly nodeIds: () => readonly NodeId[];
  readonly count: (what: string) => void;
}

const PAUSE_TICKS_MAX = 40;

export class OwnWrites {
  readonly #world: OwnWritesWorld;
  readonly #name: string;
  readonly #random: Random;
  readonly #wire: Wire;
  #isStopping = false;
  /** Whose answers it waits for; 0: none. */
  #waitsAt: NodeId = 0;
  /** Rises when the fate of a write is unknown: it may yet come over a later one. */
  #keys = 0;
  #writes = 0;

  constructor(world: OwnWritesWorld, name: string, random: Random) {
    this.#world = world;
    this.#name = name;
    this.#random = random;
    this.#wire = world.connect(random.chance(0.5) ? 'redis' : 'json');
  }

  /** Not waited for is a node that was removed and never heard of it: it gives up one write of a pipeline after the other. */
  get isIdle(): boolean {
    return !this.#world.nodeIds().includes(this.#waitsAt);
  }

  stop(): void {
    this.#isStopping = true;
  }

  start(): void {
    this.#world.schedule(this.#random.below(PAUSE_TICKS_MAX * TIME_PER_TICK), 'client', () => {
      if (!this.#isStopping) this.#writeAndRead();
    });
  }

  #writeAndRead(): void {
    const node = this.#random.pick(this.#world.nodeIds());
    const key = `own/${this.#name}.${this.#keys}`;
    const pairs = 1 + this.#random.below(3);
    let isKnown = true;
    let left = pairs;
    this.#waitsAt = node;
    for (let pair = 0; pair < pairs; pair++) {
      const value = `${++this.#writes}`;
      let written: ClientReply | null = null;
      const command = { type: 'set', key, value, kind: 0 } as const;
      this.#wire.ask(node, { type: 'write', proposal: { command, session: null } }, (reply) => {
        written = reply;
        if (reply.type === 'unknown') isKnown = false;
      });
      this.#wire.ask(node, { type: 'read', key }, (read) => {
        if (isKnown) this.#compare(value, written, read);
        if (--left === 0) this.#end(isKnown);
      });
    }
  }

  #end(isKnown: boolean): void {
    if (!isKnown) this.#keys += 1;
    this.#waitsAt = 0;
    this.start();
  }

  #compare(value: string, written: ClientReply | null, read: ClientReply): void {
    if (written === null)
      throw new Violation('own writes', 'R7', 'a read is answered before the write before it');
    if (written.type !== 'written' || read.type !== 'value') return;
    this.#world.count('own write read back');
    if (read.value === value) return;
    throw new Violation('own writes', 'R7', `${value} was written, and ${read.value} read right behind it`);
  }
}
