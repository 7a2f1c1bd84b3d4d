// The client ports of a memory host, and the connections to them.

import type { ClientListener } from '../../../engine/replica/runtime/node-platform.ts';
import type { ClientPort } from '../../../engine/server/requests/client-port.ts';
import { type MemoryProcess, NO_JITTER } from './memory-process.ts';
import { type Line, SimulatedStream } from './stream.ts';
import type { World } from './world.ts';

export class ClientNetwork {
  readonly #line: Line;
  readonly #ports = new Map<string, { process: MemoryProcess; clients: ClientPort }>();

  constructor(world: World) {
    this.#line = { now: world.now, random: NO_JITTER, time: () => 0 };
  }

  /** Throws if the address is in use. */
  listen(process: MemoryProcess, address: string, clients: ClientPort): ClientListener {
    if (this.#ports.has(address)) throw new Error(`cannot listen on ${address}: the address is in use`);
    this.#ports.set(address, { process, clients });
    const unbind = (): void => {
      if (this.#ports.get(address)?.process === process) this.#ports.delete(address);
    };
    process.onEnd(unbind);
    return {
      address,
      close: async () => {
        unbind();
        clients.close();
      },
    };
  }

  /** The stream emits `connect`, or `error` if nothing listens. As with TCP, a paused node accepts but does not answer. */
  dial(process: MemoryProcess, address: string): SimulatedStream {
    const port = this.#ports.get(address);
    const [client, server] = SimulatedStream.pair(this.#line, [process, port?.process ?? process]);
    if (port === undefined || process.isOver) {
      client.fail(Object.assign(new Error(`connect ECONNREFUSED ${address}`), { code: 'ECONNREFUSED' }));
      return client;
    }
    client.on(
      'close',
      process.onEnd(() => client.destroy()),
    );
    server.on(
      'close',
      port.process.onEnd(() => server.destroy()),
    );
    port.process.post(() => port.clients.accept(server));
    client.signalConnected();
    return client;
  }
}
