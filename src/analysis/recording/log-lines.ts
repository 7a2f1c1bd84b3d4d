// Recognizes the fields of a record in the output of loggers, whether it is JSON or text with name=value pairs.
import { fieldNamed, roleNamed } from './spellings.ts';

type Fields = Record<string, unknown>;

const STATE_FIELDS: readonly unknown[] = ['role', 'term', 'vote', 'commit', 'applied', 'first', 'last'];
const EVENT_FIELDS: readonly unknown[] = ['send', 'recv', 'reply', 'lost', 'life', 'voters'];
const PAIR =
  /(?<![\w.-])([\w.-]{1,40})["']?(?:=|: ?(?![\w.]{1,40}=))("(?:[^"\\]|\\.)*"|'[^']*'|[^\s,;{}()[\]]+)/g;
// biome-ignore lint/suspicious/noControlCharactersInRegex: loggers color names and values with these escape sequences
const COLOR = /\u001b\[[\d;]*m/g;
/** Next to such a field, a role or a term may be that of the other node. */
const OTHER_NODE = /^(?:peer|from|sender|source|src|target|dest|dst)(?:[_-]?id)?$/i;
const TEXT_CHARACTERS_MAX = 10_000;

/** Returns the documented name of a field. A `state` that holds a role counts as `role`. */
function meaningOf(name: string, value: unknown): string | undefined {
  const field = fieldNamed(name);
  // This is the answer to a request for a vote, not the name of a candidate.
  if (field === 'vote' && /^(?:true|false)$/i.test(String(value))) return undefined;
  if (field !== 'state' && field !== 'role') return field;
  return typeof value === 'string' && roleNamed(value) !== undefined ? 'role' : undefined;
}

/** Reports which kinds of known fields an object has, in any spelling. */
export function knownFieldsOf(fields: Fields): { hasNode: boolean; hasRole: boolean; hasState: boolean } {
  const known = { hasNode: false, hasRole: false, hasState: false };
  for (const name in fields) {
    const field = meaningOf(name, fields[name]);
    known.hasNode ||= field === 'n';
    known.hasRole ||= field === 'role' || field === 'vote';
    known.hasState ||= STATE_FIELDS.includes(field) || EVENT_FIELDS.includes(field);
  }
  return known;
}

/** Returns whether the state in a log message may be that of a message or a peer, such as a term without a role or a vote. */
export function mayDescribeOther(fields: Fields): boolean {
  const meanings = Object.entries(fields).map(([name, value]) => meaningOf(name, value));
  if (meanings.some((field) => EVENT_FIELDS.includes(field))) return false;
  if (Object.keys(fields).some((name) => OTHER_NODE.test(name))) return true;
  return meanings.every((field) => field === 'term' || !STATE_FIELDS.includes(field));
}

/**
 * Reads the name=value or name: value pairs of a line of text. Returns `unclear` if the line has known fields that do
 * not certainly describe a node's state, and null if it has none.
 */
export function recordInText(row: string): Fields | 'unclear' | null {
  const fields: Fields = {};
  let isFromLogger = false;
  for (const [, path = '', text = ''] of row
    .slice(0, TEXT_CHARACTERS_MAX)
    .replace(COLOR, '')
    .matchAll(PAIR)) {
    isFromLogger ||= /^(?:msg|level|lvl)$/.test(path);
    const name = path.replace(/^raft\./i, '');
    const value = text.replace(/^(["'])(.*)\1$/, '$2');
    const field = meaningOf(name, value);
    if (OTHER_NODE.test(name)) fields[name] = value;
    else if (field === 'n' || field === 'role') fields[field] ??= value;
    else if (field === 'vote') fields.votedFor ??= value;
    else if (STATE_FIELDS.includes(field) && /^\d{1,15}$/.test(value))
      fields[field as string] ??= Number(value);
  }
  const { hasNode, hasRole, hasState } = knownFieldsOf(fields);
  if (!hasRole && !(hasNode && hasState)) return null;
  if (mayDescribeOther(fields)) return 'unclear';
  return isFromLogger || (hasNode && hasRole && fields.term !== undefined) ? fields : 'unclear';
}
