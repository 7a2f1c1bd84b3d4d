// A connection that this node makes to a peer, and sends on: handshake, then messages. Only the peer's handshake comes
// back. Its owner limits the queue, and connects again when it breaks.

import { connect, type Socket } from 'node:net';
import { lookup } from '../../client/dns-lookup.ts';
import { classifyTlsError, describeTlsFailure } from '../../client/tls/tls-failure.ts';
import type { PeerAddress } from '../../platform/peers.ts';
import { PeerDecoder, PeerFrameError } from '../../protocol/peer/decoder.ts';
import { encodeMessage } from '../../protocol/peer/frames.ts';
import { type Handshake, REFUSAL_REMOVED } from '../../protocol/peer/handshake.ts';
import type { Message } from '../../raft/types.ts';
import { gatherChunks } from './gather-chunks.ts';
import { handshakeTo, isClusterUid, objection, type PeerIdentity } from './peer-identity.ts';
import { drawNonce, isProof, proofOf, readAnswer } from './peer-secret.ts';

export interface OutgoingListener {
  /** The handshake is done: messages can be sent. */
  onOpen(): void;
  /** Replaces `onClosed` when the expected, authenticated peer rejects this node as a former member. */
  onRemoved(hasSameUid: boolean): void;
  /** Precedes `onClosed` if the peer was reached and the handshake failed for a known reason. */
  onHandshakeFailed(reason: string): void;
  /** The last call, which does not come after `destroy`. `broken`: the other side or the network closed it. */
  onClosed(reason: string, broken: boolean): void;
}

/** For connecting and the handshake. */
const OPEN_MS_MAX = 2000;
/** When the peer takes no byte for so long, the connection is closed: its machine may be gone. */
const STALL_MS_MAX = 10_000;
/**
 * The socket is handed so much at a time. It joins all that waits in it into one write and tells only of its end, so a
 * slow peer that takes a large message would seem to take nothing.
 */
const PIECE_BYTES = 256 * 1024;

export class OutgoingConnection {
  readonly usesTls: boolean;
  readonly #identity: PeerIdentity;
  readonly #address: PeerAddress;
  readonly #listener: OutgoingListener;
  readonly #socket: Socket;
  #decoder = new PeerDecoder();
  /** Empty without a secret. */
  readonly #nonce: Uint8Array;
  readonly #openTimer: NodeJS.Timeout;
  /** The peer has this side's proof that it knows the secret, or needs none. */
  #isProven: boolean;
  #isInTlsHandshake = false;
  #hasAnswered = false;
  #hasTimedOut = false;
  #open = false;
  #closed = false;
  #chunks: Uint8Array[] = [];
  #chunkBytes = 0;
  /** Flushed, and not handed to the socket yet. None is larger than a piece. */
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  /** Handed to the socket so far. */
  #writtenBytes = 0;
  /** This and the next two: as of the last `checkProgress`. */
  #takenBytes = 0;
  #mustWait = false;
  #movedMs = 0;

  constructor(identity: PeerIdentity, address: PeerAddress, listener: OutgoingListener) {
    this.#identity = identity;
    this.#isProven = identity.secret === null;
    this.#nonce = identity.secret === null ? new Uint8Array(0) : drawNonce();
    this.#address = address;
    this.#listener = listener;
    const { host, port } = address;
    const tls = identity.tls?.dialsTls ? identity.tls : null;
    this.usesTls = tls !== null;
    this.#socket = tls?.dial(address) ?? connect({ host, port, lookup, noDelay: true });
    this.#openTimer = setTimeout(() => {
      this.#hasTimedOut = true;
      if (this.#isInTlsHandshake) this.#failHandshake(describeTlsFailure({ cause: 'timeout' }));
      else this.#fail('handshake timed out', false);
    }, OPEN_MS_MAX).unref();
    this.#socket.on('connect', () => {
      this.#socket.setKeepAlive(true, 1000);
      this.#isInTlsHandshake = this.usesTls;
    });
    this.#socket.on(this.usesTls ? 'secureConnect' : 'connect', () => {
      this.#isInTlsHandshake = false;
      const authentication = this.#nonce;
      this.#socket.write(handshakeTo(identity, address.id, { authentication }));
    });
    this.#socket.on('data', (bytes) => this.#receive(bytes));
    this.#socket.on('error', (error) => this.#onError(error));
    this.#socket.on('end', () => {
      if (this.#isInTlsHandshake) this.#failHandshake(describeTlsFailure({ cause: 'closed' }));
      else this.#fail('closed by the peer', true);
    });
    this.#socket.on('close', () => this.#fail('closed', true));
  }

  get open(): boolean {
    return this.#open && !this.#closed;
  }

  /** Whether a closed connection was refused or closed before the peer's first byte, as on the port of a dead process. */
  get wasTurnedAway(): boolean {
    return !this.#hasAnswered && !this.#hasTimedOut;
  }

  /** Bytes that were not handed to the operating system yet. */
  get queuedBytes(): number {
    return this.#chunkBytes + this.#waitingBytes + this.#socket.writableLength;
  }

  /** Queues the message until `flush` and returns its size in bytes. Only while open. */
  enqueue(message: Message): number {
    const bytes = encodeMessage(message, this.#chunks);
    this.#chunkBytes += bytes;
    return bytes;
  }

  /** Sends everything queued: in one write, unless it is large or the peer is slow. */
  flush(): void {
    if (this.#chunks.length === 0 || this.#closed) return;
    for (const chunk of gatherChunks(this.#chunks)) {
      let rest = chunk;
      for (; rest.length > PIECE_BYTES; rest = rest.subarray(PIECE_BYTES)) {
        this.#waiting.push(rest.subarray(0, PIECE_BYTES));
      }
      this.#waiting.push(rest);
    }
    this.#waitingBytes += this.#chunkBytes;
    this.#chunks = [];
    this.#chunkBytes = 0;
    this.#write();
  }

  /** Also called when the socket has written what it was handed. */
  readonly #write = (): void => {
    while (this.#waiting.length > 0 && this.#socket.writableLength === 0) {
      let count = 0;
      let bytes = 0;
      // As a rule there is one, which need not be collected.
      if (this.#waiting.length > 1) this.#socket.cork();
      for (const chunk of this.#waiting) {
        if (bytes + chunk.length > PIECE_BYTES) break;
        this.#socket.write(chunk, this.#write);
        count++;
        bytes += chunk.length;
      }
      this.#waiting.splice(0, count);
      this.#waitingBytes -= bytes;
      this.#writtenBytes += bytes;
      this.#socket.uncork();
    }
  };

  /**
   * True when the peer has taken bytes since the last call, at which some had to wait for it. Closes the connection when
   * it takes none for STALL_MS_MAX. Called several times a second.
   */
  checkProgress(nowMs: number): boolean {
    const { writableLength } = this.#socket;
    const takenBytes = this.#writtenBytes - writableLength;
    const hadToWait = this.#mustWait;
    const isMoving = takenBytes !== this.#takenBytes;
    this.#mustWait = writableLength > 0;
    this.#takenBytes = takenBytes;
    if (isMoving || !hadToWait) this.#movedMs = nowMs;
    else if (nowMs - this.#movedMs > STALL_MS_MAX) {
      this.#fail(`the peer accepted no data for ${STALL_MS_MAX / 1000} s`, false);
    }
    return isMoving && hadToWait;
  }

  destroy(): void {
    this.#closed = true;
    clearTimeout(this.#openTimer);
    this.#chunks = [];
    this.#chunkBytes = 0;
    this.#waiting = [];
    this.#waitingBytes = 0;
    this.#socket.destroy();
  }

  #receive(bytes: Uint8Array): void {
    if (this.#closed) return;
    this.#hasAnswered = true;
    try {
      const messages = this.#decoder.push(bytes);
      if (messages.length > 0 || this.#open) {
        this.#fail('the peer sent messages on a send-only connection', false);
        return;
      }
    } catch (error) {
      if (error instanceof PeerFrameError && error.code === 'version') this.#failHandshake(error.message);
      else this.#fail(error instanceof Error ? error.message : String(error), false);
      return;
    }
    const { handshake } = this.#decoder;
    if (handshake === null) return;
    if (this.#isRemovalNotice(handshake)) {
      this.destroy();
      this.#listener.onRemoved(
        isClusterUid(handshake.origin) && handshake.origin === this.#identity.origin.told,
      );
      return;
    }
    const expected = this.#address.id;
    const reason =
      objection(this.#identity, handshake) ??
      (handshake.from === expected
        ? null
        : `expected node ${expected} at this address, but found node ${handshake.from}`) ??
      (this.#isProven ? null : this.#prove(handshake));
    if (reason !== null) {
      this.#failHandshake(reason);
      return;
    }
    if (!this.#isProven) {
      this.#isProven = true;
      // Whether it accepts the connection comes as a second handshake.
      this.#decoder = new PeerDecoder();
      return;
    }
    clearTimeout(this.#openTimer);
    this.#open = true;
    this.#listener.onOpen();
  }

  #isRemovalNotice(handshake: Handshake): boolean {
    if (handshake.refusal !== REFUSAL_REMOVED || !this.#isProven) return false;
    return (
      handshake.from === this.#address.id &&
      objection(this.#identity, { ...handshake, refusal: null }) === null
    );
  }

  /** Checks the other side's proof and sends this side's. Returns what is wrong with the former, or null. */
  #prove({ from, authentication }: Handshake): string | null {
    const { secret, alternateSecret, nodeId, clusterId } = this.#identity;
    if (secret === null) return null;
    const answer = readAnswer(authentication);
    if (answer === null) return `node ${from} has no peer secret (setting peerSecret)`;
    const exchange = {
      clusterId,
      dialer: { id: nodeId, nonce: this.#nonce },
      acceptor: { id: from, nonce: answer.nonce },
    };
    const shared = [secret, alternateSecret ?? secret].find((candidate) =>
      isProof(answer.proof, candidate, 'acceptor', exchange),
    );
    if (shared === undefined) return `node ${from} has a different peer secret (setting peerSecret)`;
    const proof = proofOf(shared, 'dialer', exchange);
    this.#socket.write(handshakeTo(this.#identity, from, { authentication: proof }));
    return null;
  }

  #onError(error: Error): void {
    const failure = classifyTlsError(error) ?? (this.#isInTlsHandshake ? { cause: 'closed' as const } : null);
    if (failure === null) this.#fail(error.message, true);
    else if (this.#open) this.#fail(describeTlsFailure(failure), true);
    else this.#failHandshake(describeTlsFailure(failure));
  }

  #failHandshake(reason: string): void {
    if (this.#closed) return;
    this.#listener.onHandshakeFailed(reason);
    this.#fail(reason, false);
  }

  #fail(reason: string, broken: boolean): void {
    if (this.#closed) return;
    this.destroy();
    this.#listener.onClosed(reason, broken);
  }
}
