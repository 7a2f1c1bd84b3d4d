// Rewrites the entries of other tools in the vocabulary of docs/reference/history-format.md.
import { HISTORY_FUNCTIONS } from '../../../../engine/analysis/checks/linearizability/history.ts';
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
