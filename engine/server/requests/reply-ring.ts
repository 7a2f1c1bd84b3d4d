// Puts the replies of one connection into the order of its requests: slots are reserved in that order, filled in any
// order, and taken in that order.

import type { ByteString } from '../../protocol/bytes/byte-string.ts';

export type Reply = ByteString | Uint8Array;

const SLOTS_INITIAL = 8;
const SLOTS_KEPT_WHEN_IDLE = 256;
/** Small replies are joined into strings of up to this length, so that fewer writes are needed. */
const JOINED_LENGTH_MAX = 64 * 1024;

export class ReplyRing {
  /** The reply or, until there is one, the size of the request. The length is a power of two. */
  #slots: (Reply | number | undefined)[] = new Array(SLOTS_INITIAL);
  /** Numbers of the oldest slot that was not taken, and of the next one. They only rise; `#slots` is used as a ring. */
  #head = 0;
  #tail = 0;
  #replyBytes = 0;
  #requestBytes = 0;

  /** The oldest slot that was not taken: the next reply to be sent. */
  get next(): number {
    return this.#head;
  }

  /** The slot that the next request will get. */
  get end(): number {
    return this.#tail;
  }

  /** Reserved and not yet taken. */
  get outstanding(): number {
    return this.#tail - this.#head;
  }

  /** Size of the replies not yet taken. */
  get replyBytes(): number {
    return this.#replyBytes;
  }

  /** Size of the requests without a reply. */
  get requestBytes(): number {
    return this.#requestBytes;
  }

  reserve(requestBytes: number): number {
    if (this.#tail - this.#head === this.#slots.length) this.#resize(this.#slots.length * 2);
    this.#slots[this.#tail & (this.#slots.length - 1)] = requestBytes;
    this.#requestBytes += requestBytes;
    return this.#tail++;
  }

  /** Stops counting the size of the request in a slot that has no reply. */
  disown(slot: number): void {
    const at = slot & (this.#slots.length - 1);
    this.#requestBytes -= this.#slots[at] as number;
    this.#slots[at] = 0;
  }

  /** Throws for a slot that waits for no reply. */
  fill(slot: number, reply: Reply): void {
    const at = slot & (this.#slots.length - 1);
    const requestBytes = this.#slots[at];
    if (slot < this.#head || slot >= this.#tail || typeof requestBytes !== 'number') {
      throw new RangeError(`slot ${slot} waits for no reply (${this.#head} to ${this.#tail} are reserved)`);
    }
    this.#slots[at] = reply;
    this.#requestBytes -= requestBytes;
    this.#replyBytes += reply.length;
  }

  /** Takes all replies up to the first one that is missing. Neighbouring short strings are joined. */
  take(): Reply[] {
    const slots = this.#slots;
    const mask = slots.length - 1;
    const chunks: Reply[] = [];
    let text = '';
    for (; this.#head < this.#tail; this.#head++) {
      const reply = slots[this.#head & mask];
      if (reply === undefined || typeof reply === 'number') break;
      slots[this.#head & mask] = undefined;
      this.#replyBytes -= reply.length;
      if (typeof reply === 'string' && text.length + reply.length <= JOINED_LENGTH_MAX) {
        text += reply;
      } else {
        if (text !== '') chunks.push(text);
        text = '';
        if (typeof reply === 'string' && reply.length <= JOINED_LENGTH_MAX) text = reply;
        else chunks.push(reply);
      }
    }
    if (text !== '') chunks.push(text);
    // Gives back the memory of a burst when the connection is idle.
    if (this.#head === this.#tail && slots.length > SLOTS_KEPT_WHEN_IDLE) this.#resize(SLOTS_INITIAL);
    return chunks;
  }

  #resize(length: number): void {
    const old = this.#slots;
    const slots: (Reply | number | undefined)[] = new Array(length);
    for (let slot = this.#head; slot < this.#tail; slot++) {
      slots[slot & (length - 1)] = old[slot & (old.length - 1)];
    }
    this.#slots = slots;
  }
}
