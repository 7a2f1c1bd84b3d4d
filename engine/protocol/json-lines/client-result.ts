// Reads the results of a transaction's operations from its reply.

import { elementSources, memberSource } from '../bytes/json-source.ts';
import type { ReplyValue } from './client-value.ts';
import { type JsonForm, replyValue } from './client-value.ts';

/** What one operation gave, in a transaction or alone. Members that it has no use for are null. */
export interface TransactionResult {
  /** For set, delete, bulk_set, cas, expire and persist: whether it changed something. False also when it failed. */
  success: boolean | null;
  /** For get, incr and cas, and for a set with `returnPrevious`. Null also when there is no such key. */
  value: ReplyValue;
  revision: number | null;
  count: number | null;
  /** Of strlen and append: bytes. */
  length: number | null;
  /** Of ttl: whether there is such a key. */
  exists: boolean | null;
  /** For ttl: milliseconds until the key expires; null when it does not. */
  ttlMs: number | null;
  expiresAt: number | null;
  /** Why it failed. Only with `onFailure: 'continue'`. */
  error: { code: string; message: string } | null;
}

type Fields = Record<string, unknown>;

function numberOf(value: unknown): number | null {
  return typeof value === 'number' ? value : null;
}

function flagOf(value: unknown): boolean | null {
  return typeof value === 'boolean' ? value : null;
}

/** From the members of its reply, of which `value` is read already. */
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
    error: failed ? { code: String(fields.code), message: String(fields.message) } : null,
  };
}

/** `line` is the whole reply: numbers that a double cannot hold are read from its text. */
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
