// A command of the log in words, `set "colour" = "blue"`, and as members of a JSON line. Entries are only read here.

import { type ByteString, textFromByteString } from '../bytes/byte-string.ts';
import { JsonText } from '../bytes/json-text.ts';
import { parseJson } from '../bytes/parse-json.ts';
import { shortened } from '../bytes/printable.ts';
import {
  type Command,
  type Expiry,
  type Guard,
  type KeyValue,
  type Operand,
  type StoredValue,
  ValueKind,
} from './command.ts';

/** A long value is cut here in words; JSON has all of it. */
const SHOWN_CHARACTERS_MAX = 80;
/** Its conditions come first, and must leave room for what it does. */
const TRANSACTION_CHARACTERS_MAX = 400;
const SHOWN_ITEMS_MAX = 4;

export function describeCommand(command: Command): string {
  switch (command.type) {
    case 'set':
      return `set ${assignment(command)}`;
    case 'setWith': {
      const when = command.when === 'always' ? '' : ` if ${command.when}`;
      return `set ${assignment(command)}${when}${describeExpiry(command.expiry)}`;
    }
    case 'delete':
      return `delete ${quoted(command.key)}`;
    case 'bulkSet':
      return `bulk-set of ${command.items.length}: ${listOf(command.items)}`;
    case 'bulkLoad':
      return `bulk load of ${command.items.length}: ${listOf(command.items)}`;
    case 'incr':
      return `incr ${quoted(command.key)} by ${command.by}`;
    case 'append':
      return `append ${quoted(command.value)} to ${quoted(command.key)}`;
    case 'expire': {
      const when = command.when === 'always' ? '' : ` (${command.when})`;
      return `expire ${quoted(command.key)}${describeExpiry(command.expiry)}${when}`;
    }
    case 'persist':
      return `persist ${quoted(command.key)}`;
    case 'cas': {
      const expected = command.expected === null ? 'absent' : shownOperand(command.expected);
      // Text that is stored as JSON if the key holds JSON is shown like the operand.
      const kind = command.expected?.newJson === undefined ? command.kind : ValueKind.json;
      return `cas ${quoted(command.key)} from ${expected} to ${shown({ value: command.value, kind })}`;
    }
    case 'txn': {
      const [then, otherwise] = [command.success, command.failure].map((side) => side.map(describeCommand));
      const clauses = { if: command.compare.map(describeGuard).join(' and '), else: otherwise?.join('; ') };
      const clause = (word: 'if' | 'else') => (clauses[word] ? ` ${word} ${clauses[word]}` : '');
      return shortened(
        `txn${clause('if')} then ${then?.join('; ') || 'nothing'}${clause('else')}`,
        TRANSACTION_CHARACTERS_MAX,
      );
    }
    case 'openSession':
      return 'open a session';
    case 'advanceTime':
      return 'advance the clock and remove expired keys';
    default: {
      const { type, ...rest } = plainMembers(command);
      return shortened(`${type} ${JSON.stringify(rest)}`, SHOWN_CHARACTERS_MAX);
    }
  }
}

function describeExpiry(expiry: Expiry): string {
  if (expiry.type === 'after') return `, expires in ${expiry.ms} ms`;
  if (expiry.type === 'at') return `, expires at Unix time ${expiry.ms} ms`;
  return expiry.type === 'keep' ? ', keeps its TTL' : '';
}

function describeGuard(guard: Guard): string {
  const key = quoted(guard.key);
  if (guard.type === 'exists') return `${key} ${guard.exists ? 'exists' : 'missing'}`;
  if (guard.type === 'missingSince') return `${key} missing since revision ${guard.revision}`;
  if (guard.type === 'revision') return `${key} revision ${guard.relation} ${guard.revision}`;
  return `${key} ${guard.relation} ${guard.value === null ? 'nil' : shownOperand(guard.value)}`;
}

/** As the protocol writes keys and values: what is no text is base64, and says so. */
export function commandMembers(command: Command): Record<string, unknown> {
  const { type } = command;
  switch (type) {
    case 'set':
      return { type, ...keyMembers(command.key), ...storedMembers(command) };
    case 'delete':
      return { type, ...keyMembers(command.key) };
    case 'bulkSet': {
      const items = command.items.map((item) => ({ ...keyMembers(item.key), ...storedMembers(item) }));
      return { type, items };
    }
    case 'incr':
      return { type, ...keyMembers(command.key), by: BigInt(command.by) };
    case 'cas': {
      const expected = command.expected === null ? null : plainMembers(command.expected);
      return { type, ...keyMembers(command.key), expected, ...storedMembers(command) };
    }
    case 'txn':
      return {
        type,
        on_failure: command.onFailure,
        compare: command.compare.map((guard) => plainMembers(guard)),
        // biome-ignore lint/suspicious/noThenProperty: the protocol's word; nobody awaits a line of a log.
        then: command.success.map(commandMembers),
        else: command.failure.map(commandMembers),
      };
    default:
      return plainMembers(command);
  }
}

/** Any of the other commands: strings are bytes, and a value stands beside its kind. */
function plainMembers(source: object): Record<string, unknown> {
  const members: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(source)) {
    if (name === 'kind') continue;
    if (name === 'key' && typeof value === 'string') Object.assign(members, keyMembers(value));
    else if (name === 'value' && 'kind' in source) {
      Object.assign(members, storedMembers(source as StoredValue));
    } else members[name] = plainValue(value);
  }
  return members;
}

function plainValue(value: unknown): unknown {
  if (typeof value === 'string') return textFromByteString(value) ?? { base64: btoa(value) };
  if (Array.isArray(value)) return value.map(plainValue);
  return typeof value === 'object' && value !== null ? plainMembers(value) : value;
}

function listOf(items: readonly KeyValue[]): string {
  const listed = items.slice(0, SHOWN_ITEMS_MAX).map(assignment);
  const left = items.length - listed.length;
  return [...listed, ...(left > 0 ? [`… ${left} more`] : [])].join(', ');
}

function assignment(item: KeyValue): string {
  return `${quoted(item.key)} = ${shown(item)}`;
}

function shown({ value, kind }: StoredValue): string {
  // The text of a JSON value needs no quotes: a number shows as one.
  return kind === ValueKind.json ? abridged(value, (text) => text) : quoted(value);
}

/** Text that also matches JSON is shown without quotes, as it is typed. */
function shownOperand(operand: Operand): string {
  return shown(operand.json ? { value: operand.value, kind: ValueKind.json } : operand);
}

/** Returns a key or a text in quotes, abridged if it is long. */
export function quoted(value: ByteString): string {
  return abridged(value, JSON.stringify);
}

/** Of a long value its beginning, without a character of UTF-8 that was cut in two, and its size. */
function abridged(value: ByteString, write: (text: string) => string): string {
  const isLong = value.length > SHOWN_CHARACTERS_MAX;
  const start = isLong
    ? value.slice(0, SHOWN_CHARACTERS_MAX).replace(/[\xc0-\xff][\x80-\xbf]{0,3}$/, '')
    : value;
  const text = textFromByteString(start);
  const more = isLong ? '…' : '';
  const words = text === null ? `base64:${btoa(start)}${more}` : write(`${text}${more}`);
  return isLong ? `${words} (${value.length} bytes)` : words;
}

function keyMembers(key: ByteString): Record<string, unknown> {
  const text = textFromByteString(key);
  return text === null ? { key: btoa(key), key_encoding: 'base64' } : { key: text };
}

function storedMembers({ value, kind }: StoredValue): Record<string, unknown> {
  const text = textFromByteString(value);
  if (text === null) return { value: btoa(value), encoding: 'base64' };
  return { value: kind === ValueKind.json ? jsonOf(text) : text };
}

/** As it is stored: numbers keep all their digits, however deep they lie. */
function jsonOf(text: string): JsonText | string {
  return parseJson(text) === undefined ? text : new JsonText(text);
}
