// Sends and receives the messages between nodes over TCP: a port for connections from other nodes, and a link to each.
import { createServer, type Server, type Socket } from 'node:net';
import { describeTlsFailure, type TlsCause, type TlsFailure } from '../../client/tls/tls-failure.ts';
import { type Logger, SILENT_LOG } from '../../platform/log.ts';
import type {
  PeerAddress,
  PeerTransport,
  PeerTransportCounters,
  PeerTransportListener,
} from '../../platform/peers.ts';
import type { LinkFault } from '../../protocol/control/faults.ts';
import type { LinkStatus } from '../../protocol/control/node-status.ts';
import { type Handshake, REFUSAL_REMOVED } from '../../protocol/peer/handshake.ts';
import type { Message, NodeId } from '../../raft/types.ts';
import type { RemovalNotices } from '../../replica/runtime/removal-notices.ts';
import type { NodeTls } from '../tls/node-tls.ts';
import { PendingHandshakes } from '../tls/pending-handshakes.ts';
import type { TlsAcceptor, TlsRejection } from '../tls/tls-acceptor.ts';
import { HANDSHAKE_MS_MAX, IncomingConnection, type IncomingGate } from './incoming-connection.ts';
import { type Listening, listen } from './listen.ts';
import { type Origin, objection, type PeerIdentity } from './peer-identity.ts';
import { PeerLink, type PeerLinkContext, PROBE_INTERVAL_MS } from './peer-link.ts';
import { RefusalLog } from './refusal-log.ts';

export interface PeerTransportOptions {
  nodeId: NodeId;
  clusterId: string;
  origin: Origin;
  /** Nodes prove to each other that they know it; none when absent. */
  secret?: string | null | undefined;
  /** A second secret that peers may prove during a rotation. */
  alternateSecret?: string | undefined;
  /** Enables mutual TLS. */
  tls?: NodeTls | null | undefined;
  /** Called for each incoming connection that fails for a TLS cause. */
  onTlsFailure?: ((cause: TlsCause) => void) | undefined;
  host: string;
  port: number;
  /** When the port is taken, listen on a free one and write that to the log. */
  replaceTakenPort?: boolean | undefined;
  peers: readonly PeerAddress[];
  listener: PeerTransportListener;
  /** Returns true if the committed configuration lists the node as a former member. */
  isFormerMember?: ((id: NodeId) => boolean) | undefined;
  /** Receives the rejections of peers that list this node as a former member. */
  removalNotices?: RemovalNotices | undefined;
  /** Reports a closed link as broken only if the peer also refuses a new connection, which delays the report. */
  confirmsFailure?: boolean | undefined;
  /** Like Math.random: for the time until the next attempt to connect, and for link faults. */
  random: () => number;
  /** Per peer. Beyond it, messages with entries or snapshots are dropped. */
  queueBytesMax?: number | undefined;
  log?: Logger | undefined;
}

const QUEUE_BYTES_MAX = 64 * 1024 * 1024;
/** The limit on incoming connections without an accepted handshake, and separately on those in the TLS handshake. */
const UNIDENTIFIED_MAX = 64;

/** Rejects when the port cannot be opened. Connects to the peers in the background. */
export async function openPeerTransport(options: PeerTransportOptions): Promise<PeerTransport> {
  const transport = new TcpPeerTransport(options);
  await transport.open(options);
  return transport;
}

class TcpPeerTransport implements PeerTransport, PeerLinkContext, IncomingGate {
  readonly identity: PeerIdentity;
  readonly listener: PeerTransportListener;
  readonly random: () => number;
  readonly log: Logger;
  readonly queueBytesMax: number;
  readonly confirmsFailure: boolean;
  readonly removalNotices: RemovalNotices | undefined;
  readonly onTlsFailure: (cause: TlsCause) => void;
  readonly #isFormerMember: PeerTransportOptions['isFormerMember'];
  /** The former members whose rejection has been logged. */
  readonly #formerLogged = new Set<NodeId>();
  readonly #server: Server;
  readonly #links = new Map<NodeId, PeerLink>();
  readonly #incoming = new Set<IncomingConnection>();
  readonly #unidentified = new PendingHandshakes<IncomingConnection>(UNIDENTIFIED_MAX);
  readonly #tlsAcceptor: TlsAcceptor | undefined;
  readonly #refusalLog: RefusalLog;
  #faults: readonly LinkFault[] = [];
  #listening: Listening | null = null;
  #probeTimer: NodeJS.Timeout | null = null;
  #toFlush: PeerLink[] = [];
  #isFlushExpected = false;
  #closed = false;
  #handshakesRefusedTotal = 0;
  #malformedTotal = 0;
  #unaddressedTotal = 0;

  constructor(options: PeerTransportOptions) {
    const { nodeId, clusterId, origin, secret = null, alternateSecret = null, tls = null } = options;
    this.identity = { nodeId, clusterId, origin, secret, alternateSecret, tls };
    this.listener = options.listener;
    this.removalNotices = options.removalNotices;
    this.#isFormerMember = options.isFormerMember;
    this.onTlsFailure = options.onTlsFailure ?? (() => {});
    this.random = options.random;
    this.log = options.log ?? SILENT_LOG;
    this.queueBytesMax = options.queueBytesMax ?? QUEUE_BYTES_MAX;
    this.confirmsFailure = options.confirmsFailure ?? false;
    this.#refusalLog = new RefusalLog(this.log);
    this.#tlsAcceptor = tls?.acceptor({
      clientAuth: 'require',
      handshakeMsMax: HANDSHAKE_MS_MAX,
      pendingMax: UNIDENTIFIED_MAX,
      onAccepted: (socket) => this.#accept(socket),
      onRejected: (rejection) => this.#rejectTls(rejection),
    });
    const socketOptions = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 1000 };
    this.#server = createServer(socketOptions, (socket) => {
      if (this.#tlsAcceptor === undefined) this.#accept(socket);
      else this.#tlsAcceptor.accept(socket);
    });
  }

  get address(): string {
    return this.#listening?.address ?? '';
  }

  async open(options: PeerTransportOptions): Promise<void> {
    this.#listening = await listen(this.#server, options);
    this.#server.on('error', (error) => this.log.warn({ error: error.message }, 'error on the peer port'));
    if (this.#listening.portReplaced) {
      const { address } = this.#listening;
      this.log.warn(
        { wanted: options.port, address },
        `peer port ${options.port} is in use; listening on ${address}`,
      );
    }
    for (const peer of options.peers) this.addPeer(peer);
    this.#probeTimer = setInterval(() => {
      const nowMs = performance.now();
      for (const link of this.#links.values()) link.probe(nowMs);
    }, PROBE_INTERVAL_MS).unref();
  }

  send(messages: readonly Message[]): void {
    for (const message of messages) {
      const link = this.#links.get(message.to);
      if (link === undefined) this.#unaddressedTotal++;
      else link.send(message);
    }
  }

  sendNow(messages: readonly Message[]): void {
    this.#isFlushExpected = true;
    this.send(messages);
    this.#isFlushExpected = false;
    this.flush();
  }

  needsFlush(link: PeerLink): void {
    if (this.#toFlush.length === 0 && !this.#isFlushExpected) process.nextTick(() => this.flush());
    if (!this.#toFlush.includes(link)) this.#toFlush.push(link);
  }

  flush(): void {
    if (this.#toFlush.length === 0) return;
    const links = this.#toFlush;
    this.#toFlush = [];
    for (const link of links) link.flush();
  }

  addPeer(peer: PeerAddress): void {
    if (this.#closed || peer.id === this.identity.nodeId) return;
    const known = this.#links.get(peer.id);
    if (known !== undefined) {
      if (known.address.host === peer.host && known.address.port === peer.port) return;
      known.close();
    }
    const link = new PeerLink(this, peer);
    link.setFaults(this.#faults);
    this.#links.set(peer.id, link);
  }

  removePeer(peer: NodeId): void {
    this.#links.get(peer)?.close();
    this.#links.delete(peer);
  }

  setLinkFaults(faults: readonly LinkFault[]): void {
    this.#faults = faults;
    for (const link of this.#links.values()) link.setFaults(faults);
  }

  status(): readonly LinkStatus[] {
    return [...this.#links.values()].map((link) => link.status());
  }

  counters(): PeerTransportCounters {
    return {
      handshakesRefusedTotal: this.#handshakesRefusedTotal,
      malformedTotal: this.#malformedTotal,
      unaddressedTotal: this.#unaddressedTotal,
    };
  }

  async close(): Promise<void> {
    this.#closed = true;
    if (this.#probeTimer !== null) clearInterval(this.#probeTimer);
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    this.flush();
    for (const link of this.#links.values()) link.close();
    for (const connection of this.#incoming) connection.destroy();
    this.#tlsAcceptor?.close();
    await closed;
  }

  admit(connection: IncomingConnection, handshake: Handshake, unproven: string | null): PeerLink | string {
    const link = this.#links.get(handshake.from);
    const mismatch =
      unproven ??
      objection(this.identity, handshake) ??
      (link === undefined ? null : connection.objectionToCertificate(handshake.from, link.address.host));
    if (mismatch !== null) link?.incomingRefused(mismatch);
    if (mismatch === null && link === undefined && this.#isFormerMember?.(handshake.from))
      return this.#rejectFormerMember(handshake.from, connection.remoteAddress);
    if (mismatch === null && link === undefined) this.listener.onUnknownNode?.(handshake.from);
    const stranger = `node ${handshake.from} is not a peer of node ${this.identity.nodeId}`;
    const refusal = mismatch ?? (link === undefined ? stranger : link.objectionToIncoming());
    if (link === undefined || refusal !== null) {
      this.onRefused(refusal ?? stranger, connection.remoteAddress);
      return refusal ?? stranger;
    }
    this.#unidentified.delete(connection);
    link.incomingOpened(connection);
    return link;
  }

  #rejectFormerMember(peer: NodeId, address: string): string {
    this.#handshakesRefusedTotal++;
    if (!this.#formerLogged.has(peer))
      this.log.warn({ peer, address }, `rejecting connections from node ${peer}, which is a former member`);
    this.#formerLogged.add(peer);
    return REFUSAL_REMOVED;
  }

  onOtherVersion(connection: IncomingConnection, peer: NodeId, reason: string): void {
    this.#links.get(peer)?.incomingRefused(reason);
    this.onRefused(reason, connection.remoteAddress);
  }

  onMalformed(connection: IncomingConnection, reason: string): void {
    this.#malformedTotal++;
    this.#refusalLog.write(
      `malformed data from ${connection.peer === 0 ? 'an unknown sender' : `node ${connection.peer}`}: ${reason}`,
      connection.remoteAddress,
    );
  }

  onRefused(reason: string, address: string): void {
    this.#handshakesRefusedTotal++;
    this.#refusalLog.write(reason, address);
  }

  #accept(socket: Socket): void {
    const displaced = this.#unidentified.add(this.#track(socket, null));
    if (displaced === null) return;
    this.onRefused('too many connections without a handshake', displaced.remoteAddress);
    displaced.destroy();
  }

  #rejectTls({ failure, source, socket }: TlsRejection): void {
    this.onTlsFailure(failure.cause);
    // The connection reads the peer's handshake, so that it can reply with the cause. The acceptor still counts it.
    if (socket !== null) this.#track(socket, failure);
    else this.onRefused(describeTlsFailure(failure, 'server'), source);
  }

  #track(socket: Socket, tlsFailure: TlsFailure | null): IncomingConnection {
    const connection = new IncomingConnection(this.identity, socket, this, tlsFailure);
    this.#incoming.add(connection);
    socket.once('close', () => {
      this.#incoming.delete(connection);
      this.#unidentified.delete(connection);
    });
    return connection;
  }
}
