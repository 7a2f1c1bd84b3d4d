// Prepares the operations of one key for the search: chooses the model, leaves out operations that cannot matter, and
// groups those with the same effect into classes.
import { addToGroup } from './groups.ts';
import type { Operation } from './history.ts';
import { AppendModel } from './models/append.ts';
import type { Effect, Model, ModelName } from './models/model.ts';
import { RegisterModel } from './models/register.ts';
import { holdsStrings, StringModel } from './models/string.ts';

export interface KeyHistory {
  readonly model: Model;
  /** Operations that happened, in the order of their calls. */
  readonly known: readonly Operation[];
  readonly calls: Int32Array;
  readonly returns: Int32Array;
  readonly classOf: Int32Array;
  readonly effects: readonly Effect[];
  /** Operations of unknown outcome that can matter, by class, and by their calls within each class. */
  readonly unknown: readonly Operation[];
  readonly unknownCalls: Int32Array;
  /** Class c has the range [unknownOffsets[c], unknownOffsets[c + 1]) of `unknown`. */
  readonly unknownOffsets: Int32Array;
}

/** Failed appends count too, because they show that the key holds a list. */
export function chooseModel(
  operations: readonly Operation[],
  appends: 'list' | 'string' = 'list',
): ModelName {
  if (appends === 'string' && holdsStrings(operations)) return 'string';
  if (!operations.some((operation) => operation.f === 'append')) return 'register';
  const changesWhole = (operation: Operation) =>
    (operation.f === 'write' || operation.f === 'cas') && operation.outcome !== 'fail';
  return operations.some(changesWhole) ? 'mixed' : 'append';
}

/**
 * `operations`: of one key, in the order of their calls. Failed ones are left out, because they did not happen, and reads of
 * unknown outcome, because they returned nothing.
 */
export function compileKey(
  operations: readonly Operation[],
  modelName: ModelName,
  options: { readonly forExplanation: boolean },
): KeyHistory {
  const model =
    modelName === 'register'
      ? new RegisterModel()
      : modelName === 'string'
        ? new StringModel(operations, options)
        : new AppendModel(modelName, { useTarget: !options.forExplanation });
  const known = operations.filter((operation) => operation.outcome === 'ok');
  const open = operations.filter((operation) => operation.outcome === 'unknown' && operation.f !== 'read');
  const knownEffects = known.map((operation) => model.effectOf(operation));
  const openEffects = open.map((operation) => model.effectOf(operation));
  model.seal(knownEffects, openEffects);

  const classes = new ClassTable();
  const classOf = Int32Array.from(knownEffects, (effect) => classes.idOf(effect));
  const byClass = new Map<number, Operation[]>();
  for (const [index, operation] of open.entries()) {
    const effect = openEffects[index];
    if (effect === undefined || !model.isUnknownUseful(effect)) continue;
    addToGroup(byClass, classes.idOf(effect), operation);
  }
  const unknownOffsets = new Int32Array(classes.effects.length + 1);
  const unknown: Operation[] = [];
  for (let classId = 0; classId < classes.effects.length; classId++) {
    // One by one, because `push(...group)` overflows the stack with a hundred thousand.
    for (const operation of byClass.get(classId) ?? []) unknown.push(operation);
    unknownOffsets[classId + 1] = unknown.length;
  }
  return {
    model,
    known,
    calls: Int32Array.from(known, (operation) => operation.callPosition),
    returns: Int32Array.from(known, (operation) => operation.returnPosition),
    classOf,
    effects: classes.effects,
    unknown,
    unknownCalls: Int32Array.from(unknown, (operation) => operation.callPosition),
    unknownOffsets,
  };
}

class ClassTable {
  readonly effects: Effect[] = [];
  readonly #ids = new Map<string, number>();

  idOf(effect: Effect): number {
    const text = `${effect.needs},${effect.makes},${effect.element}`;
    const known = this.#ids.get(text);
    if (known !== undefined) return known;
    const id = this.effects.length;
    this.#ids.set(text, id);
    this.effects.push(effect);
    return id;
  }
}
