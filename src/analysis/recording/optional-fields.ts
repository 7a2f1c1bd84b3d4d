// Validates the fields that earlier recordings were free to use for their own data. A value of another shape is ignored.

import { isKeyTtl } from '../model/key-ttl.ts';
import { isRecord } from '../model/message-body.ts';
import { quoted } from './recording-error.ts';
import { isClientRequest, isRequestList } from './request-lines.ts';
import type { Fields } from './row-object.ts';
import { asName } from './spellings.ts';
import { isTypedWrite } from './typed-write-shape.ts';

const RESULTS: readonly unknown[] = ['passed', 'failed', 'unfinished'];

function isText(value: unknown): value is string {
  return typeof value === 'string';
}

function isId(value: unknown): boolean {
  return isText(value) || typeof value === 'number';
}

function isPairs(
  value: unknown,
  isFirst: (item: unknown) => boolean,
  isSecond: (item: unknown) => boolean,
): boolean {
  return (
    Array.isArray(value) &&
    value.every((pair) => Array.isArray(pair) && isFirst(pair[0]) && isSecond(pair[1]))
  );
}

function readSaved(value: unknown): Fields | undefined {
  if (!isRecord(value)) return undefined;
  const { term, last, snapshotBytes } = value;
  const vote = asName(value.vote);
  return {
    ...(Number.isSafeInteger(term) && { term }),
    ...((vote === null || isText(vote)) && { vote: vote === '' || vote === '-1' ? null : vote }),
    ...(Number.isSafeInteger(last) && { last }),
    ...(Number.isSafeInteger(snapshotBytes) && { snapshotBytes }),
  };
}

function readCut(value: unknown): unknown {
  const isName = (name: unknown): boolean => isText(asName(name));
  return isPairs(value, isName, isName)
    ? (value as unknown[][]).map(([from, to]) => [asName(from), asName(to)])
    : undefined;
}

function readFields(value: unknown): Fields | undefined {
  if (!isRecord(value)) return undefined;
  for (const name in value)
    if (typeof value[name] === 'object' && value[name] !== null) value[name] = JSON.stringify(value[name]);
  return value;
}

function readOutcome(value: unknown): Fields | undefined {
  if (!isRecord(value) || !RESULTS.includes(value.result)) return undefined;
  return {
    result: value.result,
    ...(isText(value.message) && { message: value.message }),
    ...(isText(value.panicked) && { panicked: value.panicked }),
  };
}

function commandIn({ command }: Fields): Fields {
  return isId(command) ? { command: String(command) } : {};
}

function readApply(value: unknown): Fields | undefined {
  if (!isRecord(value) || !Number.isSafeInteger(value.index)) return undefined;
  return {
    index: value.index,
    ...commandIn(value),
    ...(value.isSnapshot === true && { isSnapshot: true }),
    ...(Number.isSafeInteger(value.bytes) && { bytes: value.bytes }),
  };
}

function readStart(value: unknown): Fields | undefined {
  if (!isRecord(value)) return undefined;
  const { index, term, isLeader } = value;
  if (!Number.isSafeInteger(index) || !Number.isSafeInteger(term) || typeof isLeader !== 'boolean')
    return undefined;
  return { ...commandIn(value), index, term, isLeader };
}

function readWait(value: unknown): Fields | undefined {
  if (!isRecord(value) || !isId(value.id)) return undefined;
  const { id, index, servers, isMet } = value;
  if (value.over === true) return typeof isMet === 'boolean' ? { id, over: true, isMet } : undefined;
  if (!isText(value.for)) return undefined;
  return {
    id,
    for: value.for,
    ...commandIn(value),
    ...(Number.isSafeInteger(index) && { index }),
    ...(Number.isSafeInteger(servers) && { servers }),
  };
}

function readTypedWrite(value: unknown): unknown {
  return isRecord(value) && isTypedWrite(value.write) ? value : undefined;
}

function readAction(value: unknown): unknown {
  const { id, kind, nodeIds } = isRecord(value) && isRecord(value.action) ? value.action : ({} as Fields);
  return Number.isSafeInteger(id) && isText(kind) && Array.isArray(nodeIds) ? value : undefined;
}

const READERS = Object.entries<(value: unknown) => unknown>({
  answer: (value) => (isId(value) ? value : undefined),
  saved: readSaved,
  inferred: (value) => (typeof value === 'boolean' ? value : undefined),
  cut: readCut,
  outcome: readOutcome,
  apply: readApply,
  start: readStart,
  wait: readWait,
  typedWrite: readTypedWrite,
  keyTtl: (value) =>
    isRecord(value) && (value.keyTtl === null || isKeyTtl(value.keyTtl)) ? value : undefined,
  namedRequest: (value) => (isRecord(value) && isClientRequest(value.request) ? value : undefined),
  clientRequests: (value) => (isRequestList(value) ? value : undefined),
  clusterAction: readAction,
  fields: readFields,
  commands: (value) => (isPairs(value, Number.isSafeInteger, isText) ? value : undefined),
  entryHashes: (value) => (isPairs(value, Number.isSafeInteger, isId) ? value : undefined),
});

/** Changes `line` in place, so that each of these fields is absent or has the type that `TapeLine` declares. */
export function readOptionalFields(line: Fields): void {
  for (const [name, read] of READERS) {
    if (line[name] === undefined) continue;
    const value = read(line[name]);
    if (value === undefined) delete line[name];
    else line[name] = value;
  }
}

/** The fields on which a verdict depends, and the parts of their values. */
const CHECKED_PARTS: Readonly<Record<string, readonly string[]>> = {
  answer: [],
  saved: ['term', 'vote', 'last'],
  apply: ['index', 'command', 'isSnapshot'],
  commands: [],
  entryHashes: [],
};
const CHECKED_FIELDS = new Map(Object.keys(CHECKED_PARTS).map((name) => [folded(name), name]));
const READER_OF = new Map(READERS);

function folded(name: string): string {
  return name.toLowerCase().replace(/[_-]/g, '');
}

/** Describes the first field that seems meant for a check, but that `readOptionalFields` ignores in whole or in part. */
export function findUnreadField(line: Fields): string | null {
  for (const name in line) {
    const value = line[name];
    const isStructured = typeof value === 'object' && value !== null;
    const field = isStructured || /^answer$/i.test(name) ? CHECKED_FIELDS.get(folded(name)) : undefined;
    if (field === undefined || (field !== name && field in line)) continue;
    if (field !== name) return `${quoted(name)} is not read; rename it to "${field}"`;
    const read = READER_OF.get(field)?.(value);
    if (read === undefined) return `"${field}" is ${quoted(value)}, which is not its documented shape`;
    if (!isRecord(value) || !isRecord(read)) continue;
    for (const given in value) {
      const part = CHECKED_PARTS[field]?.find((each) => each === given || folded(each) === folded(given));
      if (part !== undefined && !(part in read) && value[given] !== null && value[given] !== false)
        return `${quoted(given)} in "${field}" is not read; write "${part}" with its documented type`;
    }
  }
  return null;
}
