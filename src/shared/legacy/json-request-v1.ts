// Converts a JSON request in a line of 0.10. It edits the text, because parsing would round large numbers.
import { parseJson } from '../../../engine/protocol/bytes/parse-json.ts';
import { escapeInvisible } from '../../../engine/protocol/bytes/printable.ts';
import { bytesOfBase64 } from '../../../engine/protocol/operations/json-value.ts';

/** A string, with a colon if it is the name of a field, or a bracket. */
const TOKEN = /("(?:[^"\\]|\\.)*")(\s*:)?|[[\]{}]/g;

/** An object or array that has begun. `field` is the name of its latest field. */
interface Level {
  start: number;
  field?: string;
  /** The position of the name "type". */
  typeAt?: number;
}

/** Returns invalid JSON unchanged. */
export function upgradeJsonRequest(json: string): string {
  try {
    JSON.parse(json);
  } catch {
    return json;
  }
  const levels: Level[] = [];
  let result = '';
  let position = 0;
  for (const { 0: token, 1: name, 2: colon, index } of json.matchAll(TOKEN)) {
    result += json.slice(position, index);
    position = index + token.length;
    const level = levels.at(-1);
    if (token === '{' || token === '[') levels.push({ start: result.length });
    else if (level !== undefined && name !== undefined && colon !== undefined) {
      level.field = JSON.parse(name);
      if (name === '"type"') level.typeAt = result.length;
    }
    result += name === undefined ? token : escapeInvisible(name) + (colon ?? '');
    if (level === undefined || (token !== '}' && token !== ']')) continue;
    const isOperation = levels.length === 3 && ['then', 'else'].includes(levels[0]?.field ?? '');
    if (token === '}' && (levels.length === 1 || isOperation)) result = upgradeLastObject(result, level);
    levels.pop();
  }
  return result.replace(/\r/g, ' ');
}

/** Returns whether the request orders values, or has the field `or_json`, which 0.10 ignored. */
export function jsonComparesTypes(json: string): boolean {
  const request: Record<string, unknown> = Object(parseJson(json));
  const parts = [request, request.compare, request.then, request.else].flat().map(Object);
  return parts.some((part) => part.or_json === true || ('value' in part && ['<', '>'].includes(part.op)));
}

/** Converts the request or operation with which `text` ends. */
function upgradeLastObject(text: string, { start, typeAt }: Level): string {
  const { command, type, encoding, expected, expected_encoding, value } = JSON.parse(text.slice(start));
  // "type" was a second name of "command".
  const named =
    typeAt === undefined || command !== undefined
      ? text
      : `${text.slice(0, typeAt)}"command"${text.slice(typeAt + '"type"'.length)}`;
  // An `expected` that was not valid base64 was compared as text.
  const isShared = (command ?? type) === 'cas' && encoding === 'base64' && expected_encoding === undefined;
  if (!isShared || typeof expected !== 'string' || bytesOfBase64(expected) !== null) return named;
  return `${named.slice(0, -1)},"expected_encoding":"text"${typeof value === 'string' ? '' : ',"encoding":"text"'}}`;
}
