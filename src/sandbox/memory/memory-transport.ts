// The connections between the nodes of a memory host. A message takes no time unless a link fault delays it. Messages are
// encoded as for TCP, so that nodes share no memory.

import type { Clock } from '../../../engine/platform/clock.ts';
import type { PeerAddress, PeerTransport, PeerTransportCounters } from '../../../engine/platform/peers.ts';
import type { LinkFault } from '../../../engine/protocol/control/faults.ts';
import type { NodeConfig } from '../../../engine/protocol/control/node-config.ts';
import type { LinkStatus } from '../../../engine/protocol/control/node-status.ts';
import { decodeMessage } from '../../../engine/protocol/peer/decoder.ts';
import { encodeMessage } from '../../../engine/protocol/peer/frames.ts';
import type { Message, NodeId } from '../../../engine/raft/types.ts';
import { isClusterUid } from '../../../engine/replica/runtime/cluster-origin.ts';
import { LinkFilter, linkConditions } from '../../../engine/replica/runtime/link-filter.ts';
import type { PeerOptions } from '../../../engine/replica/runtime/node-platform.ts';
import { joinBuffers } from '../../../engine/storage/files/file-system.ts';
import type { MemoryProcess } from './memory-process.ts';

/** The open transports of a host, by address. */
export type PeerNetwork = Map<string, MemoryTransport>;

export interface MemoryTransportParts extends PeerOptions {
  network: PeerNetwork;
  config: NodeConfig;
  process: MemoryProcess;
  clock: Clock;
}

interface Link {
  address: string;
  /** The other end while the connection is open. */
  remote: MemoryTransport | null;
  outbound: LinkFilter;
  inbound: LinkFilter;
  totals: Omit<LinkStatus, 'connected' | 'roundTripMs'>;
}

const REDIAL_MS = 250;
/** Further messages are dropped while a paused peer has this much to read. */
const QUEUE_BYTES_MAX = 16 * 1024 * 1024;

export class MemoryTransport implements PeerTransport {
  readonly address: string;
  readonly #parts: MemoryTransportParts;
  readonly #nodeId: NodeId;
  readonly #links = new Map<NodeId, Link>();
  readonly #counters: PeerTransportCounters = {
    handshakesRefusedTotal: 0,
    malformedTotal: 0,
    unaddressedTotal: 0,
  };
  readonly #stopRedialing: () => void;
  #faults: readonly LinkFault[] = [];
  #isClosed = false;

  /** Throws if the address is in use. */
  constructor(parts: MemoryTransportParts) {
    const { network, config, process, clock } = parts;
    this.#parts = parts;
    this.#nodeId = config.nodeId;
    this.address = `${config.peer.host}:${config.peer.port}`;
    if (network.has(this.address)) throw new Error(`cannot listen on ${this.address}: the address is in use`);
    network.set(this.address, this);
    for (const peer of parts.peers) this.addPeer(peer);
    this.#stopRedialing = clock.every(REDIAL_MS, () => {
      for (const [peer, link] of this.#links) if (link.remote === null) this.#dial(peer, link);
    });
    process.onEnd(() => void this.close());
  }

  send(messages: readonly Message[]): void {
    for (const message of messages) {
      const link = this.#links.get(message.to);
      if (link === undefined) this.#counters.unaddressedTotal++;
      else if (link.outbound.admit(message)) this.#transmit(link, message);
    }
  }

  sendNow(messages: readonly Message[]): void {
    this.send(messages);
  }

  /** Nothing is buffered. */
  flush(): void {}

  setLinkFaults(faults: readonly LinkFault[]): void {
    this.#faults = faults;
    for (const [peer, link] of this.#links) this.#applyFaults(peer, link);
  }

  /** The round trip is not measured. */
  status(): readonly LinkStatus[] {
    return [...this.#links.values()].map(({ remote, outbound, totals }) => ({
      // V8 copies several times faster if the spread does not come first.
      connected: remote !== null,
      ...totals,
      queuedBytes: totals.queuedBytes + outbound.delayedBytes,
      sent: { ...totals.sent },
      received: { ...totals.received },
      roundTripMs: null,
    }));
  }

  counters(): PeerTransportCounters {
    return { ...this.#counters };
  }

  addPeer({ id, host, port }: PeerAddress): void {
    const address = `${host}:${port}`;
    if (this.#isClosed || id === this.#nodeId || this.#links.get(id)?.address === address) return;
    this.removePeer(id);
    const { clock } = this.#parts;
    const filter = (pass: (message: Message) => void): LinkFilter =>
      new LinkFilter({
        clock,
        random: clock.random,
        release: (messages) => messages.forEach(pass),
        onDropped: (messages) => {
          for (const message of messages) this.#drop(link, message);
        },
      });
    const link: Link = {
      address,
      remote: null,
      outbound: filter((message) => this.#transmit(link, message)),
      inbound: filter((message) => this.#deliver(link, message)),
      totals: { peer: id, queuedBytes: 0, sent: {}, received: {}, entriesSent: 0, bytesSent: 0, dropped: 0 },
    };
    this.#links.set(id, link);
    this.#applyFaults(id, link);
    this.#dial(id, link);
  }

  removePeer(peer: NodeId): void {
    const link = this.#links.get(peer);
    if (link === undefined) return;
    this.#links.delete(peer);
    this.#reset(link);
    // The peer may have accepted a connection that this end has not seen yet.
    const remote = this.#parts.network.get(link.address);
    if (remote !== undefined) remote.#post(() => remote.#disconnected(this));
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#stopRedialing();
    this.#parts.network.delete(this.address);
    for (const peer of [...this.#links.keys()]) this.removePeer(peer);
  }

  #post(run: () => void): void {
    this.#parts.process.post(() => {
      if (!this.#isClosed) run();
    });
  }

  #applyFaults(peer: NodeId, link: Link): void {
    link.outbound.setConditions(linkConditions(this.#faults, { peer, direction: 'outbound' }));
    link.inbound.setConditions(linkConditions(this.#faults, { peer, direction: 'inbound' }));
  }

  #dial(peer: NodeId, link: Link): void {
    const remote = this.#parts.network.get(link.address);
    if (remote !== undefined && remote.#nodeId === peer) remote.#post(() => remote.#accept(this));
  }

  /** Applies the checks of the TCP handshake to a node that has dialed this one. */
  #accept(caller: MemoryTransport): void {
    if (caller.#isClosed) return;
    const { config, origin, listener, isFormerMember } = this.#parts;
    const theirs = caller.#parts;
    const peer = caller.#nodeId;
    const isSameCluster =
      theirs.config.clusterId === config.clusterId &&
      origin.objection(peer, theirs.origin.told) === null &&
      theirs.origin.objection(this.#nodeId, origin.told) === null;
    if (isSameCluster && this.#links.has(peer)) {
      caller.#post(() => caller.#connected(this));
      this.#connected(caller);
      return;
    }
    this.#counters.handshakesRefusedTotal++;
    if (!isSameCluster) return;
    if (isFormerMember(peer)) {
      const hasSameUid = isClusterUid(origin.told) && origin.told === theirs.origin.told;
      caller.#post(() => theirs.removalNotices.received(this.#nodeId, hasSameUid));
    } else listener.onUnknownNode?.(peer);
  }

  #connected(remote: MemoryTransport): void {
    const link = this.#links.get(remote.#nodeId);
    if (link === undefined) remote.#post(() => remote.#disconnected(this));
    if (link === undefined || link.remote === remote) return;
    link.remote = remote;
    this.#parts.removalNotices.withdrawn(remote.#nodeId);
    this.#parts.listener.onConnected(remote.#nodeId);
  }

  #disconnected(remote: MemoryTransport): void {
    const link = this.#links.get(remote.#nodeId);
    if (link?.remote !== remote) return;
    this.#reset(link);
    this.#parts.listener.onDisconnected(remote.#nodeId, 'closed by the peer', true);
  }

  #reset(link: Link): void {
    link.remote = null;
    link.totals.queuedBytes = 0;
    link.outbound.drop();
    link.inbound.drop();
  }

  #transmit(link: Link, message: Message): void {
    const { remote, totals } = link;
    if (remote === null || totals.queuedBytes >= QUEUE_BYTES_MAX) {
      this.#drop(link, message);
      return;
    }
    const chunks: Uint8Array[] = [];
    const bytes = encodeMessage(message, chunks);
    const copy = decodeMessage(joinBuffers(chunks));
    totals.queuedBytes += bytes;
    totals.bytesSent += bytes;
    totals.sent[message.type] = (totals.sent[message.type] ?? 0) + 1;
    if (message.type === 'AppendEntries') totals.entriesSent += message.entries.length;
    remote.#post(() => {
      if (link.remote === remote) totals.queuedBytes -= bytes;
      remote.#receive(this, copy);
    });
  }

  #receive(sender: MemoryTransport, message: Message): void {
    const link = this.#links.get(sender.#nodeId);
    if (link?.remote === sender && link.inbound.admit(message)) this.#deliver(link, message);
  }

  #deliver({ remote, totals }: Link, message: Message): void {
    const { listener, origin } = this.#parts;
    totals.received[message.type] = (totals.received[message.type] ?? 0) + 1;
    listener.onMessages([message]);
    // Over TCP, the probes carry the cluster UID.
    if (remote !== null) origin.heard(message.from, remote.#parts.origin.told);
  }

  #drop({ totals }: Link, message: Message): void {
    totals.dropped++;
    if (message.from === totals.peer) totals.droppedInbound = (totals.droppedInbound ?? 0) + 1;
    if (!this.#isClosed) this.#parts.listener.onLost?.(message);
  }
}
