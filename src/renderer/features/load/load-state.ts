// The values in the form of the load generator.
import { LOAD_DEFAULTS } from '../../../shared/console/commands/load.ts';
import type { WorkloadRequest } from '../../../shared/contract.ts';
import type { StateDefinition } from '../../store/stores.ts';

export const LOAD_STATE: StateDefinition<{ loadRequest: WorkloadRequest }> = {
  initial: { loadRequest: { ...LOAD_DEFAULTS } },
  remembered: { loadRequest: { name: 'load', parse: requestIn } },
};

function requestIn(value: unknown): WorkloadRequest | null {
  if (typeof value !== 'object' || value === null) return null;
  const numbers = { ...LOAD_DEFAULTS } as Record<keyof WorkloadRequest, number>;
  for (const name of ['ratePerSecond', 'valueBytes', 'clients', 'writeRatio'] as const) {
    const given: unknown = Reflect.get(value, name);
    if (typeof given !== 'number' || !Number.isFinite(given) || given < 0) return null;
    numbers[name] = given;
  }
  return numbers;
}
