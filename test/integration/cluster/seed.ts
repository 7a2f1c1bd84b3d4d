// What a test with real processes draws: the choices follow from the seed, the timing is the machine's.
import { seededRandom } from '../../../engine/storage/files/seeded-random.ts';
import { SEED } from '../../support/randomised.ts';

export interface SeededChoice {
  seed: number;
  /** From 0 (included) to `below`. */
  integer(below: number): number;
  pick<Value>(from: readonly Value[]): Value;
}

export function seededChoice(): SeededChoice {
  const random = seededRandom(SEED);
  const integer = (below: number): number => Math.floor(random() * below);
  return {
    seed: SEED,
    integer,
    pick: (from) => {
      const picked = from[integer(from.length)];
      if (picked === undefined) throw new Error('there is nothing to pick from');
      return picked;
    },
  };
}
