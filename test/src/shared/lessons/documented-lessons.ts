// The examples of docs/reference/lesson-format.md that are whole lessons.
import { readFileSync } from 'node:fs';

const page = readFileSync(new URL('../../../../docs/reference/lesson-format.md', import.meta.url), 'utf8');

export const documentedLessons = [...page.matchAll(/```yaml lesson\n(.*?)```/gs)].map(
  ([, text = '']) => text,
);
