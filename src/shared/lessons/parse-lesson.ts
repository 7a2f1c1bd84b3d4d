// Parses the file of a lesson. An error names the line, the column and what would be valid. A file with an error anywhere does
// not run at all.
import { isMap, isScalar, isSeq, LineCounter, parseDocument, type YAMLMap } from 'yaml';
import { PACE_MAX } from '../../../engine/protocol/control/pace.ts';
import { parseConsoleLine } from '../console/grammar.ts';
import { parseExpectation } from './expectation.ts';
import { type Lesson, type Question, type Step, VIEWS } from './lesson.ts';
import { NAMES, sampleText, unknownName } from './texts.ts';

export class LessonError extends Error {
  override readonly name = 'LessonError';
  /** Both counted from 1. */
  readonly line: number;
  readonly column: number;

  constructor(line: number, column: number, message: string) {
    super(`line ${line}, column ${column}: ${message}`);
    this.line = line;
    this.column = column;
  }
}

/** A file of this size is read in half a second. */
const CHARACTERS_MAX = 100_000;
/** Errors of YAML that quotes around a text do not mend. */
const NO_QUOTES_MISSING = ['TAB_AS_INDENT', 'MULTIPLE_DOCS'];
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for.
const CONTROLS = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f]/;
const NODES_MAX = 7;
export const TIMEOUT_MS: readonly [min: number, max: number] = [100, 1000];
export const LESSON_FIELDS = ['title', 'about', 'nodes', 'pace', 'timeouts', 'loses', 'steps'];
export const STEP_FIELDS = ['show', 'say', 'ask', 'options', 'answer', 'because', 'do', 'expect'];

/** Throws a LessonError. */
export function parseLesson(text: string): Lesson {
  if (text.length > CHARACTERS_MAX) {
    throw new LessonError(
      1,
      1,
      `a lesson can have at most ${CHARACTERS_MAX.toLocaleString('en-US')} characters`,
    );
  }
  const lines = new LineCounter();
  // The reader looks for members that are there twice: the library takes minutes for a file with thousands of them.
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false, uniqueKeys: false });
  const problem = document.errors[0];
  if (problem !== undefined) {
    const { line, col } = lines.linePos(problem.pos[0]);
    const advice = NO_QUOTES_MISSING.includes(problem.code)
      ? ''
      : '. Put quotes around text that contains a colon, a # or a quote';
    throw new LessonError(line, col, `${problem.message}${advice}`);
  }
  return new Reader(lines).lesson(document.contents);
}

/** Where something stands in the file. */
interface Place {
  range?: readonly [number, number, number] | null | undefined;
}

class Reader {
  readonly #lineCounter: LineCounter;

  constructor(lines: LineCounter) {
    this.#lineCounter = lines;
  }

  lesson(root: unknown): Lesson {
    const map = this.#map(root, 'a lesson', LESSON_FIELDS);
    const steps = map.get('steps', true);
    if (!isSeq(steps) || steps.items.length === 0)
      this.#refuse(steps ?? map, '"steps" must list at least one step');
    const nodes = this.#whole(map, 'nodes', [1, NODES_MAX]) ?? 3;
    return {
      title: this.#text(map, 'title') ?? this.#refuse(map, 'a lesson needs a "title"'),
      about: this.#text(map, 'about') ?? '',
      nodes,
      pace: this.#whole(map, 'pace', [1, PACE_MAX]),
      timeouts: this.#timeouts(map.get('timeouts', true), nodes),
      loses: this.#flag(map, 'loses'),
      steps: isSeq(steps) ? steps.items.map((item) => this.#step(item)) : [],
    };
  }

  #timeouts(value: unknown, nodes: number): Lesson['timeouts'] {
    if (value === undefined) return {};
    const names = Array.from({ length: nodes }, (_, position) => `n${position + 1}`);
    const map = this.#map(value, '"timeouts"', names);
    const known = names.filter((name) => map.has(name));
    return Object.fromEntries(
      known.map((name) => [Number(name.slice(1)), this.#whole(map, name, TIMEOUT_MS) ?? 0]),
    );
  }

  #step(item: unknown): Step {
    const map = this.#map(item, 'a step', STEP_FIELDS);
    const say = this.#text(map, 'say');
    const question = this.#question(map);
    const does = this.#lines(map, 'do').map(({ text, place }) => this.#command(text, place));
    const expect = this.#lines(map, 'expect').map(({ text, place }) => this.#expectation(text, place));
    if (say === null && question === null && does.length + expect.length === 0) {
      this.#refuse(map, 'a step needs at least one of say, ask, do and expect');
    }
    return { line: this.#at(map).line, show: this.#view(map), say, question, do: does, expect };
  }

  #view(map: YAMLMap): string | null {
    const view = this.#text(map, 'show');
    if (view === null || VIEWS.some((known) => known === view) || /^n[1-9]\d*$/.test(sampleText(view)))
      return view;
    return this.#refuse(
      map.get('show', true),
      `"show" must be one of ${VIEWS.join(', ')}, or a node such as n2 or $leader`,
    );
  }

  #question(map: YAMLMap): Question | null {
    const ask = this.#text(map, 'ask');
    if (ask === null) {
      const stray = ['options', 'answer', 'because'].find((field) => map.has(field));
      if (stray !== undefined)
        this.#refuse(map.get(stray, true), `"${stray}" is part of a question, but "ask" is missing`);
      return null;
    }
    const options = this.#texts(map, 'options').map(({ text }) => text);
    if (options.length < 2)
      this.#refuse(map.get('options', true) ?? map, 'a question needs at least two "options"');
    const answer = map.get('answer');
    if (
      typeof answer !== 'number' ||
      !(answer >= 1 && answer <= options.length) ||
      !Number.isInteger(answer)
    ) {
      this.#refuse(
        map.get('answer', true) ?? map,
        `"answer" must be the number of the correct option, from 1 to ${options.length}`,
      );
    }
    const because =
      this.#text(map, 'because') ??
      this.#refuse(map, 'a question needs "because", which explains the answer');
    return { ask, options, answer: answer as number, because };
  }

  #command(text: string, place: Place): string {
    const parsed = parseConsoleLine(sampleText(text));
    if (!parsed.ok) {
      this.#mustKnowNames(text, place);
      this.#refuse(place, parsed.message);
    }
    if (parsed.command?.type === 'watch')
      this.#refuse(place, 'a lesson cannot use watch; use get after the change');
    if (parsed.command?.type === 'reset')
      this.#refuse(place, 'a lesson cannot reset the cluster, because a reset ends the lesson');
    return text;
  }

  #expectation(text: string, place: Place): string {
    const sample = sampleText(text);
    const parsed = parseExpectation(sample);
    const asWritten = (message: string) => message.replace(sample, () => text);
    if ('error' in parsed) this.#refuse(place, asWritten(parsed.error));
    return text;
  }

  /** Null when it is absent. */
  #whole(map: YAMLMap, field: string, [min, max]: readonly [number, number]): number | null {
    const value = map.get(field);
    if (value === undefined) return null;
    if (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max) return value;
    return this.#refuse(map.get(field, true) as Place, `"${field}" must be an integer from ${min} to ${max}`);
  }

  #flag(map: YAMLMap, field: string): boolean {
    const value = map.get(field) ?? false;
    return typeof value === 'boolean'
      ? value
      : this.#refuse(map.get(field, true) as Place, `"${field}" must be true or false`);
  }

  #map(value: unknown, what: string, fields: readonly string[]): YAMLMap {
    if (!isMap(value))
      return this.#refuse(value as Place, `${what} must be a mapping with keys such as "${fields[0]}"`);
    const names = new Set<string>();
    for (const { key } of value.items) {
      const name = isScalar(key) ? String(key.value) : '';
      if (!fields.includes(name))
        this.#refuse(key as Place, `unknown key "${name}" in ${what}; valid keys are ${fields.join(', ')}`);
      if (names.has(name)) this.#refuse(key as Place, `duplicate key "${name}"`);
      names.add(name);
    }
    return value;
  }

  /** Null when it is absent. */
  #text(map: YAMLMap, field: string): string | null {
    const node = map.get(field, true);
    return node === undefined ? null : this.#scalar(node, field);
  }

  /** One text, or a list of them. */
  #texts(map: YAMLMap, field: string): { text: string; place: Place }[] {
    const node = map.get(field, true) as unknown;
    if (node === undefined) return [];
    const items = isSeq(node) ? node.items : [node];
    return items.map((item) => ({ text: this.#scalar(item, field), place: item as Place }));
  }

  /** The same, and a text of several lines (`|`) is as many items. */
  #lines(map: YAMLMap, field: string): { text: string; place: Place }[] {
    return this.#texts(map, field).flatMap(({ text, place }) =>
      text.split('\n').flatMap((line) => (line.trim() === '' ? [] : { text: line.trim(), place })),
    );
  }

  #scalar(node: unknown, field: string): string {
    if (!isScalar(node) || node.value === null || node.value === undefined) {
      return this.#refuse(node as Place, `"${field}" must be text`);
    }
    // As it is written: 1.50 stays 1.50.
    const text = String(node.source ?? node.value).trim();
    if (CONTROLS.test(text)) this.#refuse(node, `"${field}" contains a control character; remove it`);
    if (field !== 'do') this.#mustKnowNames(text, node);
    return text;
  }

  #mustKnowNames(text: string, place: Place): void {
    const unknown = unknownName(text);
    if (unknown === null) return;
    const known = Object.keys(NAMES).map((name) => `$${name}`);
    this.#refuse(place, `unknown variable $${unknown}; valid variables are ${known.join(', ')}`);
  }

  #at(place: Place | null | undefined): { line: number; column: number } {
    const { line, col } = this.#lineCounter.linePos(place?.range?.[0] ?? 0);
    return { line: Math.max(1, line), column: Math.max(1, col) };
  }

  #refuse(place: Place | null | undefined, message: string): never {
    const { line, column } = this.#at(place);
    throw new LessonError(line, column, message);
  }
}
