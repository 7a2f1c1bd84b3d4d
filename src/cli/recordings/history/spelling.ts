// Rewrites the entries of other tools in the vocabulary of docs/reference/history-format.md.

import { quoted } from '../../../analysis/recording/recording-error.ts';
import { HISTORY_FUNCTIONS } from '../../../checkers/linearizability/history.ts';
import { type Entry, type Fields, LineError } from './entries.ts';

const FUNCTIONS = new Map<unknown, string>([
  ...HISTORY_FUNCTIONS.map((name) => [name, name] as const),
  ['get', 'read'],
  ['r', 'read'],
  ['put', 'write'],
  ['w', 'write'],
]);
const TYPES = ['invoke', 'ok', 'fail', 'info'];
const FIELDS = ['process', 'type', 'f', 'key', 'value', 'time'];
const OTHER_TIME_FIELDS = ['t', 'ts', 'timestamp'];
/** Fields that tools add to an operation and that do not name a key. */
const ANNOTATIONS = [
  ...FIELDS,
  ...OTHER_TIME_FIELDS,
  'index',
  'error',
  'exception',
  'latency',
  'completion',
  'node',
  'n',
  'msg',
  'level',
];
const KEY_LIKE = /^(?:k|keys?|key_?(?:name|id)|reg|register)$/i;
const TARGET_CHARACTERS_MAX = 80;

/** Changes `fields` in place, unless they are a nemesis operation, which becomes a fault. Throws a LineError. */
export function normalized({ line, fields }: Entry): Fields {
  for (const name in fields) {
    if (FIELDS.includes(name)) continue;
    const field = FIELDS.find((known) => known === nameOf(name));
    if (field !== undefined && !(field in fields)) fields[field] = fields[name];
  }
  const type = nameOf(fields.type);
  // Sharing the constants saves one string for each entry.
  fields.type = TYPES.find((known) => known === type) ?? type;
  if (fields.type === 'fault') return fields;
  const f = nameOf(fields.f);
  if (nameOf(fields.process) === 'nemesis' && typeof f === 'string' && !FUNCTIONS.has(f)) {
    const target = typeof fields.value === 'string' && fields.value !== 'nil' ? fields.value : undefined;
    return { type: 'fault', name: f, target: target?.slice(0, TARGET_CHARACTERS_MAX), time: fields.time };
  }
  if (f === 'txn') return Object.assign(fields, singleOperation({ line, fields }));
  if (FUNCTIONS.has(f)) fields.f = FUNCTIONS.get(f);
  return fields;
}

/** Elle's histories may omit `f`. Sets it to `txn` in place. `pending`: the processes with an open transaction. */
export function markTransaction(fields: Fields, pending: Set<unknown>): void {
  const { process, f = null, value } = fields;
  const isStep = (step: unknown): boolean =>
    Array.isArray(step) && step.length === 3 && FUNCTIONS.has(nameOf(step[0]));
  const isInvocation = nameOf(fields.type) === 'invoke';
  const wasPending = pending.delete(process);
  const isTransaction = isInvocation
    ? Array.isArray(value) && value.length > 0 && f === null && value.every(isStep)
    : wasPending;
  if (f !== null || !isTransaction) return;
  fields.f = 'txn';
  if (isInvocation) pending.add(process);
}

/**
 * Replaces each time that the parser has rounded, such as nanoseconds since 1970, with a bigint. `sourceOf` returns the text
 * of a field's value.
 */
export function restoreExactTimes(fields: Fields, sourceOf: (name: string) => string | null): Fields {
  for (const name in fields) {
    const value = fields[name];
    if (typeof value !== 'number' || Math.abs(value) <= Number.MAX_SAFE_INTEGER) continue;
    if (nameOf(name) !== 'time' && !OTHER_TIME_FIELDS.includes(name)) continue;
    const [, digits] = /^(-?\d+)(?:\.0+)?$/.exec(sourceOf(name) ?? '') ?? [];
    if (Number.isFinite(value) && digits !== undefined) fields[name] = BigInt(digits);
  }
  return fields;
}

export function isTime(value: unknown): value is number | bigint {
  return typeof value === 'number' || typeof value === 'bigint';
}

/** An ignored field of operations without `key`, which may hold their key. */
export interface KeyCandidate {
  name: string;
  /** Whether its name suggests a key, as `k` does. */
  isLikely: boolean;
  text: string;
}

/** Returns the likely candidates first. */
export function findKeyCandidates(entries: readonly Entry[]): KeyCandidate[] {
  const calls = entries.filter(({ fields }) => fields.type === 'invoke');
  const keyless = calls.filter(({ fields }) => (fields.key ?? null) === null);
  const isAll = keyless.length === calls.length;
  const candidates = new Map<string, KeyCandidate>();
  for (const { line, fields } of keyless) {
    for (const name in fields) {
      // A boolean is a flag, such as Jepsen's `final?`.
      if (fields[name] === null || typeof fields[name] === 'boolean') continue;
      if (candidates.has(name) || ANNOTATIONS.includes(nameOf(name) as string)) continue;
      const problem = isAll
        ? 'no line has "key", so all operations apply to one register'
        : `line ${line} has no "key", so it applies to the unnamed register`;
      const text = `${problem}. If ${quoted(name)} holds the key, rename it to "key". Otherwise remove it`;
      candidates.set(name, { name, isLikely: KEY_LIKE.test(name), text });
    }
  }
  return [...candidates.values()].sort((a, b) => Number(b.isLikely) - Number(a.isLikely));
}

/** Removes the colon of a keyword and ignores case. */
function nameOf(value: unknown): unknown {
  return typeof value === 'string' ? value.replace(/^:/, '').toLowerCase() : value;
}

/** Jepsen writes a transaction as a list of [function, key, value]. */
function singleOperation({ line, fields: { type, value } }: Entry): Fields {
  if (type === 'fail' || type === 'info') return { f: undefined };
  const [only] = Array.isArray(value) && value.length === 1 ? value : [];
  const f = Array.isArray(only) && only.length === 3 ? FUNCTIONS.get(nameOf(only[0])) : undefined;
  if (f !== undefined) return { f, key: only[1], value: only[2] };
  throw new LineError(
    line,
    'expected a transaction of exactly one read, write or append. Check larger transactions with Elle or Knossos',
  );
}

/**
 * Uses `t`, `ts` or `timestamp` if no entry has `time`. Returns a notice if times are renamed or ignored. `isDoubt` is
 * set if the ignored times contradict the order of the file.
 */
export function adoptTimes(entries: readonly Entry[]): { text: string; isDoubt: boolean } | null {
  const operations = entries.filter(({ fields }) => fields.type !== 'fault');
  const untimed = operations.filter(({ fields }) => (fields.time ?? null) === null);
  if (untimed.length === 0) return null;
  const ignored = (problem: string, names: readonly string[], advice = '') => {
    const unordered = names.find(
      (name) => !isAscending(operations.flatMap(({ fields }) => fields[name] ?? [])),
    );
    const text =
      unordered === undefined
        ? `${problem}, so the operations are checked in file order${advice}`
        : `${problem}, and "${unordered}" contradicts the order of the lines. Give every line a number in "time"`;
    return { text, isDoubt: unordered !== undefined };
  };
  if (untimed.length < operations.length) return ignored(`line ${untimed[0]?.line} has no "time"`, ['time']);
  const present = OTHER_TIME_FIELDS.filter((name) => operations.some(({ fields }) => name in fields));
  const [name] = present;
  if (name === undefined) return null;
  if (present.length > 1 || operations.some(({ fields }) => !isTime(fields[name])))
    return ignored('no line has "time"', present, `. To sort by "${name}", write it as a number in "time"`);
  for (const { fields } of entries) if (isTime(fields[name])) fields.time = fields[name];
  return { text: `no line has "time", so the operations are sorted by "${name}"`, isDoubt: false };
}

/** Compares numbers, also in strings, by value, and other strings, such as ISO dates, as text. */
function isAscending(values: readonly unknown[]): boolean {
  const times = values.map((value) =>
    isTime(value) ? value : Number.isNaN(Number(value)) ? String(value) : Number(value),
  );
  return times.every((time, index) => time >= (times[index - 1] ?? time));
}
