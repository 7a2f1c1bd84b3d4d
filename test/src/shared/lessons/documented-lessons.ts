// The examples of docs/lessons.md that are whole lessons.
import { readFileSync } from 'node:fs';

const page = readFileSync(new URL('../../../../docs/lessons.md', import.meta.url), 'utf8');

export const documentedLessons = [...page.matchAll(/```yaml lesson\n(.*?)```/gs)].map(
  ([, text = '']) => text,
);
