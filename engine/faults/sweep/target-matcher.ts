// Recognizes the target of a run among the attempts of its journal.

import { isAfterExecution, type SweepTarget } from '../../protocol/control/sweep.ts';
import { type Attempt, type Attempts, hasChanged } from './attempts.ts';
import { shapeId, shapeOf } from './shape.ts';
import { WriteNumbers } from './write-numbers.ts';

const TARGET_KIND = 'target';

export class TargetMatcher {
  readonly #target: SweepTarget;
  readonly #attempts: Attempts;
  readonly #countedKeys: ReadonlySet<string> | undefined;
  readonly #numbers: WriteNumbers;
  readonly #isAlike = new WeakMap<Attempt, boolean>();

  constructor(target: SweepTarget, attempts: Attempts) {
    const isAfter = isAfterExecution(target.point);
    this.#target = target;
    this.#attempts = attempts;
    this.#countedKeys = target.keys && new Set(target.keys);
    this.#numbers = new WriteNumbers(attempts, isAfter, (attempt) => {
      const hasResult = !isAfter || hasChanged(attempt) !== (target.unchanged === true);
      return hasResult && this.isAlike(attempt) ? TARGET_KIND : null;
    });
  }

  /** Returns whether the attempt has the target's shape and name. */
  isAlike(attempt: Attempt): boolean {
    const known = this.#isAlike.get(attempt);
    if (known !== undefined) return known;
    const { shape, client, names = [] } = this.#target;
    const hasName = client === undefined ? !names.includes(attempt.client) : attempt.client === client;
    const isAlike =
      attempt.isSelected &&
      hasName &&
      shapeId(shapeOf(attempt.operations, this.#countedKeys)) === shapeId(shape);
    this.#isAlike.set(attempt, isAlike);
    return isAlike;
  }

  /** At a point after the execution, this is false until the attempt has its result. */
  isTarget(attempt: Attempt): boolean {
    const { struck } = this.#attempts;
    return struck === undefined && this.#numbers.numberOf(attempt) === this.#target.nth;
  }

  /** Returns whether an attempt that has just arrived can be the target, counting the similar writes in flight. */
  mayBeTarget(attempt: Attempt): boolean {
    const { point, nth } = this.#target;
    if (!isAfterExecution(point)) return this.isTarget(attempt);
    if (this.#attempts.struck !== undefined || !this.isAlike(attempt)) return false;
    const inFlight = [...this.#attempts.pending].filter((each) => this.isAlike(each));
    return this.#numbers.countOf(TARGET_KIND) + inFlight.length >= nth;
  }
}
