import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseExpectation } from '../../../../src/shared/lessons/expectation.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';

const lessonWith = (step: string) => `title: T\nsteps:\n  - ${step}\n`;

function warningsOf(text: string) {
  const warnings: string[] = [];
  parseLesson(text, (warning) => warnings.push(warning));
  return warnings;
}

test.each([
  ['say: Node #2 votes', /^line 3: "#2 votes" is a YAML comment/],
  ['do: delete a #b', /"#b" is a YAML comment/],
  ['do: delete x\n      status', /^line 3: YAML joins the lines of "do"/],
  ['do: >\n      delete x\n      status', /YAML joins/],
])('warns about %j', (step, warning) => {
  expect(warningsOf(lessonWith(step))).toEqual([expect.stringMatching(warning)]);
});

test.each([
  'say: "Node #2" # why',
  'say: Long\n      text\n    # why',
  'do: heal # why',
  'do: |\n      heal\n      status',
  'do: >\n      heal',
])('does not warn about %j', (step) => {
  expect(warningsOf(lessonWith(step))).toEqual([]);
});

test('built-in lessons have no warnings', () => {
  const files = readdirSync('lessons').filter((file) => file.endsWith('.yaml'));
  expect(files.length).toBeGreaterThan(0);
  expect(files.flatMap((file) => warningsOf(readFileSync(`lessons/${file}`, 'utf8')))).toEqual([]);
});

test.each([
  ['say: !Careful now', 'YAML drops "!Careful"'],
  ['say: &c and so on', 'YAML drops "&c"'],
  ['say: #2 votes', 'starts with #'],
  ['do: &a [*a, *a]', 'aliases such as *a'],
  ['say: a\n---', 'line 4, column 1: a lesson is one YAML document'],
  ['{ ask: Q, options: [“a, b”, c], answer: 1, because: B }', 'opens a curly quote'],
  ['"a\\e\\nb": 1', 'unknown key "a\\u001b\\nb"'],
  ['expect: n0 is up', 'numbered from n1'],
  ['expect: writes within 2 weeks', 'needs one of the units'],
])('rejects %j', (step, message) => {
  expect(() => parseLesson(lessonWith(step))).toThrow(message);
});

test.each(['[', '{a: ', '- ', '? '])('bounds the nesting of %j', (level) => {
  expect(() => parseLesson(lessonWith(level.repeat(20_000)))).toThrow('limit of 32 levels');
});

test.each([
  ['N2 Is Dead Within 1m', { label: 'n2 is down', time: { ms: 60_000 } }],
  [
    'Alarm diskhung for 3 seconds',
    { label: 'A node raises the diskHung alarm', time: { kind: 'for', ms: 3000 } },
  ],
  ['Answer Red within 2 seconds', { label: 'The reply is Red' }],
  ['answer valid for 2 days', { label: 'The reply is valid for 2 days' }],
])('understands %s', (text, expected) => {
  expect(parseExpectation(text)).toMatchObject(expected);
});
