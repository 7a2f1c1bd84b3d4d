// Puts together what a node does about members outside of the core: addresses and connections, clients' commands, and
// asking other nodes who the members are.

import type { Dial } from '../../platform/byte-stream.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Logger } from '../../platform/log.ts';
import type { PeerTransport } from '../../platform/peers.ts';
import type { NodeConfig } from '../../protocol/control/node-config.ts';
import type { Raft } from '../../raft/raft.ts';
import type { NodeId } from '../../raft/types.ts';
import { MemberForwarder } from '../../server/json-lines/member-forwarder.ts';
import { MemberRequests } from '../../server/json-lines/member-requests.ts';
import { MemberAddresses } from './member-addresses.ts';
import { MemberLookup } from './member-lookup.ts';
import { MembersRecord, type MembersStorage } from './members-record.ts';

export interface NodeMembersOptions {
  clock: Clock;
  dial: Dial;
  config: NodeConfig;
  raft: Raft;
  log: Logger;
  membersStorage: MembersStorage;
  wake(): void;
}

export class NodeMembers {
  readonly addresses: MemberAddresses;
  readonly requests: MemberRequests;
  readonly #clock: Clock;
  readonly #forwarder: MemberForwarder;
  readonly #lookup: MemberLookup;
  readonly #record: MembersRecord;
  #transport: PeerTransport | null = null;

  constructor({ clock, dial, config, raft, log, membersStorage, wake }: NodeMembersOptions) {
    this.#clock = clock;
    const { requestTimeoutMs } = config;
    this.#record = new MembersRecord(raft, membersStorage, log);
    this.addresses = new MemberAddresses(
      config,
      () => raft.configuration,
      () => this.#record.addressesBeforeLoss,
    );
    const isConnected = (id: NodeId) =>
      this.#transport?.status().some(({ peer, connected }) => peer === id && connected) ?? false;
    this.#forwarder = new MemberForwarder({
      clock,
      dial,
      password: config.password ?? null,
      requestTimeoutMs,
    });
    this.requests = new MemberRequests({
      raft,
      addresses: this.addresses,
      isConnected,
      forwarder: this.#forwarder,
      requestTimeoutMs,
      wake,
    });
    this.#lookup = new MemberLookup({
      clock,
      dial,
      seeds: () => this.addresses.seeds(),
      password: config.password ?? null,
      isNeeded: () => this.addresses.isJoining || this.addresses.hasUnknownNodes(clock.now()),
      told: (members) => {
        this.addresses.learn(members, clock.now());
        this.follow();
      },
    });
  }

  /** The ports are open. From now on, this object decides to whom `transport` connects. */
  start(transport: PeerTransport): void {
    this.#transport = transport;
    this.#lookup.start();
  }

  /** See MemberAddresses.unknownNodeRefused. */
  unknownNodeRefused(id: NodeId): void {
    if (this.#transport === null) return;
    this.addresses.unknownNodeRefused(id, this.#clock.now());
    this.#lookup.start();
  }

  /** Other members are in force, or more addresses are known. */
  follow(): void {
    this.#record.update();
    if (this.#transport !== null) this.addresses.follow(this.#transport, this.#clock.now());
  }

  tick(now: number): void {
    this.#record.update();
    this.requests.expire(now);
    if (this.#transport !== null) this.addresses.expire(now, this.#transport);
  }

  stop(): void {
    this.#lookup.stop();
    this.#forwarder.stop();
    this.#transport = null;
  }
}
