// The client port of a node that waits to form a new cluster. It serves `auth` and `status` and rejects other requests.
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { acceptClients } from '../../../engine/node/server/client-tls.ts';
import {
  JsonLineSplitter,
  LINE_TOO_LONG,
  type SplitLine,
} from '../../../engine/protocol/bytes/json-line-splitter.ts';
import type { NodeConfig } from '../../../engine/protocol/control/node-config.ts';
import { VERSION } from '../../../engine/protocol/control/version.ts';
import {
  errorReply,
  lineFaultReply,
  type StatusReply,
  statusReply,
} from '../../../engine/protocol/json-lines/reply.ts';
import { parseRequest } from '../../../engine/protocol/json-lines/request.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { ClientAuth } from '../../../engine/server/json-lines/auth.ts';
import {
  byteOrderMarkBytes,
  type ClientProtocol,
  recognizeProtocol,
} from '../../../engine/server/requests/client-protocol.ts';
import { startupError } from '../common/exit-code.ts';
import { remark } from '../common/terminal.ts';
import type { StartingNode } from './serve-peer-query.ts';

const REQUEST_BYTES_MAX = 64 * 1024;

/** Resolves to a function that closes the port. `waitingFor` returns the peers whose reports the node still needs. */
export async function openWaitingPort(
  { config, tls }: StartingNode,
  waitingFor: () => readonly NodeId[],
): Promise<() => Promise<void>> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
  });
  server.maxConnections = config.limits.connectionsMax;
  const closePending = acceptClients(server, {
    secure: tls && { tls, config },
    log: { info: () => {}, warn: (_fields, message) => remark(message) },
    serve: (socket) => serveConnection(socket, config, waitingFor),
  });
  await once(server.listen({ ...config.client, exclusive: true }), 'listening').catch((error: Error) => {
    throw startupError(error);
  });
  // A connection that cannot be accepted must not end the process.
  server.on('error', () => {});
  return async () => {
    const closed = new Promise((resolve) => server.close(resolve));
    closePending();
    for (const socket of sockets) socket.destroy();
    await closed;
  };
}

function serveConnection(socket: Socket, config: NodeConfig, waitingFor: () => readonly NodeId[]): void {
  const auth = new ClientAuth(config.password ?? null, config.alternatePassword);
  const splitter = new JsonLineSplitter(REQUEST_BYTES_MAX);
  const connection = {
    reply: (_slot: number, line: string): void => {
      if (!socket.write(line)) socket.pause();
    },
  };
  const waiting = `n${config.nodeId} is waiting for its peers to form a new cluster`;
  const serve = (line: SplitLine): void => {
    if (line === LINE_TOO_LONG) return void socket.end(errorReply(null, 'UNAVAILABLE', waiting));
    if (typeof line !== 'string') return void connection.reply(0, lineFaultReply(line, null));
    const request = parseRequest(line, config.limits);
    const { id } = request;
    if (request.type === 'refused') connection.reply(0, request.reply);
    else if (!auth.admits(request, { id, slot: 0, connection })) return;
    else if (request.type === 'status') connection.reply(0, statusReply(id, statusOf(config, waitingFor())));
    else connection.reply(0, errorReply(id, 'UNAVAILABLE', waiting));
  };
  const read = (bytes: Uint8Array): void => splitter.push(bytes).forEach(serve);
  let opening = Buffer.alloc(0);
  let protocol: ClientProtocol | null = null;
  socket.on('error', () => {});
  socket.on('drain', () => socket.resume());
  socket.on('end', () => read(Buffer.from('\n')));
  socket.on('data', (chunk: Buffer) => {
    if (protocol === 'jsonLines') return read(chunk);
    opening = Buffer.concat([opening, chunk]);
    protocol = recognizeProtocol(opening);
    if (protocol === 'jsonLines') read(opening.subarray(byteOrderMarkBytes(opening)));
    // Redis and HTTP clients reconnect after the cluster has formed.
    else if (protocol !== null) socket.destroy();
  });
}

function statusOf(
  { nodeId, clusterId, peers }: NodeConfig,
  waitingFor: readonly NodeId[],
): StatusReply & { waiting_for: readonly NodeId[] } {
  return {
    version: VERSION,
    node_id: nodeId,
    cluster_id: clusterId,
    founding: true,
    waiting_for: waitingFor,
    role: 'follower',
    currentTerm: 0,
    leader_id: null,
    leader: null,
    commitIndex: 0,
    lastApplied: 0,
    lastIndex: 0,
    keys: 0,
    alarms: [],
    members: peers.map((peer) => ({ ...peer, role: 'voter' })),
    peers: [],
  };
}
