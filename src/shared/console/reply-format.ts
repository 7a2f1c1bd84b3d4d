// Redis commands such as EXISTS and KEYS run as `ttl` or `scan`, and show only a part of the result.
import type { TransactionResult } from '../../../engine/protocol/json-lines/client-result.ts';

export type ReplyFormat = 'count' | 'keys' | 'type' | 'milliseconds' | 'secondsAt' | 'millisecondsAt';

/** A command with the format of its reply. The format never changes what the command reads or writes. */
export type Formatted<Command> = Command & { format?: ReplyFormat };

/** Formats the results of `ttl` operations, or of any reads for `count`. As in Redis, a time is -2 for a missing key and -1 without a TTL. */
export function formatTtlResults(results: readonly TransactionResult[], format: ReplyFormat): string {
  const existing = results.filter(({ exists, revision }) => exists || revision !== null);
  const [first] = existing;
  if (format === 'count') return String(existing.length);
  if (format === 'type') return first === undefined ? 'none' : 'string';
  if (first === undefined) return '-2';
  const ms = format === 'milliseconds' ? first.ttlMs : first.expiresAt;
  if (ms === null) return '-1';
  return String(format === 'secondsAt' ? Math.round(ms / 1000) : ms);
}
