// bulk-set: many keys in one log entry, all or nothing, or with --batches in several entries.
import { createReadStream } from 'node:fs';
import { type Command, Option } from 'commander';
import type { BulkItem } from '../../../engine/client/client.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import { itemJson } from '../../../engine/client/item-line.ts';
import { RepeatedKeys } from '../../../engine/client/repeated-keys.ts';
import { DEFAULT_JSON_LIMITS } from '../../../engine/protocol/json-lines/line.ts';
import { counted } from '../../analysis/model/counted.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { type WriteFlags, withClient, withWriteOptions, writeOptions } from '../common/client-options.ts';
import { EXIT_CODES_HELP } from '../common/exit-code.ts';
import { describeReceipt, printJson, printLine, remark } from '../common/terminal.ts';
import { withValueOption } from '../common/values.ts';
import { itemsFromArguments } from './bulk-input/argument-items.ts';
import { collectItems, PASS_BATCHES } from './bulk-input/collect-items.ts';
import { ItemList } from './bulk-input/item-list.ts';
import { type InputFlags, ITEM_FORMATS, readItems } from './bulk-input/read-items.ts';
import { writeInBatches } from './bulk-set-batches.ts';
import { rereadableInput } from './rereadable-input.ts';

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
    .addOption(
      new Option('--batches', 'write an input of any size in several log entries, not atomically').conflicts([
        'session',
        'seq',
      ]),
    )
    .addHelpText(
      'after',
      `
Without arguments or --file, items are read from standard input. All items are
written in one log entry, so readers see all of them or none. By default, a node
accepts up to 10,000 items (setting bulkItemsMax). --batches validates the whole
input, and then writes it in batches. If a key appears twice, its last item
decides; if that item has expired, the key is not changed.

Input formats, each optionally compressed with gzip:
  JSON   {"key":k,"value":v} or [k,v] on each line, or one array of these
  CSV    a key and a value in each row, separated by a comma, semicolon or tab;
         a first row that could be a header needs --header or --no-header,
         unless it is key,value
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
    .action(bulkSet);
}

async function bulkSet(args: string[], flags: BulkFlags): Promise<void> {
  const given = itemsFromArguments(args, flags);
  const file = flags.file ?? (args.length === 0 ? '-' : null);
  if (file === '-' && process.stdin.isTTY)
    throw new UsageError('the list of items is missing: pass it as an argument or on standard input');
  const path = file !== null && flags.batches ? await rereadableInput(file) : file;
  async function* chunks(list: ItemList): AsyncGenerator<BulkItem[], void, undefined> {
    yield given;
    if (file === null || path === null) return;
    try {
      yield* readItems(path === '-' ? process.stdin : createReadStream(path), file, flags, list);
    } catch (error) {
      throw error instanceof Error && 'syscall' in error ? new UsageError(`--file: ${error.message}`) : error;
    }
  }
  const list = new ItemList(flags);
  const finishReading = (): void => {
    for (const notice of list.notices()) remark(notice);
    if (given.length + list.count === 0)
      throw new UsageError('no items to set: pass key=value arguments, --file, or items on standard input');
  };
  if (flags.batches) {
    const repeats = new RepeatedKeys();
    for await (const chunk of chunks(list)) for (const item of chunk) repeats.add(item);
    finishReading();
    return writeInBatches(chunks(new ItemList(flags)), repeats, flags);
  }
  const items = await collectItems(chunks(list));
  finishReading();
  await writeAtomically(items, flags);
}

async function writeAtomically(items: readonly BulkItem[], flags: BulkFlags): Promise<void> {
  // In a bulk_set request, an item that has expired would delete its key.
  const mayExpire = items.some(([, , expiry]) => expiry?.expiresAt !== undefined);
  const { count, receipt } = await withClient(flags, (client) =>
    mayExpire
      ? client.bulkLoad(items.map(itemJson), writeOptions(flags))
      : client.bulkSet(items, writeOptions(flags)),
  ).catch((error: unknown) => explainTooLarge(error, items.length));
  const expired = items.length - count;
  if (flags.json) return printJson({ count, expired, receipt });
  printLine(`OK ${count}`);
  if (expired > 0) remark(`skipped ${counted(expired, 'expired item')}`);
  remark(describeReceipt(receipt));
}

/** Adds the way out to an error about the size of the whole request. */
function explainTooLarge(error: unknown, items: number): never {
  if (!(error instanceof ClientError) || items === 1 || /(key|value)BytesMax/.test(error.message))
    throw error;
  if (error.code !== 'TOO_LARGE' && !error.message.includes('too many operations')) throw error;
  const { bulkItemsMax } = DEFAULT_JSON_LIMITS;
  const reason = error.message.replace(/; split the request.*/, '');
  // A node checks the size of a request before it counts the items, so its message may not name the lower limit.
  const hasOtherLimit =
    error.code === 'TOO_LARGE' && items > bulkItemsMax && !reason.includes('bulkItemsMax');
  const cause = hasOtherLimit
    ? `a write of ${counted(items, 'item')} is over the default limit of ${counted(bulkItemsMax, 'item')} (setting bulkItemsMax), and ${reason}`
    : reason;
  error.message = `${cause}. ${PASS_BATCHES}`;
  throw error;
}
