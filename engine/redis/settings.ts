// CONFIG GET and SET, with those of Redis's settings that Redis tools ask for. None can be changed while a node runs.
import { type ByteString, byteStringFromText } from '../bytes/byte-string.ts';
import { Glob } from '../bytes/glob.ts';
import type { NodeConfig } from '../control/node-config.ts';

/** The version of Redis whose commands, replies and error texts are followed here. */
export const REDIS_VERSION = '7.0.15';

export class RespSettings {
  readonly #values: ReadonlyMap<string, string | number>;

  constructor(config: NodeConfig) {
    const { limits } = config;
    this.#values = new Map<string, string | number>([
      ['appendfsync', 'always'],
      ['appendonly', 'yes'],
      ['bind', config.client.host],
      ['client-output-buffer-limit', `normal ${limits.replyBytesMax} 0 0 slave 0 0 0 pubsub 0 0 0`],
      ['databases', 1],
      ['dir', byteStringFromText(config.dataDir)],
      ['maxclients', limits.connectionsMax],
      ['maxmemory', limits.keyspaceBytesMax ?? 0],
      ['maxmemory-policy', 'noeviction'],
      ['port', config.client.port],
      ['proto-max-bulk-len', limits.valueBytesMax],
      ['save', ''],
      ['timeout', 0],
    ]);
  }

  /** Names and values of the settings that match one of the patterns. */
  get(patterns: readonly ByteString[]): [string, string][] {
    const globs = patterns.map((pattern) => new Glob(pattern.toLowerCase()));
    return [...this.#values]
      .filter(([name]) => globs.some((glob) => glob.matches(name)))
      .map(([name, value]) => [name, String(value)]);
  }

  /** The error text of CONFIG SET, without `ERR `. */
  refusalOf(given: ByteString): string {
    const name = given.toLowerCase();
    if (!this.#values.has(name)) return `Unknown option or number of arguments for CONFIG SET - '${name}'`;
    return `CONFIG SET failed (possibly related to argument '${name}') - can't set immutable config`;
  }
}
