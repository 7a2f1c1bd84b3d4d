// The first bytes on a connection between nodes, both ways: who the sender is, of which cluster, and whom it wants to
// reach; or why it refuses the connection.
//
//   0       8 bytes magic, which no other protocol begins with
//   8  u16  protocol version
//  10  u16  length of the whole handshake in bytes
//  12  u32  CRC-32 of the bytes 16 to the end
//  16  u32  from, at this offset in every version
//  20  u32  to; 0 when the sender does not know whom it will find
//  24  u8   bytes of the cluster id
//  25  u8   bytes of the authentication; 0 for none
//  26  u16  bytes of the refusal; 0: the connection is accepted
//  28  u48  origin; 0 when the sender knows none, 1 when it founds a cluster that has none yet
//  34       cluster id (UTF-8), authentication, refusal (UTF-8)
//
// The side that connects sends first. The other answers with its own handshake, or with a refusal, and closes then. Each
// side checks version, cluster id, origin, `from` and `to`.

import type { NodeId } from '../../raft/types.ts';
import { crc32 } from '../bytes/crc32.ts';
import { readU16, readU32, readU48, writeU16, writeU32, writeU48 } from '../bytes/little-endian.ts';

/** Raised whenever nodes of the version before could not read what this one sends. */
export const PEER_VERSION = 10;
export const HANDSHAKE_HEAD_BYTES = 34;
export const HANDSHAKE_BYTES_MAX = 1024;
export const CLUSTER_ID_BYTES_MAX = 64;
export const REFUSAL_BYTES_MAX = 512;
/** The refusal for a former member. This exact text is part of the protocol, because nodes compare it. [M7] */
export const REFUSAL_REMOVED = 'the connecting node was removed from the cluster';
const AUTHENTICATION_BYTES_MAX = 255;
/** No text protocol or TLS record begins like this, and anything that translates line endings changes it. */
const MAGIC = new Uint8Array([0x89, 0x51, 0x4c, 0x50, 0x0d, 0x0a, 0x1a, 0x0a]);

export interface Handshake {
  version: number;
  clusterId: string;
  /** Tells clusters of the same name apart: see replica/runtime/cluster-origin.ts. */
  origin: number;
  from: NodeId;
  /** 0: any node. */
  to: NodeId;
  /** Proves that the sender knows the cluster's secret: see node/peers/peer-secret.ts. Empty without a secret. */
  authentication: Uint8Array;
  /** Why the sender refuses the connection, in words; null: it does not. */
  refusal: string | null;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** At most `bytesMax` bytes of UTF-8, cut between characters. */
function boundedText(text: string, bytesMax: number): Uint8Array {
  let end = Math.min(text.length, bytesMax);
  let bytes = encoder.encode(text.slice(0, end));
  while (bytes.length > bytesMax) {
    end -= Math.ceil((bytes.length - bytesMax) / 3);
    bytes = encoder.encode(text.slice(0, end));
  }
  return bytes;
}

/** Throws RangeError when a field is out of its bounds; only a refusal is cut to fit. */
export function encodeHandshake(handshake: Omit<Handshake, 'version'>): Uint8Array {
  const clusterId = encoder.encode(handshake.clusterId);
  const { authentication } = handshake;
  if (clusterId.length > CLUSTER_ID_BYTES_MAX)
    throw new RangeError(`a cluster id of ${clusterId.length} bytes`);
  if (authentication.length > AUTHENTICATION_BYTES_MAX) {
    throw new RangeError(`an authentication of ${authentication.length} bytes`);
  }
  // An empty text would mean that the connection is accepted.
  const refusal =
    handshake.refusal === null
      ? new Uint8Array(0)
      : boundedText(handshake.refusal || 'no reason given', REFUSAL_BYTES_MAX);
  const bytes = new Uint8Array(
    HANDSHAKE_HEAD_BYTES + clusterId.length + authentication.length + refusal.length,
  );
  bytes.set(MAGIC);
  writeU16(bytes, 8, PEER_VERSION);
  writeU16(bytes, 10, bytes.length);
  writeU32(bytes, 16, handshake.from);
  writeU32(bytes, 20, handshake.to);
  bytes[24] = clusterId.length;
  bytes[25] = authentication.length;
  writeU16(bytes, 26, refusal.length);
  writeU48(bytes, 28, handshake.origin);
  let at = HANDSHAKE_HEAD_BYTES;
  for (const field of [clusterId, authentication, refusal]) {
    bytes.set(field, at);
    at += field.length;
  }
  writeU32(bytes, 12, crc32(bytes, 16));
  return bytes;
}

export type HandshakeReading =
  | { status: 'whole'; handshake: Handshake; bytes: number }
  | { status: 'incomplete' }
  /** `version`: the other side uses another version of this protocol, so only the ID that it claims can be read. */
  | { status: 'refused'; code: 'magic' | 'version' | 'corrupt'; message: string; from?: NodeId };

function corrupt(message: string): HandshakeReading {
  return { status: 'refused', code: 'corrupt', message };
}

/** Reads a handshake from the start of `bytes`. A wrong one is refused as early as possible. Copies what it returns. */
export function readHandshake(bytes: Uint8Array): HandshakeReading {
  for (let at = 0; at < Math.min(bytes.length, MAGIC.length); at++) {
    if (bytes[at] !== MAGIC[at]) {
      return {
        status: 'refused',
        code: 'magic',
        message: 'not a Quorumlab peer: unrecognized magic bytes',
      };
    }
  }
  if (bytes.length < 12) return { status: 'incomplete' };
  const version = readU16(bytes, 8);
  if (version !== PEER_VERSION) {
    if (bytes.length < 20) return { status: 'incomplete' };
    const from = readU32(bytes, 16);
    const release = version < PEER_VERSION ? 'an older' : 'a newer';
    const message = `node ${from} runs ${release} release, with peer protocol version ${version} instead of ${PEER_VERSION}. Stop all nodes, and start them with the same release`;
    return { status: 'refused', code: 'version', message, from };
  }
  const length = readU16(bytes, 10);
  if (length < HANDSHAKE_HEAD_BYTES || length > HANDSHAKE_BYTES_MAX) {
    return corrupt(`invalid handshake length of ${length} bytes`);
  }
  if (bytes.length < length) return { status: 'incomplete' };
  if (crc32(bytes, 16, length) !== readU32(bytes, 12)) return corrupt('CRC mismatch in the handshake');
  return readFields(bytes, length);
}

function readFields(bytes: Uint8Array, length: number): HandshakeReading {
  const authenticationAt = HANDSHAKE_HEAD_BYTES + (bytes[24] as number);
  const refusalAt = authenticationAt + (bytes[25] as number);
  if (refusalAt + readU16(bytes, 26) !== length)
    return corrupt('the handshake field lengths do not match its total length');
  let clusterId: string;
  let refusal: string;
  try {
    clusterId = decoder.decode(bytes.subarray(HANDSHAKE_HEAD_BYTES, authenticationAt));
    refusal = decoder.decode(bytes.subarray(refusalAt, length));
  } catch {
    return corrupt('the handshake contains invalid UTF-8');
  }
  const handshake: Handshake = {
    version: PEER_VERSION,
    clusterId,
    origin: readU48(bytes, 28),
    from: readU32(bytes, 16),
    to: readU32(bytes, 20),
    // Not `slice`: on a Buffer of Node.js that is a view.
    authentication: new Uint8Array(bytes.subarray(authenticationAt, refusalAt)),
    refusal: refusal === '' ? null : refusal,
  };
  if (handshake.from === 0) return corrupt('the handshake has no sender ID');
  return { status: 'whole', handshake, bytes: length };
}
