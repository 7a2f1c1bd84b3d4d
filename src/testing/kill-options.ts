// Checks the arguments that select a write or a request for a fault. A misspelled option would otherwise select any.
import { KILL_POINTS } from '../../engine/protocol/control/kill-point.ts';
import type { KillRequest } from '../backend/cluster/kill-point-text.ts';
import type { ClientFaultOptions, KillOptions, KillPoint } from './test-cluster.ts';

/** Throws a RangeError unless `options` is an object that has only these fields. */
export function requireOptions(options: unknown, subject: string, names: readonly string[]): void {
  const isObject = typeof options === 'object' && options !== null;
  const unknown = isObject ? Object.keys(options).find((name) => !names.includes(name)) : options;
  if (isObject && unknown === undefined) return;
  throw new RangeError(`${subject} takes the options { ${names.join(', ')} }, not ${shown(unknown)}`);
}

/** Throws a RangeError unless the value is absent or a positive integer. */
export function requirePositive(name: string, value: unknown): void {
  if (value !== undefined && !(Number.isSafeInteger(value) && Number(value) > 0))
    throw new RangeError(`"${name}" must be an integer of at least 1, not ${shown(value)}`);
}

/** Throws a RangeError for an invalid argument. */
export function killRequestOf(point: KillPoint, options: KillOptions): KillRequest {
  if (!KILL_POINTS.includes(point))
    throw new RangeError(`unknown point ${shown(point)}; valid points: ${KILL_POINTS.join(', ')}`);
  requireOptions(options, 'killAt', ['key', 'prefix', 'nth']);
  requireSelection(options);
  const { key, prefix, nth } = options;
  return { point, key, prefix, nth };
}

/** Throws a RangeError for an invalid option. `method` is the name that the error shows. */
export function requireClientFaultOptions(method: string, options: ClientFaultOptions): void {
  requireOptions(options, method, ['client', 'key', 'prefix', 'nth']);
  requireSelection(options);
}

function requireSelection({ client, key, prefix, nth }: ClientFaultOptions): void {
  for (const [name, value] of Object.entries({ client, key, prefix })) {
    if (value !== undefined && (typeof value !== 'string' || value === ''))
      throw new RangeError(`"${name}" must be a string that is not empty, not ${shown(value)}`);
  }
  if (key !== undefined && prefix !== undefined) throw new RangeError('pass either "key" or "prefix"');
  requirePositive('nth', nth);
}

export function shown(value: unknown): string {
  return typeof value === 'string' ? JSON.stringify(value) : String(value);
}
