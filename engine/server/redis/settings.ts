// CONFIG GET and SET, with those of Redis's settings that Redis tools ask for. Only those of SLOWLOG can be changed.
import { type ByteString, byteStringFromText } from '../../protocol/bytes/byte-string.ts';
import { Glob } from '../../protocol/bytes/glob.ts';
import type { NodeConfig } from '../../protocol/control/node-config.ts';
import { parseWhole } from './numbers.ts';

/** The version of Redis whose commands, replies and error texts are followed here. */
export const REDIS_VERSION = '7.0.15';

/** The lowest value of each setting that CONFIG SET can change. */
const MINIMUMS = { 'slowlog-log-slower-than': -1, 'slowlog-max-len': 0 };
const INT32_MAX = 2 ** 31 - 1;

function isMutable(name: string): name is keyof typeof MINIMUMS {
  return Object.hasOwn(MINIMUMS, name);
}

export class RespSettings {
  readonly mutable = { 'slowlog-log-slower-than': 10_000, 'slowlog-max-len': 128 };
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
    return [...this.#values, ...Object.entries(this.mutable)]
      .filter(([name]) => globs.some((glob) => glob.matches(name)))
      .map(([name, value]) => [name, String(value)]);
  }

  /** Applies all of the alternating names and values, or none. Returns null, or the error text without `ERR `. */
  set(words: readonly ByteString[]): string | null {
    const changed = { ...this.mutable };
    for (let at = 0; at < words.length; at += 2) {
      const name = (words[at] as string).toLowerCase();
      const failed = `CONFIG SET failed (possibly related to argument '${name}')`;
      if (this.#values.has(name)) return `${failed} - can't set immutable config`;
      if (!isMutable(name)) return `Unknown option or number of arguments for CONFIG SET - '${name}'`;
      const value = parseWhole(words[at + 1] as string);
      if (value === null) return `${failed} - argument couldn't be parsed into an integer`;
      if (value < MINIMUMS[name] || value > INT32_MAX) {
        return `${failed} - argument must be between ${MINIMUMS[name]} and ${INT32_MAX} inclusive`;
      }
      changed[name] = value;
    }
    Object.assign(this.mutable, changed);
    return null;
  }
}
