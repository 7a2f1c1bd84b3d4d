// A map from keys to positions in a temporary file, for an input that has more repeated keys than fit in memory.
// Records are only appended. Each links to the previous one of its hash bucket, so a lookup finds the newest first.
import { randomUUID } from 'node:crypto';
import { closeSync, openSync, readSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { PositionStore } from '../../../engine/client/repeated-keys.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { removeAtEnd } from '../common/remove-at-end.ts';

const BUCKET_BITS = 21;
/** The fields of a record: the link, the position, and the length of the name, which follows them in UTF-16. */
const LINK_AT = 0;
const POSITION_AT = 8;
const LENGTH_AT = 16;
const NAME_AT = 20;

export class PositionFile implements PositionStore {
  /** For each bucket, the link to its newest record. A link is a file offset plus 1, or 0 for no record. */
  readonly #links = new Float64Array(2 ** BUCKET_BITS);
  #file: number | undefined;
  #fileBytes = 0;
  #record = Buffer.alloc(0);

  setAll(positions: ReadonlyMap<string, number>): void {
    let bytes = 0;
    for (const name of positions.keys()) bytes += recordBytes(name);
    const records = Buffer.allocUnsafe(bytes);
    let at = 0;
    for (const [name, position] of positions) {
      const bucket = bucketOf(name);
      records.writeDoubleLE(this.#links[bucket] ?? 0, at + LINK_AT);
      records.writeDoubleLE(position, at + POSITION_AT);
      records.writeUInt32LE(name.length, at + LENGTH_AT);
      records.write(name, at + NAME_AT, 'utf16le');
      this.#links[bucket] = this.#fileBytes + at + 1;
      at += recordBytes(name);
    }
    try {
      this.#file ??= createTemporaryFile();
      writeFileSync(this.#file, records);
    } catch (error) {
      throw new UsageError(
        `cannot list the repeated keys in a temporary file (${(error as Error).message}). Set TMPDIR to a directory with free space`,
      );
    }
    this.#fileBytes += bytes;
  }

  get(name: string): number | undefined {
    if (this.#file === undefined) return undefined;
    const bytes = recordBytes(name);
    if (this.#record.length < bytes) this.#record = Buffer.alloc(bytes);
    const record = this.#record;
    for (let link = this.#links[bucketOf(name)] ?? 0; link > 0; link = record.readDoubleLE(LINK_AT)) {
      readSync(this.#file, record, 0, bytes, link - 1);
      if (
        record.readUInt32LE(LENGTH_AT) === name.length &&
        record.toString('utf16le', NAME_AT, bytes) === name
      )
        return record.readDoubleLE(POSITION_AT);
    }
    return undefined;
  }
}

function createTemporaryFile(): number {
  const path = join(tmpdir(), `quorumlab-keys-${randomUUID()}`);
  const file = openSync(path, 'wx+', 0o600);
  process.once('exit', () => closeSync(file));
  removeAtEnd(path);
  return file;
}

function recordBytes(name: string): number {
  return NAME_AT + 2 * name.length;
}

/** Returns the high bits of the name's FNV-1a hash, after one more multiplication that mixes the low bits into them. */
function bucketOf(name: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < name.length; at++) hash = Math.imul(hash ^ name.charCodeAt(at), 0x01000193);
  return Math.imul(hash, 0x2545f491) >>> (32 - BUCKET_BITS);
}
