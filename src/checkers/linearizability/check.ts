// Checks whether a history is linearizable, key by key and within a budget, and explains a violation.
import { describeTie, findTies, overlapTies } from './equal-times.ts';
import { addToGroup } from './groups.ts';
import {
  describeCall,
  describeKey,
  describeOperation,
  type History,
  madeValue,
  type Operation,
  seenValue,
} from './history.ts';
import { canonicalJson, type JsonValue } from './json-values.ts';
import { chooseModel, compileKey } from './key-history.ts';
import { findLinearization } from './linearizability.ts';
import { minimizeViolation } from './minimize.ts';
import type { ModelName } from './models/model.ts';

export interface CheckOptions {
  /** Steps of the search for all keys together; CHECK_BUDGET_STEPS when absent. Explaining a violation takes up to as many. */
  readonly budget?: number;
  /** With `string`, appends concatenate on every key that holds only strings. The default is `list`. */
  readonly appends?: 'list' | 'string';
  /** The value of every key before the first operation. By default, keys are missing. */
  readonly initial?: JsonValue;
  /** With `any`, a read that returned null matches every value. The default is `missing`. */
  readonly nilReads?: 'missing' | 'any';
}

/** Some seconds. Histories of correct stores need fewer. */
export const CHECK_BUDGET_STEPS = 10_000_000;

export interface KeyVerdict {
  /** Canonical JSON; 'null' is the register without a key. */
  readonly key: string;
  readonly model: ModelName;
  readonly result: 'ok' | 'violation' | 'undecided';
  readonly operationCount: number;
  readonly steps: number;
  /**
   * A linearization when `ok`, otherwise the longest beginning of one that was found. Without operations of unknown outcome
   * that need not have happened.
   */
  readonly order: readonly Operation[];
  /** The key's operations before this position are linearizable. */
  readonly reachedPosition: number;
}

export interface Violation {
  readonly key: string;
  readonly model: ModelName;
  /** A few operations that show the violation, in the order of their calls. See Minimized. */
  readonly operations: readonly Operation[];
  /** Number of the key's operations in the whole history. */
  readonly operationCountBefore: number;
  /** See Minimized. */
  readonly struckElementCount: number;
  /** The operation whose reply no order can explain. */
  readonly failing: Operation;
  /** The longest beginning of a linearization of `operations`, and the value after it. */
  readonly partialOrder: readonly Operation[];
  readonly partialState: JsonValue;
  /** Operations of known outcome that are not in `partialOrder`. */
  readonly unplaced: readonly Operation[];
  /** Other keys with a violation. */
  readonly otherKeys: readonly string[];
}

export interface CheckCounts {
  readonly operations: number;
  readonly ok: number;
  readonly failed: number;
  readonly unknown: number;
  readonly keys: number;
  readonly processes: number;
  /** Steps of the search, without those for the explanation. */
  readonly steps: number;
}

export interface Verdict {
  readonly result: 'ok' | 'violation' | 'undecided';
  /** One sentence for a person. */
  readonly reason: string;
  readonly counts: CheckCounts;
  /** In the order of their first call. */
  readonly keys: readonly KeyVerdict[];
  readonly violation: Violation | null;
}

/** Reports a violation only if it holds for every order of different processes' lines with equal times. */
export function checkHistory(history: History, options: CheckOptions = {}): Verdict {
  const verdict = checkInOrder(history, options);
  const { violation } = verdict;
  const ties = violation === null ? [] : findTies(history);
  if (violation === null || ties.length === 0) return verdict;
  const overlapped = checkInOrder(overlapTies(history, ties, violation.failing.process), options);
  if (overlapped.result === 'violation') return overlapped;
  const keys = verdict.keys.map(
    (key): KeyVerdict => (key.result === 'violation' ? { ...key, result: 'undecided' } : key),
  );
  const reason = describeTie(ties, violation.operations, violation.failing);
  return { ...verdict, result: 'undecided', reason, keys, violation: null };
}

/** A history is linearizable if it is for each key (Herlihy & Wing 1990, locality), so each key is checked by itself. */
function checkInOrder(history: History, options: CheckOptions): Verdict {
  const budget = options.budget ?? CHECK_BUDGET_STEPS;
  const byKey = operationsByKey(history, options);
  const { verdicts, steps } = checkKeys(byKey, budget, options.appends);
  const keys = [...byKey.keys()].map((key) => verdicts.get(key) as KeyVerdict);
  const counts = countOperations(history, byKey.size, steps);
  const failing = keys.filter((verdict) => verdict.result === 'violation');
  const open = keys.filter((verdict) => verdict.result === 'undecided');
  const smallest = failing.toSorted((a, b) => a.operationCount - b.operationCount)[0];
  if (smallest !== undefined) {
    const operations = byKey.get(smallest.key) ?? [];
    const violation = explain(operations, smallest, { budget, failing });
    return { result: 'violation', reason: describe(violation, operations), counts, keys, violation };
  }
  if (open.length > 0) {
    const reason = `the search exceeded its budget of ${budget} steps for ${listKeys(open)}`;
    return { result: 'undecided', reason, counts, keys, violation: null };
  }
  const reason =
    counts.operations === 0
      ? 'the history has no operations, so it is trivially linearizable'
      : `the history of ${counts.operations} ${counts.operations === 1 ? 'operation' : 'operations'} on ${counts.keys} ${counts.keys === 1 ? 'key' : 'keys'} is linearizable`;
  return { result: 'ok', reason, counts, keys, violation: null };
}

function operationsByKey(
  history: History,
  { initial = null, nilReads }: CheckOptions,
): Map<string, Operation[]> {
  const byKey = new Map<string, Operation[]>();
  for (const each of history.operations) {
    const isWildcard =
      nilReads === 'any' && each.f === 'read' && each.outcome === 'ok' && each.value === null;
    const operation: Operation = isWildcard
      ? { ...each, outcome: 'unknown', returnPosition: Number.POSITIVE_INFINITY }
      : each;
    if (initial === null) {
      addToGroup(byKey, operation.key, operation);
      continue;
    }
    // The initial value is a write that takes the first two positions.
    const { key, callPosition, returnPosition } = operation;
    if (!byKey.has(key)) byKey.set(key, [{ ...INITIAL_WRITE, key, value: initial }]);
    addToGroup(byKey, key, {
      ...operation,
      callPosition: callPosition + 2,
      returnPosition: returnPosition + 2,
    });
  }
  return byKey;
}

const INITIAL_WRITE = {
  index: -1,
  process: 'initial',
  f: 'write',
  outcome: 'ok',
  callPosition: 0,
  returnPosition: 1,
  callTime: null,
  returnTime: null,
  callLine: 0,
  returnLine: 0,
} as const;

/**
 * Keys with few operations first, each with an equal share of the remaining budget, so that a hard key cannot use up what
 * the others need. Then the undecided ones once more with all that is left.
 */
function checkKeys(
  byKey: ReadonlyMap<string, readonly Operation[]>,
  budget: number,
  appends: CheckOptions['appends'],
): { verdicts: Map<string, KeyVerdict>; steps: number } {
  const verdicts = new Map<string, KeyVerdict>();
  let steps = 0;
  const judge = (key: string, stepsMax: number) => {
    const operations = byKey.get(key) ?? [];
    const model = chooseModel(operations, appends);
    const compiled = compileKey(operations, model, { forExplanation: false });
    const found = findLinearization(compiled, { stepsMax, forExplanation: false });
    steps += found.steps;
    const { result, order, reachedPosition } = found;
    const operationCount = operations.length;
    verdicts.set(key, { key, model, result, operationCount, steps: found.steps, order, reachedPosition });
  };
  const bySize = [...byKey].sort(([, a], [, b]) => a.length - b.length).map(([key]) => key);
  for (const [index, key] of bySize.entries())
    judge(key, Math.floor((budget - steps) / (bySize.length - index)));
  for (const key of bySize) {
    const verdict = verdicts.get(key);
    if (verdict?.result === 'undecided' && budget - steps > verdict.steps) judge(key, budget - steps);
  }
  return { verdicts, steps };
}

function countOperations(history: History, keys: number, steps: number): CheckCounts {
  const count = (outcome: Operation['outcome']) =>
    history.operations.filter((operation) => operation.outcome === outcome).length;
  return {
    operations: history.operations.length,
    ok: count('ok'),
    failed: count('fail'),
    unknown: count('unknown'),
    keys,
    processes: new Set(history.operations.map((operation) => operation.process)).size,
    steps,
  };
}

/** Half of the budget shortens the history, the other half looks for the longest partial order. */
function explain(
  operations: readonly Operation[],
  { key, model, reachedPosition }: KeyVerdict,
  options: { readonly budget: number; readonly failing: readonly KeyVerdict[] },
): Violation {
  const stepsMax = Math.max(1, Math.floor(options.budget / 2));
  const minimized = minimizeViolation(operations, model, { stepsMax, reachedPosition });
  const compiled = compileKey(minimized.operations, model, { forExplanation: true });
  const { order, state } = findLinearization(compiled, {
    stepsMax: Math.min(stepsMax, EXPLANATION_STEPS_MAX),
    forExplanation: true,
  });
  const placed = new Set(order);
  const known = minimized.operations.filter((operation) => operation.outcome === 'ok');
  const failing = known.toSorted((a, b) => b.returnPosition - a.returnPosition)[0];
  if (failing === undefined) throw new Error('the counterexample contains no completed operation');
  return {
    key,
    model,
    operations: minimized.operations,
    operationCountBefore: operations.length,
    struckElementCount: minimized.struckElementCount,
    failing,
    partialOrder: order,
    partialState: state,
    unplaced: known.filter((operation) => !placed.has(operation)),
    otherKeys: options.failing.filter((verdict) => verdict.key !== key).map((verdict) => verdict.key),
  };
}

/** Enough for the few operations that usually show a violation. */
const EXPLANATION_STEPS_MAX = 200_000;

function describe(violation: Violation, all: readonly Operation[]): string {
  const { failing, partialOrder, partialState, unplaced, key } = violation;
  const origin = violation.model === 'string' ? null : describeOrigin(failing, violation.operations, all);
  if (origin !== null) return `${describeKey(key)}: ${describeOperation(failing)} observed ${origin}`;
  const total = partialOrder.length + unplaced.length;
  const value = JSON.stringify(partialState);
  const next = unplaced.map(describeCall).slice(0, 3).join(', ');
  const more = unplaced.length > 3 ? ` and ${unplaced.length - 3} more` : '';
  return (
    `${describeKey(key)}: ${describeOperation(failing)} cannot be linearized; ` +
    `the longest valid order contains ${partialOrder.length} of ${total} relevant operations, ends with the value ${value}, and cannot include ${next}${more}`
  );
}

/** Explains a value that no operation before the reply could have written; null when one could. */
function describeOrigin(
  failing: Operation,
  operations: readonly Operation[],
  all: readonly Operation[],
): string | null {
  const seen = seenValue(failing);
  if (seen === undefined) return null;
  const text = canonicalJson(seen);
  const makes = (operation: Operation) => {
    const made = madeValue(operation);
    return made !== undefined && canonicalJson(made) === text;
  };
  if (seen === null || operations.some(makes)) return null;
  if (all.some((operation) => operation.f === 'append' && operation.outcome !== 'fail')) return null;
  const value = JSON.stringify(seen);
  const later = all.find((operation) => makes(operation) && operation.outcome !== 'fail');
  if (later !== undefined && later.callPosition < failing.returnPosition) return null;
  if (later !== undefined) return `${value} before it was written: ${describeOperation(later)}`;
  const failed = all.find((operation) => makes(operation) && operation.outcome === 'fail');
  if (failed !== undefined) return `${value}, whose only write failed: ${describeOperation(failed)}`;
  return `${value}, which was never written`;
}

function listKeys(verdicts: readonly KeyVerdict[]): string {
  const names = verdicts.slice(0, 3).map((verdict) => describeKey(verdict.key));
  const more = verdicts.length > 3 ? ` and ${verdicts.length - 3} more` : '';
  return names.join(', ') + more;
}
