// bulk-set: many keys in one log entry, all or nothing.
import { createReadStream } from 'node:fs';
import type { Command } from 'commander';
import { readItem } from '../../../engine/client/backup-file.ts';
import type { BulkItem } from '../../../engine/client/client.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { type WriteFlags, withClient, withWriteOptions, writeOptions } from '../common/client-options.ts';
import { EXIT_CODES_HELP } from '../common/exit-code.ts';
import { describeReceipt, printJson, printLine, remark } from '../common/terminal.ts';
import {
  parseValue,
  readStandardInput,
  readWhole,
  textOf,
  type ValueFlags,
  withValueOption,
} from '../common/values.ts';

interface BulkFlags extends WriteFlags, ValueFlags {
  file?: string;
}

export function addBulkSet(program: Command): void {
  withValueOption(
    withWriteOptions(
      program
        .command('bulk-set')
        .description('set several keys atomically')
        .argument('[items...]', 'key=value pairs'),
    ),
  )
    .option(
      '-f, --file <file>',
      'read items from a file with {"key":k,"value":v} or [k,v] on each line; - for standard input',
    )
    .addHelpText(
      'after',
      `
Without arguments or --file, items are read from standard input. All items are
written in one log entry, so readers see all of them or none. If a key appears
twice, the last value is stored. By default, a node accepts up to 10,000 items
(setting bulkItemsMax).

Examples:
  quorumlab bulk-set a=1 b=2 c=3
  quorumlab bulk-set --file users.jsonl
  quorumlab scan user: --all --lines | quorumlab bulk-set -e 127.0.0.1:8001    # copy keys to another cluster
${EXIT_CODES_HELP}`,
    )
    .action(async (args: string[], flags: BulkFlags) => {
      const items = args.map((arg) => itemFromArgument(arg, flags));
      const file = flags.file ?? (args.length === 0 ? '-' : null);
      // There may be more than a call takes arguments.
      if (file !== null) for (const item of parseJsonLines(await readItems(file))) items.push(item);
      if (items.length === 0)
        throw new UsageError(
          'no items to set: pass key=value arguments, --file, or JSON lines on standard input',
        );
      const { count, receipt } = await withClient(flags, (client) =>
        client.bulkSet(items, writeOptions(flags)),
      );
      if (flags.json) printJson({ count, receipt });
      else {
        printLine(`OK ${count}`);
        remark(describeReceipt(receipt));
      }
    });
}

async function readItems(file: string): Promise<string> {
  const what = 'the list of items';
  if (file === '-') return textOf(await readStandardInput(what), what);
  const bytes = await readWhole(createReadStream(file), file).catch((error: Error) => {
    throw new UsageError(`--file: ${error.message}`);
  });
  return textOf(bytes, file);
}

function itemFromArgument(argument: string, flags: ValueFlags): BulkItem {
  const equals = argument.indexOf('=');
  if (equals < 1) throw new UsageError(`invalid item "${argument}": expected key=value`);
  return [argument.slice(0, equals), parseValue(argument.slice(equals + 1), flags)];
}

/** Empty lines are skipped. Throws a UsageError with the line's number. */
function parseJsonLines(text: string): BulkItem[] {
  const items: BulkItem[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    if (line.trim() === '') continue;
    const item = readItem(line);
    if (typeof item === 'string') throw new UsageError(`invalid item on line ${index + 1}: ${item}`);
    items.push(item);
  }
  return items;
}
