// The numbers by which the window knows the members of an etcd cluster that was started here.
import { createHash } from 'node:crypto';
import type { NodeConfig } from '../../../../engine/protocol/control/node-config.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';

/** Members that somebody has added with etcd's own tools are numbered from here on. */
const ADDED_MIN = 100;
const ADDED_COUNT = 900n;

/** Returns the node ID of a member that was added later, from its etcd ID in hexadecimal. */
export function addedNodeId(memberId: string): NodeId {
  return ADDED_MIN + Number(BigInt(`0x${memberId}`) % ADDED_COUNT);
}

export class MemberIds {
  /** By etcd's ids in hexadecimal. */
  readonly #ids: Map<string, NodeId>;

  /** etcd takes the ids of its first members from their addresses and the cluster's name. */
  constructor({ peers, clusterId }: Pick<NodeConfig, 'peers' | 'clusterId'>) {
    this.#ids = new Map(
      peers.map(({ id, peer }) => {
        const hash = createHash('sha1').update(`http://${peer}${clusterId}`).digest();
        return [hash.readBigUInt64BE().toString(16), id];
      }),
    );
  }

  /**
   * 0 for no member. The number of an added member is computed from its id, so it is the same on all members and after a
   * restart.
   */
  readonly nodeIdOf = (memberId: string): NodeId => {
    const known = this.#ids.get(memberId);
    if (known !== undefined) return known;
    if (!/^[1-9a-f][0-9a-f]*$/.test(memberId)) return 0;
    const nodeId = addedNodeId(memberId);
    this.#ids.set(memberId, nodeId);
    return nodeId;
  };

  /** In hexadecimal; `0` for a member that has not been heard of. */
  memberIdOf(nodeId: NodeId): string {
    return [...this.#ids].find(([, id]) => id === nodeId)?.[0] ?? '0';
  }
}
