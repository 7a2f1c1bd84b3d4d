// bulk-set: many keys in one log entry, all or nothing.
import { createReadStream, existsSync, statSync } from 'node:fs';
import { type Command, Option } from 'commander';
import type { BulkItem } from '../../../engine/client/client.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import { withoutExpired } from '../../../engine/client/expired-items.ts';
import { DEFAULT_JSON_LIMITS } from '../../../engine/protocol/json-lines/line.ts';
import { counted } from '../../analysis/model/counted.ts';
import { Refusal } from '../../shared/console/arguments.ts';
import { Brackets, isOpeningBracket, startsLikeJson } from '../../shared/console/brackets.ts';
import { parseJsonBatch } from '../../shared/console/json-request.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { type WriteFlags, withClient, withWriteOptions, writeOptions } from '../common/client-options.ts';
import { EXIT_CODES_HELP } from '../common/exit-code.ts';
import { describeReceipt, printJson, printLine, remark } from '../common/terminal.ts';
import { parseValue, type ValueFlags, withValueOption } from '../common/values.ts';
import { type InputFlags, ITEM_FORMATS, readItems } from './bulk-input/read-items.ts';

interface BulkFlags extends WriteFlags, InputFlags {
  file?: string;
}

export function addBulkSet(program: Command): void {
  withValueOption(
    withWriteOptions(
      program
        .command('bulk-set')
        .aliases(['bulk_set', 'mset'])
        .description('set several keys atomically')
        .argument('[items...]', 'key=value pairs, alternating keys and values, or one JSON object or array'),
    ),
  )
    .option('-f, --file <file>', 'read items from a JSON, CSV or .env file; - for standard input')
    .addOption(new Option('--format <format>', 'the input format (default: detected)').choices(ITEM_FORMATS))
    .option('--header', 'treat the first CSV row as a header')
    .option('--no-header', 'treat the first CSV row as an item')
    .addHelpText(
      'after',
      `
Without arguments or --file, items are read from standard input. All items are
written in one log entry, so readers see all of them or none. If a key appears
twice, the last value is stored. By default, a node accepts up to 10,000 items
(setting bulkItemsMax).

Input formats, each optionally compressed with gzip:
  JSON   {"key":k,"value":v} or [k,v] on each line, or one array of these
  CSV    a key and a value in each row, separated by a comma, semicolon or tab;
         the header key,value is optional
  .env   NAME=value on each line, with optional quotes, export and # comments

A JSON object, or CSV with a header, may also have ttl_ms or expires_at (Unix
time in milliseconds). CSV and .env values are text unless you pass --parse.

Examples:
  quorumlab bulk-set a=1 b=2 c=3
  quorumlab bulk-set a 1 b 2
  quorumlab bulk-set --file users.jsonl
  quorumlab bulk-set --file prices.csv --format csv-semicolon
  quorumlab scan user: --all --lines | quorumlab bulk-set -e 127.0.0.1:8001    # copy keys to another cluster
${EXIT_CODES_HELP}`,
    )
    .action(async (args: string[], flags: BulkFlags) => {
      const items = itemsFromArguments(args, flags);
      const file = flags.file ?? (args.length === 0 ? '-' : null);
      // There may be more than a call takes arguments.
      if (file !== null) for (const item of await itemsFromFile(file, flags)) items.push(item);
      if (items.length === 0)
        throw new UsageError('no items to set: pass key=value arguments, --file, or items on standard input');
      await writeItems(items, flags);
    });
}

async function writeItems(items: readonly BulkItem[], flags: BulkFlags): Promise<void> {
  const { count, expired, receipt } = await withClient(flags, async (client) => {
    const live = await withoutExpired(client, items);
    const expired = items.length - live.length;
    if (live.length === 0) return { count: 0, expired, receipt: null };
    const written = await client
      .bulkSet(live, writeOptions(flags))
      .catch((error) => explainTooLarge(error, live.length));
    return { ...written, expired };
  });
  if (flags.json) return printJson({ count, expired, receipt });
  printLine(`OK ${count}`);
  if (expired > 0) remark(`skipped ${counted(expired, 'expired item')}`);
  if (receipt !== null) remark(describeReceipt(receipt));
}

/** A node checks the size of a request before it counts the items, so its message may not name the lower limit. */
function explainTooLarge(error: unknown, items: number): never {
  const { bulkItemsMax } = DEFAULT_JSON_LIMITS;
  const isTooLarge = error instanceof ClientError && error.code === 'TOO_LARGE';
  if (isTooLarge && items > bulkItemsMax && !error.message.includes('bulkItemsMax')) {
    const reason = error.message.replace(/; split the request.*/, '');
    error.message = `a write of ${counted(items, 'item')} is over the default limit of ${counted(bulkItemsMax, 'item')} (setting bulkItemsMax). Split the input; raising that setting is not enough, because ${reason}`;
  }
  throw error;
}

async function itemsFromFile(file: string, flags: BulkFlags): Promise<BulkItem[]> {
  if (file === '-' && process.stdin.isTTY)
    throw new UsageError('the list of items is missing: pass it as an argument or on standard input');
  const source = file === '-' ? process.stdin : createReadStream(file);
  const list = await readItems(source, file, flags).catch((error: Error) => {
    throw 'syscall' in error ? new UsageError(`--file: ${error.message}`) : error;
  });
  for (const notice of list.notices()) remark(notice);
  return list.items;
}

/** Reads one JSON batch, `a=1 b=2`, or `a 1 b 2` if there is no --file and no key contains `=`. */
function itemsFromArguments(args: readonly string[], flags: BulkFlags): BulkItem[] {
  const [first = ''] = args;
  if (args.length === 1 && isOpeningBracket(first[0]) && equalsIn(first) < 0) return itemsFromJson(first);
  const keys = args.filter((_, at) => at % 2 === 0);
  if (flags.file !== undefined || keys.some((key) => key === '' || equalsIn(key) >= 0))
    return args.map((argument) => itemFromArgument(argument, flags));
  const file = keys.find((key) => existsSync(key) && !statSync(key).isDirectory());
  if (file !== undefined)
    throw new UsageError(`"${file}" is a file: read it with --file, or write key=value to use it as a key`);
  if (args.length % 2 === 1)
    throw new UsageError(`the key "${args.at(-1)}" has no value: expected key=value, or a key and a value`);
  return keys.map((key, at) => [key, parseValue(args[2 * at + 1] ?? '', flags)]);
}

/** Returns the position of the first `=` after the brackets with which the argument may start, or -1. */
function equalsIn(argument: string): number {
  if (!isOpeningBracket(argument[0])) return argument.indexOf('=');
  const end = new Brackets(argument).endOf(0);
  return end === null && startsLikeJson(argument, 0) ? -1 : argument.indexOf('=', end ?? 0);
}

function itemsFromJson(json: string): BulkItem[] {
  if (!new Brackets(json).isJson(json))
    throw new UsageError(
      `invalid item "${json}": expected key=value or valid JSON. In a shell, put JSON in single quotes`,
    );
  try {
    const command = parseJsonBatch(json);
    const [batch] = command.type === 'operations' ? command.operations : [];
    const items = batch?.command === 'bulk_set' ? batch.items : [];
    return items.map(({ key, value, ...expiry }) => [key, value, expiry]);
  } catch (error) {
    throw error instanceof Refusal ? new UsageError(error.message) : error;
  }
}

function itemFromArgument(argument: string, flags: ValueFlags): BulkItem {
  const equals = equalsIn(argument);
  if (equals < 1)
    throw new UsageError(
      `invalid item "${argument}": expected key=value, as in "quorumlab bulk-set a=1 b=2"`,
    );
  return [argument.slice(0, equals), parseValue(argument.slice(equals + 1), flags)];
}
