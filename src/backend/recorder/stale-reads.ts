// Finds stale reads in the client history of a sandbox. It compares values, because log indexes prove nothing once a
// safety rule is off.

import type { Receipt } from '../../../engine/client/call.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import type { ViolatingOperation } from '../../../engine/protocol/control/stepping.ts';
import type { TransactionOperation } from '../../../engine/protocol/json-lines/client-operation.ts';
import type { TransactionResult } from '../../../engine/protocol/json-lines/client-result.ts';
import { isRead } from '../../../engine/protocol/operations/command.ts';
import { shownKey, shownValue } from '../../shared/console/quoting.ts';
import type { KeyClient } from '../console/console-keys.ts';

interface Write {
  client: string;
  /** Null if the write may change any key. */
  key: string | null;
  /** The value that the write leaves, as the console shows it; null if that is not known in advance. */
  value: string | null;
  /** Positions in the history. The end is infinite until the write is acknowledged. */
  start: number;
  end: number;
}

interface Caller {
  name: string;
  isRetry: boolean;
}

const NIL = '(nil)';

export class StaleReads {
  readonly #onFound: (message: string, operations: ViolatingOperation[]) => void;
  #writes: Write[] = [];
  #position = 0;

  constructor(onFound: (message: string, operations: ViolatingOperation[]) => void) {
    this.#onFound = onFound;
  }

  /**
   * Returns a client whose operations are added to the history. A retry may have taken effect before it was sent, so it can
   * explain a read but never makes one stale.
   */
  observe(client: KeyClient, isRetry = false, name = 'client'): KeyClient {
    const caller = { name, isRetry };
    return {
      ping: () => client.ping(),
      scanPage: (options) => client.scanPage(options),
      txn: (request) => {
        if ('success' in request && !request.compare?.length)
          return this.#record(
            request.success ?? [],
            caller,
            () => client.txn(request),
            ({ results }) => results,
          );
        const write = this.#begin(name, { key: null, value: null });
        return client.txn(request).catch((error: unknown) => this.#fail([write], error));
      },
      run: (operation, options) => {
        if (options?.consistency === 'stale') return client.run(operation, options);
        return this.#record(
          [operation],
          caller,
          () => client.run(operation),
          (result) => [result],
        );
      },
    };
  }

  /** Records one request, all of whose operations run. */
  async #record<Reply extends { receipt: Receipt }>(
    operations: readonly TransactionOperation[],
    { name, isRetry }: Caller,
    send: () => Promise<Reply>,
    resultsOf: (reply: Reply) => readonly TransactionResult[],
  ): Promise<Reply> {
    const writes = operations.map((each) =>
      isRead(each.command) ? null : this.#begin(name, effectOf(each)),
    );
    const start = ++this.#position;
    const reply = await send().catch((error: unknown) => this.#fail(writes, error));
    for (const [at, result] of resultsOf(reply).entries()) {
      const [operation, write] = [operations[at], writes[at]];
      if (result.error !== null) continue;
      if (!isRetry && write && write.value !== null) write.end = ++this.#position;
      if (operation?.command !== 'get') continue;
      const value = result.revision === null ? NIL : shownValue(result.value);
      this.#checkRead(
        { client: name, key: shownKey(operation.key), value, start },
        `n${reply.receipt.nodeId}`,
      );
    }
    return reply;
  }

  forget(): void {
    this.#writes = [];
    this.#position = 0;
  }

  #begin(client: string, effect: Pick<Write, 'key' | 'value'>): Write {
    const write = { ...effect, client, start: ++this.#position, end: Number.POSITIVE_INFINITY };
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
  #checkRead(
    { client, key, value, start }: { client: string; key: string; value: string; start: number },
    node: string,
  ): void {
    const writes = this.#writes.filter((write) => write.key === null || write.key === key);
    const sources = writes.filter((write) => write.value === null || write.value === value);
    // A client outside the console has written this value.
    if (sources.length === 0 && value !== NIL) return;
    const missed = writes.findLast(
      (write) => write.end < start && sources.every(({ end }) => end < write.start),
    );
    if (missed === undefined) return;
    const commandOf = (write: Write): string =>
      write.value === NIL ? `delete ${key}` : `set ${key} ${write.value}`;
    const command = commandOf(missed);
    const proof = [...sources.slice(-1), missed].map((write) => ({
      client: write.client,
      words: commandOf(write),
      from: write.start,
      to: write.end,
    }));
    this.#onFound(
      `stale read: ${node} returned ${value} for get ${key}, but ${command} was acknowledged before the read began`,
      [...proof, { client, words: `get ${key} → ${value}`, from: start, to: ++this.#position }],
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
