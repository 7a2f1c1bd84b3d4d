// wal: the commands on a stopped node's log. `wal dump` is here, the others are in wal-verify.ts and wal-repair.ts.
import type { Command } from 'commander';
import { type InspectedRecord, inspectLog } from '../../../engine/storage/log/log-inspect.ts';
import { integer } from '../common/client-options.ts';
import { CliExitCode } from '../common/exit-code.ts';
import { printJson, printLine, remark } from '../common/terminal.ts';
import { type NodeFolder, requireLog, withNodeFolder } from './node-folder.ts';
import { recordLines, recordMembers } from './record-text.ts';
import { addWalRepair } from './wal-repair.ts';
import { addWalVerify } from './wal-verify.ts';

interface DumpFlags {
  from?: number;
  to?: number;
  limit?: number;
  json?: true;
}

export function addWal(program: Command): void {
  const wal = program
    .command('wal')
    .description("dump, verify or repair a stopped node's write-ahead log")
    .addHelpText(
      'after',
      `
These commands lock the data directory of a stopped node while they run. With "cluster --data-dir data", the
directories are data/n1, data/n2 and so on. See docs/internals/storage-format.md for the file format.

Examples:
  quorumlab wal verify data/n1
  quorumlab wal dump data/n1 --from 41 --to 97
  quorumlab wal repair data/n1`,
    );
  addDump(wal);
  addWalVerify(wal);
  addWalRepair(wal);
}

function addDump(wal: Command): void {
  wal
    .command('dump')
    .argument('<dir>', 'data directory of a stopped node')
    .description('print every record of the log with its byte offset, oldest segment first')
    .option('--from <index>', 'first entry index to print', integer(1))
    .option('--to <index>', 'last entry index to print (inclusive)', integer(1))
    .option('--limit <records>', 'maximum number of records to print', integer(1))
    .option('--json', 'print one line of JSON per record')
    .addHelpText(
      'after',
      `
Offsets are in bytes from the start of the segment file named above them. With --from or --to, only entries are
printed. Invalid records are always printed, with a hex dump. If an index appears again later in the log, the later
entry replaces the earlier one and all entries after it. A batch's trailer has its own line only after damage, or with
--json.

Examples:
  quorumlab wal dump data/n1
  quorumlab wal dump data/n1 --from 41 --to 97
  quorumlab wal dump data/n1 --limit 20
  quorumlab wal dump data/n1 --json | jq 'select(.command.key == "colour")'

Exit codes:
  0  all records read are intact
  1  a record is invalid; "quorumlab wal verify" distinguishes a torn tail from corruption
  2  the directory does not exist, contains no log, or is in use
  3  a disk read failed`,
    )
    .action(async (folder: string, flags: DumpFlags) => {
      const hadBad = await withNodeFolder(folder, (held) => dump(held, flags));
      if (hadBad) process.exitCode = CliExitCode.negative;
    });
}

/** Returns true when a damaged record was read. */
async function dump(folder: NodeFolder, flags: DumpFlags): Promise<boolean> {
  requireLog(folder);
  const limit = flags.limit ?? Number.POSITIVE_INFINITY;
  let file = '';
  let printed = 0;
  let hadBad = false;
  let isBatchDamaged = false;
  for await (const record of inspectLog(folder.fs, folder.path)) {
    // The reader has closed the pipe, as `| head` does.
    if (!process.stdout.writable) break;
    if (record.kind === 'bad' && !record.givenUp) hadBad = true;
    const isImplied = record.kind === 'trailer' && !isBatchDamaged && !flags.json;
    if (record.kind !== 'entry') isBatchDamaged = record.kind === 'bad';
    if (isImplied || !isWanted(record, flags)) continue;
    if (printed === limit) {
      remark(`output limited to ${limit} records; the log contains more`);
      break;
    }
    printed++;
    if (flags.json) {
      printJson(recordMembers(record));
      continue;
    }
    if (record.file !== file) printLine(record.file);
    file = record.file;
    for (const line of recordLines(record)) printLine(line);
  }
  return hadBad;
}

function isWanted(record: InspectedRecord, { from, to }: DumpFlags): boolean {
  if (record.kind === 'bad' || (from === undefined && to === undefined)) return true;
  return record.kind === 'entry' && record.index >= (from ?? 1) && record.index <= (to ?? record.index);
}
