// Writes and reads backup files. Each line is JSON: the first describes the backup, the last says how many keys it has, and
// each line between them is a key as `bulk_set` takes it. A restored value has the same bytes as before.
//
//   {"format":"quorumlab-backup","version":1,"revision":412,"taken_at":"2026-01-31T12:00:00.000Z"}
//   {"key":"colour","value":"blue"}
//   {"key":"/w==","key_encoding":"base64","value":{"n":9007199254740993},"expires_at":1769860800000}
//   {"end":true,"keys":2}
import { bytesFromByteString, textFromByteString } from '../protocol/bytes/byte-string.ts';
import { ParseBudget } from '../protocol/bytes/json-source.ts';
import { JsonText } from '../protocol/bytes/json-text.ts';
import { printable } from '../protocol/bytes/printable.ts';
import { ParseContext, Refusal } from '../protocol/json-lines/body.ts';
import type { ReplyItem } from '../protocol/json-lines/client.ts';
import { lineMembers } from '../protocol/json-lines/client-operation.ts';
import {
  type ClientKey,
  type ClientValue,
  keyFields,
  valueFields,
} from '../protocol/json-lines/client-value.ts';
import { DEFAULT_JSON_LIMITS } from '../protocol/json-lines/line.ts';
import { itemOf } from '../protocol/json-lines/operation.ts';
import { ValueKind } from '../protocol/operations/command.ts';
import { jsonString } from '../protocol/operations/json-value.ts';
import type { BulkItem, Client } from './client-api.ts';
import { ClientError } from './client-error.ts';
import { RepeatedKeys } from './repeated-keys.ts';

const FORMAT = 'quorumlab-backup';
const VERSION = 1;
/** The header and the end marker are shorter than this. */
const MARKER_CHARS_MAX = 65_536;
/** A longer line must be within a node's limit on JSON values, because parsing it could exhaust the memory. */
const UNCHECKED_CHARS_MAX = 4 * 1024 * 1024;
/** The fields of an item do not count toward that limit, so that every value that a node accepted can be read back. */
const ITEM_FIELDS_MAX = 5;
/** In JSON a control character takes six characters. Values that get longer than this are written as base64 instead. */
const TEXT_CHARS_MAX = 8 * 1024 * 1024 + 2;

type Fields = Record<string, unknown>;

/** A line of the file is wrong or missing. The message names the line. */
export class BackupFileError extends Error {
  override readonly name = 'BackupFileError';

  constructor(line: number, reason: string) {
    super(`line ${line}: ${reason}`);
  }
}

function keyMember(given: ClientKey): string {
  const { key, key_encoding: encoding } = keyFields(given);
  return `"key":${jsonString(key)}${encoding === undefined ? '' : `,"key_encoding":"${encoding}"`}`;
}

function encodedValue(given: ClientValue): string {
  const { value, encoding } = valueFields(given);
  const json = typeof value === 'string' ? jsonString(value) : JSON.stringify(value);
  return `"value":${json}${encoding === undefined ? '' : `,"encoding":"${encoding}"`}`;
}

function valueMember(value: ClientValue): string {
  if (value instanceof JsonText || typeof value === 'bigint') return `"value":${value}`;
  const text = encodedValue(value);
  if (typeof value !== 'string' || text.length <= TEXT_CHARS_MAX) return text;
  return encodedValue(new TextEncoder().encode(value));
}

/** Writes one key as a line, without `\n`. */
export function itemLine({ key, value, expiresAt }: Omit<ReplyItem, 'revision'>): string {
  const end = expiresAt === null ? '' : `,"expires_at":${expiresAt}`;
  return `{${keyMember(key)},${valueMember(value)}${end}}`;
}

/** Encodes an item for a request. */
export function itemJson([key, value, expiry]: BulkItem): string {
  return JSON.stringify(lineMembers({ key, value, ...expiry }));
}

/** What is too large is for the cluster to say, which may be set otherwise. */
const NO_LIMITS = { ...DEFAULT_JSON_LIMITS, keyBytesMax: Infinity, valueBytesMax: Infinity };

/** An item as `bulk_set` takes it. A string says why it is none. */
export function readItem(line: string): BulkItem | string {
  const refusal = line.length > UNCHECKED_CHARS_MAX ? new ParseBudget(ITEM_FIELDS_MAX).refusal(line) : null;
  if (refusal !== null) return refusal;
  try {
    const parsed: unknown = JSON.parse(line);
    const { key, value, kind, expiry } = itemOf(
      parsed,
      'the item',
      new ParseContext(line, NO_LIMITS).keepSources(),
    );
    if (expiry.type === 'keep') return '"keep_ttl" is not supported here; use "expires_at"';
    const ends = 'ms' in expiry ? { [expiry.type === 'at' ? 'expiresAt' : 'ttlMs']: expiry.ms } : {};
    const text = (parsed as Fields).encoding === 'base64' ? null : textFromByteString(value);
    const given =
      text === null ? bytesFromByteString(value) : kind === ValueKind.json ? new JsonText(text) : text;
    return [textFromByteString(key) ?? bytesFromByteString(key), given, ends];
  } catch (error) {
    if (error instanceof Refusal) return printable(error.message.slice(0, 500));
    if (error instanceof SyntaxError) return `invalid JSON: ${printable(error.message.slice(0, 200))}`;
    throw error;
  }
}

export interface BackupProgress {
  keys: number;
  /** Keys of the whole backup. An estimate while a backup is taken. */
  keysTotal: number;
}

/** Yields the file in pieces of whole lines. It shows all keys as of one revision, which it returns at the end. */
export async function* takeBackup(
  client: Pick<Client, 'backup'>,
  onProgress: (progress: BackupProgress) => void = () => {},
): AsyncGenerator<string, { keys: number; revision: number }, undefined> {
  let keys = 0;
  let revision: number | null = null;
  for await (const page of client.backup()) {
    if (revision === null) {
      revision = page.revision;
      const head = { format: FORMAT, version: VERSION, revision, taken_at: new Date().toISOString() };
      yield `${JSON.stringify(head)}\n`;
    }
    keys += page.items.length;
    if (page.items.length > 0) yield `${page.items.map(itemLine).join('\n')}\n`;
    onProgress({ keys, keysTotal: Math.max(keys, page.count) });
  }
  yield `${JSON.stringify({ end: true, keys })}\n`;
  return { keys, revision: revision ?? 0 };
}

/**
 * Calls `write` with the pieces of the file. Calls it again, with a new backup from its first line on, when the node that
 * gives the backup is lost: no other node can continue it. Throws a ClientError after `beginningsMax` tries.
 */
export async function writeBackup(
  client: Pick<Client, 'backup'>,
  write: (pieces: AsyncIterable<string>) => Promise<void>,
  {
    onProgress = () => {},
    beginningsMax = 10,
  }: { onProgress?: (progress: BackupProgress) => void; beginningsMax?: number } = {},
): Promise<{ keys: number; revision: number }> {
  for (let beginning = 1; ; beginning++) {
    let isUnderWay = false;
    let done = { keys: 0, revision: 0 };
    const pieces = async function* () {
      done = yield* takeBackup(client, (progress) => {
        isUnderWay = true;
        onProgress(progress);
      });
    };
    try {
      await write(pieces());
      return done;
    } catch (error) {
      // If not even a first page came, the client has already looked for a node until its deadline.
      if (!(error instanceof ClientError) || !isUnderWay || beginning === beginningsMax) throw error;
    }
  }
}

export interface BackupSummary {
  keys: number;
  revision: number;
  takenAt: string;
  repeats: RepeatedKeys;
}

type BackupHead = Pick<BackupSummary, 'revision' | 'takenAt'>;

/** Checks a file before it is restored. Throws a BackupFileError for the first line that a restore could not use. */
export async function checkBackup(lines: AsyncIterable<string>): Promise<BackupSummary> {
  let number = 0;
  let last = 0;
  let head: BackupHead | null = null;
  const repeats = new RepeatedKeys();
  let end: Fields | null = null;
  for await (const line of lines) {
    number++;
    if (line.trim() === '') continue;
    last = number;
    if (end !== null) throw new BackupFileError(number, 'unexpected data after the end of the backup');
    if (head === null) {
      head = headOf(line, number);
      continue;
    }
    end = endOf(line);
    if (end !== null) {
      if (typeof end.keys !== 'number') throw wrongType(number, 'keys', end.keys);
      if (end.keys === repeats.count) continue;
      throw new BackupFileError(
        number,
        `the backup declares ${end.keys} ${end.keys === 1 ? 'key' : 'keys'} but contains ${repeats.count}`,
      );
    }
    const item = readItem(line);
    if (typeof item === 'string') throw new BackupFileError(number, item);
    repeats.add(item);
  }
  if (head === null) throw new BackupFileError(1, 'the file is empty');
  if (end === null) throw new BackupFileError(last, 'the backup is truncated: its end marker is missing');
  return { keys: repeats.count, ...head, repeats };
}

function wrongType(line: number, field: string, value: unknown): BackupFileError {
  if (value === undefined) return new BackupFileError(line, `"${field}" is missing`);
  const found =
    typeof value === 'string' ? `the string "${printable(value.slice(0, 40))}"` : describeValue(value);
  return new BackupFileError(line, `"${field}" must be a number, but is ${found}`);
}

function describeValue(value: unknown): string {
  if (value === null || typeof value !== 'object') return String(value);
  return Array.isArray(value) ? 'an array' : 'an object';
}

function headOf(line: string, number: number): BackupHead {
  const head = fieldsOf(line);
  if (/^\s*(#|\/\/|```)/.test(line))
    throw new BackupFileError(number, 'a backup cannot contain a comment or a code fence; remove this line');
  if (head.format !== FORMAT) {
    const reason =
      'the file was not created by `quorumlab backup`; to load keys from JSON, CSV or .env, use `quorumlab bulk-set`';
    throw new BackupFileError(number, reason);
  }
  if (typeof head.version !== 'number') throw wrongType(number, 'version', head.version);
  if (head.version !== VERSION) {
    const reason = `unsupported backup version ${head.version}; this release reads version ${VERSION}`;
    throw new BackupFileError(number, reason);
  }
  const revision = typeof head.revision === 'object' ? Number.NaN : Number(head.revision ?? 0);
  if (Number.isNaN(revision)) throw wrongType(number, 'revision', head.revision);
  return { revision, takenAt: describeValue(head.taken_at ?? 'an unknown time') };
}

function endOf(line: string): Fields | null {
  const fields = line.includes('"end"') ? fieldsOf(line) : {};
  return fields.end === undefined || fields.key !== undefined ? null : fields;
}

/** Empty when the line is no object. */
function fieldsOf(line: string): Fields {
  if (line.length > MARKER_CHARS_MAX) return {};
  try {
    return (JSON.parse(line) ?? {}) as Fields;
  } catch {
    return {}; // a SyntaxError: not JSON
  }
}

/** Yields the JSON of each item of a file that `checkBackup` has passed. */
export async function* itemsOf(lines: AsyncIterable<string>): AsyncGenerator<string[], void, undefined> {
  let isHead = true;
  for await (const line of lines) {
    if (line.trim() === '') continue;
    // A restore that has lost its beginning must not continue from the middle.
    if (isHead) headOf(line, 1);
    else if (endOf(line) === null) yield [line];
    isHead = false;
  }
}
