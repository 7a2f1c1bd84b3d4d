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
        .description('set many keys at once: all of them or none, whatever fails')
        .argument('[items...]', 'key=value'),
    ),
  )
    .option('-f, --file <file>', 'JSON Lines: {"key":k,"value":v} or [k,v] on each; - is standard input')
    .addHelpText(
      'after',
      `
Items come from the arguments, from --file, or from standard input when neither is given. They travel as one
log entry: no reader sees some of them, and two bulk writes of the same keys never mix. A later item with
the same key wins. A node takes 10,000 items unless told otherwise.

Examples:
  quorumlab bulk-set a=1 b=2 c=3
  quorumlab bulk-set --file users.jsonl
  quorumlab scan user: --all --lines | quorumlab bulk-set -e 127.0.0.1:8001      copy to another cluster
${EXIT_CODES_HELP}`,
    )
    .action(async (args: string[], flags: BulkFlags) => {
      const items = args.map((arg) => itemFromArgument(arg, flags));
      const file = flags.file ?? (args.length === 0 ? '-' : null);
      // There may be more than a call takes arguments.
      if (file !== null) for (const item of parseJsonLines(await readItems(file))) items.push(item);
      if (items.length === 0) throw new UsageError('there are no items: nothing to set');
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
  if (equals < 1) throw new UsageError(`"${argument}" is no item: write key=value`);
  return [argument.slice(0, equals), parseValue(argument.slice(equals + 1), flags)];
}

/** Empty lines are skipped. Throws a UsageError with the line's number. */
function parseJsonLines(text: string): BulkItem[] {
  const items: BulkItem[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    if (line.trim() === '') continue;
    const item = readItem(line);
    if (typeof item === 'string') throw new UsageError(`line ${index + 1} is no item: ${item}`);
    items.push(item);
  }
  return items;
}
