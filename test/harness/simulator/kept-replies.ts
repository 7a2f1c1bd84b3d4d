// A client that goes on waiting for answers that it has, so that its session's replies pile up on the nodes, and that
// repeats any of its writes at any time: it gets the first reply again, or hears that this is forgotten. [X1] [X2] [X3]

import type { Random } from '../../../engine/platform/random.ts';
import type { Command, Proposal, SessionId } from '../../../engine/protocol/operations/command.ts';
import { parseSessionName } from '../../../engine/protocol/operations/session-name.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { Violation } from './checkers/checker.ts';
import type { CounterChecker } from './checkers/counters.ts';
import { TIME_PER_TICK } from './plan.ts';
import type { ClientReply, Protocol, Wire, Written } from './wire.ts';

export interface KeptRepliesWorld {
  readonly schedule: (delay: number, kind: string, run: () => void) => void;
  readonly connect: (protocol: Protocol) => Wire;
  readonly nodeIds: () => readonly NodeId[];
  readonly counters: CounterChecker;
}

interface Write {
  proposal: Proposal;
  sequence: number;
  /** For an increment: what its answer must be above. */
  call: number;
  /** The first that came. */
  reply: string | null;
}

const PAUSE_TICKS_MAX = 4;
const COUNTER = 'replies/count';
const LARGE = 'replies/large';
/** Sessions limit the bytes of replies over 1 KiB. */
const LARGE_BYTES = 1100;

export class KeptReplies {
  readonly #world: KeptRepliesWorld;
  /** Of one session. */
  readonly #repliesMax: number;
  readonly #random: Random;
  readonly #wire: Wire;
  #node: NodeId;
  #session: SessionId | null = null;
  #pendingFrom = 1;
  /** Those of this session. */
  #writes: Write[] = [];
  #isStopping = false;
  #isWaiting = false;

  constructor(world: KeptRepliesWorld, repliesMax: number, random: Random) {
    this.#world = world;
    this.#repliesMax = repliesMax;
    this.#random = random;
    this.#wire = world.connect('json');
    this.#node = random.pick(world.nodeIds());
  }

  get isIdle(): boolean {
    return !this.#isWaiting;
  }

  stop(): void {
    this.#isStopping = true;
  }

  start(): void {
    this.#world.schedule(this.#random.below(PAUSE_TICKS_MAX * TIME_PER_TICK), 'client', () => {
      if (this.#isStopping) return;
      if (this.#session === null) this.#open();
      else this.#write(this.#session);
    });
  }

  #open(): void {
    this.#ask({ command: { type: 'openSession' }, session: null }, (written) => {
      if (written.type !== 'sessionOpened') return;
      this.#session = parseSessionName(written.session);
      this.#pendingFrom = 1;
      this.#writes = [];
    });
  }

  #write(session: SessionId): void {
    const random = this.#random;
    const repeats = this.#writes.length > 0 && random.chance(0.5);
    const write = repeats ? random.pick(this.#writes) : this.#nextWrite(session);
    this.#ask(write.proposal, (written) => this.#hear(write, written));
  }

  #nextWrite(session: SessionId): Write {
    const sequence = this.#writes.length + 1;
    if (this.#random.chance(0.05)) this.#pendingFrom = sequence;
    const command = this.#drawCommand(sequence);
    const write = {
      proposal: { command, session: { session, sequence, pendingFrom: this.#pendingFrom } },
      sequence,
      call: command.type === 'incr' ? this.#world.counters.call(COUNTER) : 0,
      reply: null,
    };
    this.#writes.push(write);
    return write;
  }

  #drawCommand(sequence: number): Command {
    const value = `${sequence}`.padEnd(LARGE_BYTES, '.');
    switch (this.#random.below(5)) {
      case 0:
        return { type: 'set', key: LARGE, value, kind: 0 };
      case 1:
      case 2:
        // Never swaps, and is answered with the value that is there.
        return { type: 'cas', key: LARGE, expected: { value: '', kind: 0 }, value: '', kind: 0 };
      default:
        return { type: 'incr', key: COUNTER, by: '1' };
    }
  }

  #ask(proposal: Proposal, onWritten: (written: Written) => void): void {
    this.#isWaiting = true;
    this.#wire.ask(this.#node, { type: 'write', proposal }, (reply) => {
      this.#isWaiting = false;
      if (reply.type === 'written') onWritten(reply.written);
      else this.#node = this.#nodeAfter(reply);
      this.start();
    });
    // The write may be done, and its reply is lost.
    if (this.#random.chance(0.1)) this.#wire.break(this.#node);
  }

  #nodeAfter(reply: ClientReply): NodeId {
    const isKnown = reply.type === 'redirect' && reply.leaderId !== 0;
    return isKnown ? reply.leaderId : this.#random.pick(this.#world.nodeIds());
  }

  #hear(write: Write, written: Written): void {
    if (written.type === 'failed') {
      this.#hearForgotten(write, written);
      return;
    }
    const reply = JSON.stringify(written);
    if (write.reply === null && written.type === 'incr') {
      this.#world.counters.answered({ key: COUNTER, call: write.call }, written.value);
    }
    write.reply ??= reply;
    if (write.reply !== reply) throw violation('X1', write, `${write.reply}, and then ${reply}`);
  }

  /** The replies to its writes from there on are not forgotten one by one. */
  get #keptFrom(): number {
    return Math.max(this.#pendingFrom, this.#writes.length - this.#repliesMax + 1);
  }

  #hearForgotten(write: Write, { code, message, isUnknown }: Written & { type: 'failed' }): void {
    const isLarge = write.proposal.command.type === 'cas';
    if (code === 'SESSION_UNKNOWN') this.#session = null;
    else if (isUnknown ? write.sequence >= this.#keptFrom : !isLarge) throw violation('X3', write, message);
  }
}

function violation(rule: string, { sequence }: Write, answer: string): Violation {
  return new Violation('kept replies', rule, `write ${sequence} is answered with ${answer}`);
}
