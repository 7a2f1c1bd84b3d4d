// The completed lessons. A built-in lesson is stored by name; files, and lessons of earlier releases, by title.
import { recall, remember } from '../../store/remember.ts';

const NAME = 'lessons-taken';
/** Maps the titles that earlier releases stored to the current ones. */
const RENAMED = new Map([
  ['One node is cut off, and comes back', 'A partitioned follower rejoins'],
  ['One more node', 'Adding a node'],
  ['The power goes everywhere', 'All nodes lose power'],
  ['Two candidates at once', 'A split vote'],
  ['A client on each side', 'A partitioned leader'],
]);

/** Keeps the marks until the window closes if storage is unavailable. */
const takenInThisWindow = new Set<string>();

export function takenLessons(): readonly string[] {
  const parse = (value: unknown) =>
    Array.isArray(value) ? value.filter((title): title is string => typeof title === 'string') : null;
  const stored = recall<readonly string[]>(NAME, parse, []).map((title) => RENAMED.get(title) ?? title);
  return [...new Set([...stored, ...takenInThisWindow])];
}

export function rememberLesson(nameOrTitle: string): void {
  takenInThisWindow.add(nameOrTitle);
  remember(NAME, takenLessons().slice(-500));
}
