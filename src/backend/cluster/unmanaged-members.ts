// Members of the panel's cluster that somebody has started by hand. They are asked like those of an attached cluster, so that
// the picture has all who vote.

import { profileOf } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeEvent, NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { MemberAddress, NodeId } from '../../../engine/raft/types.ts';
import type { AttachedListener } from '../../cluster/attach/attached-cluster.ts';
import type { MemberSource, OpenMemberSource } from '../../cluster/attach/member-source.ts';
import { AskedMember } from '../../cluster/attach/polled-member.ts';

/** When one of the panel's nodes tells one of these, an outsider may have come, gone or been elected. */
const TIDINGS: readonly NodeEvent['event']['type'][] = [
  'leaderChanged',
  'roleChanged',
  'peerConnected',
  'peerDisconnected',
];

/** Returns how new a node's list of members is. A polled node reports no position for it, so the latest leader's counts. */
function recencyOf(status: NodeStatus): { term: number; index: number } {
  const { role, currentTerm, lastLogTerm, configurationIndex } = status.raft;
  if (profileOf(status).isPolled) return { term: role === 'leader' ? currentTerm : 0, index: 0 };
  return { term: lastLogTerm, index: configurationIndex };
}

export class Outsiders {
  onJoined: ((nodeId: NodeId) => void) | undefined;
  readonly #listener: AttachedListener;
  readonly #members = new Map<NodeId, AskedMember>();
  readonly #ownIds: () => readonly NodeId[];
  readonly #openSource: OpenMemberSource | undefined;
  #source: MemberSource | null = null;
  /** How new the list of members is that counts. */
  #listed = { term: 0, index: 0 };
  #addresses: readonly MemberAddress[] = [];
  #isClosed = false;

  /**
   * `ownIds` returns the nodes that the panel runs or has removed, because a log that is behind or damaged still lists the
   * latter. Without `openSource`, no other member is followed.
   */
  constructor(listener: AttachedListener, ownIds: () => readonly NodeId[], openSource?: OpenMemberSource) {
    this.#openSource = openSource;
    this.#listener = listener;
    this.#ownIds = ownIds;
  }

  /** To be told what the panel's own nodes say. It passes all of it on. */
  readonly ofOwnNodes: AttachedListener = {
    onProcess: (process) => this.#listener.onProcess(process),
    onStatus: (status) => {
      this.#listener.onStatus(status);
      this.#followMembers(status);
    },
    onEvents: (events) => {
      this.#listener.onEvents(events);
      if (!events.some(({ event }) => TIDINGS.includes(event.type))) return;
      for (const member of this.#members.values()) member.urge();
    },
    onGone: (nodeId) => this.#listener.onGone(nodeId),
  };

  get addresses(): MemberAddress[] {
    return this.#addresses.filter(({ id }) => this.#members.has(id));
  }

  /** A node that is behind the others changes nothing. */
  #followMembers(status: NodeStatus): void {
    const { members, clusterId } = status;
    const told = recencyOf(status);
    const isOlder = (told.term - this.#listed.term || told.index - this.#listed.index) < 0;
    if (this.#isClosed || isOlder || members.length === 0) return;
    this.#listed = told;
    this.#addresses = members.map(({ id, client, peer }) => ({ id, client, peer }));
    for (const nodeId of this.#members.keys())
      if (members.every(({ id }) => id !== nodeId)) this.#drop(nodeId);
    for (const { id, client } of members) {
      if (this.#ownIds().includes(id)) continue;
      const known = this.#members.get(id);
      if (known === undefined) this.#meet(id, client, clusterId);
      else if (known.process.state === 'unreachable' && known.address !== client) {
        known.change({ clientAddress: client });
      }
    }
  }

  /** A new cluster begins. */
  forget(): void {
    for (const nodeId of this.#members.keys()) this.#drop(nodeId);
    this.#source?.close();
    this.#source = null;
    this.#listed = { term: 0, index: 0 };
  }

  close(): void {
    this.#isClosed = true;
    for (const member of this.#members.values()) member.close();
    this.#source?.close();
  }

  #meet(nodeId: NodeId, address: string, clusterId: string): void {
    if (this.#openSource === undefined) return;
    this.#source ??= this.#openSource({ clusterId, addresses: () => this.#addresses });
    const member = new AskedMember({ nodeId, address, source: this.#source, listener: this.#listener });
    this.#members.set(nodeId, member);
    // It is shown with its first answer, or the lack of one: nobody here has seen it start.
    member.follow();
    this.onJoined?.(nodeId);
  }

  #drop(nodeId: NodeId): void {
    this.#members.get(nodeId)?.close();
    this.#members.delete(nodeId);
    this.#listener.onGone(nodeId);
  }
}
