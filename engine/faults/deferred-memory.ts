// Counts deferred requests toward the memory limit of the client port, also after their connections have closed.

import type { ClientPort } from '../server/requests/client-port.ts';

export class DeferredMemory {
  readonly #port: ClientPort;
  #bytes = 0;

  constructor(port: ClientPort) {
    this.#port = port;
  }

  /** Held requests may take half of the limit, so that the other connections keep working. */
  hasRoomFor(bytes: number): boolean {
    return this.#bytes + bytes <= this.#port.limits.heldBytesMax / 2;
  }

  add(deltaBytes: number): void {
    this.#bytes += deltaBytes;
    this.#port.heldBytesChanged(deltaBytes);
  }
}
