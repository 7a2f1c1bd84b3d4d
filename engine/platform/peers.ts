// What a replica needs of the connections to the other nodes: implemented by engine/node/peers and by the simulator.
import type { LinkFault } from '../protocol/control/faults.ts';
import type { LinkStatus } from '../protocol/control/node-status.ts';
import type { Message, NodeId } from '../raft/types.ts';

export interface PeerAddress {
  id: NodeId;
  host: string;
  port: number;
}

export interface PeerTransportListener {
  /** Messages from known peers to this node, in the order of their arrival on each connection. */
  onMessages(messages: readonly Message[]): void;
  /**
   * A message to or from the peer was dropped: by an injected fault, because the queue is full, or because there is no
   * connection. Outgoing messages are mostly reported while `send` is running. Raft copes without it; people want to see it.
   */
  onLost?(message: Message): void;
  /** Bytes of a long message from or to the peer have moved: it is up, though no whole message has arrived for a while. */
  onBytesMoved?(peer: NodeId): void;
  /** This node's connection to the peer stands. */
  onConnected(peer: NodeId): void;
  /** A node of this cluster that is no known peer was refused. It may be a new member that this node has not heard of. */
  onUnknownNode?(node: NodeId): void;
  /** `broken`: the other side or the network closed an open connection, as when that process dies. */
  onDisconnected(peer: NodeId, reason: string, broken: boolean): void;
}

/** Connections to all peers, which are made again when they break. */
export interface PeerTransport {
  /**
   * Queues the messages, each for its `to`. They leave when the current callback has returned. Messages are dropped, and
   * counted, when there is no connection or the queue is full.
   */
  send(messages: readonly Message[]): void;
  /** Like `send` followed by `flush`. */
  sendNow(messages: readonly Message[]): void;
  setLinkFaults(faults: readonly LinkFault[]): void;
  status(): readonly LinkStatus[];
  counters(): PeerTransportCounters;
  /** Sends what is queued now instead of when the current callback has returned. */
  flush(): void;
  /** Connects to the peer and accepts its connections. Called again for a known peer, it changes the address. */
  addPeer(peer: PeerAddress): void;
  /** Closes its connections and refuses it from now on, without calling the listener. */
  removePeer(peer: NodeId): void;
  /** `host:port` that it listens on. */
  readonly address: string;
  /** Closes all connections. The listener is not called any more. */
  close(): Promise<void>;
}

/** Counted since the transport was opened; per link see LinkStatus. */
export interface PeerTransportCounters {
  /** Handshakes with another cluster, a wrong or unknown node, a wrong secret, or while too many are under way. */
  handshakesRefusedTotal: number;
  /** Connections closed because of malformed bytes. */
  malformedTotal: number;
  /** Messages to nodes that are no peers here. */
  unaddressedTotal: number;
}
