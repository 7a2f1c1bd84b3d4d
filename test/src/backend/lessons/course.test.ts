// The order of the course, and whether the form of its options reveals the answers.
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { lessonNames, placeInCourse } from '../../../../src/backend/lessons/lesson-catalog.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';

const SUFFIX = '.lesson.yaml';
const read = (name: string) => readFileSync(`lessons/${name}${SUFFIX}`, 'utf8');
const files = readdirSync('lessons').filter((file) => file.endsWith(SUFFIX));
const names = await lessonNames({
  names: async () => files.map((file) => file.replace(SUFFIX, '')),
  read: async (name) => read(name),
});
const path = names.filter((name) => placeInCourse(name).isOnPath);
const questions = names.flatMap((name) =>
  parseLesson(read(name)).steps.flatMap(({ question }) => question ?? []),
);

test.each([
  ['challenge-one-vote', ['two-candidates']],
  ['challenge-truncation', ['divergent-log', 'election-restriction', 'late-append']],
])('the path offers %s after %j', (challenge, needed) => {
  const taken = path.slice(0, path.indexOf(placeInCourse(challenge).follows ?? '') + 1);
  expect(taken).toEqual(expect.arrayContaining(needed));
});

/** Each rule of thumb scores an option. A student guesses among the options with the highest score. */
const RULES: Record<string, (option: string) => number> = {
  'no reason': (option) => Number(!/^(Yes|No), |, (as|because|which) /.test(option)),
  No: (option) => Number(/^No(,|$)/.test(option)),
  longest: (option) => option.length,
  shortest: (option) => -option.length,
};

test.each(Object.entries(RULES))('the rule of thumb "%s" scores near chance', (_name, score) => {
  let [count, correct, chance] = [0, 0, 0];
  for (const { options, answer } of questions) {
    const scores = options.map(score);
    const best = Math.max(...scores);
    const guesses = scores.filter((each) => each === best).length;
    if (guesses === options.length) continue;
    count += 1;
    chance += 1 / options.length;
    if (scores[Number(answer) - 1] === best) correct += 1 / guesses;
  }
  // A score far below chance also helps, because a student can invert the rule.
  expect(Math.abs(correct - chance), `${correct} of ${count}, and ${chance} by chance`).toBeLessThanOrEqual(
    count * 0.1,
  );
});
