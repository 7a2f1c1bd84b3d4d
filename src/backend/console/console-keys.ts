// The console's key commands, through engine/client as any program would send them.

import type { Receipt } from '../../../engine/client/call.ts';
import type { Client } from '../../../engine/client/client-api.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import type {
  TransactionOperation,
  TransactionRequest,
} from '../../../engine/protocol/json-lines/client-operation.ts';
import type { TransactionResult } from '../../../engine/protocol/json-lines/client-result.ts';
import { isRead } from '../../../engine/protocol/operations/command.ts';
import type { ConsoleLine, ShownKey } from '../../analysis/model/console-line.ts';
import { counted } from '../../analysis/model/counted.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { keysOfBatch, labelOf, withFailedOperation } from '../../shared/console/operation-text.ts';
import { shownKey, shownValue } from '../../shared/console/quoting.ts';
import { type Formatted, formatTtlResults } from '../../shared/console/reply-format.ts';
import { resultLine } from '../../shared/console/result-line.ts';
import { withoutSessionAdvice } from '../cluster/error-text.ts';
import { shownByCondition, shownByResult, shownItem } from './shown-keys.ts';
import type { AcknowledgedWrite } from './write-tracker.ts';

const KEY_TYPES = ['operations', 'txn', 'scan', 'ping'] as const;
/** Nothing more is read for an answer that is so long. */
const ANSWER_CHARS_MAX = 8 * 1024 * 1024;
const ALL_THAT_FIT = 'the console cannot show more';
/** Of the keys of one `get`. */
const READS_AT_ONCE = 4;
/** Of a scan: well below what a node gives at once. */
const PAGE_KEYS = 1000;
const NAMED_KEYS_MAX = 3;

export type KeyCommand = Extract<ConsoleCommand, { type: (typeof KEY_TYPES)[number] }>;

type Operations = Formatted<Extract<KeyCommand, { type: 'operations' }>>;

interface Outcomes {
  results: readonly (TransactionResult | ClientError)[];
  receipt: Receipt | null;
  note?: string;
}

export interface Answer {
  lines: ConsoleLine[];
  receipt: Receipt | null;
  ok?: boolean;
  /** The error code of a failed part. */
  code?: string | undefined;
  write?: AcknowledgedWrite | undefined;
  shownKeys?: ShownKey[];
}

/** The methods that key commands use. */
export type KeyClient = Pick<Client, 'run' | 'txn' | 'scanPage' | 'ping'>;

/** Returns a client whose calls have this deadline. */
export function withDeadline(client: KeyClient, deadlineMs: number): KeyClient {
  return {
    run: (operation, options) => client.run(operation, { ...options, deadlineMs }),
    txn: (request, options) => client.txn(request, { ...options, deadlineMs }),
    scanPage: (options) => client.scanPage({ ...options, deadlineMs }),
    ping: (options) => client.ping({ ...options, deadlineMs }),
  };
}

export function isKeyCommand(command: ConsoleCommand): command is KeyCommand {
  return KEY_TYPES.some((type) => type === command.type);
}

export async function answerKeyCommand(client: KeyClient, command: Formatted<KeyCommand>): Promise<Answer> {
  switch (command.type) {
    case 'operations':
      return answerOperations(client, command);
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

async function answerOperations(client: KeyClient, command: Operations): Promise<Answer> {
  const { operations, format } = command;
  const isAtomic = operations.length > 1 && !command.isSeparate;
  const { results, receipt, note } = await (isAtomic ? runAtomically : runSeparately)(client, command);
  const failure = results.find((result) => result instanceof ClientError);
  const values = results.filter((result): result is TransactionResult => !(result instanceof ClientError));
  if (failure !== undefined && values.length === 0) throw failure;
  const notes: ConsoleLine[] = note === undefined ? [] : [{ tone: 'note', text: note }];
  if (failure === undefined && format !== undefined)
    return { lines: [{ tone: 'value', text: formatTtlResults(values, format) }, ...notes], receipt };
  const ok = failure === undefined && values.every(({ success }) => success !== false);
  if (operations.length === 1) {
    const lines = values.map((result) => replyLine(result, operations[0]));
    return { ok, lines, receipt, shownKeys: shownByResults(operations, values) };
  }
  const lines: ConsoleLine[] = [];
  let chars = 0;
  for (const [at, result] of results.entries()) {
    if (chars >= ANSWER_CHARS_MAX) break;
    lines.push(lineOf(operations[at], result));
    chars += lines[at]?.text.length ?? 0;
  }
  const shownKeys = shownByResults(operations, results.slice(0, lines.length));
  const reason = chars >= ANSWER_CHARS_MAX ? ALL_THAT_FIT : 'the others were not read';
  if (lines.length < operations.length)
    lines.push({ tone: 'note', text: `${lines.length} of ${operations.length} keys: ${reason}` });
  return { ok, code: failure?.code, lines: [...lines, ...notes], receipt, shownKeys };
}

function shownByResults(
  operations: readonly TransactionOperation[],
  results: Outcomes['results'],
): ShownKey[] {
  return results.flatMap((result, at) =>
    result instanceof ClientError ? [] : shownByResult(operations[at], result),
  );
}

async function runAtomically(client: KeyClient, command: Operations): Promise<Outcomes> {
  const { operations, format } = command;
  // etcd cannot read a TTL in a transaction, and any read shows whether a key exists.
  const asCount = (operation: TransactionOperation): TransactionOperation =>
    operation.command === 'ttl' && format === 'count' ? { command: 'strlen', key: operation.key } : operation;
  try {
    return await client.txn({ success: operations.map(asCount) });
  } catch (error) {
    if (!(error instanceof ClientError) || !operations.every((each) => isRead(each.command))) throw error;
    // A transaction needs a log entry even if it only reads, but it changes nothing.
    if (error.outcome === 'unknown')
      throw new ClientError('the cluster did not complete the read', { ...error, outcome: 'definite' });
    if (error.code !== 'NO_SPACE' && error.code !== 'TOO_LARGE') throw error;
    const note = `The keys were read separately, so they may not be from one moment. One transaction failed with ${error.code}.`;
    return { ...(await runSeparately(client, command)), note };
  }
}

/** Reads a few values at a time, because their length shows only when they arrive. */
async function runSeparately(client: KeyClient, { operations }: Operations): Promise<Outcomes> {
  const atOnce = operations[0]?.command === 'get' ? READS_AT_ONCE : operations.length;
  const results: Outcomes['results'][number][] = [];
  let receipt: Receipt | null = null;
  let chars = 0;
  while (results.length < operations.length && chars < ANSWER_CHARS_MAX) {
    const some = operations.slice(results.length, results.length + atOnce);
    for (const outcome of await Promise.allSettled(some.map((operation) => client.run(operation)))) {
      if (outcome.status === 'rejected' && !(outcome.reason instanceof ClientError)) throw outcome.reason;
      results.push(outcome.status === 'rejected' ? outcome.reason : outcome.value);
      if (outcome.status === 'rejected') continue;
      receipt = outcome.value.receipt;
      chars += shownValue(outcome.value.value).length;
    }
    if (results.some((result) => result instanceof ClientError)) break;
  }
  return { results, receipt };
}

async function answerTransaction(client: KeyClient, request: TransactionRequest): Promise<Answer> {
  const { succeeded, results, receipt } = await client.txn(request).catch((error: unknown) => {
    if (error instanceof ClientError) error.message = withFailedOperation(error.message, request);
    throw error;
  });
  const done = (succeeded ? request.success : request.failure) ?? [];
  const head = transactionHeadline(request, succeeded, results);
  const confirmed = succeeded ? (request.compare ?? []).flatMap(shownByCondition) : [];
  return {
    lines: [head, ...results.map((result, at) => lineOf(done[at], result))],
    receipt,
    shownKeys: [...confirmed, ...shownByResults(done, results)],
  };
}

/** The Overview shows only this line, so it names the operations that had no effect. */
function transactionHeadline(
  { compare = [], success = [], failure = [] }: TransactionRequest,
  succeeded: boolean,
  results: readonly TransactionResult[],
): ConsoleLine {
  const committed = compare.length > 0 ? 'then: the conditions hold' : 'Committed as one log entry';
  const text = succeeded ? committed : 'else: a condition does not hold';
  const operations = succeeded ? success : failure;
  const unapplied = operations.filter((_, at) => results[at]?.success === false || results[at]?.error);
  if (unapplied.length === 0) return { tone: succeeded ? 'ok' : 'note', text };
  const subject =
    unapplied.length === 1 ? `${labelOf(unapplied[0])} was` : `${unapplied.length} operations were`;
  const hasOtherWrite = operations.some((each) => !isRead(each.command) && !unapplied.includes(each));
  const aboutOtherWrites =
    compare.length === 0
      ? '. Use "txn if" to make the other writes conditional'
      : '. The other writes were applied';
  const advice = hasOtherWrite ? aboutOtherWrites : '';
  return { tone: 'note', text, suffix: `, but ${subject} not applied${advice}` };
}

/** The result of one of several operations. */
function lineOf(
  operation: TransactionOperation | undefined,
  result: TransactionResult | ClientError,
): ConsoleLine {
  if (result instanceof ClientError) {
    const outcome = result.outcome === 'unknown' ? ' (outcome unknown)' : '';
    return {
      tone: 'error',
      text: `${labelOf(operation)}: ${result.code}: ${withoutSessionAdvice(result.message)}${outcome}`,
    };
  }
  const line = replyLine(result, operation);
  return { ...line, tone: 'table', text: `${labelOf(operation)}: ${line.text}` };
}

/** The reply to a batch names its first keys, which shows how the line was split into items. */
function replyLine(result: TransactionResult, operation: TransactionOperation | undefined): ConsoleLine {
  const line = resultLine(result, shownValue, operation);
  if (operation?.command === 'delete' && result.success === false && String(operation.key).includes('*'))
    return { ...line, suffix: '. A * in a key is literal; list the keys with "scan --match"' };
  if (operation?.command !== 'bulk_set' || result.success !== true || operation.items.length === 0)
    return line;
  const keys = keysOfBatch(operation);
  const more = keys.length > NAMED_KEYS_MAX ? ', …' : '';
  return { ...line, suffix: `: ${keys.slice(0, NAMED_KEYS_MAX).join(', ')}${more}` };
}

function prefixHint(prefix: string, found: number): string {
  if (prefix === '0') return '. Here 0 is a key prefix, not a cursor; run "scan" to list all keys';
  return found === 0 && prefix.includes('*') ? '. A * in a prefix is literal; use --match for patterns' : '';
}

async function scanKeys(
  client: KeyClient,
  {
    type: _type,
    clientName: _clientName,
    format,
    ...range
  }: Formatted<Extract<KeyCommand, { type: 'scan' }>>,
): Promise<Answer> {
  const { prefix, limit } = range;
  const lines: ConsoleLine[] = [];
  const shownKeys: ShownKey[] = [];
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
      shownKeys.push(...shownItem(key, format === undefined ? value : undefined));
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
    return { lines, receipt: page.receipt, shownKeys };
  }
}
