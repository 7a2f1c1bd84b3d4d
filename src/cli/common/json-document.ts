// Parses a JSON document that a user wrote, such as a configuration file or a transaction.
import { printable } from '../../../engine/protocol/bytes/printable.ts';
import { UsageError } from '../../shared/usage-error.ts';

/** Bounds the memory of the parsed document, and with it the depth. */
const VALUES_MAX = 5_000_000;

/** Throws a UsageError whose message starts with `what`. */
export function parseJsonDocument(text: string, what: string): unknown {
  let [values, isInString] = [0, false];
  for (let at = 0; at < text.length; at++) {
    const character = text.charAt(at);
    if (character === '\\') at++;
    else if (character === '"') isInString = !isInString;
    else if (isInString) continue;
    else if ('[{,'.includes(character) && ++values > VALUES_MAX)
      throw new UsageError(`${what} exceeds the limit of ${VALUES_MAX.toLocaleString('en-US')} JSON values`);
    else if ('“”„'.includes(character))
      throw new UsageError(
        `${what} has a curly quote (${character}) in line ${text.slice(0, at).split('\n').length}. JSON requires straight quotes (")`,
      );
  }
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new UsageError(`${what} is not valid JSON: ${printable((error as Error).message)}`);
  }
}
