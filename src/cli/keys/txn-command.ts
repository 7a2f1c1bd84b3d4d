// txn: carries out a transaction, given as in the console or as JSON as in docs/reference/json-protocol.md.

import type { Command } from 'commander';
import { ClientError } from '../../../engine/client/client-error.ts';
import { JsonText } from '../../../engine/protocol/bytes/json-text.ts';
import type { TransactionResult } from '../../../engine/protocol/json-lines/client-result.ts';
import { readLines } from '../../backend/read-lines.ts';
import { withFailedOperation } from '../../shared/console/operation-text.ts';
import { resultLine } from '../../shared/console/result-line.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { type WriteFlags, withClient, withWriteOptions, writeOptions } from '../common/client-options.ts';
import { CliExitCode, EXIT_CODES_HELP } from '../common/exit-code.ts';
import { describeReceipt, printJson, printLine, remark } from '../common/terminal.ts';
import { shownInline, valueMembers } from '../common/values.ts';
import { parseTransaction } from './txn-input.ts';

export function addTxn(program: Command): void {
  withWriteOptions(
    program
      .command('txn')
      .description('run a conditional transaction atomically')
      .argument(
        '[transaction]',
        '"if … then … else …" as one argument, or a JSON object (default: standard input)',
      ),
  )
    .addHelpText(
      'after',
      `
The text form is "if CONDITIONS then OPERATIONS else OPERATIONS". Join conditions
with "and": k = v, k != v, k < v, k > v, k exists, k missing, k revision = 12.
Separate operations with semicolons or newlines. Lines that start with # are
comments. Use straight quotes, not curly ones. Standard input can have up to
1,000,000 lines, 48 Mi characters and 500,000 JSON values.

The JSON form is {"compare":[…],"then":[…],"else":[…]}. A condition has "key" and
one of "value", "revision" (0 for a missing key) or "exists". With "value" or
"revision", "op" can be "=", "!=", "<" or ">". An operation is a request of the
JSON protocol. If one fails, the transaction is rolled back, unless "on_failure"
is "continue".

The exit code is 1 if a condition is false.

Examples:
  quorumlab txn 'if lock missing then set lock me --ttl 30s; incr holders else get lock'
  quorumlab txn '{"compare":[{"key":"lock","exists":false}],"then":[{"command":"set","key":"lock","value":"me","ttl_ms":30000}]}'
  quorumlab txn < transfer.json
${EXIT_CODES_HELP}`,
    )
    .action(async (text: string | undefined, flags: WriteFlags) => {
      const request = parseTransaction(text ?? (await readTransaction()));
      const done = await withClient(flags, (client) =>
        client.txn(request, writeOptions(flags)).catch((error: unknown) => {
          // JSON input and output keep the error of the JSON protocol.
          if (error instanceof ClientError && !flags.json && !(request instanceof JsonText))
            error.message = withFailedOperation(error.message, request);
          throw error;
        }),
      );
      if (flags.json) printJson({ ...done, results: done.results.map(resultMembers) });
      else {
        printLine(done.succeeded ? 'then' : 'else');
        const operations = request instanceof JsonText ? [] : request[done.succeeded ? 'success' : 'failure'];
        for (const [at, result] of done.results.entries()) {
          printLine(`  ${resultLine(result, shownInline, operations?.[at]).text}`);
        }
        remark(describeReceipt(done.receipt));
      }
      if (!done.succeeded) process.exitCode = CliExitCode.negative;
    });
}

/** No node accepts a longer request. */
const CHARACTERS_MAX = 48 * 1024 * 1024;
const LINES_MAX = 1_000_000;

async function readTransaction(): Promise<string> {
  if (process.stdin.isTTY)
    throw new UsageError('the transaction is missing: pass it as an argument or on standard input');
  const lines: string[] = [];
  let characters = 0;
  for await (const line of readLines(process.stdin, 'transaction')) {
    characters += line.length;
    if (lines.push(line) > LINES_MAX || characters > CHARACTERS_MAX) {
      const [maxLines, maxCharacters] = [LINES_MAX, CHARACTERS_MAX].map((max) => max.toLocaleString('en-US'));
      throw new UsageError(
        `the transaction exceeds the limit of ${maxLines} lines or ${maxCharacters} characters`,
      );
    }
  }
  return lines.join('\n');
}

function resultMembers({ value, ...rest }: TransactionResult): Record<string, unknown> {
  return { ...rest, ...valueMembers(value) };
}
