// Writes and transactions as a client gives them, and the members of the request that carries them.
import type { ArgumentsOf, KeyOperationName } from '../operations/command.ts';
import type { ClientKey, ClientValue } from './client-value.ts';
import { keyFields, valueFields } from './client-value.ts';
import { findNearMiss } from './near-miss.ts';

/** Sets the key's expiry. Specify at most one option. A set without any removes the existing TTL. */
export interface ExpiryOptions {
  /** The TTL in milliseconds, counted from when the write is applied. */
  ttlMs?: number | undefined;
  /** The expiry as a Unix time in milliseconds. */
  expiresAt?: number | undefined;
}

export interface SetOptions extends ExpiryOptions {
  /** Keeps the key's current TTL. */
  keepTtl?: boolean | undefined;
  /** Writes only if the key does not exist (`absent`) or exists (`present`). */
  onlyIf?: 'absent' | 'present' | undefined;
  /** Returns the key's previous value in the reply. */
  returnPrevious?: boolean | undefined;
}

export type SetCommand = { command: 'set'; key: ClientKey; value: ClientValue } & SetOptions;
export type BulkSetCommand = {
  command: 'bulk_set';
  items: readonly ({ key: ClientKey; value: ClientValue } & ExpiryOptions)[];
  onlyIf?: 'absent' | undefined;
};

export interface OperandOptions {
  /** Makes a string also match the JSON value that it spells, so that `'true'` equals both that text and `true`. */
  orJson?: boolean | undefined;
  /** Compares JSON by its stored text, so that `[10.0]` differs from `[10]`. */
  byText?: boolean | undefined;
}

/** A compare-and-swap. If `expected` is null, the key must not exist. */
export type CasCommand = {
  command: 'cas';
  key: ClientKey;
  expected: ClientValue;
  value: ClientValue;
  /** Stores the JSON that the string `value` spells if the key held JSON. Requires `orJson`, and excludes `byText`. */
  keepJson?: boolean | undefined;
} & OperandOptions;
export type IncrCommand = { command: 'incr'; key: ClientKey; by?: number | bigint | undefined };
export type ExpireCommand = {
  command: 'expire';
  key: ClientKey;
  /**
   * Changes the expiry only if the key has no TTL (`none`), has one (`some`), or if the new expiry is `later` or
   * `earlier` than the current one. A key without a TTL counts as expiring later than any time.
   */
  onlyIf?: 'none' | 'some' | 'later' | 'earlier' | undefined;
} & ExpiryOptions;

/** An operation that takes a key and only strings, integers or an expiry. */
export type KeyOperation = {
  [Name in KeyOperationName]: { command: Name; key: ClientKey } & ClientArguments<ArgumentsOf<Name>>;
}[KeyOperationName];
type ClientArguments<Fields> = Omit<Fields, 'value' | 'expiry'> &
  ('value' extends keyof Fields ? { value: ClientValue } : unknown) &
  ('expiry' extends keyof Fields ? ExpiryOptions : unknown);

/** One operation of a transaction. */
export type TransactionOperation =
  | SetCommand
  | KeyOperation
  | BulkSetCommand
  | CasCommand
  | IncrCommand
  | ExpireCommand;
/** The operations that have parsers of their own. */
export type OwnCommandName = Exclude<TransactionOperation['command'], KeyOperationName>;

/** Compares a key's value or revision (0 for a missing key), or tests whether the key exists. `op` defaults to `=`. */
export type TransactionCondition =
  | ({
      key: ClientKey;
      value: ClientValue;
      op?: '=' | '!=' | '<' | '>' | undefined;
      /** Makes `<` and `>` compare bytes if only one side is a number. By default, the transaction then fails. */
      bytesFallback?: boolean | undefined;
    } & OperandOptions)
  | { key: ClientKey; revision: number; op?: '=' | '!=' | '<' | '>' | undefined }
  | { key: ClientKey; exists: boolean };

export interface TransactionRequest {
  /** The conditions. `success` runs if all of them hold, or if there are none. */
  compare?: readonly TransactionCondition[] | undefined;
  success?: readonly TransactionOperation[] | undefined;
  /** The operations that run if a condition does not hold. */
  failure?: readonly TransactionOperation[] | undefined;
  /**
   * How a failed operation is handled. `abort` (the default) rolls back and fails the transaction. `continue` applies
   * the other operations, as Redis does.
   */
  onFailure?: 'abort' | 'continue' | undefined;
}

type Fields = Record<string, unknown>;

/** What the protocol spells otherwise. */
const MEMBER_NAMES: Readonly<Record<string, string>> = {
  ttlMs: 'ttl_ms',
  expiresAt: 'expires_at',
  keepTtl: 'keep_ttl',
  onlyIf: 'only_if',
  returnPrevious: 'return_previous',
  orJson: 'or_json',
  byText: 'by_text',
  keepJson: 'keep_json',
  bytesFallback: 'bytes_fallback',
};

/** Converts a request, or part of one, to protocol fields, including the encodings of keys and values. */
export function lineMembers(request: object): Fields {
  const members: Fields = {};
  for (const name of Object.keys(request)) {
    const value = (request as Fields)[name];
    if (value === undefined && name !== 'key') continue;
    // JSON would make null of it, which stands for no such option.
    if (typeof value === 'number' && !Number.isFinite(value))
      throw new TypeError(`${name} must be a finite number, but is ${value}`);
    if (typeof value === 'object' && Number.isNaN((value as { getTime?: () => number } | null)?.getTime?.()))
      throw new TypeError(`${name} is an invalid Date`);
    if (name === 'key') {
      const { key, key_encoding: encoding } = keyFields(value as ClientKey);
      members.key = key;
      if (encoding !== undefined) members.key_encoding = encoding;
    } else if (name === 'value') {
      const fields = valueFields(value as ClientValue);
      members.value = fields.value;
      if (fields.encoding !== undefined) members.encoding = fields.encoding;
    } else if (name === 'expected') {
      const expected = valueFields(value as ClientValue);
      Object.assign(members, { expected: expected.value, expected_encoding: expected.encoding });
    } else if (name === 'items') members.items = (value as object[]).map(lineMembers);
    else members[MEMBER_NAMES[name] ?? name] = typeof value === 'bigint' ? String(value) : value;
  }
  // Without an encoding of its own, `expected` would be decoded along with the value.
  if (members.encoding === 'base64' && typeof members.expected === 'string')
    members.expected_encoding ??= 'text';
  return members;
}

/** Throws a TypeError for a near miss of a transaction's field. */
export function transactionMembers(request: TransactionRequest): Fields {
  const stray = findNearMiss(request, ['compare', 'success', 'failure', 'onFailure'], 'txn', ['command']);
  if (stray !== undefined)
    throw new TypeError(
      `unknown transaction field "${stray}"; the valid fields are compare, success, failure and onFailure`,
    );
  const { compare = [], success = [], failure = [], onFailure } = request;
  return {
    command: 'txn',
    compare: compare.map(lineMembers),
    // biome-ignore lint/suspicious/noThenProperty: the protocol's word; nobody awaits the members of a line.
    then: success.map(lineMembers),
    else: failure.map(lineMembers),
    on_failure: onFailure,
  };
}
