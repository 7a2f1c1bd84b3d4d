// Numbers the writes of a client that has a `clientId`. The cluster remembers only the last sequence number of a client ID
// and rejects lower ones, so each write in flight needs an ID of its own: a lane.
import type { WriteSession } from './client-error.ts';
import type { NextWrite, WriteNumbering } from './client-session.ts';

export interface ClientLanesOptions {
  clientId: string;
  firstSequence: number;
  writesMax: number;
}

export class ClientLanes implements WriteNumbering {
  readonly isOpen = true;
  readonly #options: ClientLanesOptions;
  /** The next write of each idle lane. Used as a stack, so that a mostly idle client uses few IDs. */
  readonly #idle: WriteSession[] = [];
  #count = 0;

  constructor(options: ClientLanesOptions) {
    this.#options = options;
  }

  next(): NextWrite | null {
    const { clientId, firstSequence, writesMax } = this.#options;
    const idle = this.#idle.pop();
    if (idle !== undefined) return idle;
    if (this.#count >= writesMax) return null;
    // Lane n adds n to the last 32 bits of the client ID.
    const low = (Number.parseInt(clientId.slice(-8), 16) + this.#count++) % 2 ** 32;
    return {
      id: clientId.slice(0, -8).toLowerCase() + low.toString(16).padStart(8, '0'),
      seq: firstSequence,
    };
  }

  settled({ id, seq }: WriteSession): void {
    this.#idle.push({ id, seq: seq + 1 });
  }
}
