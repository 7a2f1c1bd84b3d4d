// Reads the members that etcdctl has added to a local cluster. They have no adapter, so their JSON gateway is polled.
import type { NodeStatus } from '../../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { LocalMembers, MemberSource } from '../../../cluster/attach/member-source.ts';
import type { EtcdMember } from '../node/answers.ts';
import { addressIn, EtcdGateway } from '../node/gateway.ts';
import { addedNodeId } from '../node/member-ids.ts';
import { hexadecimal, type ListMembers, listMembersOf, MemberReader } from '../node/member-reader.ts';

const DEADLINE_MS = 2000;

export class AddedMembers implements MemberSource {
  readonly engine = 'etcd';
  readonly #cluster: LocalMembers;
  /** By client address. */
  readonly #gateways = new Map<string, EtcdGateway>();
  readonly #readers = new Map<string, MemberReader>();

  constructor(cluster: LocalMembers) {
    this.#cluster = cluster;
  }

  async read(address: string): Promise<NodeStatus> {
    const reader =
      this.#readers.get(address) ??
      new MemberReader(this.#gateway(address), this.#nodeIdOf, { listMembers: this.#listMembers });
    this.#readers.set(address, reader);
    // The adapters report the app's ID of the cluster instead of etcd's.
    return { ...(await reader.read(DEADLINE_MS)), clusterId: this.#cluster.clusterId };
  }

  nameOf(): null {
    return null;
  }

  moveLeadership(): Promise<void> {
    return Promise.reject(new Error('This member is not managed by this app. Use etcdctl move-leader.'));
  }

  close(): void {
    for (const reader of this.#readers.values()) reader.close();
    for (const gateway of this.#gateways.values()) gateway.close();
  }

  /** Returns the ID that the adapters have given to the member. */
  readonly #nodeIdOf = ({ ID, peerURLs = [] }: EtcdMember): NodeId => {
    const peers = peerURLs.map(addressIn);
    return (
      this.#cluster.addresses().find(({ peer }) => peers.includes(peer))?.id ?? addedNodeId(hexadecimal(ID))
    );
  };

  /** A learner cannot list the members, so any other member's list is used instead. */
  readonly #listMembers: ListMembers = (gateway, deadlineMs) =>
    listMembersOf(gateway, deadlineMs).catch((error: unknown) => {
      const others = this.#cluster.addresses().filter(({ client }) => client !== '');
      const lists = others.map(({ client }) => listMembersOf(this.#gateway(client), deadlineMs));
      return Promise.any(lists).catch(() => Promise.reject(error));
    });

  #gateway(address: string): EtcdGateway {
    const gateway = this.#gateways.get(address) ?? new EtcdGateway({ url: `http://${address}` });
    this.#gateways.set(address, gateway);
    return gateway;
  }
}
