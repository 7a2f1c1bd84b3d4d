// Runs the TLS handshakes of the Sentinel's port, with the same files, rules and reloading as a node.
import type { Socket } from 'node:net';
import { describeTlsFailure } from '../../../engine/client/tls/tls-failure.ts';
import { openNodeTls } from '../../../engine/node/tls/node-tls.ts';
import { SILENT_LOG } from '../../../engine/platform/log.ts';
import { byteStringFromText } from '../../../engine/protocol/bytes/byte-string.ts';
import type { NodeConfig } from '../../../engine/protocol/control/node-config.ts';
import * as resp from '../../../engine/server/redis/reply.ts';

export type SentinelTlsSettings = Pick<NodeConfig, 'tlsCert' | 'tlsKey' | 'tlsCa' | 'tlsClientAuth'>;

export interface SentinelTls {
  accept(socket: Socket): void;
  close(): void;
}

const HANDSHAKE_MS_MAX = 10_000;
const PENDING_HANDSHAKES_MAX = 256;

/** Rejects if a file is missing or unusable. The caller must close the result. */
export async function openSentinelTls(
  settings: SentinelTlsSettings,
  host: string,
  onAccepted: (socket: Socket) => void,
): Promise<SentinelTls> {
  const peers = [{ id: 1, peer: `${host}:0`, client: `${host}:0` }];
  // The nodes read the same files and log their defects.
  const tls = await openNodeTls({ ...settings, nodeId: 1, peers }, SILENT_LOG);
  if (tls === null) throw new Error('the Sentinel cannot use TLS without a certificate');
  const acceptor = tls.acceptor({
    clientAuth: settings.tlsClientAuth ?? 'none',
    handshakeMsMax: HANDSHAKE_MS_MAX,
    pendingMax: PENDING_HANDSHAKES_MAX,
    onAccepted,
    onRejected: ({ failure, socket }) => {
      const error = resp.error(byteStringFromText(`ERR ${describeTlsFailure(failure, 'server')}`));
      socket?.resume().end(error, 'latin1');
    },
  });
  return {
    accept: (socket) => acceptor.accept(socket),
    close: () => {
      acceptor.close();
      tls.close();
    },
  };
}
