// Asks a peer, on its client port, whether it has any history: a term, a log entry or membership in an existing cluster.
import { randomUUID } from 'node:crypto';
import { connect } from 'node:net';
import { z } from 'zod';
import { lookup } from '../../../engine/client/dns-lookup.ts';
import { JsonLineSplitter } from '../../../engine/protocol/bytes/json-line-splitter.ts';
import { addressParts } from '../../../engine/protocol/control/member-address.ts';
import type { NodeConfig } from '../../../engine/protocol/control/node-config.ts';
import type { MemberAddress } from '../../../engine/raft/types.ts';

const REPLY_MS_MAX = 2000;
const REPLY_BYTES_MAX = 64 * 1024;

export type PeerHistory =
  /** `isReady`: the peer needs no more reports, because it has received them all or is already running. */
  { type: 'none'; isReady: boolean } | { type: 'some' } | { type: 'unknown'; reason: string };

const replySchema = z.discriminatedUnion('status', [
  z.object({ status: z.literal('error'), code: z.string() }),
  z.object({
    status: z.literal('ok'),
    node_id: z.number(),
    cluster_id: z.string(),
    currentTerm: z.number(),
    lastIndex: z.number().nullable(),
    founding: z.boolean().optional(),
    waiting_for: z.array(z.number()).optional(),
  }),
]);

/** Never rejects. Only a reply from the expected node of the expected cluster counts as a report. */
export async function askPeerHistory(peer: MemberAddress, config: NodeConfig): Promise<PeerHistory> {
  const unknown = (reason: string): PeerHistory => ({ type: 'unknown', reason });
  const received = await requestStatus(peer.client, config.password);
  if (received === null) return unknown('no reply');
  const reply = replySchema.safeParse(received).data;
  if (reply?.status !== 'ok')
    return unknown(reply?.code === 'UNAUTHENTICATED' ? 'it requires a different password' : 'invalid reply');
  if (reply.cluster_id !== config.clusterId) return unknown('it has a different --cluster-id');
  if (reply.node_id !== peer.id) return unknown(`that address belongs to n${reply.node_id}`);
  // A node that was started with --join or --was-member is not `founding`, even while its log is empty.
  if (!reply.founding || reply.currentTerm !== 0 || reply.lastIndex !== 0) return { type: 'some' };
  return { type: 'none', isReady: (reply.waiting_for ?? []).length === 0 };
}

/** Sends `status` with a random request ID on a new connection. Resolves to the reply with that ID, or to null. */
function requestStatus(address: string, password: string | undefined): Promise<unknown> {
  const id = randomUUID();
  const socket = connect({ ...addressParts(address), lookup, noDelay: true });
  const timer = setTimeout(() => socket.destroy(), REPLY_MS_MAX);
  const splitter = new JsonLineSplitter(REPLY_BYTES_MAX);
  if (password !== undefined) socket.write(`${JSON.stringify({ command: 'auth', password })}\n`);
  socket.write(`${JSON.stringify({ id, command: 'status' })}\n`);
  return new Promise((resolve) => {
    socket.on('data', (chunk: Buffer) => {
      try {
        const replies = splitter.push(chunk).map((line) => JSON.parse(String(line)) as { id?: unknown });
        const reply = replies.find((each) => each.id === id);
        if (reply === undefined) return;
        resolve(reply);
      } catch {
        // Another program listens on this port.
      }
      socket.destroy();
    });
    socket.on('error', () => {});
    socket.on('close', () => {
      clearTimeout(timer);
      resolve(null);
    });
  });
}
