// The TTL of the key on the nodes' cards, as the nodes last reported it. Recordings contain it, so it holds no value.
import type { ByteString } from '../../../engine/protocol/bytes/byte-string.ts';
import type { NodeId } from '../../../engine/raft/types.ts';

export interface NodeTtl {
  nodeId: NodeId;
  /** The Unix time in milliseconds at which the node's copy is due to expire. */
  expiresAt: number;
  /** The node has removed its copy. Until it applies the leader's entry for that, it keeps an overdue one. */
  isExpired: boolean;
}

export interface KeyTtl {
  key: ByteString;
  /** The user selected the key in Keys and did not type it, so it is not recorded. */
  isPrivate?: true;
  /** The nodes that replied, and whose copy has a TTL or has expired. It is never empty. */
  nodes: readonly NodeTtl[];
}

export function isKeyTtl(value: unknown): value is KeyTtl {
  const { key, nodes } = (value ?? {}) as Partial<KeyTtl>;
  const isNodeTtl = (node: Partial<NodeTtl> | null): boolean =>
    Number.isSafeInteger(node?.nodeId) &&
    Number.isFinite(node?.expiresAt) &&
    typeof node?.isExpired === 'boolean';
  return typeof key === 'string' && Array.isArray(nodes) && nodes.every(isNodeTtl);
}
