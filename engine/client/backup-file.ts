// Writes and reads backup files. Each line is JSON: the first describes the backup, the last says how many keys it has, and
// each line between them is a key as `bulk_set` takes it. A restored value has the same bytes as before.
//
//   {"format":"quorumlab-backup","version":1,"revision":412,"taken_at":"2026-01-31T12:00:00.000Z"}
//   {"key":"colour","value":"blue"}
//   {"key":"/w==","key_encoding":"base64","value":{"n":9007199254740993},"expires_at":1769860800000}
//   {"end":true,"keys":2}
import { printable } from '../protocol/bytes/printable.ts';
import type { CheckedItems } from './bulk-loader.ts';
import type { Client } from './client-api.ts';
import { ClientError } from './client-error.ts';
import { readItem, requestJson } from './item-line.ts';
import { ItemSizes, refusalOfItem } from './item-sizes.ts';
import { type PositionStore, RepeatedKeys } from './repeated-keys.ts';

const FORMAT = 'quorumlab-backup';
const VERSION = 1;
/** The header and the end marker are shorter than this. */
const MARKER_CHARS_MAX = 65_536;

type Fields = Record<string, unknown>;
/** The lines of a file, in batches. */
type Lines = AsyncIterable<readonly string[]>;

/** A line of the file is wrong or missing. The message names the line. */
export class BackupFileError extends Error {
  override readonly name = 'BackupFileError';

  constructor(line: number, reason: string) {
    super(`line ${line}: ${reason}`);
  }
}

export interface BackupProgress {
  keys: number;
  /** Keys of the whole backup. An estimate while a backup is taken. */
  keysTotal: number;
}

/** Yields the file in pieces of whole lines. It shows all keys as of one revision, which it returns at the end. */
export async function* takeBackup(
  client: Pick<Client, 'backupLines'>,
  onProgress: (progress: BackupProgress) => void = () => {},
): AsyncGenerator<Uint8Array, { keys: number; revision: number }, undefined> {
  let keys = 0;
  let revision: number | null = null;
  for await (const page of client.backupLines()) {
    if (revision === null) {
      revision = page.revision;
      const head = { format: FORMAT, version: VERSION, revision, taken_at: new Date().toISOString() };
      yield markerLine(head);
    }
    keys += page.keys;
    if (page.keys > 0) yield page.lines;
    onProgress({ keys, keysTotal: Math.max(keys, page.count) });
  }
  yield markerLine({ end: true, keys });
  return { keys, revision: revision ?? 0 };
}

function markerLine(fields: Fields): Uint8Array {
  return new TextEncoder().encode(`${JSON.stringify(fields)}\n`);
}

/**
 * Calls `write` with the pieces of the file. Calls it again, with a new backup from its first line on, when the node that
 * gives the backup is lost: no other node can continue it. Throws a ClientError after `beginningsMax` tries.
 */
export async function writeBackup(
  client: Pick<Client, 'backupLines'>,
  write: (pieces: AsyncIterable<Uint8Array>) => Promise<void>,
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

export interface BackupSummary extends CheckedItems {
  keys: number;
  revision: number;
  takenAt: string;
}

type BackupHead = Pick<BackupSummary, 'revision' | 'takenAt'>;

/** Checks a file before it is restored. Throws a BackupFileError for the first line that a restore could not use. */
export async function checkBackup(lines: Lines, overflow: PositionStore): Promise<BackupSummary> {
  let number = 0;
  let last = 0;
  let head: BackupHead | null = null;
  const checked = { repeats: new RepeatedKeys(overflow), sizes: new ItemSizes() };
  let hasEnded = false;
  for await (const batch of lines) {
    for (const line of batch) {
      number++;
      if (line.trim() === '') continue;
      last = number;
      if (hasEnded) throw new BackupFileError(number, 'unexpected data after the end of the backup');
      if (head === null) head = headOf(line, number);
      else hasEnded = checkLine(line, number, checked);
    }
  }
  if (head === null) throw new BackupFileError(1, 'the file is empty');
  if (!hasEnded) throw new BackupFileError(last, 'the backup is truncated: its end marker is missing');
  return { keys: checked.repeats.count, ...head, ...checked };
}

/** Checks a line after the header, and records its item. Returns whether it is the end marker. */
function checkLine(line: string, number: number, { repeats, sizes }: CheckedItems): boolean {
  const end = endOf(line);
  if (end === null) {
    const item = readItem(line);
    if (typeof item === 'string') throw new BackupFileError(number, item);
    const refusal = refusalOfItem(item);
    if (refusal !== null) throw new BackupFileError(number, refusal);
    sizes.add(
      item,
      number,
      requestJson(line, () => item),
    );
    repeats.add(item);
    return false;
  }
  if (typeof end.keys !== 'number') throw wrongType(number, 'keys', end.keys);
  if (end.keys === repeats.count) return true;
  throw new BackupFileError(
    number,
    `the backup declares ${end.keys} ${end.keys === 1 ? 'key' : 'keys'} but contains ${repeats.count}`,
  );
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
  const fields = !line.startsWith('{"key":') && line.includes('"end"') ? fieldsOf(line) : {};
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
export async function* itemsOf(lines: Lines): AsyncGenerator<string[], void, undefined> {
  let isHead = true;
  for await (const batch of lines) {
    const items = batch.filter((line) => line.trim() !== '');
    if (isHead && items.length > 0) {
      // A restore that has lost its beginning must not continue from the middle.
      headOf(items.shift() ?? '', 1);
      isHead = false;
    }
    yield items.filter((line) => endOf(line) === null);
  }
}
