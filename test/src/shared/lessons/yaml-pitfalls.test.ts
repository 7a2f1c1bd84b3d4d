import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import {
  type ClusterRequests,
  type Observation,
  parseExpectation,
} from '../../../../src/shared/lessons/expectation.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { successText } from '../../../../src/shared/lessons/success-text.ts';
import { fillText } from '../../../../src/shared/lessons/texts.ts';

const question = (options: string) => `{ ask: Q, options: [${options}], answer: 1, because: B }`;
const challenge = (keys: string) => `{ goal: G, solution: settle, ${keys} }\nsandbox: paper`;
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
  ['say: >-\n      Watch.\n      expect: n2 leads', /^line 5: "expect:" is part of the text of "say"/],
  ['say: Watch.\n      expect:n2 leads', /^line 4: "expect:"/],
  ['{ do: heal, expect: [] }', /"expect" is empty/],
  [question('It is lost, but only once, It survives'), /splits "It is lost, but only once"/],
  [question('yes, n1 has it, no'), /has 3 items/],
  [question('1,000, 20'), /splits "1,000"/],
  [challenge('hints: [“First, wait.”], expect: n1 leads'), /curly quote/],
  [challenge('expect: no violation'), /does not depend on reaching the goal/],
  ['{ do: set color blue, expect: n1 stores no “color” }', /no command of the lesson uses/],
  ['expect: no election for 3s\nsandbox: paper', /checked only once/],
])('warns about %j', (step, warning) => {
  expect(warningsOf(lessonWith(step))).toEqual([expect.stringMatching(warning)]);
});

test.each([
  'say: "Node #2" # why',
  'say: Long\n      text\n    # why',
  'do: heal # why',
  'do: |\n      heal\n      status',
  'do: >\n      heal',
  question('yes, no, it depends'),
  question('Nothing, commitIndex'),
  'say: $n$ nodes in $$HOME',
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
  [question('Tip: wait, B'), 'contains a colon'],
  ['say: In $HOME', 'write $$HOME'],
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

test.each([
  ['n1 stores no "my key"', false],
  ["n1 stores no 'nospace'", false],
  ['n1  stores "my key" = "a  b" within 1s', true],
  ['n1 stores "my key" = "a b"', false],
  ['n1 stores nospace = n0 is "up"', true],
  ['n1 stores quoted = "a"', true],
  ['n1 stores empty = ""', true],
  ['n1 stores missing = ""', false],
  ["answer 'a  b'", true],
  ['answer "a b"', false],
])('evaluates %s as %s', async (text, expected) => {
  const stored: Record<string, string> = {
    'my key': 'a  b',
    nospace: 'n0 is "up"',
    quoted: '"a"',
    empty: '',
  };
  const parsed = parseExpectation(text);
  if ('error' in parsed) throw new Error(parsed.error);
  const problem = await parsed.inquire?.({
    compareValue: async (_node, key, value) => ((stored[key] ?? null) === value ? null : 'differs'),
  } as ClusterRequests);
  expect(parsed.holds({ problem, reply: { ok: true, text: '"a  b"' } } as Observation)).toBe(expected);
});

test('shows dollar signs that are not variables', () => {
  expect(fillText('$n$ $$f$$ $$HOME $former', { former: 2 } as Observation)).toBe('$n$ $$f$$ $HOME n2');
});

test('reports that all checks passed only if some ran and there is no warning', () => {
  expect(successText(2, 0)).toBe('All checks passed.');
  expect(successText(0, 0)).toBe('No expectation was checked.');
  expect(successText(2, 1)).toMatch(/^2 checks passed\. .* 1 warning/);
});
