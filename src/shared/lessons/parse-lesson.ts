// Parses the file of a lesson. An error names the line, the column and what would be valid. A file with an error anywhere does
// not run at all.

import { isMap, isScalar, isSeq, type LineCounter, type YAMLMap } from 'yaml';
import { printable } from '../../../engine/protocol/bytes/printable.ts';
import { PACE_MAX } from '../../../engine/protocol/control/pace.ts';
import { SAFETY_RULES, SANDBOX_KINDS } from '../../../engine/protocol/control/stepping.ts';
import { type Choice, optionsOf } from '../../analysis/model/choice.ts';
import { LESSON_PARTS } from '../../analysis/model/lesson-view.ts';
import { forbiddenMove, MOVE_KINDS } from '../console/allowed-moves.ts';
import { COMMAND_TABLE } from '../console/command-table.ts';
import { type ParsedLine, parseConsoleLine } from '../console/grammar.ts';
import { prefixesOf } from '../console/line.ts';
import { upgradeLine } from '../legacy/console-v1.ts';
import { upgradeLesson } from '../legacy/lesson-v1.ts';
import { ABOUT_CLIENT } from './client-expectations.ts';
import { displayKeyError } from './display-keys.ts';
import { parseExpectation } from './expectation.ts';
import { forbiddenCommand } from './forbidden-commands.ts';
import { hiddenStepError } from './hidden-steps.ts';
import { type Challenge, LESSON_FORMAT, type Lesson, type Question, type Step, VIEWS } from './lesson.ts';
import { CHALLENGE_FIELDS, LESSON_FIELDS, QUESTION_FIELDS, STEP_FIELDS } from './lesson-fields.ts';
import { LessonError, parseYaml } from './lesson-yaml.ts';
import { NAMES, sampleText, unknownName } from './texts.ts';
import { vacuousChecks } from './vacuous-checks.ts';
import { ambiguousAnswer, clientCommandIn, nonTextAdvice } from './yaml-pitfalls.ts';
import { type CheckedFile, checkCommas, checkLostText } from './yaml-text-checks.ts';

export { LessonError };

// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for.
const CONTROLS = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f]/;
const NODES_MAX = 7;
const SANDBOX_NODES_MIN = 3;
export const TIMEOUT_MS: readonly [min: number, max: number] = [100, 1000];

/** Receives a message, which starts with the line, about valid but suspect text. `isMisread`: YAML changes its meaning. */
type Warn = (message: string, isMisread?: boolean) => void;

/** Throws a LessonError. */
export function parseLesson(text: string, warn: Warn = () => {}): Lesson {
  const { root, lines } = parseYaml(text);
  const written = new Reader(lines, text, warn).lesson(root);
  const lesson = upgradeLesson(written);
  for (const warning of vacuousChecks(lesson)) warn(printable(warning));
  return lesson;
}

function nodeNames(count: number): string[] {
  return Array.from({ length: count }, (_, position) => `n${position + 1}`);
}

/** Where something stands in the file. */
interface Place {
  range?: readonly [number, number, number] | null | undefined;
}

class Reader {
  readonly #lineCounter: LineCounter;
  readonly #source: string;
  readonly #warn: Warn;
  #format = 1;
  #isSandbox = false;
  #isIsolated = false;
  #hasSolutions = true;
  /** The targets that earlier commands have stopped. */
  readonly #stopped = new Set<string>();

  constructor(lines: LineCounter, source: string, warn: Warn) {
    this.#source = source;
    this.#warn = warn;
    this.#lineCounter = lines;
  }

  lesson(root: unknown): Lesson {
    const map = this.#map(root, 'a lesson', LESSON_FIELDS);
    const steps = map.get('steps', true);
    if (!isSeq(steps) || steps.items.length === 0)
      this.#refuse(steps ?? map, '"steps" must list at least one step');
    this.#format = this.#whole(map, 'format', [1, LESSON_FORMAT]) ?? 1;
    const sandbox = [false as const, ...SANDBOX_KINDS].find((kind) => kind === (map.get('sandbox') ?? false));
    if (sandbox === undefined)
      this.#refuse(map.get('sandbox', true), '"sandbox" must be paper, true or false');
    this.#isSandbox = sandbox !== false;
    this.#isIsolated = this.#flag(map, 'isolated') && !this.#isSandbox;
    this.#hasSolutions = !map.has('solutions') || this.#flag(map, 'solutions');
    const timing = ['pace', 'timeouts'].find((field) => map.has(field));
    if (this.#isSandbox && timing !== undefined)
      this.#refuse(
        map.get(timing, true),
        `"${timing}" has no effect in a sandbox, where time is stopped. Remove it and use the timeout command`,
      );
    const nodes = this.#whole(map, 'nodes', [this.#isSandbox ? SANDBOX_NODES_MIN : 1, NODES_MAX]) ?? 3;
    const lesson: Lesson = {
      format: this.#format,
      title: this.#text(map, 'title') ?? this.#refuse(map, 'a lesson needs a "title"'),
      about: this.#text(map, 'about') ?? '',
      nodes,
      pace: this.#whole(map, 'pace', [1, PACE_MAX]),
      timeouts: this.#timeouts(map.get('timeouts', true), nodes),
      ...(map.has('labels') && { labels: this.#labels(map.get('labels', true), nodes) }),
      loses: this.#flag(map, 'loses'),
      sandbox,
      ...(this.#isIsolated && { isolated: true }),
      ...(!this.#hasSolutions && { solutions: false }),
      ...(this.#flag(map, 'conditions') && { conditions: true }),
      ...(map.has('earlier-checksums') && {
        earlierChecksums: this.#texts(map, 'earlier-checksums').map(({ text }) => text),
      }),
      steps: isSeq(steps) ? steps.items.map((item) => this.#step(item)) : [],
    };
    const misuse = hiddenStepError(lesson) ?? displayKeyError(lesson);
    if (misuse !== null)
      this.#refuse((steps.items[misuse.position] ?? map.get('labels', true)) as Place, misuse.message);
    return lesson;
  }

  #timeouts(value: unknown, nodes: number): Lesson['timeouts'] {
    if (value === undefined) return {};
    const names = nodeNames(nodes);
    const map = this.#map(value, '"timeouts"', names);
    const known = names.filter((name) => map.has(name));
    const entries = known.map((name) => [Number(name.slice(1)), this.#whole(map, name, TIMEOUT_MS) ?? 0]);
    return Object.fromEntries(entries);
  }

  #labels(value: unknown, nodes: number): Record<string, string> {
    const map = this.#map(value, '"labels"', nodeNames(nodes));
    const names = nodeNames(nodes).filter((name) => map.has(name));
    return Object.fromEntries(names.map((name) => [name, this.#text(map, name) ?? '']));
  }

  #step(item: unknown): Step {
    const map = this.#map(item, 'a step', STEP_FIELDS);
    const secret = ['answer', 'because', 'solution'].find((field) => map.has(field));
    if (!this.#hasSolutions && secret !== undefined)
      this.#refuse(
        map,
        `"solutions: false" does not hide "${secret}". Use "playground --no-solutions" instead`,
      );
    const say = this.#text(map, 'say');
    const question = this.#question(map);
    const does = this.#lines(map, 'do').map(({ text, place }) => this.#command(text, place));
    const expect = this.#lines(map, 'expect').map(({ text, place }) => this.#expectation(text, place));
    const happened = this.#text(map, 'happened');
    const challenge = this.#challenge(map);
    if (challenge !== null && expect.length === 0)
      this.#refuse(map, 'a challenge needs "expect", which decides when the goal is reached');
    if (say === null && question === null && happened === null && does.length + expect.length === 0) {
      this.#refuse(map, 'a step needs at least one of say, ask, do, expect and happened');
    }
    const step = { line: this.#at(map).line, show: this.#view(map), say, question, do: does, expect };
    const introduce = this.#texts(map, 'introduce').map(
      ({ text, place }) =>
        LESSON_PARTS.find((part) => part === text) ??
        this.#refuse(place, `"introduce" must list some of ${LESSON_PARTS.join(', ')}`),
    );
    if (introduce.length > 0 && !this.#isSandbox)
      this.#refuse(
        map.get('introduce', true),
        '"introduce" works only in a sandbox. Add "sandbox: paper" to the lesson',
      );
    return {
      ...step,
      ...(map.has('period') && { period: this.#text(map, 'period') ?? '' }),
      ...(this.#flag(map, 'hidden') && { hidden: true }),
      ...(map.has('background') && { background: this.#background(map, does.length) }),
      ...(map.has('pending') && { pending: this.#pending(map, does) }),
      ...(happened !== null && { happened }),
      ...(challenge !== null && { challenge }),
      ...(introduce.length > 0 && { introduce }),
      ...(map.has('history') && { history: this.#history(map.get('history', true)) }),
    };
  }

  #background(map: YAMLMap, commandCount: number): number[] {
    if (this.#isSandbox) this.#refuse(map, 'no command waits in a sandbox. Remove "background"');
    return this.#texts(map, 'background').map(({ text, place }) =>
      /^[1-9]\d*$/.test(text) && Number(text) < commandCount
        ? Number(text)
        : this.#refuse(
            place,
            '"background" must list positions in "do", from 1, except that of the last command',
          ),
    );
  }

  #pending(map: YAMLMap, commands: readonly string[]): string[] {
    if (this.#isSandbox) this.#refuse(map, 'no step waits for a reply in a sandbox. Remove "pending"');
    return this.#texts(map, 'pending').map(({ text, place }) =>
      commands.some((line) => prefixesOf(line).clientName === text)
        ? text
        : this.#refuse(
            place,
            `"pending" must name clients that send a command in this step, but ${text} sends none`,
          ),
    );
  }

  #history(value: unknown): NonNullable<Step['history']> {
    const map = this.#map(value, '"history"', ['leader', 'former', 'newest']);
    const node = (field: string) => this.#whole(map, field, [1, Number.MAX_SAFE_INTEGER]);
    return { leader: node('leader'), former: node('former'), newest: node('newest') };
  }

  #challenge(map: YAMLMap): Challenge | null {
    const refuseKey = (fields: readonly string[], problem: string): void => {
      const field = fields.find((each) => map.has(each));
      if (field !== undefined) this.#refuse(map.get(field, true), `"${field}" ${problem}`);
    };
    const goal = this.#text(map, 'goal');
    if (goal === null) {
      refuseKey(CHALLENGE_FIELDS, 'is part of a challenge, but "goal" is missing');
      return null;
    }
    if (!this.#isSandbox) refuseKey(['goal'], 'works only in a sandbox. Add "sandbox: paper" to the lesson');
    refuseKey(['do', 'ask'], 'cannot be part of a challenge. Move it to a step before the one with "goal"');
    const rule = SAFETY_RULES.find((known) => known === map.get('rule')) ?? null;
    if (rule === null) refuseKey(['rule'], `must be one of ${SAFETY_RULES.join(', ')}`);
    const allow = map.has('allow') ? this.#allowedMoves(map) : undefined;
    const solution = this.#lines(map, 'solution').map(({ text, place }) => {
      const parsed = this.#parse(text);
      const traits = parsed.ok && parsed.command ? COMMAND_TABLE[parsed.command.type] : null;
      if (traits?.isLockedInChallenge || traits?.seeks)
        this.#refuse(
          place,
          `a solution cannot use "${text}". It must consist of forward moves under fixed rules`,
        );
      const forbidden = parsed.ok && parsed.command && forbiddenMove(parsed.command, allow);
      if (forbidden) this.#refuse(place, `the solution cannot use "${text}". ${forbidden} Extend "allow"`);
      return this.#command(text, place);
    });
    if (solution.length === 0 && this.#hasSolutions)
      this.#refuse(map, 'a challenge needs a "solution" with the commands that reach the goal');
    return {
      goal,
      rule,
      hints: this.#texts(map, 'hints').map(({ text }) => text),
      solution,
      ...(allow && { allow }),
    };
  }

  #allowedMoves(map: YAMLMap): string[] {
    const kinds = this.#lines(map, 'allow');
    const unknown = kinds.find(({ text }) => !MOVE_KINDS.includes(text));
    if (kinds.length === 0 || unknown !== undefined)
      this.#refuse(
        unknown?.place ?? map,
        `"allow" must be a list such as [timeout, deliver], with some of ${MOVE_KINDS.join(', ')}`,
      );
    return kinds.map(({ text }) => text);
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
      const stray = QUESTION_FIELDS.find((field) => map.has(field));
      if (stray !== undefined)
        this.#refuse(map.get(stray, true), `"${stray}" is part of a question, but "ask" is missing`);
      return null;
    }
    const options = this.#texts(map, 'options').map(({ text }) => text);
    if (options.length < 2)
      this.#refuse(map.get('options', true) ?? map, 'a question needs at least two "options"');
    const answer = this.#hasSolutions ? this.#answer(map, options) : null;
    const multiple = this.#flag(map, 'multiple') || Array.isArray(answer);
    const because =
      this.#text(map, 'because') ??
      (answer === null ? '' : this.#refuse(map, 'a question needs "because", which explains the answer'));
    return { ask, options, answer, because, ...(multiple && { multiple }) };
  }

  #answer(map: YAMLMap, options: readonly string[]): Choice {
    const value = map.get('answer');
    const given = isSeq(value) ? value.items.map((item) => isScalar(item) && item.value) : [value];
    const numbers = given.filter((each): each is number => typeof each === 'number' && each - 1 in options);
    const [answer] = numbers;
    const quoted = given.find((each) => typeof each === 'string' && /^\d+$/.test(each));
    const cause =
      quoted === undefined ? '' : `. "${quoted}" is text; write the option's position without quotes`;
    if (answer === undefined || numbers.length < given.length)
      this.#refuse(
        map.get('answer', true) ?? map,
        `"answer" must be the number of the correct option, from 1 to ${options.length}, or a list such as [1, 2]${cause}`,
      );
    const node = map.get('answer', true);
    const warning = ambiguousAnswer(node, numbers, options, this.#source);
    if (warning !== null) this.#warnAt(node, warning);
    return isSeq(value) ? optionsOf(numbers) : answer;
  }

  #parse(line: string): ParsedLine {
    return parseConsoleLine(sampleText(this.#format === 1 ? upgradeLine(line) : line));
  }

  #command(text: string, place: Place): string {
    const parsed = this.#parse(text);
    if (!parsed.ok) {
      this.#mustKnowNames(text, place);
      this.#refuse(place, parsed.message);
    }
    const target = parsed.command && 'target' in parsed.command ? JSON.stringify(parsed.command.target) : '';
    const wasStopped = parsed.command?.type === 'restart' && this.#stopped.delete(target);
    if (['kill', 'stop', 'powerCut'].includes(parsed.command?.type ?? '')) this.#stopped.add(target);
    if (this.#format === 1 && /^start\s/i.test(text) && !wasStopped && !text.includes('$dead'))
      this.#warn(
        `line ${this.#at(place).line}: in format 1, "start" also restarts a running node. Write "restart"`,
      );
    const reason = parsed.command && forbiddenCommand(parsed.command, text, this.#isSandbox);
    if (reason) this.#refuse(place, reason);
    return text;
  }

  #expectation(text: string, place: Place): string {
    const sample = sampleText(text);
    const parsed = parseExpectation(sample);
    const asWritten = (message: string) => message.replace(sample, () => text);
    if ('error' in parsed) this.#refuse(place, asWritten(parsed.error));
    if (this.#isIsolated && parsed.needsClient)
      this.#refuse(place, `"${text}" needs the lesson's own client. Remove "isolated: true"`);
    if (this.#isSandbox && ABOUT_CLIENT.test(parsed.condition))
      this.#refuse(place, `"${text}" does not work in a sandbox. Use "answer", "refused" or "pending"`);
    if (this.#isSandbox && parsed.needsClient)
      this.#refuse(
        place,
        `"${text}" needs the lesson's own client, which a sandbox does not have. Use "pending" or "no violation"`,
      );
    return text;
  }

  /** Null when it is absent. */
  #whole(map: YAMLMap, field: string, [min, max]: readonly [number, number]): number | null {
    const written = map.get(field);
    if (written === undefined) return null;
    const value = typeof written === 'string' && /^\d+$/.test(written) ? Number(written) : written;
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
    if (isSeq(node) && node.flow && (field === 'options' || field === 'hints'))
      checkCommas(node.items.filter(isScalar), field, this.#file);
    const items = isSeq(node) ? node.items : [node];
    return items.map((item) => ({ text: this.#scalar(item, field), place: item as Place }));
  }

  /** The same, and a text of several lines (`|`) is as many items. */
  #lines(map: YAMLMap, field: string): { text: string; place: Place }[] {
    const lines = this.#texts(map, field).flatMap(({ text, place }) =>
      text.split('\n').flatMap((line) => (line.trim() === '' ? [] : { text: line.trim(), place })),
    );
    if (lines.length === 0 && map.has(field))
      this.#warnAt(map.get(field, true), `"${field}" is empty. Fill it in or remove it`, false);
    return lines;
  }

  #scalar(node: unknown, field: string): string {
    const named = field === 'do' || field === 'solution' ? clientCommandIn(node) : null;
    if (named !== null) return `${named.name}: ${this.#scalar(named.command, field)}`;
    // An option such as null is a word, but an empty value is a mistake.
    if (!isScalar(node) || (node.value == null && !(field === 'options' && node.source))) {
      const advice = nonTextAdvice(node, this.#source);
      return this.#refuse(node as Place, `"${field}" must be text${advice === null ? '' : `. ${advice}`}`);
    }
    checkLostText(node, field, this.#file);
    // As it is written: 1.50 stays 1.50.
    const text = String(node.source ?? node.value).trim();
    if (CONTROLS.test(text)) this.#refuse(node, `"${field}" contains a control character; remove it`);
    if (field !== 'do' && field !== 'solution') this.#mustKnowNames(text, node);
    return text;
  }

  get #file(): CheckedFile {
    return {
      source: this.#source,
      warnAt: (place, message) => this.#warnAt(place, message),
      refuse: (place, message) => this.#refuse(place, message),
    };
  }

  #mustKnowNames(text: string, place: Place): void {
    const unknown = unknownName(text);
    if (unknown === null) return;
    const known = Object.keys(NAMES).map((name) => `$${name}`);
    this.#refuse(
      place,
      `unknown variable $${unknown}; valid variables are ${known.join(', ')}. Outside commands, write $$${unknown} for the text $${unknown}`,
    );
  }

  #at(place: Place | null | undefined): { line: number; column: number } {
    const { line, col } = this.#lineCounter.linePos(place?.range?.[0] ?? 0);
    return { line: Math.max(1, line), column: Math.max(1, col) };
  }

  #warnAt(place: Place | undefined, message: string, isMisread = true): void {
    this.#warn(`line ${this.#at(place).line}: ${printable(message)}`, isMisread);
  }

  #refuse(place: Place | null | undefined, message: string): never {
    const { line, column } = this.#at(place);
    throw new LessonError(line, column, message);
  }
}
