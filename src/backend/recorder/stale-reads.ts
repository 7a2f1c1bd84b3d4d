// Finds stale reads in the client history of a sandbox. It compares values, because log indexes prove nothing once a
// safety rule is off.

import type { Receipt } from '../../../engine/client/call.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import type { TransactionOperation } from '../../../engine/protocol/json-lines/client-operation.ts';
import type { TransactionResult } from '../../../engine/protocol/json-lines/client-result.ts';
import { isRead } from '../../../engine/protocol/operations/command.ts';
import { shownKey, shownValue } from '../../shared/console/quoting.ts';
import type { KeyClient } from '../console/console-keys.ts';

interface Write {
  /** Null if the write may change any key. */
  key: string | null;
  /** The value that the write leaves, as the console shows it; null if that is not known in advance. */
  value: string | null;
  /** Positions in the history. The end is infinite until the write is acknowledged. */
  start: number;
  end: number;
}

const NIL = '(nil)';

export class StaleReads {
  readonly #onFound: (message: string) => void;
  #writes: Write[] = [];
  #position = 0;

  constructor(onFound: (message: string) => void) {
    this.#onFound = onFound;
  }

  /**
   * Returns a client whose operations are added to the history. A retry may have taken effect before it was sent, so it can
   * explain a read but never makes one stale.
   */
  observe(client: KeyClient, isRetry = false): KeyClient {
    return {
      ping: () => client.ping(),
      scanPage: (options) => client.scanPage(options),
      txn: (request) => {
        if ('success' in request && !request.compare?.length)
          return this.#record(
            request.success ?? [],
            isRetry,
            () => client.txn(request),
            ({ results }) => results,
          );
        const write = this.#begin({ key: null, value: null });
        return client.txn(request).catch((error: unknown) => this.#fail([write], error));
      },
      run: (operation, options) => {
        if (options?.consistency === 'stale') return client.run(operation, options);
        return this.#record(
          [operation],
          isRetry,
          () => client.run(operation),
          (result) => [result],
        );
      },
    };
  }

  /** Records one request, all of whose operations run. */
  async #record<Reply extends { receipt: Receipt }>(
    operations: readonly TransactionOperation[],
    isRetry: boolean,
    send: () => Promise<Reply>,
    resultsOf: (reply: Reply) => readonly TransactionResult[],
  ): Promise<Reply> {
    const writes = operations.map((each) => (isRead(each.command) ? null : this.#begin(effectOf(each))));
    const start = ++this.#position;
    const reply = await send().catch((error: unknown) => this.#fail(writes, error));
    for (const [at, result] of resultsOf(reply).entries()) {
      const [operation, write] = [operations[at], writes[at]];
      if (result.error !== null) continue;
      if (!isRetry && write && write.value !== null) write.end = ++this.#position;
      if (operation?.command !== 'get') continue;
      const value = result.revision === null ? NIL : shownValue(result.value);
      this.#checkRead({ key: shownKey(operation.key), value, start }, `n${reply.receipt.nodeId}`);
    }
    return reply;
  }

  forget(): void {
    this.#writes = [];
  }

  #begin(effect: Pick<Write, 'key' | 'value'>): Write {
    const write = { ...effect, start: ++this.#position, end: Number.POSITIVE_INFINITY };
    this.#writes.push(write);
    return write;
  }

  /** Rethrows the error. A write that was definitely not applied cannot explain a read, so it leaves the history. */
  #fail(writes: readonly (Write | null)[], error: unknown): never {
    if (error instanceof ClientError && error.outcome === 'definite')
      this.#writes = this.#writes.filter((other) => !writes.includes(other));
    throw error;
  }

  /** A read is stale if every write that can explain its value had ended before an acknowledged write began. */
  #checkRead({ key, value, start }: { key: string; value: string; start: number }, node: string): void {
    const writes = this.#writes.filter((write) => write.key === null || write.key === key);
    const sources = writes.filter((write) => write.value === null || write.value === value);
    // A client outside the console has written this value.
    if (sources.length === 0 && value !== NIL) return;
    const missed = writes.findLast(
      (write) => write.end < start && sources.every(({ end }) => end < write.start),
    );
    if (missed === undefined) return;
    const command = missed.value === NIL ? `delete ${key}` : `set ${key} ${missed.value}`;
    this.#onFound(
      `stale read: ${node} returned ${value} for get ${key}, but ${command} was acknowledged before the read began`,
    );
  }
}

function effectOf(operation: TransactionOperation): Pick<Write, 'key' | 'value'> {
  if (!('key' in operation)) return { key: null, value: null };
  const key = shownKey(operation.key);
  if (operation.command === 'delete') return { key, value: NIL };
  if (operation.command !== 'set') return { key, value: null };
  const { value, onlyIf, ttlMs, keepTtl } = operation;
  const isPlain = typeof value === 'string' && onlyIf === undefined && ttlMs === undefined && !keepTtl;
  return { key, value: isPlain ? shownValue(value) : null };
}
