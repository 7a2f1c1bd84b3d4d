// Numbers the writes of a client's session, so that a write that is sent again is applied only once. Several writes may be
// under way at a time. The nodes keep the reply to each until a later write says, by `pending_from`, that it has arrived.
//
// When the outcome of a write stays unknown, the client goes on in a new session. The old one is left as it is, so that the
// caller can repeat the write in it for as long as the cluster remembers it.
import { SESSION_REPLIES_MAX } from '../protocol/operations/session-name.ts';
import type { WriteSession } from './client-error.ts';

/** The identity of a write. The client has the replies to all writes with a `seq` below `pendingFrom`. */
export interface NextWrite extends WriteSession {
  pendingFrom?: number;
}

/** Gives each write of a client its identity. */
export interface WriteNumbering {
  /** False while a session must be opened first. */
  readonly isOpen: boolean;
  /** Returns null while the next write must wait. */
  next(): NextWrite | null;
  settled(write: WriteSession, how: { isInDoubt: boolean }): void;
  opened?(id: string): void;
  leave?(id: string): void;
}

export class ClientSession implements WriteNumbering {
  readonly #writesMax: number;
  #id: string | null = null;
  #nextSeq = 1;
  readonly #pending = new Set<number>();
  /** The lowest pending `seq`, or lower. */
  #pendingFrom = 1;

  constructor({ writesMax }: { writesMax: number }) {
    this.#writesMax = writesMax;
  }

  get isOpen(): boolean {
    return this.#id !== null;
  }

  opened(id: string): void {
    this.#id = id;
    this.#nextSeq = 1;
    this.#pendingFrom = 1;
    this.#pending.clear();
  }

  /** Gives the next write its identity. Null while there is no session, or while too many writes are under way in it. */
  next(): NextWrite | null {
    if (this.#id === null || this.#pending.size >= this.#writesMax) return null;
    while (this.#pendingFrom < this.#nextSeq && !this.#pending.has(this.#pendingFrom)) this.#pendingFrom++;
    // The nodes keep only so many replies of a session. One more write, and they would forget the oldest that is pending.
    if (this.#nextSeq - this.#pendingFrom >= SESSION_REPLIES_MAX) return null;
    const seq = this.#nextSeq++;
    this.#pending.add(seq);
    return { id: this.#id, seq, pendingFrom: this.#pendingFrom };
  }

  /** The write is over. `isInDoubt`: its outcome is unknown. */
  settled({ id, seq }: WriteSession, { isInDoubt }: { isInDoubt: boolean }): void {
    if (isInDoubt) this.leave(id);
    else if (id === this.#id) this.#pending.delete(seq);
  }

  /** The next write needs a new session. */
  leave(id: string): void {
    if (id === this.#id) this.#id = null;
  }
}
