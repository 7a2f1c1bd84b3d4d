// Runs a fast-check property, synchronous or not, on the seed of this run: always the same one in `npm test`.
import fc from 'fast-check';
import { SEED, VOLUME } from '../../support/randomised.ts';

export async function checkProperty<Values>(
  property: fc.IProperty<Values> | fc.IAsyncProperty<Values>,
): Promise<void> {
  await fc.assert(property as fc.IAsyncProperty<Values>, { seed: SEED, numRuns: 100 * VOLUME });
}
