// Finds the JSON object in a line of program output, which may also be a log line or start with a logger's prefix.
import { hasTooManyValues, TOO_MANY_VALUES } from './json-size.ts';
import { RECORDING_LIMITS, TapeError } from './recording-error.ts';

export type Fields = Record<string, unknown>;

/** A field that distinguishes a record from other JSON in a log message. */
const RECORD_FIELD =
  /["'](?:tape|t|n|role|process|send|recv|reply|lost|fault|violation|dropped|voters)["']\s*:/i;
/** A record as `console.log` prints it. */
const UNQUOTED_RECORD = /\{\s*t: \d/;
/** A node's name and state in other spellings. */
const NODE_FIELD = /"node_?(?:id)?"\s*:/i;
const STATE_FIELD =
  /"(?:(?:current_?)?term|vote|voted_?for|state|commit(?:_?index)?|(?:last_?)?applied)"\s*:/i;
/** A line of an indented object that would be a record. */
const INDENTED_NODE_FIELD = /^"node_?(?:id)?"\s*:/i;
const JSON_START = /^\{\s*(?:"|\}$)/;
const OBJECT_START = /\{\s*["']/;
/** A record that was cut off before the end of its first field name. */
const RECORD_START = /\{(?:"\w*"?)?$/y;
// biome-ignore lint/suspicious/noControlCharactersInRegex: loggers end a colored line with this escape sequence
const COLOR_RESET = /\u001b\[0?m$/;

export function hasRecordField(text: string): boolean {
  return RECORD_FIELD.test(text);
}

/** Returns the text of the object, which may be broken, or null for a log line. */
export function objectIn(row: string): { text: string; hasPrefix: boolean } | null {
  const line = row.trim();
  if (JSON_START.test(line)) return { text: line, hasPrefix: false };
  const start = line.search(OBJECT_START);
  RECORD_START.lastIndex = Math.max(0, start);
  const isRecord =
    hasRecordField(line) ||
    UNQUOTED_RECORD.test(line) ||
    (line !== '{' && RECORD_START.test(line)) ||
    INDENTED_NODE_FIELD.test(line) ||
    (NODE_FIELD.test(line) && STATE_FIELD.test(line));
  if (!isRecord) return null;
  return { text: line.slice(Math.max(0, start)).replace(COLOR_RESET, ''), hasPrefix: start > 0 };
}

/** Whether the text is the start of an object that never closes. */
export function isUnfinished(text: string): boolean {
  let [depth, isInString] = [0, false];
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '"') isInString = !isInString;
    else if (isInString) at += character === '\\' ? 1 : 0;
    else if (character === '{') depth++;
    else if (character === '}' && --depth <= 0) return false;
  }
  return depth > 0;
}

/** Returns a sentence to append to a syntax error if the text shows its cause, or an empty string. */
export function syntaxAdvice(text: string): string {
  if (text === '{' || /^"[^"]*"\s*:/.test(text))
    return '. Write each object on one line, for example with "jq -c ."';
  if (/":\s*NaN\b/.test(text)) return '. JSON has no NaN; write null, as to_json of pandas does';
  if (/^\{\s*'/.test(text)) return '. JSON requires double quotes; in Python, print json.dumps(record)';
  if (/^\[\s*(?:\{|$)|\}[,\]]$/.test(text))
    return '. If the file is a JSON array, remove the text above it; otherwise write only one object on each line';
  return '';
}

export function parseObject(text: string, number: number): Fields {
  if (hasTooManyValues(text)) throw new TapeError(number, TOO_MANY_VALUES);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    const cause = error instanceof Error ? error.message : String(error);
    throw new TapeError(number, `invalid JSON: ${cause}${syntaxAdvice(text)}`, true);
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new TapeError(number, 'each line of a recording must be a JSON object');
  const { depth } = RECORDING_LIMITS;
  if (text.length > 2 * depth && isDeeperThan(value, depth))
    throw new TapeError(number, `the object is nested deeper than the limit of ${depth} levels`);
  return value as Fields;
}

function isDeeperThan(value: object, levels: number): boolean {
  if (levels === 0) return true;
  for (const member of Array.isArray(value) ? value : Object.values(value)) {
    if (typeof member === 'object' && member !== null && isDeeperThan(member, levels - 1)) return true;
  }
  return false;
}
