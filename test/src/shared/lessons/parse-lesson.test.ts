// Lessons that come along, those of the documentation, and files that make no sense.
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { EXPECTATIONS, parseExpectation } from '../../../../src/shared/lessons/expectation.ts';
import { VIEWS } from '../../../../src/shared/lessons/lesson.ts';
import { LESSON_FIELDS, STEP_FIELDS } from '../../../../src/shared/lessons/lesson-fields.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { NAMES } from '../../../../src/shared/lessons/texts.ts';
import { documentedLessons } from './documented-lessons.ts';

const read = (path: string) => readFileSync(new URL(`../../../../${path}`, import.meta.url), 'utf8');
const page = read('docs/reference/lesson-format.md');
const files = readdirSync(new URL('../../../../lessons', import.meta.url)).filter((name) =>
  name.endsWith('.yaml'),
);

describe('what comes along', () => {
  it.each(files)('%s is valid, has a question or a challenge, and opens a view', (file) => {
    const text = read(`lessons/${file}`);
    const lesson = parseLesson(text);
    expect(lesson.about).not.toBe('');
    // The tour plays unattended.
    expect(lesson.steps.some(({ question, challenge }) => question ?? challenge)).toBe(
      file !== 'tour.lesson.yaml',
    );
    expect(lesson.steps[0]?.show).not.toBeNull();
  });
});

describe('the documentation', () => {
  it('has examples that make sense', () => {
    expect(documentedLessons.map((text) => parseLesson(text)).length).toBeGreaterThan(0);
  });

  it('lists every expectation, each with an example that is one', () => {
    for (const { example } of EXPECTATIONS) {
      expect(page).toContain(`| \`${example}\` |`);
      expect(parseExpectation(example)).toMatchObject({ text: example });
    }
  });

  it('lists every name and every member, and so does the schema', () => {
    for (const [name, { means }] of Object.entries(NAMES))
      expect(page).toContain(`| \`$${name}\` | ${means} |`);
    const schema = JSON.parse(read('lessons/lesson.schema.json'));
    expect(Object.keys(schema.properties)).toEqual(LESSON_FIELDS);
    expect(Object.keys(schema.definitions.step.properties)).toEqual(STEP_FIELDS);
    expect(schema.definitions.step.properties.show.anyOf[0].enum).toEqual(VIEWS);
  });
});

it('takes texts as they are written', () => {
  const { steps } = parseLesson(
    'title: x\nsteps:\n  - ask: How many?\n    options: [1.50, 010]\n    answer: 1\n    because: "$term"\n    do: set price $constructor',
  );
  expect(steps[0]?.question?.options).toEqual(['1.50', '010']);
  expect(steps[0]?.do).toEqual(['set price $constructor']);
});

it('takes a text of several lines as several commands', () => {
  const { steps } = parseLesson('title: x\nsteps:\n  - do: |\n      delete colour\n\n      heal\n');
  expect(steps[0]?.do).toEqual(['delete colour', 'heal']);
});

it('a file that would take minutes is refused at once', () => {
  expect(() => parseLesson(`title: x # ${'-'.repeat(100_000)}`)).toThrow('at most 100,000 characters');
});

it.each([
  ['format: 3', '{ hidden: true, do: kill n1 }, ASK', 'needs "format: 4"'],
  ['format: 4\nsandbox: paper', '{ hidden: true, do: kill n1 }, ASK', 'only on real nodes'],
  ['format: 4', '{ hidden: true, say: Hello }, ASK', 'needs "do"'],
  ['format: 4', '{ hidden: true, do: step on }, ASK', 'cannot use step mode'],
  ['format: 4', 'ASK, { hidden: true, do: kill n1 }', 'needs a later step with "ask"'],
])('rejects a hidden step with %j and the steps %s', (head, steps, message) => {
  const ask = '{ ask: Why?, options: [A, B], answer: 1, because: So. }';
  expect(() => parseLesson(`title: x\n${head}\nsteps: [${steps.replace('ASK', ask)}]`)).toThrow(message);
});

describe('a file that makes no sense is refused with its place and the way out', () => {
  const step = (text: string) => `title: x\nsteps:\n  - ${text}`;
  it.each([
    ['steps: []', 'line 1, column 8: "steps" must list at least one step'],
    [
      'title: x\nstep: 1',
      'line 2, column 1: unknown key "step" in a lesson; valid keys are title, about, format, nodes, pace',
    ],
    ['title: x\nnodes: 9\nsteps: [{say: a}]', 'line 2, column 8: "nodes" must be an integer from 1 to 7'],
    ['title: x\npace: 90\nsteps: [{say: a}]', 'line 2, column 7: "pace" must be an integer from 1 to 50'],
    [
      'title: x\ntimeouts: {n4: 200}\nsteps: [{say: a}]',
      'unknown key "n4" in "timeouts"; valid keys are n1, n2, n3',
    ],
    [step('say: a: b'), 'Put quotes around text'],
    [step('do: kil leader'), 'line 3, column 9: Unknown command "kil". Did you mean "kill"?'],
    [
      step('expect: [writes, luck]'),
      'line 3, column 22: unknown expectation "luck". Valid forms: new leader',
    ],
    [step('say: $laeder leads'), 'line 3, column 10: unknown variable $laeder; valid variables are $leader'],
    [step('do: kill $laeder'), 'line 3, column 9: unknown variable $laeder'],
    [step('do: kill $term'), 'line 3, column 9: Invalid node "<term>"'],
    [step('do: partition $followers'), 'line 3, column 9: Invalid node "and"'],
    [step('expect: $term leads'), 'line 3, column 13: unknown expectation "$term leads"'],
    [step('say: a\n    say: b'), 'line 4, column 5: duplicate key "say"'],
    [step('say: a\n\t  do: heal'), /line 4, column 1: Tabs are not allowed as indentation$/],
    [step('say: "\\e[2J"'), 'line 3, column 10: "say" contains a control character'],
    [step('do: reset'), 'line 3, column 9: a lesson cannot reset the cluster'],
    [step('do: watch colour'), 'line 3, column 9: a lesson cannot use watch'],
    [step('{ ask: x, options: [2, 1], answer: "1", because: y }'), 'position without quotes'],
    [step('{ ask: x, options: [a, b], answer: [1, "2"], because: y }'), '"2" is text'],
    [step('answer: 2'), '"answer" is part of a question'],
    [step('ask: x\n    options: [a, b]\n    answer: 3\n    because: y'), 'from 1 to 2'],
    [step('show: lgo\n    say: a'), 'line 3, column 11: "show" must be one of stage, console'],
    [step('{}'), 'a step needs at least one of say, ask, do, expect and happened'],
    ['- a', 'a lesson must be a mapping with keys such as "title"'],
  ])('%s', (text, message) => {
    expect(() => parseLesson(text)).toThrow(message);
  });
});

it.each([
  ['[1, 2, 5]', '2', 0],
  ['[2, 1, 5]', '2', 1],
  ['[2, 1, 5]', '2 # by position', 0],
])('the options %s with the answer %s give %i warnings', (options, answer, count) => {
  const warnings: string[] = [];
  const text = `title: T\nsteps:\n  - ask: Q\n    options: ${options}\n    answer: ${answer}\n    because: B\n`;
  parseLesson(text, (warning) => warnings.push(warning));
  expect(warnings).toEqual(
    Array(count).fill(expect.stringContaining('line 5: "answer: 2" selects option 2, which is "1"')),
  );
});

it.each([
  ['[3, 4]', 1],
  ['\n      - 3\n      - 4', 1],
  ['[3, 4] # by position', 0],
  ['[1, 2]', 0],
])('the options 2 to 5 with the answer %j give %i warnings', (answer, count) => {
  const warnings: string[] = [];
  const text = `title: T\nsteps:\n  - ask: Q\n    options: [2, 3, 4, 5]\n    answer: ${answer}\n    because: B\n`;
  parseLesson(text, (warning) => warnings.push(warning));
  expect(warnings).toEqual(
    Array(count).fill(
      expect.stringContaining('are "4" and "5". To select "3" and "4", write "answer: [2, 3]"'),
    ),
  );
});

it.each([
  ['```yaml\ntitle: T\nsteps:\n  - say: Hi\n```', 'Markdown code fence'],
  ['title:\u00a0T\nsteps:\n  - say: Hi', 'line 1, column 7: a no-break space'],
])('names what pasting added to %j', (text, message) => {
  expect(() => parseLesson(text)).toThrow(message);
});

it('accepts a quoted integer, and still checks its range', () => {
  const lesson = (nodes) => parseLesson(`title: x\nnodes: "${nodes}"\nsteps: [{say: a}]`);
  expect(lesson('5').nodes).toBe(5);
  for (const nodes of ['9', '3.5', '']) expect(() => lesson(nodes)).toThrow('an integer from 1 to 7');
});

it.each([
  ['format: 3\nlabels: { n1: Oslo }\nsteps: [{say: a}]', '"labels" needs "format: 4"'],
  ['format: 3\nsteps: [{do: get x, period: new}]', '"period" needs "format: 4"'],
  ['format: 4\nlabels: { n4: Oslo }\nsteps: [{say: a}]', 'valid keys are n1, n2, n3'],
  ['format: 4\nlabels: { n1: Llanfairpwllgwyngyll }\nsteps: [{say: a}]', '1 to 16 characters'],
  ['format: 4\nsteps: [{say: a, period: new}]', 'in a step that has "do"'],
  ['format: 4\nsteps: [{do: get x, period: true}]', 'must be "new"'],
])('rejects the labels or the period in %j', (text, message) => {
  expect(() => parseLesson(`title: x\n${text}`)).toThrow(message);
});
