// Backpressure for COPY and SETRANGE, whose short requests store long values. The input gate bounds the requests in
// flight, and thereby how far other writes can exceed `keyspaceBytesMax`. This gate bounds what these two will store.
import type { Keyspace } from '../../kv/keyspace.ts';
import type { Clock } from '../../platform/clock.ts';
import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import { KeyNames } from '../../protocol/bytes/key-names.ts';
import type { Command } from '../../protocol/operations/command.ts';

/** The growth in flight, on all connections together, at which further such writes wait. */
const IN_FLIGHT_BYTES_MAX = 4 * 1024 * 1024;

/** Returns whether the command can store more bytes than it contains. */
export function amplifies(command: Command): boolean {
  if (command.type === 'txn') return command.success.some(amplifies);
  return command.type === 'copy' || command.type === 'setrange';
}

/**
 * Estimates the bytes that the command's COPY and SETRANGE operations add to the data set. `sourceBytesMin` is the
 * longest value that an earlier write in flight may leave in the source of a copy.
 */
export function growthBytesOf(keyspace: Keyspace, command: Command, sourceBytesMin: number): number {
  const names = new KeyNames();
  const written = new Map<string, number>();
  const sizeOf = (key: ByteString): number => written.get(names.of(key)) ?? keyspace.valueBytesOf(key);
  const write = (key: ByteString, bytes: number): number => {
    const addedBytes = Math.max(0, bytes - sizeOf(key));
    written.set(names.of(key), bytes);
    return addedBytes;
  };
  let growthBytes = 0;
  for (const operation of command.type === 'txn' ? command.success : [command]) {
    if (operation.type === 'copy') {
      growthBytes += write(operation.to, Math.max(sizeOf(operation.from), sourceBytesMin));
    } else if (operation.type === 'setrange') {
      const end = operation.value === '' ? 0 : operation.offset + operation.value.length;
      if (end <= keyspace.limits.grownValueBytesMax)
        growthBytes += write(operation.key, Math.max(sizeOf(operation.key), end));
    } else if (operation.type === 'rename') {
      write(operation.to, sizeOf(operation.from));
    } else if (operation.type === 'append') {
      write(operation.key, sizeOf(operation.key) + operation.value.length);
    } else if (operation.type === 'set' || operation.type === 'setWith') {
      write(operation.key, operation.value.length);
    } else if (operation.type === 'bulkSet' || operation.type === 'bulkSetWith') {
      for (const { key, value } of operation.items) write(key, value.length);
    }
  }
  return growthBytes;
}

export class GrowthGate {
  readonly #clock: Clock;
  /** One for each paused connection, in order of arrival. */
  readonly #waiting: (() => void)[] = [];
  #inFlightBytes = 0;
  #largestBytes = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isOpen(): boolean {
    return this.#inFlightBytes < IN_FLIGHT_BYTES_MAX && this.#waiting.length === 0;
  }

  /** An upper bound for the growth of any one write in flight. */
  get largestBytes(): number {
    return this.#largestBytes;
  }

  /** Calls `admit` when enough of the writes in flight have been answered. Requires that the gate is not open. */
  wait(admit: () => void): void {
    this.#waiting.push(admit);
  }

  add(growthBytes: number): void {
    this.#inFlightBytes += growthBytes;
    this.#largestBytes = Math.max(this.#largestBytes, growthBytes);
  }

  release(growthBytes: number): void {
    this.#inFlightBytes -= growthBytes;
    if (this.#inFlightBytes === 0) this.#largestBytes = 0;
    // The caller is applying entries, and the queue must not receive writes meanwhile.
    if (this.#waiting.length > 0) this.#clock.soon(() => this.#admitWaiting());
  }

  #admitWaiting(): void {
    while (this.#inFlightBytes < IN_FLIGHT_BYTES_MAX && this.#waiting.length > 0) this.#waiting.shift()?.();
  }
}
