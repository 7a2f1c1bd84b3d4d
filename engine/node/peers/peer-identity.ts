// The handshake that a node sends, and the checks that both sides make on the other's.

import { encodeHandshake, type Handshake } from '../../protocol/peer/handshake.ts';
import type { NodeId } from '../../raft/types.ts';
import { isClusterUid, ORIGIN_UNKNOWN, type Origin } from '../../replica/runtime/cluster-origin.ts';
import type { NodeTls } from '../tls/node-tls.ts';

export { isClusterUid, ORIGIN_UNKNOWN, type Origin };

export interface PeerIdentity {
  nodeId: NodeId;
  clusterId: string;
  origin: Origin;
  /** Shared by all nodes of the cluster; null for none. See peer-secret.ts. */
  secret: string | null;
  /** A second secret that a peer may prove during a rotation. */
  alternateSecret: string | null;
  tls: NodeTls | null;
}

interface IntroductionDetails {
  refusal?: string | null;
  authentication?: Uint8Array;
}

const NO_AUTHENTICATION = new Uint8Array(0);

/** The bytes of this node's handshake to `to`. */
export function handshakeTo(
  { nodeId, clusterId, origin }: PeerIdentity,
  to: NodeId,
  { refusal = null, authentication = NO_AUTHENTICATION }: IntroductionDetails = {},
): Uint8Array {
  return encodeHandshake({ clusterId, origin: origin.told, from: nodeId, to, authentication, refusal });
}

/** Why this node closes the connection after such a handshake; null when it need not. */
export function objection(identity: PeerIdentity, handshake: Handshake): string | null {
  const { nodeId, clusterId } = identity;
  if (handshake.refusal !== null) return `rejected by the peer: ${handshake.refusal}`;
  if (handshake.clusterId !== clusterId) {
    // Quoted as JSON, so that no control characters from outside get into a log line.
    const theirs = JSON.stringify(handshake.clusterId);
    return `node ${handshake.from} belongs to cluster ${theirs}, but node ${nodeId} belongs to ${JSON.stringify(clusterId)}`;
  }
  if (handshake.to !== nodeId)
    return `expected node ${handshake.to} at this address, but found node ${nodeId}`;
  if (handshake.from === nodeId) return `two nodes have the ID ${nodeId}`;
  return identity.origin.objection(handshake.from, handshake.origin);
}
