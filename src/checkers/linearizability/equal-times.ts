// A completion and an invocation of different processes that have the same time may have happened in either order.
import { addToGroup } from './groups.ts';
import type { History, Operation } from './history.ts';

interface Event {
  readonly operation: Operation;
  readonly side: 'callPosition' | 'returnPosition';
  readonly position: number;
}

/** The invocations and completions on one key that have the same time, in the order of their positions. */
export type Tie = readonly Event[];

/** Returns the ties in which a completion precedes another process's invocation, and so constrains the linearization. */
export function findTies({ operations, instants }: History): Tie[] {
  if (instants === undefined) return [];
  const groups = new Map<string, Event[]>();
  for (const operation of operations) {
    if (operation.outcome === 'fail') continue;
    for (const side of ['callPosition', 'returnPosition'] as const) {
      const position = operation[side];
      const instant = instants[position];
      const isShared = instant === instants[position - 1] || instant === instants[position + 1];
      if (instant !== undefined && isShared)
        addToGroup(groups, `${instant} ${operation.key}`, { operation, side, position });
    }
  }
  return [...groups.values()]
    .map((events) => events.sort((a, b) => a.position - b.position))
    .filter((tie) => findOrderedPair(tie, () => 0) !== null);
}

/**
 * Returns the history with the operations of each tie overlapping, so that a violation in it holds for every order of the
 * tie. Positions can keep the order of only one process's operations within a tie, for which `preferred` comes first.
 */
export function overlapTies(history: History, ties: readonly Tie[], preferred: string): History {
  const moved = new Map<Operation, Operation>();
  for (const tie of ties) {
    const sequential = sequentialProcesses(tie);
    const kept = sequential.includes(preferred) ? preferred : sequential[0];
    const rankOf = ({ operation, side }: Event): number =>
      operation.process === kept ? 1 : side === 'callPosition' ? 0 : 2;
    for (const [at, { operation, side }] of tie.toSorted((a, b) => rankOf(a) - rankOf(b)).entries())
      moved.set(operation, { ...(moved.get(operation) ?? operation), [side]: tie[at]?.position });
  }
  const operations = history.operations
    .map((operation) => moved.get(operation) ?? operation)
    .sort((a, b) => a.callPosition - b.callPosition)
    .map((operation, index) => ({ ...operation, index }));
  return { operations, isTimed: true };
}

/** Returns the processes that complete one operation and invoke the next within the tie. */
function sequentialProcesses(tie: Tie): string[] {
  const completed = new Set<string>();
  const sequential: string[] = [];
  for (const { operation, side } of tie) {
    if (side === 'returnPosition') completed.add(operation.process);
    else if (completed.has(operation.process)) sequential.push(operation.process);
  }
  return sequential;
}

interface OrderedPair {
  readonly completed: Operation;
  readonly invoked: Operation;
  readonly weight: number;
}

/** Returns the heaviest pair of a completion and a later invocation by another process. */
function findOrderedPair(tie: Tie, weightOf: (operation: Operation) => number): OrderedPair | null {
  /** The heaviest completions so far, of two different processes. */
  let completions: Operation[] = [];
  let best: OrderedPair | null = null;
  for (const { operation, side } of tie) {
    if (side === 'returnPosition') {
      const ranked = [operation, ...completions].sort((a, b) => weightOf(b) - weightOf(a));
      completions = ranked.filter((each, at) => at === 0 || each.process !== ranked[0]?.process).slice(0, 2);
      continue;
    }
    const completed = completions.find(({ process }) => process !== operation.process);
    if (completed === undefined) continue;
    const weight = weightOf(completed) + weightOf(operation);
    if (best === null || weight > best.weight) best = { completed, invoked: operation, weight };
  }
  return best;
}

/** Names the two tied lines that have the most to do with the counterexample. */
export function describeTie(
  ties: readonly Tie[],
  counterexample: readonly Operation[],
  failing: Operation,
): string {
  const lines = new Set(counterexample.map(({ callLine }) => callLine));
  const weightOf = ({ callLine, key }: Operation): number =>
    Number(key === failing.key) + Number(lines.has(callLine)) + Number(callLine === failing.callLine);
  const { completed, invoked } = ties
    .flatMap((tie) => findOrderedPair(tie, weightOf) ?? [])
    .reduce((best, pair) => (pair.weight > best.weight ? pair : best));
  return (
    `the verdict may depend on the order of different processes' lines with the same time, such as lines ${completed.returnLine} and ${invoked.callLine}. ` +
    'Use a finer clock, or remove the times if the lines are in the order of the events'
  );
}
