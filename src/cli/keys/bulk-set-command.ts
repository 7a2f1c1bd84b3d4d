// bulk-set: many keys in one log entry, all or nothing, or with --batches in several entries.
import { type Command, Option } from 'commander';
import type { BulkItem, Client } from '../../../engine/client/client.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import { itemJson } from '../../../engine/client/item-line.ts';
import type { ItemSizes } from '../../../engine/client/item-sizes.ts';
import { describeTarget } from '../../../engine/client/load-target.ts';
import { RepeatedKeys } from '../../../engine/client/repeated-keys.ts';
import { installHostCodecs } from '../../../engine/node/process/host-codecs.ts';
import { refusalOfItems } from '../../../engine/protocol/operations/write-limits.ts';
import { counted } from '../../analysis/model/counted.ts';
import { type WriteFlags, withClient, withWriteOptions, writeOptions } from '../common/client-options.ts';
import { EXIT_CODES_HELP } from '../common/exit-code.ts';
import { ListOption } from '../common/repeated-options.ts';
import { describeReceipt, printJson, printLine, remark } from '../common/terminal.ts';
import { withValueOption } from '../common/values.ts';
import { BulkSources, type SourceFlags } from './bulk-input/bulk-sources.ts';
import { collectItems, PASS_BATCHES } from './bulk-input/collect-items.ts';
import { ITEM_FORMATS } from './bulk-input/read-items.ts';
import { writeInBatches } from './bulk-set-batches.ts';
import { PositionFile } from './position-file.ts';

type BulkFlags = WriteFlags & SourceFlags;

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
    .addOption(
      new ListOption('-f, --file <file>', 'read items from a JSON, CSV or .env file; - for standard input'),
    )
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
  installHostCodecs(null);
  const sources = await BulkSources.open(args, flags);
  if (!flags.batches) return writeAtomically(await collectItems(sources.validate()), sources, flags);
  const repeats = new RepeatedKeys(new PositionFile());
  for await (const chunk of sources.validate()) for (const item of chunk) repeats.add(item);
  await writeInBatches(sources, repeats, flags);
}

async function writeAtomically(
  items: readonly BulkItem[],
  { sizes, firstRows }: BulkSources,
  flags: BulkFlags,
): Promise<void> {
  // In a bulk_set request, an item that has expired would delete its key.
  const mayExpire = items.some(([, , expiry]) => expiry?.expiresAt !== undefined);
  const { count, receipt } = await withClient(flags, (client) => {
    const options = writeOptions(flags);
    const written = mayExpire
      ? client.bulkLoad(items.map(itemJson), options)
      : client.bulkSet(items, options);
    return written.catch((error: unknown) => explainTooLarge(error, client, items.length, sizes));
  });
  const expired = items.length - count;
  if (flags.json) return printJson({ count, expired, first_rows: firstRows, receipt });
  printLine(`OK ${count}`);
  if (expired > 0) remark(`skipped ${counted(expired, 'expired item')}`);
  remark(describeReceipt(receipt));
}

/** Replaces an error about a limit with one that names the item, or else the way out for a request that is too large. */
async function explainTooLarge(
  error: unknown,
  client: Client,
  items: number,
  sizes: ItemSizes,
): Promise<never> {
  if (!(error instanceof ClientError) || error.code !== 'TOO_LARGE' || error.outcome !== 'definite')
    throw error;
  const { limits } = await describeTarget(client).catch(() => ({ limits: null }));
  const refusal = limits && sizes.refusal(limits);
  if (refusal !== null) throw new ClientError(refusal, error);
  if (items === 1) throw error;
  // A node checks the size of a request before it counts the items, so its message may not name the lower limit.
  const cause = (limits && refusalOfItems(items, limits)) ?? error.message;
  throw new ClientError(`${cause}. ${PASS_BATCHES}`, error);
}
