// check: tells whether a recorded history is linearizable. src/checkers/linearizability does the work.
import { createReadStream } from 'node:fs';
import { basename } from 'node:path';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { parseJson } from '../../../engine/protocol/bytes/parse-json.ts';
import { readLines } from '../../backend/read-lines.ts';
import { checkToJson, describeCheck } from '../../checkers/linearizability/check-text.ts';
import { findUnsafePart, type JsonValue } from '../../checkers/linearizability/json-values.ts';
import { checkedTape } from '../../checkers/recording/history-recording.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { integer } from '../common/client-options.ts';
import { printJson, printLine, remark } from '../common/terminal.ts';
import { checkClients, type ReadHistory, type ReadOptions, readHistory } from './client-history.ts';

interface CheckFlags {
  budget?: number;
  values?: 'plain' | 'keyed';
  appends?: 'list' | 'string';
  initial?: { value: JsonValue };
  nilReads?: 'missing' | 'any';
  html?: string;
  json?: boolean;
}

/** Makes the HTML page `output` of a tape. `file`: where it is from. */
export type WritePage = (rows: Iterable<string>, options: { file: string; output: string }) => Promise<void>;

export function addCheck(program: Command, writePage: WritePage): void {
  program
    .command('check')
    .argument('<file>', 'history (JSON, EDN or Jepsen log) or recording; - reads standard input')
    .description('check a recorded history for linearizability')
    .option(
      '--budget <steps>',
      'maximum number of search steps before the verdict is "undecided"',
      integer(1),
    )
    .addOption(
      new Option('--values <kind>', 'whether values are [key, value] tuples (default: detected)').choices([
        'plain',
        'keyed',
      ]),
    )
    .addOption(
      new Option('--appends <kind>', 'what an append extends (default: detected)').choices([
        'list',
        'string',
      ]),
    )
    .option('--initial <json>', 'initial value of every key (default: the key is missing)', initialValue)
    .addOption(
      new Option('--nil-reads <meaning>', 'what a read that returns nil or null matches').choices([
        'missing',
        'any',
      ]),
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

The command also reads Jepsen's history.edn, history.txt and jepsen.log, and a JSON array. If the verdict depends on a
convention that the file leaves open, the verdict is "undecided" and the message names the option to pass.

The --html page opens at the operations that violate linearizability. If the file is a recording, the page also shows
the nodes. The page works offline.

Examples:
  quorumlab check history.jsonl
  quorumlab check history.jsonl --html history.html
  quorumlab check history.edn --initial 0 --nil-reads any

Exit codes:
  0  ok: the history is linearizable
  1  violation: the history is not linearizable; a minimized counterexample is printed
  2  the verdict is undecided, or the file is invalid; the reason is printed`,
    )
    .action(async (file: string, flags: CheckFlags) => {
      const { values, initial, html, json: _json, ...options } = flags;
      const read = await readFile(file, { keepsRows: html !== undefined, ...(values && { values }) });
      for (const notice of read.notices) remark(notice);
      const checked = checkClients(
        read,
        initial === undefined ? options : { ...options, initial: initial.value },
      );
      if (flags.json === true) printJson(checkToJson(checked) as object);
      else printLine(describeCheck(checked));
      process.exitCode = checked.exitCode;
      if (html === undefined) return;
      try {
        const tape = checkedTape(read.rows, checked, file === '-' ? 'history' : basename(file));
        if (tape !== null) await writePage(tape, { file, output: html });
      } catch (error) {
        // Only a remark, because the exit code is for the verdict.
        remark(`could not write the HTML page: ${(error as Error).message}`);
      }
    });
}

async function readFile(file: string, options: ReadOptions): Promise<ReadHistory> {
  const rows = readLines(file === '-' ? process.stdin : createReadStream(file), 'history');
  try {
    return await readHistory(rows, options);
  } catch (error) {
    throw new UsageError(`cannot read ${file}: ${error instanceof Error ? error.message : error}`);
  } finally {
    await rows.return();
  }
}

/** Wraps the value, because commander replaces a null result. */
function initialValue(text: string): { value: JsonValue } {
  const value = text === 'nil' ? null : parseJson<JsonValue>(text);
  if (value !== undefined && findUnsafePart(value) === null) return { value };
  throw new InvalidArgumentError(`Expected a JSON value, such as 0, null or '"text"'.`);
}
