// A key with a single value: read, write and cas. A missing key reads as null.
import { addToGroup } from '../groups.ts';
import type { Operation } from '../history.ts';
import { isJsonList, type JsonValue, ValueTable } from '../json-values.ts';
import { ANY_STATE, type Effect, type Model, SAME_STATE, type UnknownSupply } from './model.ts';

/**
 * A state is the number of a value, so an operation makes the same state wherever it happens. Three rules about
 * operations of unknown outcome follow. In each, take any linearization and let `u` be an unknown write or cas
 * in it that makes the value v; between u and the next operation that changes the state, all others see v.
 *
 * 1. Useless ones go. Call v needed when a read of known outcome returned it, a cas of known outcome expects it,
 *    or an unknown cas expects it that itself makes a needed value. If v is not needed, nobody stands between u
 *    and the next change (unneeded cas are taken out first, the last one first), and a write does not care what
 *    it overwrites: without u it is a linearization still.
 * 2. Each is placed right before an operation that sees v. If the operation after u sees v, it is so already.
 *    If it changes the state without looking, u had no effect: take it out. Nothing else can follow u.
 * 3. So u is tried only when an operation of known outcome waits for v now, or waits for what a chain of unknown
 *    cas can make out of v.
 */
export class RegisterModel implements Model {
  readonly returnToState = 'byMakers';
  readonly unknownMustBeSeen = true;
  readonly initial: number;
  readonly #values = new ValueTable();
  readonly #needed = new Set<number>();
  /** Classes of unknown outcome by the state that they make. Filled when first needed. */
  #makers: Map<number, number[]> | null = null;
  /** The states that `findUnknownMoves` looks for. */
  readonly #asked = new Set<number>();

  constructor() {
    this.initial = this.#values.idOf(null);
  }

  effectOf(operation: Operation): Effect {
    const { f, value } = operation;
    if (f === 'read') return { needs: this.#values.idOf(value), makes: SAME_STATE, element: -1 };
    if (f === 'cas' && isJsonList(value)) {
      const needs = this.#values.idOf(value[0] ?? null);
      const makes = this.#values.idOf(value[1] ?? null);
      return { needs, makes: makes === needs ? SAME_STATE : makes, element: -1 };
    }
    return { needs: ANY_STATE, makes: this.#values.idOf(value), element: -1 };
  }

  seal(known: readonly Effect[], unknown: readonly Effect[]): void {
    for (const effect of known) if (effect.needs !== ANY_STATE) this.#needed.add(effect.needs);
    const expectedFor = new Map<number, number[]>();
    for (const { needs, makes } of unknown) {
      if (needs === ANY_STATE || makes === SAME_STATE) continue;
      addToGroup(expectedFor, makes, needs);
    }
    // The loop also visits what it adds itself, and so follows chains of unknown cas back to their beginnings.
    for (const made of this.#needed) {
      for (const expected of expectedFor.get(made) ?? []) this.#needed.add(expected);
    }
  }

  isUnknownUseful(effect: Effect): boolean {
    return effect.makes !== SAME_STATE && this.#needed.has(effect.makes);
  }

  append(): number {
    throw new Error('a register has no append');
  }

  findUnknownMoves(state: number, wanted: readonly number[], supply: UnknownSupply, moves: number[]): void {
    if (supply.classCount === 0) return;
    this.#makers ??= indexMakers(supply);
    const asked = this.#asked;
    asked.clear();
    for (const value of wanted) asked.add(value);
    for (const value of asked) {
      // This is the present state.
      if (value === state) continue;
      for (const classId of this.#makers.get(value) ?? []) {
        if (!supply.isAvailable(classId)) continue;
        const { needs } = supply.effectOf(classId);
        if (needs === ANY_STATE || needs === state) moves.push(classId);
        else asked.add(needs);
      }
    }
  }

  valueOf(state: number): JsonValue {
    return this.#values.valueOf(state);
  }
}

function indexMakers(supply: UnknownSupply): Map<number, number[]> {
  const makers = new Map<number, number[]>();
  for (let classId = 0; classId < supply.classCount; classId++) {
    addToGroup(makers, supply.effectOf(classId).makes, classId);
  }
  return makers;
}
