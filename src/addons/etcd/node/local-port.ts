// A port of this machine that answers JSON lines from a member of etcd elsewhere, so that our client works there too. It is for
// this process alone: it asks for a password that nobody else knows.

import { PROCESS_CLOCK } from '../../../../engine/node/process/process-clock.ts';
import { openClientServer } from '../../../../engine/node/server/client-server.ts';
import type { NodeStatus } from '../../../../engine/protocol/control/node-status.ts';
import { DEFAULT_JSON_LIMITS } from '../../../../engine/protocol/json-lines/line.ts';
import { ClientAuth } from '../../../../engine/server/json-lines/auth.ts';
import { JsonLinesHandler } from '../../../../engine/server/json-lines/handler.ts';
import { ClientPort } from '../../../../engine/server/requests/client-port.ts';
import type { EtcdGateway } from './gateway.ts';
import { EtcdRequests } from './requests.ts';

/** etcd gives up a request after 7 s. */
const DEADLINE_MS = 8_000;
const NOTHING = { onBytes: () => {}, onEnd: () => {}, bufferedBytes: 0, keptBytes: 0 };

export interface LocalPort {
  /** `host:port` */
  address: string;
  close(): void;
}

export interface LocalPortOptions {
  gateway: EtcdGateway;
  password: string;
  /** What the member said last. */
  status: () => NodeStatus | null;
}

export async function openLocalPort({ gateway, password, status }: LocalPortOptions): Promise<LocalPort> {
  const requests = new EtcdRequests(gateway, { status, deadlineMs: DEADLINE_MS });
  const auth = new ClientAuth(password);
  const log = { info: () => {}, warn: () => {} };
  const clients = new ClientPort({
    ...{ clock: PROCESS_CLOCK, log },
    serve: (connection, protocol) => {
      if (protocol === 'resp') {
        connection.endInput();
        return NOTHING;
      }
      return new JsonLinesHandler(connection, {
        limits: DEFAULT_JSON_LIMITS,
        onRequests: (from, all) => {
          const admitted = all.filter(({ slot, request }) =>
            auth.admits(request, { id: request.id, slot, connection: from }),
          );
          requests.take(from, admitted);
        },
      });
    },
    serveHttp: (stream) => stream.destroy(),
    onClosed: (connection) => requests.closed(connection),
  });
  const server = await openClientServer({ host: '127.0.0.1', port: 0 }, { clients, log });
  return {
    address: server.listening.address,
    close() {
      requests.close();
      void server.close();
    },
  };
}
