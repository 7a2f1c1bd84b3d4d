// Executes the console's commands on keys, and describes their writes to the WriteTracker.

import { TRACE, type TracedOptions } from '../../../engine/client/write-trace.ts';
import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import type { TransactionOperation } from '../../../engine/protocol/json-lines/client-operation.ts';
import { isRead } from '../../../engine/protocol/operations/command.ts';
import { RESP_COMMANDS, redisKeys } from '../../../engine/protocol/redis/command-table.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { readsOnly } from '../../shared/console/command-table.ts';
import { shownKey } from '../../shared/console/quoting.ts';
import { type Answer, answerKeyCommand, type KeyClient, type KeyCommand } from './console-keys.ts';
import type { WriteLabel, WriteTracker } from './write-tracker.ts';

const SHOWN_CHARS_MAX = 40;

type WriteStarter = Pick<WriteTracker, 'begin'>;

/** Returns a starter that marks the writes of a named client. */
export function writesOfClient(
  writes: WriteTracker | undefined,
  name: string | undefined,
): WriteStarter | undefined {
  if (writes === undefined || name === undefined) return writes;
  return { begin: (label, key) => writes.begin({ ...label, isNamed: true }, key) };
}

/** Of several separate requests, it tracks the last write. */
export async function trackKeyCommand(
  writes: WriteStarter | undefined,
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

/** A reply of the Redis protocol has no log position, so only the node's report gives it. */
export async function trackRedisCommand(
  writes: WriteStarter | undefined,
  argv: readonly string[],
  send: (traceId?: number) => Promise<Answer>,
): Promise<Answer> {
  const [command = ''] = argv;
  if (writes === undefined || !RESP_COMMANDS.get(command)?.flags.includes('write')) return send();
  const keys = redisKeys(argv);
  const write = writes.begin(writeLabel(command, keys, command === 'set' ? argv[2] : null), keys[0]);
  const answer = await send(write.trace.id).catch(write.rethrow);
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
  const keys = keysOf(operations);
  const [first] = operations;
  const hasValue = name !== 'txn' && keys.length === 1 && first !== undefined && 'value' in first;
  return writeLabel(name.replace('_', '-'), keys, hasValue ? first.value : null);
}

function writeLabel(command: string, keys: readonly (string | Uint8Array)[], value: unknown): WriteLabel {
  const names = keys.map(shownKey);
  return {
    command,
    key: shortened(names[0] ?? '', SHOWN_CHARS_MAX),
    keyCount: new Set(names).size,
    ...(typeof value === 'string' && { value: shortened(shownKey(value), SHOWN_CHARS_MAX) }),
  };
}
