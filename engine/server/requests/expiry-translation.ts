// Translates the ends of keys between the cluster's time, in which the log counts, and the wall clocks, by which people
// give dates. Only needed while the two differ, because clocks have jumped. `datesAhead` is the difference in
// milliseconds: see ClusterTime.

import { U48_MAX } from '../../protocol/bytes/little-endian.ts';
import {
  type Command,
  type CommandResult,
  type Expiry,
  isOperation,
  type Operation,
  type OperationResult,
} from '../../protocol/operations/command.ts';

function shifted<Dated extends { expiry: Expiry }>(dated: Dated, datesAhead: number): Dated {
  const { expiry } = dated;
  if (expiry.type !== 'at') return dated;
  return { ...dated, expiry: { ...expiry, ms: Math.min(U48_MAX, Math.max(0, expiry.ms - datesAhead)) } };
}

/** Translates the dates in a command into the cluster's time. */
export function inClusterTime(command: Command, datesAhead: number): Command {
  if (command.type !== 'txn')
    return isOperation(command) ? operationInClusterTime(command, datesAhead) : command;
  const shift = (operation: Operation): Operation => operationInClusterTime(operation, datesAhead);
  return { ...command, success: command.success.map(shift), failure: command.failure.map(shift) };
}

function operationInClusterTime(command: Operation, datesAhead: number): Operation {
  if ('expiry' in command) return shifted(command, datesAhead);
  if (command.type !== 'bulkSetWith' && command.type !== 'bulkLoad') return command;
  return { ...command, items: command.items.map((item) => shifted(item, datesAhead)) };
}

/** Translates the times in a result into dates by the wall clocks. */
export function asDates(result: CommandResult, datesAhead: number): CommandResult {
  if (result.type !== 'txn') return result;
  return { ...result, results: result.results.map((each) => asDate(each, datesAhead)) };
}

export function asDate(result: OperationResult, datesAhead: number): OperationResult {
  if (result.type !== 'expiry') return result;
  const expiresAt = result.expiresAt === null ? null : result.expiresAt + datesAhead;
  return { ...result, expiresAt, time: result.time + datesAhead };
}
