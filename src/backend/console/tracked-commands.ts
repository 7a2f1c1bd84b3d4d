// Executes the console's commands on keys, and describes their writes to the WriteTracker.

import { TRACE, type TracedOptions } from '../../../engine/client/write-trace.ts';
import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import type { TransactionOperation } from '../../../engine/protocol/json-lines/client-operation.ts';
import { isRead } from '../../../engine/protocol/operations/command.ts';
import { RESP_COMMANDS } from '../../../engine/protocol/redis/command-table.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { readsOnly } from '../../shared/console/command-table.ts';
import { shownKey } from '../../shared/console/quoting.ts';
import { type Answer, answerKeyCommand, type KeyClient, type KeyCommand } from './console-keys.ts';
import type { WriteLabel, WriteTracker } from './write-tracker.ts';

const SHOWN_CHARS_MAX = 40;

/** Of several separate requests, it tracks the last write. */
export async function trackKeyCommand(
  writes: WriteTracker | undefined,
  client: KeyClient,
  command: KeyCommand,
): Promise<Answer> {
  if (writes === undefined || readsOnly(command)) return answerKeyCommand(client, command);
  const operations = writesOf(command);
  let acknowledged: Answer['write'];
  const tracked: KeyClient = {
    ping: () => client.ping(),
    scanPage: (options) => client.scanPage(options),
    async run(operation) {
      if (operation !== operations.at(-1)) return client.run(operation);
      const write = writes.begin(labelOf(operation.command, [operation]), keysOf([operation])[0]);
      const options: TracedOptions = { [TRACE]: write.trace };
      const result = await client.run(operation, options).catch(write.rethrow);
      acknowledged = write.acknowledge(result.receipt, result.success === false);
      return result;
    },
    async txn(request) {
      const name = command.type === 'operations' ? operations[0]?.command : undefined;
      const { success = [], failure = [] } =
        command.type === 'txn' ? command.request : { success: operations };
      const [thenKey] = keysOf(success.filter(isWrite));
      const [elseKey] = keysOf(failure.filter(isWrite));
      const write = writes.begin(
        labelOf(name ?? 'txn', operations),
        elseKey === undefined ? thenKey : undefined,
      );
      const options: TracedOptions = { [TRACE]: write.trace };
      const result = await client.txn(request, options).catch(write.rethrow);
      const key = result.succeeded ? thenKey : elseKey;
      acknowledged = write.acknowledge(result.receipt, !result.succeeded && key === undefined, key);
      return result;
    },
  };
  const answer = await answerKeyCommand(tracked, command);
  return { ...answer, write: acknowledged };
}

/** The Redis protocol carries neither a trace ID nor a log position, so only the outcome is known. */
export async function trackRedisCommand(
  writes: WriteTracker | undefined,
  [command = '', key = '']: readonly string[],
  send: () => Promise<Answer>,
): Promise<Answer> {
  const spec = RESP_COMMANDS.get(command);
  if (writes === undefined || !spec?.flags.includes('write')) return send();
  const label = { command, key: shortened(shownKey(key), SHOWN_CHARS_MAX), keyCount: spec.lastKey };
  const write = writes.begin({ ...label, isUntraced: true }, spec.lastKey === 0 ? undefined : key);
  const answer = await send().catch(write.rethrow);
  const [code = ''] = answer.lines[0]?.text.split(' ') ?? [];
  if (answer.ok && answer.receipt) return { ...answer, write: write.acknowledge(answer.receipt, false) };
  write.fail(code === 'TIMEOUT' ? 'unknown' : 'failed', code);
  return answer;
}

export function writesOf(command: ConsoleCommand): TransactionOperation[] {
  const { success = [], failure = [] } = command.type === 'txn' ? command.request : {};
  return (command.type === 'operations' ? command.operations : [...success, ...failure]).filter(isWrite);
}

export function keysOf(operations: readonly TransactionOperation[]): (string | Uint8Array)[] {
  return operations.flatMap((each) => ('items' in each ? each.items.map(({ key }) => key) : [each.key]));
}

function isWrite({ command }: TransactionOperation): boolean {
  return !isRead(command);
}

function labelOf(name: string, operations: readonly TransactionOperation[]): WriteLabel {
  const keys = keysOf(operations).map(shownKey);
  const [first] = operations;
  const hasValue = name !== 'txn' && keys.length === 1 && first !== undefined && 'value' in first;
  const value = hasValue ? first.value : null;
  return {
    command: name.replace('_', '-'),
    key: shortened(keys[0] ?? '', SHOWN_CHARS_MAX),
    keyCount: new Set(keys).size,
    ...(typeof value === 'string' && { value: shortened(shownKey(value), SHOWN_CHARS_MAX) }),
  };
}
