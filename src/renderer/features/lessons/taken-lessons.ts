// Which lessons were taken to their end in this window, by their titles.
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

export function takenLessons(): readonly string[] {
  const parse = (value: unknown) =>
    Array.isArray(value) ? value.filter((title): title is string => typeof title === 'string') : null;
  return recall<readonly string[]>(NAME, parse, []).map((title) => RENAMED.get(title) ?? title);
}

export function rememberLesson(title: string): void {
  remember(NAME, [...new Set([...takenLessons(), title])].slice(-500));
}
