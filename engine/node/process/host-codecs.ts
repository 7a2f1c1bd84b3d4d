// Gives the pure layers, which cannot import Node.js modules, its faster functions for bytes, and a seed for hashes.
import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { installHashSeed } from '../../kv/records/key-index.ts';
import {
  type ByteStringCodec,
  installByteStringCodec,
  PURE_BYTE_STRING_CODEC,
} from '../../protocol/bytes/byte-string.ts';
import { installCrc32 } from '../../protocol/bytes/crc32.ts';
import type { NodeConfig } from '../../protocol/control/node-config.ts';

/** Methods of Buffer that its types leave out. They work on any Uint8Array, so no Buffer has to be made of it. */
interface Latin1Methods {
  latin1Slice(this: Uint8Array, start: number, end: number): string;
  latin1Write(this: Uint8Array, value: string, offset: number): number;
}

const { latin1Slice, latin1Write } = Buffer.prototype as unknown as Latin1Methods;

const NODE_CODEC: ByteStringCodec = {
  ...PURE_BYTE_STRING_CODEC,
  // In UTF-8 only ASCII characters take a single byte.
  isAscii: (text) => Buffer.byteLength(text, 'utf8') === text.length,
  textBytes: (text) => Buffer.byteLength(text, 'utf8'),
  fromText: (text) => Buffer.from(text, 'utf8').toString('latin1'),
  write: (target, offset, value) => void latin1Write.call(target, value, offset),
  read: (source, start, end) => latin1Slice.call(source, start, end),
};

/** Returns the hash seed, which is the same on all nodes. Clients can compute it unless a peer secret is set. */
function seedOf({ clusterId, peerSecret, password }: NodeConfig): number {
  const secrets = JSON.stringify([clusterId, peerSecret, password]);
  return createHash('sha256').update(secrets).digest().readUInt32LE();
}

/** To be called before anything is stored. `config` is null in a process that will not run a node. */
export function installHostCodecs(config: NodeConfig | null): void {
  if (config !== null) installHashSeed(seedOf(config));
  // Messages to peers are joined in this pool. With its usual 8 KiB, every second or third one needs new memory.
  Buffer.poolSize = 64 * 1024;
  installByteStringCodec(NODE_CODEC);
  installCrc32((bytes, seed) => crc32(bytes, seed));
}
