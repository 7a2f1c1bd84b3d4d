// The addresses of the members, from this node's own settings, the log and what other nodes tell; and to whom this node
// is connected accordingly. [M10]

import type { PeerAddress, PeerTransport } from '../../platform/peers.ts';
import { addressParts } from '../../protocol/control/member-address.ts';
import type { NodeConfig } from '../../protocol/control/node-config.ts';
import type { MemberStatus } from '../../protocol/control/node-status.ts';
import { isVoter, members } from '../../raft/quorum.ts';
import type { Configuration, MemberAddress, NodeId } from '../../raft/types.ts';

/** For so long, the members are asked about an unknown node that wants to connect. */
const ASK_MS = 3000;
/** After so long, they are asked about the same node again. */
const ASK_AGAIN_AFTER_MS = 15_000;
/** For so long, the address that another node has told counts, unless the log confirms it. */
const TOLD_ADDRESS_MS = 30_000;

export class MemberAddresses {
  readonly #config: NodeConfig;
  readonly #configuration: () => Configuration;
  /** See MembersRecord. */
  readonly #addressesBeforeLoss: () => readonly MemberAddress[];
  /** Removed members, and when their connections are closed: until then they can be told of their removal. [M7] */
  readonly #leaving = new Map<NodeId, number>();
  /** Addresses that other members have told, while this node's log may be behind. */
  readonly #told = new Map<NodeId, { address: MemberAddress; until: number }>();
  /** Nodes that have tried to connect and are no members as far as this node knows; and until when to ask about them. */
  readonly #unknownNodes = new Map<NodeId, number>();
  readonly #ignoredUntil = new Map<NodeId, number>();

  constructor(
    config: NodeConfig,
    configuration: () => Configuration,
    addressesBeforeLoss: () => readonly MemberAddress[],
  ) {
    this.#addressesBeforeLoss = addressesBeforeLoss;
    this.#config = config;
    this.#configuration = configuration;
  }

  /** The addresses in this node's own settings win, so that an operator can correct the others. [M10] */
  addressOf(id: NodeId): MemberAddress | null {
    const own = this.#config.peers.find((member) => member.id === id);
    const logged = this.#configuration().addresses?.find((member) => member.id === id);
    const recorded = this.#addressesBeforeLoss().find((member) => member.id === id);
    return own ?? logged ?? this.#told.get(id)?.address ?? recorded ?? null;
  }

  /** This node joins, and no configuration has told it yet who the members are. [M9] */
  get isJoining(): boolean {
    return this.#configuration().voters.length === 0;
  }

  /**
   * A node that this one does not know tried to connect. It may be a member, even the leader, that was taken in while
   * this node was away, and must be heard then: Raft paper §6. The other members are asked about it.
   */
  unknownNodeRefused(id: NodeId, now: number): void {
    // A removed node may try again and again: the others are not asked about it every time.
    if ((this.#ignoredUntil.get(id) ?? 0) > now) return;
    this.#ignoredUntil.set(id, now + ASK_AGAIN_AFTER_MS);
    this.#unknownNodes.set(id, now + ASK_MS);
  }

  /** There are nodes to ask the other members about. */
  hasUnknownNodes(now: number): boolean {
    for (const [id, until] of this.#unknownNodes) if (now > until) this.#unknownNodes.delete(id);
    return this.#unknownNodes.size > 0;
  }

  /** Another node has told who the members are. While this node joins, all of them count, later only unknown nodes. */
  learn(addresses: readonly MemberAddress[], now: number): void {
    for (const address of addresses) {
      if (!this.isJoining && !this.#unknownNodes.delete(address.id)) continue;
      this.#told.set(address.id, { address, until: now + TOLD_ADDRESS_MS });
    }
  }

  clientAddressOf(id: NodeId): string | null {
    return this.addressOf(id)?.client ?? null;
  }

  /** By rising id. Unknown addresses are empty. */
  list(): MemberStatus[] {
    const configuration = this.#configuration();
    return members(configuration).map((id) => {
      const address = this.addressOf(id);
      const role = roleOf(configuration, id);
      return { id, role, client: address?.client ?? '', peer: address?.peer ?? '' };
    });
  }

  /** The nodes to be connected to: all other members, or, for a node that joins, all that it has heard of. [M9] */
  links(): PeerAddress[] {
    const configuration = this.#configuration();
    const { peers, nodeId } = this.#config;
    const known = this.isJoining ? peers.map((member) => member.id) : members(configuration);
    const ids = new Set([...known, ...this.#told.keys(), ...this.#addressesBeforeLoss().map(({ id }) => id)]);
    const links: PeerAddress[] = [];
    for (const id of ids) {
      const address = id === nodeId ? null : this.addressOf(id);
      if (address !== null) links.push({ id, ...addressParts(address.peer) });
    }
    return links;
  }

  /** Client addresses of the nodes that can be asked who the members are. */
  seeds(): string[] {
    const { peers, seeds, nodeId } = this.#config;
    const ids = new Set([...peers.map((member) => member.id), ...this.links().map(({ id }) => id)]);
    ids.delete(nodeId);
    return [...new Set([...seeds, ...[...ids].flatMap((id) => this.clientAddressOf(id) ?? [])])];
  }

  /** The members or their addresses have changed: connects to the new ones, and soon closes the links to removed ones. */
  follow(transport: PeerTransport, now: number): void {
    // From now on, the log decides about these.
    for (const id of members(this.#configuration())) {
      if (this.#configuration().addresses?.some((address) => address.id === id)) this.#told.delete(id);
    }
    const links = this.links();
    for (const link of links) {
      this.#leaving.delete(link.id);
      transport.addPeer(link);
    }
    const until = now + this.#config.electionTimeoutMs[1] * 4;
    for (const { peer } of transport.status()) {
      const stays = links.some(({ id }) => id === peer) || this.#leaving.has(peer);
      if (!stays) this.#leaving.set(peer, until);
    }
  }

  /** Called many times a second. */
  expire(now: number, transport: PeerTransport): void {
    for (const [id, { until }] of this.#told) {
      if (now < until) continue;
      this.#told.delete(id);
      this.follow(transport, now);
    }
    for (const [id, until] of this.#leaving) {
      if (now < until) continue;
      this.#leaving.delete(id);
      transport.removePeer(id);
    }
  }
}

function roleOf(configuration: Configuration, id: NodeId): MemberStatus['role'] {
  if (configuration.voters.includes(id)) return 'voter';
  return isVoter(configuration, id) ? 'outgoing' : 'learner';
}
