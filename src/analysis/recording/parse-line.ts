// One line of text -> one line of the tape, or an error that names the line and the way out.
import { memberSource } from '../../../engine/protocol/bytes/json-source.ts';
import {
  LIVES,
  OBSERVABLE,
  TAPE_VERSION,
  type TapeHeader,
  type TapeLine,
  type TapeVerdict,
} from '../model/recording-line.ts';
import { readOptionalFields } from './optional-fields.ts';
import { pastLimit, quoted, RECORDING_LIMITS, TapeError } from './recording-error.ts';
import { type Fields, parseObject } from './row-object.ts';
import { asName, headerFieldNamed } from './spellings.ts';
import { upgradeLine } from './upgrade.ts';

export { TapeError };

/** Some 100,000 years: calendars and scales end soon after. */
const TIME_MS_MAX = 4e15;

function isTime(value: unknown): value is number {
  return typeof value === 'number' && Math.abs(value) <= TIME_MS_MAX;
}

export const HEADER_WANTED = `a recording must start with a header such as {"tape":${TAPE_VERSION},"nodes":["1","2","3"]}`;

/** `number`: of its line; tapes may be put together. */
export function parseHeader(text: string, number = 1): TapeHeader {
  if (text.trim() === '') throw new TapeError(number, `the file is empty; ${HEADER_WANTED}`);
  const header = parseObject(text.trim(), number);
  for (const name in header) if (header[name] === null) delete header[name];
  if (header.tape === undefined) throw new TapeError(number, HEADER_WANTED);
  if (typeof header.tape !== 'number')
    throw new TapeError(number, `"tape" must be the number ${TAPE_VERSION}, not ${quoted(header.tape)}`);
  if (header.tape !== TAPE_VERSION) {
    throw new TapeError(
      number,
      `unsupported recording version ${JSON.stringify(header.tape)}; this release reads version ${TAPE_VERSION}`,
    );
  }
  for (const [name, value] of Object.entries(header)) {
    const field = headerFieldNamed(name);
    if (field !== undefined && (field === 'nodes' ? Array.isArray(value) : typeof value !== 'string'))
      header[field] ??= value;
  }
  const { nodes: listed = [], startedAt = 0, title, source, observed } = header;
  const nodes = Array.isArray(listed) ? listed.map(asName) : null;
  if (nodes === null || !nodes.every((name) => typeof name === 'string')) {
    throw new TapeError(number, '"nodes" must be a list of node names as strings or whole numbers');
  }
  if (nodes.length > RECORDING_LIMITS.nodes) throw pastLimit(number, 'nodes');
  if (!isTime(startedAt)) {
    throw new TapeError(number, '"startedAt" must be a Unix time in milliseconds');
  }
  return {
    ...{ tape: TAPE_VERSION, nodes, startedAt },
    ...(typeof title === 'string' && { title }),
    ...(typeof source === 'string' && { source }),
    ...(header.continues === true && { continues: true }),
    ...(Array.isArray(observed) && { observed: OBSERVABLE.filter((kind) => observed.includes(kind)) }),
    ...(isVerdict(header.verdict) && { verdict: header.verdict }),
  };
}

function isVerdict(value: unknown): value is TapeVerdict {
  if (typeof value !== 'object' || value === null) return false;
  const { result, reason, shows, isTimed } = value as Partial<TapeVerdict>;
  const isShowable = shows === undefined || (isTime(shows?.from) && isTime(shows.to));
  return (
    typeof result === 'string' && typeof reason === 'string' && typeof isTimed === 'boolean' && isShowable
  );
}

export function isHeader(text: string): boolean {
  try {
    return parseHeader(text) !== null;
  } catch {
    return false;
  }
}

const TYPES: { readonly [field: string]: 'string' | 'number' | 'object' } = {
  ...{ n: 'string', role: 'string', life: 'string', reason: 'string', action: 'string', fault: 'string' },
  ...{
    term: 'number',
    commit: 'number',
    applied: 'number',
    last: 'number',
    first: 'number',
    dropped: 'number',
  },
  ...{
    state: 'string',
    violation: 'string',
    to: 'string',
    type: 'string',
    body: 'object',
    status: 'object',
    event: 'object',
    nodeProcess: 'object',
    frame: 'object',
  },
};

/**
 * `lastTime`: used when the line has no time of its own. `prepare` may change the fields before they are validated.
 * Returns null for a header.
 */
export function parseLine(
  text: string,
  number: number,
  lastTime: number,
  prepare?: (line: Fields, number: number) => void,
): TapeLine | null {
  const line = parseObject(text, number);
  if (line.tape !== undefined && line.tape !== null) return null;
  prepare?.(line, number);
  const { t = lastTime } = line;
  if (!isTime(t)) {
    throw new TapeError(number, '"t" must be a number of milliseconds since the start of the recording');
  }
  for (const field in line) {
    const type = Object.hasOwn(TYPES, field) ? TYPES[field] : undefined;
    if (type !== undefined && (typeof line[field] !== type || line[field] === null)) {
      throw new TapeError(number, `"${field}" must be ${type === 'object' ? 'an object' : `a ${type}`}`);
    }
  }
  keepLongIds(line, text);
  readOptionalFields(line);
  const { life, vote, voters, process, log } = line;
  const { frame, event, sequence } = line as Partial<TapeLine>;
  const borrowed =
    event && sequence === undefined ? 'event' : frame && !Array.isArray(frame.nodes) && 'frame';
  if (borrowed) {
    throw new TapeError(number, `"${borrowed}" is reserved for Quorumlab nodes; rename the field`);
  }
  const missing = frame?.nodes.some((node) => node && !node.process)
    ? 'frame.nodes[].process'
    : missingIn(event);
  if (missing !== undefined)
    throw new TapeError(number, `"${missing}" is missing; remove the damaged line, or use an intact copy`);
  // A writer may say in every line how many it has dropped.
  if (line.dropped === 0) delete line.dropped;
  if (vote === '' || vote === '-1')
    throw new TapeError(number, `invalid "vote" "${vote}"; use null if the node has not voted`);
  if (life !== undefined && !(LIVES as readonly unknown[]).includes(life)) {
    throw new TapeError(number, `"life" must be one of ${LIVES.join(', ')}`);
  }
  if (vote !== undefined && vote !== null && typeof vote !== 'string') {
    throw new TapeError(number, '"vote" must be the name of a node, or null');
  }
  if (voters !== undefined && !isNames(voters)) {
    throw new TapeError(number, '"voters" must be a non-empty list of node names');
  }
  if (process !== undefined && typeof process !== 'string' && typeof process !== 'number') {
    throw new TapeError(number, '"process" must be a string or a number that identifies the client');
  }
  if (Array.isArray(log) && log[0]?.[0] === 0)
    throw new TapeError(
      number,
      '"log" starts at index 0, but indexes start at 1; omit a placeholder entry, or add 1 to every index',
    );
  if (log !== undefined && !isLog(log)) {
    throw new TapeError(
      number,
      '"log" must be a list of [index, term] or [index, term, hash] in ascending order of index',
    );
  }
  line.t = t;
  try {
    upgradeLine(line);
  } catch {
    throw new TapeError(number, '"frame" is reserved for Quorumlab nodes; rename the field');
  }
  return line as unknown as TapeLine;
}

/** The fields without which an event cannot be shown. */
const EVENT_FIELDS: Partial<Record<string, readonly string[]>> = {
  leaderElected: ['votes'],
  quorumLost: ['active'],
  recovery: ['message', 'rule'],
  faultsChanged: ['faults.disk', 'faults.links'],
  configurationChanged: ['configuration.voters', 'configuration.votersOutgoing', 'configuration.learners'],
};

function missingIn(event: TapeLine['event']): string | undefined {
  const paths = event && Object.hasOwn(EVENT_FIELDS, event.type) ? EVENT_FIELDS[event.type] : [];
  const read = (value: unknown, name: string): unknown => (value as Fields | null | undefined)?.[name];
  const path = paths?.find((each) => each.split('.').reduce(read, event) == null);
  return path && `event.${path}`;
}

function isNames(names: unknown): boolean {
  return Array.isArray(names) && names.length > 0 && names.every((name) => typeof name === 'string');
}

function isLog(log: unknown): boolean {
  let before = 0;
  return (
    Array.isArray(log) &&
    log.every((run: unknown) => {
      if (!Array.isArray(run) || !Number.isSafeInteger(run[0]) || !Number.isSafeInteger(run[1])) return false;
      const isNext = run[0] > before;
      before = run[0];
      return isNext;
    })
  );
}

/** As numbers, ids above 2^53 would be rounded, and two messages taken for one. */
function keepLongIds(line: Record<string, unknown>, text: string): void {
  for (const field of ['send', 'recv', 'reply', 'answer']) {
    const id = line[field];
    if (typeof id === 'number' && Math.abs(id) > Number.MAX_SAFE_INTEGER)
      line[field] = memberSource(text, field);
  }
}
