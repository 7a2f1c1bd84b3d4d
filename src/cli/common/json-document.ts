// Parses a JSON document that a user wrote, such as a configuration file or a transaction.
import { refusalToParse } from '../../../engine/protocol/bytes/json-source.ts';
import { printable } from '../../../engine/protocol/bytes/printable.ts';
import { UsageError } from '../../shared/usage-error.ts';

/** Throws a UsageError whose message starts with `what`. */
export function parseJsonDocument(text: string, what: string): unknown {
  // A node applies the same limit, which bounds the memory and the time of parsing.
  const excess = refusalToParse(text);
  if (excess !== null) throw new UsageError(`${what} is too large: ${excess}`);
  try {
    return JSON.parse(text);
  } catch (error) {
    const mistake = describeJsonMistake(text, (error as Error).message, (at) => `line ${lineAt(text, at)}`);
    throw new UsageError(`${what} is not valid JSON: ${mistake}`);
  }
}

/** Names a position of the text in a message, such as "line 4". */
type PlaceOf = (position: number) => string;

/** The ways in which V8 locates an error: by its position, or by an excerpt that starts 10 characters before it. */
const POSITION = /(?: in JSON)? at position (\d+)(?: \(line.*)?$/;
const EXCERPT = /, \.{3}"(.*)"(?:\.{3})? is not valid JSON$/s;
const EXCERPT_LEAD_CHARS = 10;

/** Returns the error message of JSON.parse, with the place of the error if the message determines it. */
export function describeJsonMistake(text: string, parserMessage: string, placeOf: PlaceOf): string {
  const message = parserMessage
    .replace(POSITION, (_, position) => ` in ${placeOf(Number(position))}`)
    .replace(EXCERPT, (found, excerpt) => {
      const start = text.indexOf(excerpt);
      return start < 0 ? found : ` in ${placeOf(start + EXCERPT_LEAD_CHARS)}`;
    });
  return printable(message);
}

/** Returns the number of the line that contains the position, counted from 1. */
export function lineAt(text: string, position: number): number {
  let line = 1;
  for (let at = text.indexOf('\n'); at >= 0 && at < position; at = text.indexOf('\n', at + 1)) line++;
  return line;
}
