// Recognizes files that are given to `bulk-set` or `restore` by mistake, and names the command to use instead.
import { bytesOfBase64 } from '../../../engine/protocol/operations/json-value.ts';
import { UsageError } from '../usage-error.ts';
import type { Chunks } from './read-text.ts';

const CONVERT_ETCD_DUMP = `jq -c '.kvs[] | {key, key_encoding: "base64", value: (.value // ""), encoding: "base64"}' dump.json | quorumlab bulk-set`;
const ETCD_DUMP = `a JSON dump from etcdctl, with keys and values in base64. Load it with \`${CONVERT_ETCD_DUMP}\``;
const FROM_REDIS =
  'Load it into Redis, export the string keys as CSV or JSON Lines, and pass that file to `quorumlab bulk-set`';
const FROM_SPREADSHEET = 'Save the sheet as "CSV UTF-8", and pass that file to `quorumlab bulk-set`';
const RECORDING = 'a recording. Check it with `quorumlab recording check`, or open it in the window';
const HISTORY = 'a history of client operations. Check it with `quorumlab check`';

/** Patterns for the first bytes of a file, in hexadecimal. */
const BINARY_FILES: readonly (readonly [RegExp, string])[] = [
  [
    /^0{16}.{16}edda0ced/,
    `an etcd snapshot or another bbolt database. Restore it with \`etcdutl snapshot restore\`, start etcd, and run \`etcdctl get "" --prefix -w json > dump.json\` and \`${CONVERT_ETCD_DUMP}\``,
  ],
  // "REDIS" or "VALKEY", a version and an opcode.
  [/^(52454449533\d|56414c4b4559)(3\d){3}f/, `a Redis RDB file. ${FROM_REDIS}`],
  [/^504b0304/, `a spreadsheet (.xlsx, .ods) or another ZIP archive. ${FROM_SPREADSHEET}`],
  [/^d0cf11e0a1b11ae1/, `a spreadsheet (.xls) or another Office document. ${FROM_SPREADSHEET}`],
  [/^.{48}514c4f47534547/, 'a log segment of a Quorumlab node. Print it with `quorumlab wal dump`'],
];
const SIGNATURE_BYTES = 32;

/** Patterns for the first lines of a file. */
const TEXT_FILES: readonly (readonly [RegExp, string])[] = [
  [/^\{\s*"(header"\s*:\s*\{|kvs"\s*:\s*\[|count"\s*:\s*\d+,\s*"header")/, ETCD_DUMP],
  [/^(#TS:\d+\n)?\*\d+\n\$\d+\n/, `a Redis append-only file (AOF). ${FROM_REDIS}`],
  [/^file \S+ seq \d+ type [bhi]\n/, `the manifest of a Redis append-only file (AOF). ${FROM_REDIS}`],
  [/^[[(]?\s*\{:[a-z]/, HISTORY],
  [/^<(!doctype html|html)/i, 'a web page. If it contains a recording, open it in a browser'],
];
const FIRST_LINES = 4;
const LINE_START_CHARACTERS = 65_536;

function reject(description: string | undefined): void {
  if (description !== undefined) throw new UsageError(`the file is ${description}`);
}

/** Yields the chunks unchanged. Throws a UsageError if they start like a known binary file. */
export async function* rejectForeignBytes(chunks: Chunks): Chunks {
  const head: number[] = [];
  for await (const chunk of chunks) {
    if (head.length < SIGNATURE_BYTES) {
      head.push(...chunk.subarray(0, SIGNATURE_BYTES));
      checkSignature(Uint8Array.from(head));
    }
    yield chunk;
  }
}

/** Throws a UsageError if `start` is the start of a known binary file. */
export function checkSignature(start: Uint8Array): void {
  const bytes = Array.from(start.subarray(0, SIGNATURE_BYTES), (byte) => byte.toString(16).padStart(2, '0'));
  reject(BINARY_FILES.find(([pattern]) => pattern.test(bytes.join('')))?.[1]);
}

/** Yields the lines unchanged. Throws a UsageError if they start like a known text file that `command` cannot read. */
export async function* rejectForeignLines(
  lines: AsyncIterable<string>,
  command: 'bulk-set' | 'restore',
): AsyncGenerator<string, void, undefined> {
  const held: string[] = [];
  let start = '';
  let isItem = false;
  for await (const line of lines) {
    if (held.length === FIRST_LINES || (start === '' && line.trim() === '')) {
      yield line;
      continue;
    }
    const text = line.slice(0, LINE_START_CHARACTERS).trim();
    if (start === '') {
      const fields = fieldsOf(text);
      isItem = 'key' in fields && 'value' in fields;
      reject(describeFirstLine(fields, command));
    }
    start += `${text}\n`;
    if (!isItem) reject(TEXT_FILES.find(([pattern]) => pattern.test(start))?.[1]);
    if (held.push(line) === FIRST_LINES) yield* held;
  }
  if (held.length < FIRST_LINES) yield* held;
}

function fieldsOf(line: string): Record<string, unknown> {
  try {
    return Object(JSON.parse(line));
  } catch {
    return {};
  }
}

/** An item may have additional fields, so a line with a key needs stronger evidence than a field name. */
function describeFirstLine(
  fields: Record<string, unknown>,
  command: 'bulk-set' | 'restore',
): string | undefined {
  if (fields.format === 'quorumlab-backup' && !('key' in fields))
    return command === 'restore' ? undefined : 'a Quorumlab backup. Load it with `quorumlab restore`';
  if (
    ('process' in fields && fields.type === 'invoke') ||
    (fields.process === 'nemesis' && fields.type === 'info')
  )
    return HISTORY;
  const isRecording = typeof fields.tape === 'number' || (typeof fields.t === 'number' && 'n' in fields);
  if (!('key' in fields)) return isRecording ? RECORDING : undefined;
  return isEtcdItem(fields) ? ETCD_DUMP : undefined;
}

/** Throws a UsageError if `json`, the first value of a file for `bulk-set`, belongs to another kind of file. It may span lines. */
export function rejectForeignValue(json: string): void {
  reject(describeFirstLine(fieldsOf(json), 'bulk-set'));
}

function isEtcdItem(fields: Record<string, unknown>): boolean {
  return 'mod_revision' in fields && !('key_encoding' in fields) && isBase64OfText(fields.key);
}

function isBase64OfText(key: unknown): boolean {
  return typeof key === 'string' && /^[ -~]+$/.test(bytesOfBase64(key) ?? '');
}
