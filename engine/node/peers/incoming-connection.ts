// A connection that another node made to this one, and sends on: handshake, then messages. Anybody can connect, so there
// is little time for the handshake, and nothing is delivered before it is accepted.
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import {
  describeTlsFailure,
  startsTlsHandshake,
  type TlsCause,
  type TlsFailure,
} from '../../client/tls/tls-failure.ts';
import { PeerDecoder, PeerFrameError } from '../../protocol/peer/decoder.ts';
import type { Handshake } from '../../protocol/peer/handshake.ts';
import type { Message, NodeId } from '../../raft/types.ts';
import { handshakeTo, type PeerIdentity } from './peer-identity.ts';
import { drawNonce, isProof, NONCE_BYTES, type PeerExchange, proofOf } from './peer-secret.ts';

/** Decides about connections from other nodes. */
export interface IncomingGate {
  /**
   * Returns who takes what the other side sends, or why the connection is refused, which the other side is told. `objection`: the
   * other side failed the TLS checks, or its proof that it knows the secret is missing or wrong.
   */
  admit(connection: IncomingConnection, handshake: Handshake, objection: string | null): IncomingEnd | string;
  /** The connection ended for this reason before the other side identified itself. */
  onRefused(reason: string, address: string): void;
  /** Counts a failure that shows only after the TLS handshake. */
  readonly onTlsFailure: (cause: TlsCause) => void;
  /** The other side claims to be `peer`, and uses another version of the protocol. The connection is closed. */
  onOtherVersion(connection: IncomingConnection, peer: NodeId, reason: string): void;
  /** The bytes cannot be read, and the connection is closed. */
  onMalformed(connection: IncomingConnection, reason: string): void;
}

/** Takes what comes on an accepted connection. */
export interface IncomingEnd {
  receive(messages: readonly Message[]): void;
  /** Bytes have arrived, but no whole message yet. */
  receivePart(): void;
  /** The last call, which does not come after `destroy`. `broken`: the other side or the network closed it. */
  incomingClosed(connection: IncomingConnection, reason: string, broken: boolean): void;
}

export const HANDSHAKE_MS_MAX = 2000;

export class IncomingConnection {
  readonly remoteAddress: string;
  /** The remote IP address. */
  readonly source: string;
  readonly usesTls: boolean;
  /** Set if the connection is kept only to tell the other side why it is rejected. */
  readonly #tlsFailure: TlsFailure | null;
  readonly #identity: PeerIdentity;
  readonly #socket: Socket;
  readonly #gate: IncomingGate;
  /** Null before the handshake was accepted. */
  #end: IncomingEnd | null = null;
  #decoder = new PeerDecoder();
  readonly #handshakeTimer: NodeJS.Timeout;
  #peer: NodeId = 0;
  /** Set when the other side has been asked to prove that it knows the secret. */
  #exchange: PeerExchange | null = null;
  #heardMs = performance.now();
  #isSilent = true;
  #closed = false;

  constructor(identity: PeerIdentity, socket: Socket, gate: IncomingGate, tlsFailure: TlsFailure | null) {
    this.#identity = identity;
    this.#socket = socket;
    this.#gate = gate;
    this.#tlsFailure = tlsFailure;
    this.usesTls = 'encrypted' in socket;
    this.source = socket.remoteAddress ?? '';
    this.remoteAddress = `${this.source}:${socket.remotePort ?? 0}`;
    this.#handshakeTimer = setTimeout(
      () => this.#fail('handshake timed out', false),
      HANDSHAKE_MS_MAX,
    ).unref();
    socket.on('data', (bytes) => this.#receive(bytes));
    socket.on('error', (error) => this.#fail(error.message, true));
    socket.on('end', () => this.#fail('closed by the peer', true));
    socket.on('close', () => this.#fail('closed', true));
  }

  /** 0 before its handshake was accepted. */
  get peer(): NodeId {
    return this.#peer;
  }

  /** When the last bytes arrived, by `performance.now()`. */
  get heardMs(): number {
    return this.#heardMs;
  }

  get isSilent(): boolean {
    return this.#isSilent;
  }

  /** Returns why the certificate does not belong to a member at `host`, or null. A plain connection has none to check. */
  objectionToCertificate(peer: NodeId, host: string): string | null {
    if (!this.usesTls) return null;
    const failure = this.#identity.tls?.checkPeerCertificate(this.#socket as TLSSocket, host) ?? null;
    if (failure === null) return null;
    this.#gate.onTlsFailure(failure.cause);
    if (failure.cause === 'wrongPurpose')
      return `the certificate of node ${peer} is only for clients; reissue it with the extended key usages serverAuth and clientAuth`;
    const names = failure.detail === undefined ? '' : ` (it lists ${failure.detail})`;
    return `the certificate of node ${peer} is not valid for its peer host ${host}${names}; reissue it with that host as a subject alternative name`;
  }

  destroy(): void {
    this.#closed = true;
    clearTimeout(this.#handshakeTimer);
    this.#socket.destroy();
  }

  #receive(bytes: Uint8Array): void {
    if (this.#closed) return;
    if (this.#isSilent && !this.usesTls && startsTlsHandshake(bytes)) {
      // The plain reply makes the other side's TLS library report the same cause.
      const reason = describeTlsFailure({ cause: 'tlsToPlainPort' }, 'server');
      this.#gate.onRefused(reason, this.remoteAddress);
      this.#refuse(0, reason);
      return;
    }
    this.#isSilent = false;
    this.#heardMs = performance.now();
    let messages: readonly Message[];
    try {
      messages = this.#decoder.push(bytes);
    } catch (error) {
      if (error instanceof PeerFrameError && error.code === 'version') {
        this.#gate.onOtherVersion(this, error.from, error.message);
        // The reply lets the other side report this node's version.
        this.#refuse(error.from, error.message);
        return;
      }
      // Another error is a bug in the decoder, which must not end the node either.
      const reason = error instanceof PeerFrameError ? error.message : `decoder failed: ${error}`;
      this.#gate.onMalformed(this, reason);
      this.#fail(reason, false);
      return;
    }
    if (this.#end === null && !this.#acceptHandshake()) return;
    if (messages.length === 0) {
      this.#end?.receivePart();
      return;
    }
    for (const message of messages) {
      if (message.from !== this.#peer || message.to !== this.#identity.nodeId) {
        const reason = `node ${this.#peer} sent a message from ${message.from} to ${message.to}`;
        this.#gate.onMalformed(this, reason);
        this.#fail(reason, false);
        return;
      }
    }
    this.#end?.receive(messages);
  }

  /** False when the handshake is incomplete, refused, or answered with a challenge. */
  #acceptHandshake(): boolean {
    const { handshake } = this.#decoder;
    if (handshake === null) return false;
    const { secret } = this.#identity;
    const tlsObjection = this.#objectionToTls(handshake.from);
    const asksForChallenge = this.#exchange === null && handshake.authentication.length === NONCE_BYTES;
    if (tlsObjection === null && secret !== null && asksForChallenge) {
      this.#challenge(handshake, secret);
      return false;
    }
    const end = this.#gate.admit(this, handshake, tlsObjection ?? this.#objectionToProof(handshake));
    if (typeof end === 'string') {
      this.#refuse(handshake.from, end);
      return false;
    }
    clearTimeout(this.#handshakeTimer);
    this.#peer = handshake.from;
    this.#end = end;
    this.#socket.write(handshakeTo(this.#identity, handshake.from));
    return true;
  }

  #objectionToTls(from: NodeId): string | null {
    if (this.#tlsFailure === null) return null;
    const { nodeId } = this.#identity;
    if (this.#tlsFailure.cause === 'plainToTlsPort')
      return `node ${nodeId} requires TLS, but node ${from} connected without it; give node ${from} a certificate and the tlsMode prefer or require`;
    return `node ${nodeId} does not accept the certificate of node ${from}: ${describeTlsFailure(this.#tlsFailure, 'server')}`;
  }

  /** Proves that this side knows the secret, and asks the other side for its proof. See peer-secret.ts. */
  #challenge({ from, authentication }: Handshake, secret: string): void {
    const { clusterId, nodeId } = this.#identity;
    const nonce = drawNonce();
    this.#exchange = {
      clusterId,
      dialer: { id: from, nonce: authentication },
      acceptor: { id: nodeId, nonce },
    };
    const proof = proofOf(secret, 'acceptor', this.#exchange);
    this.#socket.write(
      handshakeTo(this.#identity, from, { authentication: Uint8Array.of(...nonce, ...proof) }),
    );
    // The proof comes as a second handshake.
    this.#decoder = new PeerDecoder();
  }

  /** Why the other side's proof is not accepted; null when it is, or when no secret is configured. */
  #objectionToProof({ from, authentication }: Handshake): string | null {
    const { secret, nodeId } = this.#identity;
    if (secret === null) {
      return authentication.length === 0 ? null : `node ${nodeId} has no peer secret (setting peerSecret)`;
    }
    if (this.#exchange === null) return `node ${nodeId} requires the peer secret (setting peerSecret)`;
    const isSame = this.#exchange.dialer.id === from;
    return isSame && isProof(authentication, secret, 'dialer', this.#exchange)
      ? null
      : `node ${from} failed peer secret authentication`;
  }

  #refuse(to: NodeId, refusal: string): void {
    this.#closed = true;
    clearTimeout(this.#handshakeTimer);
    this.#socket.end(handshakeTo(this.#identity, to, { refusal }));
    this.#socket.destroySoon();
  }

  #fail(reason: string, broken: boolean): void {
    if (this.#closed) return;
    this.destroy();
    if (this.usesTls && this.#isSilent) {
      // A Node.js client verifies the server certificate after the TLS handshake, and closes without an alert.
      const failure = this.#tlsFailure ?? { cause: broken ? 'closed' : 'timeout' };
      if (this.#tlsFailure === null) this.#gate.onTlsFailure(failure.cause);
      this.#gate.onRefused(describeTlsFailure(failure, 'server'), this.remoteAddress);
    }
    this.#end?.incomingClosed(this, reason, broken);
  }
}
