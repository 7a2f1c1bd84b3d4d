// Computes the checksum of the commands up to any index of the log, whether or not they are applied. [L12]
import type { Keyspace } from '../../kv/keyspace.ts';
import { crc32 } from '../../protocol/bytes/crc32.ts';
import { DecodeError } from '../../protocol/bytes/decode-error.ts';
import { decodeProposal, hasPlainOrSessionVersion } from '../../protocol/operations/command-codec.ts';
import type { LogView } from '../../raft/log.ts';
import { type Entry, EntryKind } from '../../raft/types.ts';

const MARK = Uint8Array.of(0);

export class LogChecksums {
  readonly #keyspace: Keyspace;
  /** The last result for an unapplied entry, so that repeated probes do not read a long backlog again. */
  #last: { entry: Entry; checksum: number } | null = null;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  /** Returns the checksum that the keyspace has, or will have, after the entry at `index`. Null if it is unknown. */
  at(log: LogView, index: number): number | null {
    const { checksums, lastApplied } = this.#keyspace;
    let known = Math.max(lastApplied, log.firstIndex - 1);
    if (index <= known) return checksums.at(index);
    let checksum = checksums.latest;
    const { entry: cached, checksum: cachedChecksum = null } = this.#last ?? {};
    if (cached && cached.index > known && cached.index <= index && log.entryAt(cached.index) === cached) {
      known = cached.index;
      checksum = cachedChecksum;
    }
    while (known < index && checksum !== null) {
      const { kind, data } = log.entryAt(++known) as Entry;
      if (kind === EntryKind.command) checksum = checksumAfter(checksum, data);
    }
    this.#last = checksum === null ? null : { entry: log.entryAt(index) as Entry, checksum };
    return checksum;
  }
}

/**
 * Returns the checksum that `Keyspace.apply` computes for the command. Returns null for a legacy write with a client ID,
 * whose checksum depends on whether it is a duplicate.
 */
function checksumAfter(before: number, data: Uint8Array): number | null {
  const checksum = crc32(data, 0, data.length, before);
  if (hasPlainOrSessionVersion(data)) return checksum;
  try {
    const { client, isLegacy = false } = decodeProposal(data);
    if (client !== undefined && isLegacy) return null;
    return client !== undefined || isLegacy ? crc32(MARK, 0, MARK.length, checksum) : checksum;
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    return checksum;
  }
}
