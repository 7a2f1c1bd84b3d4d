// Checks the password of connections that speak JSON lines: when the node has one, `auth` with it must come before any
// other request. Redis connections are checked in redis/commands/connection.ts.

import type { RequestId } from '../../protocol/json-lines/line.ts';
import { authReply, errorReply, PASSWORD_MISSING } from '../../protocol/json-lines/reply.ts';
import type { ParsedRequest } from '../../protocol/json-lines/request.ts';
import type { ClientCounters } from '../requests/client-counters.ts';
import { acceptsPassword } from '../requests/password.ts';

interface Connection {
  reply(slot: number, line: string): void;
}

export class ClientAuth {
  readonly #password: string | null;
  readonly #alternate: string | null;
  readonly #counters: ClientCounters | null;
  readonly #authenticated = new WeakSet<Connection>();

  /** `password` null: none is asked for. */
  constructor(
    password: string | null,
    alternate: string | null = null,
    counters: ClientCounters | null = null,
  ) {
    this.#counters = counters;
    this.#alternate = alternate;
    this.#password = password;
  }

  /** True when the request may be carried out. Otherwise its reply has been sent: that of `auth`, or an error. */
  admits<Kind extends Exclude<ParsedRequest, { type: 'refused' }>>(
    request: Kind,
    to: { id: RequestId; slot: number; connection: Connection },
  ): request is Exclude<Kind, { type: 'auth' }> {
    const { id, slot, connection } = to;
    if (request.type === 'auth') {
      connection.reply(slot, this.#answer(id, request.password, connection));
      return false;
    }
    if (this.isAdmitted(connection)) return true;
    connection.reply(slot, errorReply(id, 'UNAUTHENTICATED', PASSWORD_MISSING));
    return false;
  }

  /** The connection has sent the password, or none is asked for. */
  isAdmitted(connection: Connection): boolean {
    return this.#password === null || this.#authenticated.has(connection);
  }

  #answer(id: RequestId, given: string, connection: Connection): string {
    if (this.#password === null) return authReply(id);
    if (!acceptsPassword(given, this.#password, this.#alternate, this.#counters)) {
      this.#authenticated.delete(connection);
      return errorReply(id, 'UNAUTHENTICATED', 'incorrect password');
    }
    this.#authenticated.add(connection);
    return authReply(id);
  }
}
