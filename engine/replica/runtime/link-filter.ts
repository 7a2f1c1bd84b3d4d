// Injects link faults into the messages from or to one peer: cut, loss, delay. The connections stay open, so that a cut
// looks like a pulled cable: messages disappear, and nobody is told.

import type { Clock } from '../../platform/clock.ts';
import { type LinkFault, sumOfLinkEffects } from '../../protocol/control/faults.ts';
import type { Message, NodeId } from '../../raft/types.ts';

/** All faults of one link and direction together. */
export interface LinkConditions {
  cut: boolean;
  /** From 0 to 1. */
  lossProbability: number;
  delayMs: number;
  jitterMs: number;
}

export type LinkDirection = 'inbound' | 'outbound';

export function linkConditions(
  faults: readonly LinkFault[],
  where: { peer: NodeId; direction: LinkDirection },
): LinkConditions {
  const conditions: LinkConditions = { cut: false, lossProbability: 0, delayMs: 0, jitterMs: 0 };
  const here = faults.filter(
    ({ peer, direction }) => peer === where.peer && (direction === 'both' || direction === where.direction),
  );
  for (const effect of sumOfLinkEffects(here.map((fault) => fault.effect))) {
    switch (effect.kind) {
      case 'cut':
        conditions.cut = true;
        break;
      case 'loss':
        conditions.lossProbability = effect.probability;
        break;
      case 'delay':
        conditions.delayMs = effect.delayMs;
        conditions.jitterMs = effect.jitterMs;
        break;
      default:
        effect satisfies never;
    }
  }
  return conditions;
}

interface Delayed {
  message: Message;
  dueMs: number;
  bytes: number;
}

export interface LinkFilterOptions {
  clock: Pick<Clock, 'now' | 'after'>;
  /** Like Math.random. Called only while a loss or a jitter is in force. */
  random: () => number;
  /** Receives delayed messages when their time has come, in order. */
  release: (messages: readonly Message[]) => void;
  onDropped: (messages: readonly Message[]) => void;
  /** When so much is delayed, further messages are dropped. The last one may have any size, or a long entry would never pass. */
  delayedMessagesMax?: number | undefined;
  delayedBytesMax?: number | undefined;
}

const DELAYED_MESSAGES_MAX = 10_000;
const DELAYED_BYTES_MAX = 16 * 1024 * 1024;

export class LinkFilter {
  readonly #options: LinkFilterOptions;
  readonly #messagesMax: number;
  readonly #bytesMax: number;
  #conditions: LinkConditions = { cut: false, lossProbability: 0, delayMs: 0, jitterMs: 0 };
  /** In the order of their arrival, in which they are released too: a message waits for those before it. */
  #delayed: Delayed[] = [];
  #delayedBytes = 0;
  #cancelTimer: (() => void) | null = null;
  #clear = true;

  constructor(options: LinkFilterOptions) {
    this.#options = options;
    this.#messagesMax = options.delayedMessagesMax ?? DELAYED_MESSAGES_MAX;
    this.#bytesMax = options.delayedBytesMax ?? DELAYED_BYTES_MAX;
  }

  /** No fault is in force and nothing is delayed: all messages pass, and `admit` need not be called. */
  get clear(): boolean {
    return this.#clear;
  }

  /** Size of the delayed messages. */
  get delayedBytes(): number {
    return this.#delayedBytes;
  }

  /**
   * In force at once. A cut also drops the delayed messages. A shorter delay also holds for them, so that a healed link
   * is fast at once.
   */
  setConditions(conditions: LinkConditions): void {
    this.#conditions = conditions;
    if (conditions.cut) {
      this.drop();
    } else if (this.#delayed.length > 0) {
      const latestMs = this.#options.clock.now() + conditions.delayMs + conditions.jitterMs;
      for (const delayed of this.#delayed) delayed.dueMs = Math.min(delayed.dueMs, latestMs);
      this.#cancelTimer?.();
      this.#cancelTimer = null;
      this.#releaseDue();
    }
    this.#updateClear();
  }

  /** True: pass the message on now. False: it was dropped, or will come through `release`. */
  admit(message: Message): boolean {
    const { cut, lossProbability, delayMs, jitterMs } = this.#conditions;
    if (cut || (lossProbability > 0 && this.#options.random() < lossProbability)) {
      this.#options.onDropped([message]);
      return false;
    }
    if (delayMs === 0 && jitterMs === 0 && this.#delayed.length === 0) return true;
    const bytes = approximateBytes(message);
    if (this.#delayed.length >= this.#messagesMax || this.#delayedBytes >= this.#bytesMax) {
      this.#options.onDropped([message]);
      return false;
    }
    const jitter = jitterMs > 0 ? jitterMs * this.#options.random() : 0;
    this.#delayed.push({ message, dueMs: this.#options.clock.now() + delayMs + jitter, bytes });
    this.#delayedBytes += bytes;
    this.#updateClear();
    this.#arm();
    return false;
  }

  /** Drops all delayed messages. */
  drop(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    const delayed = this.#delayed;
    this.#delayed = [];
    this.#delayedBytes = 0;
    this.#updateClear();
    if (delayed.length > 0) this.#options.onDropped(delayed.map(({ message }) => message));
  }

  #arm(): void {
    const first = this.#delayed[0];
    if (this.#cancelTimer !== null || first === undefined) return;
    const waitMs = Math.max(0, Math.ceil(first.dueMs - this.#options.clock.now()));
    this.#cancelTimer = this.#options.clock.after(waitMs, () => {
      this.#cancelTimer = null;
      this.#releaseDue();
    });
  }

  #releaseDue(): void {
    const nowMs = this.#options.clock.now();
    let count = 0;
    while (count < this.#delayed.length && (this.#delayed[count] as Delayed).dueMs <= nowMs) count++;
    if (count > 0) {
      const due = this.#delayed.splice(0, count);
      for (const delayed of due) this.#delayedBytes -= delayed.bytes;
      this.#updateClear();
      this.#options.release(due.map((delayed) => delayed.message));
    }
    this.#arm();
  }

  #updateClear(): void {
    const { cut, lossProbability, delayMs, jitterMs } = this.#conditions;
    this.#clear =
      !cut && lossProbability === 0 && delayMs === 0 && jitterMs === 0 && this.#delayed.length === 0;
  }
}

/** Roughly what the message takes in memory. */
function approximateBytes(message: Message): number {
  if (message.type === 'InstallSnapshot') return 128 + message.data.length;
  if (!('entries' in message)) return 128;
  let bytes = 128;
  for (const entry of message.entries) bytes += entry.frameBytes ?? entry.data.length + 24;
  return bytes;
}
