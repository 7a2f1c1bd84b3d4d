// The entries of SLOWLOG: commands that blocked this node's event loop. As in Redis, time spent waiting for disks and
// peers does not count.

import type { Clock } from '../../platform/clock.ts';
import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import { array, bulk, bulks, integer } from './reply.ts';
import type { RespSettings } from './settings.ts';

const ARGUMENTS_MAX = 32;
const ARGUMENT_BYTES_MAX = 128;

/** Truncates the arguments as Redis does. */
function truncate(argv: readonly ByteString[]): ByteString[] {
  const count = argv.length > ARGUMENTS_MAX ? ARGUMENTS_MAX - 1 : argv.length;
  const kept = argv.slice(0, count).map((argument) => {
    const extra = argument.length - ARGUMENT_BYTES_MAX;
    if (extra <= 0) return argument;
    // The characters are copied, because a slice would keep the whole argument in memory.
    return `${[...argument.slice(0, ARGUMENT_BYTES_MAX)].join('')}... (${extra} more bytes)`;
  });
  if (count < argv.length) kept.push(`... (${argv.length - count} more arguments)`);
  return kept;
}

interface SlowLogClient {
  readonly name: ByteString;
  readonly connection: { readonly remoteAddress: string };
}

export class SlowLog {
  readonly #settings: RespSettings;
  readonly #clock: Clock;
  /** Encoded entries, oldest first. */
  #entries: ByteString[] = [];
  #nextId = 0;

  constructor(settings: RespSettings, clock: Clock) {
    this.#settings = settings;
    this.#clock = clock;
  }

  get length(): number {
    return this.#entries.length;
  }

  /** Adds an entry if the command took at least `slowlog-log-slower-than` microseconds. */
  record(argv: readonly ByteString[], durationMs: number, client: SlowLogClient): void {
    const { 'slowlog-log-slower-than': thresholdUs, 'slowlog-max-len': lengthMax } = this.#settings.mutable;
    if (thresholdUs < 0 || durationMs * 1000 < thresholdUs) return;
    this.#entries.push(
      array([
        integer(this.#nextId++),
        integer(Math.floor(this.#clock.wallTime() / 1000)),
        integer(Math.round(durationMs * 1000)),
        bulks(truncate(argv)),
        bulk(client.connection.remoteAddress),
        bulk(client.name),
      ]),
    );
    this.#entries.splice(0, this.#entries.length - lengthMax);
  }

  /** Returns the newest `count` entries, newest first; all of them when `count` is negative. */
  reply(count: number): ByteString {
    const start = count < 0 ? 0 : Math.max(0, this.#entries.length - count);
    return array(this.#entries.slice(start).reverse());
  }

  clear(): void {
    this.#entries = [];
  }
}
