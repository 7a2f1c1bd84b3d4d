// Rejects a request with an unknown command, and suggests the command that was probably meant.
import { Refusal } from './body.ts';
import { isMisspelling, snakeCase } from './near-miss.ts';
import { OPERATION_NAMES } from './operation.ts';

const NAME_CHARACTERS_MAX = 64;

export const COMMANDS: readonly string[] = [
  ...OPERATION_NAMES,
  ...'txn scan watch unwatch open_session auth backup bulk_load status ping'.split(' '),
  ...'list add promote remove replace update'.split(' ').map((verb) => `member_${verb}`),
];

/** The names that Redis, etcd and other stores use. */
const SYNONYMS: readonly (readonly [RegExp, string])[] = [
  [/^(put|write|setex|setnx)$/, 'set'],
  [/^(read|exists)$/, 'get'],
  [/^(del|remove|unlink)$/, 'delete'],
  [/^mset$/, 'bulk_set'],
  [/^(mget|multi|exec|transaction)$/, 'txn'],
  [/^(incrby|decr|decrby|increment)$/, 'incr'],
  [/^(keys|list|range)$/, 'scan'],
  [/^info$/, 'status'],
];

export function rejectUnknownCommand(name: string): never {
  const shown = name.slice(0, NAME_CHARACTERS_MAX);
  const spelling = snakeCase(shown.trim());
  const intended =
    SYNONYMS.find(([pattern]) => pattern.test(spelling))?.[1] ??
    COMMANDS.find((command) => command === spelling) ??
    COMMANDS.find((command) => isMisspelling(spelling, command));
  const suggestion = intended === undefined ? '' : `; did you mean "${intended}"?`;
  throw new Refusal('UNKNOWN_COMMAND', `unknown command ${JSON.stringify(shown)}${suggestion}`);
}
