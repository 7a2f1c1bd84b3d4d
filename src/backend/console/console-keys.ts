// The console's key commands, through engine/client as any program would send them.

import type { Client } from '../../../engine/client/client-api.ts';
import type {
  TransactionOperation,
  TransactionRequest,
} from '../../../engine/protocol/json-lines/client-operation.ts';
import type { TransactionResult } from '../../../engine/protocol/json-lines/client-result.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { counted } from '../../shared/console/counted.ts';
import { type Formatted, formatTtlResults, type ReplyFormat } from '../../shared/console/reply-format.ts';
import { resultLine } from '../../shared/console/result-line.ts';
import { type Answer, shownKey, shownValue } from './console-values.ts';

const KEY_TYPES = ['operations', 'txn', 'scan', 'ping'] as const;
/** Nothing more is read for an answer that is so long. */
const ANSWER_CHARS_MAX = 8 * 1024 * 1024;
const ALL_THAT_FIT = 'the console cannot show more';
/** Of the keys of one `get`. */
const READS_AT_ONCE = 4;
/** Of a scan: well below what a node gives at once. */
const PAGE_KEYS = 1000;

export type KeyCommand = Extract<ConsoleCommand, { type: (typeof KEY_TYPES)[number] }>;

/** The methods that key commands use. */
export type KeyClient = Pick<Client, 'run' | 'txn' | 'scanPage' | 'ping'>;

export function isKeyCommand(command: ConsoleCommand): command is KeyCommand {
  return KEY_TYPES.some((type) => type === command.type);
}

export async function answerKeyCommand(client: KeyClient, command: Formatted<KeyCommand>): Promise<Answer> {
  switch (command.type) {
    case 'operations':
      return command.operations.length > 1 && command.operations[0]?.command === 'get'
        ? readValues(client, command.operations)
        : answerOperations(client, command.operations, command.format);
    case 'txn':
      return answerTransaction(client, command.request);
    case 'scan':
      return scanKeys(client, command);
    case 'ping': {
      const { receipt } = await client.ping();
      return { lines: [{ tone: 'ok', text: 'PONG' }], receipt };
    }
  }
}

async function answerOperations(
  client: KeyClient,
  operations: readonly TransactionOperation[],
  format?: ReplyFormat,
): Promise<Answer> {
  const results = await Promise.all(operations.map((operation) => client.run(operation)));
  const receipt = results.at(-1)?.receipt ?? null;
  if (format !== undefined)
    return { lines: [{ tone: 'value', text: formatTtlResults(results, format) }], receipt };
  const lines =
    operations.length === 1
      ? results.map((result) => resultLine(result, shownValue, operations[0]))
      : results.map((result, at) => lineOf(operations[at], result));
  const ok = results.every(({ success }) => success !== false);
  return { ok, lines, receipt };
}

/** A few at a time: how long the values are shows only when they come. */
async function readValues(client: KeyClient, reads: readonly TransactionOperation[]): Promise<Answer> {
  const answer: Answer = { lines: [], receipt: null };
  let chars = 0;
  for (let from = 0; from < reads.length; from += READS_AT_ONCE) {
    if (chars >= ANSWER_CHARS_MAX) {
      answer.lines.push({ tone: 'note', text: `${from} of ${reads.length} keys: ${ALL_THAT_FIT}` });
      break;
    }
    const some = reads.slice(from, from + READS_AT_ONCE);
    for (const [at, result] of (await Promise.all(some.map((read) => client.run(read)))).entries()) {
      const line = lineOf(some[at], result);
      chars += line.text.length;
      answer.lines.push(line);
      answer.receipt = result.receipt;
    }
  }
  return answer;
}

async function answerTransaction(client: KeyClient, request: TransactionRequest): Promise<Answer> {
  const { succeeded, results, receipt } = await client.txn(request);
  const done = (succeeded ? request.success : request.failure) ?? [];
  const head: ConsoleLine = succeeded
    ? {
        tone: 'ok',
        text: request.compare?.length ? 'then: the conditions hold' : 'Committed as one log entry',
      }
    : { tone: 'note', text: 'else: a condition does not hold' };
  return { lines: [head, ...results.map((result, at) => lineOf(done[at], result))], receipt };
}

/** The result of one of several operations. */
function lineOf(operation: TransactionOperation | undefined, result: TransactionResult): ConsoleLine {
  const name = operation?.command.replace('_', '-') ?? '';
  const of = operation !== undefined && 'key' in operation ? ` ${shownKey(operation.key)}` : '';
  return { tone: 'table', text: `${name}${of}: ${resultLine(result, shownValue, operation).text}` };
}

function prefixHint(prefix: string, found: number): string {
  if (prefix === '0') return '. Here 0 is a key prefix, not a cursor; run "scan" to list all keys';
  return found === 0 && prefix.includes('*') ? '. A * in a prefix is literal; use --match for patterns' : '';
}

async function scanKeys(
  client: KeyClient,
  { type: _type, format, ...range }: Formatted<Extract<KeyCommand, { type: 'scan' }>>,
): Promise<Answer> {
  const { prefix, limit } = range;
  const lines: ConsoleLine[] = [];
  let chars = 0;
  for (let cursor: string | undefined; ; ) {
    const page = await client.scanPage({
      ...range,
      cursor,
      limit: Math.min(limit - lines.length, PAGE_KEYS),
    });
    for (const { key, value } of page.items) {
      const text = `${shownKey(key)}  ${shownValue(value)}`;
      lines.push({ tone: 'table', text: format === undefined ? text : shownKey(key) });
      // Values count even if they are not shown, because a scan downloads them.
      chars += text.length;
    }
    if (page.cursor !== null && lines.length < limit && chars < ANSWER_CHARS_MAX) {
      cursor = page.cursor;
      continue;
    }
    if (format === 'count') {
      const text =
        page.cursor === null
          ? String(lines.length)
          : `At least ${lines.length}; the console stopped counting`;
      return { lines: [{ tone: 'value', text }], receipt: page.receipt };
    }
    const scan = format === 'keys' ? 'scan --match <pattern> ' : '';
    const way = lines.length < limit ? ALL_THAT_FIT : `use ${scan}--limit ${limit * 10}`;
    const more = page.cursor === null ? '' : `; more keys exist: ${way}`;
    lines.push({
      tone: 'note',
      text: `${counted(lines.length, 'key')}${more}${prefixHint(prefix, lines.length)}`,
    });
    return { lines, receipt: page.receipt };
  }
}
