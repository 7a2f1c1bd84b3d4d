// Reads the results of a transaction's operations from its reply.

import { elementSources, memberSource } from '../bytes/json-source.ts';
import type { ReplyValue } from './client-value.ts';
import { type JsonForm, replyValue } from './client-value.ts';

/** The result of one operation, alone or in a transaction. Fields that do not apply are null. */
export interface TransactionResult {
  /** Whether a set, delete, bulk_set, cas, expire or persist changed anything. False if the operation failed. */
  success: boolean | null;
  /** The value from get, incr, cas, or a set with `returnPrevious`. Null if the key does not exist. */
  value: ReplyValue;
  revision: number | null;
  count: number | null;
  /** The length in bytes, from strlen and append. */
  length: number | null;
  /** Whether the key exists, from ttl. */
  exists: boolean | null;
  /** The milliseconds until the key expires, from ttl. Null if the key has no TTL. */
  ttlMs: number | null;
  expiresAt: number | null;
  /** The cluster's Unix time in milliseconds, from ttl. */
  time: number | null;
  /** The error of a failed operation. Set only with `onFailure: 'continue'`. */
  error: { code: string; message: string } | null;
}

type Fields = Record<string, unknown>;

function numberOf(value: unknown): number | null {
  return typeof value === 'number' ? value : null;
}

function flagOf(value: unknown): boolean | null {
  return typeof value === 'boolean' ? value : null;
}

/** Builds a result from the fields of a reply and its decoded `value`. */
export function operationResult(fields: Fields, value: ReplyValue): TransactionResult {
  const failed = typeof fields.code === 'string';
  return {
    success: flagOf(fields.success),
    value,
    revision: numberOf(fields.revision),
    count: numberOf(fields.count),
    length: numberOf(fields.length),
    exists: flagOf(fields.exists),
    ttlMs: numberOf(fields.ttl_ms),
    expiresAt: numberOf(fields.expires_at),
    time: numberOf(fields.time),
    error: failed ? { code: String(fields.code), message: String(fields.message) } : null,
  };
}

/** Parses the results of a transaction. Numbers that a double cannot hold are read from `line`, the full reply. */
export function transactionResults(
  results: unknown,
  line: string,
  form: JsonForm,
): TransactionResult[] | null {
  if (!Array.isArray(results)) return null;
  let sources: readonly string[] | null = null;
  return results.map((each: unknown, at) => {
    const result = (each ?? {}) as Fields;
    const source = () => {
      sources ??= elementSources(line, 'results');
      return memberSource(sources[at] ?? '{}', 'value');
    };
    return operationResult(result, replyValue(result, source, form));
  });
}
