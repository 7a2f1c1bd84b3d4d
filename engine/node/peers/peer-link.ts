// The link to one peer: an outgoing connection, on which this node sends, and an incoming one, on which the peer sends;
// and their faults, counters and round trip.
//
// When one of the two connections breaks, the other is closed as well. A process that dies breaks both, and the first
// one to be noticed is enough; and a link that works in one direction only would be worse than none. A link on which nothing
// arrives is closed too, because a firewall or NAT can forget a connection without closing it.

import type { Logger } from '../../platform/log.ts';
import type { PeerAddress, PeerTransportListener } from '../../platform/peers.ts';
import type { LinkFault } from '../../protocol/control/faults.ts';
import type { LinkStatus } from '../../protocol/control/node-status.ts';
import type { Heartbeat, HeartbeatResponse, Message, MessageType } from '../../raft/types.ts';
import { LinkFilter, linkConditions } from '../../replica/runtime/link-filter.ts';
import type { RemovalNotices } from '../../replica/runtime/removal-notices.ts';
import { PROCESS_CLOCK } from '../process/process-clock.ts';
import type { IncomingConnection } from './incoming-connection.ts';
import { OutgoingConnection } from './outgoing-connection.ts';
import type { PeerIdentity } from './peer-identity.ts';
import { RoundTrip } from './round-trip.ts';

/** What the links of one node share. */
export interface PeerLinkContext {
  readonly identity: PeerIdentity;
  readonly listener: PeerTransportListener;
  readonly random: () => number;
  readonly log: Logger;
  readonly queueBytesMax: number;
  readonly confirmsFailure: boolean;
  readonly removalNotices: RemovalNotices | undefined;
  /** Messages were queued: call `flush` soon. */
  needsFlush(link: PeerLink): void;
}

const REDIAL_MS_MIN = 20;
export const REDIAL_MS_MAX = 500;
const FAILURES_LOGGED_MAX = 16;
/** When an incoming connection was silent for so long, a new one from the same peer replaces it. */
const SILENCE_MS_MAX = 3000;
export const PROBE_INTERVAL_MS = 200;
/** A link is dialed again after this many calls of `probe` without a byte. Calls are counted so that a stall of this node is not. */
const SILENT_PROBES_MAX = 25;

/** When the queue is full for entries and snapshots, so much is still taken of other messages. */
const SMALL_MESSAGES_BYTES_MAX = 1024 * 1024;

/**
 * Leaders have terms from 1 up. A heartbeat of term 0 measures the round trip, and never gets to the core. Its `leaderCommit` is
 * the sender's origin, which is drawn when the first connections stand already.
 */
const PROBE_TERM = 0;
/**
 * Probes count from 1. An answer to none says that a long message is arriving: its sender cannot see that once buffers on the way
 * have taken it, and its heartbeats wait behind it.
 */
const STILL_ARRIVING = 0;
/** An answer that matches no probe and bypasses injected faults, so that the peer does not take a fault for a dead connection. */
const KEEP_ALIVE = 2 ** 31 - 1;
/** The interval between probes on a link without faults whose round trip is steady. Each probe wakes both nodes. */
const STEADY_PROBE_INTERVAL_MS = 900;

export class PeerLink {
  readonly address: PeerAddress;
  readonly #context: PeerLinkContext;
  readonly #outboundFilter: LinkFilter;
  readonly #inboundFilter: LinkFilter;
  readonly #roundTrip = new RoundTrip();
  #outgoing: OutgoingConnection | null = null;
  #incoming: IncomingConnection | null = null;
  /** `onConnected` was called and `onDisconnected` not yet. */
  #up = false;
  /** The last bytes since the last probe were part of a message. */
  #isInMessage = false;
  #lastProbe = { atMs: 0, origin: 0 };
  #silence = { sinceMs: 0, probes: 0 };
  /** Why the peer or the network closed the link. It is reported when the next dial has shown whether the peer is alive. */
  #unreportedClose: string | null = null;
  #failedDials = 0;
  /** The reasons for failed dials that were logged since the link was last up. */
  readonly #failuresLogged = new Set<string>();
  #outgoingError: string | null = null;
  #incomingError: string | null = null;
  #redialTimer: NodeJS.Timeout | null = null;
  #sent: Partial<Record<MessageType, number>> = {};
  #received: Partial<Record<MessageType, number>> = {};
  #entriesSent = 0;
  #bytesSent = 0;
  #dropped = 0;
  #droppedInbound = 0;

  constructor(context: PeerLinkContext, address: PeerAddress) {
    this.#context = context;
    this.address = address;
    const onDropped = (messages: readonly Message[]): void => {
      for (const message of messages) this.#countDropped(message);
    };
    this.#outboundFilter = new LinkFilter({
      clock: PROCESS_CLOCK,
      random: context.random,
      onDropped,
      release: (messages) => {
        for (const message of messages) this.#enqueue(message);
      },
    });
    this.#inboundFilter = new LinkFilter({
      clock: PROCESS_CLOCK,
      random: context.random,
      onDropped,
      release: (messages) => this.#deliver(messages),
    });
    this.#dial();
  }

  /** Why a new connection from the peer is refused now; null when it is not. */
  objectionToIncoming(): string | null {
    // Peers send probes all the time, so the other end of a silent connection is gone.
    if (this.#incoming === null || performance.now() - this.#incoming.heardMs > SILENCE_MS_MAX) return null;
    return `node ${this.address.id} is already connected, from ${this.#incoming.remoteAddress}`;
  }

  /** Anybody can claim the peer's ID, so a rejection is reported only while the peer itself is not connected. */
  incomingRefused(reason: string): void {
    if (this.#incoming === null) this.#incomingError = reason;
  }

  incomingOpened(connection: IncomingConnection): void {
    this.#incomingError = null;
    // The peer has begun anew, and its other end of the outgoing connection is as dead as that of the incoming one.
    if (this.#incoming !== null && this.#up) this.#takeDown('the peer reconnected', true);
    this.#incoming?.destroy();
    this.#incoming = connection;
    // The peer is up, so connecting to it need not wait any longer.
    if (this.#redialTimer !== null) {
      clearTimeout(this.#redialTimer);
      this.#dial();
    }
  }

  incomingClosed(connection: IncomingConnection, reason: string, broken: boolean): void {
    if (connection !== this.#incoming) return;
    this.#incoming = null;
    if (this.#up) this.#takeDown(reason, broken);
  }

  receive(messages: readonly Message[]): void {
    this.#isInMessage = false;
    if (this.#inboundFilter.clear) {
      this.#deliver(messages);
      return;
    }
    this.#deliver(messages.filter((message) => this.#inboundFilter.admit(message)));
  }

  /** Part of a message has arrived. */
  receivePart(): void {
    this.#isInMessage = this.#inboundFilter.clear;
    if (this.#isInMessage) this.#context.listener.onBytesMoved?.(this.address.id);
  }

  send(message: Message): void {
    if (this.#outboundFilter.clear || this.#outboundFilter.admit(message)) this.#enqueue(message);
  }

  flush(): void {
    this.#outgoing?.flush();
  }

  /** Measures the round trip, and closes a connection that hangs or is silent. Called every PROBE_INTERVAL_MS. */
  probe(nowMs: number): void {
    if (this.#outgoing === null || !this.#up) return;
    const isMoving = this.#outgoing.checkProgress(nowMs);
    if (isMoving && this.#outboundFilter.clear) this.#context.listener.onBytesMoved?.(this.address.id);
    if (this.#up) this.#checkSilence();
    if (!this.#up) return;
    if (this.#isInMessage) this.send(this.#answerTo(STILL_ARRIVING));
    this.#isInMessage = false;
    const { nodeId, origin } = this.#context.identity;
    const isClear = this.#outboundFilter.clear && this.#inboundFilter.clear;
    if (!isClear) this.#enqueue(this.#answerTo(KEEP_ALIVE));
    const isSteady = isClear && this.#roundTrip.isSteady && origin.told === this.#lastProbe.origin;
    if (isSteady && nowMs - this.#lastProbe.atMs < STEADY_PROBE_INTERVAL_MS) return;
    this.#lastProbe = { atMs: nowMs, origin: origin.told };
    const readRound = this.#roundTrip.nextProbe(nowMs);
    this.send({
      type: 'Heartbeat',
      from: nodeId,
      to: this.address.id,
      term: PROBE_TERM,
      leaderCommit: origin.told,
      readRound,
    });
  }

  setFaults(faults: readonly LinkFault[]): void {
    const peer = this.address.id;
    this.#outboundFilter.setConditions(linkConditions(faults, { peer, direction: 'outbound' }));
    this.#inboundFilter.setConditions(linkConditions(faults, { peer, direction: 'inbound' }));
  }

  status(): LinkStatus {
    const status: LinkStatus = {
      peer: this.address.id,
      connected: this.#up,
      queuedBytes: (this.#outgoing?.queuedBytes ?? 0) + this.#outboundFilter.delayedBytes,
      sent: { ...this.#sent },
      received: { ...this.#received },
      entriesSent: this.#entriesSent,
      bytesSent: this.#bytesSent,
      dropped: this.#dropped,
      ...(this.#droppedInbound > 0 && { droppedInbound: this.#droppedInbound }),
      roundTripMs: this.#roundTrip.smoothedMs,
    };
    if (this.#context.identity.tls !== null) {
      const outgoing = this.#up && this.#outgoing?.usesTls === true;
      status.tls = { outgoing, incoming: this.#incoming?.usesTls === true };
    }
    const handshakeError = this.#outgoingError ?? this.#incomingError;
    if (handshakeError !== null) status.handshakeError = handshakeError;
    return status;
  }

  /** Closes the connections for good, without calling the listener. */
  close(): void {
    this.#up = false;
    if (this.#redialTimer !== null) clearTimeout(this.#redialTimer);
    this.#dropConnections();
  }

  #enqueue(message: Message): void {
    const outgoing = this.#outgoing;
    if (outgoing === null || !this.#up || this.#isQueueFull(outgoing, message)) {
      this.#countDropped(message);
      return;
    }
    this.#bytesSent += outgoing.enqueue(message);
    this.#context.needsFlush(this);
    if (isProbe(message)) return;
    this.#sent[message.type] = (this.#sent[message.type] ?? 0) + 1;
    if (message.type === 'AppendEntries') this.#entriesSent += message.entries.length;
  }

  #countDropped(message: Message): void {
    if (isProbe(message)) return;
    this.#dropped++;
    if (message.from === this.address.id) this.#droppedInbound++;
    this.#context.listener.onLost?.(message);
  }

  /**
   * Entries and snapshots are dropped first, so that elections and heartbeats go on while the peer is slow. Raft sends
   * again what was dropped.
   */
  #isQueueFull(outgoing: OutgoingConnection, message: Message): boolean {
    const { queuedBytes } = outgoing;
    const { queueBytesMax } = this.#context;
    const isBulk = message.type === 'InstallSnapshot' || ('entries' in message && message.entries.length > 0);
    return queuedBytes >= (isBulk ? queueBytesMax : queueBytesMax + SMALL_MESSAGES_BYTES_MAX);
  }

  #deliver(messages: readonly Message[]): void {
    let probes = 0;
    for (const message of messages) {
      if (isProbe(message)) {
        probes++;
        this.#receiveProbe(message);
      } else {
        this.#received[message.type] = (this.#received[message.type] ?? 0) + 1;
      }
    }
    if (probes === messages.length) return;
    const { listener } = this.#context;
    listener.onMessages(probes === 0 ? messages : messages.filter((message) => !isProbe(message)));
  }

  #receiveProbe(probe: Heartbeat | HeartbeatResponse): void {
    if (probe.type === 'HeartbeatResponse') {
      if (probe.readRound === STILL_ARRIVING) this.#context.listener.onBytesMoved?.(this.address.id);
      else this.#roundTrip.answer(probe.readRound, performance.now());
      return;
    }
    const { from: peer, readRound, leaderCommit: theirs } = probe;
    const { origin } = this.#context.identity;
    const objection = origin.objection(peer, theirs);
    if (objection === null) origin.heard(peer, theirs);
    else if (this.#up) this.#takeDown(objection, false);
    this.send(this.#answerTo(readRound));
  }

  #answerTo(readRound: number): HeartbeatResponse {
    const [from, to] = [this.#context.identity.nodeId, this.address.id];
    return { type: 'HeartbeatResponse', from, to, term: PROBE_TERM, readRound };
  }

  #checkSilence(): void {
    const sinceMs = this.#incoming?.heardMs;
    if (sinceMs !== this.#silence.sinceMs) this.#silence = { sinceMs: sinceMs ?? 0, probes: 0 };
    else if (++this.#silence.probes >= SILENT_PROBES_MAX)
      this.#takeDown(
        `the peer answered no probe for ${(SILENT_PROBES_MAX * PROBE_INTERVAL_MS) / 1000} s`,
        false,
      );
  }

  #dial(): void {
    this.#redialTimer = null;
    let handshakeError: string | null = null;
    const connection: OutgoingConnection = new OutgoingConnection(this.#context.identity, this.address, {
      onOpen: () => {
        this.#reportClose(false);
        this.#up = true;
        this.#failedDials = 0;
        this.#failuresLogged.clear();
        this.#outgoingError = null;
        this.#context.removalNotices?.withdrawn(this.address.id);
        this.#context.listener.onConnected(this.address.id);
      },
      onRemoved: (hasSameUid) => {
        this.#reportClose(false);
        this.#outgoing = null;
        this.#failedDials++;
        this.#scheduleDial();
        this.#context.removalNotices?.received(this.address.id, hasSameUid);
      },
      onHandshakeFailed: (reason) => {
        handshakeError = reason;
      },
      onClosed: (reason, broken) => {
        this.#outgoing = null;
        this.#outgoingError = handshakeError;
        this.#reportClose(connection.wasTurnedAway);
        if (this.#up) this.#takeDown(reason, broken);
        else this.#dialFailed(reason);
      },
    });
    this.#outgoing = connection;
  }

  #reportClose(isPeerGone: boolean): void {
    const reason = this.#unreportedClose;
    this.#unreportedClose = null;
    if (reason !== null) this.#context.listener.onDisconnected(this.address.id, reason, isPeerGone);
  }

  #dialFailed(reason: string): void {
    this.#failedDials++;
    if (!this.#failuresLogged.has(reason)) {
      if (this.#failuresLogged.size >= FAILURES_LOGGED_MAX) this.#failuresLogged.clear();
      this.#failuresLogged.add(reason);
      const { id, host, port } = this.address;
      this.#context.log.warn({ peer: id, host, port, reason }, `cannot connect to node ${id}: ${reason}`);
    }
    this.#scheduleDial();
  }

  #scheduleDial(): void {
    const ceilingMs = Math.min(REDIAL_MS_MAX, REDIAL_MS_MIN * 2 ** Math.min(this.#failedDials, 10));
    const waitMs = ceilingMs * (0.5 + this.#context.random() / 2);
    this.#redialTimer = setTimeout(() => this.#dial(), waitMs).unref();
  }

  /** A living peer also closes a link that it finds silent. Without pre-vote, only a dial keeps that from unseating it. [E9] */
  #takeDown(reason: string, broken: boolean): void {
    this.#up = false;
    this.#dropConnections();
    this.#unreportedClose = reason;
    if (broken && this.#context.confirmsFailure) this.#dial();
    else {
      this.#scheduleDial();
      this.#reportClose(broken);
    }
  }

  #dropConnections(): void {
    this.#outgoing?.destroy();
    this.#outgoing = null;
    this.#incoming?.destroy();
    this.#incoming = null;
    this.#outboundFilter.drop();
    this.#inboundFilter.drop();
    this.#roundTrip.reset();
  }
}

function isProbe(message: Message): message is Heartbeat | HeartbeatResponse {
  return (
    message.term === PROBE_TERM && (message.type === 'Heartbeat' || message.type === 'HeartbeatResponse')
  );
}
