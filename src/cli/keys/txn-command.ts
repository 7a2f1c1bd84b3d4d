// txn: carries out a transaction, given as in the console or as JSON as in docs/reference/json-protocol.md.

import type { Command } from 'commander';
import { namesSession } from '../../../engine/client/options.ts';
import { JsonText } from '../../../engine/protocol/bytes/json-text.ts';
import type { TransactionRequest } from '../../../engine/protocol/json-lines/client-operation.ts';
import type { TransactionResult } from '../../../engine/protocol/json-lines/client-result.ts';
import { parseConsoleLine } from '../../shared/console/grammar.ts';
import { resultLine } from '../../shared/console/result-line.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { type WriteFlags, withClient, withWriteOptions, writeOptions } from '../common/client-options.ts';
import { CliExitCode, EXIT_CODES_HELP } from '../common/exit-code.ts';
import { describeReceipt, printJson, printLine, remark } from '../common/terminal.ts';
import { readStandardInput, shownInline, textOf, valueMembers } from '../common/values.ts';

export function addTxn(program: Command): void {
  withWriteOptions(
    program
      .command('txn')
      .description('compare keys, then do one list of operations or another, all in one step')
      .argument(
        '[transaction]',
        'if … then … else …, in quotes, or {"compare":[…],"then":[…],"else":[…]}; standard input when it is left out',
      ),
  )
    .addHelpText(
      'after',
      `
In words it is as in the console; a line end counts as a semicolon, and a line that begins with # is left out.
As JSON, a condition is {"key":k} with "value":v, "revision":n (0: no such key) or "exists":true, and for the first two
"op":"=", "!=", "<" or ">". An operation is {"command":c,…}, as on a line of the protocol. One that fails undoes
all, unless "on_failure" is "continue".

Examples:
  quorumlab txn 'if lock missing then set lock me --ttl 30s; incr holders else get lock'
  quorumlab txn '{"compare":[{"key":"lock","exists":false}],"then":[{"command":"set","key":"lock","value":"me","ttl_ms":30000}]}'
  quorumlab txn < transfer.json
${EXIT_CODES_HELP}`,
    )
    .action(async (text: string | undefined, flags: WriteFlags) => {
      const what = 'the transaction';
      const request = parseTransaction(text ?? textOf(await readStandardInput(what), what));
      const done = await withClient(flags, (client) => client.txn(request, writeOptions(flags)));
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

/** JSON is only checked for being that: the node checks the rest, and says what is wrong. */
function parseTransaction(text: string): JsonText | TransactionRequest {
  if (!text.trimStart().startsWith('{')) {
    const line = parseConsoleLine(`txn\n${text}`);
    if (line.ok && line.command?.type === 'txn') return line.command.request;
    throw new UsageError(line.ok ? 'this is no transaction' : line.message);
  }
  let members: object;
  try {
    members = JSON.parse(text) as object;
  } catch (error) {
    throw new UsageError(`the transaction is no JSON: ${(error as Error).message}`);
  }
  if (namesSession(members))
    throw new UsageError('a session is given as --session and --seq, not in the JSON');
  return new JsonText(text);
}

function resultMembers({ value, ...rest }: TransactionResult): Record<string, unknown> {
  return { ...rest, ...valueMembers(value) };
}
