// A key that holds a string: append concatenates, and a read returns the whole string. A missing key equals the empty string.

import { firstWhere } from '../../../analysis/model/first-where.ts';
import { madeValue, type Operation, seenValue } from '../history.ts';
import type { JsonValue } from '../json-values.ts';
import { ANY_STATE, type Effect, type Model, NEXT_STATE, SAME_STATE, type UnknownSupply } from './model.ts';

/** A string, with the range of the sorted observed strings that start with it. */
interface Prefix {
  readonly text: string;
  readonly from: number;
  readonly to: number;
}

/** Whether every value of these operations is a string, or null outside an append. */
export function holdsStrings(operations: readonly Operation[]): boolean {
  return operations.every((operation) =>
    operation.f === 'append'
      ? typeof operation.value === 'string'
      : [seenValue(operation), madeValue(operation)].every((value) => typeof (value ?? '') === 'string'),
  );
}

/**
 * A string is observed if a read returned it or a cas expected it. A string that is not a prefix of an observed string
 * cannot become one through appends, so only a write can make it matter again. All such strings behave alike and share one
 * state, which saves the search from trying every order of the appends that a write overwrites.
 */
export class StringModel implements Model {
  readonly initial = 0;
  readonly returnToState = 'uncounted';
  readonly unknownMustBeSeen = false;
  readonly #observed: readonly string[];
  readonly #states: Prefix[];
  readonly #stateIds = new Map<string, number>();
  readonly #suffixes: string[] = [];
  readonly #suffixIds = new Map<string, number>();
  readonly #mergesUnobserved: boolean;

  /** An explanation prints the value of a state, so it cannot merge states. */
  constructor(operations: readonly Operation[], options: { readonly forExplanation: boolean }) {
    const seen = operations.map((operation) => textOf(seenValue(operation)));
    this.#observed = [...new Set(['', ...seen])].sort();
    this.#states = [{ text: '', from: 0, to: this.#observed.length }];
    this.#mergesUnobserved = !options.forExplanation;
  }

  effectOf(operation: Operation): Effect {
    if (operation.f === 'append') {
      const suffix = textOf(operation.value);
      const element = this.#suffixIds.get(suffix) ?? this.#suffixes.push(suffix) - 1;
      this.#suffixIds.set(suffix, element);
      return { needs: ANY_STATE, makes: suffix === '' ? SAME_STATE : NEXT_STATE, element };
    }
    const [seen, made] = [seenValue(operation), madeValue(operation)];
    const needs = seen === undefined ? ANY_STATE : this.#extend(this.initial, textOf(seen));
    const makes = made === undefined ? needs : this.#extend(this.initial, textOf(made));
    return { needs, makes: makes === needs ? SAME_STATE : makes, element: -1 };
  }

  seal(): void {}

  isUnknownUseful(effect: Effect): boolean {
    return effect.makes !== SAME_STATE;
  }

  append(state: number, element: number): number {
    return this.#extend(state, this.#suffixes[element] ?? '');
  }

  findUnknownMoves(state: number, _wanted: readonly number[], supply: UnknownSupply, moves: number[]): void {
    for (let classId = 0; classId < supply.classCount; classId++) {
      const { needs } = supply.effectOf(classId);
      if ((needs === ANY_STATE || needs === state) && supply.isAvailable(classId)) moves.push(classId);
    }
  }

  valueOf(state: number): JsonValue {
    return this.#states[state]?.text ?? '';
  }

  #extend(state: number, suffix: string): number {
    if (suffix === '') return state;
    const prefix = this.#states[state] as Prefix;
    const [start, end] = [prefix.text.length, prefix.text.length + suffix.length];
    const from = firstWhere(
      this.#observed,
      (text) => text.slice(start, end) >= suffix,
      prefix.from,
      prefix.to,
    );
    const to = firstWhere(this.#observed, (text) => text.slice(start, end) > suffix, prefix.from, prefix.to);
    const unobserved = this.#mergesUnobserved ? '' : `${state}+${suffix}`;
    const name = from < to ? `${from}:${end}` : unobserved;
    const id = this.#stateIds.get(name) ?? this.#states.push({ text: prefix.text + suffix, from, to }) - 1;
    this.#stateIds.set(name, id);
    return id;
  }
}

function textOf(value: JsonValue | undefined): string {
  return typeof value === 'string' ? value : '';
}
