// Asks a peer, on its client port, whether it has any history: a term, a log entry or membership in an existing cluster.
import * as z from 'zod';
import type { MemberAddress } from '../../../engine/raft/types.ts';
import { queryPeer, type StartingNode } from './serve-peer-query.ts';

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
export async function askPeerHistory(peer: MemberAddress, node: StartingNode): Promise<PeerHistory> {
  const unknown = (reason: string): PeerHistory => ({ type: 'unknown', reason });
  const result = await queryPeer(node, peer.client, 'status');
  if (result.type === 'failed') return unknown(result.reason);
  const reply = replySchema.safeParse(result.reply).data;
  if (reply?.status !== 'ok')
    return unknown(reply?.code === 'UNAUTHENTICATED' ? 'it requires a different password' : 'invalid reply');
  if (reply.cluster_id !== node.config.clusterId) return unknown('it has a different --cluster-id');
  if (reply.node_id !== peer.id) return unknown(`that address belongs to n${reply.node_id}`);
  // A node that was started with --join or --was-member is not `founding`, even while its log is empty.
  if (!reply.founding || reply.currentTerm !== 0 || reply.lastIndex !== 0) return { type: 'some' };
  return { type: 'none', isReady: (reply.waiting_for ?? []).length === 0 };
}
