// Reads the items that are arguments of bulk-set.
import { existsSync, statSync } from 'node:fs';
import type { BulkItem } from '../../../../engine/client/client.ts';
import { shellWord } from '../../../../engine/protocol/bytes/shell-word.ts';
import { Refusal } from '../../../shared/console/arguments.ts';
import { Brackets, isOpeningBracket } from '../../../shared/console/brackets.ts';
import { ambiguityOfBatch, equalsIn, type Item } from '../../../shared/console/guards/batch-forms.ts';
import { rejectJsonPaths } from '../../../shared/console/guards/quoted-paths.ts';
import { refusalOfBatchField } from '../../../shared/console/guards/repeated-fields.ts';
import { parseJsonBatch } from '../../../shared/console/json-request.ts';
import { UsageError } from '../../../shared/usage-error.ts';
import { parseValue, type ValueFlags } from '../../common/values.ts';

/** Reads one JSON batch, `a=1 b=2`, or `a 1 b 2` if there is no --file and no key contains `=`. */
export function itemsFromArguments(
  args: readonly string[],
  flags: ValueFlags & { file?: readonly string[] },
): BulkItem[] {
  const [first = ''] = args;
  if (args.length === 1 && isOpeningBracket(first[0]) && equalsIn(first) < 0) return itemsFromJson(first);
  const keys = args.filter((_, at) => at % 2 === 0);
  const arePairs = flags.file !== undefined || keys.some((key) => key === '' || equalsIn(key) >= 0);
  const items = arePairs ? args.map(pairOf) : itemsInTurn(args, keys);
  const words = args.map((text) => ({ text, equals: equalsIn(text), quoted: false }));
  const ambiguity = ambiguityOfBatch(words, arePairs, writeJson);
  if (ambiguity !== null) throw new UsageError(ambiguity);
  return items.map(([key, text]) => [key, parseValue(text, flags)]);
}

function itemsInTurn(args: readonly string[], keys: readonly string[]): Item[] {
  const file = keys.find((key) => existsSync(key) && !statSync(key).isDirectory());
  if (file !== undefined)
    throw new UsageError(`"${file}" is a file: read it with --file, or write key=value to use it as a key`);
  if (args.length % 2 === 1)
    throw new UsageError(`the key "${args.at(-1)}" has no value: expected key=value, or a key and a value`);
  return keys.map((key, at) => [key, args[2 * at + 1] ?? '']);
}

function pairOf(argument: string): Item {
  const equals = equalsIn(argument);
  if (equals < 1)
    throw new UsageError(
      `invalid item "${argument}": expected key=value, as in "quorumlab bulk-set a=1 b=2"`,
    );
  return [argument.slice(0, equals), argument.slice(equals + 1)];
}

function itemsFromJson(json: string): BulkItem[] {
  if (!new Brackets(json).isJson(json))
    throw new UsageError(
      `invalid item "${json}": expected key=value or valid JSON. In a shell, put JSON in single quotes`,
    );
  const repetition = refusalOfBatchField(json);
  if (repetition !== null) throw new UsageError(repetition);
  try {
    const command = parseJsonBatch(json);
    rejectJsonPaths(json);
    const [batch] = command.type === 'operations' ? command.operations : [];
    const items = batch?.command === 'bulk_set' ? batch.items : [];
    return items.map(({ key, value, ...expiry }) => [key, value, expiry]);
  } catch (error) {
    throw error instanceof Refusal ? new UsageError(error.message) : error;
  }
}

/** A shell removes quotes, so only JSON shows where a key ends. */
function writeJson(items: readonly Item[]): string {
  return shellWord(JSON.stringify(items));
}
