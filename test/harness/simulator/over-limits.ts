// A client that sends what is as large as a limit allows, and then a little more: it must be told which limit that is,
// nothing of it may be done, and its connection goes on or ends as the protocols' documentation has it.

import type { Keyspace } from '../../../engine/kv/keyspace.ts';
import type { Random } from '../../../engine/platform/random.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { Violation } from './checkers/checker.ts';
import { drawAttempt, fullRecord, REFUSED, type Step } from './over-limits-attempts.ts';
import { TIME_PER_TICK } from './plan.ts';
import type { SizeLimits } from './plan-limits.ts';
import type { ClientReply, Protocol, Wire } from './wire.ts';

export interface OverLimitsWorld {
  readonly schedule: (delay: number, kind: string, run: () => void) => void;
  readonly connect: (protocol: Protocol) => Wire;
  readonly nodeIds: () => readonly NodeId[];
  /** How often the node has started; 0 while it is down. */
  readonly lifeOf: (node: NodeId) => number;
  readonly count: (what: string) => void;
}

const PAUSE_TICKS_MAX = 20;

export class OverLimits {
  readonly #world: OverLimitsWorld;
  readonly #limits: SizeLimits;
  readonly #random: Random;
  /** The longest key with the longest value is there: reads of it can be too much for one reply. */
  #hasFullRecord = false;
  #isStopping = false;
  #repliesMissing = 0;

  constructor(world: OverLimitsWorld, limits: SizeLimits, random: Random) {
    this.#world = world;
    this.#limits = limits;
    this.#random = random;
  }

  get isIdle(): boolean {
    return this.#repliesMissing === 0;
  }

  stop(): void {
    this.#isStopping = true;
  }

  start(): void {
    this.#world.schedule(this.#random.below(PAUSE_TICKS_MAX * TIME_PER_TICK), 'client', () => {
      if (!this.#isStopping) this.#try(this.#random.pick(['json', 'redis']));
    });
  }

  /** At the end of the simulation: checks that no refused write was applied. */
  check(keyspace: Keyspace): void {
    const [item] = keyspace.scan({ prefix: REFUSED, start: '', end: null, after: null, limit: 1 }).items;
    if (item !== undefined) throw violation(`${item.key} is there, and its write was refused`);
    const { key, value } = fullRecord(this.#limits);
    const found = keyspace.get(key)?.value ?? value;
    if (found !== value) throw violation(`a value has grown from ${value.length} to ${found.length} bytes`);
  }

  #try(protocol: Protocol): void {
    const { connect, nodeIds, lifeOf } = this.#world;
    const random = this.#random;
    const hasFullRecord = this.#hasFullRecord;
    const { limit, steps } = drawAttempt(protocol, this.#limits, { random, hasFullRecord });
    const wire = connect(protocol);
    const node = random.pick(nodeIds());
    const life = lifeOf(node);
    // Everything in one piece, or one after the other.
    const whole = random.chance(0.5) ? steps.map(({ text }) => text).join('') : null;
    this.#repliesMissing = steps.length;
    for (const [at, step] of steps.entries()) {
      const text = whole === null ? step.text : at === 0 ? whole : '';
      wire.ask(node, { type: 'text', text }, (reply) => {
        const isStanding = life !== 0 && lifeOf(node) === life;
        this.#hear(limit, step, reply, isStanding);
        if (at === 0) this.#hasFullRecord ||= isDone(reply);
        this.#repliesMissing -= 1;
        if (this.#repliesMissing > 0) return;
        wire.break(node);
        this.start();
      });
    }
  }

  /** `isStanding`: the node has been up all the time. */
  #hear(limit: string, step: Step, reply: ClientReply, isStanding: boolean): void {
    if (reply.type !== 'text') {
      if (!isStanding || step.expected === null) return;
      throw violation(`the connection ends without an answer to ${step.text}`);
    }
    if (!step.expected?.test(reply.text)) throw violation(`${step.text} is answered with ${reply.text}`);
    const isRefusedForSize = step.isOver === true && /limit|setting|exceeds/.test(reply.text);
    if (isRefusedForSize) this.#world.count(`too large: ${limit}`);
  }
}

function isDone(reply: ClientReply): boolean {
  return reply.type === 'text' && /^\+OK|"status":"ok"/.test(reply.text);
}

function violation(message: string): Violation {
  return new Violation('limits', 'L7', message);
}
