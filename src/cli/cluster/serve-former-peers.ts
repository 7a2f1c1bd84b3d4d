// Detects the members of an existing cluster when --peers lists none. A cluster of one may have grown since its command was
// written, and its members keep dialing the node that they miss.
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { HANDSHAKE_MS_MAX } from '../../../engine/node/peers/incoming-connection.ts';
import { ORIGIN_UNKNOWN } from '../../../engine/node/peers/peer-identity.ts';
import { REDIAL_MS_MAX } from '../../../engine/node/peers/peer-link.ts';
import { readHandshake } from '../../../engine/protocol/peer/handshake.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { StartingNode } from './serve-peer-query.ts';

const LISTEN_MS = REDIAL_MS_MAX + 200;
const POLL_MS = 20;
const PENDING_MAX = 64;

/** Listens on the peer port for one redial interval. Resolves to the ID of a member that dialed this node, or to null. */
export async function detectFormerPeer(
  { config, tls }: StartingNode,
  signal: AbortSignal,
): Promise<NodeId | null> {
  if (config.peer.port === 0) return null;
  let found: NodeId | null = null;
  const sockets = new Set<Socket>();
  const read = (socket: Socket): void => {
    let received = Buffer.alloc(0);
    socket.on('error', () => {});
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      const reading = readHandshake(received);
      if (reading.status === 'incomplete') return;
      socket.destroy();
      if (reading.status !== 'whole') return;
      const { clusterId, origin, from, to } = reading.handshake;
      // A node that was started with --join also dials, and sends ORIGIN_UNKNOWN. An initial member counts even without a
      // cluster UID, because it never receives one if the first leader dies early.
      if (clusterId === config.clusterId && to === config.nodeId && origin !== ORIGIN_UNKNOWN) found = from;
    });
  };
  const acceptor = tls?.acceptor({
    clientAuth: 'require',
    handshakeMsMax: HANDSHAKE_MS_MAX,
    pendingMax: PENDING_MAX,
    onAccepted: read,
    // A member whose TLS settings differ from this node's still shows that the cluster exists.
    onRejected: ({ socket }) => socket && read(socket),
  });
  const server = createServer((socket) => {
    sockets.add(socket);
    if (acceptor === undefined) read(socket);
    else acceptor.accept(socket);
  });
  try {
    await once(
      server.listen({ host: config.peer.host, port: config.peer.port, exclusive: true }),
      'listening',
    );
  } catch {
    // The node reports the unusable port when it starts.
    return null;
  }
  server.on('error', () => {});
  await sleep(LISTEN_MS, undefined, { signal }).catch(() => {});
  // On a busy machine, a member that has connected may not have finished its handshakes yet.
  const deadline = performance.now() + HANDSHAKE_MS_MAX;
  while (found === null && sockets.size > 0 && performance.now() < deadline && !signal.aborted)
    await sleep(POLL_MS);
  const closed = new Promise((resolve) => server.close(resolve));
  acceptor?.close();
  for (const socket of sockets) socket.destroy();
  await closed;
  return found;
}
