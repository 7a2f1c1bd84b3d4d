// check: tells whether a recorded history is linearizable. engine/analysis/checks/linearizability does the work.
import { createReadStream } from 'node:fs';
import { basename } from 'node:path';
import type { Command } from 'commander';
import { checkToJson, describeCheck } from '../../../engine/analysis/checks/linearizability/check-text.ts';
import type { ClientHistory } from '../../../engine/analysis/checks/recording/clients.ts';
import { checkedTape } from '../../../engine/analysis/checks/recording/history-recording.ts';
import { readLines } from '../../backend/read-lines.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { integer } from '../common/client-options.ts';
import { printJson, printLine, remark } from '../common/terminal.ts';
import { checkClients, readHistory } from './client-history.ts';

interface CheckFlags {
  budget?: number;
  html?: string;
  json?: boolean;
}

/** Makes the HTML page `output` of a tape. `file`: where it is from. */
export type WritePage = (rows: Iterable<string>, options: { file: string; output: string }) => Promise<void>;

export function addCheck(program: Command, writePage: WritePage): void {
  program
    .command('check')
    .argument('<file>', 'the history or a tape, JSON Lines; - for standard input')
    .description('check a recorded history for linearizability')
    .option('--budget <steps>', 'give up as undecided after so many search steps', integer(1))
    .option('--html <file>', 'make one HTML file that shows the operations')
    .option('--json', 'print the verdict as one line of JSON')
    .addHelpText(
      'after',
      `
One JSON object a line, an invocation and later its completion:
  {"process":0,"type":"invoke","f":"write","key":"x","value":1,"time":10}
  {"process":0,"type":"ok","f":"write","key":"x","value":1,"time":14}
f is read, write, cas (value [expected, new]) or append; type is invoke, ok, fail (it did not happen) or
info (nobody knows). docs/reference/history-format.md has the whole format.

The page of --html is the panel's own window. It opens at the operations that no order explains, with the nodes above
them if the file is a tape that tells of nodes. It needs no server and no network.

Examples:
  quorumlab check history.jsonl
  quorumlab check history.jsonl --html history.html

Exit codes:
  0  ok: some order explains every reply
  1  violation: none does; the smallest failing part is shown
  2  undecided within the budget, or no history; the reason is shown`,
    )
    .action(async (file: string, flags: CheckFlags) => {
      const rows: string[] | null = flags.html === undefined ? null : [];
      const checked = checkClients(
        await readFile(file, rows),
        flags.budget === undefined ? {} : { budget: flags.budget },
      );
      if (flags.json === true) printJson(checkToJson(checked) as object);
      else printLine(describeCheck(checked));
      process.exitCode = checked.exitCode;
      if (flags.html === undefined || rows === null) return;
      try {
        const tape = checkedTape(rows, checked, file === '-' ? 'history' : basename(file));
        if (tape !== null) await writePage(tape, { file, output: flags.html });
      } catch (error) {
        // Only a remark, because the exit code is for the verdict.
        remark(`not drawn: ${(error as Error).message}`);
      }
    });
}

/** Puts every row into `kept`. */
async function readFile(file: string, kept: string[] | null): Promise<ClientHistory> {
  const rows = readLines(file === '-' ? process.stdin : createReadStream(file));
  try {
    return await readHistory(kept === null ? rows : keeping(rows, kept));
  } catch (error) {
    throw new UsageError(`cannot read ${file}: ${error instanceof Error ? error.message : error}`);
  }
}

async function* keeping(rows: AsyncIterable<string>, kept: string[]): AsyncGenerator<string, void> {
  for await (const row of rows) {
    kept.push(row);
    yield row;
  }
}
