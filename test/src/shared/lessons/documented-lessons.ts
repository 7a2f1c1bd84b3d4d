// The complete lessons among the examples of the manual.
import { readFileSync } from 'node:fs';

const page = ['reference/lesson-format.md', 'guides/lessons.md']
  .map((name) => readFileSync(new URL(`../../../../docs/${name}`, import.meta.url), 'utf8'))
  .join('\n');

export const documentedLessons = [...page.matchAll(/```yaml lesson\n(.*?)```/gs)].map(
  ([, text = '']) => text,
);
