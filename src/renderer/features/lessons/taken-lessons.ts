// Which lessons were taken to their end in this window, by their titles.
import { recall, remember } from '../../store/remember.ts';

const NAME = 'lessons-taken';

export function takenLessons(): readonly string[] {
  const parse = (value: unknown) =>
    Array.isArray(value) ? value.filter((title): title is string => typeof title === 'string') : null;
  return recall(NAME, parse, []);
}

export function rememberLesson(title: string): void {
  remember(NAME, [...new Set([...takenLessons(), title])].slice(-500));
}
