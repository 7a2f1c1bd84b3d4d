// Rewrites the entries of other tools in the vocabulary of docs/reference/history-format.md.
import { HISTORY_FUNCTIONS } from '../../../analysis/checks/linearizability/history.ts';
import { quoted } from '../../../analysis/recording/recording-error.ts';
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
const ANNOTATIONS = [...FIELDS, ...OTHER_TIME_FIELDS, 'index', 'error', 'node', 'n', 'msg', 'level'];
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

/** Returns a notice if operations without `key` have an ignored field that may hold the key. */
export function describeMissingKeys(entries: readonly Entry[]): string[] {
  const calls = entries.filter(({ fields }) => fields.type === 'invoke');
  const keyless = calls.filter(({ fields }) => (fields.key ?? null) === null);
  const isAll = keyless.length === calls.length;
  for (const { line, fields } of keyless) {
    const ignored = Object.keys(fields).filter(
      (name) => fields[name] !== null && !ANNOTATIONS.includes(nameOf(name) as string),
    );
    const name = ignored.find((each) => KEY_LIKE.test(each)) ?? (isAll ? ignored[0] : undefined);
    if (name === undefined) continue;
    const problem = isAll
      ? 'no line has "key", so all operations apply to one register'
      : `line ${line} has no "key", so it applies to the unnamed register`;
    return [`${problem}. If ${quoted(name)} holds the key, rename it to "key"`];
  }
  return [];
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

/** Uses `t`, `ts` or `timestamp` if no entry has `time`. Returns notices about times that are renamed or ignored. */
export function adoptTimes(entries: readonly Entry[]): string[] {
  const operations = entries.filter(({ fields }) => fields.type !== 'fault');
  const untimed = operations.filter(({ fields }) => (fields.time ?? null) === null);
  if (untimed.length === 0) return [];
  const inFileOrder = 'so the operations are checked in file order';
  if (untimed.length < operations.length) return [`line ${untimed[0]?.line} has no "time", ${inFileOrder}`];
  const present = OTHER_TIME_FIELDS.filter((name) => operations.some(({ fields }) => name in fields));
  const [name] = present;
  if (name === undefined) return [];
  if (present.length > 1 || operations.some(({ fields }) => typeof fields[name] !== 'number'))
    return [`no line has "time", ${inFileOrder}. To sort by "${name}", write it as a number in "time"`];
  for (const { fields } of entries) if (typeof fields[name] === 'number') fields.time = fields[name];
  return [`no line has "time", so the operations are sorted by "${name}"`];
}
