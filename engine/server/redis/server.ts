// Serves the Redis protocol on a node: creates what each connection needs, and keeps the list of connections.
import type { ClientConnection } from '../requests/client-connection.ts';
import type { ProtocolHandler } from '../requests/client-protocol.ts';
import { CommandIndex } from './command-index.ts';
import { RespDispatcher } from './dispatcher.ts';
import { RespHandler } from './handler.ts';
import { RespNode, type RespNodeOptions } from './node.ts';
import { RespSession } from './session.ts';

const ELEMENTS_MAX = 1024 * 1024;
const COMMANDS = new CommandIndex();

export class RespServer {
  readonly #node: RespNode;
  readonly #sessions = new Map<ClientConnection, RespSession>();

  constructor(options: RespNodeOptions) {
    this.#node = new RespNode(options);
  }

  /** Returns the handler for a new connection that speaks RESP. */
  connect(connection: ClientConnection): ProtocolHandler {
    const limits = { elementsMax: ELEMENTS_MAX, requestBytesMax: this.#node.limits.lineBytesMax };
    return new RespHandler(connection, limits, (handler) => {
      const session = new RespSession(this.#node, connection, handler, this.#sessions);
      this.#sessions.set(connection, session);
      connection.onDrained = () => session.drained();
      return new RespDispatcher(session, COMMANDS);
    });
  }

  disconnected(connection: ClientConnection): void {
    this.#sessions.get(connection)?.disconnected();
    this.#sessions.delete(connection);
  }

  turnEnds(now: number): void {
    this.#node.waits.check(now);
  }
}
