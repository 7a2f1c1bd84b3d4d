// The peer messages that wait for the user in step mode, oldest first. Their number and size are bounded.
import { requireMessage } from '../../../engine/protocol/control/message-choice.ts';
import type { CapturedMessage } from '../../../engine/protocol/control/step-request.ts';
import type { HeldMessage, MessageChoice } from '../../../engine/protocol/control/stepping.ts';

const MESSAGES_MAX = 500;
/** Of the encoded frames. The last message may have any size, or a large entry could never be held. */
const BYTES_MAX = 64 * 1024 * 1024;

export interface Held {
  message: HeldMessage;
  frame: string;
}

export class HeldMessages {
  readonly #byId = new Map<number, Held>();
  #bytes = 0;
  #lastId = 0;

  get all(): Held[] {
    return [...this.#byId.values()];
  }

  /** Returns false, and holds nothing, when there is no room. */
  add({ frame, ...message }: CapturedMessage): boolean {
    if (this.#byId.size >= MESSAGES_MAX || this.#bytes >= BYTES_MAX) return false;
    const id = ++this.#lastId;
    this.#byId.set(id, { message: { ...message, id }, frame });
    this.#bytes += frame.length;
    return true;
  }

  /** Throws when the choice names a message that is not held. */
  choose(choice: MessageChoice): Held[] {
    const { all } = this;
    if (choice === 'all') return all;
    const chosen = requireMessage(
      all.map(({ message }) => message),
      choice,
    );
    return all.filter(({ message }) => message === chosen);
  }

  /** Returns false when it was no longer held. */
  remove(held: Held): boolean {
    if (this.#byId.get(held.message.id) !== held) return false;
    this.#bytes -= held.frame.length;
    return this.#byId.delete(held.message.id);
  }

  /** IDs start at 1 again. */
  clear(): void {
    this.#byId.clear();
    this.#bytes = 0;
    this.#lastId = 0;
  }
}
