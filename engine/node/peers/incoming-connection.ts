// A connection that another node made to this one, and sends on: handshake, then messages. Anybody can connect, so there
// is little time for the handshake, and nothing is delivered before it is accepted.
import type { Socket } from 'node:net';
import { PeerDecoder, PeerFrameError } from '../../protocol/peer/decoder.ts';
import type { Handshake } from '../../protocol/peer/handshake.ts';
import type { Message, NodeId } from '../../raft/types.ts';
import { handshakeTo, type PeerIdentity } from './peer-identity.ts';
import { drawNonce, isProof, NONCE_BYTES, type PeerExchange, proofOf } from './peer-secret.ts';

/** Decides about connections from other nodes. */
export interface IncomingGate {
  /**
   * Returns who takes what the other side sends, or why the connection is refused, which the other side is told. `objection`: the
   * proof that the other side knows the secret is missing or wrong.
   */
  admit(connection: IncomingConnection, handshake: Handshake, objection: string | null): IncomingEnd | string;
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

const HANDSHAKE_MS_MAX = 2000;

export class IncomingConnection {
  readonly remoteAddress: string;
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
  #closed = false;

  constructor(identity: PeerIdentity, socket: Socket, gate: IncomingGate) {
    this.#identity = identity;
    this.#socket = socket;
    this.#gate = gate;
    this.remoteAddress = `${socket.remoteAddress ?? ''}:${socket.remotePort ?? 0}`;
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

  destroy(): void {
    this.#closed = true;
    clearTimeout(this.#handshakeTimer);
    this.#socket.destroy();
  }

  #receive(bytes: Uint8Array): void {
    if (this.#closed) return;
    this.#heardMs = performance.now();
    let messages: readonly Message[];
    try {
      messages = this.#decoder.push(bytes);
    } catch (error) {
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
    if (secret !== null && this.#exchange === null && handshake.authentication.length === NONCE_BYTES) {
      this.#challenge(handshake, secret);
      return false;
    }
    const end = this.#gate.admit(this, handshake, this.#objectionToProof(handshake));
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
    this.#end?.incomingClosed(this, reason, broken);
  }
}
