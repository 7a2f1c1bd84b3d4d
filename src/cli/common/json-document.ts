// Parses a JSON document that a user wrote, such as a configuration file or a transaction.
import { refusalToParse } from '../../../engine/protocol/bytes/json-source.ts';
import { printable } from '../../../engine/protocol/bytes/printable.ts';
import { UsageError } from '../../shared/usage-error.ts';

/** Throws a UsageError whose message starts with `what`. */
export function parseJsonDocument(text: string, what: string): unknown {
  // A node applies the same limit, which bounds the memory and the time of parsing.
  const excess = refusalToParse(text);
  if (excess !== null) throw new UsageError(`${what} is too large: ${excess}`);
  let isInString = false;
  for (let at = 0; at < text.length; at++) {
    const character = text.charAt(at);
    if (character === '\\') at++;
    else if (character === '"') isInString = !isInString;
    else if (isInString) continue;
    else if ('“”„'.includes(character))
      throw new UsageError(
        `${what} has a curly quote (${character}) in line ${lineAt(text, at)}. JSON requires straight quotes (")`,
      );
  }
  try {
    return JSON.parse(text);
  } catch (error) {
    const mistake = describeJsonMistake(text, (error as Error).message, (at) => `line ${lineAt(text, at)}`);
    throw new UsageError(`${what} is not valid JSON: ${mistake}`);
  }
}

/** Names a position of the text in a message, such as "line 4". */
type PlaceOf = (position: number) => string;

/** Describes what is wrong with invalid JSON, and where. `parserMessage` is the error of JSON.parse. */
export function describeJsonMistake(text: string, parserMessage: string, placeOf: PlaceOf): string {
  return printable(
    commonMistake(text, placeOf) ??
      parserMessage.replace(
        /(?: in JSON)? at position (\d+)(?: \(line.*)?$/,
        (_, at) => ` in ${placeOf(Number(at))}`,
      ),
  );
}

/** Returns the number of the line that contains the position, counted from 1. */
export function lineAt(text: string, position: number): number {
  let line = 1;
  for (let at = text.indexOf('\n'); at >= 0 && at < position; at = text.indexOf('\n', at + 1)) line++;
  return line;
}

/** Describes the first comment, single backslash, trailing comma or text before the object in invalid JSON. */
function commonMistake(text: string, placeOf: PlaceOf): string | null {
  const [start, brace] = [text.search(/\S/), text.indexOf('{')];
  if (start < 0) return 'it is empty';
  if (brace > start && !/["[]/.test(text.charAt(start))) {
    const [before] = text.slice(start, Math.min(brace, start + 60)).split('\n');
    return `${placeOf(start)} has text before the JSON object: "${before?.trim()}". Remove everything before the "{" in ${placeOf(brace)}`;
  }
  let isInString = false;
  for (let at = 0; at < text.length; at++) {
    const character = text.charAt(at);
    if (character === '"') isInString = !isInString;
    else if (isInString && character === '\n') return null;
    else if (isInString && character === '\\') {
      if (!/^(["\\/bfnrt]|u[\da-fA-F]{4})/.test(text.slice(at + 1, at + 6)))
        return `${placeOf(at)} has the invalid escape sequence ${text.slice(at, at + 2)}. Double each backslash that is part of the text`;
      at++;
    } else if (
      !isInString &&
      '#/'.includes(character) &&
      /^[\s,{[](#|\/[/*])/.test(text.slice(at - 1, at + 2))
    )
      return `${placeOf(at)} has a comment, which JSON does not allow. Remove it`;
    else if (!isInString && character === ',' && /^,\s*[}\]]/.test(text.slice(at, at + 200)))
      return `${placeOf(at)} has a comma before a closing bracket. Remove the comma`;
  }
  return null;
}
