// Finds the questions, options and goals of one revision of a lesson in another. An ambiguous match is no match.
import { type Choice, optionsOf } from '../../analysis/model/choice.ts';
import { currentWording } from '../legacy/reworded-texts.ts';
import type { StoredTask } from './work-format.ts';

type Key = readonly ('name' | 'parts' | 'commands' | 'context' | 'lead')[];

/** The fields that identify a task, from the most to the least specific. A goal can differ more, because its moves are replayed. */
const KEYS: Record<StoredTask['kind'], readonly Key[]> = {
  question: [
    ['name', 'commands', 'context', 'parts'],
    ['name', 'commands', 'lead', 'parts'],
    ['name', 'commands', 'context'],
    ['name', 'commands', 'lead'],
  ],
  goal: [
    ['name', 'commands', 'context', 'parts'],
    ['name', 'commands'],
    ['name', 'lead'],
    ['name', 'parts'],
    ['name'],
    ['commands', 'parts'],
  ],
};
const KEYS_WITHOUT_SCENARIO: typeof KEYS = {
  question: [['name', 'parts'], ['name']],
  goal: [['name', 'parts'], ['name'], ['parts']],
};

/** Maps each stored task to the current task that shares a key with it, if no other task of either list has that key. */
export function matchTasks(
  stored: readonly StoredTask[],
  current: readonly StoredTask[],
): Map<StoredTask, StoredTask> {
  const keys = stored.every(({ scenario }) => scenario) ? KEYS : KEYS_WITHOUT_SCENARIO;
  const matches = new Map<StoredTask, StoredTask>();
  const taken = new Set<StoredTask>();
  for (const kind of ['question', 'goal'] as const)
    for (const key of keys[kind]) {
      const candidates = uniqueBy(key, kind, current);
      for (const [value, old] of uniqueBy(key, kind, stored)) {
        const task = candidates.get(value);
        if (task === undefined || matches.has(old) || taken.has(task)) continue;
        // Questions such as "Which is true?" are identified by their options.
        if (kind === 'question' && countChanges(old.parts, task.parts) > 1) continue;
        matches.set(old, task);
        taken.add(task);
      }
    }
  return matches;
}

/** Returns the tasks of one kind by their value of the key, without those that share a value. */
function uniqueBy(key: Key, kind: StoredTask['kind'], tasks: readonly StoredTask[]): Map<string, StoredTask> {
  const unique = new Map<string, StoredTask>();
  const seen = new Set<string>();
  for (const task of tasks.filter((each) => each.kind === kind)) {
    const lead = task.scenario && currentWording(task.scenario.lead);
    const fields = { name: task.name, parts: task.parts.toSorted(), ...task.scenario, lead };
    const value = JSON.stringify(key.map((field) => fields[field]));
    if (seen.has(value)) unique.delete(value);
    else unique.set(value, task);
    seen.add(value);
  }
  return unique;
}

/** Returns the number of parts that were replaced, added or removed. */
function countChanges(before: readonly string[], after: readonly string[]): number {
  const added = after.filter((part) => !before.includes(part));
  const removed = before.filter((part) => !after.includes(part));
  return Math.max(added.length, removed.length);
}

/** Returns the positions in `after` of the options that were chosen in `before`, or null if one is missing or ambiguous. */
export function matchChoice(
  choice: Choice,
  before: readonly string[],
  after: readonly string[],
): Choice | null {
  if (before.join() === after.join()) return choice;
  const positions = optionsOf(choice).map((from) => {
    const option = before[from - 1] ?? '';
    return after.indexOf(option) === after.lastIndexOf(option) ? after.indexOf(option) + 1 : 0;
  });
  if (positions.includes(0)) return null;
  return typeof choice === 'number' ? (positions[0] ?? null) : optionsOf(positions);
}
