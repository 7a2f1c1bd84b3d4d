// Names the operations of a request in its reply or error.
import type {
  TransactionOperation,
  TransactionRequest,
} from '../../../engine/protocol/json-lines/client-operation.ts';
import { shownKey } from './quoting.ts';

/** How a node's error begins if an operation has failed its transaction. It counts from 0. */
const FAILED_OPERATION = /^operation (\d+) \((\w+)\)/;

/** Returns the command with its key, such as `incr visits`. */
export function labelOf(operation: TransactionOperation | undefined): string {
  const name = operation?.command.replace('_', '-') ?? '';
  return operation !== undefined && 'key' in operation ? `${name} ${shownKey(operation.key)}` : name;
}

/** Returns the keys of a batch as they are typed. A repeated key is listed once. */
export function keysOfBatch({ items }: Extract<TransactionOperation, { command: 'bulk_set' }>): string[] {
  return [...new Set(items.map(({ key }) => shownKey(key)))];
}

/** Rewrites a transaction's error to count operations from 1 and name the key. The error does not report which branch ran. */
export function withFailedOperation(
  message: string,
  { success = [], failure = [] }: TransactionRequest,
): string {
  return message.replace(FAILED_OPERATION, (_, digits: string, type: string) => {
    const index = Number(digits);
    const candidates = [success[index], failure[index]].filter((each) => each?.command === type);
    return `operation ${index + 1} (${[...new Set(candidates.map(labelOf))].join(' or ') || type})`;
  });
}
