// Deduplicates writes that carry a client ID and a sequence number instead of a session (thesis §6.3). The table holds the
// last write of each client. Its limits and its eviction order define the meaning of stored entries and must never change. [X5]
import type { ByteString } from '../protocol/bytes/byte-string.ts';
import type { ClientSequence, CommandResult, OperationResult } from '../protocol/operations/command.ts';
import type { EntryPosition } from './sessions.ts';

/** The last write of a client. Immutable, because snapshot views share it with the table. */
export interface ClientWrite extends ClientSequence {
  result: CommandResult;
  /** Replicated time of the client's last request; 0 if no entry had a time yet. */
  usedAt: number;
}

const CLIENTS_MAX = 10_000;
const BYTES_MAX = 64 * 1024 * 1024;
const IDLE_MS_MAX = 60 * 60 * 1000;

export class ClientTable {
  /** In order of last use, least recently used first. */
  readonly #writes = new Map<ByteString, ClientWrite>();
  #bytes = 0;
  /** No client was last used before this time. Saves a look at the table for most entries. */
  #oldestUsedAt = 0;

  isNew({ client, sequence }: ClientSequence): boolean {
    return sequence > (this.#writes.get(client)?.sequence ?? -1);
  }

  /** Returns the approximate size of the reply that a retry of this write gets; 0 for a new write. */
  rememberedBytes({ client, sequence }: ClientSequence): number {
    const last = this.#writes.get(client);
    return last?.sequence === sequence ? writeBytes(last) : 0;
  }

  /** Returns the reply to a duplicate or stale write. Returns null for a new write: apply it, then call `remember`. */
  answer(at: EntryPosition, { client, sequence }: ClientSequence, time: number): CommandResult | null {
    const last = this.#writes.get(client);
    if (last === undefined || sequence > last.sequence) return null;
    if (sequence < last.sequence) {
      const message = `seq ${sequence} is lower than this client's last seq, ${last.sequence}, so the write was not applied now. An earlier attempt may have been applied`;
      return { type: 'failed', ...at, code: 'INVALID_ARGUMENT', message, outcome: 'unknown' };
    }
    this.remember({ ...last, usedAt: time });
    return last.result;
  }

  /** Stores a client's newest write, and evicts the least recently used clients while the table is over its limits. */
  remember(write: ClientWrite): void {
    const previous = this.#writes.get(write.client);
    if (previous !== undefined) this.#evict(previous);
    this.#writes.set(write.client, write);
    this.#bytes += writeBytes(write);
    while (this.#writes.size > 1 && (this.#writes.size > CLIENTS_MAX || this.#bytes > BYTES_MAX)) {
      this.#evict(this.#writes.values().next().value as ClientWrite);
    }
  }

  /** Evicts the clients that have been idle for an hour when the replicated time advances from `before` to `time`. */
  advanceTime(before: number, time: number): void {
    // Clients that wrote before any entry had a time count as used now.
    if (before === 0) this.restore(this.toArray().map((write) => ({ ...write, usedAt: time })));
    if (this.#oldestUsedAt > time - IDLE_MS_MAX) return;
    this.#oldestUsedAt = time;
    for (const write of this.#writes.values()) {
      if (write.usedAt > time - IDLE_MS_MAX) {
        this.#oldestUsedAt = write.usedAt;
        return;
      }
      this.#evict(write);
    }
  }

  toArray(): ClientWrite[] {
    return [...this.#writes.values()];
  }

  /** Replaces the table with `writes`, given in the order of `toArray`. */
  restore(writes: readonly ClientWrite[]): void {
    this.#writes.clear();
    this.#bytes = 0;
    this.#oldestUsedAt = 0;
    for (const write of writes) this.remember(write);
  }

  #evict(write: ClientWrite): void {
    this.#writes.delete(write.client);
    this.#bytes -= writeBytes(write);
  }
}

/** Returns the size that a write counts toward BYTES_MAX. */
function writeBytes({ result }: ClientWrite): number {
  if (result.type !== 'txn') return 256 + payloadBytes(result);
  return result.results.reduce((sum, each) => sum + 64 + payloadBytes(each), 256);
}

/** Not shared with result-bytes.ts, whose estimate may change. */
function payloadBytes(result: OperationResult): number {
  switch (result.type) {
    case 'cas':
      return result.current?.value.length ?? 0;
    case 'setWith':
      return result.previous?.value.length ?? 0;
    case 'value':
      return result.value?.value.length ?? 0;
    case 'values':
      return result.values.reduce((sum, value) => sum + 8 + (value?.value.length ?? 0), 0);
    case 'keys':
      return result.keys.reduce((sum, key) => sum + 8 + key.length, 0);
    default:
      return 0;
  }
}
