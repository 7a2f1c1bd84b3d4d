// Finds the questions, options and goals of stored work in an edited lesson. An ambiguous match is no match.
import { type Choice, optionsOf } from '../../analysis/model/choice.ts';
import type { StoredTask } from '../link-format.ts';
import { isCorrection } from './text-correction.ts';

/** Maps each current task to its stored version. `unplaced` tasks match only if they are unchanged. */
export function matchTasks(
  current: readonly StoredTask[],
  stored: readonly StoredTask[],
  unplaced: readonly StoredTask[],
): Map<StoredTask, StoredTask> {
  const matches = new Map<StoredTask, StoredTask>();
  for (const candidates of [stored, unplaced]) {
    const open = current.filter((task) => !matches.has(task));
    for (const task of open) {
      // Identical tasks match in their order, unless one of them was added or removed.
      const copies = copiesOf(task, open);
      const storedCopies = copiesOf(task, candidates);
      const match = storedCopies[copies.indexOf(task)];
      if (match !== undefined && copies.length === storedCopies.length) matches.set(task, match);
    }
  }
  const matched = new Set(matches.values());
  const edits = current
    .filter((task) => !matches.has(task))
    .flatMap((task) =>
      stored.filter((old) => !matched.has(old) && isEdit(old, task)).map((old) => ({ old, task })),
    );
  // The order distinguishes similar tasks only if no task was added, removed or moved.
  const inPlace = edits.filter(({ old, task }) => stored.indexOf(old) === current.indexOf(task));
  const unmoved = current.filter((task, index) => matches.has(task) && matches.get(task) === stored[index]);
  const hasSameOrder = [current, stored].every(({ length }) => length === unmoved.length + inPlace.length);
  const candidates = hasSameOrder ? inPlace : edits;
  for (const { old, task } of candidates)
    if (candidates.filter((edit) => edit.old === old || edit.task === task).length === 1)
      matches.set(task, old);
  return matches;
}

function copiesOf({ kind, text, parts }: StoredTask, tasks: readonly StoredTask[]): StoredTask[] {
  return tasks.filter(
    (task) => task.kind === kind && task.text === text && countChanges(task.parts, parts) === 0,
  );
}

/** A question can differ in one text. A goal can differ more, because its moves are replayed. */
function isEdit(old: StoredTask, task: StoredTask): boolean {
  if (old.kind !== task.kind) return false;
  const changes = countChanges(old.parts, task.parts);
  if (task.kind === 'goal') return changes === 0 || isCorrection(old.text, task.text);
  return old.text === task.text ? changes <= 1 : changes === 0 && isCorrection(old.text, task.text);
}

/** Returns the number of parts that were replaced, added or removed. */
function countChanges(before: readonly string[], after: readonly string[]): number {
  return Math.max(missingFrom(after, before).length, missingFrom(before, after).length);
}

function missingFrom(list: readonly string[], parts: readonly string[]): string[] {
  return parts.filter((part) => !list.includes(part));
}

/**
 * Returns the current positions of the chosen options, or null if one is uncertain. `before` and `after` hold the options'
 * checksums. `isCorrected` confirms that the only option that has changed, given by its two positions, is still the same.
 */
export function matchChoice(
  choice: Choice,
  before: readonly string[],
  after: readonly string[],
  isCorrected: (from: number, to: number) => boolean,
): Choice | null {
  if (before.join() === after.join()) return choice;
  const [added] = missingFrom(before, after);
  const positions = optionsOf(choice).map((from) => {
    const option = before[from - 1] ?? '';
    const to = after.indexOf(option) + 1;
    if (to > 0) return after.lastIndexOf(option) + 1 === to ? to : 0;
    if (added === undefined || countChanges(before, after) > 1) return 0;
    return isCorrected(from, after.indexOf(added) + 1) ? after.indexOf(added) + 1 : 0;
  });
  if (positions.includes(0)) return null;
  return typeof choice === 'number' ? (positions[0] ?? null) : optionsOf(positions);
}
