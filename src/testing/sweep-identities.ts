// Derives the identities of a program's writes from what all of its runs without a fault have in common.
import { type Attempt, type Attempts, hasChanged } from '../../engine/faults/sweep/attempts.ts';
import { hasOtherKeys, keysOf, shapeId, shapeOf } from '../../engine/faults/sweep/shape.ts';
import { WriteNumbers } from '../../engine/faults/sweep/write-numbers.ts';
import {
  isAfterExecution,
  type SweepPoint,
  type SweepTarget,
  type WriteIdentity,
} from '../../engine/protocol/control/sweep.ts';

export class Identities {
  /** The keys that every run wrote. Any other key may be new in each run, as one with a random ID is. */
  readonly #keys: ReadonlySet<string>;
  /** By kind of write: the names of the clients that sent one in every run. */
  readonly #names = new Map<string, string[]>();

  constructor(runsWithoutFault: readonly Attempts[]) {
    const runs = runsWithoutFault.map(({ all }) => all.filter(({ isSelected }) => isSelected));
    this.#keys = new Set(inEvery(runs.map((run) => run.flatMap(({ operations }) => keysOf(operations)))));
    for (const sender of inEvery(runs.map((run) => run.flatMap((attempt) => this.#sendersOf(attempt))))) {
      const [kind, name]: [string, string] = JSON.parse(sender);
      this.#names.set(kind, [...(this.#names.get(kind) ?? []), name]);
    }
  }

  /** Returns the target that strikes each attempt of a run at the point. Attempts that do not count there have none. */
  targetsOf(run: Attempts, point: SweepPoint): Map<Attempt, SweepTarget> {
    const isAfter = isAfterExecution(point);
    const numbers = new WriteNumbers(run, isAfter, (attempt) => kindId(this.#identify(attempt, isAfter)));
    const targets = new Map<Attempt, SweepTarget>();
    for (const attempt of run.all) {
      const nth = numbers.numberOf(attempt);
      if (nth === undefined) continue;
      const identity = this.#identify(attempt, isAfter);
      const names =
        identity.client === undefined ? this.#names.get(this.#kindOf(attempt, isAfter)) : undefined;
      const keys = hasOtherKeys(attempt.operations, this.#keys) ? [...this.#keys] : undefined;
      targets.set(attempt, { point, ...identity, nth, ...(keys && { keys }), ...(names && { names }) });
    }
    return targets;
  }

  #identify(attempt: Attempt, isAfter: boolean): Omit<WriteIdentity, 'nth'> {
    const { client, operations } = attempt;
    return {
      shape: shapeOf(operations, this.#keys),
      ...(this.#names.get(this.#kindOf(attempt, isAfter))?.includes(client) && { client }),
      ...(isAfter && !hasChanged(attempt) && { unchanged: true }),
    };
  }

  /**
   * After the execution, the kind includes the result. All competing workers send a claim in every run, but the one that
   * succeeds is another one each time, so its name must not count.
   */
  #kindOf(attempt: Attempt, isAfter: boolean): string {
    const result = hasChanged(attempt) ? 'changed' : 'unchanged';
    return `${isAfter ? result : 'sent'} ${shapeId(shapeOf(attempt.operations, this.#keys))}`;
  }

  #sendersOf(attempt: Attempt): string[] {
    const sides = attempt.changed === undefined ? [false] : [false, true];
    return sides.map((isAfter) => JSON.stringify([this.#kindOf(attempt, isAfter), attempt.client]));
  }
}

function kindId({ shape, client, unchanged }: Omit<WriteIdentity, 'nth'>): string {
  return JSON.stringify([shapeId(shape), client, unchanged]);
}

/** Returns a text that is equal for the targets of one write, point and place. */
export function targetId(target: SweepTarget): string {
  return `${target.point} ${target.nth} ${target.place ?? 1} ${kindId(target)}`;
}

/** Returns the distinct values that all lists contain. */
function inEvery([first = [], ...others]: readonly string[][]): string[] {
  const sets = others.map((values) => new Set(values));
  return [...new Set(first)].filter((value) => sets.every((set) => set.has(value)));
}
