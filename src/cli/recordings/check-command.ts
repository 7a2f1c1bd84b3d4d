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
    .argument('<file>', 'history or recording in JSON Lines format; - reads standard input')
    .description('check a recorded history for linearizability')
    .option(
      '--budget <steps>',
      'maximum number of search steps before the verdict is "undecided"',
      integer(1),
    )
    .option('--html <file>', 'write a standalone HTML page that shows the operations')
    .option('--json', 'print the verdict as one line of JSON')
    .addHelpText(
      'after',
      `
A history has one JSON object per line. Each operation consists of an invocation and a completion:
  {"process":0,"type":"invoke","f":"write","key":"x","value":1,"time":10}
  {"process":0,"type":"ok","f":"write","key":"x","value":1,"time":14}
"f" is read, write, cas (with the value [expected, new]) or append. "type" is invoke, ok, fail (the operation had no
effect) or info (the outcome is unknown). See docs/reference/history-format.md for the full format.

The --html page opens at the operations that violate linearizability. If the file is a recording, the page also shows
the nodes. The page works offline.

Examples:
  quorumlab check history.jsonl
  quorumlab check history.jsonl --html history.html

Exit codes:
  0  ok: the history is linearizable
  1  violation: the history is not linearizable; a minimized counterexample is printed
  2  the search exceeded its budget, or the file is invalid; the reason is printed`,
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
        remark(`could not write the HTML page: ${(error as Error).message}`);
      }
    });
}

/** Puts every row into `kept`. */
async function readFile(file: string, kept: string[] | null): Promise<ClientHistory> {
  const rows = readLines(file === '-' ? process.stdin : createReadStream(file), 'history');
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
